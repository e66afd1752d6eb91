//! Users whom a change would lock out, either as a preview or as the reason for refusing the change.

use std::borrow::Cow;

use serde::{Deserialize, Deserializer, Serialize};

use crate::WaysIn;

/// The response header that warns of a change that was made without `allow_lockout`, and has locked out users:
/// [`Lockouts`] as JSON, with the first few names.
pub const LOCKED_OUT_HEADER: &str = "quorate-locked-out";

/// How to handle a change that could lock out users. By default it is refused if it would.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct LockoutQuery {
    /// `1`: change nothing; return the users whom the change would lock out, and the ways in that it would weaken.
    #[serde(default, deserialize_with = "flag", skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, param(value_type = Option<u8>))]
    pub preview: bool,
    /// `1`: make the change even if it locks out users.
    #[serde(default, deserialize_with = "flag", skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, param(value_type = Option<u8>))]
    pub allow_lockout: bool,
    /// Undo the change after this time, in milliseconds (1000 to 86400000), unless it is confirmed
    /// (`/pending-changes`). Not supported for changes to users.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm_within_ms: Option<u64>,
}

/// Whether to preview a change that is never refused for locking out users.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct PreviewQuery {
    /// `1`: change nothing. The response then has status 200 and the schema `Lockouts`: the users whom the change would
    /// lock out, and the ways in that it would weaken.
    #[serde(default, deserialize_with = "flag", skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, param(value_type = Option<u8>))]
    pub preview: bool,
}

/// Parses `1` and `true`, `0` and `false`.
fn flag<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    match Cow::<str>::deserialize(deserializer)?.as_ref() {
        "1" | "true" => Ok(true),
        "0" | "false" => Ok(false),
        _ => Err(serde::de::Error::custom("must be 1 or 0")),
    }
}

/// The users whom a change would lock out: those who can log in somewhere now, but could not after the change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Lockouts {
    /// Number of users.
    pub would_lock_out: u64,
    /// The first of them, by name.
    pub first: Vec<Lockout>,
    /// In a preview that was requested with the header `Quorate-Weakened`: the ways in that the change would open, and
    /// that are weaker than those that exist. Absent if there are none, or without the permission `read_configuration`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weakened: Option<WaysIn>,
}

/// A user who would be locked out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Lockout {
    /// The user's name.
    pub user: String,
    /// An application that the user could no longer log in to.
    pub application: String,
}

/// The changed object, or, for a preview, the users whom the change would lock out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Previewed<T> {
    Preview(Lockouts),
    Made(T),
}
