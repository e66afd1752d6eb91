//! The data directory: whose it is, in which format, and that only one process uses it.
//!
//! ```text
//! identity      cluster, node and format version: a small text file with a checksum
//! lock          held (flock) while a process uses the directory; names its pid
//! certificates/ the node's certificate and key, and the cluster's CA: kept by the node
//! log/          durable log and vote        snapshots/    snapshots
//! segments/     closed audit segments
//! journal/      what the node has done in isolation, until the cluster has recorded it; a successor keeps it
//! index/        finds records in the segments; rebuilt when it is gone
//! statistics/   counts of logins; made again from the audit when they are gone
//! setup/        how far the first start has come; the only thing that may be there before the node
//! diverged      why this node's state differs from the cluster's, if it does
//! successor/    the same, for the node that is to replace this one, which is damaged
//! damaged-7/    what was left of node 7 when its successor replaced it
//! ```
//!
//! `identity` is written last and appears complete, so an interrupted creation can simply be repeated. Every error
//! about a directory is a sentence that says what to do.
//!
//! Caveat: the lock is advisory and local; it does not protect a directory on a network file system that two machines
//! mount.

mod succession;

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use crate::durable;
use crate::limits;

/// The newest format that this build reads, and the one it writes.
pub const FORMAT: u32 = 1;

const IDENTITY: &str = "identity";
const LOCK: &str = "lock";
const CERTIFICATES: &str = "certificates";
const SETUP: &str = "setup";
/// At the top of every ext4 file system.
const LOST_AND_FOUND: &str = "lost+found";
const FOLDERS: [&str; 5] = ["log", "snapshots", "segments", "index", "statistics"];

/// Whose data a directory holds. Never changes during the life of the directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Identity {
    /// Random, chosen when the cluster was created.
    pub cluster_id: [u8; 16],
    /// Assigned to this node when it joined; never reused in the cluster.
    pub node_id: u64,
}

/// An opened data directory; locked until dropped.
#[derive(Debug)]
pub struct DataDir {
    root: PathBuf,
    identity: Identity,
    /// Holds the lock as long as it is open.
    _lock: File,
}

/// Why a data directory cannot be used, and what to do.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum DataDirError {
    /// There is nothing there, or a creation was interrupted.
    #[error(
        "there is no Quorate node in {path}; \
         create one with `quorate init` (new cluster) or `quorate join` (existing cluster), or choose another directory"
    )]
    Missing { path: PathBuf },
    /// `create` found a complete node.
    #[error("{path} already holds node {node_id} of cluster {cluster}; run that node, or choose another directory")]
    Exists {
        path: PathBuf,
        node_id: u64,
        cluster: String,
    },
    /// `create` found files that do not belong to a node.
    #[error("{path} is not empty (it holds {found:?}); choose an empty directory for a new node")]
    NotEmpty { path: PathBuf, found: String },
    /// Another process holds the lock.
    #[error("{path} is in use by {holder}; stop that process first, two nodes cannot share a directory")]
    Locked { path: PathBuf, holder: String },
    /// Written by a newer version of Quorate.
    #[error(
        "{path} has format {found}, but this version reads only up to {FORMAT}; \
         install the version of Quorate that wrote it or a newer one"
    )]
    NewerFormat { path: PathBuf, found: u32 },
    /// The identity file is damaged.
    #[error(
        "{path} is damaged: {what}; \
         keep the directory and replace this node (`quorate remove`, then `quorate join` with an empty directory)"
    )]
    Damaged { path: PathBuf, what: &'static str },
    /// A file system error.
    #[error("cannot {action} {path}: {source}{}", durable::advice(.source))]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

impl DataDir {
    /// Creates a data directory for a new node, and locks it. `path` may exist if it is empty or if an earlier creation
    /// was interrupted.
    ///
    /// # Errors
    /// [`DataDirError::Exists`], [`DataDirError::NotEmpty`], [`DataDirError::Locked`] or
    /// [`DataDirError::Io`]; the directory then holds nothing that was not there before, except
    /// perhaps empty folders.
    pub fn create(path: &Path, identity: Identity) -> Result<DataDir, DataDirError> {
        durable::create_dir(path).map_err(io_at("create", path))?;
        refuse_strangers(path)?;
        let lock = lock(path)?;
        match read_identity(path) {
            Err(DataDirError::Missing { .. }) => {}
            Err(error) => return Err(error),
            Ok(found) => {
                let cluster = hex(&found.cluster_id);
                return Err(DataDirError::Exists {
                    path: path.into(),
                    node_id: found.node_id,
                    cluster,
                });
            }
        }
        for folder in FOLDERS {
            let folder = path.join(folder);
            durable::create_dir(&folder).map_err(io_at("create", &folder))?;
        }
        let file = path.join(IDENTITY);
        durable::write_whole(&file, &[identity_text(identity).as_bytes()]).map_err(io_at("write", &file))?;
        Ok(DataDir {
            root: path.into(),
            identity,
            _lock: lock,
        })
    }

    /// Opens and locks the directory of an existing node.
    ///
    /// # Errors
    /// [`DataDirError::Missing`], [`DataDirError::Locked`], [`DataDirError::NewerFormat`],
    /// [`DataDirError::Damaged`] or [`DataDirError::Io`].
    pub fn open(path: &Path) -> Result<DataDir, DataDirError> {
        // First without the lock: a wrong path must not get a lock file.
        if !succession::is_due(path) {
            read_identity(path)?;
        }
        let lock = lock(path)?;
        succession::finish(path)?;
        let identity = read_identity(path)?;
        for folder in FOLDERS {
            let folder = path.join(folder);
            durable::create_dir(&folder).map_err(io_at("create", &folder))?;
        }
        Ok(DataDir {
            root: path.into(),
            identity,
            _lock: lock,
        })
    }

    /// Whose data this is.
    pub fn identity(&self) -> Identity {
        self.identity
    }

    /// The directory itself; the node may keep small files of its own in it.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Where the node's certificate, its key and the cluster's CA are in the directory `root`.
    #[must_use]
    pub fn certificates_in(root: &Path) -> PathBuf {
        root.join(CERTIFICATES)
    }

    /// Where the first start keeps its progress in the directory `root`.
    #[must_use]
    pub fn setup_in(root: &Path) -> PathBuf {
        root.join(SETUP)
    }

    /// Whether this entry of a data directory may be there before a node is, and is therefore no part of one.
    #[must_use]
    pub fn predates_node(entry: &Path) -> bool {
        entry.ends_with(SETUP) || entry.ends_with(LOST_AND_FOUND)
    }

    /// Whether the directory `root` holds at most what a join writes: an identity and certificates, but no data.
    #[must_use]
    pub fn has_no_history(root: &Path) -> bool {
        let is_harmless = |entry: fs::DirEntry| match entry.file_name().to_str() {
            Some(IDENTITY | LOCK | CERTIFICATES | SETUP | LOST_AND_FOUND) => true,
            Some(name) if FOLDERS.contains(&name) => fs::read_dir(entry.path()).is_ok_and(|mut it| it.next().is_none()),
            name => name.is_some_and(|name| name == format!("{IDENTITY}.{}", durable::UNFINISHED)),
        };
        fs::read_dir(root).is_ok_and(|mut entries| entries.all(|entry| entry.is_ok_and(is_harmless)))
    }

    /// For [`crate::DurableLog::open`].
    pub fn log_dir(&self) -> PathBuf {
        self.root.join("log")
    }

    /// For [`crate::SnapshotStore::open`].
    pub fn snapshots_dir(&self) -> PathBuf {
        self.root.join("snapshots")
    }

    /// For [`crate::SegmentStore::open`].
    pub fn segments_dir(&self) -> PathBuf {
        self.root.join("segments")
    }

    /// For [`crate::JournalStore::new`].
    #[must_use]
    pub fn journal_dir(&self) -> PathBuf {
        self.root.join("journal")
    }

    /// Where the audit's index is stored.
    #[must_use]
    pub fn index_dir(&self) -> PathBuf {
        self.root.join("index")
    }

    /// Where the statistics are stored.
    #[must_use]
    pub fn statistics_dir(&self) -> PathBuf {
        self.root.join("statistics")
    }
}

/// Refuses a directory that holds anything but what an interrupted creation leaves behind.
fn refuse_strangers(path: &Path) -> Result<(), DataDirError> {
    for entry in fs::read_dir(path).map_err(io_at("list", path))? {
        let name = entry
            .map_err(io_at("list", path))?
            .file_name()
            .to_string_lossy()
            .into_owned();
        let ours = [IDENTITY, LOCK, SETUP, LOST_AND_FOUND].contains(&name.as_str())
            || name == format!("{IDENTITY}.{}", durable::UNFINISHED)
            || FOLDERS.contains(&name.as_str());
        if !ours {
            return Err(DataDirError::NotEmpty {
                path: path.into(),
                found: name,
            });
        }
    }
    Ok(())
}

fn lock(path: &Path) -> Result<File, DataDirError> {
    let file = path.join(LOCK);
    let mut lock = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(&file)
        .map_err(io_at("open", &file))?;
    match lock.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            let mut pid = String::new();
            let holder = match lock.read_to_string(&mut pid) {
                Ok(_) if !pid.trim().is_empty() => format!("process {}", pid.trim()),
                _ => "another process".to_owned(),
            };
            return Err(DataDirError::Locked {
                path: path.into(),
                holder,
            });
        }
        Err(TryLockError::Error(source)) => return Err(io_at("lock", &file)(source)),
    }
    lock.set_len(0)
        .and_then(|()| lock.rewind())
        .and_then(|()| writeln!(lock, "{}", std::process::id()))
        .map_err(io_at("write", &file))?;
    Ok(lock)
}

fn read_identity(path: &Path) -> Result<Identity, DataDirError> {
    let file = path.join(IDENTITY);
    let mut text = String::new();
    let read = File::open(&file).and_then(|opened| opened.take(limits::IDENTITY_BYTES).read_to_string(&mut text));
    match read {
        Ok(_) => parse_identity(&text, &file),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(DataDirError::Missing { path: path.into() }),
        Err(error) if error.kind() == io::ErrorKind::InvalidData => Err(DataDirError::Damaged {
            path: file,
            what: "it is not text",
        }),
        Err(source) => Err(io_at("read", &file)(source)),
    }
}

fn identity_text(identity: Identity) -> String {
    let body = format!(
        "quorate-format {FORMAT}\ncluster {}\nnode {}\n",
        hex(&identity.cluster_id),
        identity.node_id
    );
    format!("{body}checksum {:08x}\n", crc32fast::hash(body.as_bytes()))
}

fn parse_identity(text: &str, file: &Path) -> Result<Identity, DataDirError> {
    let damaged = |what| DataDirError::Damaged {
        path: file.into(),
        what,
    };
    let mut lines = text.lines();
    let mut field = |name: &str| lines.next().and_then(|line| line.strip_prefix(name)).map(str::trim);

    let format = field("quorate-format ")
        .and_then(|value| value.parse().ok())
        .ok_or(damaged("it has no format version"))?;
    if format > FORMAT {
        // Before the checksum: a newer format may compute it differently.
        return Err(DataDirError::NewerFormat {
            path: file.into(),
            found: format,
        });
    }
    let cluster_id = field("cluster ")
        .and_then(unhex)
        .ok_or(damaged("it has no cluster id"))?;
    let node_id = field("node ")
        .and_then(|value| value.parse().ok())
        .ok_or(damaged("it has no node id"))?;
    let identity = Identity { cluster_id, node_id };
    if text != identity_text(identity) {
        return Err(damaged("its checksum does not match"));
    }
    Ok(identity)
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn unhex(text: &str) -> Option<[u8; 16]> {
    let mut bytes = [0; 16];
    if text.len() != 32 || !text.is_ascii() {
        return None;
    }
    for (byte, digits) in bytes.iter_mut().zip(text.as_bytes().chunks(2)) {
        *byte = u8::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()?;
    }
    Some(bytes)
}

fn io_at<'a>(action: &'static str, path: &'a Path) -> impl Fn(io::Error) -> DataDirError + 'a {
    move |source| DataDirError::Io {
        action,
        path: path.into(),
        source,
    }
}
