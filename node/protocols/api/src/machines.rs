//! Windows machines and AD FS farms, and the machine tokens with which they enrol.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// The settings of a machine client. Absent fields keep their value. Offline logon needs both limits.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct MachineSettings {
    /// For how many days after an online logon a user can log on offline. Default: 0, no offline logon.
    pub offline_days: Option<u32>,
    /// How many times a user can log on offline before an online logon is required. Default: 0, no offline logon.
    pub offline_logons: Option<u32>,
    /// Whether rules, trusted networks and a migration period can waive the code, so that the password that the machine
    /// has checked is enough. Such a logon earns no offline logons. Default: false.
    pub allow_without_code: Option<bool>,
}

/// An enrolled machine. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Machine {
    pub id: String,
    /// The host name that it reported when it enrolled. It need not be unique.
    pub name: String,
    /// The name of its client.
    pub client: String,
    /// The version that its agent reported last.
    pub version: String,
    /// Whether its agent reported last that a second factor is enforced.
    pub enforced: bool,
    /// Whether its credential has been revoked.
    pub revoked: bool,
    pub enrolled_ms: u64,
    /// Updated about once an hour.
    pub last_contact_ms: u64,
}

/// Which machines to list.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct MachineQuery {
    /// Maximum number of items, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
    /// The name or ID of a client.
    pub client: Option<String>,
    /// A part of the name or the version, or the whole ID.
    pub contains: Option<String>,
    /// Only machines that enforce a second factor, or only those that do not. Either omits revoked machines.
    pub enforced: Option<bool>,
}

/// A machine token. Its secret is shown only when it is created.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct MachineToken {
    pub id: String,
    /// The name of the client that its machines belong to.
    pub client: String,
    /// In milliseconds since 1970.
    pub expires_ms: u64,
    /// How many more machines can enrol with it.
    pub uses_left: u32,
}

/// A machine token to create.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateMachineToken {
    /// The name or ID of a machine client.
    pub client: String,
    /// How many machines can enrol with it. Default: 1.
    pub uses: Option<u32>,
    /// How long it is valid, in seconds. Default: one day.
    pub lifetime_s: Option<u64>,
    /// The addresses for the installation command, as `https://HOST:PORT`. Default: every node except witnesses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub servers: Vec<String>,
}

/// A new machine token. Its secret is shown **only in this response**.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CreatedMachineToken {
    pub machine_token: MachineToken,
    /// The token itself.
    pub token: Confidential,
    /// The addresses that machines connect to.
    pub servers: Vec<String>,
    /// The complete command that installs the agent and enrols a machine: `msiexec /i …`.
    pub command: Confidential,
}
