//! Signing in.

use std::sync::Arc;

use quorate_app::SessionRefused;

use crate::pages::trouble;
use crate::prelude::*;
use crate::protect;

pub(super) fn routes(routes: Routes) -> Routes {
    routes.open("/sign-in/link", link)
}

/// The answer to a request without a session.
pub(crate) fn ask(_: &Console, browser: &Browser) -> Response {
    browser.show(by_link())
}

/// The answer to a dangerous change, if the factor was proven too long ago.
pub(crate) fn step_up(visit: &Visit) -> Outcome {
    visit.show(by_link())
}

fn by_link() -> Page {
    Page::new(t("Sign in")).part(Shown::new(t("Run this on a node"), "quorate console link NAME"))
}

/// A one-time link. Only its form uses it up, so that a preview of the link does not.
async fn link(console: Arc<Console>, browser: Browser) -> Response {
    if !browser.is_post {
        let button = Action::new(t("Sign in"), "/sign-in/link").with("code", browser.query.get("code"));
        return browser.show(Page::new(t("Sign in")).part(button.class("primary at-once")));
    }
    let (code, agent) = (browser.form.get("code"), browser.header("user-agent"));
    match console.sessions.redeem_link(code, browser.source, agent).await {
        Ok(session) => {
            let mut response = protect::redirect("/");
            protect::set_cookie(&mut response, protect::SESSION, &session.cookie, None);
            response
        }
        Err(SessionRefused::Ended) => browser.show(by_link().lead(t("This link was used already, or has expired."))),
        Err(SessionRefused::NoQuorum) => browser.show(trouble::page(&ProblemKind::NoQuorum.into(), &browser)),
    }
}
