//! Serves HTTP/1.1 on one connection, within limits.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::Service;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::{TowerToHyperService, TowerToHyperServiceFuture};
use tokio::io::{AsyncRead, AsyncWrite};

use super::{Caller, Entrance, Stop, stopped};
use crate::limits;
use crate::peer::Peer;

/// Serves a connection until it ends. After `stop`, or when the connection is too old, only the current request is
/// finished.
pub(super) async fn serve<T>(stream: T, peer: Peer, caller: Option<Arc<Caller>>, entrance: &Entrance, mut stop: Stop)
where
    T: AsyncRead + AsyncWrite + Unpin,
{
    let service = PeerService {
        peer,
        caller,
        entrance: entrance.clone(),
    };
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(limits::HEAD)
        .max_headers(limits::HEADERS)
        .max_buf_size(limits::HEAD_BYTES)
        .serve_connection(TokioIo::new(stream), service);
    let mut connection = std::pin::pin!(connection);
    let ended = tokio::select! {
        ended = connection.as_mut() => Some(ended),
        () = stopped(&mut stop) => None,
        () = tokio::time::sleep(limits::LIFETIME) => None,
    };
    let ended = match ended {
        Some(ended) => ended,
        None => {
            connection.as_mut().graceful_shutdown();
            // Clients that have not read their response by then are disconnected.
            tokio::time::timeout(limits::LINGER, connection).await.unwrap_or(Ok(()))
        }
    };
    if let Err(error) = ended {
        // A client that disconnects or sends invalid data is not worth an operator's attention.
        tracing::debug!(%peer, %error, "connection ended");
    }
}

/// The router; adds the other end to each request.
struct PeerService {
    peer: Peer,
    caller: Option<Arc<Caller>>,
    entrance: Entrance,
}

impl Service<Request<Incoming>> for PeerService {
    type Response = axum::response::Response;
    type Error = std::convert::Infallible;
    type Future = TowerToHyperServiceFuture<Router, Request<Incoming>>;

    fn call(&self, mut request: Request<Incoming>) -> Self::Future {
        let peer = match self.peer {
            Peer::Tls(from) => Peer::Tls(self.entrance.proxies.origin_of_request(request.headers(), from)),
            Peer::Unix { .. } => self.peer,
        };
        request.extensions_mut().insert(peer);
        if let Some(caller) = &self.caller {
            caller.begins_request();
            request.extensions_mut().insert(caller.clone());
        }
        let router = self.entrance.router_for(&mut request, peer);
        TowerToHyperService::new(router.clone()).call(request)
    }
}
