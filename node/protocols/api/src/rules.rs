//! Rules, which assign logins to another application than that of their client, in the order in which they are
//! evaluated.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::configured::configured;

configured!(Rule {
    settings: RuleSettings,
    created: Rule,
    path: "/rules" / "rule",
    operation_ids: "Rule" / "Rules",
    tag: "Rules",
    nouns: "a" "rule" / "rules",
    order: "in the order in which they are evaluated",
    when_disabled: "it is skipped",
    safeguards: { create: LockoutCheck, change: LockoutCheck, state: LockoutCheck },
});

/// A rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Rule {
    /// `r-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "r-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// Rules with a lower position are evaluated first; the first match applies.
    pub position: u32,
    pub enabled: bool,
    /// The conditions, all of which must be met.
    pub when: RuleConditions,
    /// The ID of the application for matching logins; absent if they are refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Whether matching logins are rejected, whatever the user proves.
    pub refuse: bool,
    pub revision: u64,
}

/// The conditions of a rule, all of which must be met. An absent or empty condition is always met.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct RuleConditions {
    /// The client: ID or name in requests, ID in responses.
    pub client: Option<String>,
    /// The client has at least one of these labels. If a change has other conditions and omits this one, the rule keeps
    /// its labels; send `[]` to remove them.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub client_labels: Option<Vec<String>>,
    /// The user is in at least one of these groups, from the directory or from Quorate.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// A pattern for the user name: `*` matches any characters, `?` one character. A pattern with an `@` is compared
    /// with `name@domain`.
    #[cfg_attr(test, schema(example = "adm-*"))]
    pub user: Option<String>,
    /// The user's own address is in one of these networks. It is taken from Calling-Station-Id if that is an address,
    /// else from Framed-IP-Address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<String>,
    /// The user's own address is in one of these countries, regions or autonomous systems. An unknown location matches
    /// none. If a change has other conditions and omits this one, the rule keeps its places; send `[]` to remove them.
    #[cfg_attr(test, schema(example = json!(["DE", "US-CA", "AS3320"])))]
    pub places: Option<Vec<String>>,
    /// The request has all of these attributes and values. Addresses and numbers are written in their usual notation;
    /// texts may contain `*` and `?`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(test, schema(example = json!({"NAS-Port-Type": "19", "Called-Station-Id": "*:guests"})))]
    pub attributes: BTreeMap<String, String>,
}

/// What can be set about a rule, or a rule of a draft. Absent fields keep their value; a new rule needs `name`, and
/// either `application` or `refuse`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RuleSettings {
    pub name: Option<String>,
    /// Default: after the last rule.
    pub position: Option<u32>,
    /// The conditions, which are replaced as a whole, except for `places` and `client_labels`. Default: the rule
    /// matches every login.
    pub when: Option<RuleConditions>,
    /// ID or name of the application for matching logins, which are then not refused.
    pub application: Option<String>,
    /// Reject matching logins. Cannot be combined with `application`.
    #[serde(default)]
    pub refuse: bool,
}
