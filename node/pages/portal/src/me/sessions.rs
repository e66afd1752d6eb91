//! My other sessions, with their apps.

use quorate_core::gate::{ActiveSession, RememberedKind};
use quorate_ui::prelude::*;
use quorate_ui::words::remembered_kind;

use super::{Item, list};

/// None if this is the user's only session.
pub(super) fn card(visit: &Visit) -> Option<Card> {
    let mut others = visit.services.sessions.list(&visit.session);
    others.retain(|session| session.id != visit.session.id);
    (!others.is_empty()).then(|| Card::new(t("Sessions")).part(list(others.iter().map(item))))
}

fn item(session: &ActiveSession) -> Item {
    let source = session.source.map(|source| source.to_canonical().text());
    let start = Vec::from_iter(session.begun_ms.map(Text::Time).into_iter().chain(source));
    let kind = remembered_kind(session.kind).filter(|_| session.kind != RememberedKind::SingleSignOn);
    let name = (!session.browser.is_empty()).then(|| session.browser.text());
    Item {
        symbol: "globe",
        tone: Tone::Neutral,
        title: match (kind, name) {
            (Some(kind), Some(name)) => Text::Joined(vec![kind, name], " · "),
            (kind, name) => kind.or(name).unwrap_or_else(|| t("Browser")),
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
