//! The secret keys of CAPTCHA profiles.

use quorate_core::{CaptchaId, CaptchaKind, CaptchaSettings, Sealed};

use super::{ConfiguredObjects, Edit};
use crate::ports::{Destination, RedirectedSecret};

impl ConfiguredObjects {
    /// Seals the secret key of a profile. An empty one keeps the stored key, unless its destination has changed.
    pub fn set_captcha_secret(&self, edit: &mut Edit<CaptchaId>, secret_key: &str) {
        let redirected = edit.previous().and_then(|previous| {
            let (previous, next) = (destination(&previous.settings), destination(&edit.draft.settings));
            RedirectedSecret::find("secret_key", &previous, &next)
        });
        let draft = &mut edit.draft;
        if !secret_key.is_empty() {
            draft.settings.secret_key = self.seal(edit.id, secret_key.as_bytes());
        } else if let Some(redirected) = redirected {
            // Only super admins change profiles, and this applies to them at every level.
            draft.settings.secret_key = Sealed::default();
            if draft.settings.kind != CaptchaKind::BuiltIn {
                draft.errors.extend(vec![redirected.error()]);
            }
        }
    }
}

/// The proxy is not part of it: it only tunnels a TLS connection that is verified with these CAs.
fn destination(settings: &CaptchaSettings) -> Destination {
    Destination::new([
        ("service_url", &*settings.service_url),
        ("ca_pem", settings.ca_pem.as_deref().unwrap_or_default()),
    ])
}
