//! My last logins, and "This was not me".

use quorate_app::{LoginStory, received_text};
use quorate_core::{State, Verdict};
use quorate_ui::prelude::*;
use quorate_ui::{geography, protect};

use super::{Item, list};
use crate::enrol::account;
use crate::limits;

const REPORTED: &str = "/logins/reported";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .own_page("/new-login/{received_ms}", show_notified)
        .own_change("/logins/{seq}/not-me", disown)
        // The session has ended by then.
        .open(REPORTED, |services, browser| async move {
            browser.show(reported(&services, &browser))
        })
}

#[derive(Template)]
#[template(path = "me/earlier.html")]
struct Earlier(Html);

/// Trouble with the audit must not keep users from their factors.
pub(super) async fn card(visit: &Visit) -> Card {
    let (card, state) = (Card::new(t("Recent sign-ins")), visit.state());
    let audit = &visit.services.audit;
    match account(visit).own_logins(&visit.session, audit).await {
        Ok(stories) => {
            let mut items = stories.iter().map(|story| item(&state, story)).peekable();
            let card = card.part(list(items.by_ref().take(limits::MY_LOGINS_UNFOLDED)));
            card.part(Html::all(
                items.peek().is_some().then(|| Html::of(Earlier(list(items)))),
            ))
        }
        Err(error) => {
            tracing::warn!(%error, "a user's logins cannot be read");
            card.part(Notice::warning(t(
                "Your sign-ins cannot be shown right now. Try again in a moment.",
            )))
        }
    }
}

fn item(state: &State, LoginStory { seq, at_ms, login, .. }: &LoginStory) -> Item {
    let (tone, result) = match login.verdict {
        Verdict::Accept => (Tone::Good, t("Accepted")),
        Verdict::Reject(_) => (Tone::Bad, t("Rejected")),
    };
    // The login's own source is the address of a gateway, which tells its user nothing.
    let station = login.facts.calling_station_id.as_ref();
    let from = station.map(|station| received_text(station).text());
    Item {
        symbol: tone.name(),
        tone,
        title: state.client(login.client).map(|client| &client.name).text(),
        details: vec![
            Text::Time(*at_ms),
            Text::Joined([result].into_iter().chain(from).collect(), " · "),
        ],
        page: None,
        more: not_me(*seq).html(),
    }
}

fn not_me(seq: u64) -> Action {
    let question = t("We will sign you out here and on all web pages, and notify your helpdesk.");
    Action::new(t("This was not me"), format!("/logins/{seq}/not-me")).confirmed(question)
}

/// The page that the notice of a login from a new place links to.
async fn show_notified(visit: Visit) -> Outcome {
    let received_ms = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    let (audit, state) = (&visit.services.audit, visit.state());
    let story = account(&visit)
        .notified_login(&visit.session, audit, received_ms)
        .await?;
    let seen = story.login.facts.rating.map(|it| it.sighting).unwrap_or_default();
    let browser = seen.browser.map(|it| it.agent.to_string());
    let facts = Facts::default()
        .with(t("Time"), Text::Time(received_ms))
        .optional(t("App"), state.client(story.login.client).map(|it| it.name.text()))
        .optional(t("Location"), seen.address.map(geography::network))
        .optional(t("Browser"), browser.filter(|name| !name.is_empty()));
    let page = Page::new(t("Was this you?"))
        .symbol("globe")
        .lead(t("Someone signed in to your account from a new place."))
        .part(facts)
        .part(not_me(story.seq).class("danger"))
        .part(Link::new(t("Yes, this was me"), "/").class("button"));
    visit.show(page.part(geography::credit(&visit.services)))
}

async fn disown(visit: Visit) -> Outcome {
    let seq = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    let audit = &visit.services.audit;
    account(&visit).disown_login(&visit.session, audit, seq).await?;
    Ok(protect::redirect(REPORTED))
}

fn reported(services: &Services, browser: &Browser) -> Page {
    let state = services.administrator.state();
    let can_reset = browser
        .portal
        .iter()
        .any(|portal| state.reset_profiles_at(portal.id).next().is_some());
    let (sentence, way_on) = match can_reset {
        true => (
            t("Someone may know your password. Change it now."),
            Link::new(t("Change password"), "/reset"),
        ),
        false => (
            t("Someone may know your password. Ask your helpdesk for a new one."),
            Link::new(t("Sign in"), "/sign-in"),
        ),
    };
    let advice = Notice::warning(sentence).part(t("Then sign in and remove any device that is not yours."));
    Page::new(t("Your helpdesk has been notified"))
        .symbol("shield")
        .lead(t("You are signed out, and none of your browsers is trusted any more."))
        .part(advice)
        .part(way_on.class("button primary"))
}
