//! Access control. The route table assigns a guard to each group of routes; requests are authorised nowhere else.
//!
//! A guard decides before the body is read. It adds an [`Actor`] to each request that it accepts; no other module does.
//! The actor is part of the command, and `decide` checks its authority again.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use quorate_api::ProblemKind;
use quorate_api::endpoint::ROOT;
use quorate_app::AdminError;
use quorate_app::federation::{ApiAccess, is_api_access_token};
use quorate_core::{Actor, Permission, ScopeFilter};
use quorate_message::msg;
use tokio::time::sleep;

use crate::failure::Failure;
use crate::limits::UNAUTHORIZED_DELAY;
use crate::peer::Peer;
use crate::serve::Caller;
use crate::site::Site;

/// What a route requires of its caller.
#[derive(Clone, Copy)]
pub(crate) struct Needs {
    pub(crate) operation_id: &'static str,
    /// `None` for a route that only a user's access token can call.
    pub(crate) permission: Option<Permission>,
}

/// Root over the Unix socket, or a valid API token or access token over TLS.
pub(crate) async fn administrators(State(site): State<Site>, mut request: Request, next: Next) -> Response {
    let peer = request.extensions().get::<Peer>().copied();
    match authorise(&site, &mut request).await {
        Ok(actor) => {
            keep_place(&request);
            request.extensions_mut().insert(actor);
            next.run(request).await
        }
        Err(failure) => refuse(&site, peer, failure).await,
    }
}

/// A node without the application key cannot authenticate anyone. Root may still read from it, and manage the cluster.
pub(crate) async fn unsealed(State(site): State<Site>, request: Request, next: Next) -> Response {
    let Some(why) = site.keys.hindrance().filter(|_| !needs_no_key(&request)) else {
        return next.run(request).await;
    };
    let detail = match request.extensions().get::<Arc<quorate_core::Portal>>() {
        // Visitors of a portal are not told the cause.
        Some(_) => msg::temporarily_unavailable(),
        None => msg::request_refused(why),
    };
    Failure::new(ProblemKind::Sealed).detail(detail).into_response()
}

fn needs_no_key(request: &Request) -> bool {
    let path = request.uri().path().strip_prefix(ROOT);
    let section = path.and_then(|path| path.split('/').nth(1));
    matches!(request.extensions().get::<Peer>(), Some(Peer::Unix { .. }))
        && (request.method() == Method::GET || matches!(section, Some("cluster" | "key" | "upgrade")))
}

/// Checks whether an administrator has the permission for a route. A refusal names the missing permission and nothing
/// else; [`crate::observe`] counts and logs it. Returns the site as the caller may see it.
///
/// # Errors
/// The response for the client.
pub(crate) fn permit(site: &Site, actor: Actor, access: Option<&ApiAccess>, needs: Needs) -> Result<Site, Failure> {
    let is_user = access.is_some_and(|access| access.session.is_some());
    if is_user != needs.permission.is_none() || access.is_some_and(|access| !access.covers(needs.operation_id)) {
        return Err(Failure::new(ProblemKind::Forbidden).detail(msg::endpoint_not_allowed()));
    }
    let Some(permission) = needs.permission else {
        return Ok(site.clone());
    };
    // The role and its scopes must come from the same state.
    let state = site.administrator.state();
    actor.permit(&state, permission).map_err(AdminError::from)?;
    Ok(ScopeFilter::of(&state, actor).map_or_else(|| site.clone(), |filter| site.filtered(filter)))
}

/// Callers with the permission to read metrics, and everyone in one of the configured networks.
pub(crate) async fn scrapers(State(site): State<Site>, mut request: Request, next: Next) -> Response {
    let peer = request.extensions().get::<Peer>().copied();
    let listed = match peer {
        Some(Peer::Tls(address)) => site.scrape_from.iter().any(|network| network.contains(address.ip())),
        Some(Peer::Unix { .. }) => true,
        None => false,
    };
    let needs = Needs {
        operation_id: quorate_api::oauth_clients::METRICS_OPERATION,
        permission: Some(Permission::ReadMetrics),
    };
    let permitted = match listed {
        true => Ok(()),
        false => authorise(&site, &mut request)
            .await
            .and_then(|actor| permit(&site, actor, request.extensions().get(), needs).map(drop)),
    };
    match permitted {
        Ok(()) => {
            keep_place(&request);
            next.run(request).await
        }
        Err(failure) => refuse(&site, peer, failure).await,
    }
}

/// The connection of an accepted request does not have to make room for others.
fn keep_place(request: &Request) {
    if let Some(caller) = request.extensions().get::<Arc<Caller>>() {
        caller.has_authenticated();
    }
}

/// For an access token, this also adds its [`ApiAccess`] to the request.
async fn authorise(site: &Site, request: &mut Request) -> Result<Actor, Failure> {
    match request.extensions().get::<Peer>() {
        Some(&Peer::Unix { uid }) => Ok(Actor::Root { uid }),
        Some(&Peer::Tls(address)) => {
            let bearer = bearer(request.headers())
                .ok_or_else(|| unauthorised("no bearer token, or more than one Authorization header"))?;
            if is_api_access_token(bearer) {
                let access = site.identity_provider.api_access(bearer, address.ip()).await?;
                return Ok(request.extensions_mut().get_or_insert(access).actor);
            }
            let actor = site.administrator.access.authenticate_bearer(bearer, address.ip());
            actor.map_err(|refused| unauthorised(&refused.to_string()))
        }
        None => Err(unauthorised("the listener did not set the peer")),
    }
}

/// The bearer token (RFC 6750 section 2.1). More than one header is ambiguous and is refused.
pub(crate) fn bearer(headers: &HeaderMap) -> Option<&str> {
    let mut values = headers.get_all(header::AUTHORIZATION).iter();
    let only = values.next().filter(|_| values.next().is_none())?;
    quorate_oauth::bearer(only.to_str().ok()?)
}

/// The same response for every cause; only the log says which one it was.
fn unauthorised(cause: &str) -> Failure {
    Failure::new(ProblemKind::Unauthorized).because(cause)
}

/// Delays the response if the address has sent too many requests without a valid token; see [`crate::strangers`].
pub(crate) async fn refuse(site: &Site, peer: Option<Peer>, failure: Failure) -> Response {
    if let (ProblemKind::Unauthorized, Some(Peer::Tls(address))) = (failure.problem.kind, peer) {
        let waits = site.strangers.wait(address.ip(), site.clock.now_ms());
        site.counts.count_unauthorized(waits);
        if waits {
            sleep(UNAUTHORIZED_DELAY).await;
        }
    }
    failure.into_response()
}
