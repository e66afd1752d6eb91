//! Asks each node at most once, until one responds.

use std::io;
use std::net::{SocketAddr, ToSocketAddrs};

use bytes::Bytes;
use futures_util::stream::{FuturesUnordered, StreamExt};
use hyper::Request;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST, HeaderValue};
use quorate_outbound::{BoxError, ConnectTimeout, Stream, Tls, Trust, connect, http};
use serde::Serialize;
use tokio::runtime::Builder;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, timeout_at};
use zeroize::Zeroizing;

use crate::FailureKind::{NoResponse, Unreachable};
use crate::{Failure, Response, Server, limits};

/// A client of one cluster.
pub struct Client {
    /// In the order in which they are asked: the node that responded last comes first.
    servers: Vec<Server>,
    tls: Tls,
    pace: Pace,
    pub(crate) resolver: fn(&Server) -> io::Result<Vec<SocketAddr>>,
}

/// When the next node is asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// After a failure or a short silence, with three seconds for all nodes together. Names are resolved on threads that
    /// can outlive the request, so a library that uses this pace must never be unloaded.
    Staggered,
    /// Only after a failure, because a node may hold the request while it waits for a phone. No thread is started.
    InTurn,
}

impl Client {
    /// A client that asks these nodes, at first in this order.
    ///
    /// # Errors
    /// The list is empty. That is a mistake in the settings, and must not look like an outage.
    pub fn new(servers: Vec<Server>, trust: Trust, pace: Pace) -> io::Result<Self> {
        if servers.is_empty() {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "no node is configured"));
        }
        // Only a client with pins replaces them afterwards. Any other would rely on an earlier CA unnoticed.
        let tls = match trust {
            Trust::PinnedAuthorities { .. } => Tls::new(trust).for_http().with_endorsements(),
            Trust::Authorities(_) | Trust::Pinned(_) => Tls::new(trust).for_http(),
        };
        Ok(Self {
            servers,
            tls,
            pace,
            resolver: |server| Ok((server.host.as_str(), server.port).to_socket_addrs()?.collect()),
        })
    }

    /// Returns the first response that is not a server error, or else the last server error.
    ///
    /// # Errors
    /// No node responded.
    pub fn post(&mut self, path: &str, bearer: Option<&str>, body: &impl Serialize) -> Result<Response, Failure> {
        let request = request(path, bearer, body).map_err(|error| NoResponse.because(error))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| NoResponse.because(error))?;
        let outcome = runtime.block_on(self.ask_all(&request));
        // Dropping the runtime would wait for a resolver that hangs.
        runtime.shutdown_background();
        let (position, response) = outcome?;
        self.servers.rotate_left(position);
        Ok(response)
    }

    /// Returns a response with the position of its node.
    async fn ask_all(&self, request: &Request<Bytes>) -> Result<(usize, Response), Failure> {
        let is_staggered = self.pace == Pace::Staggered;
        let deadline = is_staggered.then(|| Instant::now() + limits::TOTAL);
        let count = u32::try_from(self.servers.len()).unwrap_or(u32::MAX);
        let stagger = limits::STAGGER.min(limits::ALL_STARTED / count);
        let ask =
            |position: usize| async move { (position, self.ask(&self.servers[position], request, deadline).await) };
        let (mut waiting, mut running) = (0..self.servers.len(), FuturesUnordered::new());
        let (mut server_error, mut furthest, mut details) = (None, Unreachable, Vec::new());
        loop {
            running.extend(waiting.next().map(ask));
            let finished = tokio::select! {
                finished = running.next() => finished,
                () = sleep(stagger), if is_staggered && !waiting.is_empty() => continue,
            };
            match finished {
                Some((position, Ok(response))) if response.is_server_error() => {
                    server_error = Some((position, response))
                }
                Some((position, Ok(response))) => return Ok((position, response)),
                Some((position, Err(failure))) => {
                    furthest = furthest.max(failure.kind);
                    details.push(format!("{}: {failure}", self.servers[position]));
                }
                None => return server_error.ok_or_else(|| furthest.because(details.join("; "))),
            }
        }
    }

    /// Without a `deadline` for the whole request, each step has its own.
    async fn ask(
        &self,
        server: &Server,
        request: &Request<Bytes>,
        deadline: Option<Instant>,
    ) -> Result<Response, Failure> {
        let addresses = self
            .resolve(server, deadline)
            .await
            .map_err(|error| Unreachable.because(error))?;
        let connected_by = deadline.unwrap_or_else(|| Instant::now() + limits::CONNECT);
        let stream = connect(&addresses, ConnectTimeout::Until(connected_by)).await;
        let stream = stream.map_err(|error| Unreachable.because(error))?;
        let stream = timeout_at(connected_by, self.tls.connect(stream, &server.host)).await;
        let stream = stream.map_err(|_| Unreachable.because("the TLS handshake timed out"))??;
        let answered_by = deadline.unwrap_or_else(|| Instant::now() + limits::RESPONSE);
        let response = timeout_at(answered_by, exchange(stream, server, request.clone())).await;
        let response = response.map_err(|_| NoResponse.because("the request timed out"))?;
        response.map_err(|error| NoResponse.because(error))
    }

    /// The system's resolver cannot be interrupted, so meeting a deadline takes a thread.
    async fn resolve(&self, server: &Server, deadline: Option<Instant>) -> io::Result<Vec<SocketAddr>> {
        let Some(deadline) = deadline else {
            return (self.resolver)(server);
        };
        let (resolver, server) = (self.resolver, server.clone());
        let resolved = timeout_at(deadline, spawn_blocking(move || resolver(&server))).await;
        resolved.map_err(|_| io::Error::other("the name lookup timed out"))??
    }
}

fn request(path: &str, bearer: Option<&str>, body: &impl Serialize) -> Result<Request<Bytes>, BoxError> {
    let mut json = Zeroizing::new(Vec::with_capacity(limits::REQUEST_BUFFER_BYTES));
    serde_json::to_writer(&mut *json, body)?;
    let mut request = Request::post(path).header(CONTENT_TYPE, "application/json");
    if let Some(bearer) = bearer {
        let value = Bytes::from_owner(Zeroizing::new(["Bearer ", bearer].concat()));
        request = request.header(AUTHORIZATION, HeaderValue::from_maybe_shared(value)?);
    }
    Ok(request.body(Bytes::from_owner(json))?)
}

async fn exchange(
    stream: impl Stream + 'static,
    server: &Server,
    mut request: Request<Bytes>,
) -> Result<Response, BoxError> {
    request.headers_mut().insert(HOST, server.to_string().parse()?);
    let response = http::exchange(stream, request).await?;
    let (status, read) = (response.status().as_u16(), response.read(limits::RESPONSE_BYTES).await);
    let body = Zeroizing::new(read.bytes);
    read.cut.map_or(Ok(Response { status, body }), |why| Err(why.into()))
}
