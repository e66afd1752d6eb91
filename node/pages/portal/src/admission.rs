//! Rejects visitors whom a portal does not admit, before any form is read.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::Next;
use quorate_core::Portal;
use quorate_ui::prelude::*;
use quorate_ui::routes::Host;
use quorate_web::Peer;

use super::trouble;

pub(super) async fn admit(State(host): State<Host>, request: Request, next: Next) -> Response {
    let portal = request.extensions().get::<Arc<Portal>>();
    let open = portal.filter(|portal| portal.enabled).cloned();
    if let (Some(portal), Some(Peer::Tls(from))) = (&open, request.extensions().get::<Peer>().copied())
        && host.services.administrator.geo.admit(portal, from.ip())
    {
        return next.run(request).await;
    }
    let (mut parts, _) = request.into_parts();
    let browser = host.browser(&mut parts).await;
    browser.show(match open {
        Some(_) => trouble::not_from_here(&host.services, &browser),
        None => trouble::closed(&browser),
    })
}
