//! A tunnel: QUIC's datagrams through a TLS connection, for networks that pass no UDP (ADR 92).
//!
//! Each tunnel has a QUIC endpoint of its own, whose socket leads only to the other end. It carries the one connection
//! for which it was dialled, and ends with it. A replica that only dials out also accepts calls through it.
//!
//! Caveat: TCP delivers in order, so one lost packet delays everything behind it.

mod dial;
mod envelope;
pub mod frames;
mod kernel;
mod listen;
mod metered;
mod socket;
mod tasks;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use quinn::{Endpoint, EndpointConfig, ServerConfig};
use rustls_pki_types::CertificateDer;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_rustls::TlsStream;

pub use self::dial::{OpenError, TunnelDialer, accepts_tunnels};
pub use self::kernel::Segments;
pub use self::listen::{Acceptor, Listener};
use self::metered::Metered;
use self::socket::Socket;
use self::tasks::Tasks;
use crate::limits;

/// An open tunnel. Dropping it ends it at once, with all its connections.
pub struct Tunnel {
    pub endpoint: Endpoint,
    /// The other end of the TCP connection, which may be a proxy.
    pub peer: SocketAddr,
    /// The certificate of the end that has accepted it.
    pub unverified_certificate: Option<CertificateDer<'static>>,
    /// A second handle of the connection, for its statistics.
    tcp: socket2::Socket,
    is_identified: Arc<AtomicBool>,
    tasks: Arc<Tasks>,
    /// Closed when `pump` has ended.
    running: mpsc::Sender<()>,
    pump: JoinHandle<()>,
}

impl Tunnel {
    /// With `server`, its endpoint accepts connections.
    fn start(mut stream: TlsStream<Metered<TcpStream>>, server: Option<ServerConfig>) -> io::Result<Self> {
        stream.get_mut().0.allowed_bytes = limits::STRANGER_TUNNEL_BYTES;
        let (metered, session) = stream.get_ref();
        let (tcp, is_identified) = (&metered.stream, metered.is_identified.clone());
        let shown = session.peer_certificates().and_then(<[_]>::first).cloned();
        let (peer, tcp) = (tcp.peer_addr()?, socket2::SockRef::from(tcp).try_clone()?);
        kernel::tune(&tcp)?;
        let (socket, arriving) = Socket::new(peer);
        let (config, tasks) = (EndpointConfig::default(), Arc::new(Tasks::default()));
        let endpoint = Endpoint::new_with_abstract_socket(config, server, socket.clone(), tasks.clone())?;
        let (running, runs) = mpsc::channel(1);
        let closing = endpoint.clone();
        let pump = tokio::spawn(async move {
            let _runs = runs;
            let (reader, writer) = tokio::io::split(stream);
            tokio::select! {
                () = receive(reader, arriving) => {}
                never = send(writer, &socket) => match never {},
            }
            closing.close(0u32.into(), b"the tunnel has ended");
        });
        Ok(Self {
            endpoint,
            peer,
            unverified_certificate: shown,
            tcp,
            is_identified,
            tasks,
            running,
            pump,
        })
    }

    /// Lifts the limit on what the other end may send, once QUIC has shown who it is.
    pub fn note_identified(&self) {
        self.is_identified.store(true, Ordering::Relaxed);
    }

    pub fn segments(&self) -> Option<Segments> {
        kernel::segments(&self.tcp)
    }

    /// Completes when the other end has closed the tunnel, or it has broken.
    pub async fn ended(&self) {
        self.running.closed().await;
    }
}

impl Drop for Tunnel {
    fn drop(&mut self) {
        self.pump.abort();
        self.endpoint.close(0u32.into(), b"the tunnel has ended");
        // Not for a member: it would replace the reason why its connection has ended, which others still read.
        if !self.is_identified.load(Ordering::Relaxed) {
            self.tasks.end();
        }
    }
}

/// Returns at the end of the stream, when QUIC has taken every datagram. The last one may say why the peer has left.
async fn receive(mut stream: impl AsyncRead + Unpin, arriving: mpsc::Sender<Vec<u8>>) {
    while let Ok(datagram) = frames::read(&mut stream).await {
        if arriving.send(datagram).await.is_err() {
            return;
        }
    }
    let _ = arriving.reserve_many(arriving.max_capacity()).await;
}

/// A stream that cannot be written cannot be read for much longer, so only [`receive`] ends the tunnel.
async fn send(mut stream: impl AsyncWrite + Unpin, socket: &Socket) -> std::convert::Infallible {
    let mut frames = Vec::new();
    loop {
        socket.take_frames(&mut frames).await;
        if stream.write_all(&frames).await.is_ok() {
            let _ = stream.flush().await;
        }
    }
}
