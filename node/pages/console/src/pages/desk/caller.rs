//! Verifying the identity of a caller.

use axum::{http::StatusCode, response::IntoResponse};
use quorate_api::{CallerOutcome, Identification, IdentifyCaller};
use quorate_core::{Channel, CodeKind, Token, User, UserId, method};
use quorate_ui::words;

use super::{HelpdeskCard, Job};
use crate::prelude::*;
use crate::users;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .change("/people/{id}/identify", Permission::IdentifyCallers, check_code)
        .change("/tokens/{id}/ask", Permission::IdentifyCallers, ask)
        .ask("/people/{id}/answer", Permission::IdentifyCallers, hear_phone)
}

#[derive(Template)]
#[template(path = "pages/desk/code.html")]
struct CodeField {
    user: UserId,
    has_focus: bool,
    /// The length of the user's longest numeric code, at which a script submits the form.
    digits: Option<usize>,
}

#[derive(Template)]
#[template(path = "pages/desk/waiting.html")]
struct Waiting {
    user: UserId,
    question: String,
    number: String,
}

pub(super) fn job(visit: &Visit, user: &User) -> Job {
    let state = visit.state();
    let now_ms = visit.reader.now_ms;
    let tokens = Vec::from_iter(
        state
            .tokens_of(user.id)
            .filter(|token| state.identifies_caller(token, now_ms)),
    );
    // A phone that approves has no code to read out, and neither has a passkey.
    let has_codes = tokens
        .iter()
        .any(|it| !method::of_token(it).lengths(it.kind).is_empty());
    let on_request = tokens.iter().filter(|token| token.kind.is_on_request());
    let buttons = Vec::from_iter(on_request.map(|token| asking(token)));
    Job {
        symbol: "shield",
        title: t("Identify the caller"),
        note: match (has_codes, buttons.is_empty()) {
            _ if state.ignores_token_of_caller(user.id, now_ms) => t(
                "A self-enrolled token does not count. Without another, call back on a known number, or meet the user.",
            ),
            (true, _) => t("Ask for a code, never for the password or PIN."),
            (false, false) => t("The caller approves a request on their phone."),
            (false, true) => t("This user has no token to check. Call back on a known number, or meet the user."),
        },
        controls: code_field(visit, user.id, false)
            .only_if(has_codes)
            .and(Html::all(buttons)),
    }
}

fn code_field(visit: &Visit, user: UserId, has_focus: bool) -> Html {
    let state = visit.state();
    let numeric = state.tokens_of(user).filter(|token| {
        state.identifies_caller(token, visit.reader.now_ms)
            && !matches!(token.kind.code_kind(), CodeKind::Recovery | CodeKind::Yubikey)
    });
    let digits = numeric
        .flat_map(|token| method::of_token(token).lengths(token.kind))
        .copied()
        .max();
    Html::of(CodeField {
        user,
        has_focus,
        digits,
    })
}

fn asking(token: &Token) -> Action {
    let label = match token.kind.channel() {
        Some(Channel::Sms | Channel::Email) => t("Send a code to {address}").with("address", &token.hint),
        Some(Channel::Voice) => t("Call {address} with a code").with("address", &token.hint),
        None => t("Send a push request to “{name}”").with("name", &token.name),
    };
    Action::new(label, format!("/tokens/{}/ask", token.id)).class("small")
}

async fn ask(visit: Visit) -> Outcome {
    let token = visit.services.administrator.tokens.find_token(visit.segment(0))?;
    let user = visit.state().user(token.user).cloned().ok_or(ProblemKind::NotFound)?;
    let asked = visit.api_here(ASK_CALLER).call().await?;
    let next = match asked.number {
        Some(number) => Html::of(Waiting {
            user: user.id,
            question: asked.question,
            number: number.expose().to_owned(),
        }),
        None => Card::new(t("A code is on its way to {address}.").with("address", &token.hint))
            .lead(t("Ask the caller to read it out."))
            .part(code_field(&visit, user.id, true))
            .html(),
    };
    show(&visit, &user, next)
}

async fn check_code(visit: Visit) -> Outcome {
    let asked = IdentifyCaller {
        code: Some(visit.form.get("code").into()),
        question: None,
    };
    let known = visit.api_here(IDENTIFY_CALLER).send(&asked).await?;
    let user = users::of_path(&visit)?;
    let said = result(&visit, &user, &known)?;
    show(&visit, &user, said)
}

async fn hear_phone(visit: Visit) -> Outcome {
    let [question, number] = ["question", "number"].map(|name| visit.form.get(name).to_owned());
    let asked = IdentifyCaller {
        code: None,
        question: Some(question.clone()),
    };
    let known = visit.api_here(IDENTIFY_CALLER).send(&asked).await?;
    let user = users::of_path(&visit)?;
    let said = match known.outcome {
        CallerOutcome::Waiting if visit.is_live() => return Ok(StatusCode::NO_CONTENT.into_response()),
        CallerOutcome::Waiting => Html::of(Waiting {
            user: user.id,
            question,
            number,
        }),
        _ => result(&visit, &user, &known)?,
    };
    show(&visit, &user, said)
}

/// The answer, and the jobs that the caller may have called about. The last login is left out: its green or red could
/// be taken for the answer.
fn result(visit: &Visit, user: &User, known: &Identification) -> Result<Html, Refused> {
    let not = |why: Text| Notice::bad(t("The caller could not be identified.")).part(why);
    let notice = match known.outcome {
        CallerOutcome::Identified => {
            let id = known.token.as_deref().unwrap_or_default();
            let token = visit.services.administrator.tokens.find_token(id)?;
            Notice::good(t("The caller was identified as {name}.").with("name", words::person(user)))
                .part(t("Verified with: {token}. This proof cannot be used again.").with("token", words::token(&token)))
        }
        CallerOutcome::WrongCode => not(t(
            "The code is wrong or was already used. Temporary codes cannot identify a caller.",
        )),
        CallerOutcome::Denied => not(t(
            "The request was denied on the phone, or the wrong number was entered.",
        )),
        CallerOutcome::Waiting | CallerOutcome::Unanswered => not(t("The phone did not respond in time.")),
        CallerOutcome::Locked => not(t(
            "Too many wrong codes. No more codes are checked until the lockout ends.",
        )),
    };
    Ok(notice.html().and(Html::of(HelpdeskCard::named(visit, user))))
}

fn show(visit: &Visit, user: &User, part: Html) -> Outcome {
    match visit.is_live() {
        true => visit.fragment(part),
        false => visit.show(users::page_under(user, t("Identify the caller")).part(part)),
    }
}
