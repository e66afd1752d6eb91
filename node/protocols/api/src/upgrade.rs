//! Upgrades: the releases of the nodes, and the cluster level.

use serde::{Deserialize, Serialize};

/// How far an upgrade of the cluster has come.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct UpgradeStatus {
    /// The cluster level in force. Every node must know it. It never falls.
    pub level: u16,
    /// The level that the cluster can be raised to now. Absent if there is none.
    pub next: Option<u16>,
    /// Which nodes prevent a higher level, and what to do about each. Absent if none does.
    pub held_back: Option<String>,
    pub nodes: Vec<NodeRelease>,
    /// What the next level makes stricter for this cluster's configuration. Absent if nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stricter: Vec<StricterRule>,
}

/// How to finalize an upgrade.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct FinalizeQuery {
    /// Continue without replicas that do not answer. One that returns with an earlier release stops until it is
    /// upgraded.
    pub force: Option<bool>,
}

/// A rule of the next level that rejects logins that work today, or asks for more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct StricterRule {
    #[cfg_attr(test, schema(example = "upstream_code"))]
    pub code: String,
    /// What changes, and what to do about it.
    pub text: String,
    /// The names of the affected clients.
    pub clients: Vec<String>,
    /// The names of the affected users. Empty if that depends on the login, or if the caller may not read users.
    pub users: Vec<String>,
}

/// The release that a node runs.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeRelease {
    pub id: u64,
    pub name: String,
    /// Absent if the node does not answer.
    pub version: Option<String>,
    /// The highest cluster level that it knows. Absent if the node does not answer.
    pub level: Option<u16>,
}

/// The node that may restart now. Both fields are absent while the turn is free.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RestartTurn {
    pub node: Option<u64>,
    pub name: Option<String>,
}

/// Ends the turn of the node that is asked, if it is healthy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EndRestartTurn {
    /// End the turn whichever node has it, healthy or not.
    #[serde(default)]
    pub force: bool,
}
