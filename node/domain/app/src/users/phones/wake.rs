//! Waking a phone by Web Push (RFC 8030). The message says nothing: the app asks for its question like any phone.
//!
//! Only the node whose question was queued wakes the phone, and only once. If that fails, the user opens the app.

use quorate_core::command::SetWakeUp;
use quorate_core::{Command, State, Token};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::{PhoneRefused, Phones};
use crate::limits;
use crate::ports::{Deps, PushOutcome, Subscription, aad};
use crate::users::phones::signature::PHONE_KEY_BYTES;

/// Wakes a phone in the background, if it has a subscription.
pub(crate) fn wake(deps: &Deps, phone: &Token) {
    if let Some(subscription) = subscription_of(deps, phone) {
        tokio::spawn(push(deps.clone(), phone.clone(), subscription));
    }
}

async fn push(deps: Deps, phone: Token, subscription: Subscription) {
    let Some(push) = deps.notifier.web_push() else {
        return;
    };
    let portal_urls = portal_urls(&deps.state());
    match push.wake(&subscription, &portal_urls).await {
        PushOutcome::Sent => tracing::debug!(token = %phone.id, "a phone was woken"),
        PushOutcome::Failed(why) => tracing::warn!(token = %phone.id, why, "a phone could not be woken"),
        PushOutcome::Gone => {
            tracing::info!(token = %phone.id, "a phone's subscription has ended; opening the app renews it");
            if let Some(command) = set_wake_up(&deps, &phone, None) {
                // If this is lost, the next question finds out again.
                let _ = deps.submit(&command).await;
            }
        }
    }
}

fn portal_urls(state: &State) -> Vec<String> {
    let enabled = state.portals().filter(|portal| portal.enabled);
    enabled.map(|portal| portal.url.to_string()).collect()
}

/// A phone's secret is its public key, then perhaps the key pair and the endpoint of a subscription.
fn subscription_of(deps: &Deps, phone: &Token) -> Option<Subscription> {
    let secret = deps.open_token(phone).ok()?;
    let (private_key, rest) = secret.get(PHONE_KEY_BYTES..)?.split_first_chunk()?;
    let (public_key, endpoint) = rest.split_first_chunk()?;
    Some(Subscription {
        private_key: Zeroizing::new(*private_key),
        public_key: *public_key,
        endpoint: str::from_utf8(endpoint).ok()?.to_owned(),
    })
}

fn set_wake_up(deps: &Deps, phone: &Token, subscription: Option<&Subscription>) -> Option<Command> {
    let previous = deps.open_token(phone).ok()?;
    let mut parts = vec![previous.get(..PHONE_KEY_BYTES)?];
    if let Some(it) = subscription {
        parts.extend([&it.private_key[..], &it.public_key[..], it.endpoint.as_bytes()]);
    }
    let secret = Zeroizing::new(parts.concat());
    Some(Command::SetWakeUp(SetWakeUp {
        token: phone.id,
        former: phone.secret.clone(),
        secret: deps.seal(aad(Field::TokenSecret, phone.id.0), &secret).into(),
    }))
}

impl Phones {
    /// Whether questions wake this phone; `None` if this node wakes no phones.
    #[must_use]
    pub fn is_woken(&self, phone: &Token) -> Option<bool> {
        self.deps.notifier.web_push()?;
        Some(subscription_of(&self.deps, phone).is_some())
    }

    /// Stores how a phone is woken, or forgets it.
    ///
    /// # Errors
    /// [`PhoneRefused`].
    pub async fn subscribe(&self, phone: &Token, subscription: Option<&Subscription>) -> Result<(), PhoneRefused> {
        let is_served = |it: &Subscription| {
            it.endpoint.len() <= limits::PUSH_ENDPOINT_BYTES
                && self.deps.notifier.web_push().is_some_and(|push| push.serves(it))
        };
        if !subscription.is_none_or(is_served) {
            return Err(PhoneRefused::NotServed);
        }
        if !self.subscribing.lock().take(phone.id, self.deps.now_ms()) {
            return Err(PhoneRefused::TooOften);
        }
        let command = set_wake_up(&self.deps, phone, subscription).ok_or(PhoneRefused::Stranger)?;
        self.submit(&command).await
    }
}
