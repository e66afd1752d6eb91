//! Web Push (RFC 8030) with VAPID (RFC 8292). A message only wakes the app, and says nothing about the login.
//!
//! Redirects are not followed, and no response is shown to the user who chose the endpoint.

mod message;
mod settings;
mod vapid;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hyper::{Request, StatusCode, header};
use parking_lot::Mutex;
use quorate_app::{Clock, PushOutcome, Subscription, WebPush};
use quorate_core::limits::QUESTION_MS;
use quorate_outbound::{Authorities, BoxError, HttpsClient, Server, ServiceKind};
use tokio::time::timeout;

pub use self::settings::PushSettings;
use self::vapid::Tokens;
use crate::lanes::Lanes;

/// Connections to one push service at a time: one that hangs must not use up the node's descriptors.
const AT_ONCE: usize = 256;

/// How long a message may take, waiting included. After that, the user has opened the app or given up.
const DEADLINE: Duration = Duration::from_secs(20);

/// Time to connect to one address of a push service: several lost packets.
const CONNECT: Duration = Duration::from_secs(10);

/// How much of a refusal is logged. Apple's and Mozilla's reasons fit.
const REASON_BYTES: usize = 300;

/// The push services that this node may contact.
pub struct PushServices {
    settings: Arc<dyn Fn() -> PushSettings + Send + Sync>,
    clock: Arc<dyn Clock>,
    /// Made when it is first needed: a node whose users have no phones needs no authorities.
    client: Mutex<Option<(PushSettings, HttpsClient)>>,
    places: Lanes,
    tokens: Tokens,
}

impl PushServices {
    /// Takes a function that returns the current settings.
    pub fn new(settings: Arc<dyn Fn() -> PushSettings + Send + Sync>, clock: Arc<dyn Clock>) -> Self {
        Self {
            settings,
            clock,
            client: Mutex::default(),
            places: Lanes::new(AT_ONCE),
            tokens: Tokens::default(),
        }
    }

    /// Whether the operator allows any service.
    pub fn is_enabled(&self) -> bool {
        !(self.settings)().services.is_empty()
    }

    async fn send(&self, subscription: &Subscription, portals: &[String]) -> Result<PushOutcome, BoxError> {
        let (url, keys) = message::split_endpoint(&subscription.endpoint);
        let settings = (self.settings)();
        let origin = settings.origin_of(url);
        let origin = origin.ok_or("the phone's push service is not listed in web_push.services")?;
        let contact = vapid::contact(settings.contact.as_deref(), portals);
        let token = self.tokens.header(subscription, origin, &contact, self.clock.now_ms());
        let mut request = Request::post(url)
            .header(
                header::AUTHORIZATION,
                token.ok_or("the subscription's signing key is invalid")?,
            )
            .header("ttl", QUESTION_MS / 1000)
            .header("urgency", "high")
            // A phone that was offline gets only the last message.
            .header("topic", "question");
        let mut body = Vec::new();
        if let Some(keys) = keys {
            body = keys.wake_up().ok_or("the browser's encryption keys are invalid")?;
            request = request
                .header(header::CONTENT_TYPE, "application/octet-stream")
                .header(header::CONTENT_ENCODING, "aes128gcm");
        }
        let request = request.header(header::CONTENT_LENGTH, body.len()).body(body.into())?;
        let host = origin.trim_start_matches("https://");
        let _place = self.places.enter(settings.service_of(host).unwrap_or_default()).await;
        let client = self.client(settings)?;
        let response = client
            .send(&Server::new(ServiceKind::PushService, host), request)
            .await?;
        Ok(match response.status() {
            status if status.is_success() => PushOutcome::Sent,
            StatusCode::NOT_FOUND | StatusCode::GONE => PushOutcome::Gone,
            status => PushOutcome::Failed(refusal(status, &response.read(REASON_BYTES).await.bytes, &contact)),
        })
    }

    fn client(&self, settings: PushSettings) -> Result<HttpsClient, BoxError> {
        let mut cached = self.client.lock();
        if let Some((_, client)) = cached.as_ref().filter(|(made_for, _)| *made_for == settings) {
            return Ok(client.clone());
        }
        let authorities = match &settings.ca {
            Some(ca) => Authorities::from_pem(&ca.read().map_err(|why| format!("web_push.ca: {why}"))?)?,
            None => Authorities::system()?,
        };
        let client = HttpsClient::new(authorities, settings.proxy.clone(), CONNECT);
        *cached = Some((settings, client.clone()));
        Ok(client)
    }
}

#[async_trait]
impl WebPush for PushServices {
    fn serves(&self, subscription: &Subscription) -> bool {
        (self.settings)().origin_of(&subscription.endpoint).is_some() && vapid::key_pair(subscription).is_some()
    }

    async fn wake(&self, subscription: &Subscription, portals: &[String]) -> PushOutcome {
        match timeout(DEADLINE, self.send(subscription, portals)).await {
            Ok(Ok(woken)) => woken,
            Ok(Err(why)) => PushOutcome::Failed(why.to_string()),
            Err(_) => PushOutcome::Failed("the phone's push service did not respond in time".into()),
        }
    }
}

fn refusal(status: StatusCode, body: &[u8], contact: &str) -> String {
    let reason = String::from_utf8_lossy(body).replace(char::is_control, " ");
    let said = format!("the phone's push service returned {status} {reason}");
    match reason.contains("BadJwtToken") {
        true => format!("{said}; check the clock, and set web_push.contact to a public address instead of {contact}"),
        false => said,
    }
}
