//! Statistics: how many logins there were, and when tokens and clients were last used.

use serde::{Deserialize, Serialize};

use crate::LoginResult;

/// Which logins to count, and how to group them.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct StatisticsQuery {
    /// Only logins from this time on, in milliseconds since 1970, rounded down to a full hour. Default: 30 days before
    /// `until_ms`.
    pub from_ms: Option<u64>,
    /// Only logins before this time, rounded up to a full hour. Default: now.
    pub until_ms: Option<u64>,
    /// What to group by, separated by commas: `hour` or `day` (UTC), `client`, `method`, `result`, `reason`. Default:
    /// nothing, which returns the total.
    pub by: Option<String>,
    /// Only logins through this client, by name, or by ID if it no longer exists.
    pub client: Option<String>,
}

/// Counts of logins. While `behind` is 0, each count equals the number of matching records in the audit; counts stay
/// for two years, even if the retention rule deletes the records earlier.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Statistics {
    /// The start of the period.
    pub from_ms: u64,
    /// The end of the period, exclusive.
    pub until_ms: u64,
    /// Ordered by time, then by the other fields. Groups without logins are omitted.
    pub items: Vec<LoginCount>,
    /// Number of the newest audit records that this node has not counted yet.
    pub behind: u64,
    /// Present if part of the period is incomplete: counts before this time are missing or too low on this node,
    /// because they are older than two years, or because their records were deleted before it could count them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub complete_from_ms: Option<u64>,
}

/// The number of logins in a group. Only fields that the request groups by are present.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LoginCount {
    /// The start of the hour or day.
    pub at_ms: Option<u64>,
    /// The name of the client, or its ID if it no longer exists.
    pub client: Option<String>,
    /// How the factors were transmitted, such as `two_step`. Absent for `rejects_summarized`.
    pub method: Option<String>,
    pub result: Option<LoginResult>,
    /// Why the logins were rejected, such as `wrong_code`; absent for accepted ones. `rejects_summarized` stands for
    /// all logins that the audit summarises in records of this kind.
    pub reason: Option<String>,
    pub logins: u64,
}

/// Which tokens to list.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct TokenUseQuery {
    /// Only tokens of this user, by ID or name.
    pub user: Option<String>,
    /// Only tokens that were not used from this time on, in milliseconds since 1970.
    pub unused_since_ms: Option<u64>,
    /// Maximum number of items, 1 to 1,000. Default: 100. If few tokens match, a page can have fewer items and still
    /// not be the last one.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
}

/// When a token was last used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct TokenUse {
    /// The ID of the token.
    pub token: String,
    /// The name of its user.
    pub user: String,
    /// The last accepted login with a code of this token. Absent if there was none, as far as this node knows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_used_ms: Option<u64>,
}

/// When a client was last used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ClientUse {
    /// The name of the client.
    pub client: String,
    /// The last login through this client, accepted or not. Absent if there was none, as far as this node knows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_used_ms: Option<u64>,
}
