//! Why a node could not be founded, join or start: the cause in one sentence, and what to do.

use std::io;
use std::path::{Path, PathBuf};

use quorate_cli::exit::{Exit, Failure};
use quorate_https::PairError;
use quorate_member::MemberError;
use quorate_monitoring::MonitoringError;
use quorate_net::BindError;
use quorate_raft::join::{JoinError, TokenError};
use quorate_raft::pki::PkiError;
use quorate_raft::{ChangeError, StartError};
use quorate_storage::{DataDirError, LogOpenError, PostingError, SegmentError, SnapshotError};
use quorate_web::ListenError;

/// What stopped `init`, `join` or `run`.
#[derive(Debug, thiserror::Error)]
pub enum BootError {
    #[error("{0}")]
    DataDir(#[from] DataDirError),
    #[error(
        "{damage}\nThe files were left untouched, and this node does not take part in the cluster. To replace \
         the node, run `quorate remove {node}` on another node, then join again with an empty data directory"
    )]
    Quarantine { damage: String, node: u64 },
    #[error("{0}")]
    Log(LogOpenError),
    #[error("{0}")]
    Snapshot(#[from] SnapshotError),
    #[error("{0}")]
    Segment(#[from] SegmentError),
    #[error("{0}")]
    Index(#[from] PostingError),
    #[error("the state on disk cannot be read by this version: {0}")]
    State(String),
    #[error("the metrics cannot be set up: {0}")]
    Metrics(#[from] prometheus::Error),
    #[error("this node has stopped because consensus has stopped: {0}")]
    Stopped(String),
    #[error("this node has stopped because of an internal error; please report it: {0}")]
    Panicked(String),
    #[error("the node did not stop in time. No acknowledged data was lost. Check the node's disk")]
    StopTimedOut,
    #[error("{0}")]
    Consensus(#[from] StartError),
    #[error("{0}")]
    Membership(#[from] ChangeError),
    #[error("cannot {action} {path}: {source}")]
    File {
        action: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    #[error("{0}")]
    Key(String),
    #[error("{0}")]
    Radius(#[from] BindError),
    #[error("{0}")]
    Http(#[from] ListenError),
    #[error("{0}")]
    Token(#[from] TokenError),
    #[error("{0}")]
    Join(#[from] JoinError),
    #[error("{0}")]
    Refused(String),
    #[error("{0}")]
    Unavailable(String),
    #[error("{0}")]
    System(#[from] io::Error),
}

impl BootError {
    /// The exit code of a command that ends with this error.
    fn exit(&self) -> Exit {
        match self {
            BootError::DataDir(DataDirError::Io { source, .. }) => of_io(source),
            BootError::Log(LogOpenError::Io { source, .. }) => of_io(source),
            BootError::DataDir(_) | BootError::Quarantine { .. } | BootError::Refused(_) | BootError::Token(_) => {
                Exit::Refused
            }
            BootError::Join(JoinError::Unreachable { .. }) | BootError::Unavailable(_) => Exit::Unavailable,
            BootError::Join(JoinError::Unfit(_)) => Exit::Failed,
            BootError::Join(_) => Exit::Refused,
            BootError::Http(ListenError::NotPermitted { .. }) => Exit::NotAllowed,
            BootError::Radius(BindError::NotPermitted { .. }) => Exit::NotAllowed,
            BootError::Membership(ChangeError::NoLeader | ChangeError::Unknown) => Exit::Unavailable,
            BootError::Consensus(StartError::Listen { source, .. })
            | BootError::File { source, .. }
            | BootError::System(source) => of_io(source),
            BootError::Log(_)
            | BootError::Snapshot(_)
            | BootError::Segment(_)
            | BootError::Index(_)
            | BootError::State(_)
            | BootError::Metrics(_)
            | BootError::Stopped(_)
            | BootError::Panicked(_)
            | BootError::StopTimedOut
            | BootError::Http(_)
            | BootError::Radius(_)
            | BootError::Consensus(_)
            | BootError::Membership(_)
            | BootError::Key(_) => Exit::Failed,
        }
    }

    pub(super) fn file(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> BootError {
        let path = path.to_owned();
        move |source| BootError::File { action, path, source }
    }
}

impl From<BootError> for Failure {
    fn from(error: BootError) -> Self {
        Failure::new(error.exit(), error.to_string())
    }
}

impl From<PkiError> for BootError {
    fn from(error: PkiError) -> Self {
        BootError::Key(error.to_string())
    }
}

impl From<MemberError> for BootError {
    fn from(error: MemberError) -> Self {
        match error {
            MemberError::DataDir(error) => BootError::DataDir(error),
            MemberError::Consensus(error) => BootError::Consensus(error),
            MemberError::File { action, path, source } => BootError::File { action, path, source },
            MemberError::State(why) => BootError::State(why),
            MemberError::Key(why) => BootError::Key(why),
            MemberError::Refused(why) => BootError::Refused(why),
        }
    }
}

impl From<MonitoringError> for BootError {
    fn from(error: MonitoringError) -> Self {
        match error {
            MonitoringError::Settings(why) => BootError::Refused(why),
            MonitoringError::Metrics(error) => BootError::Metrics(error),
        }
    }
}

impl From<PairError> for BootError {
    fn from(error: PairError) -> Self {
        BootError::Key(error.to_string())
    }
}

fn of_io(error: &io::Error) -> Exit {
    match error.kind() {
        io::ErrorKind::PermissionDenied => Exit::NotAllowed,
        _ => Exit::Failed,
    }
}
