//! What every node reports about itself, and the logins of the last moments.

use serde::{Deserialize, Serialize};

/// How the whole cluster is doing. Needs no quorum, and names no user.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Vitals {
    /// The nodes that have reported; not those that are down, late, or of release 0.1.
    pub nodes: Vec<NodeVitals>,
    /// Logins that all nodes together have accepted, as an average of the last ten seconds.
    pub accepted_per_second: f64,
    /// The same for rejected logins, without those that the audit only summarises.
    pub rejected_per_second: f64,
    /// The most frequent causes among the newest 1,000 rejected logins of the last five minutes.
    pub failures: Vec<RecentFailure>,
    /// The same for the journal of the responding node, if it is isolated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub isolated_failures: Vec<RecentFailure>,
    /// The members that may hold the journal of an isolation. If one is removed, its journal never reaches the audit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub possible_journals: Vec<u64>,
    /// Absent before release 0.4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resilience: Option<Resilience>,
    /// The certificates of enabled directories, syslog servers and TLS profiles, and the SAML keys in use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub certificates: Vec<CertificateExpiry>,
    /// Everything that expires, at any node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub expiries: Vec<Expiry>,
    /// Whether alerts only go to the nodes' logs.
    #[serde(default)]
    pub alerts_reach_no_one: bool,
}

/// How many failures the cluster survives, now and without each of its members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Resilience {
    pub now: Tolerance,
    /// Why the number is not known, such as a late report or a membership change that waits. `now` is then a lower
    /// bound, and `nodes` assumes that the nodes without a report are down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<String>,
    pub nodes: Vec<NodeTolerance>,
}

/// What the cluster would survive without one member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeTolerance {
    pub id: u64,
    pub if_stopped: Tolerance,
    pub if_removed: Tolerance,
}

/// Either a number of failures, or the reason why logins stop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Tolerance {
    /// Logins continue if this many more nodes fail, whichever they are. A drained node counts as failed.
    Failures(usize),
    /// Logins stop, for this reason.
    Outage(String),
}

/// What one node reports.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeVitals {
    pub id: u64,
    /// Whether it answers logins.
    pub serves: bool,
    /// Whether it waits for `quorate unseal`.
    pub sealed: bool,
    /// Whether it tells balancers to send logins elsewhere.
    pub draining: bool,
    /// How many committed log entries it has yet to apply.
    pub lag: u64,
    pub clock_in_time: bool,
    /// How far its clock is ahead of the cluster's time, in milliseconds.
    pub clock_ahead_ms: Option<i64>,
    /// Whether its disk is full or stalled.
    pub disk_failing: bool,
    pub disk_free_bytes: Option<u64>,
    /// Present while it is starved, if its kernel measures pressure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pressure: Option<Pressure>,
    pub certificates: Vec<CertificateExpiry>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<BackgroundJob>,
    /// RADIUS requests that it left unanswered, by sender and cause, if the last one came within five minutes.
    pub drops: Vec<RecentFailure>,
    /// Its hash over as many audit records as the responding node has, in hexadecimal. Absent if it has fewer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audit_head: Option<String>,
    /// The outside servers whose last request from this node has failed, and those that are slow.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failing_servers: Vec<FailingServer>,
    /// The alerts of this node that are not over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alerts: Vec<ActiveAlert>,
    /// Its listeners that had no free place for a connection within the last five minutes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub full_listeners: Vec<FullListener>,
}

/// A listener that is at its limit of connections, in total or from one address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct FullListener {
    /// `HTTPS` or `RadSec`.
    pub listener: String,
    /// Connections that had to make room, since it became full.
    pub closed: u64,
    /// Connections for which none could.
    pub refused: u64,
}

/// The share of the last ten seconds in which work waited for a resource, in the node's control group or on its machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Pressure {
    pub processor_percent: u8,
    pub memory_percent: u8,
}

/// An outside server that fails or is slow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct FailingServer {
    /// Such as `directory`, `upstream`, `gateway`, `syslog_server` or `name_server`.
    pub kind: String,
    pub name: String,
    /// Which server of the service it is. For `name_server`, the name that is looked up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    pub problem: String,
    /// Whether no other server can stand in for it, and its users have no other way to log in.
    pub stops_logins: bool,
}

/// An alert that is not over.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ActiveAlert {
    /// Such as `directory_down`.
    pub rule: String,
    /// In milliseconds since 1970.
    pub since_ms: u64,
}

/// Work that a node does in the background.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct BackgroundJob {
    /// Such as `backups`.
    pub name: String,
    /// Why it is failing.
    pub problem: Option<String>,
    /// When it last had no work left undone, in milliseconds since 1970. Null if not since the node started.
    pub last_success_ms: Option<u64>,
}

/// A certificate, revocation list or metadata file that has to be renewed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Expiry {
    /// Its kind, and its name if it has one: `https`, `directory:office`, `fido_metadata:fido`.
    pub item: String,
    /// Null if all nodes share it.
    pub node: Option<u64>,
    /// In milliseconds since 1970.
    pub expires_ms: u64,
    /// When it starts to need attention, in milliseconds since 1970.
    pub due_ms: u64,
}

/// When a certificate expires.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CertificateExpiry {
    /// For a node: `node`, `authority` or `https`. For the cluster: `directory:NAME`, `syslog_server:NAME`,
    /// `saml_key:NAME` or `tls_profile:NAME`.
    pub certificate: String,
    /// In milliseconds since 1970.
    pub expires_ms: u64,
}

/// Requests that failed in the same way.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RecentFailure {
    /// Such as `wrong_code` or `unknown_client`.
    pub reason: String,
    /// The client's name; for unanswered requests, the sender's address.
    pub from: String,
    pub count: u64,
    /// When the last one came, in milliseconds since 1970.
    pub last_ms: u64,
}
