//! CAPTCHA profiles.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::{
        Object,
        values::{Values, flag, number, secret, text},
    },
    limits,
    stored::{
        configured::{Behavior, Record, Referrers, Secrets, Settings},
        permissions::Permission,
        proxy::HttpProxy,
        records::host_of,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::Field,
    },
};

identifier!(
    /// A CAPTCHA profile.
    CaptchaId,
    "h-"
);

/// A CAPTCHA profile: what a browser has to pass before a public form is processed. A disabled one asks for nothing.
pub type Captcha = Record<CaptchaId, CaptchaSettings>;

/// What administrators choose about a CAPTCHA profile. All that follows `effort` is for reCAPTCHA.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CaptchaSettings {
    /// Unique among CAPTCHA profiles.
    #[n(0)]
    pub name: Box<str>,
    /// What verifies the browser.
    #[n(1)]
    pub kind: CaptchaKind,
    /// How many tries a proof of work takes on average.
    #[n(2)]
    pub effort: u32,
    /// The public half of the key pair.
    #[n(3)]
    pub site_key: Box<str>,
    /// The secret half; empty if there is none.
    #[n(4)]
    pub secret_key: Sealed,
    /// The lowest score of version 3 that passes.
    #[n(5)]
    pub min_score_percent: u8,
    /// The origin that serves the script and verifies its answers.
    #[n(6)]
    pub service_url: Box<str>,
    /// The HTTP proxy through which nodes reach it.
    #[n(7)]
    pub proxy: Option<HttpProxy>,
    /// The CAs that nodes trust for it, instead of the system's.
    #[n(8)]
    pub ca_pem: Option<Box<str>>,
}

/// The kinds of CAPTCHA.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CaptchaKind {
    /// A proof of work, which the cluster checks itself.
    #[n(0)]
    BuiltIn,
    /// Google's box to tick.
    #[n(1)]
    #[strum(serialize = "recaptcha_v2")]
    RecaptchaV2,
    /// Google's score.
    #[n(2)]
    #[strum(serialize = "recaptcha_v3")]
    RecaptchaV3,
}

impl Default for CaptchaSettings {
    fn default() -> Self {
        CaptchaSettings {
            name: Box::default(),
            kind: CaptchaKind::BuiltIn,
            effort: 1_000,
            site_key: Box::default(),
            secret_key: Sealed::default(),
            min_score_percent: 50,
            service_url: "https://www.google.com".into(),
            proxy: None,
            ca_pem: None,
        }
    }
}

impl Settings for CaptchaSettings {
    const WHAT: &'static str = "CAPTCHA profile";
    const PERMISSION: Permission = Permission::ManagePolicy;

    fn name(&self) -> &str {
        &self.name
    }

    fn proxy(&self) -> Option<&HttpProxy> {
        self.proxy.as_ref()
    }

    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        self.proxy.as_mut()
    }

    fn check(&self, _: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<CaptchaId>(&self.name);
        found.within(at("effort"), self.effort, limits::CAPTCHA_EFFORT, msg::use_range);
        found.within(at("min_score_percent"), self.min_score_percent, 1..=100, msg::use_range);
        found.label(at("site_key"), &self.site_key);
        for (name, bytes) in [
            ("site_key", self.site_key.len()),
            ("secret_key", self.secret_key.0.len()),
        ] {
            if bytes == 0 && self.kind != CaptchaKind::BuiltIn {
                found.add(at(name), msg::is_empty(), None);
            }
        }
        if self.secret_key.0.len() > limits::SEALED_BYTES {
            found.add(at("secret_key"), msg::is_too_long(), None);
        }
        if host_of(&self.service_url).is_none() {
            found.add(at("service_url"), msg::is_invalid(), msg::use_origin());
        }
        found.outbound(self.proxy.as_ref(), self.ca_pem.as_deref());
        found
    }
}

impl Behavior for CaptchaId {
    /// More than there are forms to protect.
    const MAX_COUNT: usize = 100;
    const LEVEL: Level = Level::SECOND;
    /// A disabled profile asks for nothing, so disabling it allows more logins.
    const DISABLING_RESTRICTS: bool = false;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.secret_key],
        write: |settings| vec![&mut settings.secret_key],
    });

    fn audit_values(captcha: &Captcha, _: &State, values: &mut Values) {
        let CaptchaSettings {
            name,
            kind,
            effort,
            site_key,
            secret_key,
            min_score_percent,
            service_url,
            proxy,
            ca_pem,
        } = &captcha.settings;
        values.put("name", text(name));
        values.put("enabled", flag(captcha.enabled));
        values.put("kind", text(kind.into_str()));
        if *kind == CaptchaKind::BuiltIn {
            return values.put("effort", number(*effort));
        }
        values.put("site_key", text(site_key));
        values.put("secret_key", secret(secret_key));
        values.put("min_score_percent", number(*min_score_percent));
        values.put("service_url", text(service_url));
        values.proxy("", proxy.as_ref());
        // Too long for a record, which only says that it has changed.
        let pem = ca_pem.as_ref().map(|pem| Sealed::from(pem.as_bytes().to_vec()));
        values.put("ca_pem", pem.as_ref().and_then(secret));
    }

    fn other_referrers(self, state: &State) -> Referrers<'_> {
        let is_at_console = state.console().captcha == Some(self);
        Box::new(is_at_console.then_some(Object::Policy).into_iter())
    }
}

impl Violations {
    /// The CAPTCHA profile that other settings refer to.
    pub(crate) fn captcha(&mut self, captcha: Option<CaptchaId>, state: &State) {
        if captcha.is_some_and(|id| state.captcha(id).is_none()) {
            self.add(Field::Settings.named("captcha"), msg::does_not_exist(), None);
        }
    }
}

impl Values {
    pub(crate) fn captcha_in_use(&mut self, state: &State, id: Option<CaptchaId>) {
        self.put("captcha", id.and_then(|id| text(&state.captcha(id)?.name)));
    }
}
