//! Portals and their profiles.

use serde::{Deserialize, Serialize};

use crate::configured::configured;

configured!(Portal {
    settings: PortalSettings,
    created: Portal,
    path: "/portals" / "portal",
    operation_ids: "Portal" / "Portals",
    tag: "Portals",
    nouns: "a" "portal" / "portals",
    order: "by name",
    when_disabled: "its pages say that it is closed",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A public address at which users help themselves.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Portal {
    /// `o-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    /// Such as `https://register.example.org`. The host name serves nothing else, on any port.
    pub url: String,
    /// The ID of the client through which users sign in, for rules and searches of the audit.
    pub client: String,
    /// The registration application: ID or name in requests, ID in responses.
    pub application: String,
    /// What users may enrol: `totp`, `push`, `passkey`, `recovery`.
    pub methods: Vec<String>,
    /// Which addresses users may add or change: `sms`, `email`, `voice`.
    pub own_addresses: Vec<String>,
    /// From where it may be entered: ID or name in requests, or empty for everywhere; ID in responses.
    pub geo_profile: Option<String>,
    /// Where its events are sent: ID or name in requests, or empty for none; ID in responses.
    pub syslog_profile: Option<String>,
    /// How to reach the helpdesk, shown on every page.
    pub help: String,
    /// The name of the CAPTCHA profile that guards its sign-ins.
    pub captcha: Option<String>,
    /// The idle timeout of single sign-on sessions, in milliseconds; absent for that of the console.
    pub sso_idle_ms: Option<u64>,
    /// The maximum length of single sign-on sessions, in milliseconds; absent for that of the console.
    pub sso_absolute_ms: Option<u64>,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a portal. Absent fields keep their value; a new one needs `name` and `url`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PortalSettings {
    pub name: Option<String>,
    /// Such as `https://register.example.org`. The host name serves nothing else, on any port.
    pub url: Option<String>,
    /// The registration application: ID or name in requests, ID in responses. Default: a new one that is
    /// no weaker than those of the existing portals, unless the policy has `password_enrolment` set to `true`.
    pub application: Option<String>,
    /// What users may enrol: `totp`, `push`, `passkey`, `recovery`. Default: all.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub methods: Option<Vec<String>>,
    /// Which addresses users may add or change: `sms`, `email`, `voice`. Default: none.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub own_addresses: Option<Vec<String>>,
    /// From where it may be entered: ID or name in requests, or empty for everywhere; ID in responses.
    pub geo_profile: Option<String>,
    /// Where its events are sent: ID or name in requests, or empty for none; ID in responses.
    pub syslog_profile: Option<String>,
    /// How to reach the helpdesk, shown on every page.
    pub help: Option<String>,
    /// Name or ID of a CAPTCHA profile; empty for none.
    pub captcha: Option<String>,
    /// The idle timeout of single sign-on sessions, in milliseconds; 0 for that of the console. Default: eight hours.
    pub sso_idle_ms: Option<u64>,
    /// The maximum length of single sign-on sessions, in milliseconds; 0 for that of the console.
    pub sso_absolute_ms: Option<u64>,
}

configured!(GeoProfile {
    settings: GeoProfileSettings,
    created: GeoProfile,
    path: "/geo-profiles" / "geo_profile",
    operation_ids: "GeoProfile" / "GeoProfiles",
    tag: "Portals",
    nouns: "a" "geographic profile" / "geographic profiles",
    order: "by name",
    when_disabled: "it denies every address",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// From where a portal may be entered. The narrowest area that contains an address decides.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct GeoProfile {
    /// `z-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    /// Countries (`DE`), regions (`US-CA`) and networks (`192.0.2.0/24`) that may enter.
    pub allow: Vec<String>,
    /// Those that may not.
    pub deny: Vec<String>,
    /// Whether all others may enter.
    pub allow_others: bool,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a geographic profile. Absent fields keep their value; a new one needs `name`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct GeoProfileSettings {
    pub name: Option<String>,
    /// Countries (`DE`), regions (`US-CA`) and networks (`192.0.2.0/24`) that may enter.
    pub allow: Option<Vec<String>>,
    /// Those that may not.
    pub deny: Option<Vec<String>>,
    /// Whether all others may enter. Default: only if `allow` is empty when the profile is created.
    pub allow_others: Option<bool>,
}

configured!(SyslogProfile {
    settings: SyslogProfileSettings,
    created: SyslogProfile,
    path: "/syslog-profiles" / "syslog_profile",
    operation_ids: "SyslogProfile" / "SyslogProfiles",
    tag: "Portals",
    nouns: "a" "syslog profile" / "syslog profiles",
    order: "by name",
    when_disabled: "no events are sent to its server",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A syslog server for the events of portals.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SyslogProfile {
    /// `l-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    /// `HOST:PORT`.
    pub address: String,
    /// `tls` (the default), `tcp` or `udp`.
    pub transport: String,
    /// With TLS: the CA that has signed the server's certificate, as PEM.
    pub ca: String,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a syslog profile. Absent fields keep their value; a new one needs `name` and `address`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SyslogProfileSettings {
    pub name: Option<String>,
    /// `HOST:PORT`.
    pub address: Option<String>,
    /// `tls` (the default), `tcp` or `udp`.
    pub transport: Option<String>,
    /// With TLS: the CA that has signed the server's certificate, as PEM.
    pub ca: Option<String>,
}

/// An address to try a geographic profile on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TestGeoProfile {
    #[cfg_attr(test, schema(example = "192.0.2.1"))]
    pub address: String,
}

/// What a geographic profile makes of an address, with the data of the node that answers.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Admission {
    pub allowed: bool,
    /// Its region or country, if that is known.
    pub place: Option<String>,
    /// The entry of `allow` or `deny` that decides, if one does.
    pub area: Option<String>,
}
