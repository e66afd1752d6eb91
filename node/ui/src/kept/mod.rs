//! Makes Back and reload harmless after any form: Post/Redirect/Get.
//!
//! A handler answers a form with a page. This layer seals the page into a cookie, and redirects the browser to the same
//! address with `kept=ID`. That address shows the page at any node, and runs no handler. Once the cookie is gone, it
//! leads to the plain address. A page of the console that is too large for a cookie is held by its node instead.
//!
//! Caveat: a page is sent directly if the client is not a browser with cookies, or if it is too large to keep.
//! `console.js` then turns its history entry into a GET. Without scripts, the browser offers to resend the form.

mod jar;
mod page;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use quorate_core::{Actor, Level};

use self::jar::Jar;
pub(crate) use self::page::KeptPage;
use crate::prelude::*;
use crate::routes::{Host, resume};
use crate::sign_in::PROBE;
use crate::{limits, protect};

/// Ends the query of a kept page, followed by its ID.
const PARAMETER: &str = "kept=";

/// See [`forget`].
#[derive(Clone)]
struct Forget;

/// Removes all pages that the browser has kept before this response. Those of a finished sign-in can show a key.
pub fn forget(response: &mut Response) {
    response.extensions_mut().insert(Forget);
}

/// Sends the page of this response directly, so that the browser does not keep it.
pub(crate) fn skip(response: &mut Response) {
    response.extensions_mut().remove::<KeptPage>();
}

/// The plain address, and the ID of the kept page that this address names.
pub(crate) fn split(address: &str) -> (&str, Option<u32>) {
    let parts = address.rsplit_once(PARAMETER);
    let parts = parts.and_then(|(plain, id)| Some((plain.strip_suffix(['?', '&'])?, Some(id.parse().ok()?))));
    parts.unwrap_or((address, None))
}

impl Browser {
    /// Whether the response becomes an entry in the history of a browser that keeps cookies.
    pub fn has_history(&self) -> bool {
        self.header("sec-fetch-mode") == "navigate" && self.cookie(PROBE).is_some()
    }
}

pub(crate) async fn layer(State(host): State<Host>, request: Request, next: Next) -> Response {
    let (services, administrator) = (&host.services, &host.services.administrator);
    // During an upgrade, the redirect could reach a node that knows no kept pages.
    let is_possible = administrator.state().level() >= Level::THIRD && !administrator.is_sealed();
    if !is_possible || protect::header_text(request.headers(), "sec-fetch-mode") != "navigate" {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let browser = host.browser(&mut parts.clone()).await;
    let mut jar = Jar::of(services, &browser);
    if let Some(id) = split(&parts.uri.to_string()).1.filter(|_| !browser.is_post) {
        return match find(&host, &browser, &jar, id).await {
            Some(page) => page.show(host.services, browser).await,
            None => to_plain_address(&browser),
        };
    }
    let mut response = next.run(Request::from_parts(parts, body)).await;
    if browser.cookie(PROBE).is_none() {
        protect::set_cookie(&mut response, PROBE, "1", None);
    }
    if response.extensions().get::<Forget>().is_some() {
        jar.clear();
    }
    keep(&host, &browser, &mut jar, &mut response);
    jar.remove_unwanted(&mut response);
    response
}

async fn find(host: &Host, browser: &Browser, jar: &Jar, id: u32) -> Option<KeptPage> {
    let Some(nodes) = host.nodes.as_ref().filter(|_| !jar.has(id)) else {
        return jar.page(id);
    };
    let session = resume(&host.services, browser).await.ok()?;
    let sealed = nodes.held_page(session.id, id).await?;
    KeptPage::unpack(&host.services.sessions.open_page(browser.client(), &sealed)?.1)
}

/// Turns a response with a page into the redirect to that page, if it can be kept.
fn keep(host: &Host, browser: &Browser, jar: &mut Jar, response: &mut Response) {
    let services = &host.services;
    let page = response.extensions_mut().remove::<KeptPage>();
    let previous = previous_step(browser, jar).filter(|_| page.is_some() || response.status().is_redirection());
    if let Some(id) = previous {
        jar.remove(id);
    }
    let Some(sealed) = page.and_then(|page| page.seal(services, browser, response)) else {
        return;
    };
    let id = previous.unwrap_or_else(|| services.sessions.new_page_id());
    let separator = if browser.address.contains('?') { '&' } else { '?' };
    let address = format!("{}{separator}{PARAMETER}{id}", browser.address);
    let other_bytes: usize = response.headers().values().map(|value| value.len()).sum();
    let Ok(location) = address.parse() else { return };
    if sealed.len() + address.len() + other_bytes <= limits::KEPT_REDIRECT_BYTES {
        jar.insert(id, &sealed, response);
    } else if let (Some(nodes), Some(Actor::Session { session, .. })) = (&host.nodes, response.extensions().get()) {
        nodes.pages.hold(*session, id, sealed);
    } else {
        return;
    }
    *response.status_mut() = StatusCode::SEE_OTHER;
    *response.body_mut() = Body::empty();
    response.headers_mut().remove(header::CONTENT_LENGTH);
    response.headers_mut().insert(header::LOCATION, location);
}

/// The kept page that has sent this form to its own address. The next step takes its place, so that a tab needs only
/// one cookie, and Back never shows a question that was already answered.
fn previous_step(browser: &Browser, jar: &Jar) -> Option<u32> {
    let (_, id) = split(browser.header("referer"));
    id.filter(|id| browser.is_post && browser.page_address() == browser.address && jar.has(*id))
}

fn to_plain_address(browser: &Browser) -> Response {
    protect::keeping_opener(protect::redirect(&browser.address))
}
