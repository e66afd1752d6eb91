//! CAPTCHA profiles.

use quorate_api::Captcha;
use quorate_core::{CaptchaId, CaptchaKind, CaptchaSettings, ConfiguredKind};
use strum::IntoEnumIterator;

use crate::objects::connections::outbound_fields;
use crate::objects::{Hooks, Kind, Titles, change, unused};
use crate::prelude::*;

pub(super) static CAPTCHAS: Kind<Captcha> = Kind {
    stored: ConfiguredKind::Captcha,
    titles: Titles {
        list: t("CAPTCHA"),
        lead: t("A CAPTCHA slows down bots that guess names and passwords. Use it for portals, resets or the console."),
        add: t("Add a CAPTCHA profile"),
        created: t("CAPTCHA profile created"),
        changed: t("CAPTCHA profile changed"),
        disabled: t("CAPTCHA profile disabled"),
        enabled: t("CAPTCHA profile enabled"),
        deleted: t("CAPTCHA profile deleted"),
    },
    columns: &[(t("Kind"), |_, captcha| {
        Text::list(kinds().filter(|kind| kind.0 == captcha.kind).map(|kind| kind.1))
    })],
    fields,
    hooks: Hooks {
        overview: |visit, captcha| Box::pin(async { overview(visit, captcha) }),
        ..Hooks::NONE
    },
};

fn overview(visit: &Visit, captcha: &Captcha) -> Result<Html, Refused> {
    let places = [
        (t("Portals"), "/portals"),
        (t("Password reset"), "/reset-profiles"),
        (t("Console"), "/access/console"),
    ];
    unused::notice::<CaptchaId>(visit, &captcha.id, &places)
}

/// The choice of a profile by its name, for other settings.
pub(crate) fn field(visit: &Visit) -> Field {
    let state = visit.state();
    let profiles = state.captchas().map(|one| (&*one.name, one.name.to_string().text()));
    let field = Field::choice("captcha", t("CAPTCHA"), profiles);
    field.or_none(t("No CAPTCHA")).if_empty("")
}

fn kinds() -> impl Iterator<Item = (&'static str, Text)> {
    CaptchaKind::iter().map(|kind| {
        let name = match kind {
            CaptchaKind::BuiltIn => t("Built-in proof of work (no puzzle)"),
            CaptchaKind::RecaptchaV2 => "reCAPTCHA v2".text(),
            CaptchaKind::RecaptchaV3 => "reCAPTCHA v3".text(),
        };
        (kind.into_str(), name)
    })
}

fn fields(_: &Visit, _: Option<&Captcha>) -> Vec<Field> {
    let default = CaptchaSettings::default();
    let warning = t("Google’s script will run on the page where users enter their password.");
    let mut recaptcha = vec![
        Field::part(Notice::warning(warning)),
        Field::line("site_key", t("Site key")),
        Field::secret("secret_key", t("Secret key")).hint(change::kept_secret()),
        Field::number("min_score_percent", t("Minimum score in percent")).initially(default.min_score_percent),
        Field::line("service_url", t("Service URL")).initially(&*default.service_url),
    ];
    recaptcha.extend(outbound_fields());
    vec![
        Field::line("name", t("Name")).required(),
        Field::choice("kind", t("Kind"), kinds()).initially(default.kind.into_str()),
        Field::number("effort", t("Difficulty"))
            .initially(default.effort)
            .hint(t(
                "The number of attempts that a proof of work takes. It runs in the browser while the user types.",
            )),
        Field::folded("reCAPTCHA".text(), recaptcha),
    ]
}
