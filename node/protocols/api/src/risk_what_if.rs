//! What a risk policy would have done with past logins.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{RatingSignal, RiskPolicySettings};

/// Draft settings to test against the logins that a policy has rated. Nothing is changed.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RiskWhatIf {
    /// Absent fields have the policy's current value. The draft is always tested as if it were enforced.
    #[serde(default)]
    pub draft: RiskPolicySettings,
    /// Only logins from this time on, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// Only logins before this time, in milliseconds since 1970.
    pub until_ms: Option<u64>,
    /// How many of the latest logins to examine. The default and maximum is 100,000.
    pub limit: Option<u64>,
}

/// What the draft would have done, given today's tokens, clients and rules.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskWhatIfAnswer {
    /// All replayed logins.
    pub total: RiskOutcomes,
    /// Their number by level: `safe`, `low`, `moderate` and `high`. Levels without logins are absent.
    pub levels: BTreeMap<String, u64>,
    /// Their number by action: `unchanged`, `stepped_up`, `refused` (rated High), `refused_without_token`,
    /// `allowed_without_token`, `refused_without_prompt` and `allowed_without_prompt`. Actions without logins are absent.
    pub actions: BTreeMap<String, u64>,
    /// Their number for each score that occurs, in ascending order.
    pub scores: Vec<RiskScoreCount>,
    /// Number of users with a login that would have needed an extra factor or been refused.
    pub affected_users: u64,
    /// Up to 1,000 of these users: those with the most refusals, and then the most extra factors.
    pub users: Vec<RiskAffectedUser>,
    /// Number of logins that are left out because this policy did not rate them.
    pub unrated: u64,
    /// Number of logins that are left out because they were rejected for another reason, such as a wrong password.
    pub failed: u64,
    /// Number of logins that are left out because their user or client no longer exists or no longer uses the policy.
    pub gone: u64,
    /// At least this many older logins were not examined, because `limit` or the time limit was reached. Absent if the
    /// whole period was examined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beyond_limit: Option<u64>,
    /// Number of records that this node cannot read at the moment.
    pub unavailable: u64,
}

/// Numbers of logins, by what would have happened to them.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskOutcomes {
    pub unchanged: u64,
    pub stepped_up: u64,
    pub refused: u64,
}

impl RiskOutcomes {
    #[must_use]
    pub const fn logins(self) -> u64 {
        self.unchanged + self.stepped_up + self.refused
    }
}

/// The logins with one score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskScoreCount {
    pub score: u8,
    pub outcomes: RiskOutcomes,
}

/// A user whose logins would have needed an extra factor or been refused.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskAffectedUser {
    pub id: String,
    pub name: String,
    pub outcomes: RiskOutcomes,
    pub example: RiskExample,
}

/// The user's login with the most severe outcome, and among those the highest score.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskExample {
    /// The number of its audit record.
    pub seq: u64,
    pub score: u8,
    /// What the draft would have done, as in `actions`.
    pub action: String,
    /// The signal with the most points comes first.
    pub signals: Vec<RatingSignal>,
}
