//! Alert receivers: mailboxes and webhooks.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, hidden, list, secret, text},
    limits,
    stored::{
        configured::{Behavior, Record, SealedUrl, Secrets, Settings},
        permissions::Permission,
        proxy::HttpProxy,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::{Level, LevelRule},
        outcome::Field,
    },
};

identifier!(
    /// An alert receiver.
    AlertReceiverId,
    "receiver-"
);

/// A mailbox or a webhook that gets all alerts. Nothing is sent to a disabled one.
pub type AlertReceiver = Record<AlertReceiverId, AlertReceiverSettings>;

/// What administrators choose about a receiver. It has either `email` or `url`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct AlertReceiverSettings {
    /// Unique among receivers.
    #[n(0)]
    pub name: Box<str>,
    /// The address of a mailbox.
    #[n(1)]
    pub email: Option<Box<str>>,
    /// The URL of a webhook. It is sealed, because chat services put a secret into its path.
    #[n(2)]
    pub url: Option<SealedUrl>,
    /// The key that signs a webhook's requests; empty if they are not signed.
    #[n(3)]
    pub secret: Sealed,
    /// The CAs that nodes trust for a webhook, instead of the system's.
    #[n(4)]
    pub ca_pem: Option<Box<str>>,
    /// The proxy through which nodes reach a webhook.
    #[n(5)]
    pub proxy: Option<HttpProxy>,
}

impl Settings for AlertReceiverSettings {
    const WHAT: &'static str = "alert receiver";
    const PERMISSION: Permission = Permission::ManageCluster;

    fn name(&self) -> &str {
        &self.name
    }

    fn proxy(&self) -> Option<&HttpProxy> {
        self.proxy.as_ref()
    }

    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        self.proxy.as_mut()
    }

    fn required_level(&self) -> Level {
        match self.proxy {
            Some(_) => LevelRule::WebhookProxy.level(),
            None => Level::FIRST,
        }
    }

    fn check(&self, _: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<AlertReceiverId>(&self.name);
        let is_webhook = self.url.is_some() || self.ca_pem.is_some() || !self.secret.0.is_empty();
        match &self.email {
            Some(_) if is_webhook || self.proxy.is_some() => {
                found.add(at("email"), msg::is_not_for_webhooks(), msg::enter_email_or_url())
            }
            None if self.url.is_none() => found.add(at("email"), msg::is_empty(), msg::enter_email_or_url()),
            _ => {}
        }
        if self
            .url
            .as_ref()
            .is_some_and(|url| url.sealed.0.len() > limits::WEBHOOK_URL_BYTES)
        {
            found.add(at("url"), msg::is_too_long(), None);
        }
        found.outbound(self.proxy.as_ref(), self.ca_pem.as_deref());
        found
    }
}

impl Behavior for AlertReceiverId {
    /// Every node keeps a queue for each.
    const MAX_COUNT: usize = 32;
    const LEVEL: Level = Level::THIRD;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |it| it.url.iter().map(|url| &url.sealed).chain([&it.secret]).collect(),
        write: |it| {
            it.url
                .iter_mut()
                .map(|url| &mut url.sealed)
                .chain([&mut it.secret])
                .collect()
        },
    });

    fn audit_values(receiver: &AlertReceiver, _: &State, values: &mut Values) {
        let AlertReceiverSettings {
            name,
            email,
            url,
            secret: key,
            ca_pem,
            proxy,
        } = &receiver.settings;
        values.put("name", text(name));
        values.put("enabled", flag(receiver.enabled));
        values.put("email", list(email));
        values.put("url_host", url.as_ref().and_then(|url| text(&url.host)));
        values.put("url", url.as_ref().and_then(|url| secret(&url.sealed)));
        values.put("secret", secret(key));
        values.proxy("", proxy.as_ref());
        values.put("ca_pem", ca_pem.as_deref().and_then(hidden));
    }
}
