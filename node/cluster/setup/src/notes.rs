//! `setup/` in the data directory: the code that works now, and how far the setup has come. Only the owner reads it.

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder};
use std::io;
use std::net::IpAddr;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use parking_lot::Mutex;
use quorate_app::{Clock, Entropy};
use quorate_console::setup::{CodeRefused, Gate, Step};
use quorate_core::{UserId, site_of};
use quorate_member::SystemEntropy;
use quorate_pacing::Buckets;
use quorate_seal::constant_time_eq;
use quorate_storage::{DataDir, write_whole};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::announce::announce;
use crate::limits;

const CODE: &str = "code";
const PROGRESS: &str = "progress.json";
/// An empty file, written by `init`: the setup goes on in the running node.
const NEW_CLUSTER: &str = "new-cluster";

/// The notes of a setup that is under way.
pub struct Notes {
    folder: PathBuf,
    url: String,
    clock: Arc<dyn Clock>,
    guesses: Mutex<Buckets<IpAddr>>,
    /// Locked before `progress`.
    code: Mutex<Option<Zeroizing<String>>>,
    /// `None` once the setup is finished.
    progress: Mutex<Option<Progress>>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Progress {
    /// SHA-256 of the pass, in hexadecimal.
    pass: Option<String>,
    closed: bool,
    passed: BTreeSet<Step>,
    first_user: Option<u64>,
}

impl Notes {
    /// Reads the notes, or begins them. `url` is shown with each code.
    pub fn open(data_dir: &Path, url: String, clock: Arc<dyn Clock>) -> io::Result<Notes> {
        let folder = create_folder(data_dir)?;
        let progress: Progress = match read(&folder.join(PROGRESS))? {
            Some(text) => serde_json::from_str(&text)?,
            None => Progress::default(),
        };
        let is_whole = |code: &str| plain(code).len() == BASE32_NOPAD.encode_len(limits::CODE_BYTES);
        let code = match read(&folder.join(CODE))? {
            _ if progress.closed => None,
            Some(code) if is_whole(&code) => Some(Zeroizing::new(code.trim().to_owned())),
            _ => Some(new_code(&folder)?),
        };
        Ok(Notes {
            folder,
            url,
            clock,
            guesses: Mutex::new(Buckets::new(limits::GUESSES, limits::GUESSING_ADDRESSES)),
            code: Mutex::new(code),
            progress: Mutex::new(Some(progress)),
        })
    }

    /// Shows the code, if there is one.
    pub fn announce(&self) {
        if let Some(code) = self.code() {
            announce(&self.url, &code, &self.folder.join(CODE));
        }
    }

    pub fn passed(&self) -> Option<BTreeSet<Step>> {
        self.progress.lock().as_ref().map(|progress| progress.passed.clone())
    }

    pub fn pass(&self, step: Step) -> io::Result<()> {
        self.change(|progress| progress.passed.extend([step]))
    }

    pub fn first_user(&self) -> Option<UserId> {
        self.progress.lock().as_ref()?.first_user.map(UserId)
    }

    pub fn set_first_user(&self, user: UserId) -> io::Result<()> {
        self.change(|progress| progress.first_user = Some(user.0))
    }

    pub fn finish(&self) -> io::Result<()> {
        let (mut code, mut progress) = (self.code.lock(), self.progress.lock());
        remove(&self.folder)?;
        (*code, *progress) = (None, None);
        Ok(())
    }

    fn change(&self, change: impl FnOnce(&mut Progress)) -> io::Result<()> {
        let mut kept = self.progress.lock();
        let Some(mut progress) = kept.clone() else {
            return Ok(());
        };
        change(&mut progress);
        write_whole(&self.folder.join(PROGRESS), &[&serde_json::to_vec(&progress)?])?;
        *kept = Some(progress);
        Ok(())
    }
}

impl Gate for Notes {
    fn redeem(&self, typed: &str, from: IpAddr) -> Result<Zeroizing<String>, CodeRefused> {
        if !self.guesses.lock().take(site_of(from), self.clock.now_ms()) {
            return Err(CodeRefused::TooMany);
        }
        let mut code = self.code.lock();
        if !code
            .as_ref()
            .is_some_and(|code| constant_time_eq(&plain(code), &plain(typed)))
        {
            tracing::warn!(%from, "a wrong setup code was entered");
            return Err(CodeRefused::Wrong);
        }
        *code = Some(new_code(&self.folder).map_err(CodeRefused::Disk)?);
        let pass = random_text::<32>();
        let recorded = self.change(|progress| progress.pass = Some(digest_of(&pass)));
        drop(code);
        tracing::info!(%from, "the setup code was used; to continue in another browser, use the new code");
        self.announce();
        recorded.map(|()| pass).map_err(CodeRefused::Disk)
    }

    fn admits(&self, pass: &str) -> bool {
        let progress = self.progress.lock();
        let kept = progress.as_ref().and_then(|progress| progress.pass.as_ref());
        kept.is_some_and(|kept| constant_time_eq(kept.as_bytes(), digest_of(pass).as_bytes()))
    }

    fn code(&self) -> Option<Zeroizing<String>> {
        self.code.lock().clone()
    }

    fn close(&self) {
        if self.code.lock().take().is_none() {
            return;
        }
        let recorded = self.change(|progress| progress.closed = true);
        match recorded.and_then(|()| fs::remove_file(self.folder.join(CODE))) {
            Ok(()) => tracing::info!("the setup code is no longer valid, because an administrator now exists"),
            Err(error) => tracing::warn!(%error, "cannot record that the setup code is no longer valid"),
        }
    }
}

/// Lets the setup go on in the node that `init` has made.
pub fn mark_new_cluster(data_dir: &Path) -> io::Result<()> {
    write_whole(&create_folder(data_dir)?.join(NEW_CLUSTER), &[])
}

pub fn is_new_cluster(data_dir: &Path) -> bool {
    DataDir::setup_in(data_dir).join(NEW_CLUSTER).exists()
}

/// Ends the setup of a node that does not run.
///
/// # Errors
/// Those of the disk.
pub fn discard(data_dir: &Path) -> io::Result<()> {
    remove(&DataDir::setup_in(data_dir))
}

/// The mark goes first: without the progress beside it, it would begin the setup again.
fn remove(folder: &Path) -> io::Result<()> {
    if_there(fs::remove_file(folder.join(NEW_CLUSTER)))?;
    if_there(fs::remove_dir_all(folder)).map(drop)
}

fn create_folder(data_dir: &Path) -> io::Result<PathBuf> {
    let folder = DataDir::setup_in(data_dir);
    DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
    // The data directory may be new, and the node that is made in it relies on its name being durable.
    let made = fs::canonicalize(data_dir)?;
    for parent in made.ancestors().take(2).filter_map(|path| fs::File::open(path).ok()) {
        parent.sync_all()?;
    }
    Ok(folder)
}

fn read(file: &Path) -> io::Result<Option<Zeroizing<String>>> {
    if_there(fs::read_to_string(file).map(Zeroizing::new))
}

fn if_there<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Draws a code and stores it, in groups of four.
fn new_code(folder: &Path) -> io::Result<Zeroizing<String>> {
    let text = random_text::<{ limits::CODE_BYTES }>();
    let groups: Vec<&str> = (0..text.len()).step_by(4).map(|at| &text[at..at + 4]).collect();
    let code = Zeroizing::new(groups.join("-"));
    write_whole(&folder.join(CODE), &[code.as_bytes(), b"\n"])?;
    Ok(code)
}

fn random_text<const BYTES: usize>() -> Zeroizing<String> {
    let mut bytes = Zeroizing::new([0; BYTES]);
    SystemEntropy.fill(&mut *bytes);
    Zeroizing::new(BASE32_NOPAD.encode(&*bytes))
}

/// A code without what people vary or misread: case, separators, and digits that look like letters.
fn plain(code: &str) -> Zeroizing<Vec<u8>> {
    let meant = |character: u8| match character {
        b'0' => b'O',
        b'1' => b'I',
        b'8' => b'B',
        other => other.to_ascii_uppercase(),
    };
    Zeroizing::new(code.bytes().filter(u8::is_ascii_alphanumeric).map(meant).collect())
}

fn digest_of(pass: &str) -> String {
    HEXLOWER.encode(digest(&SHA256, pass.as_bytes()).as_ref())
}
