//! Port for what this node has counted in the audit.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;

use quorate_core::audit::Object;
use quorate_core::{ClientId, CodeKind, Method, TokenId, UserId};

use super::risk_class::RiskCounts;

/// Counts of logins by hour, and when tokens and clients were last used. All calls read from disk and may block.
pub trait LoginStatistics: Send + Sync + 'static {
    /// Calls `visit` with every count in these hours since 1970, the oldest first, until it returns false.
    ///
    /// # Errors
    /// The store cannot be read. It is then made again from the audit.
    fn counts(&self, hours: Range<u64>, visit: &mut dyn FnMut(LoginCount) -> bool) -> io::Result<()>;

    /// The rated logins in these hours since 1970.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn risk_counts(&self, hours: Range<u64>) -> io::Result<RiskCounts>;

    /// When this token last proved a factor in an accepted login, in ms since 1970; `None` if that is not known.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn token_used_ms(&self, token: TokenId) -> io::Result<Option<u64>>;

    /// The same for all tokens of which it is known, in the order of their IDs.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn token_uses(&self) -> io::Result<Vec<(TokenId, u64)>>;

    /// The last accepted login of all users of whom it is known, in the order of their IDs.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn user_logins(&self) -> io::Result<Vec<(UserId, u64)>>;

    /// The last login attempt with this client, application or rule, or the last accepted login of this user or of a
    /// user from this directory, in ms since 1970; `None` if that is not known.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn object_used_ms(&self, object: Object) -> io::Result<Option<u64>>;

    /// The latest months that had logins, the newest first.
    ///
    /// # Errors
    /// As [`LoginStatistics::counts`].
    fn active_users(&self) -> io::Result<Vec<ActiveUsers>>;

    /// How far the counts reach. Does not block.
    fn standing(&self) -> StatisticsStatus;
}

/// The logins of one hour that have all of this in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LoginCount {
    /// Hours since 1970, by the time of the audit records.
    pub hour: u64,
    pub client: ClientId,
    /// `None` for rejects that the audit only summarises.
    pub method: Option<Method>,
    pub result: LoginResult,
    /// The label of the reason why they were rejected.
    pub reason: Option<&'static str>,
    pub logins: u64,
}

/// How many different users had an accepted login in one month.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActiveUsers {
    /// Such as `2026-12`, in UTC.
    pub month: String,
    pub users: u64,
    /// A user is counted once for each kind of token that they used.
    pub by_kind: BTreeMap<CodeKind, u64>,
    /// Users with a login that needed no token.
    pub without_token: u64,
    /// Whether this node has counted the month from its start.
    pub is_complete: bool,
}

/// How much of the audit is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct StatisticsStatus {
    /// The number of the first audit record that is not counted yet.
    pub counted: u64,
    /// Audit records that are not counted yet.
    pub behind: u64,
    /// Counts before this time are incomplete, in ms since 1970: they are too old, or their records were deleted before
    /// this node had counted them.
    pub complete_from_ms: u64,
    /// The same for the last logins of users, which releases up to 0.3 did not note.
    pub logins_from_ms: u64,
    /// How often the store had to be made again since this node started.
    pub recounts: u64,
    /// The cluster's rated logins since this node started and caught up.
    pub rated: RiskCounts,
}

/// The result of a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LoginResult {
    Accepted,
    Rejected,
}
