//! Serves HTTP/1.1 on one connection, within limits.

use std::convert::Infallible;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, header::STRICT_TRANSPORT_SECURITY};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncWrite};

use super::{Caller, Entrance, Stop, stopped};
use crate::peer::Peer;
use crate::{kept, limits};

/// Serves a connection until it ends. After `stop`, or when the connection is too old, only the current request is
/// finished.
pub(super) async fn serve<T>(
    stream: T,
    peer: Peer,
    caller: Option<Arc<Caller>>,
    strict_transport: Option<HeaderValue>,
    entrance: &Entrance,
    mut stop: Stop,
) where
    T: AsyncRead + AsyncWrite + Unpin,
{
    let service = service_fn(|mut request| {
        let router = route(&mut request, peer, caller.as_ref(), entrance);
        let (response, strict_transport) = (TowerToHyperService::new(router).call(request), strict_transport.clone());
        let in_progress = RequestInProgress(caller.clone());
        async move {
            let mut response = response.await?;
            let header = strict_transport.map(|value| (STRICT_TRANSPORT_SECURITY, value));
            response.headers_mut().extend(header);
            Ok::<_, Infallible>(response.map(|body| kept::until_sent(in_progress, body)))
        }
    });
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

/// Tells the connection's place when it is dropped.
struct RequestInProgress(Option<Arc<Caller>>);

impl Drop for RequestInProgress {
    fn drop(&mut self) {
        if let Some(caller) = &self.0 {
            caller.ends_request();
        }
    }
}

/// Adds the other end to a request, and chooses its router.
fn route(request: &mut Request<Incoming>, peer: Peer, caller: Option<&Arc<Caller>>, entrance: &Entrance) -> Router {
    let peer = match peer {
        Peer::Tls(from) => Peer::Tls(entrance.proxies.origin_of_request(request.headers(), from)),
        Peer::Unix { .. } => peer,
    };
    request.extensions_mut().insert(peer);
    if let Some(caller) = caller {
        caller.begins_request();
        request.extensions_mut().insert(caller.clone());
    }
    entrance.router_for(request, peer).clone()
}
