//! Signing keys.

use quorate_api::{SigningKey, SigningKeySettings};
use quorate_app::federation::{IdentityProvider, limits::CERTIFICATE_DAYS};
use quorate_app::{Draft, Edit};
use quorate_core::{KeyPurpose, SigningAlgorithm, SigningKeyId, State};
use quorate_message::msg;
use quorate_signing::pem;

use super::Served;
use super::read::{set, set_label};
use crate::{failure::Failure, site::Site};

impl Served for SigningKey {
    type Id = SigningKeyId;

    fn initial(_: &State, _: &SigningKeySettings) -> quorate_core::SigningKeySettings {
        quorate_core::SigningKeySettings::new(KeyPurpose::Oidc, SigningAlgorithm::Rs256)
    }

    async fn prepare(
        site: &Site,
        asked: &mut SigningKeySettings,
        edit: &mut Edit<SigningKeyId>,
    ) -> Result<(), Failure> {
        if !edit.is_new() {
            return Ok(());
        }
        let Draft { settings, errors } = &mut edit.draft;
        set_label(errors, "purpose", &mut settings.purpose, asked.purpose.take());
        set_label(errors, "algorithm", &mut settings.algorithm, asked.algorithm.take());
        match asked.valid_days.take().unwrap_or(CERTIFICATE_DAYS) {
            days @ 1..=CERTIFICATE_DAYS => Ok(site.identity_provider.generate_key(edit, days).await?),
            _ => Err(Failure::field(
                "valid_days",
                msg::must_be_in_range(1, CERTIFICATE_DAYS),
                None,
            )),
        }
    }

    fn read(_: &Site, asked: SigningKeySettings, edit: &mut Edit<SigningKeyId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set(&mut settings.active_from_ms, asked.active_from_ms);
        for (name, is_set) in [
            ("purpose", asked.purpose.is_some()),
            ("algorithm", asked.algorithm.is_some()),
            ("valid_days", asked.valid_days.is_some()),
        ] {
            if is_set {
                errors.add(name, msg::cannot_be_changed(), msg::omit_field());
            }
        }
        if let Some(text) = asked.certificate_pem {
            IdentityProvider::certify_key(edit, &text);
        }
        Ok(())
    }

    fn shape(site: &Site, key: &quorate_core::SigningKey) -> Result<Self, Failure> {
        let state = site.replica.state();
        Ok(SigningKey {
            id: key.id.to_string(),
            name: key.name.to_string(),
            purpose: key.purpose.into_str().to_owned(),
            algorithm: key.algorithm.into_str().to_owned(),
            certificate_pem: pem("CERTIFICATE", &key.certificate.0),
            fingerprint: key.certificate.to_string(),
            request_pem: pem("CERTIFICATE REQUEST", &key.request.0),
            expires_ms: key.expires_ms,
            active_from_ms: key.active_from_ms,
            active: state
                .active_key(key.purpose, key.algorithm, site.clock.now_ms())
                .is_some_and(|it| it.id == key.id),
            enabled: key.enabled,
            revision: key.revision.0,
        })
    }
}
