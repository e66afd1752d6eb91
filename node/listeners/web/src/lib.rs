//! HTTP: one router, served over TLS to holders of an API token and over a Unix socket to root.
//!
//! ```text
//! serve::tls ─┐                       ┌─ /livez /readyz   everybody
//!             ├─ Peer ─→ observe ─→ routes ─ /metrics      guard::scrapers
//! serve::unix ┘                       └─ /api/v1/…        guard::administrators ─→ call ─→ admin::*
//! ```
//!
//! Start with [`routes`](self): every path with its guard. A request first gets its ID and its [`Peer`], passes one
//! guard, is parsed into the type that the API (`quorate-api`) defines, and reaches a short handler that calls
//! `quorate-app`. Every change goes through these handlers, whether it comes from the console, the command line or a
//! script.
//!
//! This crate does not decide anything (`quorate-core` does, in the log), keeps no state, and knows nothing of Raft,
//! RADIUS or files. Its limits are in `limits.rs`.
//!
//! Caveat: HTTP/1.1 only. Nothing here needs more, and without HTTP/2 there can be no floods of stream resets.
#![forbid(unsafe_code)]

mod admin;
mod agents;
mod call;
mod failure;
pub mod files;
mod freshness;
mod guard;
mod health;
mod in_process;
mod kept;
pub mod limits;
mod metrics;
mod oauth;
mod observe;
mod openapi;
mod peer;
mod phones;
mod portals;
mod routes;
mod secret;
mod serve;
mod site;
mod staff;
mod strangers;

use axum::Router;
use axum::middleware::from_fn_with_state;
use quorate_core::Cidr;

pub use admin::audit::keep::audit_heads;
pub use admin::audit::shape::record as audit_record;
pub use admin::backups::body_of_chunks;
pub use admin::configured::applications::api_factor;
pub use admin::configured::directories::DEFAULT_SYNC_EVERY_S;
pub use admin::configured::usual_application::{Usage, offered_applications};
pub use admin::machines::machine_of_login;
pub use admin::policy::shape as shown_policy;
pub use health::ExtraCheck;
pub use in_process::{InProcessApi, audit_filter, problem_of};
pub use metrics::Refresh;
pub use oauth::oauth_response;
pub use observe::REQUEST_ID;
pub use peer::Peer;
pub use serve::{Caller, Entrance, ListenError, Proxies, Stop, UnixSocket, bind_tls, changing_tls_config, tls_config};
pub use site::{Deps, WriteJoinToken};
pub use staff::StaffPool;

/// The HTTP side of one node.
#[derive(Clone)]
pub struct Web {
    site: site::Site,
    router: Router,
    pages: Option<Router>,
    portals: Option<portals::Portals>,
}

impl Web {
    /// Combines the parts and registers the metrics.
    ///
    /// # Errors
    /// The registry already has a metric of the same name.
    pub fn new(deps: Deps) -> prometheus::Result<Self> {
        let site = site::Site::new(deps)?;
        let router = routes::router(site.clone());
        Ok(Self {
            site,
            router,
            pages: None,
            portals: None,
        })
    }

    /// Only the router, for tests. Each request needs its [`Peer`] in the extensions.
    pub fn router(&self) -> Router {
        self.router.clone()
    }

    /// Also serves these pages, over TLS only. They get every request outside the API, health and metrics, so they
    /// need a fallback of their own. A node without the application key serves only those of the `manual`.
    #[must_use]
    pub fn with_pages(mut self, pages: Router, manual: Router) -> Self {
        let guarded = pages.layer(from_fn_with_state(self.site.clone(), guard::unsealed));
        self.pages = Some(self.observed(guarded.merge(manual)));
        self
    }

    /// Serves these pages at the hosts of portals, in place of the others and of the administrative API. A node
    /// without the application key serves `sealed` instead.
    #[must_use]
    pub fn with_portals(mut self, pages: Router, sealed: Router) -> Self {
        self.portals = Some(portals::Portals {
            site: self.site.clone(),
            pages: self.observed(pages),
            sealed: self.observed(sealed),
            programs: routes::portal_router(self.site.clone()),
        });
        self
    }

    fn observed(&self, pages: Router) -> Router {
        pages.layer(from_fn_with_state(self.site.clone(), observe::observe))
    }

    /// Everything that is served over TLS.
    pub fn entrance(&self) -> Entrance {
        self.entrance_with(self.router())
    }

    /// Only the pages, and the health checks that a balancer in front of them needs.
    pub fn entrance_without_api(&self) -> Entrance {
        self.entrance_with(routes::health_router(self.site.clone()))
    }

    fn entrance_with(&self, router: Router) -> Entrance {
        let mut entrance = Entrance::new(router);
        entrance.pages.clone_from(&self.pages);
        entrance.portals.clone_from(&self.portals);
        entrance.refused_connections = Some(self.site.counts.refused_connections.clone());
        entrance
    }

    /// Serves the Unix socket until `stop`, then lets pending requests finish for at most [`limits::DRAIN`].
    pub async fn serve_unix(&self, socket: UnixSocket, stop: Stop) {
        serve::unix(self, socket, stop).await;
    }
}

/// The networks from which `/metrics` can be read without a token by default.
pub fn loopback() -> Vec<Cidr> {
    vec![
        Cidr::new(std::net::Ipv4Addr::new(127, 0, 0, 0).into(), 8).expect("invariant: 127.0.0.0/8 is a network"),
        Cidr::host(std::net::Ipv6Addr::LOCALHOST.into()),
    ]
}
