//! Kept pages on a machine without a node. It has no key to seal them with, so it holds them in memory, and the
//! browser's cookie names the latest one.

use quorate_app::nodes::{HeldPages, PageAudience, PageKey};
use zeroize::Zeroizing;

use super::{KeptPage, location, probe, redirect_to, to_plain_address};
use crate::prelude::*;
use crate::protect;

const COOKIE: &str = "setup-page";

/// The response, if the request is for a kept page.
pub fn show(pages: &HeldPages, browser: &Browser) -> Option<Response> {
    (!browser.is_post && browser.query.has("kept")).then(|| match find(pages, browser) {
        Some(page) => page.show_without_session(browser),
        None => to_plain_address(browser),
    })
}

fn find(pages: &HeldPages, browser: &Browser) -> Option<KeptPage> {
    let key: u128 = browser.cookie(COOKIE)?.parse().ok()?;
    let json = Zeroizing::new(pages.find(key.to_be_bytes())?);
    serde_json::from_str::<KeptPage>(&json).ok()?.opened_by(browser)
}

/// Turns a response with a page into the redirect to that page, if it can be kept. `key` must be random.
pub fn keep(pages: &HeldPages, audience: PageAudience, key: PageKey, browser: &Browser, response: &mut Response) {
    probe(browser, response);
    if let Some(page) = response.extensions_mut().remove::<KeptPage>()
        && let Ok(json) = serde_json::to_string(&page)
        && let Some(location) = location(browser, 1)
        && pages.hold(audience, key, json)
    {
        protect::set_cookie(response, COOKIE, &u128::from_be_bytes(key).to_string(), None);
        redirect_to(location, response);
    }
}

/// Sends the page of this response directly.
pub fn skip(mut response: Response) -> Response {
    response.extensions_mut().remove::<KeptPage>();
    response
}
