//! The errors of administrative requests.

use std::fmt;

use quorate_analysis::lockout::Lockouts;
use quorate_analysis::weakest::Ways;
use quorate_core::{Field, Outcome, PendingId, Permission, Refusal};
use quorate_message::{FieldError, Message, counted, msg};

use crate::cluster::levels::UpgradeBlockers;
use crate::ports::ProposeError;
use crate::ports::hash_queue::HashRefused;

/// Why an administrative request failed.
#[derive(Debug, thiserror::Error)]
pub enum AdminError {
    /// The request has invalid fields; all of them are listed. Nothing was changed.
    #[error("{}", list(.0))]
    Invalid(Vec<FieldError>),
    /// The object does not exist. Nothing was changed.
    #[error("there is no such {what}")]
    NotFound { what: &'static str },
    /// Another object has the name. Nothing was changed.
    #[error("the name is taken")]
    NameTaken,
    /// The object has changed since it was read, or is being changed by another request. Nothing was changed.
    #[error("it has changed in the meantime; read it again and retry")]
    Conflict,
    /// Other objects still refer to it. Nothing was changed.
    #[error("it is still in use by {0}; change or delete what uses it first")]
    InUse(Referrers),
    /// A directory manages it. Nothing was changed.
    #[error("it is managed by a directory; change it there")]
    OfDirectory,
    /// The current password is wrong. Nothing was changed.
    #[error("the current password is wrong")]
    WrongPassword,
    /// The current password was wrong too often. Nothing was changed.
    #[error("too many wrong passwords; wait a minute, then try again")]
    TooManyTries,
    /// The actor may not do this. Nothing was changed.
    #[error("not allowed")]
    NotAllowed,
    /// The actor's role does not have this permission. Nothing was changed.
    #[error("the permission {} is missing", .0.into_str())]
    Missing(Permission),
    /// The object belongs to a role above the actor's, or protects the accounts of super admins. Nothing was changed.
    #[error("it belongs to a higher role than yours")]
    AboveRole,
    #[error("{}", .0.message())]
    BeyondScope(quorate_core::ScopeLimit),
    /// Users who can log in now would no longer be able to. Nothing was changed.
    #[error("the change would lock out {} who can log in now; nothing was changed", counted(.0.users, "user"))]
    WouldLockOut(Lockouts),
    /// The change would weaken a way in, and has not been confirmed.
    #[error("the change would weaken logins")]
    WouldWeaken,
    /// The result of a preview: the users who would be locked out, and the weaker ways in. Nothing was changed.
    #[error(
        "preview only, nothing was changed: the change would lock out {} who can log in now",
        counted(.0.users, "user")
    )]
    Previewed(Lockouts, Option<Ways>),
    /// Without this user or token, no one would have all permissions. Nothing was changed.
    #[error("it is the last super admin; create another one first")]
    LastSuperAdmin,
    /// Another change to the object is pending. Nothing was changed.
    #[error("another change to it is pending; confirm or undo {0} first")]
    Waits(PendingId),
    /// The replicated state refused for another reason. Nothing was changed.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// No quorum. Nothing was changed.
    #[error("{}", msg::job_without_quorum())]
    NoQuorum,
    /// This node's disk is full, or too many of the others' are. Nothing was changed.
    #[error("{}", msg::job_disk_full())]
    DiskFull,
    /// This node has not applied what the cluster has committed. Nothing was changed.
    #[error("this node is behind the cluster, so its data is out of date; try again, or use another node")]
    Behind,
    /// The change was made, but this node has not applied it, so it cannot show the result.
    #[error("the change was made, but this node is behind the cluster and cannot show it; check on another node")]
    NotApplied,
    /// Too many requests are waiting. Nothing was changed.
    #[error("{}", msg::job_overloaded())]
    Overloaded,
    /// No answer in time: the change may or may not have been made.
    #[error("no answer in time: the change may or may not have been made; check before you retry")]
    Unknown,
    /// The directory could not be asked, or its answer was incomplete. Only what was acknowledged before has changed.
    #[error("the request to the directory failed: {0}")]
    Directory(Message),
    /// The certificate authority cannot do this now, for this reason.
    #[error("{0}")]
    Authority(Message),
    /// The directory refused the change. Nothing was changed.
    #[error("the directory refused the change: {0}")]
    DirectoryRefuses(String),
    /// More users would lose access than is allowed in one synchronisation. No one lost access.
    #[error(
        "{leaving} of {of} users would lose access, but at most {allowed} may at once; no one was removed. If this is \
         intended, set allow_leavers to {leaving}"
    )]
    TooManyLeave { leaving: u64, of: u64, allowed: u64 },
    /// A node cannot be unsealed, or cannot take a new application key.
    #[error("{0}")]
    Key(Message),
    /// Some rows of an import are wrong or can no longer be created. Nothing was changed.
    #[error("the import has {}; nothing was changed", counted(*.0, "invalid row"))]
    RowsWrong(u64),
    /// Some members prevent a higher level. Nothing was changed.
    #[error("the cluster level was not raised: {0}")]
    HeldBack(UpgradeBlockers),
    /// Logins would stop, for this reason. Nothing was changed.
    #[error("{}", msg::would_stop_logins(.0.clone()))]
    WouldStopLogins(Message),
    /// The removal of a node is recorded, and the leader completes it, but the node may still be needed.
    #[error("{}", msg::removal_not_complete())]
    RemovalNotComplete,
    /// A promotion or demotion is recorded, and completes by itself, but the voters may not have changed yet.
    #[error("{}", msg::role_change_not_complete())]
    RoleChangeNotComplete,
    /// The change needs a higher level than the one in force. Nothing was changed.
    #[error("this needs a newer cluster level: upgrade every node, then run `quorate upgrade finalize`")]
    LevelTooLow,
    /// A stored secret cannot be opened: this node has another application key.
    #[error("a stored secret cannot be decrypted with this node's application key")]
    Seal(#[from] quorate_seal::SealError),
}

impl AdminError {
    /// The error as the failure of a background job. Errors that only a request can cause have no code here.
    #[must_use]
    pub fn job_failure(&self) -> Message {
        match self {
            Self::NoQuorum => msg::job_without_quorum(),
            Self::DiskFull => msg::job_disk_full(),
            Self::Overloaded => msg::job_overloaded(),
            Self::Unknown => msg::change_outcome_unknown(msg::no_answer_before_deadline()),
            Self::Behind => msg::node_behind(),
            Self::NotApplied => msg::change_not_applied_here(),
            Self::Conflict => msg::object_changed(),
            Self::Refused(refusal) => msg::request_refused(refusal.message()),
            Self::Directory(reason) => msg::directory_request_failed(reason.clone()),
            Self::TooManyLeave { leaving, of, allowed } => msg::too_many_leavers(leaving, of, allowed),
            Self::Key(reason) => reason.clone(),
            _ => Message::verbatim(self),
        }
    }
}

fn list(errors: &[FieldError]) -> String {
    let sentences: Vec<String> = errors.iter().map(ToString::to_string).collect();
    sentences.join("; ")
}

impl AdminError {
    /// An error for a single invalid field.
    pub(crate) fn field(field: &str, problem: Message, hint: impl Into<Option<Message>>) -> Self {
        AdminError::Invalid(vec![FieldError::new(field, problem, hint)])
    }
}

impl From<Vec<FieldError>> for AdminError {
    fn from(errors: Vec<FieldError>) -> Self {
        AdminError::Invalid(errors)
    }
}

impl From<ProposeError> for AdminError {
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::Unknown => AdminError::Unknown,
            ProposeError::NoLeader => AdminError::NoQuorum,
            ProposeError::Overloaded => AdminError::Overloaded,
            ProposeError::DiskFull | ProposeError::Behind { disk_full: true } => AdminError::DiskFull,
            ProposeError::Behind { disk_full: false } => AdminError::Behind,
        }
    }
}

impl From<HashRefused> for AdminError {
    fn from(_: HashRefused) -> Self {
        AdminError::Overloaded
    }
}

impl From<Refusal> for AdminError {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Conflict | Refusal::Stale => AdminError::Conflict,
            Refusal::NotFound => AdminError::NotFound { what: "object" },
            Refusal::NameTaken => AdminError::NameTaken,
            Refusal::NotAllowed => AdminError::NotAllowed,
            Refusal::InUse => AdminError::InUse(Referrers::default()),
            Refusal::PasswordDelayed => AdminError::TooManyTries,
            Refusal::OfDirectory => AdminError::OfDirectory,
            Refusal::Missing(permission) => AdminError::Missing(permission),
            Refusal::LevelTooLow => AdminError::LevelTooLow,
            Refusal::AboveRole => AdminError::AboveRole,
            Refusal::BeyondScope(limit) => AdminError::BeyondScope(limit),
            Refusal::LastSuperAdmin => AdminError::LastSuperAdmin,
            Refusal::Waits(pending) => AdminError::Waits(pending),
            Refusal::Invalid(Field::ConfirmWithin) => not_undoable(),
            Refusal::Invalid(field) => AdminError::field(field.into_str(), msg::is_out_of_range(), None),
            Refusal::TooOld
            | Refusal::ClockAhead
            | Refusal::IdTaken
            | Refusal::LimitReached
            | Refusal::NotFounded
            | Refusal::AlreadyFounded
            | Refusal::Expired
            | Refusal::Spent
            | Refusal::NotYet
            | Refusal::NoTriesLeft
            | Refusal::ChangeLimit
            | Refusal::RoleIsMapped
            | Refusal::NotOverdue
            | Refusal::ProtectedAdmin
            | Refusal::OutlastsActor
            | Refusal::SendLimit => AdminError::Refused(refusal),
        }
    }
}

/// The change cannot be undone automatically.
pub(crate) fn not_undoable() -> AdminError {
    let hint = msg::use_confirmation_elsewhere();
    AdminError::field("confirm_within_ms", msg::is_not_supported_for_change(), hint)
}

/// The outcome belongs to another kind of command. This can only happen if the log is damaged.
pub(crate) fn unexpected(outcome: Outcome) -> AdminError {
    tracing::error!(?outcome, "a command returned an outcome of the wrong kind");
    AdminError::Unknown
}

/// The objects that still refer to another one: the first few, and how many more there are.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Referrers {
    /// Each with its kind, such as `client vpn`.
    pub first: Vec<String>,
    pub more: usize,
}

impl fmt::Display for Referrers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.first[..], self.more) {
            // They are gone by now.
            ([], _) => f.write_str("other objects"),
            ([only], 0) => f.write_str(only),
            ([names @ .., last], 0) => write!(f, "{} and {last}", names.join(", ")),
            (names, more) => write!(f, "{} and {more} more", names.join(", ")),
        }
    }
}
