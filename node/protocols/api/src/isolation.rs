//! Isolation: nodes that serve chosen clients for a limited time while they have no quorum.

use serde::{Deserialize, Serialize};

/// The header that reports the nodes that have not received a change that withdraws access, and may serve without it.
/// Its value is an array of [`IsolatedNode`] as JSON. A response has it only if there is such a node.
pub const UNHEARD_HEADER: &str = "quorate-unheard";

/// Which nodes may serve a client without a quorum. Only a super admin can change this. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct IsolationSettings {
    /// The names of the nodes. An empty list turns isolation off, whatever the other fields say.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub nodes: Option<Vec<String>>,
    /// 1 accepts only what cannot be reused elsewhere: passwords, certificates, passkeys, and codes that the isolated
    /// node sends. 2 also accepts TOTP codes, once at each isolated node. Default: 1.
    #[cfg_attr(test, schema(minimum = 1, maximum = 2))]
    pub level: Option<u8>,
    /// For how long after a node's last contact with a quorum, in milliseconds. Default: 8 hours.
    pub lasts_ms: Option<u64>,
    /// Only users in at least one of these groups are served in isolation. Empty: all users.
    pub groups: Option<Vec<String>>,
}

/// Isolation as the responding node sees it. Needs no quorum.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolationStatus {
    /// The responding node.
    pub node: u64,
    /// Present from the start of this node's isolation until the cluster has recorded its journal.
    pub isolation: Option<Isolation>,
    /// The nodes that may serve clients without a quorum.
    pub allowances: Vec<IsolationAllowance>,
    /// Why this node has not started an isolation although it cannot commit. The values are those of `stopped`.
    pub not_started: Option<String>,
    /// The same in words.
    pub not_started_text: Option<String>,
    /// The names of the users whom this node refuses whenever it is isolated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub barred: Vec<String>,
}

/// The isolation of the responding node. Times are in milliseconds since 1970.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Isolation {
    /// `i-` and 16 hexadecimal digits.
    pub id: String,
    pub started_ms: u64,
    /// When the time of the last client ends.
    pub until_ms: u64,
    /// Whether the node serves at least one client now.
    pub serving: bool,
    /// Why it does not: `waiting`, `ended`, `expired`, `not_allowed`, `removed`, `sealed`, `damaged`, `clock`,
    /// `journal_full`, `journal_damaged`, `bars_lost` or `disk_full`.
    pub stopped: Option<String>,
    /// The same in words.
    pub stopped_text: Option<String>,
    pub clients: Vec<IsolatedClient>,
    /// The names of the users whom root has barred at this node.
    pub barred: Vec<String>,
    /// Present while the node serves although it can commit: how much longer its link has to stay good, in
    /// milliseconds.
    pub returns_in_ms: Option<u64>,
    /// Absent while the node has not read its journal.
    pub logins: Option<crate::IsolatedLogins>,
    pub journal_entries: u64,
    pub journal_bytes: u64,
    /// The node stops serving when its journal has this size.
    pub journal_max_bytes: u64,
}

/// A client that an isolated node may serve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolatedClient {
    pub name: String,
    /// When its time ends, in milliseconds since 1970.
    pub until_ms: u64,
}

/// What a node may do without a quorum. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolationAllowance {
    pub node: u64,
    pub name: String,
    /// When the node last renewed it. A node that has a quorum does so every minute.
    pub renewed_ms: u64,
    /// The node serves no client from this time on, unless it renews the allowance.
    pub until_ms: u64,
    /// The names of the clients that name this node now.
    pub clients: Vec<String>,
    /// Whether it has confirmed the latest change.
    pub has_all_changes: bool,
    /// Whether it has lost contact with the cluster, and may be serving. Only a node that has a quorum can tell.
    pub may_be_isolated: bool,
}

/// A node that may be serving in isolation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolatedNode {
    pub id: u64,
    pub name: String,
    /// It serves no client from this time on, in milliseconds since 1970.
    pub until_ms: u64,
}

/// What happened in one isolation. Times are in milliseconds since 1970.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolationReport {
    /// Send it as `isolation` to `/audit` to get the records.
    pub id: String,
    pub node: u64,
    /// The node's name, or its ID if it was removed.
    pub name: String,
    pub started_ms: u64,
    /// Absent while the cluster is still recording the node's journal.
    pub returned_ms: Option<u64>,
    /// Number of accepted logins.
    pub accepted: u64,
    /// Number of rejected logins.
    pub rejected: u64,
    /// Number of TOTP codes that were also accepted elsewhere.
    pub reused_codes: u64,
    /// Number of users whose access was withdrawn on return, counted once for each client.
    pub withdrawn: u64,
    /// Number of journal entries that are missing, because the journal was damaged.
    pub lost_entries: u64,
    /// The `seq` of its first audit record.
    pub first_seq: u64,
    /// The `seq` of its last audit record. Other records can lie between the two.
    pub last_seq: u64,
}

/// Marks an audit record that an isolated node has made. The record's own `at_ms` is the time of the node's return.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Isolated {
    pub node: u64,
    /// The ID of the isolation.
    pub isolation: String,
    /// When it happened, by that node's clock, in milliseconds since 1970.
    pub at_ms: u64,
}
