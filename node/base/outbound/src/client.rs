//! All steps of a connection at once, for callers that do not need to know which one failed.

use std::{error::Error, time::Duration};

use bytes::Bytes;
use hyper::{Request, header};
use quorate_message::msg;
use tokio::{net::TcpStream, time::timeout};

use crate::limits::RESPONSE;
use crate::proxy::{ProxyError, tunnel};
use crate::proxy_login::ProxyLogin;
use crate::{
    Authorities, ConnectTimeout, Proxy, Server, ServiceKind, Tls, Trust, connect, host_and_port, http, resolve,
};

/// The error of any step.
pub type BoxError = Box<dyn Error + Send + Sync>;

/// Sends each request on a connection of its own. It follows no redirects.
#[derive(Debug, Clone)]
pub struct HttpsClient {
    tls: Tls,
    proxy: Option<Proxy>,
    connect_timeout: Duration,
    allows_plain_http: bool,
}

impl HttpsClient {
    /// The timeout applies to each address of a host.
    #[must_use]
    pub fn new(authorities: Authorities, proxy: Option<Proxy>, connect_timeout: Duration) -> Self {
        Self {
            tls: Tls::new(Trust::Authorities(authorities)).for_http(),
            proxy,
            connect_timeout,
            allows_plain_http: false,
        }
    }

    /// Also accepts `http` URLs. Only for content that is public and signed.
    #[must_use]
    pub fn with_plain_http(self) -> Self {
        Self {
            allows_plain_http: true,
            ..self
        }
    }

    /// Whether it accepts URLs with this scheme.
    #[must_use]
    pub fn allows(&self, scheme: &str) -> bool {
        scheme == "https" || (scheme == "http" && self.allows_plain_http)
    }

    /// Sends a request to its absolute `https` URL, and waits for the head of the response.
    ///
    /// # Errors
    /// The URL is not an `https` URL, or the connection fails.
    pub async fn send(&self, server: &Server, request: Request<Bytes>) -> Result<http::Response, BoxError> {
        let response = timeout(RESPONSE, server.observe(self.exchange(server.kind, request))).await;
        response.map_err(|_| msg::server_silent(RESPONSE.as_secs()))?
    }

    async fn exchange(&self, kind: ServiceKind, request: Request<Bytes>) -> Result<http::Response, BoxError> {
        let (mut head, body) = request.into_parts();
        let url = head.uri;
        let authority = url
            .authority()
            .filter(|_| url.scheme_str().is_some_and(|it| self.allows(it)));
        let authority = authority.ok_or_else(|| format!("{url} is not an https URL"))?.as_str();
        head.uri = url.path_and_query().map_or("/", |path| path.as_str()).parse()?;
        head.headers.insert(header::HOST, authority.parse()?);
        let proxy = self.proxy.as_ref();
        if url.scheme_str() == Some("http") {
            // Proxies refuse a tunnel to port 80, and expect the whole URL instead (RFC 9112, section 3.2.2).
            if proxy.is_some() {
                head.uri = url.clone();
            }
            let login = ProxyLogin::start(proxy, kind.into_str())?;
            if let Some(login) = &login {
                head.headers
                    .insert(header::PROXY_AUTHORIZATION, login.authorization.parse()?);
            }
            let first_hop = split(proxy.map_or(authority, |it| it.server.as_str()), 80)?;
            let stream = reach(kind, first_hop, None, self.connect_timeout).await?;
            let response = http::exchange(stream, Request::from_parts(head, body)).await?;
            if let Some(login) = login {
                login.end(response.status().as_u16());
            }
            return Ok(response);
        }
        let (host, port) = split(authority, 443)?;
        let stream = reach(kind, (host, port), proxy, self.connect_timeout).await?;
        let stream = self.tls.connect(stream, host).await?;
        Ok(http::exchange(stream, Request::from_parts(head, body)).await?)
    }
}

/// Connects to a host and port, through an HTTP proxy if one is given. The timeout applies to each address.
///
/// # Errors
/// The name cannot be resolved, no address accepts the connection, or the proxy refuses the tunnel.
pub async fn reach(
    kind: ServiceKind,
    server: (&str, u16),
    proxy: Option<&Proxy>,
    timeout: Duration,
) -> Result<TcpStream, BoxError> {
    reach_for(kind.into_str(), server, proxy, timeout).await
}

/// Like [`reach`], for another node of the cluster.
///
/// # Errors
/// As there.
pub async fn reach_node(node: (&str, u16), proxy: &Proxy, timeout: Duration) -> Result<TcpStream, BoxError> {
    reach_for("node", node, Some(proxy), timeout).await
}

async fn reach_for(
    service: &'static str,
    server: (&str, u16),
    proxy: Option<&Proxy>,
    timeout: Duration,
) -> Result<TcpStream, BoxError> {
    let login = ProxyLogin::start(proxy, service)?;
    let (host, port) = proxy.map_or(Ok(server), |it| split(&it.server, 80))?;
    let mut stream = connect(&resolve(host, port).await?, ConnectTimeout::Each(timeout)).await?;
    if proxy.is_some() {
        let authorization = login.as_ref().map(|it| it.authorization.as_str());
        let answer = tunnel(&mut stream, server.0, server.1, authorization).await;
        if let (Some(login), Ok(status) | Err(ProxyError::Refused(status))) = (login, &answer) {
            login.end(*status);
        }
        answer?;
    }
    Ok(stream)
}

fn split(authority: &str, default_port: u16) -> Result<(&str, u16), BoxError> {
    let (host, port) = host_and_port(authority).ok_or_else(|| format!("{authority} is not a valid host"))?;
    Ok((host, port.unwrap_or(default_port)))
}
