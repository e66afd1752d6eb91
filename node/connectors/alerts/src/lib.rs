//! Reporting to other systems: every audit record to syslog servers, and alerts for what needs a person's attention.
//!
//! ```text
//! audit record ──▶ syslog::Record ──▶ Server (queue, reconnect) ──▶ UDP, TCP or TLS     one Server per syslog server
//!
//! observation ──▶ Fact ──▶ Machine (pure: rules, hold-down) ──▶ Alert ──▶ Outbox (queue, retry) ──▶ AlertSink:
//!                                                                                              webhook, email, …
//! ```
//!
//! Nothing here decides about a login, and no login waits for anything here: records are put into a bounded queue or
//! counted as lost. The crate depends on no other crate of Quorate but `quorate-outbound`: `boot` turns audit records
//! and the node's status into [`syslog::Record`] and [`Fact`].
//!
//! Input is hostile: a user name is whatever bytes a stranger typed. All text passes through a single function that
//! removes control characters ([`syslog::encode`]), so nobody can forge a line in a log.
//!
//! Caveats
//! - Syslog has no acknowledgements. [`syslog`] explains what "sent" means, and what is repeated after a broken
//!   connection.
//! - The rules see only the facts they are given. Two nodes that are given the same facts both raise the alert; the
//!   caller decides which node delivers it.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod delivery;
pub mod limits;
mod problem;
mod rules;
pub mod syslog;
mod timestamp;
mod tls;
mod vital;

pub use delivery::{
    AlertSink, DeliveryError, Outbox, OutboxStatus, Webhook, WebhookError, WebhookSecret, WebhookSettings, sign, verify,
};
pub use rules::{Alert, AlertId, Expiring, Fact, Machine, Phase, Rule, RuleKind, TEST_HELP, Urgency};
pub use timestamp::rfc3339;
pub use tls::{Pem, TlsError};
pub use vital::{is_in_vital_task, vital};

/// Random numbers for jitter; not suitable for keys.
pub type Dice = std::sync::Arc<dyn Fn() -> u32 + Send + Sync>;

/// The text of a test message.
pub const TEST_TEXT: &str = "This is a test alert from Quorate. No action is needed.";
