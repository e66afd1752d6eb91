//! CAPTCHA profiles.

use quorate_address::url;
use quorate_api::{Captcha, CaptchaSettings, Confidential};
use quorate_app::{Draft, Edit};
use quorate_core::{CaptchaId, State};

use super::Served;
use super::read::{certificates, set, set_label, set_or_remove, shown_text, typed_proxy};
use crate::failure::Failure;
use crate::site::Site;

impl Served for Captcha {
    type Id = CaptchaId;

    fn initial(_: &State, _: &CaptchaSettings) -> quorate_core::CaptchaSettings {
        Default::default()
    }

    fn read(site: &Site, asked: CaptchaSettings, edit: &mut Edit<CaptchaId>) -> Result<(), Failure> {
        let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
        edit.draft.settings.proxy = site.administrator.configured.proxy_after(edit, proxy);
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set(&mut settings.effort, asked.effort);
        set(&mut settings.site_key, asked.site_key);
        set(&mut settings.min_score_percent, asked.min_score_percent);
        set(&mut settings.service_url, asked.service_url.as_deref().map(url::origin));
        set_or_remove(&mut settings.ca_pem, certificates(errors, "ca_pem", asked.ca_pem));
        set_label(errors, "kind", &mut settings.kind, asked.kind);
        let secret_key = asked.secret_key.as_ref().map_or("", Confidential::expose);
        site.administrator.configured.set_captcha_secret(edit, secret_key);
        Ok(())
    }

    fn shape(_: &Site, captcha: &quorate_core::Captcha) -> Result<Self, Failure> {
        Ok(Captcha {
            id: captcha.id.to_string(),
            name: captcha.name.to_string(),
            kind: captcha.kind.into_str().to_owned(),
            effort: captcha.effort,
            site_key: captcha.site_key.to_string(),
            min_score_percent: captcha.min_score_percent,
            service_url: captcha.service_url.to_string(),
            proxy: shown_text(&captcha.proxy).unwrap_or_default(),
            ca_pem: captcha.ca_pem.as_deref().unwrap_or_default().to_owned(),
            enabled: captcha.enabled,
            revision: captcha.revision.0,
        })
    }
}
