//! The ACME library's requests to the authority, made like all other outbound connections.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use hyper::body::{Body, Bytes};
use hyper::{Request, header};
use instant_acme::{BodyWrapper, BytesResponse, HttpClient};
use parking_lot::Mutex;
use quorate_outbound::{Authorities, BoxError, HttpsClient, Proxy, Server, ServiceKind, http};

use super::limits;

#[derive(Clone)]
pub struct Client {
    https: HttpsClient,
    server: Server,
    was_answered: Arc<AtomicBool>,
    /// The ACME library drops the headers of a refusal, so they are read here. Clones share this.
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl Client {
    pub fn new(directory: &str, authorities: Authorities, proxy: Option<Proxy>) -> Client {
        Client {
            https: HttpsClient::new(authorities, proxy, limits::CONNECT),
            server: Server::new(ServiceKind::Acme, directory),
            was_answered: Arc::default(),
            retry_after: Arc::default(),
        }
    }

    pub(super) async fn send(&self, request: Request<Bytes>) -> Result<http::Response, BoxError> {
        let response = self.https.send(&self.server, request).await?;
        self.was_answered
            .fetch_or(!response.status().is_server_error(), Ordering::Relaxed);
        Ok(response)
    }

    /// Whether the authority has answered any request, other than with a server error.
    pub(super) fn was_answered(&self) -> bool {
        self.was_answered.load(Ordering::Relaxed)
    }

    /// How long the authority asked to wait, if its last response was a refusal that said so.
    pub(super) fn retry_after(&self) -> Option<Duration> {
        *self.retry_after.lock()
    }

    async fn exchange(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, BoxError> {
        let (head, mut body) = request.into_parts();
        // The body is a single piece.
        let body = poll_fn(|context| Pin::new(&mut body).poll_frame(context)).await;
        let body = body.and_then(|frame| frame.ok()?.into_data().ok()).unwrap_or_default();
        let response = self.send(Request::from_parts(head, body)).await?;
        let wait = response.header(header::RETRY_AFTER);
        let wait = wait.and_then(|value| http::retry_after(value, SystemTime::now()));
        let wait = wait.filter(|wait| !wait.is_zero());
        *self.retry_after.lock() = wait.filter(|_| !response.status().is_success());
        let parts = response.head().clone();
        let body = response.read(limits::RESPONSE_BYTES).await;
        match body.cut {
            Some(why) => Err(why.into()),
            None => Ok(BytesResponse {
                parts,
                body: Box::new(Bytes::from(body.bytes)),
            }),
        }
    }
}

impl HttpClient for Client {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, instant_acme::Error>> + Send>> {
        let client = self.clone();
        Box::pin(async move { client.exchange(request).await.map_err(instant_acme::Error::Other) })
    }
}
