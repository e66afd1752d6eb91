//! A number or an email address of the user's own. It counts once a code that was sent to it has come back.

use quorate_app::{AdminError, FirstCode};
use quorate_core::{Channel, CodeKind, Report, Token, TokenId};
use quorate_ui::prelude::*;
use quorate_ui::protect;

use super::{ENROL, account, code_form, methods, page_of, refused, token_of_path, waiting};

/// Where an address is asked for.
pub(super) fn page(kind: CodeKind, replaces: Option<TokenId>) -> String {
    let query = Values::default().with("method", kind.into_str());
    query
        .with("replaces", replaces.map(|old| old.to_string()).unwrap_or_default())
        .at("/enrol/address")
}

pub(super) fn other(kind: CodeKind, replaces: Option<TokenId>) -> Link {
    let label = match kind {
        CodeKind::Email => t("Use another address"),
        _ => t("Use another number"),
    };
    Link::new(label, page(kind, replaces)).class("button")
}

pub(super) async fn ask(visit: Visit) -> Outcome {
    let channel = visit
        .query
        .get("method")
        .parse::<Channel>()
        .map_err(|_| ProblemKind::NotFound)?;
    show(&visit, channel, form(&visit, channel))
}

pub(super) fn ask_again(visit: &Visit, channel: Channel) -> Outcome {
    let problem = match channel {
        Channel::Email => t("This email address is not valid. Check it for typos."),
        Channel::Sms | Channel::Voice => t("Start with + and the country code, and omit the leading 0."),
    };
    show(visit, channel, form(visit, channel).error("address", problem))
}

fn form(visit: &Visit, channel: Channel) -> Form {
    let field = match channel {
        Channel::Email => Field::line("address", t("Your email address")).autocomplete("email"),
        Channel::Sms | Channel::Voice => Field::line("address", t("Your phone number"))
            .autocomplete("tel")
            .example("+44 7700 900123"),
    };
    let fields = vec![
        field.required().focused(),
        Field::hidden("method", channel.into_str()),
        Field::hidden("replaces", visit.query.get("replaces")),
    ];
    Form::new(visit, ENROL, t("Send me a code"), fields)
}

fn show(visit: &Visit, channel: Channel, form: Form) -> Outcome {
    let page = Page::new(methods::title(channel.code_kind())).under(t("Choose another method"), ENROL);
    visit.show(page.lead(t("We will send you a code to verify it.")).part(form))
}

pub(super) async fn send_again(visit: Visit) -> Outcome {
    send(&visit, token_of_path(&visit)?).await
}

pub(super) async fn send(visit: &Visit, token: TokenId) -> Outcome {
    match account(visit).send_own_code(&visit.session, token).await {
        Ok(()) | Err(AdminError::NotFound { .. }) => Ok(protect::redirect(&page_of(token, ""))),
        Err(error) => refused(visit, error),
    }
}

pub(super) fn code_page(visit: &Visit, token: &Token, channel: Channel, checked: Option<FirstCode>) -> Page {
    let problem = checked.map(|checked| match checked {
        FirstCode::Void => void(),
        _ => t("Incorrect code. Use the code in the most recent message."),
    });
    let status = delivery(visit, token).map_or_else(|| waiting(token.id, t("Sending the code…")), Notice::html);
    let advice = match channel {
        Channel::Email => t("This can take a minute. Check your spam folder too."),
        Channel::Sms | Channel::Voice => {
            t("This can take a minute. Check that the number is correct and that your phone has a signal.")
        }
    };
    let replaces = token.awaited.as_ref().and_then(|awaited| awaited.replaces);
    let ways = Action::new(t("Send a new code"), page_of(token.id, "/again"))
        .html()
        .and(other(channel.code_kind(), replaces));
    Page::new(t("Enter your code"))
        .part(status)
        .part(code_form(visit, token.id, problem))
        .part(
            Card::new(t("Did not get a code?"))
                .lead(advice)
                .part(ways.within("enrol-ways")),
        )
}

/// What became of the last message to an address. None while the gateways are being asked, and for other tokens.
pub(super) fn delivery(visit: &Visit, token: &Token) -> Option<Notice> {
    let address = account(visit).own_address(&visit.session, token.id).ok()?;
    let state = visit.state();
    let Some(sent) = state.sent_code(token.id) else {
        return Some(Notice::warning(void()));
    };
    let dispatch = state.dispatch(sent.request);
    let (tone, sentence) = match dispatch.map_or(Some(Report::Unknown), |dispatch| dispatch.report)? {
        Report::Failed => (
            Tone::Bad,
            t("We could not reach {address}. Check that it is correct, or choose another method."),
        ),
        Report::Sent { .. } | Report::Unknown => (Tone::Neutral, t("A code is on its way to {address}.")),
    };
    Some(Notice::new(tone, sentence.with("address", address)))
}

fn void() -> Text {
    t("The code is no longer valid. Request a new one.")
}
