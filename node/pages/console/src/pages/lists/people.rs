//! Filters and columns of the list of people.

use quorate_app::lists::{
    FactorState, LastLogin, ListedUser, Roles, UserFilter, UserOrder, UserState, factors_of, has_passkey,
};
use quorate_core::{CodeKind, Role, State, User};
use quorate_ui::words;
use strum::IntoEnumIterator;

use super::{Cell, Query, Row, Sheet};
use crate::limits;
use crate::prelude::*;

pub(super) async fn sheet(visit: &Visit, mut query: Query) -> Result<Sheet, Refused> {
    let filter = filter(&visit.state(), &mut query);
    let window = query.window(&[
        (t("User name"), Some(("name", UserOrder::Name))),
        (t("Display name"), None),
        (t("Status"), Some(("state", UserOrder::State))),
        (t("Factors"), Some(("factors", UserOrder::Factors))),
        (t("Role"), Some(("role", UserOrder::Role))),
        (t("Directory"), None),
        (t("Last login"), Some(("login", UserOrder::LastLogin))),
    ]);
    let listings = &visit.services.administrator.listings;
    let statistics = visit.services.statistics.clone();
    let listed = listings.list_people_with_logins(visit.actor(), statistics, filter, window);
    let mut sheet = Sheet::new(query, listed.await?, row);
    sheet.notice = sheet
        .notice
        .or(doubt(visit).filter(|_| window.order == UserOrder::LastLogin));
    Ok(sheet)
}

/// No one should delete users who only look inactive.
fn doubt(visit: &Visit) -> Option<Notice> {
    let sentence = t("This node is still counting logins. Some users may have logged in more recently.");
    (visit.services.statistics.standing().behind > limits::UNCOUNTED_RECORDS).then(|| Notice::warning(sentence))
}

/// The button that invites or reminds the people of a list.
pub(super) fn invitation(query: &Values) -> Option<Link> {
    let (label, path) = match query.get("factor") {
        "none" | "passkey" => (t("Send invitations"), "/people/invite"),
        "" if query.has("group") => (t("Invite users without a factor"), "/people/invite"),
        "awaited" => (t("Send reminders"), "/people/remind"),
        _ => return None,
    };
    Some(Link::new(label, query.at(path)).class("button"))
}

fn filter(state: &State, query: &mut Query) -> UserFilter {
    let states = [
        ("active", t("Active"), UserState::Active),
        ("locked", t("Locked"), UserState::Locked),
        ("ending", t("Ends soon"), UserState::Ending),
        ("disabled", t("Disabled"), UserState::Disabled),
    ];
    let factors = [
        ("none", t("No factor"), FactorState::Missing),
        ("invited", t("Invited"), FactorState::Invited),
        ("awaited", t("Invited, not enrolled"), FactorState::Awaited),
        ("passkey", t("Passkey only"), FactorState::PasskeyOnly),
        ("some", t("At least one"), FactorState::Present),
    ];
    let hidden = [CodeKind::Registration, CodeKind::Qr, CodeKind::Link];
    let kinds = CodeKind::iter().filter(|kind| !hidden.contains(kind));
    let roles = Role::iter().map(|role| (role.into_str(), words::role(role), Roles::Only(role)));
    let roles = roles.chain([("privileged", t("Privileged users"), Roles::Privileged)]);
    let directories = state.directories().map(|it| (&*it.name, it.name.text(), Some(it.id)));
    let directories = directories.chain([("-", t("Local"), None)]);
    UserFilter {
        text: query.line("q", t("Name contains")).unwrap_or_default(),
        state: query.choice("state", t("Status"), states),
        factor: query.choice("factor", t("Factors"), factors),
        ignores_passkeys: false,
        kind: query.kind(t("Kind of factor"), kinds),
        roles: query.choice("role", t("Role"), roles),
        directory: query.choice("directory", t("Directory"), directories),
        group: query.line("group", t("Group")),
    }
}

fn row(state: &State, ListedUser { user, last_login }: &ListedUser, now_ms: u64) -> Row {
    let directory = user.origin.as_ref().and_then(|it| state.directory(it.directory));
    Row {
        id: user.id.0,
        name: user.name.text(),
        person: Some(user.id),
        cells: vec![
            Cell::Link(user.name.text(), format!("/people/{}", user.id)),
            Cell::Plain(user.display_name.text()),
            Cell::Badge(status(state, user, now_ms)),
            factors(state, user, now_ms),
            Cell::Plain(crate::scopes::role_of(state, user)),
            Cell::Plain(directory.map_or(t("Local"), |directory| directory.name.text())),
            Cell::Plain(match *last_login {
                LastLogin::At(at_ms) => Text::Time(at_ms),
                LastLogin::NoneSince(0) => t("None recorded"),
                LastLogin::NoneSince(from_ms) => t("None since {date}").with("date", Text::Date(from_ms)),
                LastLogin::Hidden => t("Not shown"),
                LastLogin::Unknown => t("Unknown"),
            }),
        ],
    }
}

fn status(state: &State, user: &User, now_ms: u64) -> Badge {
    words::person_state(state, user, now_ms).unwrap_or_else(|| match state.upcoming_end_ms(user, now_ms) {
        Some(ends_ms) => Badge(Tone::Warning, t("Ends on {date}").with("date", Text::Date(ends_ms))),
        None => Badge(Tone::Good, t("Active")),
    })
}

fn factors(state: &State, user: &User, now_ms: u64) -> Cell {
    let kinds = Vec::from_iter(factors_of(state, user, now_ms).map(|token| token.kind.code_kind()));
    let counted = |kind| match kinds.iter().filter(|other| **other == kind).count() {
        0 => None,
        1 => Some(words::kind(kind)),
        count => Some(Text::Joined(vec![count.text(), words::kind(kind)], " × ")),
    };
    let all = CodeKind::iter()
        .filter_map(counted)
        .chain(has_passkey(state, user, now_ms).then(|| words::kind(CodeKind::Passkey)));
    match FactorState::of(state, user, now_ms) {
        FactorState::PasskeyOnly => Cell::Badge(Badge(Tone::Neutral, t("Passkey only"))),
        FactorState::Missing => Cell::Badge(Badge(Tone::Warning, t("No factor"))),
        FactorState::Invited => Cell::Badge(Badge(Tone::Neutral, t("Invited"))),
        FactorState::Awaited => Cell::Badge(Badge(Tone::Warning, ended_invitation(state, user, now_ms))),
        FactorState::Present => Cell::Plain(Text::list(all)),
    }
}

/// An invitation also ends with a sign-out, a restore or a changed address. One that was revoked expires at time 0.
fn ended_invitation(state: &State, user: &User, now_ms: u64) -> Text {
    let code = quorate_app::lists::open_invitation(state, user, now_ms);
    if code.is_some_and(|code| state.is_queued_invitation(code)) {
        return t("Email queued");
    }
    let expires_ms = code.and_then(|code| code.expires_ms);
    match expires_ms.is_some_and(|expires_ms| (1..=now_ms).contains(&expires_ms)) {
        true => t("Invitation expired"),
        false => t("Invitation no longer valid"),
    }
}
