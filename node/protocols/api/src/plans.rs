//! Which factors a login would need, and what other rules would change.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::applications::Factor;
use crate::replies::ExplainedReply;
use crate::rules::RuleSettings;

/// A login to explain. No login takes place, and no code is used up.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Explain {
    /// ID or name of the client.
    pub client: String,
    /// The user name as typed, or an ID.
    pub user: String,
    /// Calling-Station-Id, as the client sends it. If it contains an IP address, that is the user's own address.
    pub calling_station_id: Option<String>,
    pub nas_identifier: Option<String>,
    /// Other attributes of the request, by the names used in rules.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, String>,
    /// The strength that an OpenID Connect or SAML client requests.
    pub requested: Option<Strength>,
}

/// How strong a login is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub enum Strength {
    #[serde(rename = "sfa")]
    SingleFactor,
    #[serde(rename = "mfa")]
    MultiFactor,
    /// MFA with a passkey.
    #[serde(rename = "phr")]
    PhishingResistant,
}

/// Why a login is not stepped up to the requested strength.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Shortfall {
    /// The application adds no factor for it in this login.
    NotOffered,
    /// The user has no token for it.
    NoToken,
    /// The user's tokens for it were enrolled after a weaker login.
    SelfEnrolled,
}

/// The factors that a login would need, and why.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Explanation {
    /// The client's name.
    pub client: String,
    /// The canonical user name.
    pub user: String,
    /// Whether the user exists.
    pub known: bool,
    /// The user's groups, from the directory and from Quorate.
    pub groups: Vec<String>,
    /// The user's own address, if the request contains it.
    pub address: Option<String>,
    /// The country, regions and autonomous system of that address, as far as they are known.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<String>,
    /// What Calling-Station-Id contains: `address`, `mac_address`, `telephone_number` or `unreadable`. Absent if the
    /// request has none.
    pub station: Option<String>,
    /// The evaluated rules, in order, up to the one that matched.
    pub rules: Vec<AskedRule>,
    /// The application's name.
    pub application: String,
    /// The factors of the application, in order.
    pub factors: Vec<PlannedFactor>,
    /// Why the requested strength does not change these factors.
    pub shortfall: Option<Shortfall>,
    /// The highest strength that the user's tokens reach in this login. Absent if the login would be rejected.
    pub strength: Option<Strength>,
    /// Whether the user would enrol a first token during this login, and then enter a code from it.
    pub enrols: bool,
    /// Who would have to approve the login after its factors.
    pub approval: Option<crate::Approval>,
    /// Reasons why the login would be rejected in any case: `refused_by_rule`, `user_disabled`, `no_token`, …
    pub refusals: Vec<String>,
    /// What the accept would carry; with `refusals`, what the reject would say.
    #[serde(default)]
    pub reply: ExplainedReply,
}

/// An evaluated rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AskedRule {
    pub id: String,
    pub name: String,
    pub matched: bool,
    /// The first condition that is not met: `disabled`, `client`, `user`, `network`, `no_address`, `place`, `group`, or
    /// the name of an attribute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mismatch: Option<String>,
}

/// A factor of the application.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PlannedFactor {
    #[cfg_attr(test, schema(value_type = Vec<crate::applications::Way>))]
    pub factor: Factor,
    /// Why it is not required: `checked_by_client`, `trusted_network`, `migration`. Absent if it is required.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiver: Option<String>,
    /// Whether the user has a password or token that can prove it.
    pub provable: bool,
}

/// Draft rules to test against past logins.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct WhatIf {
    /// The complete list of rules, which replaces the current ones for the test. Rules without a position follow the
    /// one before.
    pub rules: Vec<RuleSettings>,
    /// Only logins from this time on, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// Only logins before this time, in milliseconds since 1970.
    pub until_ms: Option<u64>,
    /// The `next` of the previous response, to continue with the same rules. Absent for the first request.
    pub after: Option<u64>,
}

/// What the draft rules would change, for one part of the audit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WhatIfAnswer {
    pub changes: Vec<WhatIfChange>,
    /// Number of logins examined.
    pub logins: u64,
    /// Number of logins whose user or client no longer exists.
    pub gone: u64,
    /// Number of records that this node cannot read at the moment.
    pub unavailable: u64,
    /// Send it as `after` to continue. Absent once all logins have been examined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<u64>,
}

/// Logins of one user through one client whose result would change. Both results are computed with the current state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WhatIfChange {
    pub user: String,
    pub client: String,
    /// With the current rules: the application and its factors, or why the login is refused.
    pub from: String,
    /// With the draft rules.
    pub to: String,
    pub logins: u64,
}
