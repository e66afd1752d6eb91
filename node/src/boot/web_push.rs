//! Web Push (RFC 8030) with VAPID (RFC 8292). Messages are empty, so nothing needs encrypting.
//!
//! Redirects are not followed, and no response is shown to the user who chose the endpoint.

use std::error::Error;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use async_trait::async_trait;
use data_encoding::BASE64URL_NOPAD;
use hyper::body::Bytes;
use hyper::{Request, StatusCode, header};
use quorate_app::{Clock, Subscription, WebPush, Woken};
use quorate_core::limits::QUESTION_MS;
use quorate_outbound::{Authorities, read_pem};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use serde_json::json;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::https::Client;
use crate::config;

/// Connections to push services at a time: one that hangs must not use up the node's descriptors.
const AT_ONCE: usize = 256;

/// How long a message may take, waiting included. After that, the user has opened the app or given up.
const DEADLINE: Duration = Duration::from_secs(20);

/// How long a signature is valid, in seconds: half of what RFC 8292 allows, so that either clock may be off.
const SIGNED_S: u64 = 12 * 3600;

type Failure = Box<dyn Error + Send + Sync>;

/// The push services that this node may contact.
pub struct PushServices {
    settings: config::WebPush,
    clock: Arc<dyn Clock>,
    /// Made when it is first needed: a node whose users have no phones needs no authorities.
    client: OnceLock<Client>,
    places: Semaphore,
}

impl PushServices {
    /// `None` if the operator allows none.
    pub fn new(settings: &config::WebPush, clock: Arc<dyn Clock>) -> Option<Self> {
        (!settings.services.is_empty()).then(|| Self {
            settings: settings.clone(),
            clock,
            client: OnceLock::new(),
            places: Semaphore::new(AT_ONCE),
        })
    }

    async fn send(&self, subscription: &Subscription, portal: Option<&str>) -> Result<StatusCode, Failure> {
        let origin = self.settings.origin_of(&subscription.endpoint);
        let origin = origin.ok_or("its push service is not among web_push.services")?;
        let request = Request::post(&subscription.endpoint)
            .header(header::AUTHORIZATION, self.vapid(subscription, origin, portal)?)
            .header(header::CONTENT_LENGTH, 0)
            .header("ttl", QUESTION_MS / 1000)
            .header("urgency", "high")
            // A phone that was offline gets only the last message.
            .header("topic", "question")
            .body(Bytes::new())?;
        let _place = self.places.acquire().await?;
        let client = self.client()?;
        Ok(client.send(request).await?.status())
    }

    /// The header of RFC 8292, section 3.
    fn vapid(&self, subscription: &Subscription, origin: &str, portal: Option<&str>) -> Result<String, Failure> {
        let mut claims = json!({"aud": origin, "exp": self.clock.now_ms() / 1000 + SIGNED_S});
        let mail = self.settings.contact.as_ref().map(|it| format!("mailto:{it}"));
        if let Some(contact) = mail.as_deref().or(portal) {
            claims["sub"] = contact.into();
        }
        let parts = [json!({"typ": "JWT", "alg": "ES256"}), claims];
        let text = parts
            .map(|it| BASE64URL_NOPAD.encode(it.to_string().as_bytes()))
            .join(".");
        let signed = key_pair(subscription).and_then(|pair| pair.sign(&SystemRandom::new(), text.as_bytes()).ok());
        let signature = BASE64URL_NOPAD.encode(signed.ok_or("its key cannot sign")?.as_ref());
        let key = BASE64URL_NOPAD.encode(&subscription.public_key);
        Ok(format!("vapid t={text}.{signature}, k={key}"))
    }

    fn client(&self) -> Result<&Client, Failure> {
        if let Some(client) = self.client.get() {
            return Ok(client);
        }
        let authorities = match &self.settings.ca {
            Some(file) => Authorities::from_pem(&read_pem(file).map_err(|why| format!("web_push.ca: {why}"))?)?,
            None => Authorities::system()?,
        };
        Ok(self
            .client
            .get_or_init(|| Client::new(authorities, self.settings.proxy.clone())))
    }
}

#[async_trait]
impl WebPush for PushServices {
    fn serves(&self, subscription: &Subscription) -> bool {
        self.settings.origin_of(&subscription.endpoint).is_some() && key_pair(subscription).is_some()
    }

    async fn wake(&self, subscription: &Subscription, contact: Option<&str>) -> Woken {
        match timeout(DEADLINE, self.send(subscription, contact)).await {
            Ok(Ok(status)) if status.is_success() => Woken::Sent,
            Ok(Ok(StatusCode::NOT_FOUND | StatusCode::GONE)) => Woken::Gone,
            Ok(Ok(status)) => Woken::Failed(format!("its push service answered {status}")),
            Ok(Err(why)) => Woken::Failed(why.to_string()),
            Err(_) => Woken::Failed("its push service did not answer in time".into()),
        }
    }
}

fn key_pair(subscription: &Subscription) -> Option<EcdsaKeyPair> {
    let (private, public, random) = (
        &*subscription.private_key,
        &subscription.public_key,
        SystemRandom::new(),
    );
    EcdsaKeyPair::from_private_key_and_public_key(&ECDSA_P256_SHA256_FIXED_SIGNING, private, public, &random).ok()
}
