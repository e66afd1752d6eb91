//! The options of RADIUS and LDAP clients, device presets, and what to enter on a device.

use serde::{Deserialize, Serialize};

use crate::Modes;

/// The options of a RADIUS client. In a request, absent fields keep their value, an empty text removes a value, and
/// other objects can be given by ID or name. Responses have their names.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct RadiusSettings {
    /// The ID of a device preset. Choosing another preset also sets the device type, modes, methods, retries and group
    /// attribute, except for those that the same request sets.
    pub preset: Option<String>,
    /// The allowed methods: `pap` (the default), `chap`, `mschapv2`, `eap_mschapv2`, `eap_gtc`, `ttls_pap`,
    /// `ttls_mschapv2`, `peap_mschapv2`, `peap_gtc` and `eap_tls`. EAP methods are offered in this order.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub methods: Option<Vec<String>>,
    /// The attribute in which accepts list the user's groups, such as `Filter-Id={group}`. It acts like a reply rule
    /// that comes after all others.
    pub group_attribute: Option<String>,
    /// The TLS profile for PEAP, EAP-TTLS and EAP-TLS. Default: the only profile, if there is exactly one.
    pub eap_profile: Option<String>,
    /// For how long after a full login a device can re-authenticate without a new code, in milliseconds. At most 7
    /// days; 0 turns this off. Default: 12 hours.
    pub reauthentication_ms: Option<u64>,
    /// Whether Calling-Station-Id is enough to recognise a device that re-authenticates. Default: `false`, so that it
    /// has to resume its TLS session.
    pub remember_stations: Option<bool>,
    /// Whether an EAP-TLS certificate replaces the code as well as the password. Default: `false`.
    pub certificate_alone: Option<bool>,
    /// Whether PEAP fails without cryptobinding. Default: `false`.
    pub require_cryptobinding: Option<bool>,
    /// Whether the outer name of an EAP login must be a name of the user who logs in. Default: `false`, so that it may
    /// also be no user's name, such as `anonymous`.
    pub require_own_outer_name: Option<bool>,
    /// The Active Directory whose computers can log in by EAP-TLS. Default: none.
    pub computer_directory: Option<String>,
    /// The devices that are accepted by their MAC address alone, each as `ADDRESS` or `ADDRESS=GROUP`. Replaces the whole
    /// list. At most 4,000.
    #[serde(deserialize_with = "crate::lists::devices")]
    pub mac_bypass: Option<Vec<String>>,
    /// The TLS profile with which the client connects by RadSec. Its packets are then not accepted over UDP.
    pub radsec_profile: Option<String>,
    /// With RadSec: the DNS name or IP address in the client's certificate.
    pub radsec_name: Option<String>,
    /// The upstreams to which requests for their realms are proxied. The first match wins.
    pub proxy_to: Option<Vec<String>>,
    /// The upstream that checks passwords. Quorate still checks the second factor.
    pub password_upstream: Option<String>,
    /// The upstream that checks all factors of users who have no token in Quorate.
    pub migration_upstream: Option<String>,
    /// The UDP port on which the device accepts Disconnect-Requests, usually 3799. 0 removes it.
    pub disconnect_port: Option<u16>,
}

/// The options of an LDAP client. In a request, absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct LdapSettings {
    /// ID or name of the directory that searches are passed to. Empty: only binds are answered.
    pub directory: Option<String>,
    /// The DNs of service accounts, which need no second factor. Replaces the whole list.
    pub exempt_dns: Option<Vec<String>>,
    /// For how long an accepted bind can be repeated with the same code, in milliseconds. At most 5 minutes.
    /// Default: 10 seconds.
    pub remember_bind_ms: Option<u64>,
    /// Whether binds are accepted without TLS. Default: `false`.
    pub allow_plaintext: Option<bool>,
}

/// The client settings that suit one kind of device.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DevicePreset {
    #[cfg_attr(test, schema(example = "fortigate"))]
    pub id: String,
    /// The product's name.
    pub title: String,
    pub device_type: String,
    pub modes: Modes,
    pub methods: Vec<String>,
    pub retry_timeout_ms: u32,
    pub retry_tries: u8,
    /// The attribute that lists a user's groups, as `NAME=VALUE`.
    pub group_attribute: Option<String>,
    /// The attribute that grants a role or selects a policy, as `NAME=VALUE`. The preset never sends it: add a reply
    /// rule for the groups that should get it.
    pub role_attribute: Option<String>,
    /// The versions from which the device sends Message-Authenticator, if earlier ones are known not to.
    pub message_authenticator_since: Option<String>,
}

/// What to enter on the device of a RADIUS client.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DeviceSetup {
    /// `HOST:PORT` of every node that answers logins. For a RadSec client, only the hosts.
    pub servers: Vec<String>,
    /// The allowed methods, as devices name them.
    pub methods: Vec<String>,
    /// The preset's instructions, in the words of the device's English interface. They do not cover RadSec.
    pub steps: Vec<SetupStep>,
    /// The client's preset.
    pub preset: Option<DevicePreset>,
    /// How users' devices verify Quorate during PEAP, EAP-TTLS and EAP-TLS.
    pub eap: Option<ServerIdentity>,
    /// How the device verifies Quorate when it connects by RadSec.
    pub radsec: Option<ServerIdentity>,
}

impl DeviceSetup {
    /// What the steps have in place of the shared secret.
    pub const SECRET_PLACEHOLDER: &str = "<shared secret>";
}

/// One form to fill in on a device, or one block of commands.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SetupStep {
    /// A menu path, a file name or `CLI`.
    pub path: String,
    /// The fields of a form.
    pub fields: Vec<SetupField>,
    /// Commands, or lines of a file.
    pub lines: Vec<String>,
}

/// A field on a device, and what to enter in it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SetupField {
    pub name: String,
    pub value: String,
}

/// The name and the CA of a server certificate.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ServerIdentity {
    /// The name of the TLS profile.
    pub profile: String,
    /// The name in the certificate.
    pub domain: String,
    /// The CA to trust. Absent if the certificate came from files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca_pem: Option<String>,
}
