//! The HTTP/1.1 client of all tests and benchmarks, and a [`Browser`] that keeps cookies.
//!
//! The client sends a [`Request`] as it is written, adds only `host` and `content-length`, and never retries. It uses
//! no proxy and no DNS. Messages may appear in debug output, because all secrets in them belong to the test.
//!
//! Use something else only for one of these reasons:
//!
//! * The point is an independent client. curl verifies the nodes' certificates with OpenSSL, signs requests to MinIO,
//!   and runs in the guide's examples.
//! * The bytes on the socket are the subject. The listener tests of `quorate-web` send incomplete and oversized
//!   requests while they control the server's clock.
//! * The load generator (`bench/src/connection.rs`) serves hundreds of connections from one thread, to leave the
//!   processor to the servers.

mod browser;
mod message;
mod page;
mod tls;

use std::io::{BufReader, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::{os::unix::net::UnixStream, sync::Arc, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use socket2::{Domain, SockAddr, Socket, Type};

pub use self::browser::Browser;
pub use self::message::{Pairs, Request, Response, changed, decode, encode, respond};
pub use self::page::{attribute, between};
use self::tls::Trust;
pub use self::tls::trusting;
use crate::{Node, limits};

/// How to reach one server.
#[derive(Clone, Debug)]
pub struct Client {
    server: Server,
    /// `None` for plain HTTP.
    trust: Option<Trust>,
    /// The name in the TLS handshake. By default, the server's IP address.
    name: Option<String>,
    /// The `host` header. By default, the server's address.
    host: Option<String>,
    source: Ipv4Addr,
    timeout: Duration,
}

#[derive(Clone, Debug)]
enum Server {
    Tcp(SocketAddr),
    Unix(PathBuf),
}

impl Client {
    /// HTTPS to a node, whose certificate must come from the cluster's CA.
    pub fn of(node: &Node) -> Self {
        Self::verified(node.https, &node.ca_file())
    }

    /// HTTPS with the CAs in this file, which is read for each connection.
    pub fn verified(server: SocketAddr, ca_file: &Path) -> Self {
        Self::new(Server::Tcp(server), Some(Trust::File(ca_file.to_owned())))
    }

    /// HTTPS with any certificate.
    pub fn unverified(server: SocketAddr) -> Self {
        Self::new(Server::Tcp(server), Some(Trust::Any))
    }

    /// HTTPS with settings from [`trusting`].
    pub fn configured(server: SocketAddr, tls: Arc<ClientConfig>) -> Self {
        Self::new(Server::Tcp(server), Some(Trust::Configured(tls)))
    }

    pub fn plain(server: SocketAddr) -> Self {
        Self::new(Server::Tcp(server), None)
    }

    pub fn unix(socket: &Path) -> Self {
        Self::new(Server::Unix(socket.to_owned()), None)
    }

    /// The client for a URL, and the path and query to request. It accepts any certificate.
    ///
    /// # Errors
    /// Unless the URL has a port, and its host is an IP address, `localhost` or a name below `localhost`.
    pub fn for_url(url: &str) -> Result<(Self, String)> {
        let (scheme, rest) = url.split_once("://").with_context(|| format!("{url} is not a URL"))?;
        let rest = rest.split('#').next().unwrap_or(rest);
        let (host, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let (name, port) = host.rsplit_once(':').with_context(|| format!("{url} has no port"))?;
        let is_local = name == "localhost" || name.ends_with(".localhost");
        let server = match is_local {
            true => SocketAddr::from((Ipv4Addr::LOCALHOST, port.parse::<u16>()?)),
            false => host.parse().with_context(|| format!("tests do not resolve {name}"))?,
        };
        let mut client = match scheme {
            "http" => Self::plain(server),
            "https" => Self::unverified(server),
            _ => bail!("{url} is not an HTTP URL"),
        };
        client.name = is_local.then(|| name.to_owned());
        let slash = if target.starts_with('/') { "" } else { "/" };
        Ok((client.with_host(host), format!("{slash}{target}")))
    }

    fn new(server: Server, trust: Option<Trust>) -> Self {
        Self {
            server,
            trust,
            name: None,
            host: None,
            source: Ipv4Addr::UNSPECIFIED,
            timeout: limits::COMMAND,
        }
    }

    /// Sets the `host` header only.
    pub fn with_host(mut self, host: &str) -> Self {
        self.host = Some(host.to_owned());
        self
    }

    /// Sets the `host` header, and the name that the certificate is requested and verified for.
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self.with_host(name)
    }

    /// Connects from this address.
    pub fn with_source(self, source: Ipv4Addr) -> Self {
        Self { source, ..self }
    }

    /// Limits the time to connect, and each read and write.
    pub fn with_timeout(self, timeout: Duration) -> Self {
        Self { timeout, ..self }
    }

    pub fn get(&self, target: &str) -> Result<Response> {
        self.send(&Request::get(target))
    }

    /// Sends a request on a new connection, and returns the response, whatever its status.
    pub fn send(&self, request: &Request) -> Result<Response> {
        self.connect()?.exchange(request)
    }

    /// The exact bytes of a response, whose status must be 200.
    pub fn download(&self, request: &Request) -> Result<Vec<u8>> {
        let mut connection = self.connect()?;
        connection.write(request)?;
        let (response, bytes) = Response::read_bytes(&mut connection.stream)?;
        ensure!(response.status == 200, "{}: {}", request.target, response.head);
        Ok(bytes)
    }

    pub fn connect(&self) -> Result<Connection> {
        let opened = match &self.server {
            Server::Tcp(server) => self.open_tcp(*server).map(|stream| (stream, server.to_string())),
            Server::Unix(path) => self.open_unix(path).map(|stream| (stream, "localhost".to_owned())),
        };
        let (stream, address) = opened.with_context(|| format!("cannot connect to {:?}", self.server))?;
        Ok(Connection {
            stream: BufReader::new(stream),
            host: self.host.clone().unwrap_or(address),
        })
    }

    fn open_tcp(&self, server: SocketAddr) -> Result<Box<dyn Stream>> {
        let socket = Socket::new(Domain::for_address(server), Type::STREAM, None)?;
        if !self.source.is_unspecified() {
            socket.bind(&SockAddr::from(SocketAddr::from((self.source, 0))))?;
        }
        socket.connect_timeout(&server.into(), self.timeout)?;
        let socket = TcpStream::from(socket);
        socket.set_nodelay(true)?;
        socket.set_read_timeout(Some(self.timeout))?;
        socket.set_write_timeout(Some(self.timeout))?;
        let Some(trust) = &self.trust else {
            return Ok(Box::new(socket));
        };
        let name = self.name.clone().unwrap_or_else(|| server.ip().to_string());
        let tls = ClientConnection::new(trust.config()?, name.try_into()?)?;
        Ok(Box::new(StreamOwned::new(tls, socket)))
    }

    fn open_unix(&self, path: &Path) -> Result<Box<dyn Stream>> {
        let socket = UnixStream::connect(path)?;
        socket.set_read_timeout(Some(self.timeout))?;
        socket.set_write_timeout(Some(self.timeout))?;
        Ok(Box::new(socket))
    }
}

/// Sends a request whose target is a URL. See [`Client::for_url`].
pub fn fetch(mut request: Request) -> Result<Response> {
    let client;
    (client, request.target) = Client::for_url(&request.target)?;
    client.send(&request)
}

/// An open connection, for several requests, or to read a response later.
pub struct Connection {
    stream: BufReader<Box<dyn Stream>>,
    host: String,
}

trait Stream: Read + Write + Send {}

impl<T: Read + Write + Send> Stream for T {}

impl Connection {
    pub fn exchange(&mut self, request: &Request) -> Result<Response> {
        let response = self.write(request).and_then(|()| self.read());
        response.with_context(|| format!("no response to {} {:.200}", request.method, request.target))
    }

    pub fn write(&mut self, request: &Request) -> Result<()> {
        // One write: a server that rejects the head closes the socket, and a body that follows would reset it.
        let stream = self.stream.get_mut();
        stream.write_all(&request.to_bytes(&self.host))?;
        Ok(stream.flush()?)
    }

    pub fn read(&mut self) -> Result<Response> {
        Response::read(&mut self.stream)
    }
}
