//! Reset profiles: who can reset a forgotten password at a portal, and how.

use serde::{Deserialize, Serialize};

use crate::configured::configured;

configured!(ResetProfile {
    settings: ResetProfileSettings,
    created: ResetProfile,
    path: "/reset-profiles" / "profile",
    operation_ids: "ResetProfile" / "ResetProfiles",
    tag: "Password reset",
    nouns: "a" "reset profile" / "reset profiles",
    order: "by name",
    when_disabled: "portals no longer offer it",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A reset profile. Other objects are given by name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ResetProfile {
    /// `w-` and 16 hexadecimal digits.
    pub id: String,
    /// Users choose by it where a portal offers several profiles.
    pub name: String,
    /// The portals that offer it; empty for all.
    pub portals: Vec<String>,
    /// Whether it is for local users, who are looked for first.
    pub local_users: bool,
    /// In the order in which a name is looked for. Each must allow `reset_passwords`, which needs TLS.
    pub directories: Vec<String>,
    /// The CAPTCHA beside the name; empty for none.
    pub captcha: String,
    /// How the PIN is sent: `sms` or `email`.
    pub channel: String,
    /// The only gateway to use; empty for all of the channel.
    pub gateway: String,
    /// The subject of an email; empty for the built-in one in the user's language.
    pub subject: String,
    /// The message, with `<%TOKEN%>`; empty for the built-in one in the user's language.
    pub message: String,
    /// How long the PIN is valid: 30 to 900 seconds.
    pub expiry_s: u32,
    /// The time for the second code: 30 to 900 seconds.
    pub code_expiry_s: u32,
    /// Whether users without a factor are refused, instead of being sent a second code.
    pub require_factor: bool,
    /// Resets per user and day.
    pub per_user: u32,
    /// Resets per IP address and day.
    pub per_address: u32,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a reset profile. Absent fields keep their value; a new one needs `name`. Other objects are
/// given by ID or name.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ResetProfileSettings {
    /// Users choose by it where a portal offers several profiles.
    pub name: Option<String>,
    /// The portals that offer it; empty for all.
    pub portals: Option<Vec<String>>,
    /// Whether it is for local users, who are looked for first. Default: only if there is no directory.
    pub local_users: Option<bool>,
    /// In the order in which a name is looked for. Each must allow `reset_passwords`, which needs TLS.
    pub directories: Option<Vec<String>>,
    /// If true, the same change turns on `reset_passwords` in those directories that lack it. This also needs the
    /// permission to manage directories.
    pub allow_resets: Option<bool>,
    /// The CAPTCHA beside the name; empty for none.
    pub captcha: Option<String>,
    /// How the PIN is sent: `sms` or `email`. Default: `email`.
    pub channel: Option<String>,
    /// The only gateway to use; empty for all of the channel.
    pub gateway: Option<String>,
    /// The subject of an email; empty for the built-in one in the user's language.
    pub subject: Option<String>,
    /// The message, with `<%TOKEN%>`; empty for the built-in one in the user's language.
    pub message: Option<String>,
    /// How long the PIN is valid: 30 to 900 seconds. Default: 180.
    pub expiry_s: Option<u32>,
    /// The time for the second code: 30 to 900 seconds. Default: 300.
    pub code_expiry_s: Option<u32>,
    /// Whether users without a factor are refused, instead of being sent a second code. Default: false.
    pub require_factor: Option<bool>,
    /// Resets per user and day. Default: 5.
    pub per_user: Option<u32>,
    /// Resets per IP address and day. Default: 100.
    pub per_address: Option<u32>,
}
