//! Users, who log in.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Confidential, IsolatedLocks, MfaRule, Role, TrustRule};

/// A user.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct User {
    /// `u-` and 16 hexadecimal digits; never reused.
    #[cfg_attr(test, schema(example = "u-00c0ffee00c0ffee"))]
    pub id: String,
    /// The canonical name, or `name@domain` if the user has a domain. Names of logins are compared with it.
    #[cfg_attr(test, schema(example = "alice"))]
    pub name: String,
    pub display_name: String,
    /// `false` if an administrator has disabled the user in Quorate. See also `disabled_in_directory`.
    pub enabled: bool,
    /// Whether the user's directory has disabled the account, or no longer lists it. The user then cannot log in,
    /// whatever `enabled` says.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled_in_directory: bool,
    /// The end date, in milliseconds since 1970.
    pub ends_ms: Option<u64>,
    /// From when logins are rejected, in milliseconds since 1970: the end date or, if that is earlier, the announced
    /// end of an idle account. Absent for the last super admin, whose account never ends.
    pub access_ends_ms: Option<u64>,
    /// Whether the user has a local password.
    pub has_password: bool,
    /// Whether the user has yet to choose a password at an emailed invitation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub chooses_password: bool,
    /// Whether the local password is still verified by the hash of another product. That hash is replaced after the
    /// first login with the correct password.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub foreign_password: bool,
    /// When the local password was set, in milliseconds since 1970.
    pub password_changed_ms: Option<u64>,
    /// When the local password must be changed because of its age, in milliseconds since 1970. Absent if it does not
    /// expire.
    pub password_expires_ms: Option<u64>,
    /// Whether the local password must be changed at the next login.
    pub must_change_password: bool,
    /// Whether the user has a PIN to type in front of every code, if the policy requires it.
    pub has_pin: bool,
    /// Number of the user's tokens; see `/users/{user}/tokens`.
    pub tokens: u32,
    /// How many of them the user can log in with now: not those that are lost, disabled, unverified, expired or used
    /// up. Absent in answers of release 0.1.
    pub usable_tokens: Option<u32>,
    /// Number of wrong codes since the last accepted one.
    pub code_failures: u32,
    /// If the second factor is locked: when the lock ends, in milliseconds since 1970.
    pub locked_until_ms: Option<u64>,
    /// If wrong codes have locked the sign-in pages that ask for no password: when that lock ends, in milliseconds
    /// since 1970. Other logins are not affected.
    pub passwordless_locked_until_ms: Option<u64>,
    /// If wrong codes have locked the user out of some or all machines: when the last of these locks ends, in
    /// milliseconds since 1970. Other logins are not affected.
    pub machines_locked_until_ms: Option<u64>,
    /// Present if the responding node serves in isolation: the wrong codes and locks that count there. The user's own
    /// fields are those that the node last received from the cluster.
    pub in_isolation: Option<IsolatedLocks>,
    /// Whether a directory, a deletion or a restore has removed one of the user's factors. The user cannot enrol as a
    /// new user until `/users/{user}/allow-enrolment` is called.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub had_factor: bool,
    /// If an address has changed in the directory: when its waiting period ends, in milliseconds since 1970.
    pub address_wait_until_ms: Option<u64>,
    pub role: Role,
    /// The names of the scopes that limit the role. Absent if there is no limit; empty if it covers no one.
    pub scopes: Option<Vec<String>>,
    /// The names of the role mappings that give the role and its scopes. Absent if they were set by hand.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub role_mappings: Vec<String>,
    /// Only for staff, and from cluster level 5: what leads into the account. A promotion by hand confirms all of it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub credentials: Vec<StaffCredential>,
    pub mfa: MfaRule,
    /// Whether the user needs more than one factor, according to `mfa` and the policy.
    pub mfa_needed: bool,
    pub trust: TrustRule,
    /// Whether the user may trust devices, according to `trust` and the policy.
    pub may_trust: bool,
    /// The groups maintained in Quorate. Those in `directory_groups` also count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// The groups that were last read from the user's directory.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub directory_groups: Vec<String>,
    /// Until this time, in milliseconds since 1970, the user can log in without a token to applications that permit it.
    pub enrol_by_ms: Option<u64>,
    /// The next enrolment deadline that applies to the user, or else the last that has passed. Absent in lists.
    pub deadline_ms: Option<u64>,
    /// The language for messages to the user: from the directory if it has one, else the one set in Quorate. Absent if
    /// neither is set.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub language: String,
    pub revision: u64,
    /// The name of the manager who was set in Quorate, in place of the directory's.
    pub manager: Option<String>,
    /// The attributes that were set in Quorate. They take precedence over those from a directory.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, Vec<String>>,
}

/// A password, address or token of a user who has a role.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct StaffCredential {
    /// `password`, `address` for the email address in a directory, or the kind of a token.
    pub kind: String,
    /// The ID of the token.
    pub token: Option<String>,
    /// The address; a token's is masked. Absent for the helpdesk.
    pub address: Option<String>,
    /// Who issued it, or the credential that enrolled it: `super_admin`, `admin`, `helpdesk`, `directory`, or
    /// `password` if a password alone enrolled it. Absent if it dates from before cluster level 5.
    pub origin: Option<String>,
    /// The names of the issuer's scopes. Absent if there was no limit.
    pub scopes: Option<Vec<String>>,
    /// `accepted`; `unreviewed` if it works but its origin is unknown; or `unconfirmed` if the console rejects it until
    /// `/users/{user}/confirm-credentials` is called.
    pub status: String,
}

/// Which users to return.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct UserQuery {
    /// Maximum number of items, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
    /// `true`: only users without a token that they can log in with now; `false`: only the others. A page may then have
    /// fewer than `limit` items and still a `next`.
    pub without_token: Option<bool>,
    /// `true`: only staff with a password or token that is `unconfirmed` or `unreviewed`; `false`: only the others.
    /// A page may then have fewer than `limit` items and still a `next`.
    pub unconfirmed: Option<bool>,
    /// `true`: only users whose accounts end within seven days; `false`: only the others. A page may then have fewer
    /// than `limit` items and still a `next`.
    pub ending: Option<bool>,
    /// Only the members of this group. A page may then have fewer than `limit` items and still a `next`.
    pub group: Option<String>,
}

/// A user to create.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateUser {
    /// `alice`, `alice@example.org` or `EXAMPLE\alice`.
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub display_name: String,
    /// Without it the user has no local password, and cannot log in where one is required.
    pub password: Option<Confidential>,
    /// The address for invitations. It is stored as an unverified `email` token.
    pub email: Option<String>,
    /// Whether the user chooses the password at an emailed invitation, which you then send with
    /// `/users/{user}/enrolment-link`. Needs `email` and cluster level 5, and excludes `password`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub chooses_password: bool,
    /// Local groups. Staff with scopes must name one that their scopes list.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// At most your own role. Default: `user`.
    pub role: Option<Role>,
    /// When the account ends, in milliseconds since 1970. Default: never.
    pub ends_ms: Option<u64>,
    /// Limits the role to the users in these scopes, given by ID or name. An empty list covers no one. Only a super
    /// admin can set this, and a super admin cannot have scopes.
    pub scopes: Option<Vec<String>>,
    /// Whether the password must be changed at the first login. Until then, the user cannot log in through clients that
    /// cannot ask for a new password.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub must_change_password: bool,
}

/// Changes to a user. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeUser {
    pub name: Option<String>,
    pub display_name: Option<String>,
    /// When the account ends, in milliseconds since 1970, or 0 for never. This does not enable a disabled user.
    pub ends_ms: Option<u64>,
    /// Whether the local password must be changed at the next login.
    pub must_change_password: Option<bool>,
    /// Replaces all groups maintained in Quorate; an empty list removes them. Directory users can have such groups,
    /// too.
    pub groups: Option<Vec<String>>,
    /// Until this time, in milliseconds since 1970, the user can log in without a token to applications that permit it.
    /// From level 5, it can be up to 90 days after the application's date. 0: as long as the application permits it.
    pub enrol_by_ms: Option<u64>,
    /// The language for messages to the user, such as `de` or `pt-BR`, if the directory has none. An empty value
    /// removes it.
    pub language: Option<String>,
    /// The mobile number of a directory user. It is written to the directory if its settings permit it. An empty value
    /// removes it.
    pub mobile: Option<String>,
    /// The email address. A directory user's is written to the directory if its settings permit it. A local user's
    /// replaces the unverified `email` tokens and ends an open invitation, which needs the permission `manage_tokens`.
    /// An empty value removes it.
    pub mail: Option<String>,
    /// The ID or name of the manager, who approves logins where an application says so. An empty value removes it;
    /// the directory's then applies.
    pub manager: Option<String>,
    /// Sets the attributes with these names, such as `email`, `upn`, `given_name` or `surname`. An empty list removes one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, Vec<String>>,
}

/// A new password. `null` or absent removes the local password. The password of a directory user is set in the
/// directory, if its settings permit it, and must follow the directory's rules.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetPassword {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Confidential>,
    /// Whether the password must be changed at the next login.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub must_change_password: bool,
}

/// A new PIN of 4 to 12 digits. `null` or absent removes it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetPin {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pin: Option<Confidential>,
}

/// A user's own new password. The current one must be correct; wrong ones cause a delay, as in a login.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeOwnPassword {
    pub old_password: Confidential,
    pub new_password: Confidential,
}
