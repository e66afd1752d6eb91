//! The network of a node: QUIC connections, one stream per exchange.

use std::collections::BTreeMap;
use std::io::{Read, Seek, SeekFrom};
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use quinn::{ClientConfig, Connection, Endpoint, SendStream};
use quorate_storage::SnapshotFile;
use rustls_pki_types::CertificateDer;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::credentials::Credentials;
use super::distrust::Distrust;
use super::sockets::{self, Call, DialError, Dialled, Sockets};
use super::tls;
use super::tunnel::Tunnel;
use crate::config::Connectivity;
use crate::errors::StartError;
use crate::node::Identity;
use crate::ports::{CallError, Caller, Datagrams, Link, Network, Pace, Route, Waiting};
use crate::previous_cluster::PreviousCluster;
use crate::{limits, pki};

/// Connects to other nodes.
pub struct Quic {
    pub sockets: Sockets,
    client: ClientConfig,
    /// Only its ids are used.
    identity: Identity,
    pub credentials: Arc<Credentials>,
    /// Where each member was last looked for. It connects to others from one of these addresses.
    members: Mutex<BTreeMap<u64, Vec<SocketAddr>>>,
    /// Where the last tunnel of each member has come from: perhaps a proxy, or a NAT device.
    tunnel_sources: Mutex<BTreeMap<u64, IpAddr>>,
    /// The tunnels that members have dialled, by the connection in each.
    accepted: Mutex<BTreeMap<u64, Weak<Tunnel>>>,
    /// On a replica that only dials out: gets the endpoint of each tunnel, to answer the calls that come through it.
    dialled: Option<mpsc::UnboundedSender<Endpoint>>,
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
    /// When the identity is unusable, or the cluster port is taken.
    pub fn for_asking(connectivity: &Connectivity, identity: Identity) -> Result<Self, StartError> {
        Self::new(
            Credentials::new(&identity)?,
            Sockets::for_asking(connectivity)?,
            identity,
        )
    }

    /// For sockets that accept connections with the same credentials.
    ///
    /// # Errors
    /// When the identity is unusable.
    pub fn new(credentials: Arc<Credentials>, sockets: Sockets, identity: Identity) -> Result<Self, StartError> {
        Ok(Self {
            sockets,
            client: tls::client_config(&credentials)?,
            credentials,
            identity,
            members: Mutex::default(),
            tunnel_sources: Mutex::default(),
            accepted: Mutex::default(),
            dialled: None,
            distrust: Arc::default(),
            streams: Streams::default(),
        })
    }

    /// Lets the other end of each tunnel that this node dials call back. Returns the endpoints of those tunnels.
    pub fn accept_calls_back(&mut self) -> Result<mpsc::UnboundedReceiver<Endpoint>, StartError> {
        let no_tcp = || StartError::Config("a node without a cluster port needs TCP".to_owned());
        self.sockets.tcp.as_mut().ok_or_else(no_tcp)?.server = Some(tls::server_config(&self.credentials)?);
        let (dialled, endpoints) = mpsc::unbounded_channel();
        self.dialled = Some(dialled);
        Ok(endpoints)
    }

    /// Whether a member is known to send datagrams from this address.
    pub fn has_member_at(&self, address: SocketAddr) -> bool {
        let address = canonical(address);
        self.members.lock().values().any(|member| member.contains(&address))
    }

    /// Whether a member may dial a tunnel from this address.
    pub fn has_member_on(&self, host: IpAddr) -> bool {
        let host = host.to_canonical();
        self.members.lock().values().flatten().any(|member| member.ip() == host)
            || self.tunnel_sources.lock().values().any(|source| *source == host)
    }

    /// Records a tunnel in which a member has connected, for [`Route::Back`].
    pub fn note_accepted(&self, caller: Caller, tunnel: &Arc<Tunnel>) {
        let source = tunnel.peer.ip().to_canonical();
        self.tunnel_sources.lock().insert(caller.node, source);
        let mut accepted = self.accepted.lock();
        accepted.retain(|_, tunnel| tunnel.strong_count() > 0);
        accepted.insert(caller.connection, Arc::downgrade(tunnel));
    }

    /// The node of this cluster that accepts a tunnel at this address. Only a call to that node confirms it.
    pub async fn node_at(&self, address: &str) -> Option<u64> {
        let dialer = self.sockets.tcp.as_ref()?;
        let tunnel = dialer.open(address, Pace::Slow.connect_timeout()).await.ok()?;
        let shown = tunnel.unverified_certificate.as_ref()?;
        self.credentials.verify(shown).ok()?;
        pki::node_id_of(&self.identity.cluster_id, shown)
    }

    /// Like [`Network::connect`], and says whether anything has answered.
    pub async fn call(&self, node: u64, address: &str, pace: Pace, route: Route) -> Result<Arc<dyn Link>, Unconnected> {
        if self.credentials.would_call_in_vain() {
            let why = "this node's certificate has expired; see `quorate certificate --help`";
            return Err(Unconnected::Silent(why.to_owned()));
        }
        let Dialled { connection, tunnel } = match self.dial(node, address, pace, route).await {
            Ok(dialled) => dialled,
            Err(DialError::Unreachable(tried)) => return Err(Unconnected::Silent(tried)),
            Err(DialError::Failed(error)) => {
                self.distrust.note(&error);
                return Err(Unconnected::Other(error.to_string()));
            }
        };
        // TLS has checked that one of the certificate's names is this node's. We also check that it is the node name
        // that the certificate stands for.
        if shown_id(&connection, &self.identity.cluster_id) != Some(node) {
            connection.close(1u32.into(), b"another node was expected");
            return Err(Unconnected::Other("a different node answers at this address".into()));
        }
        if let (Some(dialled), Some(tunnel)) = (&self.dialled, &tunnel) {
            let _ = dialled.send(tunnel.endpoint.clone());
        }
        let watch = self.distrust.watch(connection.clone());
        let guarding = self.credentials.clone().guard(connection.clone());
        let guard = tokio::spawn(async move {
            guarding.await;
            drop(watch);
        });
        Ok(Arc::new(QuicLink {
            route: match (route, &tunnel) {
                (Route::Back(_), _) => route,
                (_, Some(_)) => Route::Tcp,
                (_, None) => Route::Udp,
            },
            connection,
            tunnel,
            guard,
            streams: self.streams.clone(),
            is_doubtful: AtomicBool::new(false),
        }))
    }

    async fn dial(&self, node: u64, address: &str, pace: Pace, route: Route) -> Result<Dialled, DialError> {
        let name = tls::server_name(&self.identity, node);
        let mut config = self.client.clone();
        config.transport_config(Arc::new(tls::transport(pace)));
        let call = Call {
            config: &config,
            address,
            name: &name,
            patience: pace.connect_timeout(),
            pace,
        };
        let dialling = async {
            match route {
                Route::Any => self.sockets.dial(call).await,
                Route::Udp => self.sockets.dial_udp(call).await,
                Route::Tcp => self.sockets.dial_tcp_first(call).await,
                Route::Back(connection) => {
                    let tunnel = self.accepted.lock().get(&connection).and_then(Weak::upgrade);
                    let tunnel = tunnel.ok_or_else(|| DialError::Unreachable("its tunnel has ended".to_owned()))?;
                    sockets::through(tunnel, call).await
                }
            }
        };
        tokio::pin!(dialling);
        // A proxy may know a name that the name server here does not, so the call must not wait for this lookup.
        tokio::select! {
            biased;
            () = self.note_address(node, address) => dialling.await,
            dialled = &mut dialling => dialled,
        }
    }

    async fn note_address(&self, node: u64, address: &str) {
        if self.sockets.udp.is_some()
            && let Ok(addresses) = quorate_sockets::resolve_with_port(address).await
        {
            let known = addresses.into_iter().map(canonical).collect();
            self.members.lock().insert(node, known);
        }
    }
}

/// Why there is no link.
#[derive(Debug, thiserror::Error)]
pub enum Unconnected {
    /// No node has answered.
    #[error("{0}")]
    Silent(String),
    /// A node has answered that is not the member, or that does not accept this one.
    #[error("{0}")]
    Other(String),
}

/// An IPv4 address is written as such, also on a socket for both versions.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

#[async_trait::async_trait]
impl Network for Quic {
    async fn connect(&self, node: u64, address: &str, pace: Pace, route: Route) -> Result<Arc<dyn Link>, String> {
        let link = self.call(node, address, pace, route).await;
        link.map_err(|error| error.to_string())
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

    fn has_udp(&self) -> bool {
        self.sockets.udp.is_some()
    }

    async fn close(&self) {
        let Some(endpoint) = &self.sockets.udp else { return };
        endpoint.close(0u32.into(), b"stopping");
        let patience = Duration::from_millis(limits::CLOSE_PATIENCE_MS);
        let _ = timeout(patience, endpoint.wait_idle()).await;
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
    route: Route,
    tunnel: Option<Arc<Tunnel>>,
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

    fn route(&self) -> Route {
        self.route
    }

    fn datagrams(&self) -> Option<Datagrams> {
        if let Some(tunnel) = &self.tunnel {
            // TCP repeats what is lost, so QUIC sees no loss.
            let segments = tunnel.segments()?;
            return Some(Datagrams {
                largest_bytes: None,
                sent: segments.sent.into(),
                lost: segments.retransmitted.into(),
            });
        }
        let path = self.connection.stats().path;
        Some(Datagrams {
            largest_bytes: Some(path.current_mtu),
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
