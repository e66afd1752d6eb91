//! Accepts connections, and finds out who has opened them.
//!
//! Protocol and certificate decide who may connect. A node must show a certificate of this cluster and must not have
//! been removed. A joining node needs no certificate, and gets no further than [`crate::join::server`]. The rules are
//! the same in a tunnel.

use std::sync::Arc;
use std::time::Duration;

use quinn::{Connection, Endpoint, Incoming};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::handshakes::PendingHandshakes;
use super::quic::{self, Quic};
use super::tunnel::{Acceptor, Listener, Tunnel};
use super::{outbound_only, serve, tls};
use crate::ports::{Caller, Pace};
use crate::shared::Shared;
use crate::status::Tally;
use crate::{absence, join, limits, previous_cluster};

/// Accepts connections until the endpoint is closed.
pub async fn connections(endpoint: Endpoint, network: Arc<Quic>, shared: Arc<Shared>) {
    // Members have a lobby of their own, so that strangers cannot keep them out.
    let (mut members, mut strangers) = (PendingHandshakes::default(), PendingHandshakes::default());
    while let Some(incoming) = endpoint.accept().await {
        let from = incoming.remote_address();
        let lobby = match network.has_member_at(from) {
            true => &mut members,
            false => &mut strangers,
        };
        if lobby.is_crowded() && !incoming.remote_address_validated() {
            // The other side has to come back with a token from this answer. Until then, nothing is kept of it here.
            let _ = incoming.retry();
        } else {
            let task = tokio::spawn(identify(incoming, network.clone(), shared.clone()));
            if lobby.enter(from.ip(), task.abort_handle()) {
                Tally::one(&shared.tally.refused_connections);
            }
        }
        // However many strangers there are, heartbeats have their turn in between.
        tokio::task::yield_now().await;
    }
}

/// Accepts tunnels. They have lobbies of their own, so that a flood of them keeps no one from using UDP.
pub async fn tunnels(mut listener: Listener, acceptor: Acceptor, network: Arc<Quic>, shared: Arc<Shared>) {
    let (mut members, mut strangers) = (PendingHandshakes::default(), PendingHandshakes::default());
    loop {
        let (stream, from) = listener.accept().await;
        let lobby = match network.has_member_on(from.ip()) {
            true => &mut members,
            false => &mut strangers,
        };
        let task = tokio::spawn(identify_tunnel(
            stream,
            acceptor.clone(),
            network.clone(),
            shared.clone(),
        ));
        if lobby.enter(from.ip(), task.abort_handle()) {
            Tally::one(&shared.tally.refused_connections);
        }
        tokio::task::yield_now().await;
    }
}

/// Like [`identify`]. A stranger's tunnel ends with this task.
async fn identify_tunnel(stream: TcpStream, acceptor: Acceptor, network: Arc<Quic>, shared: Arc<Shared>) {
    let Ok((tunnel, incoming)) = acceptor.accept(stream).await else {
        return;
    };
    let Some(Identified { connection, member }) = identify(incoming, network.clone(), shared.clone()).await else {
        return linger(&tunnel).await;
    };
    let tunnel = Arc::new(tunnel);
    tunnel.note_identified();
    tokio::spawn(async move {
        if let Some(caller) = member {
            network.note_accepted(caller, &tunnel);
            tokio::select! {
                _ = connection.closed() => {}
                never = outbound_only::offer_tunnel(&shared, caller) => match never {},
            }
        }
        connection.closed().await;
        linger(&tunnel).await;
        // Calls back through it have handles of their own.
        tunnel.endpoint.close(0u32.into(), b"the tunnel has ended");
    });
}

async fn linger(tunnel: &Tunnel) {
    let _ = timeout(Duration::from_millis(limits::TUNNEL_LINGER_MS), tunnel.ended()).await;
}

/// A connection that another task serves now.
struct Identified {
    connection: Connection,
    /// None for a machine that has proven a join token.
    member: Option<Caller>,
}

/// Finds out who has connected. Serving is up to another task, because this one may be ended at any time.
async fn identify(incoming: Incoming, network: Arc<Quic>, shared: Arc<Shared>) -> Option<Identified> {
    let from = incoming.remote_address();
    let connecting = timeout(Pace::Slow.connect_timeout(), incoming.accept().ok()?);
    let connection = match connecting.await.ok()? {
        Ok(connection) => connection,
        Err(error) => {
            Tally::one(&shared.tally.refused_connections);
            if shared.tally.may_log_refusal() {
                tracing::info!(%from, %error, "could not establish an incoming connection");
            }
            return None;
        }
    };
    let shown = quic::shown_certificate(&connection);
    if let Some((cluster, node)) = shown.and_then(|shown| network.credentials.former_node(&shown)) {
        Tally::one(&shared.tally.refused_connections);
        cluster.note_call(node, from);
        connection.close(1u32.into(), previous_cluster::RECOVERED.as_bytes());
        return None;
    }
    if tls::protocol(&connection).is_some_and(|protocol| tls::JOIN_ALPNS.contains(&protocol.as_slice())) {
        let has_token = join::server::hear(connection.clone(), network, shared).await;
        return has_token.then_some(Identified {
            connection,
            member: None,
        });
    }
    // No other node may have this node's id.
    let peer = quic::shown_id(&connection, &shared.identity.cluster_id).filter(|id| *id != shared.id);
    let Some(node) = peer.filter(|id| !absence::is_fenced(&shared, *id)) else {
        Tally::one(&shared.tally.refused_connections);
        let why = match peer.is_some_and(|id| absence::has_left(&shared, id)) {
            true => absence::REMOVED,
            false => absence::STRANGER,
        };
        if shared.tally.may_log_refusal() {
            tracing::warn!(%from, peer, "refused a node: {why}");
        }
        connection.close(1u32.into(), why.as_bytes());
        return None;
    };
    let caller = Caller {
        node,
        connection: quic::connection_id(&connection),
    };
    tls::widen(&connection);
    tokio::spawn(network.credentials.clone().guard(connection.clone()));
    tokio::spawn(serve::answer_all(
        connection.clone(),
        caller,
        network.streams.clone(),
        shared,
    ));
    Some(Identified {
        connection,
        member: Some(caller),
    })
}
