//! Sends a request to one or more servers, and retransmits as a NAS does: the same datagram to the same server, then,
//! with a new Identifier and Authenticator, to the next.

use std::{
    fmt,
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    time::{Duration, Instant},
};

use quorate_message::counted;
use quorate_nas::{Answer, ReplyError, Request, Sent};
use quorate_outbound::host_and_port;
use quorate_radius::limits::PACKET_MAX_BYTES;
use tokio::net::UdpSocket;
use zeroize::Zeroizing;

use crate::exit::{Done, Failure, OrFail};

/// RFC 2865 section 3.
const RADIUS_PORT: u16 = 1812;

/// Where and how to send requests.
pub struct Exchange {
    pub servers: Vec<Server>,
    pub secret: Zeroizing<String>,
    pub timeout: Duration,
    pub tries: u32,
    pub source: Option<IpAddr>,
    pub signed: bool,
}

/// A server as the user named it, and its addresses.
#[derive(Debug, Clone)]
pub struct Server {
    pub name: String,
    /// Never empty.
    pub addresses: Vec<SocketAddr>,
}

/// A valid answer, and the server that sent it.
#[derive(Debug)]
pub struct Answered {
    pub server: String,
    pub answer: Answer,
    /// How many times the request was sent to that server.
    pub sent: u32,
    /// Milliseconds since the request was first sent.
    pub took_ms: u64,
}

/// A server that sent no valid answer.
#[derive(Debug)]
pub struct Silence {
    pub server: String,
    pub sent: u32,
    pub waited_ms: u64,
    pub cause: Cause,
}

/// What happened instead of a valid answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// Nothing at all.
    Nothing,
    /// The host answered that nothing listens on that port.
    Refused,
    /// The network reported that the host cannot be reached.
    Unreachable(ErrorKind),
    /// An answer that cannot be trusted.
    Untrusted(ReplyError),
}

impl Server {
    /// Accepts HOST, HOST:PORT, and IPv6 addresses with or without brackets.
    pub async fn resolve(name: &str) -> Done<Server> {
        let unknown = |why: String| {
            Failure::refused(format!("cannot find the server \"{name}\": {why}"))
                .advise("use HOST or HOST:PORT, such as 10.0.0.1 or [2001:db8::1]:1812")
        };
        let (host, port) = host_and_port(name).ok_or_else(|| unknown("not a host and port".to_owned()))?;
        let addresses = quorate_outbound::resolve(host, port.unwrap_or(RADIUS_PORT)).await;
        Ok(Server {
            name: name.to_owned(),
            addresses: addresses.map_err(|e| unknown(e.to_string()))?,
        })
    }
}

impl Exchange {
    /// Sends to one server after another until one answers.
    ///
    /// # Errors
    /// The outer error means that this machine cannot send; the inner one, that no server answered.
    pub async fn ask(&self, request: &Request) -> Done<Result<Answered, Vec<Silence>>> {
        let mut silences = Vec::new();
        for server in &self.servers {
            match self.ask_one(server, request).await? {
                Ok(answered) => return Ok(Ok(answered)),
                Err(silence) => silences.push(silence),
            }
        }
        Ok(Err(silences))
    }

    /// Sends to one address of a server after another, up to `tries` times each.
    ///
    /// # Errors
    /// As [`Exchange::ask`].
    pub async fn ask_one(&self, server: &Server, request: &Request) -> Done<Result<Answered, Silence>> {
        let mut result = self.ask_at(server, server.addresses[0], request).await;
        for address in &server.addresses[1..] {
            if matches!(result, Ok(Ok(_))) {
                break;
            }
            // A silence explains more than an address to which this machine cannot send.
            result = match (result, self.ask_at(server, *address, request).await) {
                (_, Ok(Ok(answered))) => Ok(Ok(answered)),
                (Ok(silence), _) => Ok(silence),
                (Err(_), next) => next,
            };
        }
        result
    }

    async fn ask_at(&self, server: &Server, address: SocketAddr, request: &Request) -> Done<Result<Answered, Silence>> {
        let socket = self.socket(server, address).await?;
        let request = request.clone();
        let request = if self.signed { request } else { request.unsigned() };
        let sent = request
            .encode(random::<1>()?[0], random()?, self.secret.as_bytes())
            .map_err(|e| Failure::refused(format!("cannot encode the request: {e}")))?;
        let begun = Instant::now();
        let mut cause = Cause::Nothing;
        let mut tries = 0;
        while tries < self.tries {
            tries += 1;
            match self.try_once(&socket, &sent).await {
                Ok(answer) => {
                    return Ok(Ok(Answered {
                        server: server.name.clone(),
                        answer,
                        sent: tries,
                        took_ms: ms_since(begun),
                    }));
                }
                Err(Cause::Nothing) => {}
                Err(seen) => cause = seen,
            }
            // Sending again would fail in the same way, so the next server is tried.
            if matches!(cause, Cause::Refused | Cause::Unreachable(_)) {
                break;
            }
        }
        Ok(Err(Silence {
            server: server.name.clone(),
            sent: tries,
            waited_ms: ms_since(begun),
            cause,
        }))
    }

    /// Sends once and waits for a valid answer. Like a careful NAS, it drops an invalid one and keeps waiting, but
    /// remembers what was wrong with it.
    async fn try_once(&self, socket: &UdpSocket, sent: &Sent) -> Result<Answer, Cause> {
        socket.send(sent.datagram()).await.map_err(|e| of_network(&e))?;
        let deadline = tokio::time::Instant::now() + self.timeout;
        let mut datagram = [0; PACKET_MAX_BYTES];
        let mut seen = Cause::Nothing;
        loop {
            let length = match tokio::time::timeout_at(deadline, socket.recv(&mut datagram)).await {
                Err(_) => return Err(seen),
                Ok(Err(e)) => return Err(of_network(&e)),
                Ok(Ok(length)) => length,
            };
            let checked = match self.signed {
                true => sent.verify(&datagram[..length], self.secret.as_bytes()),
                false => sent.verify_leniently(&datagram[..length], self.secret.as_bytes()),
            };
            match checked {
                Ok(answer) => return Ok(answer),
                // A late answer to an earlier request on this socket says nothing about this one.
                Err(ReplyError::OtherRequest(_)) => {}
                Err(error) => seen = Cause::Untrusted(error),
            }
        }
    }

    async fn socket(&self, server: &Server, address: SocketAddr) -> Done<UdpSocket> {
        let any = match address {
            SocketAddr::V4(_) => IpAddr::V4(Ipv4Addr::UNSPECIFIED),
            SocketAddr::V6(_) => IpAddr::V6(Ipv6Addr::UNSPECIFIED),
        };
        let source = self.source.unwrap_or(any);
        let cannot = |e: std::io::Error| Failure::system(format!("cannot send from {source} to {}", server.name), e);
        let socket = UdpSocket::bind((source, 0)).await.map_err(cannot)?;
        socket.connect(address).await.map_err(cannot)?;
        Ok(socket)
    }
}

fn of_network(error: &std::io::Error) -> Cause {
    match error.kind() {
        ErrorKind::ConnectionRefused => Cause::Refused,
        kind => Cause::Unreachable(kind),
    }
}

pub(super) fn random<const N: usize>() -> Done<[u8; N]> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).or_fail("cannot get random numbers from the system")?;
    Ok(bytes)
}

fn ms_since(begun: Instant) -> u64 {
    u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX)
}

impl fmt::Display for Silence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.cause {
            Cause::Nothing => {
                let requests = counted(self.sent, "request");
                write!(f, "no answer in {} ms to {requests}", self.waited_ms)
            }
            Cause::Refused => write!(f, "refused: nothing listens on that port"),
            Cause::Unreachable(kind) => write!(f, "cannot be reached: {kind}"),
            Cause::Untrusted(error) => write!(f, "untrusted answer: {error}"),
        }
    }
}
