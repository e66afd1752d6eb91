//! The other end of a connection.

use std::net::SocketAddr;

/// The other end of a connection, or the user behind a declared proxy. Each listener adds it to every request;
/// clients cannot influence it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// Connected over TLS; not authenticated.
    Tls(SocketAddr),
    /// Connected over the Unix socket, which has checked this user ID (SO_PEERCRED).
    Unix { uid: u32 },
}

impl std::fmt::Display for Peer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Tls(address) => write!(f, "{address}"),
            Self::Unix { uid } => write!(f, "uid {uid}"),
        }
    }
}
