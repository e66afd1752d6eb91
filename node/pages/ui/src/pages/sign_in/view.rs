//! The forms of a sign-in: the first one, and one for each kind of challenge.

use quorate_app::{Challenge, FirstKey};
use quorate_core::login::{ChallengeKind, CodeAsked, QR_WORD, Qr};
use quorate_core::{Channel, Factor, Level, RuleAction, State, TokenKind};

use super::{Onward, PROBE, SignInContext, qr, words};
use crate::handover;
use crate::pages::passkeys;
use crate::prelude::*;

// What password managers and browsers may fill in.
const PASSWORD: &str = "current-password";
const NEW_PASSWORD: &str = "new-password";
const CODE: &str = "one-time-code";

/// In a form: the user has chosen to enter a recovery code.
const RECOVERY: &str = "recovery";

/// One question. It never shows what was typed before, except for the name.
#[derive(Template, Default)]
#[template(path = "pages/sign_in/question.html")]
struct PromptView {
    action: String,
    hidden: Values,
    user: String,
    asks_name: bool,
    /// Its label, and what browsers may fill in.
    field: Option<(Text, &'static str)>,
    /// The name, label and autocomplete value of each further field.
    further: Vec<(&'static str, Text, &'static str)>,
    is_secret: bool,
    /// Whether phones show a numeric keypad.
    is_numeric: bool,
    /// Whether a button leads to a field that takes the letters of a recovery code.
    offers_recovery: bool,
    takes_two_codes: bool,
    /// Whether six digits submit the form.
    submits_itself: bool,
    /// Whether the answer is given elsewhere.
    waits: bool,
    /// Whether there is no other way than to wait.
    must_wait: bool,
    offers_qr: bool,
    /// Whether the sign-in continues in the tab that an email link opens, and not here.
    moves: bool,
    choices: Vec<Text>,
    /// The offer to trust the browser, and whether it is taken.
    trust: Option<Text>,
    trusts: bool,
}

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<p class="signing-in">{{ icon("person") }}<bdi>{{ self.0 }}</bdi></p>"#
)]
struct Who(String);

#[derive(Template)]
#[template(ext = "html", source = r#"<div id="unsent" hidden>{{ self.0 }}</div>"#)]
struct Unsent(Notice);

#[derive(Template)]
#[template(path = "pages/sign_in/help.html")]
enum Help {
    Console,
    Message,
    Device,
    ConsolePasskey,
}

pub(super) fn first(services: &Services, browser: &Browser, door: &SignInContext, notice: Option<Notice>) -> Page {
    let state = services.administrator.state();
    if state.level() < Level::SECOND {
        let why = t("The console will be available once the cluster upgrade is finalised.");
        let remedy = Shown::new(t("Run this on a node"), "quorate upgrade finalize");
        return Page::new(t("Sign in")).part(Notice::warning(why)).part(remedy);
    }
    // The form that was interrupted may have a field of the same name.
    let is_named = door.user.is_some() || browser.form.has(PROBE);
    let question = PromptView {
        action: door.path.clone(),
        hidden: door.carried.with(PROBE, 1),
        user: if is_named {
            door.user_name(browser)
        } else {
            door.hint.as_deref().unwrap_or_default()
        }
        .to_owned(),
        asks_name: door.user.is_none(),
        field: Some(match begins_with_password(services, door) {
            true => (t("Password"), PASSWORD),
            false => (t("Code"), CODE),
        }),
        further: further_fields(services, door),
        is_secret: true,
        ..PromptView::default()
    };
    let onward = Onward {
        values: door.carried.clone(),
    };
    let page = match (onward.step_up_of(), &door.lead) {
        (None, None) => Page::new(t("Sign in")),
        (None, Some(lead)) => Page::new(t("Sign in")).lead(lead.clone()),
        (Some(_), _) => Page::new(t("Confirm your identity"))
            .under(t("Cancel"), onward.page())
            .lead(t(
                "Verify your identity again to make this change. Your input has been kept.",
            )),
    };
    let passkey = passkeys::sign_in_button(services, browser, door, &question.hidden);
    let ways = Html::all(passkey.filter(|_| may_take_passkey(services, browser, door)));
    let ways = Html::all(qr::button(&state, door, &question.hidden)).and(ways);
    let links = Html::all(browser.portal.is_none().then(|| Html::of(Help::Console)));
    let links = links.and(browser.frame.sign_in_links(&state, browser));
    page.part(Html::all(notice))
        .part(Html::all(door.user.clone().map(Who).map(Html::of)))
        .part(ways.only_if(!door.is_for_newcomer))
        .part(Html::of(question))
        .part(links.and(manage_link(&state, browser, door)))
}

/// The link from an app's sign-in to the user's account, if users can add sign-in methods at this portal.
fn manage_link(state: &State, browser: &Browser, door: &SignInContext) -> Html {
    let is_offered = browser.portal.as_ref().is_some_and(|portal| {
        let has_methods = portal
            .methods
            .iter()
            .chain(portal.own_addresses.iter())
            .next()
            .is_some();
        has_methods && door.client != portal.client && state.client(portal.client).is_some_and(|it| it.enabled)
    });
    let link = Link::new(t("Manage my sign-in methods"), "/").class("button quiet");
    link.only_if(is_offered)
}

/// Takes the place of the first form, so that a wrong code does not cost the factors that single sign-on covers.
pub(super) fn after_failed_sso(browser: &Browser, door: &SignInContext, notice: Notice) -> Page {
    Page::new(t("Sign in"))
        .part(notice)
        .part(Html::of(Who(door.user_name(browser).to_owned())))
        .part(Link::new(t("Try again"), door.path.as_str()).class("button primary"))
        .part(
            Action::new(t("Use another account"), door.path.as_str())
                .with("anew", 1)
                .only_if(!door.follows_first_factor),
        )
}

/// By the client's own application, because the user is not known yet. A portal asks for the password first, if at all.
pub(super) fn begins_with_password(services: &Services, door: &SignInContext) -> bool {
    let state = services.administrator.state();
    let client = state.client(door.client);
    let application = client.and_then(|client| state.application(client.application));
    application.is_none_or(|application| match state.portal_of(door.client) {
        Some(_) => application.asks_for_password_at_portal(state.level()),
        None => application.factors.first() == Some(&Factor::Password),
    })
}

/// Codes that come before the password are verified with it, and a page must not say which of them was wrong. They
/// share one form, so that a wrong code leaves the user on the same page.
fn further_fields(services: &Services, door: &SignInContext) -> Vec<(&'static str, Text, &'static str)> {
    let state = services.administrator.state();
    let application = state
        .client(door.client)
        .and_then(|it| state.application(it.application));
    let password = ("password", t("Password"), PASSWORD);
    match application.map(|it| &it.factors[..]) {
        _ if begins_with_password(services, door) => Vec::new(),
        Some([_, Factor::Password]) => vec![password],
        Some([_, _, Factor::Password]) => vec![("second_code", t("Second code"), CODE), password],
        _ => Vec::new(),
    }
}

/// Whether anyone could sign in here with a passkey alone.
fn may_take_passkey(services: &Services, browser: &Browser, door: &SignInContext) -> bool {
    let state = services.administrator.state();
    let client = state.client(door.client);
    let rules = client.into_iter().flat_map(|client| state.rules_at(client));
    let chosen = rules.filter_map(|rule| match rule.then {
        RuleAction::Application(application) => Some(application),
        RuleAction::Refuse => None,
    });
    let own = client.map(|client| client.application);
    let mut applications = chosen.chain(own).filter_map(|id| state.application(id));
    door.client == browser.client() || applications.any(|one| one.takes_passkey())
}

pub fn challenge(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    challenge: &Challenge,
    fault: Option<Notice>,
) -> Page {
    let link = manage_link(&services.administrator.state(), browser, door);
    prompt(services, browser, door, challenge, fault).part(link)
}

fn prompt(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    challenge: &Challenge,
    fault: Option<Notice>,
) -> Page {
    let (user, sealed) = (door.user_name(browser), services.sessions.seal_challenge(challenge));
    let trust_ms = services.sessions.trust_ms(challenge, door.current.as_ref());
    let trust_ms = trust_ms.filter(|_| !door.submits_codes);
    let mut question = PromptView {
        action: door.path.clone(),
        hidden: door.carried.with(PROBE, 1).with("challenge", sealed),
        user: user.to_owned(),
        is_secret: challenge.is_secret,
        trust: trust_ms.map(|ms| t("Trust this browser for {duration}").with("duration", Text::duration(ms))),
        trusts: browser.form.has("trust"),
        // The page must not reveal the length of a code to a stranger.
        submits_itself: door.submits_codes
            && services.sessions.follows_proof(challenge)
            && !challenge.is_secret
            && has_six_digit_codes(
                services,
                &quorate_app::with_default_domain(&services.administrator.state(), door.client, user),
            ),
        is_numeric: matches!(
            challenge.asks,
            ChallengeKind::RegistrationCode | ChallengeKind::FirstCode { .. }
        ),
        ..PromptView::default()
    };
    let new_password = || Page::new(t("Choose a new password"));
    let (page, label, autocomplete) = match &challenge.asks {
        ChallengeKind::Password => (Page::new(t("Sign in")), t("Password"), PASSWORD),
        ChallengeKind::RegistrationCode => {
            let page = Page::new(t("Enter your code")).lead(t(
                "It is in your invitation. If that has a link, enter the last eight digits of the link.",
            ));
            (page, t("Registration code"), CODE)
        }
        ChallengeKind::Portal(link) => (signpost(link), t("Code"), CODE),
        ChallengeKind::Code(asked) => return for_code(services, browser, door, asked, question, fault),
        ChallengeKind::Approval(asked) => {
            // After a passkey, no name was typed.
            let state = services.administrator.state();
            let name = state.user(asked.user).map(|user| user.name.to_string());
            (question.user, question.waits, question.must_wait) = (name.unwrap_or_default(), true, true);
            let page = super::waiting::for_approval(services, door, *asked).script("phone.js");
            return page.part(Html::all(fault)).part(Html::of(question));
        }
        ChallengeKind::NewPassword(english, sentences) => {
            let why = Notice::warning(match sentences {
                Some(sentences) => Text::Joined(sentences.iter().map(ToText::text).collect(), " "),
                None => english.text(),
            });
            // A directory has its own rules, which Quorate does not know.
            let state = services.administrator.state();
            let local = quorate_app::user_named(&state, user).filter(|user| user.origin.is_none());
            let rules = local.map(|user| crate::password_rules::list(&state.policy().passwords, Some(&user.name.name)));
            (
                new_password().part(why).part(Html::all(rules)),
                t("New password"),
                NEW_PASSWORD,
            )
        }
        ChallengeKind::NewPasswordAgain => (new_password(), t("Repeat the new password"), NEW_PASSWORD),
        ChallengeKind::FirstCode { is_again } => {
            let key = services.sessions.first_key(challenge, user);
            (enrolment(key, *is_again), t("Code"), CODE)
        }
    };
    question.field = Some((label, autocomplete));
    page.part(Html::all(fault))
        .part(Html::of(Who(user.to_owned())))
        .part(Html::of(question))
}

/// Whether none of the user's apps and hardware tokens shows more than six digits.
pub fn has_six_digit_codes(services: &Services, name: &str) -> bool {
    let is_longer = |kind| {
        matches!(
            kind,
            TokenKind::Totp { digits: 7.., .. } | TokenKind::Hotp { digits: 7.., .. }
        )
    };
    let (state, user) = (
        services.administrator.state(),
        services.administrator.users.find_user(name),
    );
    user.is_ok_and(|user| !state.tokens_of(user.id).any(|token| is_longer(token.kind)))
}

fn for_code(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    asked: &CodeAsked,
    mut question: PromptView,
    fault: Option<Notice>,
) -> Page {
    let by_code = browser.form.has("by_code");
    if let Some(page) = super::waiting::for_link(browser, asked).filter(|_| !by_code) {
        (question.waits, question.moves) = (true, browser.portal.is_some());
        question.trust = None;
        let page = page.script("sent.js").part(Html::of(Unsent(words::unsent())));
        return page.script("phone.js").part(Html::all(fault)).part(Html::of(question));
    }
    if let Some(page) = qr::scanned(door, &question.hidden, asked) {
        return page.part(Html::all(fault));
    }
    let code = qr::code(browser, asked).filter(|_| !by_code);
    if code.is_some() {
        question.hidden.add("scan", 1);
    }
    question.offers_qr = asked.qr.is_some();
    question.must_wait = matches!(asked.qr, Some(Qr::Shown { is_only: true, .. }));
    if let Some(page) = code.or_else(|| waiting(asked)).filter(|_| !by_code) {
        question.waits = true;
        return page.script("phone.js").part(Html::all(fault)).part(Html::of(question));
    }
    let only_chooses = asked.lacks_code && (asked.takes_passkey || !asked.choices.is_empty());
    let is_retry = fault.is_some() && browser.form.has("typed");
    let has_field = by_code || is_retry || asked.sent_to.is_some() || !only_chooses;
    let label = match asked.has_pin {
        true => t("PIN followed by the code"),
        false => t("Code"),
    };
    question.field = has_field.then_some((label, CODE));
    let wants_recovery = browser.form.get("by_code") == RECOVERY || (is_retry && browser.form.has(RECOVERY));
    if wants_recovery {
        question.hidden.add(RECOVERY, 1);
    }
    let has_digits = !asked.lacks_code || asked.sent_to.is_some();
    question.is_numeric = asked.is_numeric && has_digits && !wants_recovery;
    question.submits_itself &= !wants_recovery;
    question.offers_recovery = !has_field || (question.is_numeric && asked.takes_recovery_code);
    question.takes_two_codes = asked.takes_two_codes && asked.sent_to.is_none() && !wants_recovery;
    question.choices = asked.choices.iter().map(|one| choice(one, asked.mails_links)).collect();
    let page = Page::new(match has_field {
        true => t("Enter your code"),
        false => t("Confirm your identity"),
    });
    let (lead, help) = match asked.sent_to.as_ref().filter(|_| asked.link.is_none()) {
        Some(_) if asked.is_undeliverable => (
            t("Choose another method, or ask your helpdesk for a temporary code."),
            Help::Message,
        ),
        Some(address) if asked.is_advance => (
            t("We sent it to {address} after your last sign-in.").with("address", address),
            Help::Message,
        ),
        Some(address) => (t("We sent it to {address}.").with("address", address), Help::Message),
        None if has_field && asked.lacks_code && !only_chooses && asked.qr.is_none() => (
            t("Only a recovery code works here. To sign in without one, add another sign-in method to your account."),
            Help::Device,
        ),
        None if wants_recovery => (t("Enter one of your recovery codes."), Help::Device),
        None if has_field && asked.takes_invitation => (
            t("Use a code from one of your sign-in methods, or the last eight digits of the link in your invitation."),
            Help::Device,
        ),
        None if has_field => (
            t("Use a code from your authenticator app, hardware token or recovery sheet."),
            Help::Device,
        ),
        None => (t("Choose a sign-in method."), Help::Device),
    };
    let passkey = passkeys::sign_in_button(services, browser, door, &question.hidden.with("user", &question.user));
    let page = match asked.sent_to.as_ref().filter(|_| !asked.is_advance && !is_retry) {
        _ if asked.is_undeliverable => page.part(Notice::bad(t("The message could not be sent."))),
        Some(_) => page.script("sent.js").part(Html::of(Unsent(words::unsent()))),
        None => page,
    };
    page.lead(lead)
        .part(Html::all(fault))
        .part(Html::of(Who(question.user.clone())))
        .part(Html::all(passkey.filter(|_| asked.takes_passkey)))
        .part(Html::of(question))
        .part(Html::of(help))
        .part(Html::of(Help::ConsolePasskey).only_if(asked.takes_passkey && browser.portal.is_none()))
}

/// The page above the spinner, if the answer is given elsewhere.
fn waiting(asked: &CodeAsked) -> Option<Page> {
    let number = asked.number.as_ref()?.text().within("phone-number");
    let lead = t("Enter this number on your phone.");
    Some(Page::new(t("Approve on your phone")).lead(lead).part(number))
}

fn choice((channel, address): &(Option<Channel>, Box<str>), is_link: bool) -> Text {
    let label = match channel {
        Some(Channel::Email) if is_link => t("Send a link to {address}"),
        Some(Channel::Sms | Channel::Email) => t("Send a code to {address}"),
        Some(Channel::Voice) => t("Call {address}"),
        None if address.is_empty() => t("Send a push request"),
        None => t("Send a push request to “{address}”"),
    };
    label.with("address", address)
}

fn enrolment(key: Option<FirstKey>, is_again: bool) -> Page {
    let shown = key.map(|key| handover::of_key(&key.uri, &key.base32));
    let wrong = Notice::bad(t("Incorrect code. Enter the code that the app shows now."));
    Page::new(t("Set up an authenticator app"))
        .lead(handover::INSTRUCTIONS)
        .part(Html::all(shown))
        .part(wrong.only_if(is_again))
}

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<a class="button" href="{{ self.0 }}" target="_blank">{{ t("Set it up in a new tab") }}</a>"#
)]
struct ToPortal(String);

/// What a sign-in elsewhere shows above its field for a code, to a user who has no token.
fn signpost(link: &str) -> Page {
    Page::new(t("You need a second factor"))
        .lead(t("Set it up, then return here and enter the next code."))
        .part(Html::of(ToPortal(link.to_owned())))
}
