//! Makes Back and reload harmless after any form: Post/Redirect/Get.
//!
//! A handler answers a form with a page. This layer seals the page into a cookie, and redirects the browser to the same
//! address with `kept=ID`. That address shows the page at any node, and runs no handler. Once the cookie is gone, it
//! leads to the plain address. A page that is too large for a cookie is held by its node, and the cookie says where.
//!
//! Caveat: a page is sent directly if the client is not a browser with cookies, if there is no room for it, or
//! while the redirect could reach a node of release 0.2. `console.js` then turns its history entry into a GET.
//! Without scripts, the browser offers to resend the form.

pub mod before_node;
mod entry;
mod jar;
mod page;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use quorate_app::nodes::PageAudience;
use quorate_core::{Actor, NodeId};
use sha2::{Digest, Sha256};

use self::entry::Entry;
use self::jar::Jar;
pub(crate) use self::page::KeptPage;
use crate::prelude::*;
use crate::routes::Host;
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

/// Sends the page of this response without the redirect, for a node that is about to stop.
#[must_use]
pub fn send_directly(mut response: Response) -> Response {
    response.extensions_mut().remove::<KeptPage>();
    response
}

/// Has the browser delete the page of this response as soon as it is shown.
pub(crate) fn show_once(response: &mut Response) {
    if let Some(page) = response.extensions_mut().get_mut::<KeptPage>() {
        page.is_shown_once = true;
    }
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
    let services = &host.services;
    if services.administrator.is_sealed() || protect::header_text(request.headers(), "sec-fetch-mode") != "navigate" {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let browser = host.browser(&mut parts.clone()).await;
    let mut jar = Jar::of(services, &browser);
    if let Some(id) = split(&parts.uri.to_string()).1.filter(|_| !browser.is_post) {
        return show(host, browser, jar, id).await;
    }
    let mut response = next.run(Request::from_parts(parts, body)).await;
    probe(&browser, &mut response);
    if response.extensions().get::<Forget>().is_some() {
        jar.clear();
    }
    keep(&host, &browser, &mut jar, &mut response);
    jar.remove_unwanted(&mut response);
    response
}

/// Sets the cookie by which later requests show that the browser keeps cookies.
fn probe(browser: &Browser, response: &mut Response) {
    if browser.cookie(PROBE).is_none() {
        protect::set_cookie(response, PROBE, "1", None);
    }
}

async fn show(host: Host, browser: Browser, mut jar: Jar, id: u32) -> Response {
    let Some(page) = find(&host, &browser, &jar, id).await else {
        return to_plain_address(&browser);
    };
    if page.is_shown_once {
        jar.remove(id);
    }
    let mut response = page.show(host.services, browser).await;
    jar.remove_unwanted(&mut response);
    response
}

async fn find(host: &Host, browser: &Browser, jar: &Jar, id: u32) -> Option<KeptPage> {
    let mut entry = jar.entry(id)?;
    if let Entry::Held { node, key } = entry {
        let sealed = host.nodes.held_page(NodeId(node), key).await?;
        entry = Entry::unpack(&host.services.sessions.open_page(browser.client(), &sealed)?.1)?;
    }
    match entry {
        Entry::Page(page) => page.opened_by(browser),
        Entry::Held { .. } => None,
    }
}

/// Turns a response with a page into the redirect to that page, if it can be kept.
fn keep(host: &Host, browser: &Browser, jar: &mut Jar, response: &mut Response) {
    let services = &host.services;
    let page = response.extensions_mut().remove::<KeptPage>();
    let previous = previous_step(browser, jar).filter(|_| page.is_some() || response.status().is_redirection());
    if let Some(id) = previous {
        jar.remove(id);
    }
    let page = page.filter(|_| host.nodes.all_show_kept_pages());
    let Some(sealed) = page.and_then(|page| page.seal(services, browser, response)) else {
        return;
    };
    let id = previous.unwrap_or_else(|| services.sessions.new_page_id());
    let Some(location) = location(browser, id) else { return };
    let other_bytes: usize = response.headers().values().map(|value| value.len()).sum();
    let room = limits::KEPT_REDIRECT_BYTES.saturating_sub(location.len() + other_bytes);
    let audience = match (&browser.portal, response.extensions().get()) {
        (None, Some(Actor::Session { .. })) => PageAudience::Staff,
        _ => PageAudience::Public,
    };
    if let Some(cookie) = cookie_for(host, browser, audience, sealed, room) {
        jar.insert(id, &cookie, response);
        redirect_to(location, response);
    }
}

/// A cookie of at most `room` bytes: the sealed page itself, or else a reference to the copy that this node now holds.
fn cookie_for(host: &Host, browser: &Browser, audience: PageAudience, sealed: String, room: usize) -> Option<String> {
    if sealed.len() <= room {
        return Some(sealed);
    }
    let (NodeId(node), key) = (
        host.nodes.replica.status().node,
        *Sha256::digest(&sealed).first_chunk()?,
    );
    let reference = Entry::Held { node, key }.seal(&host.services, browser)?;
    (reference.len() <= room && host.nodes.pages.hold(audience, key, sealed)).then_some(reference)
}

fn location(browser: &Browser, id: u32) -> Option<HeaderValue> {
    let separator = if browser.address.contains('?') { '&' } else { '?' };
    format!("{}{separator}{PARAMETER}{id}", browser.address).parse().ok()
}

fn redirect_to(location: HeaderValue, response: &mut Response) {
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
