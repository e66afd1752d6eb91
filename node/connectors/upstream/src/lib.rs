//! Sends requests to other RADIUS servers, over UDP or RadSec.
//!
//! ```text
//! login.rs ──┐                                                    ┌──► udp.rs
//! the proxy ─┴──► detour.rs ──────► client.rs ──► server.rs ──────┴──► radsec.rs
//!                 here or at a peer failover      health, limits
//! ```
//!
//! A server that does not answer is tried last for a while. Nothing is replicated: each node finds that out itself.
//!
//! Caveats:
//! - Each UDP request has its own socket, so it comes from a new source port.
//! - A server that has timed out may still process the request, and use up a one-time code.

#![forbid(unsafe_code)]

pub mod limits;
pub mod stream;

mod client;
mod detour;
mod error;
mod login;
mod metrics;
mod radsec;
mod server;
mod udp;

pub use client::{Answered, UpstreamClient};
pub use error::SendError;
pub use metrics::Metrics;
pub use udp::send_to;

use quorate_radius::{Packet, ReceivedReply, Request, SharedSecret};

/// Encodes a request with a new random authenticator.
fn encode(request: &Request, identifier: u8, secret: &SharedSecret) -> Result<Vec<u8>, SendError> {
    Ok(request.encode(identifier, random()?, secret)?)
}

fn random<const N: usize>() -> Result<[u8; N], SendError> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(|error| std::io::Error::other(error.to_string()))?;
    Ok(bytes)
}

/// Returns `None` unless `reply` is the authentic reply to `request`.
fn verify(reply: &[u8], request: &[u8], secret: &SharedSecret) -> Option<ReceivedReply> {
    ReceivedReply::verify(&Packet::decode(reply).ok()?, &Packet::decode(request).ok()?, secret)
}
