//! Why a command changed nothing.

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use crate::{ids::PendingId, outcome::Field, permissions::Permission};

/// Why a command changed nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, thiserror::Error, strum::EnumCount)]
pub enum Refusal {
    /// Judged by a revision that is no longer current; the node has to judge again.
    #[error("evaluated against a state that has changed since")]
    #[n(0)]
    Stale,
    /// Judged more than ten seconds ago.
    #[error("evaluated too long ago")]
    #[n(1)]
    TooOld,
    #[error("evaluated with a clock that runs ahead of the cluster's")]
    #[n(2)]
    ClockAhead,
    /// The object has a different revision from the expected one.
    #[error("the object was changed meanwhile")]
    #[n(3)]
    Conflict,
    #[error("there is no such object")]
    #[n(4)]
    NotFound,
    #[error("not allowed")]
    #[n(5)]
    NotAllowed,
    #[error("the value of {} is out of range", .0.into_str())]
    #[n(6)]
    Invalid(#[n(0)] Field),
    #[error("the name is taken")]
    #[n(7)]
    NameTaken,
    #[error("the identifier is taken")]
    #[n(8)]
    IdTaken,
    /// A bounded table is full.
    #[error("{}", self.message())]
    #[n(9)]
    LimitReached,
    #[error("the object is still in use")]
    #[n(10)]
    InUse,
    #[error("the cluster has not been founded")]
    #[n(11)]
    NotFounded,
    #[error("the cluster has been founded already")]
    #[n(12)]
    AlreadyFounded,
    #[error("the join token has expired")]
    #[n(13)]
    Expired,
    #[error("the join token was used before")]
    #[n(14)]
    Spent,
    #[error("another damaged node is being replaced, or was within the last hour")]
    #[n(15)]
    NotYet,
    #[error("a directory owns this: change it there")]
    #[n(16)]
    OfDirectory,
    /// The daily limit of messages is reached.
    #[error("{}", self.message())]
    #[n(17)]
    SendLimit,
    #[error("the permission {} is missing", .0.into_str())]
    #[n(19)]
    Missing(#[n(0)] Permission),
    /// The account or API token has a role above the actor's.
    #[error("its role is above that of the requester")]
    #[n(20)]
    AboveRole,
    #[error("it is the last super admin")]
    #[n(21)]
    LastSuperAdmin,
    #[error("there were too many wrong passwords: wait a while")]
    #[n(18)]
    PasswordDelayed,
    #[error("there were too many wrong codes: wait until the lock ends")]
    #[n(36)]
    NoTriesLeft,
    /// A user has made as many changes to the own account as one day allows.
    #[error("{}", self.message())]
    #[n(46)]
    ChangeLimit,
    /// A pending change is in the way: it has changed the same object, or could not be taken back after this.
    #[error("a change waits for its confirmation: confirm {0} or take it back first")]
    #[n(22)]
    Waits(#[n(0)] PendingId),
    #[error("the change may still be confirmed")]
    #[n(23)]
    NotOverdue,
    #[error("the cluster's feature level is too low for this: see `quorate upgrade status`")]
    #[n(24)]
    LevelTooLow,
}

impl Refusal {
    /// Refuses the command unless the condition holds.
    pub(crate) fn unless(self, holds: bool) -> Result<(), Refusal> {
        if holds { Ok(()) } else { Err(self) }
    }

    /// The refusal as a message. Those that administrators can run into have a code.
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Refusal::LimitReached => msg::limit_reached(),
            Refusal::SendLimit => msg::send_limit_reached(),
            Refusal::ChangeLimit => msg::change_limit_reached(),
            other => Message::verbatim(other),
        }
    }
}
