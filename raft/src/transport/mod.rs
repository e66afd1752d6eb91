//! How nodes communicate: QUIC with mutual TLS 1.3 under the cluster's own authority.
//!
//! Each node has one UDP socket, on which it both accepts and opens connections. It keeps one connection to every other
//! member ([`peers`]) and answers on those that others open ([`serve`]). An RPC is one stream ([`wire`]). A snapshot
//! has its own connection, so that gigabytes never queue in front of a heartbeat ([`quic`]). The certificate shows who
//! is at the other end: the name that is checked is the node id ([`tls`]). Until it has, a connection gets little
//! ([`lobby`]).

pub mod credentials;
pub mod handshakes;
pub mod network;
mod notice;
pub mod peers;
pub mod quic;
mod rest;
pub mod serve;
pub mod snapshot;
pub mod tls;
pub mod wire;
