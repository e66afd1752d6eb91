//! Exchanging a machine token for a credential.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// Enrols a machine. The bearer token is a machine token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentEnrol))]
pub struct Enrol {
    /// The machine's host name, at most 200 bytes. It need not be unique.
    pub name: String,
    /// The agent's version, at most 64 bytes.
    pub version: String,
    /// 16 to 128 random bytes of text. Keep it secret: the same request returns the same credential on every node.
    pub idempotency_key: String,
}

/// A machine that has enrolled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentEnrolled))]
pub struct Enrolled {
    /// The machine's ID.
    pub machine: String,
    /// The name of its client.
    pub client: String,
    /// The bearer token for all further requests.
    pub credential: Confidential,
}

/// The SHA-256 digest of the cluster's CA certificate (DER), which ends a machine token after a full stop, in hex.
pub fn ca_fingerprint(token: &str) -> Option<[u8; 32]> {
    parse_fingerprint(token.split_once('.')?.1)
}

/// Reads a SHA-256 digest in hex.
pub fn parse_fingerprint(hex: &str) -> Option<[u8; 32]> {
    let byte = |index: usize| u8::from_str_radix(hex.get(2 * index..2 * index + 2)?, 16).ok();
    (0..hex.len().div_ceil(2))
        .map(byte)
        .collect::<Option<Vec<u8>>>()?
        .try_into()
        .ok()
}
