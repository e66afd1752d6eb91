//! The only loops that serve client sockets: RADIUS over UDP, and over TLS (`radsec`).
//!
//! The path of a datagram (`docs/develop/architecture.md` follows it through the whole system):
//!
//! 1. `socket.rs` reads a batch from the kernel, with the local address at which each datagram arrived, so that the
//!    reply is sent from that address.
//! 2. `intake.rs` checks the datagram without waiting or spawning a task: decoding, possible senders (`clients.rs`),
//!    Message-Authenticator, duplicates, parsing. Dropped datagrams are counted by reason (`drops.rs`) and logged at a
//!    limited rate. Only senders that have proved to know a secret are answered at this stage.
//! 3. `judge.rs` runs one task per login, limited in number. It calls the port [`Logins`], signs the decision, caches
//!    it for retransmissions and writes it to a sink (`sink.rs`). Nothing is sent more than ten seconds after the
//!    request arrived, except after a login that waited for its user's phone (`held.rs`). EAP packets go to `eap/`
//!    instead, which keeps a conversation over several of them.
//!
//! A request for a foreign realm leaves this path after step 2 (`proxy`).
//!
//! [`RadiusServer::start`] binds the sockets and starts everything; [`AppLogins`] connects the port to the use cases.
//!
//! There is no reply in these cases: not a packet, unknown client, not signed as required, a copy of a request in
//! progress, too many logins at once, no quorum, too late. Everything else is answered.
//!
//! Caveats:
//! - Without a Message-Authenticator (which can be allowed per client), the sender is unknown: the most specific client
//!   is assumed, and a wrong secret looks like a wrong password. Of two secrets, the one counts under which the
//!   password is readable. Without a password, nothing tells them apart, and the former one is used.
//! - Our own Access-Accept is never repeated from the cache: a copy of an accepted request is processed again. The
//!   replicated fingerprint gives it the same verdict, unless the user or client was disabled in the meantime.
//! - Several sockets share a port through `SO_REUSEPORT`. Before that, the port is bound once exclusively, so that a
//!   second process gets an error instead of silently taking half of the packets.

#![forbid(unsafe_code)]

pub mod limits;

mod accounting;
mod advice;
mod app_logins;
mod carried;
mod clients;
mod credential;
mod crowd;
mod drops;
mod eap;
mod held;
mod intake;
mod judge;
mod labels;
mod metrics;
mod port;
mod proxy;
mod radsec;
mod recent;
mod server;
mod session;
mod sink;
mod socket;

pub use accounting::{RadiusAccounting, read_report};
pub use app_logins::AppLogins;
pub use drops::DropReason;
pub use eap::{Eap, EapDeps, EapOwners};
pub use metrics::Metrics;
pub use port::{Candidate, Logins};
pub use proxy::Proxy;
pub use radsec::RadSec;
pub use recent::RecentDrops;
pub use server::{Config, RadiusServer};
pub use socket::BindError;
