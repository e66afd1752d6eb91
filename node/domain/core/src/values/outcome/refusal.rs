//! Why a command changed nothing.

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use crate::{
    stored::permissions::Permission,
    values::{ids::PendingId, outcome::Field},
};

/// Why a command changed nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, thiserror::Error, strum::EnumCount)]
#[error("{}", self.message())]
pub enum Refusal {
    /// Evaluated against a revision that is no longer current, so the node has to evaluate it again.
    #[n(0)]
    Stale,
    /// Evaluated more than ten seconds ago.
    #[n(1)]
    TooOld,
    /// Evaluated with a clock that is ahead of the cluster's.
    #[n(2)]
    ClockAhead,
    /// The object has a different revision from the expected one.
    #[n(3)]
    Conflict,
    #[n(4)]
    NotFound,
    #[n(5)]
    NotAllowed,
    #[n(6)]
    Invalid(#[n(0)] Field),
    #[n(7)]
    NameTaken,
    #[n(8)]
    IdTaken,
    /// A bounded table is full.
    #[n(9)]
    LimitReached,
    #[n(10)]
    InUse,
    #[n(11)]
    NotFounded,
    #[n(12)]
    AlreadyFounded,
    /// A join token, a ticket or a password reset has expired.
    #[n(13)]
    Expired,
    /// A join token, a ticket or a form was already used.
    #[n(14)]
    Spent,
    /// Only one node may be replaced per hour.
    #[n(15)]
    NotYet,
    #[n(16)]
    OfDirectory,
    /// The daily limit of messages is reached.
    #[n(17)]
    SendLimit,
    #[n(19)]
    Missing(#[n(0)] Permission),
    /// The account or API token has a role above the actor's.
    #[n(20)]
    AboveRole,
    #[n(21)]
    LastSuperAdmin,
    #[n(18)]
    PasswordDelayed,
    #[n(36)]
    NoTriesLeft,
    /// A user has made as many changes to the own account as one day allows.
    #[n(46)]
    ChangeLimit,
    /// A pending change is in the way: it has changed the same object, or could not be taken back after this.
    #[n(22)]
    Waits(#[n(0)] PendingId),
    /// A pending change has not reached its deadline.
    #[n(23)]
    NotOverdue,
    #[n(24)]
    LevelTooLow,
    /// The user's role and scopes come from directory groups.
    #[n(65)]
    RoleIsMapped,
    /// The change would reach beyond the actor's scopes.
    #[n(62)]
    BeyondScope(#[n(0)] crate::ScopeLimit),
    /// The policy leaves other admins, and the admin role, to super admins.
    #[n(61)]
    ProtectedAdmin,
    /// The change would give access beyond the actor's own end date.
    #[n(840)]
    OutlastsActor,
}

impl Refusal {
    /// Refuses the command unless the condition holds.
    pub(crate) fn unless(self, holds: bool) -> Result<(), Refusal> {
        if holds { Ok(()) } else { Err(self) }
    }

    /// The refusal as a message. Those without a code reach the API as errors of their own, with more context.
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Refusal::LimitReached => msg::limit_reached(),
            Refusal::SendLimit => msg::send_limit_reached(),
            Refusal::ChangeLimit => msg::change_limit_reached(),
            Refusal::TooOld => msg::request_too_old(),
            Refusal::ClockAhead => msg::request_clock_ahead(),
            Refusal::IdTaken => msg::id_taken(),
            Refusal::NotFounded => msg::cluster_not_initialised(),
            Refusal::AlreadyFounded => msg::cluster_already_initialised(),
            Refusal::Expired => msg::request_expired(),
            Refusal::Spent => msg::request_already_used(),
            Refusal::NotYet => msg::replacement_too_soon(),
            Refusal::NoTriesLeft => msg::no_attempts_left(),
            Refusal::RoleIsMapped => msg::role_comes_from_group(),
            Refusal::NotOverdue => msg::change_not_overdue(),
            Refusal::Stale => Message::verbatim("evaluated against a state that has changed since"),
            Refusal::Conflict => Message::verbatim("the object was changed meanwhile"),
            Refusal::NotFound => Message::verbatim("there is no such object"),
            Refusal::NotAllowed => Message::verbatim("not allowed"),
            Refusal::Invalid(field) => {
                Message::verbatim(format_args!("the value of {} is out of range", field.into_str()))
            }
            Refusal::NameTaken => Message::verbatim("the name is taken"),
            Refusal::InUse => Message::verbatim("the object is still in use"),
            Refusal::OfDirectory => Message::verbatim("a directory owns this: change it there"),
            Refusal::Missing(permission) => {
                Message::verbatim(format_args!("the permission {} is missing", permission.into_str()))
            }
            Refusal::AboveRole => Message::verbatim("its role is above that of the requester"),
            Refusal::ProtectedAdmin => msg::admin_is_protected(),
            Refusal::OutlastsActor => msg::outlasts_own_end(),
            Refusal::BeyondScope(limit) => limit.message(),
            Refusal::LastSuperAdmin => Message::verbatim("it is the last super admin"),
            Refusal::PasswordDelayed => Message::verbatim("there were too many wrong passwords: wait a while"),
            Refusal::Waits(id) => {
                Message::verbatim(format_args!("another change is pending; confirm or undo {id} first"))
            }
            Refusal::LevelTooLow => {
                Message::verbatim("the cluster's feature level is too low for this: see `quorate upgrade status`")
            }
        }
    }
}
