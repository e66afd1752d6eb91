//! Requests to the URLs of OpenID Connect and SAML clients.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hyper::{Request, header};
use quorate_app::federation::{PeerHttp, limits::PEER_DEADLINE};
use quorate_core::federation::Federation;
use quorate_outbound::{Authorities, BoxError, HttpsClient, Proxy, Server, ServiceKind};
use quorate_seal::KeyRing;
use tokio::time::timeout;

use crate::proxy::open_proxy;

/// It follows no redirects, so a peer cannot lead it to another host.
pub struct PeerHttps(pub Arc<KeyRing>);

#[async_trait]
impl PeerHttp for PeerHttps {
    async fn send(
        &self,
        kind: ServiceKind,
        client: &Federation,
        url: &str,
        form: Option<String>,
    ) -> Result<Vec<u8>, String> {
        match timeout(PEER_DEADLINE, exchange(&self.0, kind, client, url, form)).await {
            Ok(result) => result.map_err(|error| error.to_string()),
            Err(_) => Err(format!("no response within {} seconds", PEER_DEADLINE.as_secs())),
        }
    }
}

async fn exchange(
    keys: &KeyRing,
    kind: ServiceKind,
    client: &Federation,
    url: &str,
    form: Option<String>,
) -> Result<Vec<u8>, BoxError> {
    let request = match form {
        Some(_) => Request::post(url).header(header::CONTENT_TYPE, "application/x-www-form-urlencoded"),
        None => Request::get(url),
    };
    let request = request
        .header(header::USER_AGENT, "Quorate")
        .body(form.unwrap_or_default().into())?;
    let proxy = open_proxy(keys, client.proxy.as_ref());
    let https = https_client(client.ca_pem.as_deref(), proxy, PEER_DEADLINE)?;
    let response = https.send(&Server::new(kind, url), request).await?;
    if !response.status().is_success() {
        return Err(format!("the server returned {}", response.status()).into());
    }
    let body = response.read(quorate_saml::limits::METADATA_BYTES).await;
    body.cut.map_or(Ok(body.bytes), |why| Err(why.into()))
}

/// A client that can try several addresses of a host before the deadline.
pub(crate) fn https_client(
    ca_pem: Option<&str>,
    proxy: Option<Proxy>,
    deadline: Duration,
) -> Result<HttpsClient, BoxError> {
    let authorities = match ca_pem {
        Some(pem) => Authorities::from_pem(pem.as_bytes())?,
        None => Authorities::system()?,
    };
    Ok(HttpsClient::new(authorities, proxy, deadline / 3))
}
