//! Signing out of a web application. A link only leads here, so that no other site can sign anyone out.

use std::sync::Arc;

use quorate_app::SessionRefused;
use quorate_ui::prelude::*;
use quorate_ui::routes::resume_at;
use quorate_ui::{kept, protect};

use super::{RETURN, Site};
use crate::sso;

pub(super) async fn page(services: Arc<Services>, browser: Browser) -> Response {
    let site = match Site::of(&services, &browser, browser.query.get(RETURN)).await {
        Ok(site) => site,
        Err(why) => return why.show(&browser),
    };
    let also = Notice::warning(t(
        "You will also be signed out of the other apps that share this sign-in.",
    ));
    let page = Page::new(t("Sign out"))
        .lead(&site.host)
        .part(also.only_if(site.client.single_sign_on));
    let button = Action::new(t("Sign out"), browser.address.as_str()).class("primary");
    if !browser.is_post {
        return browser.show(page.part(button).part(site.back()));
    }
    if !end(&services, &browser, &site).await {
        let notice = Notice::bad(t(
            "You are still signed in. Try again in a minute, or close the browser.",
        ));
        return browser.show(page.part(notice).part(button));
    }
    let done = Page::new(t("You are signed out.")).symbol("good").lead(&site.host);
    let visits = crate::federation::visit_saml_clients(&services, &browser);
    let mut response = visits.unwrap_or_else(|| browser.show(done.part(site.back())));
    protect::set_cookie(&mut response, &protect::session_cookie(site.client.id), "", Some(0));
    kept::forget(&mut response);
    response
}

/// Ends the application's session, and the browser's own ones if those are others: they would sign it in again.
async fn end(services: &Services, browser: &Browser, site: &Site) -> bool {
    let (sessions, ticket) = (&services.sessions, browser.query.get("ticket"));
    if sessions.end_by_ticket(site.client.id, ticket, browser.source).await == Err(SessionRefused::NoQuorum) {
        return false;
    }
    let cookie = browser.cookie(&protect::session_cookie(site.client.id));
    let resumed = resume_at(services, browser, site.client.id).await;
    let ended = sessions.sign_out(resumed, cookie, browser.source).await;
    ended != Err(SessionRefused::NoQuorum) && (!site.client.single_sign_on || sso::end(services, browser).await)
}
