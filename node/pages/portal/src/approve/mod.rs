//! The pages behind links in emails: an approver's, and a user's own. Only their buttons change anything, because mail
//! scanners open links.

mod own;

use std::sync::Arc;

use quorate_app::{ApprovalLink, SessionRefused};
use quorate_core::{ApprovalStage, phone};
use quorate_ui::prelude::*;
use quorate_ui::{protect, trouble};

pub(super) fn routes(routes: Routes) -> Routes {
    routes.open("/approve", approve).open("/link", own::link)
}

async fn approve(services: Arc<Services>, browser: Browser) -> Response {
    let link = match services.sessions.approval_link(browser.query.get("key")).await {
        Ok(link) => link,
        Err(SessionRefused::Ended) => return browser.show(closed()),
        Err(SessionRefused::NoQuorum) => return unavailable(&browser),
    };
    let approves = match browser.form.get("answer") {
        "approve" if browser.is_post => true,
        "deny" if browser.is_post => false,
        _ => return browser.show(request(&services, &browser, &link)),
    };
    let answered = services.sessions.answer_approval_link(&link, approves, browser.source);
    match answered.await {
        Ok(()) | Err(SessionRefused::Ended) => protect::redirect(&browser.address),
        Err(SessionRefused::NoQuorum) => unavailable(&browser),
    }
}

fn request(services: &Services, browser: &Browser, link: &ApprovalLink) -> Page {
    let state = services.administrator.state();
    let name = state.user(link.waiting.user).map_or("", |user| &user.display_name);
    let facts = facts(services, &link.shown, name);
    let page = match link.approves {
        Some(true) => Page::new(t("Sign-in approved")).symbol("good").lead(match link.stage {
            ApprovalStage::Open => t("One more approval is needed. You can close this page."),
            _ => t("You can close this page."),
        }),
        Some(false) => Page::new(t("Sign-in denied"))
            .symbol("shield")
            .lead(t("If you suspect misuse, tell your helpdesk.")),
        None if link.is_open => {
            return question(browser, facts, link.waiting.expires_ms);
        }
        None => return closed(),
    };
    page.part(facts)
}

fn question(browser: &Browser, facts: Facts, expires_ms: u64) -> Page {
    // No time of day: a browser that comes here for the first time has not told its time zone yet.
    let minutes = expires_ms.saturating_sub(browser.reader.now_ms).div_ceil(60_000);
    let facts = facts.with(t("Time left"), Text::duration(minutes * 60_000));
    let button = |label, answer| Action::new(label, browser.address.clone()).with("answer", answer);
    Page::new(t("Approve this sign-in?"))
        .symbol("people")
        .lead(t("If you were not expecting this request, check with the user first."))
        .part(facts)
        .part(button(t("Approve"), "approve").class("primary"))
        .part(button(t("Deny"), "deny"))
}

fn closed() -> Page {
    Page::new(t("This request is closed")).symbol("clock").lead(t(
        "It has expired, or other approvers have responded. You will get a new email for the next sign-in.",
    ))
}

/// Who wants in, to what, and from where.
fn facts(services: &Services, shown: &phone::Shown, display_name: &str) -> Facts {
    let joined = |parts: [&str; 2]| {
        let mut parts = Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty()));
        parts.dedup();
        parts.join(" · ")
    };
    let address = shown.station.parse().ok();
    let place = address.and_then(|address| services.administrator.geo.geography().locate(address));
    let from = match place {
        Some(place) => format!("{} · {place} ", shown.station)
            .html()
            .and(quorate_ui::geography::credit(services)),
        None => Some(shown.station.as_str()).filter(|from| !from.is_empty()).html(),
    };
    Facts::default()
        .with(t("User"), joined([display_name, &shown.user]))
        .with(t("Application"), joined([&shown.application, &shown.client]))
        .with(t("Location"), from)
        .with(t("Time"), Text::Ago(shown.asked_ms))
}

fn unavailable(browser: &Browser) -> Response {
    browser.show(trouble::page(&ProblemKind::NoQuorum.into(), browser))
}
