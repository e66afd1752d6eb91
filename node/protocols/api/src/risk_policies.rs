//! Risk policies, which rate logins as Safe, Low, Moderate or High.

use serde::{Deserialize, Serialize};

use crate::configured::configured;

configured!(RiskPolicy {
    settings: RiskPolicySettings,
    created: RiskPolicy,
    path: "/risk-policies" / "risk_policy",
    operation_ids: "RiskPolicy" / "RiskPolicies",
    tag: "Risk policies",
    nouns: "a" "risk policy" / "risk policies",
    order: "by name",
    when_disabled: "logins are not rated",
    safeguards: { create: Preview, change: LockoutCheck, state: LockoutCheck },
});

/// A risk policy. `RiskPolicySettings` explains the fields.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskPolicy {
    /// `risk-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub mode: RiskMode,
    pub low: u8,
    pub moderate: u8,
    pub high: u8,
    pub without_token: String,
    pub without_prompt: String,
    pub notify: bool,
    /// A disabled policy rates nothing.
    pub enabled: bool,
    pub revision: u64,
}

/// Whether ratings affect logins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum RiskMode {
    /// Logins are rated and audited, and continue as usual.
    Observe,
    /// Low and Moderate logins need an extra factor, and High logins are refused.
    Enforce,
}

/// What can be set about a risk policy. Absent fields keep their value; a new policy needs `name`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RiskPolicySettings {
    pub name: Option<String>,
    /// Default: `observe`.
    pub mode: Option<RiskMode>,
    /// The lowest score that is rated Low: 1 to 100.
    pub low: Option<u8>,
    /// The lowest score that is rated Moderate: `low` to 100.
    pub moderate: Option<u8>,
    /// The lowest score that is rated High: `moderate` to 100.
    pub high: Option<u8>,
    /// What happens if the user has no token for the extra factor: `refuse` (the default) or `allow`.
    pub without_token: Option<String>,
    /// What happens if the client cannot ask for the extra factor: `refuse` (the default) or `allow`.
    pub without_prompt: Option<String>,
    /// Whether users are notified of a login from a new place while the policy is enforced. Default: `true`.
    pub notify: Option<bool>,
}
