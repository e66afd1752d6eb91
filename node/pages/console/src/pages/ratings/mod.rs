//! The risk rating of a login in words, and the risk profile that a user's logins are compared with.

mod profile;

use askama::filters::HtmlSafe;
use quorate_app::describe_signal;
use quorate_core::audit::LoginEntry;
use quorate_core::risk::{RiskAction, RiskLevel, SeenBrowser};
use quorate_ui::geography;

pub(crate) use self::profile::{card as profile_card, clear_button, routes};
use crate::prelude::*;

/// The whole rating, for the story of a login.
pub(crate) fn card(visit: &Visit, login: &LoginEntry) -> Option<Card> {
    let (rating, state) = (login.facts.rating.as_ref()?, visit.state());
    let policy = state.risk_policy(rating.policy).map(|it| it.name.text());
    let rated = level(rating.level).html().and(points(rating.score));
    let facts = Facts::default()
        .with(t("Risk level"), rated.within("row"))
        .optional(t("Effect"), login.risk.map(action))
        .with(t("Risk policy"), policy.unwrap_or(t("No longer exists")))
        .optional(t("Location"), rating.sighting.address.map(geography::network))
        .optional(t("Browser"), rating.sighting.browser.map(browser));
    let rows = rating
        .signals
        .iter()
        .map(|it| cells![describe_signal(it.signal), it.points]);
    let signals = Table::new([t("Signal"), t("Points")], rows).or(t("Nothing about this login was unusual."));
    let card = Card::new(t("Risk rating")).part(facts).part(signals);
    Some(card.part(geography::credit(&visit.services)))
}

/// A rating in a list of logins, with its signals folded away.
#[derive(Template)]
#[template(path = "pages/ratings/summary.html")]
pub(crate) struct Summary {
    /// The level, score and action.
    headline: Text,
    signals: Vec<Text>,
}

impl HtmlSafe for Summary {}

impl Summary {
    pub(crate) fn of(login: &LoginEntry) -> Option<Self> {
        let rating = login.facts.rating.as_ref()?;
        let rated = t("Risk: {level}, {points}").with("level", level(rating.level).1);
        let mut headline = vec![rated.with("points", points(rating.score))];
        headline.extend(login.risk.filter(|it| *it != RiskAction::Unchanged).map(action));
        let signals = rating.signals.iter().map(|it| describe_signal(it.signal).text());
        Some(Self {
            headline: Text::Joined(headline, " · "),
            signals: signals.collect(),
        })
    }

    /// The headline and all signals as running text.
    pub(crate) fn in_full(&self) -> Text {
        Text::Joined(
            [&self.headline].into_iter().chain(&self.signals).cloned().collect(),
            " · ",
        )
    }
}

pub(crate) fn level(level: RiskLevel) -> Badge {
    match level {
        RiskLevel::Safe => Badge(Tone::Good, t("Safe")),
        RiskLevel::Low => Badge(Tone::Neutral, t("Low")),
        RiskLevel::Moderate => Badge(Tone::Warning, t("Moderate")),
        RiskLevel::High => Badge(Tone::Bad, t("High")),
    }
}

fn points(score: u8) -> Text {
    t("{n} point|{n} points").with("n", score)
}

pub(crate) fn action(action: RiskAction) -> Text {
    match action {
        RiskAction::Observed => t("Observed only"),
        RiskAction::Unchanged => t("No additional factor required"),
        RiskAction::SteppedUp => t("Extra factor required"),
        RiskAction::Refused => t("Rejected"),
        RiskAction::RefusedWithoutToken => t("Rejected, because the user has no token for the extra factor"),
        RiskAction::AllowedWithoutToken => t("Extra factor skipped, because the user has no token for it"),
        RiskAction::RefusedWithoutPrompt => t("Rejected, because the client cannot ask for the extra factor"),
        RiskAction::AllowedWithoutPrompt => t("Extra factor skipped, because the client cannot ask for it"),
    }
}

fn browser(seen: SeenBrowser) -> Text {
    let name = Some(seen.agent.to_string()).filter(|name| !name.is_empty());
    name.map_or(t("Unrecognised browser"), Text::Plain)
}
