//! Upstreams: other RADIUS servers that check passwords, or receive proxied requests.

use serde::{Deserialize, Serialize};

use crate::Confidential;
use crate::configured::configured;

configured!(Upstream {
    settings: UpstreamSettings,
    created: Upstream,
    path: "/upstreams" / "upstream",
    operation_ids: "Upstream" / "Upstreams",
    tag: "Upstreams",
    nouns: "an" "upstream" / "upstreams",
    order: "by name",
    when_disabled: "logins that need it are rejected",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A group of equivalent RADIUS servers, without its shared secret. `UpstreamSettings` explains the fields.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Upstream {
    /// `up-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub servers: Vec<String>,
    pub radsec_profile: String,
    pub radsec_name: String,
    pub timeout_ms: u32,
    pub realms: Vec<String>,
    pub strip_realm: bool,
    pub allowed_attributes: Vec<String>,
    pub require_message_authenticator: bool,
    #[serde(default)]
    pub check_super_admins: bool,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about an upstream. Absent fields keep their value. A new upstream needs `name`, `servers`, and
/// either `secret` or `radsec_profile`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UpstreamSettings {
    pub name: Option<String>,
    /// `HOST[:PORT]` of each server, in failover order. The default port is 1812, or 2083 with RadSec.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub servers: Option<Vec<String>>,
    /// The shared secret for UDP; never shown. Anyone but a super admin must send it again when adding a server.
    pub secret: Option<Confidential>,
    /// The ID or name of the TLS profile for RadSec; empty for UDP.
    pub radsec_profile: Option<String>,
    /// The name in the servers' certificates; empty for their host names.
    pub radsec_name: Option<String>,
    /// How long to wait for a server before trying the next one. Default: 3,000.
    pub timeout_ms: Option<u32>,
    /// The realms that are proxied here: `example.org`, `*.example.org`, or `*` for every realm that is not local.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub realms: Option<Vec<String>>,
    /// Whether the realm is removed from the user name in proxied requests. Default: false.
    pub strip_realm: Option<bool>,
    /// Whether the servers may receive the passwords and codes of super admins. Only a super admin can turn this on, or
    /// change the servers while it is on. Default: false.
    pub check_super_admins: Option<bool>,
    /// The reply attributes, such as those of a VLAN, that the servers may set in proxied replies. Default: none.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub allowed_attributes: Option<Vec<String>>,
    /// Whether replies without a Message-Authenticator are dropped. Default: true.
    pub require_message_authenticator: Option<bool>,
}
