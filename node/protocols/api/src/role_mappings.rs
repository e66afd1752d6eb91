//! Role mappings: roles and scopes that come from directory groups.

use serde::{Deserialize, Serialize};

use crate::Role;
use crate::configured::configured;

configured!(RoleMapping {
    settings: RoleMappingSettings,
    created: RoleMapping,
    path: "/role-mappings" / "role_mapping",
    operation_ids: "RoleMapping" / "RoleMappings",
    tag: "Scopes",
    nouns: "a" "role mapping" / "role mappings",
    order: "by name",
    when_disabled: "it gives no role",
    safeguards: { create: LockoutCheck, change: LockoutCheck, state: LockoutCheck },
});

/// A role mapping. `RoleMappingSettings` explains the fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RoleMapping {
    /// `mapping-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub directory: String,
    /// The group's distinguished name.
    pub group: String,
    pub role: Role,
    /// The names of the scopes that limit the role. Absent if there is no limit.
    pub scopes: Option<Vec<String>>,
    pub enabled: bool,
    pub revision: u64,
    /// The users who are known to be in the group, by name. Present only when a single mapping is requested.
    pub members: Option<Vec<MappedMember>>,
}

/// What can be set about a role mapping. Absent fields keep their value; a new one needs `name`, `directory`, `group`
/// and `role`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RoleMappingSettings {
    pub name: Option<String>,
    /// The ID or name of the directory that has the group.
    pub directory: Option<String>,
    /// The group's distinguished name. A plain name is looked up in the directory, and must belong to one group only.
    pub group: Option<String>,
    /// `helpdesk`, `auditor` or `admin`.
    pub role: Option<Role>,
    /// Limits the role to the users in these scopes, given by ID or name.
    pub scopes: Option<Vec<String>>,
    /// `true` removes all scopes, so that the role applies to every user.
    pub unscoped: Option<bool>,
}

/// A member of a mapped group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct MappedMember {
    pub id: String,
    pub name: String,
    /// The role that the user has now.
    pub role: Role,
    /// Whether this mapping gives that role. If not, it was set by hand, or another mapping gives a higher one.
    pub is_mapped: bool,
}
