//! Requests for the host of a portal. They reach its pages, the phones' API and the health checks, and nothing else.

use axum::Router;
use axum::http::{Request, header};

use crate::site::Site;

/// What is served at the hosts of portals.
#[derive(Clone)]
pub(crate) struct Portals {
    pub(crate) site: Site,
    pub(crate) pages: Router,
    pub(crate) sealed: Router,
    pub(crate) programs: Router,
}

impl Portals {
    pub(crate) fn pages(&self) -> &Router {
        match self.site.keys.hindrance() {
            Some(_) => &self.sealed,
            None => &self.pages,
        }
    }

    /// Whether the request is for a portal. If so, its extensions get the `Arc<Portal>`.
    pub(crate) fn claim<B>(&self, request: &mut Request<B>) -> bool {
        let state = self.site.replica.state();
        // A proxy may have routed by any of the hosts that a request names (RFC 9112, section 3.2.2).
        let headers = request.headers().get_all(header::HOST).into_iter();
        let hosts = headers.filter_map(|host| host.to_str().ok());
        let found = hosts.chain(request.uri().host()).find_map(|host| state.portal_at(host));
        let Some(portal) = found else { return false };
        request.extensions_mut().insert(portal.clone());
        true
    }
}
