//! The NAS's side of RADIUS: builds requests, verifies replies, and says what is wrong with them.
//!
//! Packets, hidden passwords and attribute numbers are those of the crate `radius`, and not of the server's codec
//! (`quorate-radius`). So `quorate radius test`, the load generator and the tests talk to the server as a foreign NAS
//! does, and a mistake made on both sides cannot hide itself.
//!
//! The library knows no Message-Authenticator (RFC 3579 §3.2), which every request and reply needs since BlastRADIUS
//! (CVE-2024-3596); `signature.rs` adds it.
//!
//! `node/protocols/radius/tests/all/both_sides.rs` shows a request from its making to its verified reply.
//!
//! Caveat: the library copies what it encodes, and does not wipe a password.

#![forbid(unsafe_code)]

mod answer;
mod request;
mod signature;

/// The numbers of attributes, by their names in the RFCs.
pub use radius::core::{rfc2865, rfc2866, rfc2869};

pub use answer::{Answer, Received, ReplyCode, ReplyError};
pub use request::{EncodeError, Request, Sent};
