//! How pages find a user, name one and link to one.

use std::sync::Arc;

use quorate_app::RowOutcome;
use quorate_core::{Role, User, UserId};
use quorate_ui::words;

use crate::prelude::*;

/// The user whom the path names, by ID or by name.
pub(crate) fn of_path(visit: &Visit) -> Result<Arc<User>, Refused> {
    Ok(visit.services.administrator.users.find_user(visit.segment(0))?)
}

/// Whether to offer something for this user, whose role may be out of the visitor's reach.
pub(crate) fn may(visit: &Visit, permission: Permission, user: UserId) -> bool {
    visit.actor().may_help(&visit.state(), permission, user).is_ok()
}

pub(crate) fn address(user: UserId) -> String {
    format!("/people/{user}")
}

pub(crate) fn link(user: &User) -> Link {
    Link::new(words::person(user), address(user.id))
}

pub(crate) fn page_under(user: &User, title: Text) -> Page {
    Page::new(title).under(words::person(user), address(user.id))
}

pub(crate) fn badges(visit: &Visit, user: &User) -> Vec<Badge> {
    let role = (user.role != Role::User).then(|| Badge(Tone::Neutral, words::role(user.role)));
    let state = words::person_state(&visit.state(), user, visit.reader.now_ms);
    state.into_iter().chain(role).collect()
}

/// What tells two users with the same name apart.
pub(crate) fn details(visit: &Visit, user: &User) -> Text {
    let state = visit.state();
    let directory = user.origin.as_ref().and_then(|it| state.directory(it.directory));
    let source = directory.map_or(t("Local account"), |it| t("Directory {name}").with("name", &it.name));
    let name = (!user.display_name.is_empty()).then(|| user.name.text());
    Text::Joined(name.into_iter().chain([source]).collect(), " · ")
}

/// The rules for the password of this user, or of a new one. A directory has its own, which Quorate does not know.
pub(crate) fn password_rules(state: &quorate_core::State, user: Option<&User>) -> Field {
    let list = quorate_ui::password_rules::list(&state.policy().passwords, user.map(|user| &*user.name.name));
    Field::part(list.only_if(user.is_none_or(|user| user.origin.is_none())))
}

/// Why an invitation cannot be emailed.
pub(crate) fn why_unreachable(outcome: RowOutcome) -> Text {
    match outcome {
        RowOutcome::NoAddress => t("no email address"),
        RowOutcome::AddressWaiting => t("the new address is in its waiting period"),
        RowOutcome::ResetByEmail => t("the password was reset by email alone"),
        RowOutcome::NoGateway => t("no message gateway for email"),
        RowOutcome::NowhereToEnrol => t("no portal lets this user enrol"),
        RowOutcome::MailUnconfirmed => t("no message gateway confirmed the email"),
        _ => t("cannot be invited by email"),
    }
}
