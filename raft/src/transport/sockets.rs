//! Opens a QUIC connection over whichever protocol gets through: UDP, or else a [tunnel](super::tunnel) over TCP.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use quinn::{ClientConfig, Connection, ConnectionError, Endpoint};
use tokio::time::{Instant, sleep, timeout};

use super::tls;
use super::tunnel::{OpenError, Tunnel, TunnelDialer};
use crate::config::Connectivity;
use crate::errors::StartError;
use crate::limits;
use crate::ports::Pace;

/// Why there is no connection if nothing at all came back.
pub const NO_ANSWER: &str = "no answer";

/// The ways in which a node can call. It has at least one.
pub struct Sockets {
    pub udp: Option<Endpoint>,
    pub tcp: Option<TunnelDialer>,
}

/// Whom to call, and how.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    pub config: &'a ClientConfig,
    /// `host:port`.
    pub address: &'a str,
    /// The name that the server has to prove.
    pub name: &'a str,
    /// The time limit for each handshake.
    pub patience: Duration,
    pub pace: Pace,
}

/// An open connection, which lasts no longer than its tunnel, if it has one.
pub struct Dialled {
    pub connection: Connection,
    pub tunnel: Option<Arc<Tunnel>>,
}

/// Why there is no connection.
#[derive(Debug, thiserror::Error)]
pub enum DialError {
    /// No node has answered. Says what was tried.
    #[error("{0}")]
    Unreachable(String),
    /// One has, and the handshake has failed.
    #[error(transparent)]
    Failed(ConnectionError),
}

impl From<OpenError> for DialError {
    fn from(error: OpenError) -> Self {
        Self::Unreachable(error.to_string())
    }
}

impl Sockets {
    /// With the endpoint that is bound to the cluster port, if there is one.
    pub fn new(udp: Option<Endpoint>, connectivity: &Connectivity) -> Self {
        let tcp = connectivity.tcp.clone();
        Self {
            udp,
            tcp: tcp.map(|settings| TunnelDialer::new(settings, connectivity.listen)),
        }
    }

    /// For a stopped node that only asks. It sends from the cluster port, because firewalls may pass nothing else.
    pub fn for_asking(connectivity: &Connectivity) -> Result<Self, StartError> {
        let udp = connectivity.listen.map(tls::client_endpoint).transpose()?;
        Ok(Self::new(udp, connectivity))
    }

    /// Tries UDP, and TCP too if UDP has not answered after a head start.
    pub async fn dial(&self, call: Call<'_>) -> Result<Dialled, DialError> {
        let Some(dialer) = &self.tcp else {
            return self.dial_udp(call).await;
        };
        if self.udp.is_none() {
            return through(Arc::new(dialer.open(call.address, call.patience).await?), call).await;
        }
        let (udp, tcp) = (self.dial_udp(call), self.fall_back(dialer, call));
        tokio::pin!(udp, tcp);
        let (udp, tcp) = tokio::select! {
            biased;
            dialled = &mut udp => match dialled {
                Err(error @ DialError::Unreachable(_)) => (Err(error), tcp.await),
                answered => return answered,
            },
            dialled = &mut tcp => match dialled {
                Ok(dialled) => return Ok(dialled),
                Err(error) => (udp.await, Err(error)),
            },
        };
        match (udp, tcp) {
            (Err(DialError::Unreachable(udp)), Err(DialError::Unreachable(tcp))) => {
                Err(DialError::Unreachable(format!("{udp}; {tcp}")))
            }
            (Err(DialError::Unreachable(_)), answered) | (answered, _) => answered,
        }
    }

    /// Like [`Sockets::dial`], but UDP is only tried if no tunnel opens soon.
    pub async fn dial_tcp_first(&self, call: Call<'_>) -> Result<Dialled, DialError> {
        if let (Some(_), Some(dialer)) = (&self.udp, &self.tcp)
            && let Ok(Ok(tunnel)) = timeout(call.patience / 2, dialer.open(call.address, call.patience)).await
        {
            return through(Arc::new(tunnel), call).await;
        }
        self.dial(call).await
    }

    /// Connects to the first address of the host that completes the handshake.
    pub async fn dial_udp(&self, call: Call<'_>) -> Result<Dialled, DialError> {
        let Some(endpoint) = &self.udp else {
            return Err(DialError::Unreachable("this node uses no UDP".to_owned()));
        };
        let found = timeout(call.patience, quorate_sockets::resolve_with_port(call.address)).await;
        let mut addresses = match found {
            Ok(Ok(addresses)) => addresses,
            Ok(Err(error)) => return Err(DialError::Unreachable(format!("{}: {error}", call.address))),
            Err(_) => return Err(DialError::Unreachable("the name server does not answer".to_owned())),
        };
        let local = endpoint.local_addr().ok();
        let is_usable = |remote: &SocketAddr| local.is_none_or(|local| quorate_sockets::can_send(local, *remote));
        if addresses.iter().any(is_usable) {
            addresses.retain(is_usable);
        }
        let attempt = |address| handshake(endpoint, address, call);
        let failures = match quorate_sockets::race(&addresses, call.patience, attempt).await {
            Ok(connection) => {
                return Ok(Dialled {
                    connection,
                    tunnel: None,
                });
            }
            Err(failures) => failures,
        };
        let is_silent = |error: &DialError| matches!(error, DialError::Unreachable(_));
        Err(match failures.into_iter().min_by_key(|(_, error)| is_silent(error)) {
            Some((address, DialError::Unreachable(problem))) => {
                DialError::Unreachable(format!("UDP port {}: {problem}", address.port()))
            }
            Some((_, failed)) => failed,
            None => DialError::Unreachable(format!("{} has no address", call.address)),
        })
    }

    /// The attempt with TCP. It ends at about the same time as that with UDP, unless it makes progress.
    async fn fall_back(&self, dialer: &TunnelDialer, call: Call<'_>) -> Result<Dialled, DialError> {
        let (head_start, deadline) = (call.pace.udp_head_start(), Instant::now() + call.patience);
        let (tunnel, took) = loop {
            sleep(head_start).await;
            let begun = Instant::now();
            match dialer.open(call.address, call.patience - head_start).await {
                Ok(tunnel) => break (tunnel, begun.elapsed()),
                Err(error) if error.is_refused && Instant::now() + head_start < deadline => {}
                Err(error) => return Err(error.into()),
            }
        };
        // The peer may have started a moment ago, while QUIC pauses between two of its attempts.
        // A slow proxy says nothing about UDP, and the other end does not keep an unused tunnel for long.
        let patience = took.min(call.patience / 4) + Duration::from_millis(limits::UDP_LAST_CHANCE_MS);
        if let Ok(dialled) = self.dial_udp(Call { patience, ..call }).await {
            return Ok(dialled);
        }
        through(Arc::new(tunnel), call).await
    }
}

/// Connects to the other end of an open tunnel.
pub async fn through(tunnel: Arc<Tunnel>, call: Call<'_>) -> Result<Dialled, DialError> {
    match handshake(&tunnel.endpoint, tunnel.peer, call).await {
        Ok(connection) => {
            tunnel.note_identified();
            Ok(Dialled {
                connection,
                tunnel: Some(tunnel),
            })
        }
        Err(DialError::Unreachable(problem)) => Err(DialError::Unreachable(format!("TCP: connected, but {problem}"))),
        Err(failed) => Err(failed),
    }
}

async fn handshake(endpoint: &Endpoint, address: SocketAddr, call: Call<'_>) -> Result<Connection, DialError> {
    let connecting = endpoint.connect_with(call.config.clone(), address, call.name);
    let connecting = connecting.map_err(|error| DialError::Unreachable(error.to_string()))?;
    match timeout(call.patience, connecting).await {
        // Only the end of its tunnel closes a connection here.
        Err(_) | Ok(Err(ConnectionError::TimedOut | ConnectionError::LocallyClosed)) => {
            Err(DialError::Unreachable(NO_ANSWER.to_owned()))
        }
        Ok(connected) => connected.map_err(DialError::Failed),
    }
}
