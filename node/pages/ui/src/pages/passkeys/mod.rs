//! The buttons that make and use a passkey, and the two requests behind each. In between, the ceremony is in a cookie.

pub(crate) mod policy;

use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::IntoResponse;
use data_encoding::BASE64URL_NOPAD;
use quorate_app::webauthn::{creation_options, request_options};
use quorate_app::{Challenge, PasskeyChallenge, PasskeyProof, relying_party_of};
use quorate_webauthn::json;
use serde_json::Value;

use crate::pages::sign_in::SignInContext;
use crate::pages::trouble;
use crate::prelude::*;
use crate::{protect, routes};

/// Where the form with a new passkey is sent.
pub const PAGE: &str = "/account/passkeys";

/// Two cookies, because a step-up may come between making a passkey and storing it.
const ADDING: &str = "passkey-new";
const USING: &str = "passkey";

/// The first request of adding a passkey. The caller routes the second one, [`add`], because it decides who may do it.
pub fn routes(routes: Routes) -> Routes {
    routes.open(&format!("{PAGE}/begin"), begin_adding)
}

#[derive(Template)]
#[template(path = "pages/passkeys/button.html")]
struct Button {
    label: Text,
    action: String,
    adds: bool,
    values: Values,
}

impl Button {
    fn problems() -> [(&'static str, Notice); 4] {
        let device =
            t("Your device did not provide a passkey. Try again. The browser must trust this site’s certificate.");
        let known = t("You already have a passkey on this device. Use another device or a security key.");
        let node = t("The request could not be started. Reload the page, then try again.");
        let browser = t("This browser does not support passkeys. Update it, or use another browser.");
        [
            ("device", device),
            ("known", known),
            ("node", node),
            ("browser", browser),
        ]
        .map(|(problem, sentence)| (problem, Notice::bad(sentence)))
    }
}

/// A button that adds a passkey and then goes to `next`; or why there is none.
pub fn registration(visit: &Visit, next: &str) -> Html {
    if let Some(host) = relying_party_of(&visit.state(), visit.client(), &origin(visit)) {
        return policy::requirements(visit, host).and(Html::of(Button {
            label: t("Add a passkey"),
            action: PAGE.to_owned(),
            adds: true,
            values: Values::default().with("next", next),
        }));
    }
    if let Some(portal) = &visit.portal {
        return Notice::warning(t("Passkeys work only at {address}.").with("address", &portal.url)).html();
    }
    let why = t("Passkeys require a host name that is one of the console’s addresses. {address} is not one of them.");
    let settings = Link::new(t("Set the console’s addresses"), "/access/console");
    let settings = settings.only_if(visit.may(Permission::ManagePolicy));
    Notice::warning(why.with("address", origin(visit)))
        .part(settings)
        .html()
}

/// The button for a sign-in or a step-up, which passes these values on.
pub(crate) fn sign_in_button(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    values: &Values,
) -> Option<Html> {
    is_possible(services, browser).then(|| {
        Html::of(Button {
            label: match values.has("challenge") {
                true => t("Use a passkey or security key"),
                false => t("Use a passkey"),
            },
            action: door.path.clone(),
            adds: false,
            values: values.clone(),
        })
    })
}

fn is_possible(services: &Services, browser: &Browser) -> bool {
    relying_party_of(&services.administrator.state(), browser.client(), &origin(browser)).is_some()
}

/// It only chooses among our own addresses, so a browser gains nothing by naming another.
fn origin(browser: &Browser) -> String {
    match browser.header("origin") {
        "" => format!("https://{}", browser.header("host")),
        origin => origin.to_owned(),
    }
}

async fn begin_adding(services: Arc<Services>, browser: Browser) -> Response {
    let Ok(session) = routes::resume(&services, &browser).await else {
        return StatusCode::FORBIDDEN.into_response();
    };
    let begun = services.sessions.begin_passkey(&session, &origin(&browser));
    challenge(&browser, ADDING, begun, |begun| {
        creation_options(begun, browser.brand(), &session.user)
    })
}

/// Stores the passkey that the browser has made.
pub async fn add(visit: Visit) -> Outcome {
    // After a sign-in link, the console may have no client yet, and no guard would see the passkey as a way in.
    if visit.portal.is_none() {
        let client = visit.services.sessions.client().await;
        client.map_err(|_| ProblemKind::NoQuorum)?;
    }
    let answer = json::attestation(visit.form.get("passkey")).ok_or(ProblemKind::Malformed)?;
    let (name, sealed) = (first_name(&visit), sealed(&visit, ADDING));
    let account = &visit.services.administrator.own_account;
    let token = match account.add_passkey(&visit.session, &name, &sealed, &answer).await {
        Ok(token) => token,
        Err(error) => return not_added(&visit, error.into()),
    };
    if let Some(why) = policy::useless_here(&visit, token) {
        let page = Page::new(t("The passkey was saved, but does not work here")).part(Notice::warning(why));
        return visit.show(page.part(registration(&visit, visit.form.get("next"))));
    }
    let sentence = t("The passkey was saved. You can now use it to sign in.");
    visit.done(visit.form.get("next"), sentence)
}

/// Says what is wrong with the passkey, and offers to try another one.
fn not_added(visit: &Visit, refused: Refused) -> Outcome {
    let Some(error) = refused.errors.iter().find(|error| error.field == "passkey") else {
        return Err(refused);
    };
    let page = Page::new(t("The passkey was not added")).part(Notice::bad(trouble::about(t("Passkey"), error)));
    visit.show(page.part(registration(visit, visit.form.get("next"))))
}

/// A name that none of the visitor's tokens has.
fn first_name(visit: &Visit) -> String {
    let (state, word) = (visit.state(), t("Passkey").read_by(&visit.reader));
    let user = visit.session.user.id;
    let is_free = |name: &String| state.tokens_of(user).all(|token| *token.name != **name);
    (1..=quorate_core::limits::TOKENS_PER_USER)
        .map(|number| format!("{word} {number}"))
        .find(is_free)
        .unwrap_or(word)
}

pub(crate) fn begin_signing_in(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    asked: Option<&Challenge>,
) -> Response {
    let begun = services
        .sessions
        .ask_for_passkey(door.client, asked, door.current.as_ref(), &origin(browser));
    challenge(browser, USING, begun, request_options)
}

/// The passkey's answer in a form of a sign-in.
pub fn proof(browser: &Browser) -> Option<PasskeyProof> {
    Some(PasskeyProof {
        assertion: json::assertion(browser.form.get("passkey"))?,
        sealed: sealed(browser, USING),
    })
}

fn challenge(
    browser: &Browser,
    cookie: &str,
    begun: Option<PasskeyChallenge>,
    options: impl Fn(&PasskeyChallenge) -> Value,
) -> Response {
    let Some(begun) = begun.filter(|_| browser.is_post) else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    let mut response = protect::json(&options(&begun));
    protect::set_cookie(&mut response, cookie, &BASE64URL_NOPAD.encode(&begun.sealed), None);
    response
}

fn sealed(browser: &Browser, cookie: &str) -> Vec<u8> {
    let encoded = browser.cookie(cookie).unwrap_or_default();
    BASE64URL_NOPAD.decode(encoded.as_bytes()).unwrap_or_default()
}
