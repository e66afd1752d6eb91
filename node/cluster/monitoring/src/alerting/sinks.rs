//! Turns stored receivers into sinks, and sends test alerts through them.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_adapters::gateways::Gateways;
use quorate_alerts::limits::ATTEMPT;
use quorate_alerts::{AlertSink, TEST_TEXT, Webhook, WebhookSecret};
use quorate_app::Replica;
use quorate_app::keys::secret_aad;
use quorate_app::nodes::{AlertSender, AlertTarget};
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
    pub gateways: Arc<Gateways>,
    pub replica: Arc<dyn Replica>,
    pub keys: Arc<KeyRing>,
}

impl Sinks {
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
        Webhook::to(str::from_utf8(&url).ok()?, secret, receiver.ca_pem.clone()).ok()
    }

    async fn test(&self, target: &AlertTarget) -> Result<(), Message> {
        let id = format!("{:032x}", u128::from_ne_bytes(quorate_member::random()));
        let to = match target {
            AlertTarget::Syslog(server) => return syslog::test(server, &self.keys, &self.node).await,
            AlertTarget::Mailbox(to) => to.clone(),
            AlertTarget::Receiver(receiver) => match self.webhook(receiver) {
                Some(webhook) => return webhook.test(&id, &self.node).await.map_err(|error| error.message()),
                None => mailbox(receiver).ok_or_else(msg::is_unreadable_here)?,
            },
        };
        let subject = format!("Quorate {}: test alert", self.node);
        let sent = self.mail(to).send(&id, subject, TEST_TEXT.to_owned()).await;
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
