//! Limits how many messages the whole cluster sends through a gateway at the same time, by taking turns through the
//! log.

use std::time::Duration;

use quorate_app::{NoTurn, Turns};
use quorate_core::GatewayId;
use quorate_delivery::{Entering, Entry, Turn, Turnstile};
use tokio::time::Instant;

/// Asks the log for each message.
pub struct LogTurnstile(pub Turns);

impl Turnstile for LogTurnstile {
    fn enter<'a>(&'a self, gateway: &'a str, lasts: Duration, deadline: Instant) -> Entering<'a> {
        Box::pin(async move {
            // The adapter knows gateways by their IDs.
            let Ok(gateway) = gateway.parse::<GatewayId>() else {
                return Entry::Unanswered;
            };
            match self.0.take(gateway, lasts, deadline).await {
                Ok(turn) => Entry::Granted(Turn {
                    until: turn.until,
                    held: Some(Box::new(turn)),
                }),
                Err(NoTurn::Taken) => Entry::Taken,
                Err(NoTurn::Unanswered) => Entry::Unanswered,
            }
        })
    }
}
