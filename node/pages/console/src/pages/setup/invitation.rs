//! The last step: one user is invited, and the page follows the enrolment and the first login.

use std::sync::Arc;

use quorate_api::SendEnrolmentLink;
use quorate_app::{AuditFilter, LoginResult, user_named};
use quorate_core::audit::Entry;
use quorate_core::{Role, State, Token, TokenKind, User};

use super::checklist::{Task, Tasks};
use super::{Step, connect, machine};
use crate::pages::{audit, desk};
use crate::prelude::*;
use crate::{limits, users};

pub(super) const PATH: &str = "/setup/invitation";
const FINISH: &str = "/setup/finish";

#[derive(Template)]
#[template(path = "pages/setup/invitation.html")]
struct Progress {
    tasks: Html,
    is_complete: bool,
    buttons: Html,
}

pub(super) fn has_enrolled(visit: &Visit, state: &State, user: &User) -> bool {
    state
        .tokens_of(user.id)
        .any(|token| is_enrolled(token, visit.reader.now_ms))
}

/// Codes that only stand in for a token do not count.
fn is_enrolled(token: &Token, now_ms: u64) -> bool {
    token.active_at(now_ms)
        && !matches!(
            token.kind,
            TokenKind::Registration | TokenKind::Temporary { .. } | TokenKind::Recovery { .. }
        )
}

pub(super) async fn show(visit: Visit) -> Outcome {
    let (machine, state) = (machine(&visit.console)?, visit.state());
    match machine.first_user().and_then(|id| state.user(id)) {
        Some(user) if !visit.query.has("again") => visit.show(following(&visit, user, Html::default()).await?),
        _ => visit.show(asking(form(&visit))),
    }
}

fn asking(form: Form) -> Page {
    let add = Link::new(t("Add one user"), "/people/new").class("button");
    Step::Invitation
        .page(t("Invite the first user"))
        .lead(t(
            "Choose a colleague or your everyday account. The user needs their password and a phone.",
        ))
        .part(form)
        .part(add.html().and(finish_early()).within("row"))
}

fn finish_early() -> Action {
    Action::new(t("Finish without a login"), FINISH).confirmed(t(
        "The setup cannot be reopened. The checklist on Home shows what is left.",
    ))
}

fn form(visit: &Visit) -> Form {
    let state = visit.state();
    let newcomers = state
        .users_after(None)
        .filter(|user| user.role == Role::User && !has_enrolled(visit, &state, user));
    let mut names = Vec::from_iter(newcomers.take(limits::SUGGESTED_USERS + 1).map(|user| &user.name));
    // A partial list would suggest that the other users do not exist.
    if names.len() > limits::SUGGESTED_USERS {
        names.clear();
    }
    let hint = t("If the invitation cannot be emailed, you get a link to pass on.");
    let field = Field::line("user", t("User name")).suggesting(names).hint(hint);
    Form::new(visit, PATH, t("Invite the user"), vec![field.required()])
}

pub(super) async fn send(visit: Visit) -> Outcome {
    let (machine, state) = (machine(&visit.console)?, visit.state());
    let Some(user) = user_named(&state, visit.form.get("user").trim()) else {
        let why = t("This user was not found. Check the name, or synchronise the directory.");
        return visit.show(asking(form(&visit).error("user", why)));
    };
    let mut result = Html::default();
    // An imported user may already have a token, and only needs to log in.
    if !has_enrolled(&visit, &state, user) {
        let call = visit.api(SEND_ENROLMENT_LINK).at(&user.id.to_string());
        match call.send(&SendEnrolmentLink::default()).await {
            Ok(link) => result = desk::link_result(&link),
            Err(refused) => return visit.show(asking(form(&visit).refused(&refused))),
        }
    }
    machine.set_first_user(user.id).map_err(Refused::internal)?;
    visit.show(following(&visit, user, result).await?)
}

async fn following(visit: &Visit, user: &Arc<User>, invitation: Html) -> Result<Page, Refused> {
    let state = visit.state();
    let accepted_at = accepted_at(visit, &state, user).await?;
    let is_complete = accepted_at.is_some();
    let login = match (accepted_at, connect::clients(&state).next()) {
        (Some(client), _) => t("Logins work: {user} was accepted at {client}.")
            .with("user", &user.name)
            .with("client", client),
        (None, Some(client)) => {
            t("The user logs in at {client}. RADIUS devices need a code, and cannot use a passkey.")
                .with("client", &client.name)
        }
        (None, None) => t("The user signs out of the portal, and signs in with the new sign-in method."),
    };
    let enrolment = t("The user opens the link, enters their password and adds a sign-in method.");
    let tasks = vec![
        Task::new(has_enrolled(visit, &state, user), t("Enrolment"), enrolment),
        Task::new(is_complete, t("First login"), login),
    ];
    let buttons = match is_complete {
        true => Action::new(t("Finish setup"), FINISH).class("primary").html(),
        false => Html::all([
            Link::new(t("See the user’s logins"), users::address(user.id)).class("button"),
            Link::new(t("Send another invitation"), format!("{PATH}?again=1")).class("button"),
        ])
        .and(finish_early()),
    };
    let progress = Progress {
        tasks: Html::of(Tasks(tasks)),
        is_complete,
        buttons,
    };
    let page = Step::Invitation.page(t("First user")).lead(&user.name);
    Ok(page.part(invitation).part(Html::of(progress)))
}

/// Where the user has logged in with an enrolled token. The portal counts only if there is no other client.
async fn accepted_at(visit: &Visit, state: &State, user: &User) -> Result<Option<String>, Refused> {
    let filter = AuditFilter {
        user: Some(user.id),
        result: Some(LoginResult::Accepted),
        ..AuditFilter::default()
    };
    let records = audit::recent(visit, filter, limits::LAST_EVENTS).await?;
    let clients = Vec::from_iter(connect::clients(state).map(|client| client.id));
    Ok(records.iter().find_map(|record| {
        let Entry::Login(login) = &record.entry else {
            return None;
        };
        let mut tokens = login.tokens.iter().filter_map(|id| state.token(*id));
        let used_token = tokens.any(|token| is_enrolled(token, visit.reader.now_ms));
        let counts = used_token && (clients.is_empty() || clients.contains(&login.client));
        state
            .client(login.client)
            .filter(|_| counts)
            .map(|client| client.name.to_string())
    }))
}
