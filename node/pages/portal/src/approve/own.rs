//! A user's own link. In the browser that asked for it, it opens the sign-in that waits there. A login that has no
//! browser here shows a number, which takes the browser's place.

use std::sync::Arc;

use quorate_app::{LinkProof, OwnLink, SessionRefused};
use quorate_core::PhoneAnswer;
use quorate_core::method::Code;
use quorate_ui::prelude::*;
use quorate_ui::sign_in;

use super::{facts, unavailable};

#[derive(Template)]
#[template(path = "approve/number.html")]
struct NumberForm {
    action: String,
}

pub(super) async fn link(services: Arc<Services>, browser: Browser) -> Response {
    match page(&services, &browser).await {
        Ok(page) => browser.show(page),
        Err(SessionRefused::NoQuorum) => unavailable(&browser),
        Err(SessionRefused::Ended) => browser.show(
            Page::new(t("This link no longer works"))
                .symbol("clock")
                .lead(t(
                    "Links work only once and expire after a few minutes. Sign in again to get a new one.",
                ))
                .part(Html::all(sign_in::waiting::begin_again(&browser))),
        ),
    }
}

async fn page(services: &Services, browser: &Browser) -> Result<Page, SessionRefused> {
    let link = services.sessions.own_link(browser.query.get("key")).await?;
    let number = browser.form.get("number");
    let proof = match browser.is_post {
        true if browser.form.has("deny") => LinkProof::Denial,
        // A slip that cannot be the number is no guess.
        true if Code::read(number.as_bytes()).len() == 2 => LinkProof::Number(number),
        _ => return question(services, browser, &link),
    };
    Ok(match services.sessions.answer_own_link(&link, proof).await? {
        PhoneAnswer::Approved => confirmed(),
        PhoneAnswer::WrongNumber => Page::new(t("Incorrect number"))
            .symbol("warning")
            .lead(t("Sign in again and open the link in the most recent email.")),
        _ => Page::new(t("Sign-in blocked")).symbol("shield").lead(t(
            "Someone else knows your password. Change it now, and tell your helpdesk.",
        )),
    })
}

fn question(services: &Services, browser: &Browser, link: &OwnLink) -> Result<Page, SessionRefused> {
    let page = Page::new(t("Are you trying to sign in?"));
    let (page, form) = match (sign_in::waiting::reopen(services, browser, link), link.takes_number()) {
        (Some(form), _) => (page, form),
        (None, true) if link.is_confirmed => return Ok(confirmed()),
        (None, false) if link.is_confirmed => return Err(SessionRefused::Ended),
        (None, true) => (
            page,
            Html::of(NumberForm {
                action: browser.address.clone(),
            }),
        ),
        (None, false) => (
            Page::new(t("Open this link in your original browser")).lead(t(
                "The link works only in the browser where you entered your password. Copy it there. Do not share it.",
            )),
            Html::default(),
        ),
    };
    let deny = Action::new(t("I am not signing in"), browser.address.clone()).with("deny", 1);
    Ok(page
        .symbol("mail")
        .part(facts(services, &link.shown, ""))
        .part(form)
        .part(deny))
}

fn confirmed() -> Page {
    Page::new(t("Sign-in confirmed"))
        .symbol("good")
        .lead(t("Return to the sign-in page to continue."))
}
