//! Why a node cannot commit, although it runs.

use quorate_message::{Message, msg};

/// The result of a node's continuous check of its own progress, if that fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Blocked {
    /// It has restarted, and waits for a majority of the voters to tell it what it had acknowledged.
    Asking,
    InConflict,
    NoLeader,
    /// It reaches the other members, but they cannot open a connection to it.
    NotCalled,
    /// It hears the leader, but its own requests get no answer in time.
    NoAnswer,
    /// Committed entries do not arrive in time.
    Behind,
    /// The leader's entries do not reach a majority in time.
    LeaderStalled,
}

impl Blocked {
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Self::Asking => msg::blocked_asking(),
            Self::InConflict => msg::blocked_in_conflict(),
            Self::NoLeader => msg::blocked_no_leader(),
            Self::NotCalled => msg::blocked_not_called(),
            Self::NoAnswer => msg::blocked_no_answer(),
            Self::Behind => msg::blocked_behind(),
            Self::LeaderStalled => msg::blocked_leader_stalled(),
        }
    }
}
