//! What one listener serves, and to whom.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::http::{HeaderValue, Request};
use prometheus::IntCounterVec;
use quorate_core::Cidr;
use rustls::ServerConfig;
use tokio::net::TcpListener;

use super::proxies::is_in;
use super::{Proxies, Stop, tls};
use crate::portals::Portals;
use crate::{Peer, limits};

/// The first segments of the paths for programs. All other paths are pages.
const FOR_PROGRAMS: [&str; 6] = ["agent", "api", "livez", "readyz", "servez", "metrics"];

/// Whether the certificate for a host name is one that browsers trust without installing the cluster's CA.
type IsTrusted = Arc<dyn Fn(&str) -> bool + Send + Sync>;

/// What one listener serves, and to whom.
#[derive(Clone)]
pub struct Entrance {
    /// Gets every request that is not for `pages`.
    router: Router,
    pub(crate) pages: Option<Router>,
    pub(crate) portals: Option<Portals>,
    /// Empty for all.
    page_networks: Vec<Cidr>,
    pub(super) proxies: Proxies,
    is_trusted: IsTrusted,
    pub(crate) refused_connections: Option<IntCounterVec>,
}

impl Entrance {
    /// Serves this router alone. Each request has its [`Peer`] and `Arc<Caller>` in the extensions.
    pub fn new(router: Router) -> Self {
        Self {
            router,
            pages: None,
            portals: None,
            page_networks: Vec::new(),
            proxies: Proxies::default(),
            is_trusted: Arc::new(|_| false),
            refused_connections: None,
        }
    }

    /// Serves these pages on a machine that has no node yet, and tells programs so.
    pub fn before_node(pages: Router) -> Self {
        Self {
            pages: Some(pages),
            ..Self::new(crate::health::before_node())
        }
    }

    /// Takes the addresses of users from these proxies.
    #[must_use]
    pub fn behind(self, proxies: Proxies) -> Self {
        Self { proxies, ..self }
    }

    /// Sends `Strict-Transport-Security` for the host names whose certificate browsers trust.
    #[must_use]
    pub fn strict_for(self, is_trusted: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        let is_trusted = Arc::new(is_trusted);
        Self { is_trusted, ..self }
    }

    /// Serves the pages only to users in these networks, if any are given. For all others they do not exist.
    #[must_use]
    pub fn pages_for(self, page_networks: Vec<Cidr>) -> Self {
        Self { page_networks, ..self }
    }

    /// Leaves the console's pages to another listener.
    #[must_use]
    pub fn without_pages(self) -> Self {
        Self { pages: None, ..self }
    }

    /// Serves TLS until `stop`, then lets pending requests finish for at most [`crate::limits::DRAIN`].
    pub async fn serve_tls(self, listener: TcpListener, config: Arc<ServerConfig>, stop: Stop) {
        tls::serve(Arc::new(self), listener, config, stop).await;
    }

    pub(super) fn router_for<B>(&self, request: &mut Request<B>, peer: Peer) -> &Router {
        let is_page = !FOR_PROGRAMS.contains(&request.uri().path().split('/').nth(1).unwrap_or_default());
        if let Some(portals) = &self.portals
            && portals.claim(request)
        {
            return if is_page { portals.pages() } else { &portals.programs };
        }
        let networks = &self.page_networks;
        let is_welcome = matches!(peer, Peer::Tls(user) if networks.is_empty() || is_in(networks, user));
        self.pages
            .as_ref()
            .filter(|_| is_page && is_welcome)
            .unwrap_or(&self.router)
    }

    /// The `Strict-Transport-Security` header (RFC 6797) for a connection that asked for `server_name`. There is none
    /// for a proxy that ends TLS, because its users see a certificate that this node knows nothing about.
    pub(super) fn strict_transport(&self, server_name: Option<&str>, from: SocketAddr) -> Option<HeaderValue> {
        let is_strict = !is_in(&self.proxies.http, from) && (self.is_trusted)(server_name?);
        is_strict.then(|| format!("max-age={}", limits::STRICT_TRANSPORT_S).parse().ok())?
    }

    pub(super) fn refused(&self, reason: &str) {
        if let Some(refused) = &self.refused_connections {
            refused.with_label_values(&["tls", reason]).inc();
        }
    }
}
