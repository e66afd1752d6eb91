//! The accepting end of tunnels.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use quinn::{Incoming, ServerConfig};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

use super::metered::Metered;
use super::{Tunnel, envelope, kernel};
use crate::errors::StartError;
use crate::limits;
use crate::ports::Pace;
use crate::transport::credentials::Credentials;
use crate::transport::tls;

/// The TCP ports of a node.
pub struct Listener(Vec<TcpListener>);

impl Listener {
    /// Opens those that it can. Before release 0.6, another program could have the cluster port for TCP.
    pub fn open(addresses: &[SocketAddr]) -> Self {
        let mut listeners = Vec::new();
        for address in addresses {
            let opened = quorate_sockets::bind_tcp(*address);
            match opened.and_then(|listener| kernel::limit_segments(&listener).map(|()| listener)) {
                Ok(listener) => listeners.push(listener),
                Err(error) => tracing::warn!(
                    %address,
                    %error,
                    "cannot listen for other nodes on this TCP port; free it and restart, or set cluster.tcp = false"
                ),
            }
        }
        Self(listeners)
    }

    /// The next connection. Never completes if there is no port.
    pub async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            // The ports take turns, so that a flood at one does not close the other.
            self.0.reverse();
            let accepted = std::future::poll_fn(|cx| {
                let mut polls = self.0.iter().map(|listener| listener.poll_accept(cx));
                polls.find(Poll::is_ready).unwrap_or(Poll::Pending)
            });
            match accepted.await {
                Ok(connection) => return connection,
                // For example, the process has no file descriptor left.
                Err(_) => sleep(Duration::from_millis(limits::RECONNECT_MS)).await,
            }
        }
    }
}

/// Turns TCP connections into tunnels.
#[derive(Clone)]
pub struct Acceptor {
    envelope: TlsAcceptor,
    server: ServerConfig,
}

impl Acceptor {
    pub fn new(credentials: &Arc<Credentials>) -> Result<Self, StartError> {
        let mut server = tls::server_config(credentials)?;
        server.max_incoming(1);
        Ok(Self {
            envelope: envelope::acceptor(credentials)?,
            server,
        })
    }

    /// The tunnel, and the start of the connection for which it was dialled. No other connection is ever accepted.
    pub async fn accept(&self, stream: TcpStream) -> io::Result<(Tunnel, Incoming)> {
        let accepting = async {
            stream.set_nodelay(true)?;
            let stream = self.envelope.accept(Metered::new(stream)).await?;
            let tunnel = Tunnel::start(stream.into(), Some(self.server.clone()))?;
            let incoming = tunnel.endpoint.accept().await.ok_or(io::ErrorKind::UnexpectedEof)?;
            Ok((tunnel, incoming))
        };
        timeout(Pace::Slow.connect_timeout(), accepting).await?
    }
}
