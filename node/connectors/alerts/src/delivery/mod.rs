//! Delivery of alerts to their receivers.
//!
//! An [`AlertSink`] makes a single attempt: the webhook here, email and others elsewhere. An [`Outbox`] in front of it
//! provides a bounded queue, retries with backoff, and a status, so a new sink needs no retry logic.
//!
//! Caveat: the queue is in memory and lost when the node is killed. The rules raise an alert again if its cause
//! persists.

mod outbox;
mod signature;
mod webhook;

use async_trait::async_trait;
use quorate_message::{Message, msg};

use crate::rules::Alert;

pub use outbox::{Outbox, OutboxStatus};
pub use signature::{WebhookSecret, sign, verify};
pub use webhook::{Webhook, WebhookError, WebhookSettings};

/// A way to deliver alerts.
///
/// A failed attempt may still have reached the receiver. The alert is then sent again with the same [`Alert::id`],
/// which a sink passes on so that the receiver can recognise duplicates (the webhook as `Idempotency-Key`, an email in
/// its `Message-ID`).
#[async_trait]
pub trait AlertSink: Send + Sync + 'static {
    /// The name shown in the status: a URL without its query, or an email address.
    fn name(&self) -> String;

    /// Makes one attempt. The outbox limits its duration and drops the future when time is up.
    ///
    /// # Errors
    /// [`DeliveryError`] says whether a retry is worthwhile.
    async fn deliver(&self, alert: &Alert) -> Result<(), DeliveryError>;

    /// Whether the cause of [`DeliveryError::Unreachable`] has ended. It sends nothing to the receiver.
    async fn is_reachable(&self) -> bool;
}

/// Why an attempt failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum DeliveryError {
    /// The alert could not be offered to the receiver. A retry may succeed.
    Unreachable(Message),
    /// A retry may succeed: the receiver does not respond or has a temporary error.
    Later(Message),
    /// The receiver refuses the alert; a retry is unlikely to help.
    Refused(Message),
}

impl DeliveryError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Unreachable(reason) | Self::Later(reason) => reason.clone(),
            Self::Refused(answer) => msg::attempt_refused(answer.clone()),
        }
    }
}
