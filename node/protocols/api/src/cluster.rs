//! The cluster as seen from one of its nodes.

use serde::{Deserialize, Serialize};

use crate::{BackupStatus, GatewayHealth, IsolatedNode, Isolation, PendingChange};

/// Marks a response that no quorum has confirmed: it has the node's own data, which may be out of date.
pub const UNCONFIRMED_HEADER: &str = "quorate-unconfirmed";

/// The current state of the cluster. Compare the responses of several nodes to see where they differ.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ClusterStatus {
    /// 32 hexadecimal digits.
    pub cluster_id: String,
    /// The responding node.
    pub node: u64,
    /// The leader, as far as this node knows.
    pub leader: Option<u64>,
    /// The Raft term.
    pub term: u64,
    /// Whether this node just reached a quorum within the request's deadline.
    pub quorum: bool,
    /// Whether this node has yet to apply what that quorum has committed, and did not catch up within the deadline.
    #[serde(default)]
    pub behind: bool,
    /// The last index in this node's log.
    pub last_log_index: u64,
    /// The highest index that this node knows to be committed.
    pub committed_index: u64,
    /// The highest index applied to this node's state.
    pub applied_index: u64,
    /// The last index in the newest snapshot, if there is one.
    pub snapshot_index: Option<u64>,
    /// Whether this node's clock is close enough to the cluster's time. If not, the node cannot verify time-based codes.
    pub clock_in_time: bool,
    /// How far this node's clock is ahead of the cluster's time, in milliseconds. Absent until it has been measured.
    pub clock_ahead_ms: Option<i64>,
    /// Present while the log's time is so far ahead of the clocks that no node answers a login: the clocks of most
    /// nodes were wrong before.
    pub time_ahead: Option<TimeAhead>,
    /// Whether this node's disk is too full. The node accepts nothing new until there is enough space again.
    pub disk_short: bool,
    /// Whether too few voters have disk space to form a majority. Only the audit's retention can be changed then.
    #[serde(default)]
    pub majority_disk_short: bool,
    /// When the audit will have filled this node's disk at its recent pace, in milliseconds from now. Absent if it does
    /// not grow, or the retention rule stops it before.
    pub audit_fills_disk_in_ms: Option<u64>,
    /// Free space on this node's disk in bytes, not counting the reserve. Absent until it has been measured.
    pub disk_free_bytes: Option<u64>,
    /// How long the oldest pending write to this node's disk has been waiting, in milliseconds.
    pub disk_waiting_ms: u64,
    /// The cluster level in force; see `/upgrade`.
    #[serde(default)]
    pub level: u16,
    pub audit: AuditExtent,
    /// Changes that are undone unless they are confirmed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending_changes: Vec<PendingChange>,
    /// Present if this node has scheduled backups.
    pub backups: Option<BackupStatus>,
    /// Gateways in the order in which they are used, as seen from this node.
    pub gateways: Vec<GatewayHealth>,
    pub nodes: Vec<NodeStatus>,
    /// The links between the nodes that are running.
    #[serde(default)]
    pub links: Vec<LinkStatus>,
    /// Nodes of which a copy has contacted the responding node within the last hour. The copy was told to stop.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cloned_nodes: Vec<u64>,
    /// Nodes that run but cannot commit, and so answer no logins except in isolation. It includes the responding node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocked_nodes: Vec<BlockedNode>,
    /// Nodes that have applied entries that the leader's log contradicts. They take no part in the cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nodes_in_conflict: Vec<u64>,
    /// Whether a change of the voters is incomplete. The leader completes it as soon as enough voters answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub membership_changing: bool,
    /// Nodes that have joined, but have never started. They are not members yet, but their names are taken.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_started: Vec<AdmittedNode>,
    /// Present while this node is isolated.
    pub isolation: Option<Isolation>,
    /// Other nodes that have lost contact with the cluster, and may be serving in isolation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub possibly_isolated: Vec<IsolatedNode>,
}

/// A node that cannot commit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct BlockedNode {
    pub id: u64,
    /// `asking`, `in_conflict`, `no_leader`, `not_called`, `no_answer`, `behind` or `leader_stalled`.
    pub reason: String,
    /// The same in words.
    pub reason_text: String,
}

impl ClusterStatus {
    /// Why this member cannot commit, if it has said so.
    #[must_use]
    pub fn blocked(&self, node: u64) -> Option<&BlockedNode> {
        self.blocked_nodes.iter().find(|it| it.id == node)
    }
}

/// The link between two nodes.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LinkStatus {
    /// The end with the lower ID.
    pub from: u64,
    /// The other end.
    pub to: u64,
    pub condition: LinkCondition,
    /// Absent if the link is broken, or if the responding node runs 0.5 or earlier.
    pub protocol: Option<LinkProtocol>,
    /// The median round trip of the last seconds, in milliseconds. Absent if the link is broken.
    pub round_trip_ms: Option<f64>,
    /// The share of packets that were lost in about the last half minute. Absent if the link is broken.
    pub loss_percent: Option<f64>,
    /// The node through which the two ends of a broken link replicate.
    pub relay: Option<u64>,
}

/// What carries the traffic between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum LinkProtocol {
    Udp,
    /// In one direction or both, because UDP does not get through, or one of the nodes only dials out.
    Tcp,
}

/// The condition of a link between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum LinkCondition {
    Working,
    /// Its round trip is 350 ms or more.
    Slow,
    /// It loses 5 % of the packets or more.
    Lossy,
    /// Both nodes are running, but they reach each other only through a third one.
    Broken,
}

/// A node that has used a join token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AdmittedNode {
    pub id: u64,
    pub name: String,
    /// When it joined, in milliseconds since 1970.
    pub admitted_ms: u64,
}

/// How far the log's time is ahead of the clocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct TimeAhead {
    /// By how many milliseconds.
    pub by_ms: u64,
    /// When logins are answered again in any case, in milliseconds since 1970.
    pub until_ms: u64,
    /// What ends it earlier.
    pub remedy: String,
}

/// How much of the audit the responding node has and can search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditExtent {
    /// Number of records ever written.
    pub records: u64,
    /// Segments that are missing or damaged on this node; it is fetching them from other nodes.
    pub missing_segments: u64,
    /// Present while the index is being built. Until it is complete, searches take longer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index: Option<crate::IndexProgress>,
}

/// A node of the cluster.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeStatus {
    pub id: u64,
    pub name: String,
    pub site: String,
    /// Whether it is a witness: it has no application key, and answers no logins.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub witness: bool,
    pub role: NodeRole,
    /// Address for the other nodes (UDP and TCP). Empty for a replica that only dials out.
    pub cluster: String,
    /// Address for RADIUS clients (UDP).
    pub radius: String,
    /// Address of its API.
    pub https: String,
    /// When it answered last, in milliseconds since 1970. Present once it has been silent for three seconds.
    pub down_since_ms: Option<u64>,
    /// The largest UDP payload that has got through to it, in bytes. Sizes up to 1,452 are tried.
    pub datagram_bytes: Option<u16>,
    /// The version that it runs. Absent if it does not answer.
    pub version: Option<String>,
    /// How many log entries it is behind the leader. Absent unless the responding node is the leader.
    pub lag: Option<u64>,
    /// What has been measured about it. Absent if it does not answer, or if the responding node runs 0.5 or earlier.
    pub health: Option<NodeHealth>,
}

impl NodeStatus {
    /// Whether it is a replica without a cluster port.
    #[must_use]
    pub fn is_outbound_only(&self) -> bool {
        self.cluster.is_empty()
    }
}

/// What slows a node down although it runs.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeHealth {
    /// Why it is sick: `slow_disk`, `stalled_disk`, `full_disk`, `slow_line`, `lossy_line`, `wrong_clock` or `starved`
    /// (of processor time or memory). Later versions may add causes. Empty for a healthy node.
    pub causes: Vec<String>,
    /// How long its disk has recently taken to flush the log, in milliseconds. Absent if it runs 0.5 or earlier.
    pub flush_ms: Option<f64>,
    /// How late its consensus thread runs, in milliseconds. Absent if it runs 0.5 or earlier.
    pub pause_ms: Option<f64>,
    /// How long a commit would take if it were the leader, in milliseconds. Only for voters that reach a majority.
    pub commit_ms: Option<f64>,
    /// How far its clock is ahead of the cluster's time, in milliseconds.
    pub clock_ahead_ms: Option<i64>,
}

/// The role of a node in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum NodeRole {
    /// The voter that currently leads.
    Leader,
    /// A voter.
    Voter,
    /// Receives the log, but cannot vote yet.
    Learner,
    /// Receives the log and answers logins, but never votes or leads.
    Replica,
}
