//! Enrolment links, for a user without a token and after the loss of one.

use std::sync::Arc;

use quorate_api::{EnrolmentLink, SendEnrolmentLink};
use quorate_core::{Token, User};
use quorate_ui::{sign_in, words};

use super::{Job, blocked, is_dangerous_now};
use crate::pages::token;
use crate::prelude::*;
use crate::users;

pub(super) fn job(visit: &Visit, user: &User) -> Job {
    let mut on_phone = visit.services.administrator.helpdesk.tokens_on_phone(user.id);
    if quorate_core::plan::is_newcomer(&visit.state(), user) {
        on_phone.clear();
    }
    let preview = visit
        .services
        .administrator
        .bulk
        .preview_enrolment_link(user, &on_phone);
    let way = match &preview {
        Ok(outcome) if outcome.is_handed_over() => {
            t("The link cannot be emailed, so you get a short code to read out.")
        }
        Ok(_) if user.awaits_password() => t("The user gets an email with a link, and chooses a password there."),
        Ok(_) => t("The user gets an email with a link, and also needs their password."),
        Err(remedy) => t("No link can be sent: {remedy}.").with("remedy", Text::Message(remedy.clone())),
    };
    match on_phone.is_empty() {
        true => enrolment(visit, user, way, preview.is_ok()),
        false => lost_phone(visit, user, way, &on_phone),
    }
}

fn enrolment(visit: &Visit, user: &User, note: Text, is_possible: bool) -> Job {
    let has_factor = quorate_app::lists::factors_of(&visit.state(), user, visit.reader.now_ms)
        .next()
        .is_some();
    let send = Action::new(
        t("Send an enrolment link"),
        format!("/people/{}/enrolment-link", user.id),
    );
    Job {
        symbol: "mail",
        title: t("New token"),
        note,
        controls: send.class(if has_factor { "" } else { "primary" }).only_if(is_possible),
    }
}

fn lost_phone(visit: &Visit, user: &User, way: Text, lost: &[Arc<Token>]) -> Job {
    let blocks = t("Blocks: {tokens}.").with("tokens", Text::list(lost.iter().map(|token| words::token(token))));
    Job {
        symbol: "phone",
        title: t("Lost phone"),
        note: Text::Joined(vec![blocks, way], " "),
        controls: token::replacement(visit, user, lost).with("lost_phone", true).html(),
    }
}

pub(super) async fn send(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    if is_dangerous_now(&visit, &user) {
        return sign_in::step_up(&visit);
    }
    let request = SendEnrolmentLink {
        lost_phone: visit.form.has("lost_phone"),
        lost: visit.form.has("lost").then(|| visit.form.get("lost").to_owned()),
    };
    let sent = visit
        .api_here(SEND_ENROLMENT_LINK)
        .on_form_terms()
        .send(&request)
        .await?;
    let done = Link::new(t("Done"), users::address(user.id)).class("button primary");
    let page = users::page_under(&user, t("Enrolment link"))
        .part(blocked(&visit, &user).only_if(request.lost_phone || request.lost.is_some()))
        .part(link_result(&sent));
    visit.show(page.part(done.within("row")))
}

/// Where the link was sent, or what to give to the user instead.
pub(crate) fn link_result(sent: &EnrolmentLink) -> Html {
    let validity =
        t("It works until the user has enrolled, or until {time}.").with("time", Text::Time(sent.expires_ms));
    let Some(code) = &sent.code else {
        let sentence = t("The invitation was sent to {address}.").with("address", &sent.mailed_to);
        return Notice::good(sentence).part(validity).html();
    };
    let why = match sent.result.as_str() {
        "no_address" => t("no email address"),
        "address_waiting" => t("the new address is in its waiting period"),
        "reset_by_email" => t("the password was reset by email alone"),
        "no_gateway" => t("no message gateway for email"),
        "no_password" => t("no password would be checked"),
        "has_pin" => t("the user must enter a PIN before it"),
        _ => t("no message gateway confirmed the email"),
    };
    let steps = match &sent.portal_url {
        Some(url) => t("Ask the user to sign in at {url} and to enter this code if prompted.").with("url", url),
        None => t("Ask the user to log in as usual and to enter this code when prompted."),
    };
    Card::new(t("Give the code to the user: {why}").with("why", why))
        .lead(Text::Joined(vec![steps, validity], " "))
        .part(Shown::new(t("Registration code"), code.expose()).within("token-code"))
        .part(Html::all(
            sent.link
                .as_ref()
                .map(|link| Shown::new(t("Enrolment link"), link.expose())),
        ))
        .html()
}
