//! CAPTCHA profiles and tickets in scripts.

use quorate_core::{CaptchaKind, CaptchaSettings, Command, command::SpendTicket};

use super::{
    World,
    words::{Words, duration_ms, fingerprint, id, sealed},
};

/// `[effort=N] [site=KEY] [secret=KEY] [url=URL]`.
pub fn settings(words: &Words, name: &str) -> CaptchaSettings {
    CaptchaSettings {
        name: name.into(),
        kind: words
            .key("site")
            .map_or(CaptchaKind::BuiltIn, |_| CaptchaKind::RecaptchaV3),
        effort: words.number("effort", 1_000) as u32,
        site_key: words.or("site", "").into(),
        secret_key: words.key("secret").map(sealed).unwrap_or_default(),
        service_url: words.or("url", "https://captcha.test").into(),
        ..CaptchaSettings::default()
    }
}

impl World {
    /// `ticket NAME REQUEST LEFT`.
    pub fn ticket(&mut self, words: &Words) {
        self.apply_and_say(&Command::SpendTicket(SpendTicket {
            ticket: fingerprint(&words.plain[0]),
            request: id(&words.plain[1]),
            expires_ms: self.now_ms + duration_ms(&words.plain[2]),
        }));
    }
}
