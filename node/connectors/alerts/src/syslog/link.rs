//! One connection to a syslog server, until it ends.
//!
//! A syslog server never sends anything, so a completed read signals the end: a closed stream or a refusal. The
//! connection is read all the time; otherwise the first message after a server restart would be written into a dead
//! connection.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use quorate_message::{Message, msg};
use quorate_outbound::{BoxStream, ConnectTimeout};
use socket2::SockRef;
use tokio::io::{AsyncReadExt, AsyncWriteExt, ReadHalf, WriteHalf};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::{Instant, sleep, timeout};

use super::{ServerSettings, Transport};
use crate::limits;
use crate::tls::{self, TlsError};

/// Why a connection failed or ended.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub(super) enum ConnectionError {
    Name(String, #[source] io::Error),
    Connect(String, #[source] io::Error),
    Tls(#[from] TlsError),
    Slow(String),
    Closed,
    Stuck,
    Broken(#[from] io::Error),
}

impl ConnectionError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Name(server, cause) => msg::host_not_resolved(server, cause),
            Self::Connect(server, cause) => msg::server_unreachable(server, cause),
            Self::Tls(error) => error.message(),
            Self::Slow(server) => msg::timed_out_connecting(server),
            Self::Closed => msg::server_closed_connection(),
            Self::Stuck => msg::server_stopped_reading(),
            Self::Broken(cause) => msg::server_connection_lost(cause),
        }
    }
}

/// The two directions of a connection, which are used concurrently.
pub(super) type Connection = (Reader, Writer);

pub(super) enum Reader {
    Datagrams(Arc<UdpSocket>),
    Stream(ReadHalf<BoxStream>),
}

pub(super) enum Writer {
    Datagrams(Arc<UdpSocket>),
    Stream(WriteHalf<BoxStream>),
}

/// Connects within [`limits::CONNECT`].
pub(super) async fn connect(settings: &ServerSettings) -> Result<Connection, ConnectionError> {
    let slow = |_| ConnectionError::Slow(settings.address.clone());
    timeout(limits::CONNECT, open(settings)).await.map_err(slow)?
}

async fn open(settings: &ServerSettings) -> Result<Connection, ConnectionError> {
    if settings.transport == Transport::Udp {
        let socket = Arc::new(connect_udp(settings).await?);
        return Ok((Reader::Datagrams(socket.clone()), Writer::Datagrams(socket)));
    }
    let stream = connect_tcp(settings).await?;
    let stream: BoxStream = match settings.transport {
        Transport::Tls => {
            let files = tls::Files {
                ca: settings.ca.as_deref(),
                identity: settings.certificate.as_deref().zip(settings.key.as_deref()),
            };
            let client = settings.pem.as_ref().map_or_else(|| files.client(), tls::Pem::client)?;
            tls::connect(stream, &client, settings.certified_name()).await?
        }
        Transport::Tcp | Transport::Udp => Box::new(stream),
    };
    let (reading, writing) = tokio::io::split(stream);
    Ok((Reader::Stream(reading), Writer::Stream(writing)))
}

async fn addresses(settings: &ServerSettings) -> Result<Vec<SocketAddr>, ConnectionError> {
    let unknown = |error| ConnectionError::Name(settings.address.clone(), error);
    let (host, port) = settings
        .host_and_port()
        .ok_or_else(|| unknown(io::Error::from(io::ErrorKind::InvalidInput)))?;
    quorate_outbound::resolve(host, port).await.map_err(unknown)
}

async fn connect_tcp(settings: &ServerSettings) -> Result<TcpStream, ConnectionError> {
    let refused = |error| ConnectionError::Connect(settings.address.clone(), error);
    let patience = ConnectTimeout::Until(Instant::now() + limits::CONNECT);
    let stream = quorate_outbound::connect(&addresses(settings).await?, patience).await;
    let stream = stream.map_err(|error| refused(error.into_last()))?;
    // What the module documentation says about repeating relies on these two.
    let socket = SockRef::from(&stream);
    socket
        .set_tcp_user_timeout(Some(limits::UNCONFIRMED))
        .and_then(|()| socket.set_send_buffer_size(limits::SEND_BUFFER_BYTES))
        .and_then(|()| socket.set_keepalive(true))
        .map_err(refused)?;
    Ok(stream)
}

async fn connect_udp(settings: &ServerSettings) -> Result<UdpSocket, ConnectionError> {
    let mut last = io::Error::from(io::ErrorKind::NotFound);
    for address in addresses(settings).await? {
        let any: SocketAddr = match address {
            SocketAddr::V4(_) => ([0; 4], 0).into(),
            SocketAddr::V6(_) => ([0u16; 8], 0).into(),
        };
        let connected = async {
            let socket = UdpSocket::bind(any).await?;
            socket.connect(address).await?;
            io::Result::Ok(socket)
        };
        match connected.await {
            Ok(socket) => return Ok(socket),
            Err(error) => last = error,
        }
    }
    Err(ConnectionError::Connect(settings.address.clone(), last))
}

impl Reader {
    /// Waits for the end of the connection. Cancel-safe.
    pub async fn ended(&mut self) -> ConnectionError {
        let mut heard = [0; 512];
        loop {
            let read = match self {
                Reader::Datagrams(socket) => socket.recv(&mut heard).await.map(|_| 1),
                Reader::Stream(stream) => stream.read(&mut heard).await,
            };
            match read {
                Ok(0) => return ConnectionError::Closed,
                Ok(_) => {}
                Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return ConnectionError::Closed,
                Err(error) => return error.into(),
            }
        }
    }
}

impl Writer {
    /// Fails if the server's name has another address now. Datagrams to the previous one would never fail.
    pub async fn check_address(&mut self, settings: &ServerSettings) -> Result<(), ConnectionError> {
        match self {
            Writer::Datagrams(socket) if !addresses(settings).await?.contains(&socket.peer_addr()?) => {
                Err(io::Error::other("its address has changed").into())
            }
            _ => Ok(()),
        }
    }

    /// Hands all frames to the kernel.
    pub async fn write(&mut self, frames: &[Arc<[u8]>]) -> Result<(), ConnectionError> {
        match self {
            Writer::Datagrams(socket) => {
                for burst in frames.chunks(limits::DATAGRAM_BURST) {
                    for frame in burst {
                        socket.send(frame).await?;
                    }
                    sleep(limits::DATAGRAM_PAUSE).await;
                }
                Ok(())
            }
            Writer::Stream(stream) => {
                stream.write_all(&frames.concat()).await?;
                Ok(stream.flush().await?)
            }
        }
    }

    /// Signals that no more data will follow.
    pub async fn close(&mut self) -> io::Result<()> {
        match self {
            Writer::Datagrams(_) => Ok(()),
            Writer::Stream(stream) => stream.shutdown().await,
        }
    }

    pub fn is_stream(&self) -> bool {
        matches!(self, Writer::Stream(_))
    }
}
