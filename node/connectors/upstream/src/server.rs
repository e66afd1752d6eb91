//! One server of an upstream: its addresses, its connection, and whether it answers.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::detours::RouteHealth;
use quorate_app::nodes;
use quorate_message::Message;
use quorate_outbound::{ConnectError, ConnectTimeout, connect, host_and_port, resolve, with_next_attempt};
use quorate_pacing::Fault;
use quorate_radius::{Code, ReceivedReply, Request, SharedSecret};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

use crate::limits::{OUTSTANDING_MAX, SILENT_FOR};
use crate::radsec::Connection;
use crate::{SendError, udp};

/// How the servers of an upstream are reached.
pub(crate) enum Transport {
    Udp {
        secret: Box<SharedSecret>,
        must_be_signed: bool,
    },
    RadSec {
        connector: TlsConnector,
        name: Option<Box<str>>,
    },
}

pub(crate) struct Server {
    /// `HOST:PORT`.
    pub name: Box<str>,
    outstanding: Semaphore,
    health: Mutex<Health>,
    connection: tokio::sync::Mutex<Option<Arc<Connection>>>,
}

#[derive(Default)]
struct Health {
    server: quorate_pacing::Health<String>,
    /// When each address that is tried last has failed to answer over UDP.
    silent: BTreeMap<SocketAddr, Instant>,
}

impl Server {
    pub(crate) fn new(name: &str) -> Self {
        Self {
            name: name.into(),
            outstanding: Semaphore::new(OUTSTANDING_MAX),
            health: Mutex::default(),
            connection: tokio::sync::Mutex::default(),
        }
    }

    /// The lowest is tried first: fast servers, then slow ones, then dead ones. After each pause, a slow or dead server
    /// ranks as fast for one request.
    pub(crate) fn rank(&self, now: Instant) -> (bool, Option<Duration>) {
        let (health, now) = (&self.health.lock().server, now.into_std());
        (health.is_paused(now, false), health.recent_slowness(now))
    }

    pub(crate) async fn exchange(
        &self,
        transport: &Transport,
        request: &Request,
        deadline: Instant,
    ) -> Result<ReceivedReply, SendError> {
        let _permit = self.outstanding.try_acquire().map_err(|_| SendError::Busy)?;
        let sent = Instant::now();
        self.health.lock().server.started(sent.into_std(), deadline.into_std());
        let result = self.send(transport, request, deadline).await;
        match &result {
            Ok(_) => self.note_reply(sent, Instant::now()),
            Err(SendError::Busy | SendError::TooLong(_)) => self.health.lock().server.inconclusive(),
            Err(error) => self.note_failure(error, sent, Instant::now()),
        }
        result
    }

    /// Sends a Status-Server (RFC 5997). Many servers ignore it, so silence alone is no failure.
    pub(crate) async fn probe(&self, transport: &Transport, deadline: Instant) -> RouteHealth {
        // It gets a connection of its own, because the one for requests may be dead or crowded.
        let (apart, sent) = (Self::new(&self.name), Instant::now());
        let request = Request::new(Code::StatusServer);
        let reply = match (transport, self.addresses(deadline).await) {
            (_, Err(_)) => return RouteHealth::Fails,
            // The reply grants nothing, and many servers sign only those to logins.
            (Transport::Udp { secret, .. }, Ok(addresses)) => {
                let addresses = self.silent_last(addresses);
                apart.over_udp(addresses, secret, &request, false, deadline).await
            }
            (Transport::RadSec { .. }, Ok(_)) => apart.send(transport, &request, deadline).await,
        };
        match reply {
            Ok(_) => return RouteHealth::Answers(sent.elapsed()),
            Err(SendError::Unreachable(_)) => return RouteHealth::Fails,
            Err(_) => {}
        }
        let (health, now) = (&self.health.lock().server, Instant::now().into_std());
        if health.is_paused(now, false) {
            return RouteHealth::Fails;
        }
        if health.outage().is_some() || health.last_success().is_none() {
            return RouteHealth::Unknown;
        }
        RouteHealth::Presumed(health.recent_slowness(now).unwrap_or_default())
    }

    async fn send(
        &self,
        transport: &Transport,
        request: &Request,
        deadline: Instant,
    ) -> Result<ReceivedReply, SendError> {
        match transport {
            Transport::Udp { secret, must_be_signed } => match self.addresses(deadline).await {
                Ok(addresses) => {
                    self.over_udp(addresses, secret, request, *must_be_signed, deadline)
                        .await
                }
                Err(error) => Err(error.into()),
            },
            Transport::RadSec { connector, name } => {
                let exchange = self.over_radsec(connector, name.as_deref(), request, deadline);
                timeout_at(deadline, exchange).await.unwrap_or(Err(SendError::Timeout))
            }
        }
    }

    pub(crate) fn report(&self) -> nodes::Connection {
        let health = &self.health.lock().server;
        let pause_left = health.pause_left(Instant::now().into_std(), false);
        let problem = health
            .outage()
            .map(|it| with_next_attempt(Message::verbatim(&it.reason), pause_left));
        nodes::Connection {
            slow_ms: health.slowness().map(|took| took.as_millis() as u64),
            idle: health.last_success().map(|at| Instant::from(at).elapsed()),
            ..nodes::Connection::new(self.name.to_string(), health.last_success().is_some(), problem)
        }
    }

    fn note_reply(&self, sent: Instant, now: Instant) {
        if self.health.lock().server.succeeded(sent.into_std(), now.into_std()) {
            tracing::info!(server = &*self.name, "an upstream server answers again");
        }
    }

    /// A server that has answered other requests meanwhile is alive: it may be a proxy whose next hop is down.
    fn note_failure(&self, error: &SendError, sent: Instant, now: Instant) {
        let (health, sent) = (&mut self.health.lock().server, sent.into_std());
        if health.last_success().is_some_and(|at| at > sent) {
            return;
        }
        if health.failed(error.to_string(), Fault::Silence, sent, now.into_std()) {
            tracing::warn!(server = &*self.name, "an upstream server has failed: {error}");
        }
        // Requests that still wait on the connection keep it open. If it is locked, it is being replaced already.
        if let Ok(mut connection) = self.connection.try_lock() {
            *connection = None;
        }
    }

    /// A request that may have arrived is not sent to another address, because it would use its code twice. Later
    /// requests avoid the address that did not answer.
    async fn over_udp(
        &self,
        addresses: Vec<SocketAddr>,
        secret: &SharedSecret,
        request: &Request,
        must_be_signed: bool,
        deadline: Instant,
    ) -> Result<ReceivedReply, SendError> {
        let mut result = Err(SendError::Timeout);
        for address in self.silent_last(addresses) {
            let sent = Instant::now();
            result = udp::exchange(address, secret, request, must_be_signed, deadline).await;
            if matches!(result, Err(SendError::Timeout)) {
                self.note_silence(address, sent);
            }
            if !matches!(result, Err(SendError::Unreachable(_))) {
                break;
            }
        }
        result
    }

    fn silent_last(&self, mut addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
        let silent = &mut self.health.lock().silent;
        silent.retain(|address, at| at.elapsed() < SILENT_FOR && addresses.contains(address));
        addresses.sort_by_key(|address| silent.get(address).copied());
        addresses
    }

    fn note_silence(&self, address: SocketAddr, sent: Instant) {
        let mut health = self.health.lock();
        if health.server.last_success().is_none_or(|at| at <= sent.into_std()) {
            health.silent.insert(address, Instant::now());
        }
    }

    /// Either side may close an idle connection just as a request is sent, so the request gets a second one.
    async fn over_radsec(
        &self,
        connector: &TlsConnector,
        name: Option<&str>,
        request: &Request,
        deadline: Instant,
    ) -> Result<ReceivedReply, SendError> {
        let exchange = || async {
            self.connection(connector, name, deadline)
                .await?
                .exchange(request)
                .await
        };
        match exchange().await {
            Err(SendError::Closed(_)) => exchange().await,
            result => result,
        }
    }

    async fn connection(
        &self,
        connector: &TlsConnector,
        name: Option<&str>,
        deadline: Instant,
    ) -> io::Result<Arc<Connection>> {
        let mut current = self.connection.lock().await;
        if let Some(open) = current.as_ref().filter(|it| it.is_open()) {
            return Ok(Arc::clone(open));
        }
        let name = name.unwrap_or(self.host_and_port()?.0).to_owned();
        let name = ServerName::try_from(name).map_err(io::Error::other)?;
        let stream = connect(&self.addresses(deadline).await?, ConnectTimeout::Until(deadline)).await;
        let stream = connector
            .connect(name, stream.map_err(ConnectError::into_last)?)
            .await?;
        Ok(Arc::clone(current.insert(Arc::new(Connection::new(stream)))))
    }

    /// Sorted, so that every node sends a conversation to the same address.
    async fn addresses(&self, deadline: Instant) -> io::Result<Vec<SocketAddr>> {
        let (host, port) = self.host_and_port()?;
        let mut addresses = timeout_at(deadline, resolve(host, port)).await??;
        addresses.sort();
        Ok(addresses)
    }

    fn host_and_port(&self) -> io::Result<(&str, u16)> {
        match host_and_port(&self.name) {
            Some((host, Some(port))) => Ok((host, port)),
            _ => Err(io::ErrorKind::InvalidInput.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn after_a_silence_the_next_request_goes_to_another_address() {
        let sockets = [(); 2].map(|()| std::net::UdpSocket::bind("127.0.0.1:0").unwrap());
        let addresses = Vec::from_iter(sockets.iter().map(|socket| socket.local_addr().unwrap()));
        let server = Server::new("radius.test:1812");
        let secret = SharedSecret::new(b"secret");
        let request = Request::new(quorate_radius::Code::AccessRequest);
        for socket in sockets.iter().cycle().take(3) {
            let deadline = Instant::now() + crate::limits::FIRST_RETRANSMISSION;
            assert!(
                server
                    .over_udp(addresses.clone(), &secret, &request, true, deadline)
                    .await
                    .is_err()
            );
            socket.set_nonblocking(true).unwrap();
            socket.recv(&mut [0; 64]).unwrap();
        }
    }

    #[test]
    fn a_slow_server_ranks_between_a_fast_and_a_dead_one() {
        let ([fast, slow, dead], start) = ([(); 3].map(|()| Server::new("radius.test:1812")), Instant::now());
        let now = start + Duration::from_secs(2);
        (0..2).for_each(|_| slow.note_reply(start, now));
        // The slow one has answered since this request was sent, so it is alive.
        for server in [&slow, &dead] {
            server.note_failure(&SendError::Timeout, start, now);
        }
        assert!(fast.rank(now) < slow.rank(now) && slow.rank(now) < dead.rank(now));
        assert_eq!(slow.report().slow_ms, Some(2_000));
        assert!(dead.report().problem.contains("the next attempt"));
    }
}
