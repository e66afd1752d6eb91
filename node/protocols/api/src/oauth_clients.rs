//! OAuth clients, which get access tokens for this API at [`TOKEN_PATH`].

use serde::{Deserialize, Serialize};

use crate::configured::configured;
use crate::{Confidential, Role};

/// The token endpoint (RFC 6749, section 3.2).
pub const TOKEN_PATH: &str = "/api/v1/oauth/token";

/// Stands for `/metrics` among operation IDs.
pub const METRICS_OPERATION: &str = "metrics";

configured!(OauthClient {
    settings: OauthClientSettings,
    created: ShownOauthClient,
    path: "/oauth-clients" / "client",
    operation_ids: "OauthClient" / "OauthClients",
    tag: "OAuth clients",
    nouns: "an" "OAuth client" / "OAuth clients",
    order: "by name",
    when_disabled: "its access tokens become permanently invalid",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// An OAuth client, without its secrets. `OauthClientSettings` explains the fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct OauthClient {
    /// The client ID: `oauth-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    /// `agent`, which uses the client credentials grant, or `user`, which uses the password grant.
    pub kind: String,
    pub role: Option<Role>,
    /// The names of the scopes that limit the role. Absent if there is no limit; empty if it covers no one.
    pub scopes: Option<Vec<String>>,
    pub client: Option<String>,
    pub portal: Option<String>,
    /// The number of valid secrets.
    pub secrets: usize,
    pub endpoints: Vec<String>,
    pub networks: Vec<String>,
    pub token_lifetime_ms: u64,
    pub requests_per_second: u32,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about an OAuth client. It needs exactly one of `role`, `client` and `portal`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct OauthClientSettings {
    pub name: Option<String>,
    /// Makes it an agent that administers Quorate with this role.
    pub role: Option<Role>,
    /// Limits the role to the users in these scopes, given by ID or name. An empty list covers no one. Only a super
    /// admin can set this, and a super admin cannot have scopes.
    /// They are unrelated to the `scope` of a token request.
    pub scopes: Option<Vec<String>>,
    /// `true` removes all scopes, so that the role applies to every user. Only a super admin can set this.
    pub unscoped: Option<bool>,
    /// Makes it an agent that has logins verified for the API client with this ID or name.
    pub client: Option<String>,
    /// Makes it a user client. Its users sign in and manage their factors under the rules of this portal.
    pub portal: Option<String>,
    /// Limits its tokens to these operation IDs, such as `listUsers`. `metrics` stands for `/metrics`.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub endpoints: Option<Vec<String>>,
    /// The addresses or networks from which it can get and use tokens. Empty: anywhere.
    pub networks: Option<Vec<String>>,
    /// Default: ten minutes.
    pub token_lifetime_ms: Option<u64>,
    /// At each node, including token requests; 0 for no limit. Default: 100.
    pub requests_per_second: Option<u32>,
    /// Ends a rotation, so that only the newest secret and its tokens stay valid.
    pub retire_previous_secrets: Option<bool>,
}

/// An OAuth client with its new secret, which is shown **only in this response**.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ShownOauthClient {
    pub client: OauthClient,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Confidential>,
}

/// Asks for a new secret.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RotateOauthSecret {
    /// Whether the current secrets stay valid too, until they are retired.
    #[serde(default)]
    pub keep_current: bool,
}
