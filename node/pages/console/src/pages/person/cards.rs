//! The sections of a person's page.

use quorate_core::{User, gate::RememberedKind, plan::groups_of};
use quorate_ui::words;

use crate::pages::{login, sessions, token};
use crate::prelude::*;
use crate::users::may;
use crate::{languages, limits};

pub(super) async fn logins(visit: &Visit, user: &User) -> Result<Option<Card>, Refused> {
    if visit.actor().may_read_logins(&visit.state(), user.id).is_err() {
        return Ok(None);
    }
    let recent = login::recent(visit, user.id, None, limits::LAST_LOGINS).await?;
    let explain = Link::new(t("Explain a login"), format!("/people/{}/explain", user.id)).class("button small");
    let history = login::history(visit, user.id, &recent);
    Ok(Some(Card::new(t("Recent logins")).action(explain).part(history)))
}

pub(super) async fn tokens(visit: &Visit, user: &User) -> Result<Card, Refused> {
    let listed = visit.api(LIST_TOKENS).at(&user.id.to_string()).all().await?;
    let rows = listed.iter().rev().filter_map(|shown| {
        let stored = visit.services.administrator.tokens.find_token(&shown.id).ok()?;
        let remarks = token::remarks(shown, words::passkey_model(&visit.state(), &stored));
        let name = token::link(&stored).html().and(remarks.within("muted"));
        Some(cells![name, words::state(shown.state), token::last_use(visit, &stored)])
    });
    let table = Table::new([t("Token"), t("Status"), t("Last login")], rows).or(t("No tokens yet"));
    let add = Link::new(t("Add a token"), format!("/tokens/new?user={}", user.id)).class("button small");
    let add = may(visit, Permission::GiveTemporaryCodes, user.id).then_some(add);
    Ok(Card::new(t("Tokens")).action(Html::all(add)).part(table))
}

pub(super) async fn devices(visit: &Visit, user: &User) -> Result<Card, Refused> {
    let devices = visit.api(LIST_DEVICES).at(&user.id.to_string()).all().await?;
    let card = Card::new(t("Trusted browsers"));
    if devices.is_empty() {
        return Ok(card.lead(t("No trusted browsers")));
    }
    let revoke = |label, device: &str| {
        let button = Action::new(label, format!("/people/{}/revoke", user.id))
            .with("device", device)
            .confirmed(t(
                "Revoke this trust? The user will be asked for a second factor again.",
            ));
        Html::all(may(visit, Permission::RevokeDevices, user.id).then(|| button.class("small")))
    };
    let rows = devices.iter().map(|device| {
        let name = match device.name.is_empty() {
            true => t("Browser"),
            false => device.name.text(),
        };
        let suspended = Badge(Tone::Warning, t("Suspended")).only_if(device.suspended);
        let name = name.html().and(suspended).within("row");
        let end = Text::Date(device.expires_ms)
            .html()
            .and(revoke(t("Revoke"), &device.id));
        cells![name, device.used_ms.map(Text::Ago), end.within("row")]
    });
    let table = Table::new([t("Browser"), t("Last login"), t("Valid until")], rows);
    Ok(card.action(revoke(t("Revoke all"), "")).part(table))
}

/// None if the user has no session, or if the visitor may not see where the user signs in.
pub(super) fn sessions(visit: &Visit, user: &User) -> Option<Card> {
    let users = &visit.services.administrator.users;
    let mut all = users.sessions(visit.actor(), user.id).ok()?;
    all.retain(|session| session.kind != RememberedKind::RegistrationCode);
    let end = |label, session: String| {
        let button = Action::new(label, format!("/people/{}/end-sessions", user.id))
            .with("session", session)
            .confirmed(t("Sign this user out? The user may lose unsaved work."));
        button
            .class("small")
            .only_if(may(visit, Permission::RevokeDevices, user.id))
    };
    let table = sessions::table(&all, |session| end(t("End session"), session.id.to_string()));
    let card = Card::new(t("Sessions")).action(end(t("End all sessions"), String::new()));
    (!all.is_empty()).then(|| card.part(table))
}

pub(super) fn account(visit: &Visit, user: &User) -> Card {
    let state = visit.state();
    let groups: Vec<_> = groups_of(user).collect();
    let deadline_ms = quorate_core::plan::deadline_ms(&state, user, visit.reader.now_ms);
    let language = Some(user.language()).filter(|tag| !tag.is_empty()).map(languages::name);
    let waits_until_ms = user.address_wait_at(visit.reader.now_ms);
    let manager = user.manager(&state.unfiltered()).map(|manager| manager.id);
    let manager = manager.map(|id| {
        state
            .user(id)
            .map_or(t("Someone outside your scopes"), |it| it.name.text())
    });
    let facts = Facts::default()
        .with(t("Role"), super::role_with_source(&state, user))
        .with(t("Password"), password(visit, user))
        .with(t("Always requires two factors"), user.needs_mfa(state.policy()))
        .with(t("Can trust browsers"), user.may_trust(state.policy()))
        .with("PIN", user.pin.is_some())
        .with(t("Consecutive wrong codes"), user.code_failures)
        .with(t("Message language"), language)
        .with(t("Manager"), manager)
        .with(t("Enrolment deadline"), deadline_ms.map(Text::Time))
        .with(t("Groups"), (!groups.is_empty()).then(|| Text::list(groups)))
        .optional(t("End date"), user.ends_ms.map(Text::Time))
        .optional(t("New address usable from"), waits_until_ms.map(Text::Time))
        .optional(
            t("Chooses a password at the invitation"),
            user.awaits_password().then_some(true),
        )
        .optional(t("Has had a factor"), user.had_factor.then_some(true));
    Card::new(t("Account")).part(facts)
}

fn password(visit: &Visit, user: &User) -> Text {
    match (&user.origin, &user.password) {
        (Some(_), _) => t("In the directory"),
        (None, None) => t("Not set"),
        _ if user.is_password_due(&visit.state().policy().passwords, visit.reader.now_ms) => t("Must be changed"),
        _ => t("Set on {date}").with("date", Text::Date(user.password_changed_ms)),
    }
}
