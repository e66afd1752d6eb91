//! How a job is doing, as a node tells the others.

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use super::Job;

/// A background job of one node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct JobReport {
    #[n(0)]
    pub name: String,
    #[n(1)]
    pub state: JobState,
    /// When it last had no work left undone, since the node started.
    #[n(2)]
    pub last_success_ms: Option<u64>,
}

impl JobReport {
    /// None for a job of a later release.
    #[must_use]
    pub fn job(&self) -> Option<Job> {
        self.name.parse().ok()
    }
}

/// How a job is doing, from good to bad.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum JobState {
    #[n(0)]
    Running,
    #[n(1)]
    CatchingUp,
    /// Its last attempt failed for this reason; it tries again. Earlier releases send only the text.
    #[n(2)]
    Failed(#[n(0)] String, #[n(1)] Option<Message>),
    /// Only a restart of the node brings it back.
    #[n(3)]
    Stopped,
}

impl JobState {
    #[must_use]
    pub fn failed(reason: Message) -> Self {
        Self::Failed(reason.to_string(), Some(reason))
    }

    #[must_use]
    pub fn is_failing(&self) -> bool {
        *self > Self::CatchingUp
    }

    /// Why the job is failing; empty if it is not.
    #[must_use]
    pub fn failure(&self) -> Message {
        match self {
            Self::Failed(text, message) => or_text(message.as_ref(), text),
            Self::Stopped => msg::job_stopped(),
            Self::Running | Self::CatchingUp => Message::verbatim(""),
        }
    }
}

/// Earlier releases send only the text of a message.
pub(crate) fn or_text(message: Option<&Message>, text: &str) -> Message {
    message.cloned().unwrap_or_else(|| Message::verbatim(text))
}
