//! Syslog profiles, which receive the events of portals.

use quorate_api::{SyslogProfile, SyslogProfileSettings};
use quorate_app::{Draft, Edit};
use quorate_core::{State, SyslogProfileId, SyslogTransport};
use quorate_message::msg;

use super::Served;
use super::read::{certificates, set};
use crate::failure::Failure;
use crate::site::Site;

impl Served for SyslogProfile {
    type Id = SyslogProfileId;

    fn initial(_: &State, _: &SyslogProfileSettings) -> quorate_core::SyslogProfileSettings {
        Default::default()
    }

    fn read(_: &Site, asked: SyslogProfileSettings, edit: &mut Edit<SyslogProfileId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        if let Some(label) = asked.transport {
            match label.parse::<SyslogTransport>().ok() {
                Some(transport) => settings.transport = transport,
                None => errors.add("transport", msg::is_invalid(), msg::use_one_of("tls, tcp, udp")),
            }
        }
        let server = |text: String| quorate_address::url::server(&text, settings.transport.into_str());
        let address = asked.address.map(|text| server(text).to_ascii_lowercase());
        set(&mut settings.address, address);
        if settings.transport != SyslogTransport::Tls {
            settings.ca = Box::default();
        }
        set(&mut settings.ca, certificates(errors, "ca", asked.ca));
        Ok(())
    }

    fn shape(_: &Site, profile: &quorate_core::SyslogProfile) -> Result<Self, Failure> {
        Ok(SyslogProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            address: profile.address.to_string(),
            transport: profile.transport.into_str().to_owned(),
            ca: profile.ca.to_string(),
            enabled: profile.enabled,
            revision: profile.revision.0,
        })
    }
}
