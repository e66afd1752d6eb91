//! The forms of a sign-in: the first one, and one for each kind of challenge.

use quorate_app::{Challenge, FirstKey};
use quorate_core::login::{Asks, CodeAsked};
use quorate_core::{Channel, ClientId, Factor, Level, State};

use super::{Onward, PROBE};
use crate::pages::passkeys;
use crate::parts::QrCode;
use crate::prelude::*;

// What password managers and browsers may fill in.
const PASSWORD: &str = "current-password";
const NEW_PASSWORD: &str = "new-password";
const CODE: &str = "one-time-code";

/// One question. It never shows what was typed before, except for the name.
#[derive(Template)]
#[template(path = "pages/sign_in/question.html")]
struct Question {
    hidden: Values,
    user: String,
    asks_name: bool,
    label: Text,
    autocomplete: &'static str,
    is_secret: bool,
    /// What to enter on the phone; the form then waits instead of asking.
    number: Option<Box<str>>,
    choices: Vec<Text>,
}

pub(super) fn first(console: &Console, browser: &Browser, onward: &Onward, notice: Option<Notice>) -> Page {
    let state = console.administrator.state();
    if state.level() < Level::SECOND {
        return Page::new(t("Sign in"))
            .part(Notice::warning(t(
                "The console opens once the upgrade of the cluster is finalized.",
            )))
            .part(Shown::new(t("Run this on a node"), "quorate upgrade finalize"));
    }
    let (label, autocomplete) = match first_factor(&state) {
        Some(Factor::Code(_)) => (t("Code"), CODE),
        Some(Factor::Password) | None => (t("Password"), PASSWORD),
    };
    // The form that was interrupted may have a field of the same name.
    let typed = if browser.form.has(PROBE) {
        browser.form.get("user")
    } else {
        ""
    };
    let question = Question {
        hidden: onward.values.with(PROBE, 1),
        user: onward.step_up_of().unwrap_or(typed).to_owned(),
        asks_name: onward.step_up_of().is_none(),
        label,
        autocomplete,
        is_secret: true,
        number: None,
        choices: Vec::new(),
    };
    let page = match onward.step_up_of() {
        None => Page::new(t("Sign in")),
        Some(_) => Page::new(t("Confirm that it is you"))
            .under(t("Cancel"), onward.page())
            .lead(t("This change needs your factors once more. Your entries are kept.")),
    };
    page.part(Html::all(notice))
        .part(Html::all(passkeys::sign_in_button(console, browser, &onward.values)))
        .part(Html::of(question))
        .part(Html::of(Help))
}

#[derive(Template)]
#[template(path = "pages/sign_in/help.html")]
struct Help;

fn first_factor(state: &State) -> Option<Factor> {
    let application = state.application(state.client(ClientId::CONSOLE)?.application)?;
    application.factors.first().copied()
}

pub(super) fn challenge(console: &Console, browser: &Browser, challenge: &Challenge, fault: Option<Notice>) -> Page {
    let user = browser.form.get("user").trim();
    let mut code = CodeAsked::default();
    let (page, label, autocomplete) = match &challenge.asks {
        Asks::Password => (Page::new(t("Sign in")), t("Password"), PASSWORD),
        Asks::RegistrationCode => (Page::new(t("Enter your code")), t("Registration code"), CODE),
        Asks::Code(asked) => {
            code = asked.clone();
            code.number.take_if(|_| browser.form.has("by_code"));
            let label = if code.has_pin {
                t("PIN, followed by the code")
            } else {
                t("Code")
            };
            (for_code(&code), label, CODE)
        }
        Asks::NewPassword(why) => {
            let sentences = why.split_inclusive(". ").map(|one| Text::Said(one.trim().to_owned()));
            let why = Notice::warning(Text::Joined(sentences.collect(), " "));
            (
                Page::new(t("Choose a new password")).part(why),
                t("New password"),
                NEW_PASSWORD,
            )
        }
        Asks::NewPasswordAgain => (
            Page::new(t("Choose a new password")),
            t("Repeat the new password"),
            NEW_PASSWORD,
        ),
        Asks::FirstCode { is_again } => (
            enrolment(console.sessions.first_key(challenge, user), *is_again),
            t("Code"),
            CODE,
        ),
    };
    let sealed = console.sessions.seal_challenge(challenge);
    let question = Question {
        hidden: Onward::of(browser).values.with(PROBE, 1).with("challenge", sealed),
        user: user.to_owned(),
        asks_name: false,
        label,
        autocomplete,
        is_secret: challenge.is_secret,
        number: code.number,
        choices: code.choices.iter().map(choice).collect(),
    };
    let waits = question.number.is_some() && fault.is_none();
    let page = if waits { page.script("phone.js") } else { page };
    page.part(Html::all(fault)).part(Html::of(question))
}

fn for_code(asked: &CodeAsked) -> Page {
    if asked.number.is_some() {
        return Page::new(t("Approve on your phone")).lead(t("Enter this number there."));
    }
    Page::new(t("Enter your code")).lead(match &asked.sent_to {
        Some(address) => t("It was sent to {address}.").with("address", address),
        None => t("From your authenticator app, your token or your recovery sheet."),
    })
}

fn choice((channel, address): &(Option<Channel>, Box<str>)) -> Text {
    let label = match channel {
        Some(Channel::Sms | Channel::Email) => t("Send a code to {address}"),
        Some(Channel::Voice) => t("Call {address}"),
        None => t("Ask my phone"),
    };
    label.with("address", address)
}

fn enrolment(key: Option<FirstKey>, is_again: bool) -> Page {
    let shown = key.map(|key| {
        let app = Link::new(t("Open in the app"), key.uri.as_str());
        let picture = Html::all(QrCode::of(&key.uri)).and(app).within("first-key");
        let fours = Vec::from_iter(key.base32.as_bytes().chunks(4).map(String::from_utf8_lossy));
        picture.and(Shown::new(t("Or type this key"), &fours.join(" ")))
    });
    let wrong = Notice::bad(t("That was not its code. Enter the code that it shows now."));
    Page::new(t("Set up an authenticator app"))
        .lead(t("Scan this with the app, then enter the code that it shows."))
        .part(Html::all(shown))
        .part(Html::all(is_again.then_some(wrong)))
}
