//! CAPTCHA profiles: create, change, disable, enable, delete.

use std::sync::Arc;

use quorate_core::change::{Configure, Create, Delete, Disable, Enable};
use quorate_core::{Actor, Captcha, CaptchaId, CaptchaSettings, Change, Revision, Sealed, State};
use quorate_seal::Field;

use super::{AdminError, Administrator};
use crate::{Administered, Draft};

impl Administrator {
    /// Creates a CAPTCHA profile, or changes the `former` one. An empty `secret_key` keeps the stored one.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn save_captcha(
        &self,
        actor: Actor,
        former: Option<(&Captcha, Revision)>,
        mut draft: Draft<CaptchaSettings>,
        secret_key: &str,
    ) -> Result<Arc<Captcha>, AdminError> {
        let id = former.map_or_else(|| CaptchaId(self.random_id()), |(former, _)| former.id);
        let recipient = |of: &CaptchaSettings| (of.service_url.clone(), of.ca_pem.clone());
        if !secret_key.is_empty() {
            draft.settings.secret_key = self.seal(Field::CaptchaSecret, id.0, secret_key.as_bytes());
        } else if former.is_some_and(|(former, _)| recipient(&former.settings) != recipient(&draft.settings)) {
            // Or whoever does not know the key could have it sent to a server of their own.
            draft.settings.secret_key = Sealed::default();
        }
        let settings = draft.check(&self.state())?;
        let change = match former.map(|(_, revision)| revision) {
            None => Change::CreateCaptcha(Create { id, settings }),
            expected => Change::ChangeCaptcha(Configure { id, expected, settings }),
        };
        self.administer(actor, vec![change]).await?;
        self.read_record(id)
    }

    /// Finds a CAPTCHA profile by ID (`h-…`) or name.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn find_captcha(&self, text: &str) -> Result<Arc<Captcha>, AdminError> {
        self.find_record(text)
    }
}

impl Administered for CaptchaId {
    type Settings = CaptchaSettings;

    const WHAT: &'static str = "CAPTCHA profile";
    const ID: fn(u64) -> Self = Self;
    const CREATE: fn(Create<Self, Self::Settings>) -> Change = Change::CreateCaptcha;
    const CONFIGURE: fn(Configure<Self, Self::Settings>) -> Change = Change::ChangeCaptcha;
    const DISABLE: fn(Disable<Self>) -> Change = Change::DisableCaptcha;
    const ENABLE: fn(Enable<Self>) -> Change = Change::EnableCaptcha;
    const DELETE: fn(Delete<Self>) -> Change = Change::DeleteCaptcha;

    fn all(state: &State) -> impl Iterator<Item = &Arc<Captcha>> {
        let mut all = Vec::from_iter(state.captchas());
        all.sort_by_key(|captcha| &captcha.name);
        all.into_iter()
    }
}
