//! Portals.

use quorate_api::{Portal, PortalSettings};
use quorate_app::Edit;
use quorate_core::{CodeKind, CodeKinds, Level, PortalId, State, limits::DEFAULT_SSO_IDLE_MS};

use super::Served;
use super::read::{referenced, set, set_reference};
use crate::failure::Failure;
use crate::site::Site;

impl Served for Portal {
    type Id = PortalId;

    fn initial(state: &State, _: &PortalSettings) -> quorate_core::PortalSettings {
        quorate_core::PortalSettings {
            sso_idle_ms: (state.level() >= Level::THIRD).then_some(DEFAULT_SSO_IDLE_MS),
            ..Default::default()
        }
    }

    fn read(site: &Site, asked: PortalSettings, edit: &mut Edit<PortalId>) -> Result<(), Failure> {
        let settings = &mut edit.draft.settings;
        set(&mut settings.name, asked.name);
        set(&mut settings.url, asked.url);
        set(&mut settings.methods, asked.methods.as_deref().map(kinds));
        set(&mut settings.own_addresses, asked.own_addresses.as_deref().map(kinds));
        set_reference(site, &mut settings.geo_profile, asked.geo_profile);
        set_reference(site, &mut settings.syslog_profile, asked.syslog_profile);
        set_reference(site, &mut settings.captcha, asked.captcha);
        set(&mut settings.help, asked.help);
        let timeout = |ms: u64| (ms > 0).then_some(ms);
        set(&mut settings.sso_idle_ms, asked.sso_idle_ms.map(timeout));
        set(&mut settings.sso_absolute_ms, asked.sso_absolute_ms.map(timeout));
        let application = asked.application.map(|text| referenced(site, &text));
        site.administrator.configured.complete_portal(edit, application);
        Ok(())
    }

    fn shape(site: &Site, portal: &quorate_core::Portal) -> Result<Self, Failure> {
        let state = site.replica.state();
        let labels = |kinds: CodeKinds| kinds.iter().map(|kind| kind.into_str().to_owned()).collect();
        let client = state.client(portal.client);
        Ok(Portal {
            id: portal.id.to_string(),
            name: portal.name.to_string(),
            url: portal.url.to_string(),
            client: portal.client.to_string(),
            application: client.map(|client| client.application.to_string()).unwrap_or_default(),
            methods: labels(portal.methods),
            own_addresses: labels(portal.own_addresses),
            geo_profile: portal.geo_profile.map(|id| id.to_string()),
            syslog_profile: portal.syslog_profile.map(|id| id.to_string()),
            help: portal.help.to_string(),
            captcha: portal.captcha.and_then(|id| Some(state.captcha(id)?.name.to_string())),
            sso_idle_ms: portal.sso_idle_ms,
            sso_absolute_ms: portal.sso_absolute_ms,
            enabled: portal.enabled,
            revision: portal.revision.0,
        })
    }
}

/// An unknown label becomes a kind that no portal offers, and is reported together with those that it does.
fn kinds(labels: &[String]) -> CodeKinds {
    let kinds = labels.iter().map(|label| label.parse::<CodeKind>().ok());
    kinds.map(|kind| kind.unwrap_or(CodeKind::Registration)).collect()
}
