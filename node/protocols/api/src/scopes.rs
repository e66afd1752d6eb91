//! Scopes: whom staff, API tokens and OAuth agents may see and manage.

use serde::{Deserialize, Serialize};

use crate::Role;
use crate::configured::configured;

configured!(Scope {
    settings: ScopeSettings,
    created: Scope,
    path: "/scopes" / "scope",
    operation_ids: "Scope" / "Scopes",
    tag: "Scopes",
    nouns: "a" "scope" / "scopes",
    order: "by name",
    when_disabled: "it covers no one",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A scope. `ScopeSettings` explains the fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Scope {
    /// `scope-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub directories: Vec<String>,
    pub groups: Vec<String>,
    pub domains: Vec<String>,
    pub stock: bool,
    pub enabled: bool,
    pub revision: u64,
    /// The number of users that it covers. Present only when a single scope is requested.
    pub users: Option<u64>,
    /// Everything that has this scope. Present only when a single scope is requested.
    pub holders: Option<Vec<ScopeHolder>>,
}

/// What can be set about a scope. Absent fields keep their value; a new one needs `name`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ScopeSettings {
    pub name: Option<String>,
    /// It covers every user of these directories, given by ID or name.
    pub directories: Option<Vec<String>>,
    /// It also covers the members of any of these groups: `nurses`, `CORP\nurses`, or a distinguished name.
    pub groups: Option<Vec<String>>,
    /// The domains in which its admins may name local users, such as `guest.example`.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub domains: Option<Vec<String>>,
    /// Whether its holders may see and assign the tokens in stock. Default: false.
    pub stock: Option<bool>,
}

/// Something that has a scope.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ScopeHolder {
    /// `user`, `api_token`, `oauth_client` or `role_mapping`.
    pub kind: String,
    pub id: String,
    pub name: String,
}

/// What the caller may do, and for whom.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct OwnAccess {
    /// The name of the user, API token or OAuth agent. Absent on the local socket.
    pub name: Option<String>,
    pub role: Role,
    /// The names of the scopes that limit the role. Absent if there is no limit; empty if it covers no one.
    pub scopes: Option<Vec<String>>,
    /// The permissions of the role that remain within these scopes.
    pub permissions: Vec<String>,
}
