//! Roles: what users and API tokens may do, and what the policy requires of users with a role.

use serde::{Deserialize, Serialize};

/// What a user or API token may do, from the least to the most. No one can change an account or API token with a higher
/// role than their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::Display)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Role {
    /// Can log in, but not administer anything.
    User,
    /// Helps users who cannot log in.
    Helpdesk,
    /// Can read everything, but change nothing.
    Auditor,
    /// Administers users, clients and other objects, within the policy.
    Admin,
    /// Sets the policy, and can override it.
    SuperAdmin,
}

/// Whether a user needs more than one factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum MfaRule {
    /// As the policy specifies for the user's role.
    ByRole,
    /// Always, regardless of the policy.
    Required,
    /// Never, regardless of the policy. Only super admins can set this.
    Exempt,
}

/// Whether a user may trust devices.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum TrustRule {
    /// As the policy specifies for the user's role.
    ByRole,
    /// Always. If the policy does not allow it, only super admins can set this.
    Allowed,
    /// Never.
    Denied,
}

/// A role with its permissions and policy settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RoleRule {
    pub role: Role,
    /// The permissions of the role; they cannot be changed.
    pub permissions: Vec<String>,
    /// Whether users with this role need more than one factor, unless they are exempt.
    pub mfa_required: bool,
    /// Whether new users with this role, and users who are promoted to it, get `mfa: required`.
    #[serde(default)]
    pub mfa_by_default: bool,
    /// Whether users with this role may trust devices, unless the user has another setting.
    pub may_trust: bool,
    /// How long a device is trusted, in milliseconds.
    pub trust_ms: u64,
    /// The revision of the policy.
    pub revision: u64,
}

/// Changes to the policy settings for a role. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeRole {
    pub mfa_required: Option<bool>,
    /// Whether new users with this role, and users who are promoted to it, get `mfa: required`. Existing users keep
    /// their setting. Default: true for all roles except `user`.
    pub mfa_by_default: Option<bool>,
    pub may_trust: Option<bool>,
    pub trust_ms: Option<u64>,
}

/// Changes to a user's role and rules. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeAccess {
    /// At most your own role. A user who gets a higher role then needs more than one factor if that role has
    /// `mfa_by_default`, unless `mfa` says otherwise.
    pub role: Option<Role>,
    /// Limits the role to the users in these scopes, given by ID or name. An empty list covers no one. Only a super
    /// admin can set this, and a super admin cannot have scopes.
    pub scopes: Option<Vec<String>>,
    /// `true` removes all scopes, so that the role applies to every user. Only a super admin can set this.
    pub unscoped: Option<bool>,
    pub mfa: Option<MfaRule>,
    pub trust: Option<TrustRule>,
}
