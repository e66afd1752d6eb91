//! CAPTCHA profiles.

use std::sync::Arc;

use crate::{ids::CaptchaId, records::Captcha, state::State};

impl State {
    /// A CAPTCHA profile.
    pub fn captcha(&self, id: CaptchaId) -> Option<&Arc<Captcha>> {
        self.captchas.get(&id)
    }

    /// All CAPTCHA profiles, by ID.
    pub fn captchas(&self) -> impl Iterator<Item = &Arc<Captcha>> {
        self.captchas.values()
    }

    pub(crate) fn put_captcha(&mut self, captcha: Captcha) {
        self.captchas.insert(captcha.id, Arc::new(captcha));
    }

    pub(crate) fn drop_captcha(&mut self, id: CaptchaId) {
        self.captchas.remove(&id);
    }
}
