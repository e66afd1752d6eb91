//! Why a request got no usable reply.

use std::io;

use quorate_radius::EncodeError;

/// Why a request got no usable reply. The variant's name is the label in the metrics.
#[derive(Debug, thiserror::Error, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum SendError {
    #[error("no reply in time; check the shared secret, and that the server knows this node as a client")]
    Timeout,
    #[error("the reply does not match the shared secret")]
    InvalidReply,
    #[error("the reply has no Message-Authenticator; update the server, or stop requiring one")]
    UnsignedReply,
    #[error("{0}")]
    Unreachable(#[from] io::Error),
    #[error("the RadSec connection has ended: {0}")]
    Closed(String),
    #[error("too many requests are outstanding")]
    Busy,
    #[error("{0}")]
    TooLong(#[from] EncodeError),
    #[error("the upstream, its secret or its TLS profile cannot be used")]
    Unusable,
    #[error("at the node that reaches the upstream for this one: {0}")]
    AtPeer(String),
}
