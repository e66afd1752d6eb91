//! A page as it is kept: already written, but without its frame, which would not fit into a cookie.

use std::sync::Arc;

use askama::filters;
use axum::http::{StatusCode, header};
use data_encoding::BASE64URL_NOPAD;
use quorate_app::SessionRefused;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use zeroize::{ZeroizeOnDrop, Zeroizing};

use super::Entry;
use crate::layout::Context;
use crate::prelude::*;
use crate::routes::resume;
use crate::{limits, protect, trouble};

/// The headers that a page can set for itself.
const HEADERS: [&str; 2] = ["content-security-policy", "cross-origin-opener-policy"];

/// Stands for [`own_action`], which can be long. No user's text looks like this, because its quotes would be escaped.
const OWN_ACTION: &str = "=\"<>\"";

#[derive(Clone, Serialize, Deserialize, ZeroizeOnDrop)]
pub(crate) struct KeptPage {
    /// See [`address_digest`].
    address: String,
    /// The only session that may see it, if its response belonged to one.
    session: Option<u64>,
    /// See [`super::show_once`].
    pub(super) is_shown_once: bool,
    has_menu: bool,
    status: u16,
    headers: [Option<String>; 2],
    warning: Option<String>,
    title: String,
    lead: Option<String>,
    parent: Option<String>,
    symbol: Option<String>,
    badges: String,
    actions: String,
    parts: String,
    head: String,
}

/// Markup that our templates have written. The seal of the cookie proves that.
#[derive(Template)]
#[template(ext = "html", source = "{{ self.0.as_str()|safe }}")]
struct Written(Zeroizing<String>);

impl KeptPage {
    /// None if the page is far too large to keep.
    pub(crate) fn of(page: &Page, context: &Context, browser: &Browser, visit: Option<&Visit>) -> Option<Self> {
        let write = |part: &Html| context.write(part).ok();
        let write_all = |parts: &[Html]| write(&Html::all(parts.iter().cloned()));
        Some(Self {
            address: address_digest(browser),
            session: None,
            is_shown_once: false,
            has_menu: visit.is_some(),
            status: page.status.as_u16(),
            headers: [None, None],
            warning: visit.and_then(|visit| visit.warning.get().cloned()),
            title: page.title.read_by(&browser.reader),
            lead: page.lead.as_ref().map(|lead| lead.read_by(&browser.reader)),
            parent: page.parent.as_ref().and_then(write),
            symbol: page.symbol.as_ref().and_then(write),
            badges: write_all(&page.badges)?,
            actions: write_all(&page.actions)?,
            parts: write_all(&page.parts)
                .filter(|parts| visit.is_some() || parts.len() <= limits::KEPT_MARKUP_BYTES)?,
            head: write_all(&page.head)?,
        })
    }

    /// The value of its cookie. A page that carries a login on to another site is never kept.
    pub(super) fn seal(mut self, services: &Services, browser: &Browser, response: &Response) -> Option<String> {
        let headers = response.headers();
        if headers.contains_key(header::REFRESH) || headers.contains_key(header::REFERRER_POLICY) {
            return None;
        }
        let cookie = protect::cookie_set_by(response, &protect::session_cookie(browser.client()));
        self.session = cookie
            .and_then(|cookie| services.sessions.named_by(cookie))
            .map(|(_, id)| id.0);
        self.headers = HEADERS.map(|name| Some(headers.get(name)?.to_str().ok()?.to_owned()));
        self.parts = self.parts.replace(&own_action(browser), OWN_ACTION);
        Entry::Page(Box::new(self)).seal(services, browser)
    }

    /// The page, if the browser asks for it at its own address.
    pub(super) fn opened_by(mut self, browser: &Browser) -> Option<Self> {
        self.parts = self.parts.replace(OWN_ACTION, &own_action(browser));
        (self.address == address_digest(browser)).then_some(self)
    }

    pub(super) fn show_without_session(&self, browser: &Browser) -> Response {
        self.with_headers(browser.show(self.page()))
    }

    pub(super) async fn show(self, services: Arc<Services>, browser: Browser) -> Response {
        if self.session.is_none() && !self.has_menu {
            return self.show_without_session(&browser);
        }
        let visit = match resume(&services, &browser).await {
            Ok(session) if Some(session.id.0) == self.session => Visit::new(services, session, browser),
            Ok(_) | Err(SessionRefused::Ended) => return super::to_plain_address(&browser),
            Err(SessionRefused::NoQuorum) => {
                return browser.show(trouble::page(&trouble::standstill(&services), &browser));
            }
        };
        if let Some(warning) = &self.warning {
            visit.warning.get_or_init(|| warning.clone());
        }
        self.with_headers(match self.has_menu {
            true => visit.render(self.page()),
            false => visit.browser.show(self.page()),
        })
    }

    fn page(&self) -> Page {
        let html = |markup: &String| Html::of(Written(markup.clone().into()));
        Page {
            title: self.title.text(),
            lead: self.lead.as_ref().map(|lead| lead.text()),
            parent: self.parent.as_ref().map(html),
            symbol: self.symbol.as_ref().map(html),
            badges: vec![html(&self.badges)],
            actions: vec![html(&self.actions)],
            parts: vec![html(&self.parts)],
            head: vec![html(&self.head)],
            status: StatusCode::from_u16(self.status).unwrap_or_default(),
            help: None,
            allowed: Vec::new(),
            follows_action: false,
            hides_exports: true,
        }
    }

    fn with_headers(&self, mut response: Response) -> Response {
        for (name, value) in HEADERS.into_iter().zip(&self.headers) {
            if let Some(Ok(value)) = value.as_deref().map(str::parse) {
                response.headers_mut().insert(name, value);
            }
        }
        response
    }
}

/// Ties a page to its address, so that a link cannot make its forms answer another request.
fn address_digest(browser: &Browser) -> String {
    BASE64URL_NOPAD.encode(&Sha256::digest(&browser.address)[..16])
}

/// The page's address as the value of an attribute. That of a sign-in contains the application's whole request.
fn own_action(browser: &Browser) -> String {
    let Ok(address) = filters::escape(&browser.address, filters::Html);
    format!("=\"{address}\"")
}
