//! Alert receivers.

use quorate_address::{MailAddress, trim_pasted};
use quorate_alerts::limits::{SECRET_MAX_BYTES, SECRET_MIN_BYTES};
use quorate_alerts::{Webhook, WebhookSecret};
use quorate_api::{AlertReceiver, AlertReceiverSettings, Confidential, Examination, Nothing};
use quorate_app::nodes::AlertTarget;
use quorate_app::{Draft, Edit};
use quorate_core::{AlertReceiverId, State};
use quorate_message::msg;

use super::Served;
use super::read::{certificates, set, set_or_remove, shown_text, typed_proxy};
use crate::admin::examination;
use crate::call::{Answer, Call, Reply};
use crate::{failure::Failure, site::Site};

impl Served for AlertReceiver {
    type Id = AlertReceiverId;

    fn initial(_: &State, _: &AlertReceiverSettings) -> quorate_core::AlertReceiverSettings {
        Default::default()
    }

    fn read(site: &Site, asked: AlertReceiverSettings, edit: &mut Edit<AlertReceiverId>) -> Result<(), Failure> {
        let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
        edit.draft.settings.proxy = site.administrator.configured.proxy_after(edit, proxy);
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set_or_remove(&mut settings.email, asked.email);
        match settings.email.as_deref().map(MailAddress::parse) {
            Some(Ok(address)) => settings.email = Some(address.as_str().into()),
            Some(Err(_)) => errors.add("email", msg::is_invalid(), msg::use_email_address()),
            None => {}
        }
        set_or_remove(&mut settings.ca_pem, certificates(errors, "ca_pem", asked.ca_pem));
        if let Some(url) = asked.url.as_ref().map(|url| trim_pasted(url.expose())) {
            if !url.is_empty() && Webhook::to(url, None, None, None).is_err() {
                edit.draft.errors.add("url", msg::is_invalid(), msg::use_web_url());
            }
            site.administrator.configured.set_webhook_url(edit, url);
        }
        if let Some(secret) = asked.secret.as_ref().map(Confidential::expose) {
            if !secret.is_empty() && WebhookSecret::new(secret.as_bytes()).is_none() {
                let hint = msg::use_range_bytes(SECRET_MIN_BYTES, SECRET_MAX_BYTES);
                edit.draft.errors.add("secret", msg::has_wrong_length(), hint);
            }
            site.administrator.configured.set_webhook_secret(edit, secret);
        }
        Ok(())
    }

    fn shape(_: &Site, receiver: &quorate_core::AlertReceiver) -> Result<Self, Failure> {
        Ok(AlertReceiver {
            id: receiver.id.to_string(),
            name: receiver.name.to_string(),
            email: shown_text(&receiver.email).unwrap_or_default(),
            url_host: receiver
                .url
                .as_ref()
                .map(|url| url.host.to_string())
                .unwrap_or_default(),
            proxy: shown_text(&receiver.proxy).unwrap_or_default(),
            has_secret: !receiver.secret.as_bytes().is_empty(),
            ca_pem: shown_text(&receiver.ca_pem).unwrap_or_default(),
            enabled: receiver.enabled,
            revision: receiver.revision.0,
        })
    }
}

pub(crate) async fn test(call: Call<Nothing>) -> Answer<Examination> {
    let target = AlertTarget::Receiver(call.object::<AlertReceiverId>()?);
    Ok(Reply::plain(examination(vec![
        call.site.nodes.test_alert(target).await,
    ])))
}
