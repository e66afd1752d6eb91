//! Trusted devices: browsers from which a user can log in without a code.

use serde::{Deserialize, Serialize};

/// A device that a user trusts. The secret stored in its browser is never shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Device {
    /// `b-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "b-00c0ffee00c0ffee"))]
    pub id: String,
    /// A name for the device; may be empty.
    pub name: String,
    /// Since when it is trusted, in milliseconds since 1970.
    pub trusted_ms: u64,
    /// When the trust expires, in milliseconds since 1970.
    pub expires_ms: u64,
    /// When it last replaced a code, in milliseconds since 1970. Absent if it never has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub used_ms: Option<u64>,
    /// Whether the device is currently ignored because the user is not allowed to trust devices.
    pub suspended: bool,
}
