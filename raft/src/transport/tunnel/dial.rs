//! The calling end of tunnels.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use parking_lot::Mutex;
use quinn::ServerConfig;
use quorate_outbound::{host_and_port, plain, reach_node};
use rustls_pki_types::ServerName;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::TlsConnector;

use super::metered::Metered;
use super::{Tunnel, envelope, kernel};
use crate::config::Tcp;
use crate::limits;
use crate::ports::Pace;
use crate::transport::sockets::NO_ANSWER;

pub struct TunnelDialer {
    settings: Tcp,
    /// The address of the cluster port, if it is a particular one. Firewalls expect the node's packets from there.
    source: Option<IpAddr>,
    envelope: TlsConnector,
    /// By host and port.
    next_turns: Mutex<BTreeMap<(String, u16), Instant>>,
    /// Set if the other end may call back.
    pub server: Option<ServerConfig>,
}

/// Why there is no tunnel.
#[derive(Debug, thiserror::Error)]
#[error("{tried}")]
pub struct OpenError {
    /// What happened at each port.
    tried: String,
    /// Whether the host has said that nothing listens there. Asking again then costs almost nothing.
    pub is_refused: bool,
}

/// Whether a node, rather than another program, has this TCP port.
pub async fn accepts_tunnels(address: SocketAddr) -> bool {
    let (dialer, address) = (TunnelDialer::new(Tcp::default(), None), address.to_string());
    let tunnel = dialer.open(&address, Pace::Full.connect_timeout()).await;
    tunnel.is_ok()
}

impl TunnelDialer {
    pub fn new(settings: Tcp, listen: Option<SocketAddr>) -> Self {
        Self {
            settings,
            source: listen.map(|it| it.ip()).filter(|ip| !ip.is_unspecified()),
            envelope: envelope::connector(),
            next_turns: Mutex::default(),
            server: None,
        }
    }

    /// Opens a tunnel to `host_port`, or to the second port of that host. Each step gets `patience`.
    pub async fn open(&self, host_port: &str, patience: Duration) -> Result<Tunnel, OpenError> {
        let Some((host, Some(port))) = host_and_port(host_port) else {
            return Err(OpenError {
                tried: format!("{host_port} is not HOST:PORT"),
                is_refused: false,
            });
        };
        let mut ports = vec![port];
        ports.extend(self.settings.second_port.filter(|second| *second != port));
        let opened = quorate_sockets::race(&ports, patience, |port| self.open_at(host, port, patience)).await;
        opened.map_err(|failures| OpenError {
            is_refused: failures.iter().all(|(_, error)| error.is_refused),
            tried: Vec::from_iter(failures.into_iter().map(|(_, error)| error.tried)).join("; "),
        })
    }

    async fn open_at(&self, host: &str, port: u16, patience: Duration) -> Result<Tunnel, OpenError> {
        let error = match self.try_to_open(host, port, patience).await {
            Ok(tunnel) => return Ok(tunnel),
            Err(error) => error,
        };
        let problem = match error.kind() {
            // A machine that is off causes these in turn.
            io::ErrorKind::TimedOut | io::ErrorKind::HostUnreachable => NO_ANSWER.to_owned(),
            io::ErrorKind::InvalidData => format!("another program answers there ({error})"),
            _ => plain(&error),
        };
        let mut tried = format!("TCP port {port}");
        if let Some(proxy) = &self.settings.proxy {
            tried = format!("{tried} through the proxy {proxy}");
        }
        Err(OpenError {
            tried: format!("{tried}: {problem}"),
            is_refused: error.kind() == io::ErrorKind::ConnectionRefused,
        })
    }

    async fn try_to_open(&self, host: &str, port: u16, patience: Duration) -> io::Result<Tunnel> {
        let stream = match &self.settings.proxy {
            Some(proxy) => {
                sleep_until(self.turn_at_proxy(host, port)).await;
                // The proxy resolves the name. It answers when both connections are open.
                let reached = timeout(2 * patience, reach_node((host, port), proxy, patience)).await?;
                reached.map_err(|error| io::Error::other(error.to_string()))?
            }
            None => timeout(patience, self.connect(host, port, patience)).await??,
        };
        stream.set_nodelay(true)?;
        // Firewalls that look at TLS compare this name with the destination.
        let name = ServerName::try_from(host.to_owned()).unwrap_or(stream.peer_addr()?.ip().into());
        let stream = timeout(patience, self.envelope.connect(name, Metered::new(stream))).await??;
        if stream.get_ref().1.alpn_protocol().is_none() {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "it knows no tunnels"));
        }
        Tunnel::start(stream.into(), self.server.clone())
    }

    /// When the proxy may be asked for this destination.
    fn turn_at_proxy(&self, host: &str, port: u16) -> Instant {
        let (mut turns, now) = (self.next_turns.lock(), Instant::now());
        turns.retain(|_, next| *next > now);
        let pause = Duration::from_millis(limits::PROXY_PAUSE_MS);
        let next = turns.entry((host.to_owned(), port)).or_insert(now);
        // An attempt that was given up must not delay later ones further.
        let turn = (*next).min(now + pause);
        *next = turn + pause;
        turn
    }

    async fn connect(&self, host: &str, port: u16, patience: Duration) -> io::Result<TcpStream> {
        let attempt = |address: SocketAddr| async move {
            let socket = match address {
                SocketAddr::V4(_) => TcpSocket::new_v4()?,
                SocketAddr::V6(_) => TcpSocket::new_v6()?,
            };
            kernel::limit_segments(&socket)?;
            if let Some(source) = self.source
                && source.is_ipv4() == address.is_ipv4()
            {
                socket.bind((source, 0).into())?;
            }
            socket.connect(address).await
        };
        let addresses = quorate_sockets::resolve(host, port).await?;
        let connected = quorate_sockets::race(&addresses, patience, attempt).await;
        connected.map_err(|failures| {
            let first = failures.into_iter().next();
            first.map_or(io::ErrorKind::AddrNotAvailable.into(), |(_, error)| error)
        })
    }
}
