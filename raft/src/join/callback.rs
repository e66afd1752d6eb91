//! Checks that the cluster reaches a joining machine at the address that it advertises.
//!
//! The machine listens on its cluster port with a certificate from a temporary authority, whose fingerprint is in its
//! request. A completed handshake shows that full-sized datagrams pass in both directions, over UDP or TCP, and that no
//! other machine has the address. Nothing else is sent.

use std::net::SocketAddr;
use std::time::Duration;

use quinn::{ConnectionError, Endpoint, Incoming};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::pinned;
use crate::errors::StartError;
use crate::pki::{ClusterCa, NodeKey, PkiError, Validity};
use crate::transport::credentials::Credentials;
use crate::transport::sockets::{DialError, Sockets};
use crate::transport::tls;
use crate::transport::tunnel::{self, Acceptor};
use crate::{Identity, Trust, limits, replacement};

/// Answers the call on the joining machine.
pub struct Listener {
    /// The fingerprint of the temporary authority.
    pub fingerprint: [u8; 32],
    endpoint: Endpoint,
    answering: JoinSet<()>,
}

impl Listener {
    pub fn open(listen: SocketAddr, tcp_ports: &[SocketAddr]) -> Result<Self, StartError> {
        let identity = temporary_identity().map_err(tls::unusable)?;
        let credentials = Credentials::new(&identity)?;
        let endpoint = tls::endpoint(listen, &identity, &credentials)?;
        let mut answering = JoinSet::new();
        answering.spawn(answer(endpoint.clone()));
        answering.spawn(answer_tunnels(
            tunnel::Listener::open(tcp_ports),
            Acceptor::new(&credentials)?,
        ));
        Ok(Self {
            fingerprint: crate::pki::fingerprint(&identity.ca_der),
            endpoint,
            answering,
        })
    }

    /// Returns when the ports are free for the node.
    pub async fn close(mut self) {
        let listen = self.endpoint.local_addr();
        self.endpoint.close(0u32.into(), b"done");
        self.answering.shutdown().await;
        drop(self);
        if let Ok(listen) = listen {
            replacement::until_free(listen).await;
        }
    }
}

fn temporary_identity() -> Result<Identity, PkiError> {
    let (cluster_id, node_id) = ([0; 16], 0);
    let (authority, key) = (ClusterCa::generate(cluster_id)?, NodeKey::generate()?);
    Ok(Identity {
        cluster_id,
        node_id,
        certificate_der: authority.issue(node_id, &key.csr_der()?, &[], Validity::Centuries)?,
        private_key_der: key.private_key_der(),
        ca_der: authority.certificate_der().to_vec(),
        trust: Trust::default(),
    })
}

/// Members that knew an earlier node at this address call too, so handshakes must not wait for each other.
async fn answer(endpoint: Endpoint) {
    let mut calls = JoinSet::new();
    while let Some(incoming) = endpoint.accept().await {
        while calls.try_join_next().is_some() {}
        if calls.len() >= limits::MAX_UNIDENTIFIED {
            incoming.ignore();
            continue;
        }
        calls.spawn(answer_one(incoming));
    }
}

async fn answer_tunnels(mut listener: tunnel::Listener, acceptor: Acceptor) {
    let mut calls = JoinSet::new();
    loop {
        let (stream, _) = listener.accept().await;
        while calls.try_join_next().is_some() {}
        if calls.len() >= limits::MAX_UNIDENTIFIED {
            continue;
        }
        let acceptor = acceptor.clone();
        calls.spawn(async move {
            if let Ok((_tunnel, incoming)) = acceptor.accept(stream).await {
                answer_one(incoming).await;
            }
        });
    }
}

async fn answer_one(incoming: Incoming) {
    let call = async { Some(incoming.await.ok()?.closed().await) };
    let _ = timeout(Duration::from_millis(limits::JOIN_CONNECT_MS), call).await;
}

/// Calls a joining machine from this node's own sockets, as consensus will.
///
/// # Errors
/// What happened instead.
pub async fn call(sockets: &Sockets, address: &str, fingerprint: [u8; 32]) -> Result<(), String> {
    let config = pinned::client_config(fingerprint).map_err(|error| error.to_string())?;
    match sockets.dial(pinned::call(&config, address)).await {
        Ok(dialled) => {
            dialled.connection.close(0u32.into(), b"done");
            Ok(())
        }
        Err(DialError::Failed(ConnectionError::TransportError(_) | ConnectionError::ConnectionClosed(_))) => {
            Err("another node or program answers there".to_owned())
        }
        Err(error) => Err(error.to_string()),
    }
}
