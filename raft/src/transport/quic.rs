//! The network of a node: QUIC connections, one stream per exchange.

use std::collections::BTreeMap;
use std::io::{Read, Seek, SeekFrom};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use quinn::{ClientConfig, Connection, ConnectionError, Endpoint, SendStream};
use quorate_storage::SnapshotFile;
use rustls_pki_types::CertificateDer;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::credentials::Credentials;
use super::distrust::Distrust;
use super::tls;
use crate::errors::StartError;
use crate::node::Identity;
use crate::ports::{CallError, Datagrams, Link, Network, Pace, Waiting};
use crate::previous_cluster::PreviousCluster;
use crate::{limits, pki};

/// Why there is no connection if nothing at all came back.
pub const NO_ANSWER: &str = "no answer";

/// Connects from the node's only socket.
pub struct Quic {
    pub endpoint: Endpoint,
    local_addr: SocketAddr,
    client: ClientConfig,
    /// Only its ids are used.
    identity: Identity,
    pub credentials: Arc<Credentials>,
    /// Where each member was last looked for. It connects to others from one of these addresses.
    members: Mutex<BTreeMap<u64, Vec<SocketAddr>>>,
    distrust: Arc<Distrust>,
    pub streams: Streams,
}

/// The number of open streams.
#[derive(Clone, Default)]
pub struct Streams(Arc<AtomicUsize>);

impl Streams {
    /// Counts one stream until the result is dropped.
    pub fn open(&self) -> OpenStream {
        self.0.fetch_add(1, Ordering::Relaxed);
        OpenStream(self.clone())
    }
}

pub struct OpenStream(Streams);

impl Drop for OpenStream {
    fn drop(&mut self) {
        self.0.0.fetch_sub(1, Ordering::Relaxed);
    }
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
            distrust: Arc::default(),
            streams: Streams::default(),
        })
    }

    /// Whether a member is known to be at this address.
    pub fn has_member_at(&self, address: SocketAddr) -> bool {
        let address = canonical(address);
        self.members.lock().values().any(|member| member.contains(&address))
    }
}

/// An IPv4 address is written as such, also on a socket for both versions.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

#[async_trait::async_trait]
impl Network for Quic {
    async fn connect(&self, node: u64, address: &str, pace: Pace) -> Result<Arc<dyn Link>, String> {
        let addresses = resolve(address).await?;
        let known = addresses.iter().copied().map(canonical).collect();
        self.members.lock().insert(node, known);
        if self.credentials.would_call_in_vain() {
            return Err("this node's certificate has expired; see `quorate certificate --help`".into());
        }
        let name = tls::server_name(&self.identity, node);
        let mut client = self.client.clone();
        client.transport_config(Arc::new(tls::transport(pace)));
        let connected = dial(&self.endpoint, &client, &addresses, &name, pace.connect_timeout()).await;
        if let Err(DialError::Failed(error)) = &connected {
            self.distrust.note(error);
        }
        let connection = connected.map_err(|error| error.to_string())?;
        // TLS has checked that one of the certificate's names is this node's. We also check that it is the node name
        // that the certificate stands for.
        if shown_id(&connection, &self.identity.cluster_id) != Some(node) {
            connection.close(1u32.into(), b"another node was expected");
            return Err("a different node answers at this address".into());
        }
        let watch = self.distrust.watch(connection.clone());
        let guarding = self.credentials.clone().guard(connection.clone());
        let guard = tokio::spawn(async move {
            guarding.await;
            drop(watch);
        });
        Ok(Arc::new(QuicLink {
            connection,
            guard,
            streams: self.streams.clone(),
            is_doubtful: AtomicBool::new(false),
        }))
    }

    fn certify(&self, identity: &Identity) -> Result<(), StartError> {
        self.credentials.replace(identity)
    }

    fn turn_away(&self, former: Arc<PreviousCluster>) {
        self.credentials.recognise(former);
    }

    fn meets_another_ca(&self) -> bool {
        self.distrust.is_recent()
    }

    fn open_streams(&self) -> usize {
        self.streams.0.load(Ordering::Relaxed)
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
struct QuicLink {
    connection: Connection,
    guard: JoinHandle<()>,
    streams: Streams,
    is_doubtful: AtomicBool,
}

impl Drop for QuicLink {
    /// The guard would keep the connection open.
    fn drop(&mut self) {
        self.guard.abort();
    }
}

#[async_trait::async_trait]
impl Link for QuicLink {
    async fn exchange(&self, mut request: Vec<Bytes>) -> Result<Bytes, CallError> {
        let _open = self.streams.open();
        let not_sent = |error: quinn::ConnectionError| CallError::NotSent(error.to_string());
        let (stream, mut receive) = self.connection.open_bi().await.map_err(not_sent)?;
        let lost = |error: &dyn std::fmt::Display| CallError::Lost(error.to_string());
        let is_large = request.iter().map(Bytes::len).sum::<usize>() >= limits::LARGE_REQUEST_BYTES;
        let mut send = Sending {
            stream,
            is_doubtful: is_large.then_some(&self.is_doubtful),
        };
        send.stream.write_all_chunks(&mut request).await.map_err(|e| lost(&e))?;
        let _ = send.stream.finish();
        let answer = receive.read_to_end(limits::MAX_FRAME_BYTES).await;
        if let Some(is_doubtful) = send.is_doubtful.take() {
            is_doubtful.store(false, Ordering::Relaxed);
        }
        answer.map(Bytes::from).map_err(|e| lost(&e))
    }

    async fn exchange_with_file(&self, request: Bytes, file: &SnapshotFile, offset: u64) -> Result<Bytes, String> {
        let _open = self.streams.open();
        let words = |error: &dyn std::fmt::Display| error.to_string();
        let (mut send, mut receive) = self.connection.open_bi().await.map_err(|e| words(&e))?;
        // Lowest priority, in case the two connections ever share a queue.
        let _ = send.set_priority(-1);
        send.write_chunk(request).await.map_err(|e| words(&e))?;
        let mut file = file.open_raw().map_err(|e| words(&e))?;
        file.seek(SeekFrom::Start(offset)).map_err(|e| words(&e))?;
        let patience = Duration::from_millis(limits::SNAPSHOT_ANSWER_MS);
        loop {
            let read = move || Ok((read_chunk(&mut file)?, file));
            let (chunk, rest) = Waiting::OnThreads.run(read).await.map_err(|e| words(&e))?;
            file = rest;
            if chunk.is_empty() {
                break;
            }
            let written = timeout(patience, send.write_chunk(chunk)).await;
            written
                .map_err(|_| "the node does not read the snapshot")?
                .map_err(|e| words(&e))?;
        }
        let _ = send.finish();
        match timeout(patience, receive.read_to_end(limits::MAX_FRAME_BYTES)).await {
            Ok(answer) => answer.map(Bytes::from).map_err(|e| words(&e)),
            Err(_) => Err("the snapshot was sent, but no answer came".to_owned()),
        }
    }

    fn id(&self) -> u64 {
        connection_id(&self.connection)
    }

    fn datagrams(&self) -> Option<Datagrams> {
        let path = self.connection.stats().path;
        Some(Datagrams {
            largest_bytes: path.current_mtu,
            sent: path.sent_packets,
            lost: path.lost_packets,
        })
    }

    fn is_doubtful(&self) -> bool {
        self.is_doubtful.load(Ordering::Relaxed)
    }

    async fn closed(&self) -> String {
        self.connection.closed().await.to_string()
    }

    fn close(&self) {
        self.connection.close(0u32.into(), b"no longer needed");
    }
}

/// A request on its way. QUIC would send all of it even after its caller has given up, in front of the next attempt.
struct Sending<'a> {
    stream: SendStream,
    /// Only for a large request without an answer: its link's [`Link::is_doubtful`].
    is_doubtful: Option<&'a AtomicBool>,
}

impl Drop for Sending<'_> {
    fn drop(&mut self) {
        if let Some(is_doubtful) = self.is_doubtful {
            is_doubtful.store(true, Ordering::Relaxed);
            let _ = self.stream.reset(0u32.into());
        }
    }
}

fn read_chunk(file: &mut std::fs::File) -> std::io::Result<Bytes> {
    let mut chunk = Vec::with_capacity(limits::SNAPSHOT_CHUNK_BYTES);
    file.take(limits::SNAPSHOT_CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
    Ok(Bytes::from(chunk))
}

/// The addresses of `host:port`.
///
/// # Errors
/// A description, when the name has no address.
pub async fn resolve(host_port: &str) -> Result<Vec<SocketAddr>, String> {
    let found = quorate_sockets::resolve_with_port(host_port).await;
    found.map_err(|error| format!("{host_port}: {error}"))
}

/// Why there is no connection to any address of a host.
#[derive(Debug, thiserror::Error)]
pub enum DialError {
    #[error("{}", NO_ANSWER)]
    NoAnswer,
    #[error(transparent)]
    NotSent(#[from] quinn::ConnectError),
    #[error(transparent)]
    Failed(ConnectionError),
}

/// Connects to the first of these addresses that completes the handshake, and gives each one `patience` for it.
///
/// # Errors
/// That of the first address where more than silence happened, if there is one.
pub async fn dial(
    endpoint: &Endpoint,
    config: &ClientConfig,
    addresses: &[SocketAddr],
    name: &str,
    patience: Duration,
) -> Result<Connection, DialError> {
    let (local, mut addresses) = (endpoint.local_addr().ok(), addresses.to_vec());
    let is_usable = |remote: &SocketAddr| local.is_none_or(|local| quorate_sockets::can_send(local, *remote));
    if addresses.iter().any(is_usable) {
        addresses.retain(is_usable);
    }
    let attempt = |address| async move {
        match timeout(patience, endpoint.connect_with(config.clone(), address, name)?).await {
            Err(_) | Ok(Err(ConnectionError::TimedOut)) => Err(DialError::NoAnswer),
            Ok(connected) => connected.map_err(DialError::Failed),
        }
    };
    let connected = quorate_sockets::race(&addresses, patience, attempt).await;
    connected.map_err(|failures| {
        let mut errors = failures.into_iter().map(|(_, error)| error);
        let telling = errors.find(|error| !matches!(error, DialError::NoAnswer));
        telling.unwrap_or(DialError::NoAnswer)
    })
}
