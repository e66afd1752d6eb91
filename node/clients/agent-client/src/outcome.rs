//! How a request ends.

use std::{fmt::Display, io};

use quorate_outbound::TlsError;
use serde::de::DeserializeOwned;
use zeroize::Zeroizing;

/// A complete response from a trusted node.
pub struct Response {
    /// The HTTP status.
    pub status: u16,
    /// The body, which may contain a credential.
    pub body: Zeroizing<Vec<u8>>,
}

impl Response {
    /// Parses the body.
    ///
    /// # Errors
    /// The body is not the JSON of a `T`.
    pub fn json<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        serde_json::from_slice(&self.body)
    }

    /// Whether another node, or a later attempt, may do better.
    #[must_use]
    pub fn is_server_error(&self) -> bool {
        self.status >= 500
    }
}

/// Why no node responded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{detail}")]
pub struct Failure {
    /// The failure of the node with which the request got furthest.
    pub kind: FailureKind,
    /// What happened at each node, for a log.
    pub detail: String,
}

/// How far a request got, in ascending order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailureKind {
    /// Nothing answered. This is the only such failure that may count as being offline.
    Unreachable,
    /// Something answered, but did not prove that it is the node. A wrong clock has the same effect.
    Untrusted,
    /// A trusted node sent no complete response, or this machine could not prepare the request.
    NoResponse,
}

impl FailureKind {
    pub(crate) fn because(self, why: impl Display) -> Failure {
        Failure {
            kind: self,
            detail: why.to_string(),
        }
    }
}

impl From<TlsError> for Failure {
    fn from(error: TlsError) -> Self {
        match &error {
            // A load balancer without a healthy node accepts the connection, and then closes it.
            TlsError::Handshake(cause) if cause.kind() != io::ErrorKind::InvalidData => {
                FailureKind::Unreachable.because(error)
            }
            _ => FailureKind::Untrusted.because(error),
        }
    }
}
