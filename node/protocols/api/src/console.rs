//! The web console: its settings, and sign-in links.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// Where the console is, and how long its sessions last.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ConsoleSettings {
    /// The public addresses, such as `https://mfa.example.com`. Links use the first.
    pub urls: Vec<String>,
    /// A session ends when it was not used for so long.
    pub idle_ms: u64,
    /// A session ends this long after it started.
    pub absolute_ms: u64,
    /// Dangerous changes ask for the factors again if they were proven longer ago than this.
    pub step_up_ms: u64,
    /// The name of the CAPTCHA profile that guards the sign-in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub captcha: Option<String>,
    pub revision: u64,
}

/// Changes to the console's settings. Absent fields keep their value. Shorter limits also apply to existing sessions.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeConsole {
    #[serde(deserialize_with = "crate::lists::entries")]
    pub urls: Option<Vec<String>>,
    pub idle_ms: Option<u64>,
    pub absolute_ms: Option<u64>,
    pub step_up_ms: Option<u64>,
    /// Name or ID of a CAPTCHA profile; empty for none.
    pub captcha: Option<String>,
}

/// A link that signs a user in to the console, once and without factors.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SignInLink {
    pub url: Confidential,
    /// In ms since 1970.
    pub expires_ms: u64,
}
