//! The helpdesk's jobs, wherever a user is shown.

mod caller;
mod link;

use quorate_api::{ReplaceTokens, TokenKind};
use quorate_app::Contacts;
use quorate_core::{CodeKind, Role, User};
use quorate_ui::{sign_in, words};

pub(crate) use self::link::link_result;
use crate::pages::{login::Now, token};
use crate::prelude::*;
use crate::users;

pub(crate) fn routes(routes: Routes) -> Routes {
    caller::routes(routes)
        .change("/people/{id}/temporary-code", Permission::GiveTemporaryCodes, give_code)
        .change("/people/{id}/replace", Permission::ReplaceTokens, replace)
        .change("/people/{id}/enrolment-link", Permission::ReplaceTokens, link::send)
        .change("/people/{id}/unlock", Permission::UnlockUsers, unlock)
}

/// The situation of a user, and the jobs that the visitor may do for them.
#[derive(Template)]
#[template(path = "pages/desk/desk.html")]
pub(crate) struct HelpdeskCard {
    /// Name, states and details, unless the page's title has them.
    header: Option<(Link, Html, Text)>,
    /// None if the visitor may not see them.
    contacts: Option<Contacts>,
    situation: Html,
    jobs: Vec<Job>,
    is_out_of_reach: bool,
}

struct Job {
    symbol: &'static str,
    title: Text,
    note: Text,
    controls: Html,
}

impl HelpdeskCard {
    pub(crate) fn of(visit: &Visit, user: &User) -> Self {
        let jobs = [
            (Permission::IdentifyCallers, caller::job(visit, user)),
            (Permission::GiveTemporaryCodes, forgotten(user)),
            (Permission::ReplaceTokens, link::job(visit, user)),
            (Permission::UnlockUsers, locked(visit, user)),
        ];
        let may = |permission| users::may(visit, permission, user.id);
        Self {
            header: None,
            contacts: visit.services.administrator.helpdesk.contacts(visit.actor(), user).ok(),
            situation: Html::default(),
            is_out_of_reach: jobs.iter().any(|job| visit.may(job.0) && !may(job.0)),
            jobs: jobs.into_iter().filter(|job| may(job.0)).map(|job| job.1).collect(),
        }
    }

    /// With the person's name above it.
    pub(crate) fn named(visit: &Visit, user: &User) -> Self {
        let badges = Html::all(users::badges(visit, user));
        Self {
            header: Some((users::link(user), badges, users::details(visit, user))),
            ..Self::of(visit, user)
        }
    }

    pub(crate) async fn with_situation(self, visit: &Visit, user: &User) -> Result<Html, Refused> {
        let situation = Html::all(Now::of(visit, &[user]).await?.into_iter().map(Html::of));
        Ok(Html::of(Self { situation, ..self }))
    }
}

fn forgotten(user: &User) -> Job {
    let lifetime = Text::duration(quorate_app::limits::TEMPORARY_LIFETIME.as_secs() * 1_000);
    let address = format!("/people/{}/temporary-code", user.id);
    Job {
        symbol: "clock",
        title: t("Forgotten phone"),
        note: t("A code to read out to the user, valid for {duration}.").with("duration", lifetime),
        controls: Action::new(t("Issue a temporary code"), address).html(),
    }
}

fn locked(visit: &Visit, user: &User) -> Job {
    let button = Action::new(t("Unlock"), format!("/people/{}/unlock", user.id));
    let now_ms = visit.reader.now_ms;
    let locked_until_ms = user.locked_until_ms.filter(|_| user.locked_at(now_ms));
    let locks = [
        (locked_until_ms, t("Locked until {time}.")),
        (user.machine_lock_at(now_ms), t("Machine logon is locked until {time}.")),
        (
            user.passwordless_lock_at(now_ms),
            t("Passwordless sign-in is locked until {time}."),
        ),
    ];
    let note = locks
        .into_iter()
        .find_map(|(until_ms, text)| Some(text.with("time", Text::Time(until_ms?))));
    let button = button.class(if note.is_some() { "primary" } else { "" });
    let note = note.unwrap_or(t("Not locked. Unlocking also clears the delay after wrong passwords."));
    Job {
        symbol: "lock",
        title: t("Too many attempts"),
        note,
        controls: button.html(),
    }
}

/// These jobs are routine, unless what they hand out opens the console.
fn is_dangerous_now(visit: &Visit, user: &User) -> bool {
    user.role != Role::User && !visit.session.is_fresh
}

async fn give_code(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    if is_dangerous_now(&visit, &user) {
        return sign_in::step_up(&visit);
    }
    let temporary = token::of_kind(TokenKind::Temporary);
    let created = visit.api_here(CREATE_TOKEN).send(&temporary).await?;
    visit.show(users::page_under(&user, t("Temporary code")).part(token::handover(&visit, &created)))
}

async fn replace(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    if is_dangerous_now(&visit, &user) {
        return sign_in::step_up(&visit);
    }
    let lost = visit.form.has("lost").then(|| visit.form.get("lost").to_owned());
    let call = visit.api_here(REPLACE_TOKENS).on_form_terms();
    let created = call.send(&ReplaceTokens { lost }).await?;
    let page = users::page_under(&user, t("Replacement")).part(blocked(&visit, &user));
    visit.show(page.part(token::handover(&visit, &created)))
}

fn blocked(visit: &Visit, user: &User) -> Notice {
    let sentence =
        t("The lost tokens are blocked on all nodes. Sessions have ended, and trusted browsers were revoked.");
    Notice::good(sentence).part(Html::all(still_valid(visit, user)))
}

/// A mailbox or recovery codes may be on the lost phone too, which only the caller knows.
fn still_valid(visit: &Visit, user: &User) -> Option<Text> {
    let (state, now_ms) = (visit.state(), visit.reader.now_ms);
    let active = state
        .tokens_of(user.id)
        .filter(|token| token.active_at(now_ms) && token.kind.code_kind() != CodeKind::Registration);
    let names: Vec<_> = active.map(|token| words::token(token)).collect();
    let sentence = t("Still valid: {tokens}. Ask whether any of these were also lost.");
    (!names.is_empty()).then(|| sentence.with("tokens", Text::list(names)))
}

async fn unlock(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    visit.api_here(UNLOCK_USER).call().await?;
    visit.done(&users::address(user.id), t("The account was unlocked."))
}
