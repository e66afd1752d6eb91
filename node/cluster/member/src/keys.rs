//! Where the application key comes from: a file, a systemd credential, or a passphrase.
//!
//! `init` creates the key, `join` receives it from the cluster; both store it as configured. A passphrase does not
//! replace the random key: it is stored in the data directory, encrypted with a key derived from the passphrase.

use std::fs;
use std::path::{Path, PathBuf};

use quorate_app::Entropy;
use quorate_seal::{HashMemory, KeyId, KeyRing, PassphraseKey};
use quorate_storage::{DataDir, write_whole};
use zeroize::Zeroizing;

use crate::{MemberError, SystemEntropy, identity, random};

const WRAPPED: &str = "keys.sealed";

/// The source of the application key, which encrypts all secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeySource {
    /// A key file. `quorate init` and `quorate join` create it, readable only by its owner.
    File(PathBuf),
    /// The name of a systemd credential (`LoadCredential=`), read from `$CREDENTIALS_DIRECTORY`.
    SystemdCredential(String),
    /// The name of an environment variable that contains a passphrase.
    PassphraseEnv(String),
    /// A file whose first line is a passphrase.
    PassphraseFile(PathBuf),
    /// A passphrase that is typed after each start. A command that needs the key asks for it, and puts it here.
    Unseal(Option<quorate_api::Confidential>),
}

/// The key of a new cluster: the operator's own if the source already has one, else a new random key, which is stored
/// there.
///
/// Also returns the file that was created, if any, so that a failed `init` can remove it.
pub fn create(source: &KeySource, data_dir: &Path) -> Result<(KeyRing, Option<PathBuf>), MemberError> {
    if is_supplied(source) {
        return Ok((load(source, data_dir)?, None));
    }
    let ring = generate(KeyId(1));
    let made = keep(source, data_dir, &ring)?;
    Ok((ring, made))
}

/// Whether there is a key outside the data directory already.
pub fn is_supplied(source: &KeySource) -> bool {
    match source {
        KeySource::File(path) => path.exists(),
        KeySource::SystemdCredential(_) => true,
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => false,
    }
}

/// Stores a key ring as configured. A key that is already there must be of the same cluster; it may be from before a
/// rotation.
pub fn keep(source: &KeySource, data_dir: &Path, ring: &KeyRing) -> Result<Option<PathBuf>, MemberError> {
    match source {
        KeySource::File(path) if path.exists() => {
            let there = load(source, data_dir)?;
            let is_related = there.ids().any(|id| ring.ids().any(|other| other == id));
            let both = ring.with(&there).ok().filter(|_| is_related);
            let both = both.ok_or_else(|| of_another_cluster(source))?;
            if !holds_all(&there, ring) {
                write_whole(path, &[both.to_text().as_bytes()]).map_err(MemberError::file("write", path))?;
            }
            Ok(None)
        }
        KeySource::File(path) => {
            if let Some(folder) = path.parent() {
                fs::create_dir_all(folder).map_err(MemberError::file("create", folder))?;
            }
            identity::write(path, ring.to_text().as_bytes(), 0o600)?;
            Ok(Some(path.clone()))
        }
        KeySource::SystemdCredential(_) => match holds_all(&load(source, data_dir)?, ring) {
            true => Ok(None),
            false => Err(of_another_cluster(source)),
        },
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => {
            let path = wrapped_file(data_dir);
            let key = PassphraseKey::derive(passphrase(source)?.as_bytes(), random(), &mut HashMemory::new());
            write_whole(&path, &[&key.wrap(random(), ring)]).map_err(MemberError::file("write", &path))?;
            Ok(Some(path))
        }
    }
}

/// The error for a supplied key that is not the cluster's.
pub(crate) fn of_another_cluster(source: &KeySource) -> MemberError {
    MemberError::Key(match source {
        KeySource::File(path) => format!(
            "key.file = \"{}\" contains the key of another cluster; move that file away, or set another key.file",
            path.display()
        ),
        _ => "key.credential does not contain this cluster's application key; supply the key from one of the \
              cluster's nodes"
            .to_owned(),
    })
}

/// Stores a key ring for a stopped node, as configured. Keys under a passphrase are kept beside the new file until the
/// node has started with that: nothing here can tell whether the ring is the right one.
///
/// # Errors
/// See [`MemberError`].
pub fn import(source: &KeySource, data_dir: &Path, ring: &KeyRing) -> Result<(), MemberError> {
    let _locked = DataDir::open(data_dir)?;
    check_passphrase(source)?;
    let former = former_file(data_dir);
    if let (Ok(wrapped), false) = (fs::read(wrapped_file(data_dir)), former.exists()) {
        write_whole(&former, &[&wrapped]).map_err(MemberError::file("write", &former))?;
    }
    keep(source, data_dir, ring).map(drop)
}

/// Gives a successor's directory the keys under a passphrase, which need not be known for that.
pub fn pass_on(data_dir: &Path, successor: &Path) -> Result<(), MemberError> {
    let path = wrapped_file(data_dir);
    match fs::read(&path) {
        Ok(wrapped) => identity::write(&wrapped_file(successor), &wrapped, 0o600),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(MemberError::file("read", &path)(error)),
    }
}

/// Fails if a passphrase is needed, and missing or too short.
pub fn check_passphrase(source: &KeySource) -> Result<(), MemberError> {
    match source {
        KeySource::File(_) | KeySource::SystemdCredential(_) => Ok(()),
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => {
            passphrase(source).map(drop)
        }
    }
}

/// A ring with one new key.
pub fn generate(id: KeyId) -> KeyRing {
    let mut bytes = Zeroizing::new([0; 32]);
    SystemEntropy.fill(&mut *bytes);
    KeyRing::new(id, bytes)
}

fn holds_all(there: &KeyRing, ring: &KeyRing) -> bool {
    there
        .with(ring)
        .is_ok_and(|both| both.ids().count() == there.ids().count())
}

/// The key ring of a founded or joined node.
pub fn load(source: &KeySource, data_dir: &Path) -> Result<KeyRing, MemberError> {
    match source {
        KeySource::File(path) => from_file(path),
        KeySource::SystemdCredential(name) => {
            let folder = std::env::var_os("CREDENTIALS_DIRECTORY").ok_or_else(|| {
                MemberError::Key(format!(
                    "key.credential = \"{name}\", but systemd passed no credentials; \
                     add LoadCredential={name}:PATH to the unit"
                ))
            })?;
            from_file(&Path::new(&folder).join(name))
        }
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => {
            Ok(open_wrapped(source, &wrapped_file(data_dir))?.0)
        }
    }
}

/// The application key on a machine that has no node yet: from `file` if given (a key file, or `keys.sealed` of one of
/// the cluster's nodes), else as configured.
pub fn find(source: &KeySource, data_dir: &Path, file: Option<&Path>) -> Result<KeyRing, MemberError> {
    let Some(file) = file else {
        return load(source, data_dir);
    };
    let bytes = Zeroizing::new(fs::read(file).map_err(MemberError::file("read", file))?);
    if let Ok(text) = std::str::from_utf8(&bytes) {
        return KeyRing::from_text(text)
            .map_err(|error| MemberError::Key(format!("{} is not a key file: {error}", file.display())));
    }
    match source {
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => {
            Ok(open_wrapped(source, file)?.0)
        }
        KeySource::File(_) | KeySource::SystemdCredential(_) => Err(MemberError::Key(format!(
            "{} is encrypted with a passphrase; set key.passphrase_env or key.passphrase_file in the configuration",
            file.display()
        ))),
    }
}

pub(crate) fn open_wrapped(source: &KeySource, path: &Path) -> Result<(KeyRing, PassphraseKey), MemberError> {
    let wrapped = fs::read(path).map_err(MemberError::file("read", path))?;
    PassphraseKey::unwrap(passphrase(source)?.as_bytes(), &wrapped, &mut HashMemory::new()).map_err(|error| {
        MemberError::Key(format!(
            "cannot decrypt {} with this passphrase: {error}",
            path.display()
        ))
    })
}

fn from_file(path: &Path) -> Result<KeyRing, MemberError> {
    let text = Zeroizing::new(fs::read_to_string(path).map_err(MemberError::file("read", path))?);
    KeyRing::from_text(&text)
        .map_err(|error| MemberError::Key(format!("{} is not a key file: {error}", path.display())))
}

fn passphrase(source: &KeySource) -> Result<Zeroizing<String>, MemberError> {
    let (text, origin) = match source {
        KeySource::PassphraseEnv(name) => {
            let text = std::env::var(name).map_err(|_| {
                MemberError::Key(format!(
                    "key.passphrase_env: the variable {name} is not set or not UTF-8; set it to the passphrase"
                ))
            })?;
            (Zeroizing::new(text), name.clone())
        }
        KeySource::PassphraseFile(path) => {
            let text = Zeroizing::new(fs::read_to_string(path).map_err(MemberError::file("read", path))?);
            (
                Zeroizing::new(text.lines().next().unwrap_or_default().to_owned()),
                path.display().to_string(),
            )
        }
        KeySource::Unseal(Some(typed)) => (Zeroizing::new(typed.expose().to_owned()), "the input".to_owned()),
        KeySource::Unseal(None) => {
            let why = "key.unseal needs a passphrase; use `quorate init`, `join` or `restore`, which prompt for it";
            return Err(MemberError::Key(why.to_owned()));
        }
        KeySource::File(_) | KeySource::SystemdCredential(_) => {
            unreachable!("invariant: only passphrase sources are asked for one")
        }
    };
    match text.chars().count() {
        0..12 => Err(MemberError::Key(format!(
            "the passphrase in {origin} is too short; use at least 12 characters"
        ))),
        _ => Ok(text),
    }
}

pub(crate) fn former_file(data_dir: &Path) -> PathBuf {
    wrapped_file(data_dir).with_extension("former")
}

pub(crate) fn wrapped_file(data_dir: &Path) -> PathBuf {
    identity::folder(data_dir).join(WRAPPED)
}
