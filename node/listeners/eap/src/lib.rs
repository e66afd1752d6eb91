//! The server side of EAP (RFC 3748): EAP-GTC, EAP-MSCHAPv2, EAP-TLS, EAP-TTLS and PEAPv0, without I/O.
//!
//! A [`Conversation`] takes the supplicant's messages and returns a [`Step`] for each. It verifies certificates and the
//! protocol, but no passwords or codes: it hands those to its caller as a [`Login`], and continues with the
//! [`Verdict`]. A protocol failure is a login too, which the caller records and rejects.
//!
//! The layers, from the outside:
//!
//! 1. `conversation.rs` checks and writes EAP headers.
//! 2. `exchange.rs` takes the identity, negotiates a method and runs it.
//! 3. `tunnel.rs` runs TLS (`tls.rs`) over fragments (`fragments.rs`).
//! 4. `peap.rs` and `ttls.rs` read what the tunnel carries, which can be another exchange.
//!
//! Caveats:
//! - rustls reads the clock and the system's random numbers itself.
//! - rustls offers a session for storage before any password is checked. The session leaves this crate only with
//!   [`Step::Success`].
//! - Every invalid packet ends its conversation, which RFC 3579 §2.2 allows.

#![forbid(unsafe_code)]

pub mod limits;

mod conversation;
mod cryptobinding;
mod exchange;
mod fragments;
mod method;
mod mschapv2;
mod packet;
mod peap;
mod sessions;
#[cfg(test)]
mod tests;
mod tls;
mod ttls;
mod tunnel;
mod verifier;

pub use conversation::{Conversation, Step, Success};
pub use method::{IdentityTest, Keys, Login, Settings, TlsSettings, Verdict};
pub use packet::{failure_for, is_opening};
pub use sessions::{NewSession, SessionLookup, StoredSession};
