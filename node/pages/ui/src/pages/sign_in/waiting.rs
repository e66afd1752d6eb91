//! Sign-ins that wait for a mail link or for approvers.
//!
//! A link opens in a new tab. So at a portal the waiting form is kept in a cookie, and the link's page shows it again:
//! no other browser has it.

use quorate_app::{Challenge, LinkProof, OwnLink, SessionRefused};
use quorate_core::login::{ApprovalAsked, ChallengeKind, CodeAsked};
use quorate_core::{Approver, Reason};

use super::{PROBE, SignInContext};
use crate::prelude::*;
use crate::{limits, protect, words};

/// The cookie with the form that waits for a link, and its field with the form's address.
const KEPT: &str = "kept-sign-in";
const ACTION: &str = "kept-at";

/// The field that brings the link back into the conversation.
const KEY: &str = "mail-link";

#[derive(Template)]
#[template(path = "pages/sign_in/reopened.html")]
struct Reopened {
    action: String,
    hidden: Values,
    trust: Option<Text>,
}

/// The page above the form, if a link was sent.
pub(super) fn for_link(browser: &Browser, asked: &CodeAsked) -> Option<Page> {
    let address = asked.link.and(asked.sent_to.as_ref())?;
    let page = Page::new(t("Check your email")).symbol("mail");
    Some(match browser.portal {
        Some(_) => page.lead(t("We sent a link to {address}. Open it in this browser.").with("address", address)),
        None => page
            .lead(t("We sent a link to {address}. Open the link and enter this number.").with("address", address))
            .part(asked.number.as_ref()?.text().within("phone-number")),
    })
}

/// Keeps the form of a sign-in that now waits for a link.
pub(super) fn keep(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    challenge: &Challenge,
    response: &mut Response,
) {
    if browser.portal.is_none() || !matches!(&challenge.asks, ChallengeKind::Code(asked) if asked.link.is_some()) {
        return;
    }
    let sealed = services.sessions.seal_challenge(challenge);
    let kept = |carried: &Values, action: &str| {
        let form = carried.with(ACTION, action).with("user", door.user_name(browser));
        form.with("challenge", &sealed).encoded()
    };
    // Neither the entries of an interrupted form nor an application's long `state` are worth a cookie that the browser
    // refuses. The tab that began the sign-in still has both.
    let whole = Some(kept(&door.carried, &door.path)).filter(|whole| whole.len() <= limits::KEPT_SIGN_IN_BYTES);
    let kept = whole.unwrap_or_else(|| kept(&Values::default(), &without_state(&door.path)));
    protect::set_cookie(response, KEPT, &kept, Some(limits::KEPT_SIGN_IN_S));
}

fn without_state(address: &str) -> String {
    let (path, query) = address.split_once('?').unwrap_or((address, ""));
    Values::parse(query.as_bytes()).with("state", "").at(path)
}

fn kept(browser: &Browser) -> Option<Values> {
    Some(Values::parse(browser.cookie(KEPT)?.as_bytes()))
}

/// The form that waits for this link, if it waits in this browser.
pub fn reopen(services: &Services, browser: &Browser, link: &OwnLink) -> Option<Html> {
    let kept = kept(browser)?;
    let challenge = services.sessions.open_challenge(kept.get("challenge"));
    let challenge = challenge.filter(|it| link.belongs_to(it))?;
    let trust_ms = services.sessions.trust_ms(&challenge, None);
    Some(Html::of(Reopened {
        action: protect::local(kept.get(ACTION)).to_owned(),
        hidden: kept.with(PROBE, 1).with(KEY, browser.query.get("key")),
        trust: trust_ms.map(|ms| t("Trust this browser for {duration}").with("duration", Text::duration(ms))),
    }))
}

/// The way back to where this browser last waited for a link.
pub fn begin_again(browser: &Browser) -> Option<Link> {
    Some(Link::new(t("Start again"), protect::local(kept(browser)?.get(ACTION))))
}

/// Confirms the link that came with the form, if one did. The sign-in then finds the answer in the log.
pub(super) async fn confirm(
    services: &Services,
    browser: &Browser,
    challenge: &Challenge,
) -> Result<(), SessionRefused> {
    if browser.form.has(KEY) {
        let link = services.sessions.own_link(browser.form.get(KEY)).await?;
        let proof = LinkProof::Browser(challenge);
        services.sessions.answer_own_link(&link, proof).await?;
    }
    Ok(())
}

/// The page above the spinner while approvers are asked. The user has proven every factor, and may know whom to call.
pub(super) fn for_approval(services: &Services, door: &SignInContext, asked: ApprovalAsked) -> Page {
    let page = Page::new(t("Waiting for approval")).symbol("people");
    let state = services.administrator.state();
    let waiting = state.waiting_login(asked.user, door.client);
    let Some(waiting) = waiting.filter(|it| it.id == asked.login) else {
        return page;
    };
    let name = |approver: &Approver| Some(words::person(state.user(approver.user)?));
    let facts = Facts::default()
        .with(t("Approvers"), Text::list(waiting.approvers.iter().filter_map(name)))
        .with(t("Deadline"), Text::Time(waiting.expires_ms));
    let lead = t("Your sign-in needs {n} approval.|Your sign-in needs {n} approvals.");
    page.lead(lead.with("n", u32::from(waiting.needed))).part(facts)
}

/// What is said about a sign-in that has failed at its link or its approval.
pub(super) fn rejected(reason: Reason) -> Option<Notice> {
    let talk = t("Contact the approver, then sign in again.");
    let (what, remedy) = match reason {
        Reason::LinkDenied | Reason::LinkUnopened => (
            t("The sign-in was not confirmed with the email link."),
            t("Sign in again and open the link in the most recent email."),
        ),
        Reason::ApprovalDenied => (t("Your sign-in was denied."), talk),
        Reason::ApprovalExpired => (t("Your sign-in was not approved in time."), talk),
        Reason::NoApprover => (
            t("No one is available to approve your sign-in."),
            t("Ask your helpdesk to assign you an approver."),
        ),
        _ => return None,
    };
    Some(Notice::bad(what).part(remedy))
}
