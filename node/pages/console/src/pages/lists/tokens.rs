//! Filters and columns of the list of tokens.

use quorate_api::TokenState as Named;
use quorate_app::lists::{ListedToken, TokenFilter, TokenOrder, TokenState};
use quorate_core::{CodeKind, State};
use quorate_ui::words;
use strum::IntoEnumIterator;

use super::{Cell, Query, Row, Sheet};
use crate::limits;
use crate::prelude::*;

const DAY_MS: u64 = 86_400_000;

pub(super) async fn sheet(visit: &Visit, mut query: Query) -> Result<Sheet, Refused> {
    let filter = filter(&mut query);
    let window = query.window(&[
        (t("Token"), Some(("kind", TokenOrder::Kind))),
        (t("Name or serial"), Some(("name", TokenOrder::Name))),
        (t("Owner"), Some(("owner", TokenOrder::Owner))),
        (t("Status"), Some(("state", TokenOrder::State))),
        (t("Last login"), Some(("used", TokenOrder::LastUse))),
    ]);
    let doubt = filter.unused_ms.and_then(|ms| doubt(visit, ms));
    let listings = &visit.services.administrator.listings;
    let statistics = visit.services.statistics.clone();
    let listed = listings.list_tokens(visit.actor(), statistics, filter, window).await?;
    let mut sheet = Sheet::new(query, listed, row);
    sheet.notice = sheet.notice.or(doubt);
    Ok(sheet)
}

fn filter(query: &mut Query) -> TokenFilter {
    let states = [
        ("enabled", Named::Enabled, TokenState::Enabled),
        ("unverified", Named::Unverified, TokenState::Unverified),
        ("waiting", Named::Waiting, TokenState::NotValidYet),
        ("suspended", Named::Suspended, TokenState::Suspended),
        ("expired", Named::Expired, TokenState::Expired),
        ("disabled", Named::Disabled, TokenState::Disabled),
        ("lost", Named::Lost, TokenState::Lost),
    ];
    let states = states.map(|(key, named, state)| (key, words::state(named).1, state));
    let owners = [("person", t("Assigned"), false), ("stock", t("Unassigned"), true)];
    let spans = [("30", 30), ("90", 90), ("180", 180), ("365", 365)];
    let spans = spans.map(|(key, days)| (key, Text::duration(days * DAY_MS), days * DAY_MS));
    let kinds = CodeKind::iter().filter(|kind| !matches!(kind, CodeKind::Qr | CodeKind::Link));
    TokenFilter {
        text: query.line("q", t("Serial or owner contains")).unwrap_or_default(),
        kind: query.kind(t("Kind"), kinds),
        state: query.choice("state", t("Status"), states),
        in_stock: query.choice("owner", t("Owner"), owners),
        unused_ms: query.choice("unused", t("Unused for"), spans),
        only_short_keys: query
            .choice("key", t("Key length"), [("short", t("Under 128 bits"), ())])
            .is_some(),
    }
}

/// No one should delete tokens that only look unused.
fn doubt(visit: &Visit, unused_ms: u64) -> Option<Notice> {
    let standing = visit.services.statistics.standing();
    let has_gap = standing.complete_from_ms > visit.reader.now_ms.saturating_sub(unused_ms);
    let sentence = t("This node has not counted all logins in that period. Some of these tokens may be in use.");
    (has_gap || standing.behind > limits::UNCOUNTED_RECORDS).then(|| Notice::warning(sentence))
}

fn row(state: &State, ListedToken { token, used_ms }: &ListedToken, now_ms: u64) -> Row {
    let person = state.user(token.user);
    let owner = person.map_or(Cell::Plain(t("Unassigned")), |user| {
        Cell::Link(user.name.text(), format!("/people/{}", user.id))
    });
    let name = [token.name.text()]
        .into_iter()
        .chain(words::passkey_model(state, token));
    Row {
        id: token.id.0,
        name: Text::list([&words::token(token), owner.text()]),
        person: person.map(|user| user.id),
        cells: vec![
            Cell::Link(words::kind(token.kind.code_kind()), format!("/tokens/{}", token.id)),
            Cell::Plain(Text::Joined(name.collect(), " · ")),
            owner,
            Cell::Badge(words::token_state(token, now_ms)),
            Cell::Plain(used_ms.map_or(t("None recorded"), Text::Time)),
        ],
    }
}
