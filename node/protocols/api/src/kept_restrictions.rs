//! The restrictions of directory users who were deleted, or lost in a restore.

use serde::{Deserialize, Serialize};

/// Restrictions that apply again when a directory creates their user again. Times are in milliseconds since 1970.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct KeptRestrictions {
    /// The ID that the user had.
    pub id: String,
    /// The name that the user had.
    pub name: String,
    /// The time of the deletion or the restore.
    pub since_ms: u64,
    pub disabled: bool,
    pub mfa_required: bool,
    /// Whether the user cannot trust browsers.
    pub trust_denied: bool,
    /// Whether the user cannot enrol as a new user.
    pub had_factor: bool,
    /// Whether scopes limit any role that the user is given.
    pub scoped: bool,
    /// The local groups whose members a rule refuses.
    pub groups: Vec<String>,
    /// Whether the password has to be confirmed before it opens a role.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unconfirmed_password: bool,
    /// The user's names that rules refuse. These rules also refuse the user under a new name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refused_names: Vec<String>,
    /// The enrolment deadline.
    pub enrol_by_ms: Option<u64>,
    /// The end date.
    pub ends_ms: Option<u64>,
    pub locked_until_ms: Option<u64>,
    /// The end of the waiting period of a changed address.
    pub address_wait_until_ms: Option<u64>,
    /// The channel that alone has reset the password, and therefore does not count as a second factor.
    pub password_reset_by: Option<String>,
}
