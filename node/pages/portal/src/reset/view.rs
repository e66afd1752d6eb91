//! The pages of a reset. Until the PIN is right, they depend on the profile alone, and never on who has the name.

use std::sync::Arc;

use quorate_app::reset::{Progress, ResetPasswordError};
use quorate_app::{NotChanged, Silence};
use quorate_core::{Channel, CodeKind, ResetProfile, ResetStage, User};
use quorate_ui::prelude::*;
use quorate_ui::sign_in;

use super::{BEGIN, NEXT};

pub(super) const LAST_STEP: usize = 4;
const TITLE: Text = t("Reset your password");

#[derive(Template)]
#[template(path = "reset/steps.html")]
struct Steps {
    step: usize,
    reached: [bool; LAST_STEP],
}

#[derive(Template)]
#[template(path = "reset/name.html")]
struct Name {
    action: String,
    name: String,
}

#[derive(Template)]
#[template(path = "reset/code.html")]
struct Code {
    field: &'static str,
    label: Text,
    again: String,
}

#[derive(Template)]
#[template(path = "reset/password.html")]
struct Password {
    user: String,
    rules: Html,
    takes_code: bool,
}

pub(super) fn at_step(page: Page, step: usize) -> Page {
    page.part(Html::of(Steps {
        step,
        reached: std::array::from_fn(|bar| bar < step),
    }))
}

fn address(profile: &ResetProfile) -> String {
    format!("{BEGIN}?profile={}", profile.id)
}

/// The first page, with the name filled in.
pub(super) fn again(profile: Option<&ResetProfile>) -> String {
    profile.map_or(format!("{BEGIN}?again=1"), |profile| address(profile) + "&again=1")
}

fn to_sign_in(class: &'static str) -> Link {
    Link::new(t("Sign in"), "/sign-in").class(class)
}

pub(super) fn profiles(profiles: &[Arc<ResetProfile>]) -> Page {
    let links = profiles
        .iter()
        .map(|it| Link::new(it.name.text(), address(it)).class("button"));
    let lead = match profiles.is_empty() {
        true => t("Passwords cannot be reset here. Ask your helpdesk."),
        false => t("Choose the option that applies to you."),
    };
    Page::new(TITLE)
        .lead(lead)
        .part(Html::all(links))
        .part(to_sign_in("button quiet"))
}

pub(super) fn name(profile: &ResetProfile, name: &str, notice: Option<Notice>) -> Page {
    let page = Page::new(TITLE).symbol("lock").lead(match profile.channel {
        Channel::Email => t("We will send you a PIN by email."),
        Channel::Sms | Channel::Voice => t("We will send you a PIN by SMS."),
    });
    let form = Name {
        action: address(profile),
        name: name.to_owned(),
    };
    let page = page.part(Html::all(notice)).part(Html::of(form));
    at_step(page.part(to_sign_in("button quiet")), 1)
}

pub(super) fn stage(services: &Services, progress: &Progress, notice: Option<Notice>) -> Page {
    let Progress { reset, profile, user } = progress;
    let notice = Html::all(notice);
    match (reset.stage, user) {
        (ResetStage::Done, _) => Page::new(t("Password changed"))
            .symbol("good")
            .lead(t("Your sessions here have ended. Use your new password from now on."))
            .part(to_sign_in("button primary")),
        (ResetStage::Stranded, _) => stranded(),
        _ if services.sessions.now_ms() >= reset.until_ms => ended(Some(profile), t("This step has timed out.")),
        _ if reset.tries_left == 0 => ended(Some(profile), t("You have no attempts left.")),
        (ResetStage::Factor, _) => {
            let onward = Action::new(t("Continue"), NEXT).class("primary");
            let page = Page::new(t("Confirm your identity")).part(notice).part(onward);
            at_step(page, LAST_STEP)
        }
        (ResetStage::Pin | ResetStage::Code, _) | (_, None) => code(profile, reset.stage, notice),
        (ResetStage::Password | ResetStage::Proven { .. }, Some(user)) => {
            let form = Password {
                user: user.name.to_string(),
                takes_code: reset.stage == ResetStage::Password && uses_app(services, profile, user),
                rules: quorate_ui::password_rules::list(
                    &services.administrator.state().policy().passwords,
                    Some(&user.name.name),
                ),
            };
            let page = Page::new(t("Choose a new password")).part(notice).part(Html::of(form));
            match reset.stage {
                ResetStage::Password => at_step(page, 3),
                _ => at_step(page.lead(t("No additional code is needed.")), LAST_STEP),
            }
        }
    }
}

/// Whether the next step would only ask for six digits from an app. They can then be entered with the password.
fn uses_app(services: &Services, profile: &ResetProfile, user: &User) -> bool {
    let state = services.administrator.state();
    let kinds = state.reset_factors(profile, user, services.sessions.now_ms());
    let preferred = user.preferred.and_then(|id| state.token(id));
    kinds.contains(CodeKind::Totp)
        && preferred.is_none_or(|token| !kinds.contains(token.kind.code_kind()))
        && user.pin_by(state.policy()).is_none()
        && sign_in::view::has_six_digit_codes(services, &user.name.to_string())
}

/// The two differ, so that a PIN that is sent twice is no wrong second code.
pub(super) fn code_field(stage: ResetStage) -> &'static str {
    if stage == ResetStage::Pin { "pin" } else { "code" }
}

fn code(profile: &ResetProfile, stage: ResetStage, notice: Html) -> Page {
    let (step, title, label, lead, lasts_s) = match stage {
        ResetStage::Pin => (
            2,
            t("Enter your PIN"),
            t("PIN"),
            t("If this account exists, a PIN is on its way. It is valid for {duration}."),
            profile.expiry_s,
        ),
        _ => (
            LAST_STEP,
            t("Enter the second code"),
            t("Code"),
            t("We sent you a second code. It is valid for {duration}."),
            profile.code_expiry_s,
        ),
    };
    let form = Code {
        field: code_field(stage),
        label,
        again: again(Some(profile)),
    };
    let page = Page::new(title)
        .symbol(if profile.channel == Channel::Email {
            "mail"
        } else {
            "message"
        })
        .lead(lead.with("duration", Text::duration(u64::from(lasts_s) * 1_000)));
    at_step(page.part(notice).part(Html::of(form)), step)
}

pub(super) fn stranded() -> Page {
    let why = t("Your account requires another factor in addition to the PIN, but none is available right now.");
    let remedy = t("Ask your helpdesk for a temporary code, then start again.");
    ended(None, Text::Joined(vec![why, remedy], " "))
}

pub(super) fn ended(profile: Option<&ResetProfile>, why: Text) -> Page {
    Page::new(TITLE)
        .part(Notice::warning(why))
        .part(Link::new(t("Start again"), again(profile)).class("button primary"))
}

pub(super) fn interrupted(why: Notice) -> Page {
    Page::new(TITLE)
        .part(why)
        .part(Link::new(t("Continue"), NEXT).class("button primary"))
}

pub(super) fn wrong(progress: &Progress) -> Notice {
    Notice::bad(t("That was not accepted. Attempts left: {left}.").with("left", progress.reset.tries_left.to_string()))
}

/// A directory's own words can name servers and accounts, so users get only the rule that it has named.
pub(super) fn unwritten(browser: &Browser, why: ResetPasswordError) -> Notice {
    Notice::bad(match why {
        ResetPasswordError::Unfit(rules) => Text::Joined(rules.into_iter().map(Text::Message).collect(), " "),
        ResetPasswordError::Directory(NotChanged::Refused(problem)) => {
            t("Your organisation has additional rules: this password {problem}. Choose another.")
                .with("problem", problem)
        }
        ResetPasswordError::Directory(NotChanged::NotPossible(_) | NotChanged::WrongOld) => {
            t("Your organisation does not allow a change now, possibly due to a recent one. Ask your helpdesk.")
        }
        ResetPasswordError::Directory(NotChanged::Unknown(_)) => {
            t("We could not confirm the change. If the new password does not work, enter it here again.")
        }
        ResetPasswordError::Directory(NotChanged::Unavailable(_))
        | ResetPasswordError::Busy
        | ResetPasswordError::Refused(_) => {
            return sign_in::unanswered(browser, Silence::Directory);
        }
    })
}
