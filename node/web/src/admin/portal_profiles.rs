//! The geographic and syslog profiles of portals.

use quorate_api::{GeoProfile, GeoProfileSettings, SyslogProfile, SyslogProfileSettings};
use quorate_app::Draft;
use quorate_core::{Area, GeoProfileId, State, SyslogProfileId, SyslogTransport};
use rustls::RootCertStore;
use rustls::pki_types::{CertificateDer, pem::PemObject};

use super::read::set;
use super::records::Shaped;
use crate::site::Site;

impl Shaped for GeoProfileId {
    type Asked = GeoProfileSettings;
    type Shown = GeoProfile;

    fn read(_: &Site, asked: GeoProfileSettings, draft: &mut Draft<Self::Settings>) {
        let Draft { settings, errors } = draft;
        let mut areas = |field: &str, texts: Vec<String>| {
            let mut areas = Vec::new();
            for (place, text) in texts.iter().enumerate() {
                match text.parse::<Area>() {
                    Ok(area) => areas.push(area),
                    Err(_) => errors.add(
                        format!("{field}[{place}]"),
                        "is not a country, region or network",
                        "write it like DE, GB, US-CA or 192.0.2.0/24",
                    ),
                }
            }
            areas
        };
        let is_new = settings.name.is_empty();
        set(&mut settings.name, asked.name);
        set(&mut settings.allow, asked.allow.map(|texts| areas("allow", texts)));
        set(&mut settings.deny, asked.deny.map(|texts| areas("deny", texts)));
        let usual = is_new.then_some(settings.allow.is_empty());
        set(&mut settings.allow_others, asked.allow_others.or(usual));
    }

    fn shape(_: &State, profile: &quorate_core::GeoProfile) -> GeoProfile {
        GeoProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            allow: profile.allow.iter().map(Area::to_string).collect(),
            deny: profile.deny.iter().map(Area::to_string).collect(),
            allow_others: profile.allow_others,
            enabled: profile.enabled,
            revision: profile.revision.0,
        }
    }
}

impl Shaped for SyslogProfileId {
    type Asked = SyslogProfileSettings;
    type Shown = SyslogProfile;

    fn read(_: &Site, asked: SyslogProfileSettings, draft: &mut Draft<Self::Settings>) {
        let Draft { settings, errors } = draft;
        set(&mut settings.name, asked.name);
        set(
            &mut settings.address,
            asked.address.map(|text| text.to_ascii_lowercase()),
        );
        if let Some(label) = asked.transport {
            match SyslogTransport::ALL.into_iter().find(|known| known.label() == label) {
                Some(transport) => settings.transport = transport,
                None => errors.add("transport", "is not valid", "tls, tcp, udp"),
            }
        }
        if settings.transport != SyslogTransport::Tls {
            settings.ca = Box::default();
        }
        set(&mut settings.ca, asked.ca);
        if !settings.ca.is_empty() && !are_certificates(&settings.ca) {
            errors.add("ca", "is not valid", "give certificates as PEM, and no key");
        }
    }

    fn shape(_: &State, profile: &quorate_core::SyslogProfile) -> SyslogProfile {
        SyslogProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            address: profile.address.to_string(),
            transport: profile.transport.label().to_owned(),
            ca: profile.ca.to_string(),
            enabled: profile.enabled,
            revision: profile.revision.0,
        }
    }
}

/// The text is stored unsealed and shown, so a key that came along by mistake is refused.
fn are_certificates(pem: &str) -> bool {
    let found = CertificateDer::pem_slice_iter(pem.as_bytes()).map_while(Result::ok);
    let (usable, _) = RootCertStore::empty().add_parsable_certificates(found);
    usable > 0 && usable == pem.matches("-----BEGIN").count()
}
