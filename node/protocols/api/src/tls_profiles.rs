//! TLS profiles: the certificates for EAP and RadSec.

use serde::{Deserialize, Serialize};

use crate::configured::configured;
use crate::{CodedMessage, Confidential};

configured!(TlsProfile {
    settings: TlsProfileSettings,
    created: TlsProfile,
    path: "/tls-profiles" / "profile",
    operation_ids: "TlsProfile" / "TlsProfiles",
    tag: "TLS profiles",
    nouns: "a" "TLS profile" / "TLS profiles",
    order: "by name",
    when_disabled: "no TLS handshake succeeds with it",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A TLS profile, without its private keys. `TlsProfileSettings` explains the fields that can be set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct TlsProfile {
    /// `tls-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub server_name: String,
    /// Whether the profile has its own CA, which renews the certificate automatically.
    pub generated: bool,
    pub key_type: String,
    /// The chain that the nodes present now.
    pub certificate_pem: String,
    /// When the certificate expires, in ms since 1970.
    pub expires_ms: u64,
    /// The root CA that devices must trust; empty if an uploaded chain does not include it.
    pub ca_pem: String,
    /// The SHA-256 fingerprint of that CA, in hexadecimal.
    pub ca_fingerprint: String,
    pub peer_ca_pem: String,
    /// What `peer_ca_pem` contains.
    pub peer_cas: Vec<PeerCa>,
    /// The uploaded revocation lists. Above 160 KiB, this is a placeholder, which keeps them if it is sent back.
    pub crl_pem: String,
    #[serde(default)]
    pub crl_urls: Vec<String>,
    #[serde(default)]
    pub crl_refresh_s: u32,
    #[serde(default)]
    pub proxy: String,
    /// The lists that are in use, uploaded or downloaded.
    pub crls: Vec<RevocationList>,
    pub user_field: String,
    #[serde(default)]
    pub require_sid: bool,
    pub tls13: bool,
    #[serde(default = "offers_rsa_pss")]
    pub rsa_pss: bool,
    /// What makes handshakes fail, or soon will, and what hides revocations.
    pub warnings: Vec<CodedMessage>,
    pub enabled: bool,
    pub revision: u64,
}

/// Releases without the setting always do.
fn offers_rsa_pss() -> bool {
    true
}

/// A CA that a TLS profile trusts for its peers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PeerCa {
    pub subject: String,
    /// In ms since 1970.
    pub expires_ms: u64,
}

/// A certificate revocation list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RevocationList {
    pub issuer: String,
    /// The number of revoked certificates.
    pub revoked: u64,
    /// Whether it has only the changes since a complete list.
    #[serde(default)]
    pub delta: bool,
    /// In ms since 1970. Once a complete list has expired, all certificates of the issuer are rejected.
    pub expires_ms: u64,
}

/// What can be set about a TLS profile. Absent fields keep their value. A new profile needs `name`, and either
/// `server_name`, to get its own CA, or `certificate_pem` with its key. That choice cannot be changed later.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TlsProfileSettings {
    pub name: Option<String>,
    /// The DNS name in the certificate, which users enter as the domain. Default: the first in `certificate_pem`.
    pub server_name: Option<String>,
    /// For a generated certificate: `rsa` (2048 bits; the default) or `ecdsa` (P-256).
    pub key_type: Option<String>,
    /// A certificate and its CAs, in any order.
    pub certificate_pem: Option<String>,
    /// Its private key, without a passphrase, unless `certificate_pem` contains it. Never shown.
    pub key_pem: Option<Confidential>,
    /// The CAs that issue the certificates of EAP-TLS users and RadSec peers; empty for none.
    pub peer_ca_pem: Option<String>,
    /// Complete and delta revocation lists of those CAs, which replace all uploaded ones; empty for none.
    pub crl_pem: Option<String>,
    /// HTTP or HTTPS URLs of their revocation lists. A new URL is downloaded at once, and refused if that fails.
    /// The delta lists that they name are downloaded too.
    #[serde(deserialize_with = "crate::lists::urls")]
    pub crl_urls: Option<Vec<String>>,
    /// The seconds between two downloads, up to 86400. Default: 900.
    pub crl_refresh_s: Option<u32>,
    /// `[USER@]HOST:PORT` of the HTTP proxy for these URLs; empty for none.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The field of an EAP-TLS certificate that names its user: `upn` (the default), `email` or `common_name`.
    pub user_field: Option<String>,
    /// Whether an EAP-TLS certificate must have its user's Active Directory SID. Default: false.
    pub require_sid: Option<bool>,
    /// Whether EAP may use TLS 1.3. RadSec always may. Default: false.
    pub tls13: Option<bool>,
    /// Whether EAP-TLS asks RSA keys for RSA-PSS signatures, which some TPMs get wrong. Default: true.
    pub rsa_pss: Option<bool>,
}
