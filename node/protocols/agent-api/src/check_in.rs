//! A machine's regular report.

use serde::{Deserialize, Serialize};

use crate::LogonKind;

/// What a machine reports about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentCheckIn))]
#[serde(default)]
pub struct CheckIn {
    /// The agent's version, at most 64 bytes.
    pub version: String,
    /// Whether the machine enforces a second factor. Without it, the previous report stands.
    pub enforced: Option<bool>,
    /// Logons that the cluster has not seen, oldest first. At most 50.
    pub logons: Vec<ReportedLogon>,
    /// The users who have offline credentials. At most 200.
    pub offline_users: Vec<OfflineUser>,
}

/// A logon that took place without the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentReportedLogon))]
pub struct ReportedLogon {
    /// At least 1, and higher than all earlier numbers of this machine. Others are ignored as repeats.
    pub number: u64,
    /// When it took place by the machine's clock, in milliseconds since 1970.
    pub time_ms: u64,
    pub user: String,
    pub how: ReportKind,
    pub kind: LogonKind,
}

/// How a user logged on without the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentReportKind))]
#[serde(rename_all = "snake_case")]
pub enum ReportKind {
    /// With an offline code.
    Offline,
    /// With the emergency account.
    Emergency,
    /// Without a second factor.
    Unprotected,
    /// A value from a later release.
    #[serde(other)]
    Other,
}

/// A user who has an offline credential.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentOfflineUser))]
pub struct OfflineUser {
    /// The agent's own name for the user, such as a SID. The server only returns it.
    pub user: String,
    /// The `proof` of the latest allowance, or else its `grant`.
    pub grant: String,
}

/// The response to a check-in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentCheckedIn))]
#[serde(default)]
pub struct CheckedIn {
    /// The highest number of a logon that is in the audit. The machine can forget the logons up to it.
    pub acknowledged: u64,
    /// The `user` of each offline credential that the machine must delete.
    pub drop_offline: Vec<String>,
    /// The SHA-256 digests, in hex, of the cluster's CA certificates: two during a rotation. Unless it is empty, trust
    /// these in place of the earlier ones.
    pub ca_fingerprints: Vec<String>,
    /// The nodes that were removed from the cluster. Never again trust a certificate that has one of these names in its
    /// subject, as the common name or the organisational unit.
    pub removed_nodes: Vec<String>,
    /// The server's time, in milliseconds since 1970.
    pub time_ms: u64,
}
