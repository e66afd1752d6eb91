//! Syslog: RFC 5424 messages over UDP (RFC 5426), TCP with octet counting (RFC 6587 §3.4.1) and TLS (RFC 5425).
//!
//! ```text
//! Record ──encode──▶ Queue ──▶ the server's task ──▶ socket
//!                    │ full: losses are reported               │ broken: reconnect with backoff,
//!                    └▶ "messages lost between A and B: N"     └▶ and repeat what may not have arrived
//! ```
//!
//! Every server has its own queue, task and connection: a slow or unreachable one does not delay the others, and
//! offering a record never blocks. A caller that has the records elsewhere (the audit) and would rather wait than lose
//! one first awaits [`Server::room`], and learns from [`Server::oldest_unsettled`] where to continue after a restart.
//!
//! # What "sent" means
//!
//! No syslog transport tells the sender that a message was processed; TCP only confirms that the peer's kernel has it.
//! A message therefore counts as settled when its connection has lived for another [`limits::REPEAT_AGE`] (longer than
//! TCP tolerates unconfirmed data), or when the server has closed its side in response to our closing ours. Until then
//! it is kept, and written again if the connection breaks. It may then arrive twice, which its `seq` reveals. Messages
//! are lost silently if a server's kernel had confirmed them but its process had not read them for that long, or had
//! more than [`limits::REPEAT_BYTES`] unread, when it died. Over UDP, the only failure noticed is a refusal (ICMP).
//!
//! [`limits::REPEAT_AGE`]: crate::limits::REPEAT_AGE
//! [`limits::REPEAT_BYTES`]: crate::limits::REPEAT_BYTES

mod link;
mod message;
mod priority;
mod queue;
mod record;
mod server;
mod settings;

pub use message::{Origin, encode};
pub use priority::{Facility, Severity};
pub use record::{Kind, Record};
pub use server::{Server, ServerStatus, StartError};
pub use settings::{ServerSettings, Transport};
