//! The two sample applications of `quorate demo`: one signs in with OpenID Connect, the other with SAML.
//!
//! They reach Quorate only through the portal's public endpoints, as any application does. They are for the demo only:
//! they use plain HTTP on loopback, and keep their sessions in memory.

mod oidc;
mod page;
mod saml;
mod sessions;

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::http::{Request, StatusCode, header, request};
use quorate_address::url::UrlParts;
use quorate_api::ClientSettings;
use quorate_outbound::{Authorities, BoxError, Tls, Trust, http};
use tokio::net::{TcpListener, TcpStream};

use crate::limits;

/// Where the applications are, and how they reach their identity provider.
pub struct SampleApps {
    pub address: SocketAddr,
    /// The portal's URL.
    pub portal: String,
    /// Where the portal listens. Unlike browsers, many resolvers do not know the names below `localhost`.
    pub portal_address: SocketAddr,
    pub authorities: Authorities,
}

impl SampleApps {
    /// The clients to register, without their application: first for OpenID Connect, then for SAML.
    pub fn clients(&self) -> [ClientSettings; 2] {
        [oidc::client(self), saml::client(self)]
    }

    /// Serves both applications in the background, given the IDs of their clients.
    pub async fn start(self, oidc_client: String, saml_client: String) -> std::io::Result<()> {
        let (listener, apps) = (TcpListener::bind(self.address).await?, Arc::new(self));
        let routes = Router::new()
            .merge(oidc::routes(apps.clone(), oidc_client))
            .merge(saml::routes(apps, saml_client));
        tokio::spawn(axum::serve(listener, routes).into_future());
        Ok(())
    }

    fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    async fn get(&self, path: &str) -> Result<String, BoxError> {
        successful(self.send(Request::get(path), String::new()).await?)
    }

    async fn send(&self, request: request::Builder, body: String) -> Result<(StatusCode, String), BoxError> {
        let UrlParts { authority, host, .. } =
            UrlParts::parse(&self.portal).map_err(|_| "the portal's URL is not valid")?;
        let request = request.header(header::HOST, authority).body(Bytes::from(body))?;
        let tls = Tls::new(Trust::Authorities(self.authorities.clone())).for_http();
        let exchange = async {
            let stream = tls
                .connect(TcpStream::connect(self.portal_address).await?, host)
                .await?;
            let response = http::exchange(stream, request).await?;
            Ok((
                response.status(),
                String::from_utf8(response.read(limits::SAMPLE_RESPONSE_BYTES).await.bytes)?,
            ))
        };
        tokio::time::timeout(limits::SAMPLE_REQUEST, exchange).await?
    }
}

fn successful((status, body): (StatusCode, String)) -> Result<String, BoxError> {
    match status {
        StatusCode::OK => Ok(body),
        _ => Err(format!("Quorate answered {status}: {body}").into()),
    }
}

fn form(pairs: &[(&str, &str)]) -> String {
    form_urlencoded::Serializer::new(String::new())
        .extend_pairs(pairs)
        .finish()
}
