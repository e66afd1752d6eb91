//! The part of an error response (RFC 9457) that agents need.

use serde::{Deserialize, Serialize};

/// An error response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    #[serde(rename = "type")]
    pub kind: ProblemKind,
    /// A sentence in English, for logs.
    #[serde(default)]
    pub title: String,
}

/// The types of error that agents tell apart. After any status from 500 up, another node may succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProblemKind {
    /// 401: the machine is revoked or unknown, or the machine token is not valid. A quorum has confirmed this.
    #[serde(rename = "urn:quorate:problem:unauthorized")]
    Unauthorized,
    /// 429: the machine has sent too many requests.
    #[serde(rename = "urn:quorate:problem:too-many-requests")]
    TooManyRequests,
    /// 503: this node cannot reach a quorum.
    #[serde(rename = "urn:quorate:problem:no-quorum")]
    NoQuorum,
    #[serde(other)]
    Other,
}
