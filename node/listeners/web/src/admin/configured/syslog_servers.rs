//! Syslog servers, which receive the whole audit log.

use quorate_alerts::syslog::Facility;
use quorate_api::{Confidential, Examination, Nothing, SyslogServer, SyslogServerSettings};
use quorate_app::nodes::AlertTarget;
use quorate_app::{Draft, Edit};
use quorate_core::{State, SyslogServerId, SyslogTransport};
use quorate_message::msg;
use quorate_outbound::{Identity, is_server_name};

use super::Served;
use super::read::{certificates, dns_name, label, set, set_label, set_or_remove, shown_text};
use crate::admin::examination;
use crate::call::{Answer, Call, Reply};
use crate::{failure::Failure, site::Site};

impl Served for SyslogServer {
    type Id = SyslogServerId;

    fn initial(_: &State, _: &SyslogServerSettings) -> quorate_core::SyslogServerSettings {
        Default::default()
    }

    fn read(site: &Site, asked: SyslogServerSettings, edit: &mut Edit<SyslogServerId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set_label(errors, "transport", &mut settings.transport, asked.transport);
        if let Some(typed) = asked.address {
            settings.address = quorate_address::url::server(&typed, settings.transport.into_str())
                .to_ascii_lowercase()
                .into();
        }
        if let Some(typed) = asked.facility {
            let facility = (!typed.is_empty()).then(|| label::<Facility>(errors, "facility", &typed));
            settings.facility = facility.flatten().map(|it| it.into_str().into());
        }
        if settings.transport != SyslogTransport::Tls {
            (settings.ca, settings.server_name, settings.certificate_pem) = Default::default();
        }
        set(&mut settings.ca, certificates(errors, "ca", asked.ca));
        set_or_remove(&mut settings.server_name, asked.server_name.as_deref().map(dns_name));
        if !settings.server_name.as_deref().is_none_or(is_server_name) {
            errors.add("server_name", msg::is_invalid(), None);
        }
        set_or_remove(
            &mut settings.certificate_pem,
            certificates(errors, "certificate_pem", asked.certificate_pem),
        );
        read_key(site, asked.key_pem.as_ref().map(Confidential::expose), edit);
        Ok(())
    }

    fn shape(_: &Site, server: &quorate_core::SyslogServer) -> Result<Self, Failure> {
        Ok(SyslogServer {
            id: server.id.to_string(),
            name: server.name.to_string(),
            address: server.address.to_string(),
            transport: server.transport.into_str().to_owned(),
            facility: shown_text(&server.facility).unwrap_or_default(),
            ca: server.ca.to_string(),
            server_name: shown_text(&server.server_name).unwrap_or_default(),
            certificate_pem: shown_text(&server.certificate_pem).unwrap_or_default(),
            enabled: server.enabled,
            revision: server.revision.0,
        })
    }
}

/// The key must match the client certificate, and is removed with it.
fn read_key(site: &Site, asked: Option<&str>, edit: &mut Edit<SyslogServerId>) {
    let removal = edit.draft.settings.certificate_pem.is_none().then_some("");
    let key = site.administrator.configured.set_syslog_key(edit, asked.or(removal));
    let Draft { settings, errors } = &mut edit.draft;
    match (&settings.certificate_pem, key) {
        (None, None) => {}
        (None, Some(_)) => errors.add("certificate_pem", msg::is_missing(), None),
        (Some(_), None) => errors.add("key_pem", msg::is_missing(), None),
        (Some(chain), Some(key)) => {
            if let Err(why) = Identity::from_pem(chain.as_bytes(), &key) {
                errors.add("key_pem", why.message(), None);
            }
        }
    }
}

pub(crate) async fn test(call: Call<Nothing>) -> Answer<Examination> {
    let target = AlertTarget::Syslog(call.object::<SyslogServerId>()?);
    Ok(Reply::plain(examination(vec![
        call.site.nodes.test_alert(target).await,
    ])))
}
