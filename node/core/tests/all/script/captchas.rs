//! CAPTCHA profiles and tickets in scripts.

use quorate_core::{
    CaptchaId, CaptchaKind, CaptchaSettings, Change, Command, Revision,
    change::{Configure, Create, Delete, Disable, Enable},
    command::SpendTicket,
};

use super::{
    World,
    words::{Words, duration_ms, fingerprint, id, sealed},
};

/// `create-captcha NAME [effort=N] [site=KEY] [secret=KEY] [url=…]`, and `change-…`, `disable-…`, …
pub fn change(words: &Words, expected: Option<Revision>) -> Change {
    let id = CaptchaId(id(&words.plain[1]));
    let settings = CaptchaSettings {
        name: words.plain[1].as_str().into(),
        kind: words
            .key("site")
            .map_or(CaptchaKind::BuiltIn, |_| CaptchaKind::RecaptchaV3),
        effort: words.number("effort", 1_000) as u32,
        site_key: words.or("site", "").into(),
        secret_key: words.key("secret").map(sealed).unwrap_or_default(),
        service_url: words.or("url", "https://captcha.test").into(),
        ..CaptchaSettings::default()
    };
    match words.plain[0].as_str() {
        "create-captcha" => Change::CreateCaptcha(Create { id, settings }),
        "change-captcha" => Change::ChangeCaptcha(Configure { id, expected, settings }),
        "disable-captcha" => Change::DisableCaptcha(Disable { id, expected }),
        "enable-captcha" => Change::EnableCaptcha(Enable { id, expected }),
        "delete-captcha" => Change::DeleteCaptcha(Delete { id, expected }),
        other => panic!("no such change in golden scripts: {other}"),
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
