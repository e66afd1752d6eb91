//! CAPTCHA profiles: create, change, disable, enable, delete.

use std::sync::Arc;

use quorate_core::change::{Configure, Create, Delete, Disable, Enable};
use quorate_core::{Actor, Captcha, CaptchaId, CaptchaSettings, Change, Revision, Sealed};
use quorate_seal::Field;

use super::{AdminError, Administrator};
use crate::fields::Draft;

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
        self.find_captcha(&id.to_string())
    }

    /// Enables or disables a CAPTCHA profile.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn switch_captcha(
        &self,
        actor: Actor,
        id: CaptchaId,
        expected: Option<Revision>,
        enabled: bool,
    ) -> Result<Arc<Captcha>, AdminError> {
        let change = match enabled {
            true => Change::EnableCaptcha(Enable { id, expected }),
            false => Change::DisableCaptcha(Disable { id, expected }),
        };
        self.administer(actor, vec![change]).await?;
        self.find_captcha(&id.to_string())
    }

    /// Deletes a CAPTCHA profile that is not in use.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn delete_captcha(
        &self,
        actor: Actor,
        id: CaptchaId,
        expected: Option<Revision>,
    ) -> Result<(), AdminError> {
        let change = Change::DeleteCaptcha(Delete { id, expected });
        self.administer(actor, vec![change]).await.map(drop)
    }

    /// Finds a CAPTCHA profile by ID (`h-…`) or name.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn find_captcha(&self, text: &str) -> Result<Arc<Captcha>, AdminError> {
        let (state, id) = (self.state(), text.parse().ok());
        let found = state.captchas().find(|one| Some(one.id) == id || &*one.name == text);
        found.cloned().ok_or(AdminError::NotFound {
            what: "CAPTCHA profile",
        })
    }
}
