//! Errors of a node's identity and key files.

use std::io;
use std::path::{Path, PathBuf};

use quorate_raft::StartError;
use quorate_raft::pki::PkiError;
use quorate_storage::DataDirError;

/// Why an identity or a key cannot be read, stored or used.
#[derive(Debug, thiserror::Error)]
pub enum MemberError {
    #[error("{0}")]
    DataDir(#[from] DataDirError),
    #[error("{0}")]
    Consensus(#[from] StartError),
    #[error("cannot {action} {path}: {source}")]
    File {
        action: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    /// A file was read, but its content is invalid.
    #[error("{0}")]
    State(String),
    /// A key or certificate cannot be used.
    #[error("{0}")]
    Key(String),
    /// The request is not allowed, and nothing was changed.
    #[error("{0}")]
    Refused(String),
}

impl From<PkiError> for MemberError {
    fn from(error: PkiError) -> Self {
        MemberError::Key(error.to_string())
    }
}

impl MemberError {
    pub(crate) fn file(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> MemberError {
        let path = path.to_owned();
        move |source| MemberError::File { action, path, source }
    }
}
