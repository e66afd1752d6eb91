//! My other sessions, with their apps.

use quorate_core::ActiveSession;
use quorate_ui::prelude::*;

use super::{Item, list};

/// None if this is the user's only session.
pub(super) fn card(visit: &Visit) -> Option<Card> {
    let mut others = visit.services.sessions.list(&visit.session);
    others.retain(|session| session.id != visit.session.id);
    (!others.is_empty()).then(|| Card::new(t("Sessions")).part(list(others.iter().map(item))))
}

fn item(session: &ActiveSession) -> Item {
    let start = vec![Text::Time(session.begun_ms), session.source.to_canonical().text()];
    Item {
        symbol: "globe",
        tone: Tone::Neutral,
        title: match session.browser.is_empty() {
            true if session.is_offline => t("Offline access"),
            true => t("Browser"),
            false => session.browser.text(),
        },
        details: vec![Text::list(&session.clients), Text::Joined(start, " · ")],
        page: None,
        more: Action::new(t("End session"), format!("/sessions/{}/end", session.id)).html(),
    }
}

pub(super) async fn end(visit: Visit) -> Outcome {
    let session = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    visit.end_own_session(session).await?;
    visit.done("/", t("The session was ended."))
}
