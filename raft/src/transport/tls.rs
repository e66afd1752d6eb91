//! TLS and QUIC settings, in one place.
//!
//! The server accepts two kinds of clients on one port: nodes, which show a certificate, and joining nodes, which have
//! none yet. So TLS requests a certificate without requiring one, and [`super::accept`] requires it for every protocol
//! except those for joining.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use quinn::crypto::rustls::{HandshakeData, QuicClientConfig, QuicServerConfig};
use quinn::{ClientConfig, Connection, Endpoint, EndpointConfig, IdleTimeout, ServerConfig, TransportConfig, VarInt};
use quinn_proto::HashedConnectionIdGenerator;
use rustls::client::Resumption;

use super::congestion::CubicWithFloor;
use super::credentials::Credentials;
use super::pace::Pace;
use crate::errors::StartError;
use crate::node::Identity;
use crate::{limits, pki};

/// The protocol between nodes. A new wire format gets a new number.
pub const PEER_ALPN: &[u8] = b"quorate/1";
/// The protocol for joining.
pub const JOIN_ALPN: &[u8] = b"quorate-join/2";
/// All protocols for joining, the preferred one first. Releases up to 0.3 know only the last.
pub const JOIN_ALPNS: [&[u8]; 2] = [JOIN_ALPN, b"quorate-join/1"];

/// The protocol that the handshake has chosen.
pub fn protocol(connection: &Connection) -> Option<Vec<u8>> {
    connection.handshake_data()?.downcast::<HandshakeData>().ok()?.protocol
}

/// Opens the node's UDP socket, ready to accept connections.
///
/// # Errors
/// When the identity is unusable or the address cannot be bound.
pub fn endpoint(
    listen: SocketAddr,
    identity: &Identity,
    credentials: &Arc<Credentials>,
) -> Result<Endpoint, StartError> {
    let reset_key = derive(identity, "quorate stateless reset");
    let mut config = EndpointConfig::new(Arc::new(ring::hmac::Key::new(
        ring::hmac::HMAC_SHA256,
        reset_key.as_ref(),
    )));
    // quinn resets only a connection whose id it recognises as one of its own.
    let id_key = derive(identity, "quorate connection ids");
    let id_key = u64::from_le_bytes(*id_key.as_ref().first_chunk().expect("invariant: a tag has 32 bytes"));
    config.cid_generator(move || Box::new(HashedConnectionIdGenerator::from_key(id_key)));
    config.grease_quic_bit(false);
    open(listen, config, Some(server_config(credentials)?))
}

/// Opens the node's UDP socket for outgoing connections only.
///
/// # Errors
/// When the address cannot be bound.
pub fn client_endpoint(listen: SocketAddr) -> Result<Endpoint, StartError> {
    open(listen, EndpointConfig::default(), None)
}

fn open(listen: SocketAddr, config: EndpointConfig, server: Option<ServerConfig>) -> Result<Endpoint, StartError> {
    let runtime = quinn::default_runtime().ok_or_else(|| StartError::Config("no tokio runtime".into()))?;
    let opened = quorate_sockets::bind_udp(listen).and_then(|socket| Endpoint::new(config, server, socket, runtime));
    opened.map_err(|source| StartError::Listen {
        address: listen,
        source,
    })
}

/// A key that lets a restarted node tell its peers at once that their old connections are dead. It is derived, so
/// that it is the same after a restart and need not be stored.
fn derive(identity: &Identity, purpose: &str) -> ring::hmac::Tag {
    let secret = ring::hmac::Key::new(ring::hmac::HMAC_SHA256, &identity.private_key_der);
    ring::hmac::sign(&secret, purpose.as_bytes())
}

/// Settings for the connections that this node accepts.
pub fn server_config(credentials: &Arc<Credentials>) -> Result<ServerConfig, StartError> {
    let mut tls = rustls::ServerConfig::builder_with_provider(quorate_tls::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(unusable)?
        .with_client_cert_verifier(credentials.clone())
        .with_cert_resolver(credentials.clone());
    tls.alpn_protocols = [PEER_ALPN].into_iter().chain(JOIN_ALPNS).map(<[u8]>::to_vec).collect();
    tls.send_tls13_tickets = 0;
    let mut config = ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls).map_err(unusable)?));
    // The caller chooses the pace: the shorter idle timeout of the two counts, and the caller sends the keep-alives.
    // Answers are mostly small, so larger packets would not pay for their discovery.
    let mut transport = transport(Pace::Full);
    transport
        .receive_window(VarInt::from_u32(limits::STRANGER_WINDOW_BYTES))
        .max_idle_timeout(Some(idle_timeout(Pace::Rare)))
        .keep_alive_interval(None)
        .initial_rtt(Duration::from_millis(limits::ACCEPTING_INITIAL_RTT_MS))
        .mtu_discovery_config(None);
    config.transport_config(Arc::new(transport));
    config.migration(false);
    config.max_incoming(limits::MAX_PENDING_CONNECTIONS);
    config.incoming_buffer_size(limits::MAX_PENDING_BYTES);
    config.incoming_buffer_size_total(limits::MAX_PENDING_BYTES * limits::MAX_PENDING_CONNECTIONS as u64);
    Ok(config)
}

/// Lets a node send as much as nodes do, once it has shown that it is one.
pub fn widen(connection: &Connection) {
    connection.set_receive_window(VarInt::from_u32(limits::CONNECTION_WINDOW_BYTES));
}

/// Settings for connections to other nodes, with this node's certificate.
///
/// # Errors
/// When the identity is unusable.
pub fn client_config(credentials: &Arc<Credentials>) -> Result<ClientConfig, StartError> {
    let mut tls = rustls::ClientConfig::builder_with_provider(quorate_tls::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(unusable)?
        .dangerous()
        .with_custom_certificate_verifier(credentials.clone())
        .with_client_cert_resolver(credentials.clone());
    tls.alpn_protocols = vec![PEER_ALPN.to_vec()];
    tls.resumption = Resumption::disabled();
    quic_client(tls)
}

/// Wraps a TLS client for QUIC, with our transport settings.
///
/// # Errors
/// When TLS lacks the cipher that QUIC starts with.
pub fn quic_client(tls: rustls::ClientConfig) -> Result<ClientConfig, StartError> {
    let mut config = ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls).map_err(unusable)?));
    config.transport_config(Arc::new(transport(Pace::Full)));
    Ok(config)
}

/// The name that a node must prove to count as `node_id`.
pub fn server_name(identity: &Identity, node_id: u64) -> String {
    pki::node_name(&identity.cluster_id, node_id)
}

/// The settings of an outgoing connection.
pub fn transport(pace: Pace) -> TransportConfig {
    let mut config = TransportConfig::default();
    let is_paced = pace != Pace::Full;
    let initial_rtt_ms = if is_paced {
        limits::PACED_INITIAL_RTT_MS
    } else {
        limits::INITIAL_RTT_MS
    };
    if is_paced {
        // Its probes cost more than the handshake.
        config.mtu_discovery_config(None);
    }
    let mut acks = quinn::AckFrequencyConfig::default();
    acks.ack_eliciting_threshold(VarInt::from_u32(limits::UNACKNOWLEDGED_PACKETS));
    config
        .ack_frequency_config(Some(acks))
        .max_idle_timeout(Some(idle_timeout(pace)))
        .keep_alive_interval(Some(pace.keep_alive()))
        .initial_rtt(Duration::from_millis(initial_rtt_ms))
        .max_concurrent_bidi_streams(VarInt::from_u32(limits::MAX_STREAMS))
        .max_concurrent_uni_streams(VarInt::from_u32(0))
        .stream_receive_window(VarInt::from_u32(limits::STREAM_WINDOW_BYTES))
        .receive_window(VarInt::from_u32(limits::CONNECTION_WINDOW_BYTES))
        .datagram_receive_buffer_size(None)
        .packet_threshold(limits::REORDERED_PACKETS)
        .time_threshold(limits::REORDERED_ROUND_TRIPS)
        .congestion_controller_factory(Arc::new(CubicWithFloor { is_paced }));
    config
}

fn idle_timeout(pace: Pace) -> IdleTimeout {
    IdleTimeout::try_from(pace.idle_timeout()).expect("invariant: the idle timeout is small")
}

/// The error for an identity that TLS does not take.
pub fn unusable(error: impl std::fmt::Display) -> StartError {
    StartError::Identity(error.to_string())
}
