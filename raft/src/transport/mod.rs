//! How nodes communicate: QUIC with mutual TLS 1.3 under the cluster's own authority.
//!
//! Each node has one UDP socket, on which it both accepts and opens connections. Where UDP does not get through, the
//! same datagrams take a [`tunnel`] over TCP ([`sockets`], [`fallback`]). A replica may have no port at all
//! ([`outbound_only`]).
//!
//! A node keeps one connection to every other
//! member ([`peers`]) and answers on those that others open ([`serve`]). An RPC is one stream ([`wire`]). A snapshot
//! has its own connection, so that gigabytes never queue in front of a heartbeat ([`quic`]). The certificate shows who
//! is at the other end: the name that is checked is the node id ([`tls`]). Until it has, a connection gets little
//! ([`handshakes`]). While the link to a member is broken, a third member passes requests on ([`relay`]). Idle
//! paths to replicas carry little ([`pace`]).

pub mod accept;
pub mod append;
pub mod callers;
mod congestion;
pub mod credentials;
mod dialer;
mod distrust;
mod fallback;
pub mod handshakes;
pub mod incoming;
mod meter;
pub mod network;
pub mod outbound_only;
pub mod pace;
pub mod path;
pub mod peers;
mod pipeline;
pub mod probe;
pub mod quic;
mod receive;
mod refusals;
pub mod relay;
pub mod serve;
pub mod snapshot;
pub mod sockets;
pub mod tls;
pub mod tunnel;
pub mod wire;
