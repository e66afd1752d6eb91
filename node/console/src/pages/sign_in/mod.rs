//! Signing in and out, and proving the factors again before a dangerous change.
//!
//! All that a sign-in needs is in its own form, so tabs do not disturb each other, and no form grows stale before
//! something is entered. Forms without a session have no token; `protect` keeps other sites from sending them.

mod agent;
mod onward;
mod view;

use std::sync::Arc;

use quorate_app::{Session, SessionRefused, SignIn, SignInStep, Silence};
use quorate_core::Reason;
use quorate_core::login::Asks;

pub(crate) use self::agent::browser_name;
use self::onward::Onward;
use crate::pages::{setup, trouble};
use crate::prelude::*;
use crate::{protect, routes::resume};

/// A cookie, and a field of the form that came with it. If only the field comes back, cookies are off.
const PROBE: &str = "probe";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .open("/sign-in", sign_in)
        .open("/sign-in/link", link)
        .open("/sign-out", sign_out)
}

/// The answer to a request without a session.
pub(crate) fn ask(console: &Console, browser: &Browser) -> Response {
    let onward = Onward::interrupted(browser);
    if !browser.is_post {
        return protect::redirect(&onward.values.at("/sign-in"));
    }
    let notice = Notice::warning(t("Your session has ended. Sign in again; your entries are kept."));
    show(browser, view::first(console, browser, &onward, Some(notice)))
}

/// The answer to a dangerous change, if the factor was proven too long ago.
pub(crate) fn step_up(visit: &Visit) -> Outcome {
    Ok(show(
        visit,
        view::first(&visit.console, visit, &Onward::stepping_up(visit), None),
    ))
}

/// Begins a sign-in anew, and says why.
pub(crate) fn again(console: &Console, browser: &Browser, why: Notice) -> Response {
    show(browser, view::first(console, browser, &Onward::of(browser), Some(why)))
}

/// Gives the browser its session, and goes on with what was interrupted.
pub(crate) fn finish(console: Arc<Console>, browser: Browser, session: Session) -> Response {
    let visit = Visit::new(console, session, browser);
    let mut response = Onward::of(&visit).follow(&visit);
    protect::set_cookie(&mut response, protect::SESSION, &visit.session.cookie, None);
    response
}

async fn sign_in(console: Arc<Console>, browser: Browser) -> Response {
    if let Some(to_setup) = setup::instead_of_sign_in(&console) {
        return to_setup;
    }
    let current = match resume(&console, &browser).await {
        Ok(session) if is_enough(&console, &browser, &session) => return finish(console, browser, session),
        other => other.ok(),
    };
    if !browser.is_post || browser.form.has("anew") {
        return show(&browser, view::first(&console, &browser, &Onward::of(&browser), None));
    }
    match without_cookies(&browser) {
        Some(notice) => again(&console, &browser, notice),
        None => judge(console, browser, current).await,
    }
}

/// Whether another tab has done what this one asks for.
fn is_enough(console: &Console, browser: &Browser, session: &Session) -> bool {
    let named = console.administrator.find_user(browser.form.get("user").trim());
    let is_same = !browser.form.has("user") || named.is_ok_and(|user| user.id == session.user.id);
    is_same && (session.is_fresh || Onward::of(browser).step_up_of().is_none())
}

async fn judge(console: Arc<Console>, browser: Browser, current: Option<Session>) -> Response {
    let form = &browser.form;
    let asked = console.sessions.open_challenge(form.get("challenge"));
    let ask = |challenge, notice| browser.show(view::challenge(&console, &browser, challenge, notice));
    if let Some(asked) = asked.as_ref().filter(|_| form.has("by_code")) {
        return ask(asked, None);
    }
    let entry = SignIn {
        user_name: form.get("user").trim(),
        typed: form.get(if form.has("choice") { "choice" } else { "typed" }),
        challenge: asked.as_ref(),
        source: browser.source,
        browser: &browser_name(&browser),
        current: current.as_ref(),
    };
    let step = console.sessions.sign_in(entry).await;
    match (&step, &asked) {
        (SignInStep::Done(session), _) => finish(console, browser, session.clone()),
        (SignInStep::Asks(asked), _) | (SignInStep::Unanswered(Silence::Phone), Some(asked)) => ask(asked, None),
        (SignInStep::Unanswered(silence), Some(asked)) => ask(asked, Some(unanswered(*silence))),
        (SignInStep::Unanswered(silence), None) => again(&console, &browser, unanswered(*silence)),
        (SignInStep::Rejected(reason), _) => again(
            &console,
            &browser,
            rejected(*reason, asked.as_ref().map(|asked| &asked.asks)),
        ),
    }
}

/// Says only what the person knows anyway. The exact reason is in the audit.
fn rejected(reason: Reason, asked: Option<&Asks>) -> Notice {
    match (reason, asked) {
        (Reason::ConversationExpired | Reason::ConversationSpent, _) => {
            Notice::warning(t("This sign-in has expired. Begin again."))
        }
        (Reason::PhoneDenied | Reason::PhoneSilent, _) => Notice::bad(t("The sign-in was not approved on your phone.")),
        (_, Some(Asks::Code(_) | Asks::FirstCode { .. })) => Notice::bad(t("The code was not accepted.")).part(t(
            "Each code works once. Use the next one, and check the clock of your phone.",
        )),
        _ => Notice::bad(t("The sign-in failed.")).part(t(
            "Check what you entered. If it is right, an administrator can look up the reason.",
        )),
    }
}

fn unanswered(silence: Silence) -> Notice {
    Notice::bad(match silence {
        Silence::Directory => t("Your directory does not answer. Try again later, or use a local account."),
        Silence::Clock => t("The clock of this node is wrong. Use another node."),
        Silence::NoQuorum | Silence::Unknown => trouble::sentence(&ProblemKind::NoQuorum.into()),
        Silence::Overloaded | Silence::Late | Silence::Restless | Silence::Phone => {
            trouble::sentence(&ProblemKind::Overloaded.into())
        }
        Silence::Sealed | Silence::Refused => trouble::sentence(&ProblemKind::Internal.into()),
    })
}

/// A one-time link. Only its form uses it up, so that a preview of the link does not.
async fn link(console: Arc<Console>, browser: Browser) -> Response {
    let button = |code: &str| {
        Action::new(t("Sign in"), "/sign-in/link")
            .with("code", code)
            .with(PROBE, 1)
    };
    let (page, code) = (Page::new(t("Sign in")), browser.form.get("code"));
    if !browser.is_post {
        return show(
            &browser,
            page.part(button(browser.query.get("code")).class("primary at-once")),
        );
    }
    if let Some(notice) = without_cookies(&browser) {
        return show(&browser, page.part(notice).part(button(code).class("primary")));
    }
    match console
        .sessions
        .redeem_link(code, browser.source, &browser_name(&browser))
        .await
    {
        Ok(session) => finish(console, browser, session),
        Err(SessionRefused::Ended) => again(
            &console,
            &browser,
            Notice::warning(t("This link was used already, or has expired.")),
        ),
        Err(SessionRefused::NoQuorum) => browser.show(trouble::page(&ProblemKind::NoQuorum.into(), &browser)),
    }
}

/// Needs no form token, so that it works from a tab of any age.
async fn sign_out(console: Arc<Console>, browser: Browser) -> Response {
    if !browser.is_post {
        return protect::redirect("/");
    }
    let ended = match resume(&console, &browser).await {
        Ok(session) => console.sessions.end(&session, session.id).await,
        Err(refused) => Err(refused),
    };
    let notice = match ended {
        Ok(()) | Err(SessionRefused::Ended) => Notice::good(t("You are signed out.")),
        Err(SessionRefused::NoQuorum) => {
            Notice::warning(t("This browser is signed out, but the cluster could not be told."))
        }
    };
    let mut response = again(&console, &browser, notice);
    protect::set_cookie(&mut response, protect::SESSION, "", Some(0));
    response
}

fn show(browser: &Browser, page: Page) -> Response {
    let mut response = browser.show(page);
    protect::set_cookie(&mut response, PROBE, "1", None);
    response
}

/// Found out before a code or a link is used up for a session that the browser would not keep.
fn without_cookies(browser: &Browser) -> Option<Notice> {
    let sentence = t("The console needs cookies. Allow them for this site, then try again.");
    (browser.form.has(PROBE) && browser.cookie(PROBE).is_none()).then(|| Notice::bad(sentence))
}
