//! The keys that sign ID tokens and SAML messages.

use serde::{Deserialize, Serialize};

use crate::configured::configured;

configured!(SigningKey {
    settings: SigningKeySettings,
    created: SigningKey,
    path: "/signing-keys" / "key",
    operation_ids: "SigningKey" / "SigningKeys",
    tag: "Signing keys",
    nouns: "a" "signing key" / "signing keys",
    order: "by name",
    when_disabled: "it is neither published nor used",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A signing key. Its private part never leaves the cluster, except sealed in a backup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SigningKey {
    /// `key-` and 16 hexadecimal digits. It is also the `kid`.
    pub id: String,
    pub name: String,
    pub purpose: String,
    pub algorithm: String,
    pub certificate_pem: String,
    /// The SHA-256 fingerprint of the certificate.
    pub fingerprint: String,
    /// A certificate signing request, for a CA.
    pub request_pem: String,
    /// When the certificate expires, in milliseconds since 1970.
    pub expires_ms: u64,
    pub active_from_ms: u64,
    /// Whether it signs ID tokens now, or is the key that new SAML clients get.
    pub active: bool,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a signing key. The key itself is generated.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SigningKeySettings {
    pub name: Option<String>,
    /// Only for a new key: `oidc` (the default) or `saml`.
    pub purpose: Option<String>,
    /// Only for a new key: `RS256` (the default), or for OpenID Connect `ES256`.
    pub algorithm: Option<String>,
    /// Only for a new key: the validity of its self-signed certificate. Default: 3,650.
    pub valid_days: Option<u32>,
    /// When it replaces the active key, in milliseconds since 1970. Default: in two days.
    pub active_from_ms: Option<u64>,
    /// A certificate that a CA has issued for this key.
    pub certificate_pem: Option<String>,
}
