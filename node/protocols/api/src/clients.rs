//! Clients: VPN gateways, firewalls and switches that use RADIUS, and applications that use LDAP or this API.

use serde::{Deserialize, Serialize};

use crate::configured::configured;
use crate::{
    ApplicationSettings, AttributeRule, CodedMessage, Confidential, DeviceSetup, DuoSettings, EntraSettings,
    IsolationSettings, LdapSettings, MachineSettings, OidcSettings, PortalSettings, RadiusSettings, SamlSettings,
    TlsProfileSettings,
};

configured!(Client {
    settings: ClientSettings,
    created: ShownClient,
    path: "/clients" / "client",
    operation_ids: "Client" / "Clients",
    tag: "RADIUS clients",
    nouns: "a" "client" / "clients",
    order: "by name",
    when_disabled: "its logins are rejected",
    safeguards: { create: Preview, change: LockoutCheck, state: Confirmation },
});

/// A client. Its secrets are never shown.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Client {
    /// `c-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "c-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// Whether the client uses this API, with its own API tokens, instead of RADIUS.
    #[serde(default)]
    pub api: bool,
    /// The type of device, for information only: `vpn`, `firewall`, `switch`, …
    pub device_type: String,
    /// Source addresses of its requests, as addresses or CIDR networks. If several clients match, the longest prefix
    /// wins. An API client without networks can send requests from anywhere.
    #[cfg_attr(test, schema(example = json!(["192.0.2.1", "2001:db8::/64"])))]
    pub networks: Vec<String>,
    /// The NAS-Identifier that it must send. Needed if several clients share an address.
    pub nas_identifier: Option<String>,
    /// Number of valid secrets: 1, or more during a rotation; 0 for clients that have none.
    pub secrets: u8,
    pub modes: Modes,
    /// The character between password and code, if both are typed in one field. Absent if the length of the code
    /// determines where it starts.
    pub separator: Option<String>,
    /// Length of the code at the end of such a field, including a PIN. Absent if the user's tokens determine the
    /// length.
    pub code_length: Option<u8>,
    /// Whether requests without a Message-Authenticator are dropped (CVE-2024-3596).
    pub require_message_authenticator: bool,
    /// The ID of the application for its logins.
    pub application: String,
    /// Time after which the client repeats a request, in milliseconds.
    pub retry_timeout_ms: u32,
    /// Total number of times that the client sends a request.
    pub retry_tries: u8,
    /// Only users in at least one of these groups can log in. Empty: all users.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub required_groups: Vec<String>,
    /// The domain of names that are typed without one. Absent: that of the default directory.
    pub default_domain: Option<String>,
    /// Only users of the directories with these domains can log in; `local` stands for local users. Empty: all users.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub allowed_domains: Vec<String>,
    /// Networks from which no one can log in. They are compared with the user's own address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocked_networks: Vec<String>,
    /// Networks that require fewer factors. The first one that contains the user's own address applies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_networks: Vec<TrustedNetwork>,
    /// Where the login page may send a browser with its answer. Empty: the client has no login page.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub return_urls: Vec<String>,
    /// The ID of the portal at which its login page is.
    pub portal: Option<String>,
    /// Whether its login page shares sign-ins with the other such clients at the portal.
    #[serde(default)]
    pub single_sign_on: bool,
    /// How old the factors of a sign-in may be when the client gets an answer, in milliseconds; 0 for no limit.
    #[serde(default)]
    pub max_age_ms: u64,
    /// Present if some nodes may serve it without a quorum.
    pub isolation: Option<IsolationSettings>,
    /// Present for RADIUS clients.
    pub radius: Option<RadiusSettings>,
    /// Present for LDAP clients.
    pub ldap: Option<LdapSettings>,
    /// Present for machine clients.
    pub machines: Option<MachineSettings>,
    /// What to enter on the device of a RADIUS client. Absent in lists.
    pub device_setup: Option<DeviceSetup>,
    pub oidc: Option<OidcSettings>,
    pub saml: Option<SamlSettings>,
    pub entra: Option<EntraSettings>,
    pub duo: Option<DuoSettings>,
    /// Whether it is a SAML client that checks the password itself.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub second_factor_only: bool,
    /// Whether users can enrol their first token at this client, which checks the password itself.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub enrol_first_factor: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributes: Vec<AttributeRule>,
    pub home_url: Option<String>,
    pub proxy: Option<String>,
    pub ca_pem: Option<String>,
    /// With OpenID Connect, SAML or Duo: what to enter in the application, such as `client_id` and `metadata_url`.
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub identity_provider: std::collections::BTreeMap<String, String>,
    /// What cannot work, or is unsafe, with these settings. Lists omit the warnings about RADIUS methods.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<CodedMessage>,
    /// A note, such as where the device is.
    pub note: Option<String>,
    /// What rules and reply rules can name instead of the client itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<String>,
    pub enabled: bool,
    pub revision: u64,
    /// Why the device cannot log anyone in as it is set, by its logins of the last 24 hours. Only in the answer to a
    /// request for this one client.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<DeviceProblem>,
}

impl Client {
    /// Whether it is a Duo plugin, or a SAML client that asks only for the second factor.
    #[must_use]
    pub fn is_second_factor_only(&self) -> bool {
        self.duo.is_some() || self.second_factor_only
    }
}

/// What is wrong with the settings of a device.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DeviceProblem {
    /// The reason in the audit.
    #[cfg_attr(test, schema(example = "ms_chap_used"))]
    pub reason: String,
    /// The same in words.
    #[cfg_attr(test, schema(example = "the device used MS-CHAP"))]
    pub text: String,
    /// What to change.
    #[cfg_attr(
        test,
        schema(example = "set its authentication method to PAP, or allow its method for the client")
    )]
    pub advice: String,
    /// How many logins failed for it.
    pub logins: u64,
}

/// A network from which one kind of factor is not required, as long as another factor remains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct TrustedNetwork {
    pub network: String,
    pub waives: Waives,
}

/// The factor that is not required.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Waives {
    Password,
    /// All codes.
    Code,
}

/// How users can log in through this client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct Modes {
    /// Password and code are typed in one field.
    pub one_step: bool,
    /// The password first, then the code in response to an Access-Challenge.
    pub two_step: bool,
    /// The code only, because the client checks the password itself. Cannot be combined with the other two.
    pub passcode_only: bool,
}

/// What can be set about a client. Absent fields keep their value; those of a new client have a default, except `name`
/// and `application`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ClientSettings {
    pub name: Option<String>,
    /// Only for a new client: whether it uses this API, with its own API tokens, instead of RADIUS. Default: `false`.
    pub api: Option<bool>,
    pub device_type: Option<String>,
    /// At least one address or CIDR network. An API client may have none; it can then send requests from anywhere.
    pub networks: Option<Vec<String>>,
    /// An empty value removes it.
    pub nas_identifier: Option<String>,
    /// Only for a new client: the shared secret, in printable ASCII. If absent, one is generated and shown once.
    pub secret: Option<Confidential>,
    /// Default: one step and two steps.
    pub modes: Option<Modes>,
    /// The character between password and code, if both are typed in one field. An empty value removes it, and
    /// `code_length` as well; then the length of the code determines where it starts.
    pub separator: Option<String>,
    /// Length of the code at the end of such a field, including a PIN. 0 removes it, and `separator` as well; then the
    /// user's tokens determine the length.
    pub code_length: Option<u8>,
    /// Default: `true`.
    pub require_message_authenticator: Option<bool>,
    /// ID or name of the application. A request that creates one client can omit it, and gets an application that asks
    /// for a password and a code. That is created if there is none.
    pub application: Option<String>,
    /// Creates the client's application in the same change. Cannot be combined with `application`.
    pub new_application: Option<Box<ApplicationSettings>>,
    /// Creates the client's TLS profile for EAP in the same change. Cannot be combined with `radius.eap_profile`.
    pub new_tls_profile: Option<Box<TlsProfileSettings>>,
    /// Creates the portal of the client's login page in the same change. Cannot be combined with `portal`.
    pub new_portal: Option<Box<PortalSettings>>,
    /// Time after which the client repeats a request, in milliseconds. Default: 3,000.
    pub retry_timeout_ms: Option<u32>,
    /// Total number of times that the client sends a request. Default: 3.
    pub retry_tries: Option<u8>,
    /// Only users in at least one of these groups can log in. Replaces the whole list; empty: all users.
    pub required_groups: Option<Vec<String>>,
    /// The domain of a directory, for names that are typed without one. Empty: that of the default directory.
    pub default_domain: Option<String>,
    /// Only users of the directories with these domains can log in; `local` stands for local users. Replaces the whole
    /// list; empty: all users.
    pub allowed_domains: Option<Vec<String>>,
    /// Networks from which no one can log in, compared with the user's own address. Replaces the whole list.
    pub blocked_networks: Option<Vec<String>>,
    /// Networks that require fewer factors. Replaces the whole list.
    pub trusted_networks: Option<Vec<TrustedNetwork>>,
    /// Where the login page may send a browser with its answer, as `https://HOST/PATH`. Replaces the whole list. A new
    /// client that has any is an API client.
    #[serde(deserialize_with = "crate::lists::urls")]
    pub return_urls: Option<Vec<String>>,
    /// With return addresses: ID or name of the portal at which the login page is. Default: the first by name.
    pub portal: Option<String>,
    /// With return addresses: whether the login page shares sign-ins with the other such clients at the portal.
    /// Default: true, unless an upgrade from release 0.2 has yet to be finalised.
    pub single_sign_on: Option<bool>,
    /// With a login page: how old the factors of a sign-in may be when the client gets an answer, in milliseconds. 0
    /// removes the limit. Default: 0, except with the SAML templates for VPN gateways.
    pub max_age_ms: Option<u64>,
    /// Allows nodes to serve it without a quorum. Not for the console, portals and password resets.
    pub isolation: Option<IsolationSettings>,
    /// Only for RADIUS clients.
    pub radius: Option<RadiusSettings>,
    /// Makes a new client an LDAP client, permanently. Its default mode is one step.
    pub ldap: Option<LdapSettings>,
    /// Makes a new client a machine client, permanently: a group of Windows machines, or an AD FS farm.
    pub machines: Option<MachineSettings>,
    /// Makes a new client an OpenID Connect client. A client has at most one of `oidc`, `saml`, `entra` and `duo`,
    /// permanently.
    pub oidc: Option<OidcSettings>,
    pub saml: Option<SamlSettings>,
    pub entra: Option<EntraSettings>,
    pub duo: Option<DuoSettings>,
    /// Only for a new SAML client: whether it checks the password itself. Its requests must then be signed, and name
    /// the user in a `Subject`. Default: `false`.
    pub second_factor_only: Option<bool>,
    /// With `entra`, `duo` or `second_factor_only`: whether users can enrol their first token after the client has
    /// checked their password. Default: `false`.
    pub enrol_first_factor: Option<bool>,
    /// The claims or SAML attributes that it receives. Replaces the whole list.
    pub attributes: Option<Vec<AttributeRule>>,
    /// With OpenID Connect or SAML: where its tile leads. An empty value removes it.
    pub home_url: Option<String>,
    /// `[USER@]HOST:PORT` of an HTTP proxy through which nodes reach its metadata, keys and logout URI.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that nodes trust for those requests; empty for the system's.
    pub ca_pem: Option<String>,
    /// A note, such as where the device is. An empty value removes it.
    pub note: Option<String>,
    /// Labels for rules and reply rules, such as `switches` or `site:berlin`. Replaces the whole list.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub labels: Option<Vec<String>>,
}

/// A client. If its shared secret was generated, it is shown **only in this response**.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ShownClient {
    pub client: Client,
    /// Present only if the secret was generated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Confidential>,
}

/// A new shared secret.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RotateSecret {
    /// The new secret, in printable ASCII. If absent, one is generated and shown once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Confidential>,
    /// Whether the current secret remains valid along with the new one, so that the device can be reconfigured later.
    /// To end this, send another request with `false`. Not for Duo plugins, which have one secret.
    #[serde(default)]
    pub keep_current: bool,
    /// For a Duo plugin: whether it also gets a new client ID. Duo's library for Java refuses most IDs from before 0.6.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub new_client_id: bool,
}
