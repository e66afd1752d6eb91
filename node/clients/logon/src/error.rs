//! Why an operation failed: exactly for administrators, and in one sentence for the logon screen.

use std::io;

use quorate_agent_client::{Failure, FailureKind};

use crate::{Language, Text};

/// Why an operation failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}", .0.get(Language::English))]
    Denied(Text),
    #[error("this machine is not enrolled; run `quorate-agent enrol`")]
    NotEnrolled,
    #[error("the machine token is incorrect, expired, revoked or used up")]
    InvalidToken,
    #[error("this machine has been revoked; enrol it again")]
    Revoked,
    #[error("the setting {0} is not usable: {1}")]
    Setting(&'static str, String),
    #[error("{0}")]
    Connection(Failure),
    #[error("the nodes that responded have no quorum")]
    NoQuorum,
    #[error("the cluster responded with status {0}: {1}")]
    Response(u16, String),
    #[error("the file {0} is damaged")]
    Damaged(String),
    #[error("{0}")]
    System(#[from] io::Error),
}

impl Error {
    /// Whether no node could be reached. Nothing else lets a machine fail open.
    pub(crate) fn is_offline(&self) -> bool {
        matches!(
            self,
            Self::Connection(Failure {
                kind: FailureKind::Unreachable,
                ..
            })
        )
    }

    /// Whether a user may log on with an offline code instead.
    pub(crate) fn allows_offline_code(&self) -> bool {
        self.is_offline() || matches!(self, Self::NoQuorum)
    }

    pub(crate) fn text(&self) -> Text {
        match self {
            Self::Denied(text) => *text,
            Self::NotEnrolled | Self::InvalidToken | Self::Setting(..) => Text::NotSetUp,
            Self::Revoked => Text::Revoked,
            Self::Connection(failure) => match failure.kind {
                FailureKind::Unreachable => Text::Unreachable,
                FailureKind::Untrusted => Text::Untrusted,
                FailureKind::NoResponse => Text::Unavailable,
            },
            Self::NoQuorum | Self::Response(..) => Text::Unavailable,
            Self::Damaged(_) => Text::Damaged,
            Self::System(_) => Text::Failed,
        }
    }
}

impl From<Text> for Error {
    fn from(text: Text) -> Self {
        Self::Denied(text)
    }
}
