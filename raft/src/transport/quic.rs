//! The network of a node: QUIC connections, one stream per exchange.

use std::collections::BTreeMap;
use std::io::Read;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use quinn::{ClientConfig, Connection, Endpoint};
use quorate_storage::SnapshotFile;
use rustls_pki_types::CertificateDer;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::credentials::Credentials;
use super::tls;
use crate::errors::StartError;
use crate::node::Identity;
use crate::ports::{CallError, Datagrams, Link, Network};
use crate::previous_cluster::PreviousCluster;
use crate::{limits, pki};

/// Why there is no connection if nothing at all came back.
pub const NO_ANSWER: &str = "no answer";

/// Connects from the node's only socket.
pub struct Quic {
    endpoint: Endpoint,
    local_addr: SocketAddr,
    client: ClientConfig,
    /// Only its ids are used.
    identity: Identity,
    pub credentials: Arc<Credentials>,
    /// Where each member was last looked for. It connects to others from the same address.
    members: Mutex<BTreeMap<u64, SocketAddr>>,
}

impl Quic {
    /// For a node that only asks.
    ///
    /// # Errors
    /// When the identity is unusable, or the socket has no address.
    pub fn new(endpoint: Endpoint, identity: Identity) -> Result<Self, StartError> {
        Self::sharing(Credentials::new(&identity)?, endpoint, identity)
    }

    /// For an endpoint that accepts connections with the same credentials.
    ///
    /// # Errors
    /// As for [`Quic::new`].
    pub fn sharing(credentials: Arc<Credentials>, endpoint: Endpoint, identity: Identity) -> Result<Self, StartError> {
        Ok(Self {
            local_addr: endpoint.local_addr()?,
            endpoint,
            client: tls::client_config(&credentials)?,
            credentials,
            identity,
            members: Mutex::default(),
        })
    }

    /// Whether a member is known to be at this address.
    pub fn has_member_at(&self, address: SocketAddr) -> bool {
        let address = canonical(address);
        self.members.lock().values().any(|member| *member == address)
    }
}

/// An IPv4 address is written as such, also on a socket for both versions.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

#[async_trait::async_trait]
impl Network for Quic {
    async fn connect(&self, node: u64, address: &str) -> Result<Arc<dyn Link>, String> {
        let address = resolve(address, Some(self.local_addr)).await?;
        self.members.lock().insert(node, canonical(address));
        if self.credentials.would_call_in_vain() {
            return Err("this node's certificate has expired; see `quorate certificate --help`".into());
        }
        let name = tls::server_name(&self.identity, node);
        let connecting = self
            .endpoint
            .connect_with(self.client.clone(), address, &name)
            .map_err(|e| e.to_string())?;
        let connection = match timeout(Duration::from_millis(limits::CONNECT_TIMEOUT_MS), connecting).await {
            Err(_) | Ok(Err(quinn::ConnectionError::TimedOut)) => return Err(NO_ANSWER.into()),
            Ok(connection) => connection.map_err(|e| e.to_string())?,
        };
        // TLS has checked that one of the certificate's names is this node's. We also check that it is the node name
        // that the certificate stands for.
        if shown_id(&connection, &self.identity.cluster_id) != Some(node) {
            connection.close(1u32.into(), b"another node was expected");
            return Err("a different node answers at this address".into());
        }
        let guard = tokio::spawn(self.credentials.clone().guard(connection.clone()));
        Ok(Arc::new(QuicLink(connection, guard)))
    }

    fn certify(&self, identity: &Identity) -> Result<(), StartError> {
        self.credentials.replace(identity)
    }

    fn turn_away(&self, former: Arc<PreviousCluster>) {
        self.credentials.recognise(former);
    }

    fn local_addr(&self) -> SocketAddr {
        self.local_addr
    }

    async fn close(&self) {
        self.endpoint.close(0u32.into(), b"stopping");
        let patience = Duration::from_millis(limits::CLOSE_PATIENCE_MS);
        let _ = timeout(patience, self.endpoint.wait_idle()).await;
    }
}

/// The node id in the certificate that the other side has shown and TLS has verified.
pub fn shown_id(connection: &Connection, cluster_id: &[u8; 16]) -> Option<u64> {
    pki::node_id_of(cluster_id, &shown_certificate(connection)?)
}

/// The certificate that the other side has shown and TLS has verified.
pub fn shown_certificate(connection: &Connection) -> Option<CertificateDer<'static>> {
    let chain = connection
        .peer_identity()?
        .downcast::<Vec<CertificateDer<'static>>>()
        .ok()?;
    chain.first().cloned()
}

/// See [`crate::ports::Caller::connection`].
pub fn connection_id(connection: &Connection) -> u64 {
    let mut id = [0; 8];
    let exported = connection.export_keying_material(&mut id, b"quorate connection id", &[]);
    exported.expect("invariant: an established session exports eight bytes");
    u64::from_le_bytes(id)
}

/// A connection and its guard.
struct QuicLink(Connection, JoinHandle<()>);

impl Drop for QuicLink {
    /// The guard would keep the connection open.
    fn drop(&mut self) {
        self.1.abort();
    }
}

#[async_trait::async_trait]
impl Link for QuicLink {
    async fn exchange(&self, mut request: Vec<Bytes>) -> Result<Bytes, CallError> {
        let not_sent = |error: quinn::ConnectionError| CallError::NotSent(error.to_string());
        let (mut send, mut receive) = self.0.open_bi().await.map_err(not_sent)?;
        let lost = |error: &dyn std::fmt::Display| CallError::Lost(error.to_string());
        send.write_all_chunks(&mut request).await.map_err(|e| lost(&e))?;
        let _ = send.finish();
        let answer = receive.read_to_end(limits::MAX_FRAME_BYTES).await;
        answer.map(Bytes::from).map_err(|e| lost(&e))
    }

    async fn exchange_with_file(&self, request: Bytes, file: &SnapshotFile) -> Result<Bytes, String> {
        let words = |error: &dyn std::fmt::Display| error.to_string();
        let (mut send, mut receive) = self.0.open_bi().await.map_err(|e| words(&e))?;
        // Lowest priority, in case the two connections ever share a queue.
        let _ = send.set_priority(-1);
        send.write_chunk(request).await.map_err(|e| words(&e))?;
        let mut file = file.open_raw().map_err(|e| words(&e))?;
        loop {
            let chunk = tokio::task::block_in_place(|| read_chunk(&mut file)).map_err(|e| words(&e))?;
            if chunk.is_empty() {
                break;
            }
            send.write_chunk(chunk).await.map_err(|e| words(&e))?;
        }
        let _ = send.finish();
        let patience = Duration::from_millis(limits::SNAPSHOT_ANSWER_MS);
        match timeout(patience, receive.read_to_end(limits::MAX_FRAME_BYTES)).await {
            Ok(answer) => answer.map(Bytes::from).map_err(|e| words(&e)),
            Err(_) => Err("the snapshot was sent, but no answer came".to_owned()),
        }
    }

    fn id(&self) -> u64 {
        connection_id(&self.0)
    }

    fn datagrams(&self) -> Option<Datagrams> {
        let path = self.0.stats().path;
        Some(Datagrams {
            largest_bytes: path.current_mtu,
            sent: path.sent_packets,
            lost: path.lost_packets,
        })
    }

    async fn closed(&self) -> String {
        self.0.closed().await.to_string()
    }

    fn close(&self) {
        self.0.close(0u32.into(), b"no longer needed");
    }
}

fn read_chunk(file: &mut std::fs::File) -> std::io::Result<Bytes> {
    let mut chunk = Vec::with_capacity(limits::SNAPSHOT_CHUNK_BYTES);
    file.take(limits::SNAPSHOT_CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
    Ok(Bytes::from(chunk))
}

/// The first address of `host:port` that our socket can reach.
///
/// # Errors
/// A description, when the name has no address.
pub async fn resolve(host_port: &str, local: Option<SocketAddr>) -> Result<SocketAddr, String> {
    let addresses: Vec<SocketAddr> = tokio::net::lookup_host(host_port)
        .await
        .map_err(|e| format!("{host_port}: {e}"))?
        .collect();
    let same_family = addresses
        .iter()
        .find(|a| local.is_none_or(|local| a.is_ipv4() == local.is_ipv4()));
    same_family
        .or(addresses.first())
        .copied()
        .ok_or_else(|| format!("{host_port} has no address"))
}
