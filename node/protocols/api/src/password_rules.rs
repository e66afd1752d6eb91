//! The rules for local passwords.

use serde::{Deserialize, Serialize};

/// The rules for local passwords. A password that violates them is rejected, with one field error per violated rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PasswordRules {
    /// Minimum length in characters. The maximum is always 120 bytes of UTF-8.
    pub min_chars: u8,
    /// Whether an upper-case letter is required.
    pub upper: bool,
    /// Whether a lower-case letter is required.
    pub lower: bool,
    /// Whether a digit is required.
    pub digit: bool,
    /// Whether a character other than letters and digits is required.
    pub special: bool,
    /// Whether passwords that contain the user's name, in any spelling, are rejected.
    pub not_the_name: bool,
    /// Whether the 30,000 most common passwords, and close variants of them, are rejected.
    pub not_common: bool,
    /// How many of a user's most recent passwords, including the current one, cannot be reused. 0: no check.
    pub history: u8,
    /// Days after which the password must be changed. 0: never.
    pub max_age_days: u16,
    /// The length from which `upper`, `lower`, `digit` and `special` do not apply. 0: they always apply.
    #[serde(default)]
    pub passphrase_chars: u8,
}

/// Changes to the password rules. Absent fields keep their value. Existing passwords are not checked again.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangePasswordRules {
    pub min_chars: Option<u8>,
    pub upper: Option<bool>,
    pub lower: Option<bool>,
    pub digit: Option<bool>,
    pub special: Option<bool>,
    pub not_the_name: Option<bool>,
    pub not_common: Option<bool>,
    pub history: Option<u8>,
    pub max_age_days: Option<u16>,
    pub passphrase_chars: Option<u8>,
}
