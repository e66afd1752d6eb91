//! Upstream RADIUS servers.

use quorate_api::{Confidential, Upstream, UpstreamSettings};
use quorate_app::Edit;
use quorate_core::{State, UpstreamId};
use quorate_outbound::{authority, host_and_port};

use super::Served;
use super::read::{dns_name, set, set_or_remove, set_reference, shown_text};
use crate::{failure::Failure, site::Site};

/// RFC 2865, section 3.
const UDP_PORT: u16 = 1812;
/// RFC 6614, section 2.1.
const RADSEC_PORT: u16 = 2083;

impl Served for Upstream {
    type Id = UpstreamId;

    fn initial(_: &State, _: &UpstreamSettings) -> quorate_core::UpstreamSettings {
        Default::default()
    }

    fn read(site: &Site, asked: UpstreamSettings, edit: &mut Edit<UpstreamId>) -> Result<(), Failure> {
        let settings = &mut edit.draft.settings;
        set(&mut settings.name, asked.name);
        set_reference(site, &mut settings.radsec_profile, asked.radsec_profile);
        set_or_remove(&mut settings.radsec_name, asked.radsec_name.as_deref().map(dns_name));
        let port = settings.radsec_profile.map_or(UDP_PORT, |_| RADSEC_PORT);
        set(&mut settings.servers, entries(asked.servers, |it| server(it, port)));
        set(
            &mut settings.realms,
            entries(asked.realms, |it| dns_name(it.trim_start_matches('@'))),
        );
        set(
            &mut settings.allowed_attributes,
            entries(asked.allowed_attributes, str::to_owned),
        );
        set(&mut settings.timeout_ms, asked.timeout_ms);
        set(&mut settings.strips_realm, asked.strip_realm);
        set(&mut settings.checks_super_admins, asked.check_super_admins);
        set(
            &mut settings.require_message_authenticator,
            asked.require_message_authenticator,
        );
        let secret = asked.secret.as_ref().map_or("", Confidential::expose);
        site.administrator.configured.set_upstream_secret(edit, secret);
        Ok(())
    }

    fn shape(site: &Site, upstream: &quorate_core::Upstream) -> Result<Self, Failure> {
        let state = site.replica.state();
        let profile = upstream.radsec_profile.and_then(|id| state.tls_profile(id));
        let texts = |list: &[Box<str>]| Vec::from_iter(list.iter().map(ToString::to_string));
        Ok(Upstream {
            id: upstream.id.to_string(),
            name: upstream.name.to_string(),
            servers: texts(&upstream.servers),
            radsec_profile: profile.map(|it| it.name.to_string()).unwrap_or_default(),
            radsec_name: shown_text(&upstream.radsec_name).unwrap_or_default(),
            timeout_ms: upstream.timeout_ms,
            realms: texts(&upstream.realms),
            strip_realm: upstream.strips_realm,
            check_super_admins: upstream.checks_super_admins,
            allowed_attributes: texts(&upstream.allowed_attributes),
            require_message_authenticator: upstream.require_message_authenticator,
            enabled: upstream.enabled,
            revision: upstream.revision.0,
        })
    }
}

/// A list as it is stored.
fn entries(asked: Option<Vec<String>>, read: impl Fn(&str) -> String) -> Option<Box<[Box<str>]>> {
    let texts = asked?;
    let entries = texts.iter().filter(|entry| !entry.trim().is_empty());
    Some(entries.map(|entry| read(entry).into()).collect())
}

/// An invalid server stays as it was typed, so that the check of the settings reports it.
fn server(typed: &str, default_port: u16) -> String {
    match host_and_port(typed) {
        Some((host, port)) => authority(&dns_name(host), port.unwrap_or(default_port)),
        None => typed.to_owned(),
    }
}
