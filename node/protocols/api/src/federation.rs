//! The settings of clients that use OpenID Connect, SAML or Duo's protocol. In a change, absent fields keep their
//! value, and an empty text removes an optional one.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::CodedMessage;

/// The settings of an OpenID Connect client.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct OidcSettings {
    /// Compared exactly, except for the port of a loopback address.
    #[serde(deserialize_with = "crate::lists::urls")]
    pub redirect_uris: Option<Vec<String>>,
    #[serde(deserialize_with = "crate::lists::urls")]
    pub post_logout_redirect_uris: Option<Vec<String>>,
    /// Receives a logout token when a session ends.
    pub backchannel_logout_uri: Option<String>,
    /// `secret` (the default), `private_key_jwt`, or `none` for a public client, which must use PKCE.
    pub authentication: Option<String>,
    /// For `private_key_jwt`: the client's public keys, as the text of a JSON Web Key Set.
    pub jwks: Option<String>,
    /// For `private_key_jwt`: where the client publishes its keys instead.
    pub jwks_uri: Option<String>,
    /// For ID tokens: `RS256` (the default) or `ES256`.
    pub algorithm: Option<String>,
    /// The lifetime of access tokens and ID tokens. Default: ten minutes.
    pub token_lifetime_ms: Option<u64>,
    /// How long refresh tokens with the scope `offline_access` last. Default: 0, so that they end with the session.
    pub offline_ms: Option<u64>,
    /// Whether the client may use the device flow. Default: `false`.
    pub device_flow: Option<bool>,
    /// The `client_id`, unique among clients. Default: the ID of the client.
    pub client_id: Option<String>,
    /// Granted to a request without scopes. Their claims are also sent if a request has none of `profile`, `email` and
    /// `phone`. Default: `openid`, `profile` and `email`; none for clients from release 0.3.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub default_scopes: Option<Vec<String>>,
    /// The IDs or names of other clients at the portal that may introspect this client's access tokens.
    pub introspected_by: Option<Vec<String>>,
    /// Whether the client may use the grant `client_credentials`, whose tokens stand for no user. Default: `false`.
    pub client_credentials: Option<bool>,
    /// For `private_key_jwt`: whether an assertion can be used until it expires. Default: `false`.
    pub reusable_assertions: Option<bool>,
    /// For claims whose rules name no type: whether a single rule with `if_group` gives a string, and an empty list is
    /// sent. Default: `true`; `false` for clients from release 0.3.
    pub typed_claims: Option<bool>,
    /// Only in a request: ends a rotation, so that only the newest secret stays valid.
    pub retire_previous_secrets: Option<bool>,
}

/// The settings of a SAML service provider. A template is applied first, then the other fields, and the metadata last.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct SamlSettings {
    /// Only for a new client: `microsoft_365`, `adfs`, `google_workspace`, `salesforce`, `aws`, `globalprotect`,
    /// `cisco_asa` or `fortigate`.
    pub template: Option<String>,
    /// Only with a template: the host name from which it builds the provider's URLs.
    pub template_host: Option<String>,
    /// Only in a request: the provider's metadata, as XML.
    pub metadata: Option<String>,
    /// The metadata is fetched from here when this is set, and then every hour.
    pub metadata_url: Option<String>,
    /// Only in a request: fetches the metadata now.
    pub refresh_metadata: Option<bool>,
    /// Metadata in the same request must describe this provider.
    pub entity_id: Option<String>,
    /// The URLs of the assertion consumer service, with the default first.
    #[serde(deserialize_with = "crate::lists::urls")]
    pub acs_urls: Option<Vec<String>>,
    pub logout_url: Option<String>,
    /// Whether logout messages are sent by HTTP-POST instead of HTTP-Redirect.
    pub logout_by_post: Option<bool>,
    /// The certificates that verify the provider's signatures.
    pub certificates_pem: Option<String>,
    pub encryption_certificate_pem: Option<String>,
    /// `persistent`, `transient`, `email` or `unspecified`. Default: the first one in the metadata, or `persistent`.
    pub name_id_format: Option<String>,
    /// The user's field that is sent as the NameID. Default: `email` for the format `email`, `username` for
    /// `unspecified`, and otherwise an opaque value.
    pub name_id_field: Option<String>,
    /// What is signed: `both` (the default), `response` or `assertion`.
    pub signed: Option<String>,
    /// `none` (the default), `aes_gcm` or `aes_cbc`.
    pub encryption: Option<String>,
    /// Whether all messages must be signed. Sign-in requests also must if the metadata says that they are.
    pub require_signed_requests: Option<bool>,
    /// Whether a sign-in can start at Quorate. Default: `false`.
    pub idp_initiated: Option<bool>,
    /// Default: the provider's entity ID.
    pub audience: Option<String>,
    /// Quorate's own entity ID for this provider. Default: the URL of the portal's metadata.
    pub issuer: Option<String>,
    /// The authentication context that states MFA. Default: `https://refeds.org/profile/mfa`.
    pub mfa_context: Option<String>,
    /// `microsoft` or `salesforce`: MFA is stated only for the factors that this vendor accepts. Default: for any two.
    pub mfa_rating: Option<String>,
    /// The ID or name of the key that signs. Default: the active SAML key when the client is created.
    pub signing_key: Option<String>,
    /// A key that is published in addition, before a rotation.
    pub next_signing_key: Option<String>,
}

/// The settings for Microsoft Entra ID, which uses Quorate as an external MFA method.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct EntraSettings {
    pub tenant_id: Option<String>,
    /// The application ID of the app registration in Entra ID.
    pub app_id: Option<String>,
    /// Default: `https://login.microsoftonline.com`.
    pub authority: Option<String>,
}

/// The settings of a plugin for Duo's Universal Prompt. Its client ID and its secret are generated: the ID is in the
/// client's `identity_provider`, and the secret is shown once.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct DuoSettings {
    /// Where users may return after the second factor.
    #[serde(deserialize_with = "crate::lists::urls")]
    pub redirect_uris: Option<Vec<String>>,
}

/// Adds values to one claim or SAML attribute. Several rules can have the same name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct AttributeRule {
    pub name: String,
    /// `field`, `constant` or `groups`.
    pub source: String,
    /// The name of the user's field, the constant, or a pattern with `*` and `?` that selects among the user's groups.
    pub value: String,
    /// Limits the rule to the members of this group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_group: Option<String>,
    /// For OpenID Connect: `text` for the first value, `list` for all values, or `json` for the first value as JSON.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub claim_type: Option<String>,
    /// For SAML: the `NameFormat`, which is `basic`, `uri` or `unspecified`. Default: `uri` if the name has a colon.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<String>,
    /// Whether a user who has no value for this name is rejected. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub required: Option<bool>,
}

/// What a user would send to a client, with all scopes, after signing in with a password and a one-time code.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AttributePreview {
    /// The claim `sub`, or the NameID. Absent if the user has no value for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The claims or SAML attributes.
    #[cfg_attr(test, schema(value_type = Object))]
    pub attributes: BTreeMap<String, serde_json::Value>,
    pub warnings: Vec<CodedMessage>,
}
