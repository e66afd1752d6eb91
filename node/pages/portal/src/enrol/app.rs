//! Apps on a phone: any that shows codes, or our own, which approves.

use quorate_app::{AdminError, FirstCode};
use quorate_core::{Token, TokenId};
use quorate_ui::handover;
use quorate_ui::prelude::*;
use zeroize::Zeroizing;

use super::{account, code_field, code_form, page_of, waiting};

pub(super) fn key(visit: &Visit, token: &Token, checked: Option<FirstCode>) -> Result<Page, Refused> {
    if let Some(FirstCode::ClockOff(ahead_s)) = checked {
        let here = page_of(token.id, "");
        let page = Page::new(t("Check your phone’s clock")).part(clock_notice(ahead_s));
        let page = page.part(Link::new(t("I have set the clock"), &here).class("button"));
        return Ok(page.part(clock_form(visit, here, ahead_s)));
    }
    let enrolment = account(visit).own_enrolment(&visit.session, token.id)?;
    let link = enrolment.otpauth_uri.ok_or(ProblemKind::NotFound)?;
    let key = enrolment.seed_base32.ok_or(ProblemKind::NotFound)?;
    let problem =
        checked.map(|_| t("Incorrect code. Enter the six digits that the app currently shows for this account."));
    Ok(Page::new(t("Set up an authenticator app"))
        .lead(handover::INSTRUCTIONS)
        .part(handover::of_key(&link, &key))
        .part(code_form(visit, token.id, problem)))
}

pub(super) fn phone(visit: &Visit, token: &Token) -> Result<Page, Refused> {
    let enrolment = account(visit).own_enrolment(&visit.session, token.id)?;
    let portal = visit.portal.as_ref().ok_or(ProblemKind::NotFound)?;
    let uri = enrolment.phone_uri.ok_or(ProblemKind::NotFound)?;
    // Browsers do not send what follows `#`, so the secret is in no proxy's log.
    let link = Zeroizing::new(format!("{}/app#{}", portal.url, *uri));
    let as_text = Shown::new(t("Or paste this link into the app"), &link);
    Ok(Page::new(t("Scan the QR code"))
        .lead(t("Scan it with your phone’s camera. Do not let anyone else scan it."))
        .part(handover::of_link(&link, as_text))
        .part(waiting(token.id, t("Waiting for the phone…"))))
}

pub(crate) fn clock_notice(ahead_s: i32) -> Notice {
    let sentence = match ahead_s {
        0 => return Notice::warning(t("Your phone’s clock has changed, so its codes no longer match.")),
        1.. => t("Your phone’s clock is about {duration} ahead."),
        _ => t("Your phone’s clock is about {duration} behind."),
    };
    let minutes = (u64::from(ahead_s.unsigned_abs()) + 30) / 60;
    Notice::warning(sentence.with("duration", Text::duration(minutes * 60_000))).part(t(
        "We recommend turning on automatic date and time in your phone’s settings.",
    ))
}

/// Asks for two codes. If it is shown after they were sent, they did not fit.
pub(crate) fn clock_form(visit: &Visit, action: String, ahead_s: i32) -> Form {
    let second = code_field("second", t("Next code")).hint(t("Wait until the code changes."));
    let fields = vec![
        code_field("first", t("Current code")),
        second,
        Field::hidden("ahead_s", ahead_s),
    ];
    let form = Form::new(visit, action, t("Confirm"), fields)
        .typed(Values::default().with("ahead_s", ahead_s))
        .part(t(
            "Enter two consecutive codes, and we will adjust to your device’s clock.",
        ));
    match visit.form.has("second") {
        true => form.error("first", t("These are not two new, consecutive codes. Try again.")),
        false => form,
    }
}

/// Whether the codes of [`clock_form`] fit.
pub(crate) async fn resync(visit: &Visit, token: TokenId) -> Result<bool, AdminError> {
    let codes = [visit.form.get("first"), visit.form.get("second")];
    match account(visit).resync_own_factor(&visit.session, token, codes).await {
        Err(AdminError::Invalid(_)) => Ok(false),
        done => done.map(|()| true),
    }
}
