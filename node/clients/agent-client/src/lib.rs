//! The HTTPS client of the Windows agent and the PAM module: posts JSON to whichever node of a cluster responds.
//!
//! One request can reach several nodes, so it must be safe to repeat; see [`idempotency_key`]. Certificates are always
//! verified. The client runs inside other programs: its calls block, and no connection stays open between them.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod client;
mod limits;
mod outcome;
mod server;
#[cfg(test)]
mod tests;

use std::io;

use data_encoding::HEXLOWER;
pub use quorate_outbound::{Authorities, Trust};

pub use client::{Client, Pace};
pub use outcome::{Failure, FailureKind, Response};
pub use server::Server;

/// A random key by which the nodes recognise a repeated request.
///
/// # Errors
/// The operating system provides no random numbers.
pub fn idempotency_key() -> io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)
        .map_err(|error| io::Error::other(format!("cannot generate random numbers: {error}")))?;
    Ok(HEXLOWER.encode(&bytes))
}
