//! The table of a user's sessions.

use quorate_core::gate::ActiveSession;
use quorate_ui::words::remembered_kind;

use crate::prelude::*;

/// `action` returns the last cell of a row, such as a button that ends the session.
pub(super) fn table(sessions: &[ActiveSession], action: impl Fn(&ActiveSession) -> Html) -> Table {
    let row = |session: &ActiveSession| {
        let badge = Html::all(remembered_kind(session.kind).map(|kind| Badge(Tone::Neutral, kind)));
        let clients = Text::list(&session.clients)
            .only_if(!session.clients.is_empty())
            .and(badge)
            .within("row");
        let browser = Some(&*session.browser).filter(|name| !name.is_empty());
        let [begun, ends] = [session.begun_ms, session.ends_ms].map(|at_ms| at_ms.map(Text::Time));
        cells![
            browser,
            clients,
            session.source.map(|source| source.to_canonical()),
            begun,
            ends,
            action(session)
        ]
    };
    let columns = [
        t("Browser"),
        t("Clients"),
        t("Address"),
        t("Signed in"),
        t("Expires by"),
        t("Session"),
    ];
    Table::new(columns, sessions.iter().map(row))
}
