//! API tokens: bearer tokens for scripts and applications that use the API over TLS.

use serde::{Deserialize, Serialize};

use crate::{Confidential, Role};

/// An API token. The bearer token itself is shown only when it is created.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ApiToken {
    /// `k-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "k-00c0ffee00c0ffee"))]
    pub id: String,
    /// What the token is used for.
    pub name: String,
    pub enabled: bool,
    /// When the token stops working, in milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// What requests with this token may do.
    pub role: Role,
    /// The names of the scopes that limit the role. Absent if there is no limit; empty if it covers no one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<String>>,
    /// The ID of the client that the token belongs to: it can only verify logins for that client. Absent for
    /// administrative tokens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Whether the token can read `/metrics` and nothing else.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub metrics: bool,
    pub revision: u64,
}

/// An API token to create. Set one of `role`, `client` and `metrics`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateApiToken {
    pub name: String,
    /// What requests with this token may do; at most your own role.
    pub role: Option<Role>,
    /// When the token stops working, in milliseconds since 1970. Default and maximum: your own end date, if any.
    pub ends_ms: Option<u64>,
    /// Limits the role to the users in these scopes, given by ID or name. An empty list covers no one. Only a super
    /// admin can set this, and a super admin cannot have scopes.
    pub scopes: Option<Vec<String>>,
    /// ID or name of an API client. The token can then only verify logins for that client.
    pub client: Option<String>,
    /// Whether the token can read `/metrics` and nothing else.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub metrics: bool,
}

/// A new API token. The bearer token is shown **only in this response**.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CreatedApiToken {
    pub api_token: ApiToken,
    /// Send it as `Authorization: Bearer …`.
    pub bearer: Confidential,
}
