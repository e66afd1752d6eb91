//! What one listener serves, and to whom.

use std::sync::Arc;

use axum::Router;
use prometheus::IntCounterVec;
use rustls::ServerConfig;
use tokio::net::TcpListener;

use super::{Stop, tls};

/// The first segments of the paths for programs. All other paths are pages.
const FOR_PROGRAMS: [&str; 4] = ["api", "livez", "readyz", "metrics"];

/// What one listener serves, and to whom.
#[derive(Clone)]
pub struct Entrance {
    /// Gets every request that is not for `pages`.
    router: Router,
    pub(crate) pages: Option<Router>,
    pub(crate) refused_connections: Option<IntCounterVec>,
}

impl Entrance {
    /// Serves this router alone. Each request has its [`crate::Peer`] and `Arc<Caller>` in the extensions.
    pub fn new(router: Router) -> Self {
        Self {
            router,
            pages: None,
            refused_connections: None,
        }
    }

    /// Serves TLS until `stop`, then lets pending requests finish for at most [`crate::limits::DRAIN`].
    pub async fn serve_tls(self, listener: TcpListener, config: Arc<ServerConfig>, stop: Stop) {
        tls::serve(Arc::new(self), listener, config, stop).await;
    }

    pub(super) fn router_for(&self, path: &str) -> &Router {
        let is_page = !FOR_PROGRAMS.contains(&path.split('/').nth(1).unwrap_or_default());
        self.pages.as_ref().filter(|_| is_page).unwrap_or(&self.router)
    }

    pub(super) fn refused(&self, reason: &str) {
        if let Some(refused) = &self.refused_connections {
            refused.with_label_values(&["tls", reason]).inc();
        }
    }
}
