//! Gateways that take only so many messages at a time, from all nodes together.
//!
//! Who counts the messages of all nodes is not this crate's business: it asks a [`Turnstile`] before each attempt, and
//! ends the attempt while the turn lasts. A turn includes closing the session, because providers count sessions.

use std::{any::Any, pin::Pin, time::Duration};

use tokio::time::Instant;

/// Lets messages through to gateways.
pub trait Turnstile: Send + Sync {
    /// Waits until the gateway of this name takes another message, which may be on its way for as long as `lasts`.
    /// Returns by the deadline.
    fn enter<'a>(&'a self, gateway: &'a str, lasts: Duration, deadline: Instant) -> Entering<'a>;
}

/// The future of [`Turnstile::enter`].
pub type Entering<'a> = Pin<Box<dyn Future<Output = Entry> + Send + 'a>>;

/// Whether a message may be sent.
pub enum Entry {
    /// It may.
    Granted(Turn),
    /// The gateway is busy with as many messages as it takes.
    Taken,
    /// Nobody could tell how many messages are on their way, because the nodes do not reach each other.
    Unanswered,
}

/// Permission to send one message. It ends when this is dropped.
pub struct Turn {
    /// When the message must no longer be on its way; `None` if the gateway has no such limit.
    pub until: Option<Instant>,
    /// Gives the turn back when it is dropped.
    pub held: Option<Box<dyn Any + Send>>,
}

impl Turn {
    /// A turn at a gateway without such a limit.
    #[must_use]
    pub const fn unlimited() -> Self {
        Self {
            until: None,
            held: None,
        }
    }
}
