//! Syslog profiles, which receive the events of portals.

use quorate_api::{SyslogProfile, SyslogProfileSettings};
use quorate_app::{Draft, Edit, FieldErrors};
use quorate_core::{State, SyslogProfileId, SyslogTransport};
use quorate_message::msg;
use rustls::RootCertStore;
use rustls::pki_types::{CertificateDer, pem::PemObject};

use super::Served;
use super::read::set;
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
        set(&mut settings.ca, asked.ca);
        check_certificates(errors, "ca", &settings.ca);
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

/// The text is stored unsealed and shown, so a key that came along by mistake is refused.
pub(super) fn check_certificates(errors: &mut FieldErrors, field: &str, pem: &str) {
    let found = CertificateDer::pem_slice_iter(pem.as_bytes()).map_while(Result::ok);
    let (usable, _) = RootCertStore::empty().add_parsable_certificates(found);
    if !pem.is_empty() && (usable == 0 || usable != pem.matches("-----BEGIN").count()) {
        errors.add(field, msg::is_invalid(), msg::provide_pem_certificates());
    }
}
