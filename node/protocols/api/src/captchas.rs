//! CAPTCHA profiles, which guard sign-ins and password resets.

use serde::{Deserialize, Serialize};

use crate::Confidential;
use crate::configured::configured;

configured!(Captcha {
    settings: CaptchaSettings,
    created: Captcha,
    path: "/captchas" / "captcha",
    operation_ids: "Captcha" / "Captchas",
    tag: "CAPTCHA profiles",
    nouns: "a" "CAPTCHA profile" / "CAPTCHA profiles",
    order: "by name",
    when_disabled: "no CAPTCHA is shown",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A CAPTCHA profile, without its secret key. `CaptchaSettings` explains the fields.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Captcha {
    /// `h-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub kind: String,
    pub effort: u32,
    pub site_key: String,
    pub min_score_percent: u8,
    pub service_url: String,
    pub proxy: String,
    pub ca_pem: String,
    /// A disabled profile asks for nothing.
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a CAPTCHA profile. Absent fields keep their value; a new profile needs `name`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CaptchaSettings {
    pub name: Option<String>,
    /// `built_in` (a proof of work; the default), `recaptcha_v2` or `recaptcha_v3`.
    pub kind: Option<String>,
    /// Built in: how many tries a proof takes on average. Default: 1,000.
    pub effort: Option<u32>,
    /// reCAPTCHA: the public key.
    pub site_key: Option<String>,
    /// reCAPTCHA v3: the lowest score that passes. Default: 50.
    pub min_score_percent: Option<u8>,
    /// reCAPTCHA: who serves the script and verifies answers. Default: `https://www.google.com`.
    pub service_url: Option<String>,
    /// reCAPTCHA: `[USER@]HOST:PORT` of an HTTP proxy for the nodes; empty for none.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// reCAPTCHA: the CAs that the nodes trust for the service; empty for the system's.
    pub ca_pem: Option<String>,
    /// reCAPTCHA: never shown. It must be sent again when `service_url` or `ca_pem` changes.
    pub secret_key: Option<Confidential>,
}
