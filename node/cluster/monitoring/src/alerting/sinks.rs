//! Turns stored receivers into sinks, and sends test alerts through them.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_adapters::gateways::Gateways;
use quorate_adapters::proxy::open_proxy;
use quorate_alerts::limits::ATTEMPT;
use quorate_alerts::{AlertSink, TEST_HELP, TEST_TEXT, Webhook, WebhookSecret};
use quorate_app::Replica;
use quorate_app::nodes::{AlertSender, AlertTarget};
use quorate_app::secret_aad;
use quorate_core::{AlertReceiver, Sealed};
use quorate_delivery::MailAddress;
use quorate_message::{Message, msg};
use quorate_seal::KeyRing;

use super::mail::Mail;
use crate::syslog;

/// What sending needs. All of it is on this node, so sending needs no quorum.
pub struct Sinks {
    /// This node's name.
    pub node: String,
    /// The URL of this node's own console, or empty if it is not known.
    pub own_console: String,
    pub gateways: Arc<Gateways>,
    pub replica: Arc<dyn Replica>,
    pub keys: Arc<KeyRing>,
}

impl Sinks {
    /// The start of links to the manual. Without a quorum, a load balancer at the cluster's address may serve nothing.
    pub(super) fn console_url(&self) -> String {
        match self.replica.state().console().urls.first() {
            Some(url) if self.replica.commit_status().has_quorum => url.to_string(),
            _ => self.own_console.clone(),
        }
    }

    pub(super) fn mail(&self, to: MailAddress) -> Mail {
        Mail {
            gateways: self.gateways.clone(),
            replica: self.replica.clone(),
            to,
            footer: "",
        }
    }

    /// `None` if this node cannot read the receiver's settings.
    pub(super) fn of(&self, receiver: &AlertReceiver) -> Option<Box<dyn AlertSink>> {
        Some(match mailbox(receiver) {
            Some(to) => Box::new(self.mail(to)),
            None => Box::new(self.webhook(receiver)?),
        })
    }

    fn webhook(&self, receiver: &AlertReceiver) -> Option<Webhook> {
        let aad = secret_aad(receiver.id);
        let open = |sealed: &Sealed| self.keys.open(aad, sealed.as_bytes()).ok();
        let url = open(&receiver.url.as_ref()?.sealed)?;
        let secret = match receiver.secret.as_bytes() {
            [] => None,
            _ => WebhookSecret::new(&open(&receiver.secret)?),
        };
        let proxy = open_proxy(&self.keys, receiver.proxy.as_ref());
        Webhook::to(str::from_utf8(&url).ok()?, secret, receiver.ca_pem.clone(), proxy).ok()
    }

    async fn test(&self, target: &AlertTarget) -> Result<(), Message> {
        let id = format!("{:032x}", u128::from_ne_bytes(quorate_member::random()));
        let manual = self.console_url() + &TEST_HELP.path();
        let to = match target {
            AlertTarget::Syslog(server) => return syslog::test(server, &self.keys, &self.node).await,
            AlertTarget::Mailbox(to) => to.clone(),
            AlertTarget::Receiver(receiver) => match self.webhook(receiver) {
                Some(webhook) => {
                    return webhook
                        .test(&id, &self.node, &manual)
                        .await
                        .map_err(|error| error.message());
                }
                None => mailbox(receiver).ok_or_else(msg::is_unreadable_here)?,
            },
        };
        let subject = format!("Quorate {}: test alert", self.node);
        let text = format!("{TEST_TEXT}\n\nManual: {manual}\n");
        let sent = self.mail(to).send(&id, subject, text).await;
        sent.map_err(|error| error.message())
    }
}

#[async_trait]
impl AlertSender for Sinks {
    async fn send_test(&self, target: &AlertTarget) -> Result<(), Message> {
        let sent = tokio::time::timeout(ATTEMPT, self.test(target)).await;
        sent.unwrap_or_else(|_| Err(msg::server_silent(ATTEMPT.as_secs())))
    }
}

fn mailbox(receiver: &AlertReceiver) -> Option<MailAddress> {
    MailAddress::parse(receiver.email.as_deref()?).ok()
}
