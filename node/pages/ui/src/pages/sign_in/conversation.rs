//! The conversation of a sign-in, whichever page has begun it. All its forms go to one address.

use std::ops::ControlFlow::{self, Break, Continue};

use axum::http::StatusCode;
use axum::response::IntoResponse;
use quorate_app::{Challenge, RequestedStrength, Session, SessionRefused, SignIn, SignInStep, Silence, TrustedDevice};
use quorate_core::login::{ChallengeKind, QR_WORD};
use quorate_core::{ClientId, Reason};
use zeroize::Zeroizing;

use super::fields::Fields;
use super::{deadline, missing_token, show, view, waiting, without_cookies, words};
use crate::pages::passkeys;
use crate::prelude::*;
use crate::{captcha, kept, protect};

/// An optional field of the first form, which answers the challenge for a code that follows the password. No page
/// has it any more, but scripts written for release 0.4 may send it.
const EARLY_CODE: &str = "early_code";

/// Where a conversation is held.
#[derive(Clone)]
pub struct SignInContext {
    pub client: ClientId,
    /// The address of all its forms.
    pub path: String,
    /// A sentence above the first form.
    pub lead: Option<Text>,
    /// Hidden in every form.
    pub carried: Values,
    /// The user, if the name is not asked for.
    pub user: Option<String>,
    /// The session whose factors are proven again.
    pub current: Option<Session>,
    /// Answers the question for a registration code.
    pub invitation: Option<Zeroizing<String>>,
    /// The user is known to have no factor, so none is offered in place of the password.
    pub is_for_newcomer: bool,
    /// The conversation starts with what single sign-on has proven for `user`, instead of with the first form.
    pub starts_by_sso: bool,
    /// The client wants every factor proven now, so nothing counts that the browser has proven before.
    pub is_forced: bool,
    /// In the device flow: the address of the device.
    pub for_device: Option<std::net::IpAddr>,
    /// The strength that the client requests.
    pub requested: Option<RequestedStrength>,
    /// Replaces the browser's single sign-on cookie when a client steps up its own session.
    pub own_session: Option<String>,
    /// Another identity provider has checked the first factor of `user`, so there is no first form.
    pub follows_first_factor: bool,
    /// Six digits submit a code. The user cannot choose to trust the browser, because there would be no time to.
    pub submits_codes: bool,
    /// The name that the first form suggests.
    pub hint: Option<String>,
}

impl SignInContext {
    pub fn new(client: ClientId, path: impl Into<String>) -> Self {
        Self {
            client,
            path: path.into(),
            lead: None,
            carried: Values::default(),
            user: None,
            current: None,
            invitation: None,
            is_for_newcomer: false,
            starts_by_sso: false,
            is_forced: false,
            for_device: None,
            requested: None,
            own_session: None,
            follows_first_factor: false,
            submits_codes: false,
            hint: None,
        }
    }

    pub fn user_name<'a>(&'a self, browser: &'a Browser) -> &'a str {
        self.user.as_deref().unwrap_or(browser.form.get("user").trim())
    }
}

/// The end of a conversation.
pub struct SignedIn {
    pub session: Session,
    /// Whether this request has completed a login.
    is_new: bool,
    trusted: Option<TrustedDevice>,
    sso_cookie: Option<Zeroizing<String>>,
    device_cookie: Option<Zeroizing<String>>,
    /// For the next page, in the reader's language.
    pub news: Option<String>,
    /// The portal that the news asks the user to enrol at.
    enrol_at: Option<String>,
}

impl From<Session> for SignedIn {
    fn from(session: Session) -> Self {
        Self {
            session,
            is_new: false,
            trusted: None,
            sso_cookie: None,
            device_cookie: None,
            news: None,
            enrol_at: None,
        }
    }
}

impl SignedIn {
    /// The news, for a page that shows it before the browser leaves for an app.
    pub fn take_news(&mut self) -> Option<Notice> {
        let link = self
            .enrol_at
            .take()
            .map(|url| Link::new(t("Set it up now"), url).class("button"));
        Some(link.into_iter().fold(Notice::warning(self.news.take()?), Notice::part))
    }

    /// Gives the browser its cookies. That of another user's trust stays, unless this user's replaces it.
    pub fn remember(&self, response: &mut Response) {
        protect::set_session(response, &self.session);
        if self.is_new {
            kept::forget(response);
        }
        if let Some(TrustedDevice { device, text }) = &self.trusted {
            let lifetime_s = device.expires_ms.saturating_sub(device.trusted_ms) / 1_000;
            protect::set_cookie(response, protect::TRUST_COOKIE, text, lifetime_s.try_into().ok());
        }
        if let Some(cookie) = &self.sso_cookie {
            protect::set_cookie(response, protect::SSO_COOKIE, cookie, None);
        }
        if let Some(cookie) = &self.device_cookie {
            protect::set_cookie(
                response,
                protect::DEVICE_COOKIE,
                cookie,
                Some(crate::limits::DEVICE_COOKIE_S),
            );
        }
        if let Some(news) = &self.news {
            crate::layout::carry(response, news);
        }
    }
}

/// Sends the browser on with its session.
pub fn enter(signed_in: &SignedIn, to: &str) -> Response {
    let mut response = protect::redirect(to);
    signed_in.remember(&mut response);
    response
}

/// The first form.
pub fn first(services: &Services, browser: &Browser, door: &SignInContext, mut notice: Option<Notice>) -> Response {
    if let Some(notice) = notice.take_if(|_| door.follows_first_factor) {
        return browser.show(view::after_failed_sso(browser, door, notice));
    }
    let page = view::first(services, browser, door, notice);
    show(browser, page.captcha(services, captcha::of_sign_in(services, browser)))
}

/// Takes one request of a conversation: answers it with the next page, or ends with a session.
pub async fn converse(services: &Services, browser: &Browser, door: &SignInContext) -> ControlFlow<Response, SignedIn> {
    let form = &browser.form;
    if door.starts_by_sso || (door.follows_first_factor && (form.has("anew") || !form.has("challenge"))) {
        return judge(services, browser, door, None).await;
    }
    if !browser.is_post || form.has("anew") {
        return Break(first(services, browser, door, None));
    }
    let asked = services.sessions.open_challenge(form.get("challenge"));
    if let Some(response) = aside(services, browser, door, asked.as_ref()).await {
        return Break(response);
    }
    let Some(challenge) = &asked else {
        return begin(services, browser, door).await;
    };
    let again = |notice| Break(first(services, browser, door, Some(notice)));
    match waiting::confirm(services, browser, challenge).await {
        Ok(()) => judge(services, browser, door, asked).await,
        Err(SessionRefused::Ended) => again(words::expired()),
        Err(SessionRefused::NoQuorum) => again(words::unanswered(browser, Silence::NoQuorum)),
    }
}

/// Answers the requests that enter nothing: for a passkey's challenge, for news of a phone or a message, for
/// the other ways.
pub async fn aside(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    asked: Option<&Challenge>,
) -> Option<Response> {
    let form = &browser.form;
    if form.has("options") {
        return Some(passkeys::begin_signing_in(services, browser, door, asked));
    }
    let asked = asked?;
    if form.has("delivery") {
        return Some(match services.sessions.report(asked).await {
            Some(report) => report.into_str().into_response(),
            None => StatusCode::NO_CONTENT.into_response(),
        });
    }
    if form.has("peek") {
        let is_over = match form.has("scan") {
            true => !services.sessions.awaits_scan(asked),
            false => services.sessions.has_answer(asked).await,
        };
        return Some(match is_over {
            true => StatusCode::OK.into_response(),
            false => StatusCode::NO_CONTENT.into_response(),
        });
    }
    form.has("by_code")
        .then(|| browser.show(view::challenge(services, browser, door, asked, None)))
}

/// Takes the first form.
async fn begin(services: &Services, browser: &Browser, door: &SignInContext) -> ControlFlow<Response, SignedIn> {
    let is_unreadable = browser.form.has("challenge");
    if let Some(notice) = without_cookies(browser).or(is_unreadable.then(words::expired)) {
        return Break(first(services, browser, door, Some(notice)));
    }
    if let Err(notice) = pass_captcha(services, browser, door).await {
        return Break(first(services, browser, door, Some(notice)));
    }
    judge(services, browser, door, None).await
}

/// Checks the CAPTCHA of the first form. A passkey's valid signature replaces it, because that cannot be guessed.
async fn pass_captcha(services: &Services, browser: &Browser, door: &SignInContext) -> Result<(), Notice> {
    let passkey = passkeys::proof(browser);
    if passkey.is_none() && wants_qr(services, browser, door) {
        return Ok(());
    }
    let verified = captcha::verify(services, browser, captcha::of_sign_in(services, browser)).await;
    let (Err(_), Some(passkey)) = (&verified, &passkey) else {
        return verified;
    };
    let current = door.current.as_ref();
    match services.sessions.is_signed(door.client, current, passkey).await {
        Ok(true) => Ok(()),
        Ok(false) => Err(words::passkey_rejected()),
        Err(_) => Err(words::unanswered(browser, Silence::NoQuorum)),
    }
}

/// Whether the form only asks for a QR code. With another user's name, that could count as their wrong password.
fn wants_qr(services: &Services, browser: &Browser, door: &SignInContext) -> bool {
    let (name, own) = (door.user_name(browser), door.current.as_ref());
    let is_harmless = name.is_empty() || own.is_some_and(|session| session.user.name.to_string() == name);
    browser.form.get("choice") == QR_WORD
        && is_harmless
        && super::qr::button(&services.administrator.state(), door, &door.carried).is_some()
}

async fn judge(
    services: &Services,
    browser: &Browser,
    door: &SignInContext,
    mut asked: Option<Challenge>,
) -> ControlFlow<Response, SignedIn> {
    let (name, typed, passkey) = (browser.name(), typed(&browser.form), passkeys::proof(browser));
    let device_cookie = services.sessions.device_cookie(browser.cookie(protect::DEVICE_COOKIE));
    let entry = || SignIn {
        user_name: door.user_name(browser),
        browser: &name,
        current: door.current.as_ref(),
        device_cookie: device_cookie.as_deref().map(String::as_str),
        trusts: browser.form.has("trust"),
        sso: door.own_session.as_deref().or(browser.cookie(protect::SSO_COOKIE)),
        starts_by_sso: door.starts_by_sso,
        is_forced: door.is_forced,
        for_device: door.for_device,
        requested: door.requested,
        ..browser.sign_in_at(door.client)
    };
    let is_first_form = asked.is_none() && passkey.is_none() && !door.starts_by_sso && !door.follows_first_factor;
    let codes_before = is_first_form.then(|| services.sessions.codes_before_password(&entry()));
    let mut fields = Fields::of(&browser.form, &typed, view::begins_with_password(services, door));
    let entered = SignIn {
        typed: fields.take_first(codes_before.flatten()),
        passkey: passkey.as_ref(),
        challenge: asked.as_ref(),
        ..entry()
    };
    let relies_on_sso = entered.relies_on_sso();
    let mut step = services.sessions.sign_in(entered).await;
    let mut invitation = door.invitation.as_deref().map(String::as_str);
    while let SignInStep::Asks(asked) = &step
        && let Some(typed) = fields
            .take(&asked.asks)
            .or_else(|| invitation.take_if(|_| asked.asks.takes_invitation()))
    {
        let challenge = Some(asked);
        step = services
            .sessions
            .sign_in(SignIn {
                typed,
                challenge,
                ..entry()
            })
            .await;
    }
    if let (SignInStep::Asks(challenge), Some(typed)) = (&step, browser.form.filled(EARLY_CODE))
        && matches!(&challenge.asks, ChallengeKind::Code(code) if !code.lacks_code && !code.has_pin)
        && services.sessions.follows_proof(challenge)
    {
        let challenge = Some(challenge);
        let next = services
            .sessions
            .sign_in(SignIn {
                typed,
                challenge,
                ..entry()
            })
            .await;
        // A wrong code then leads to another try, as it would on a page of its own.
        if let SignInStep::Asks(answered) = std::mem::replace(&mut step, next) {
            asked = Some(answered);
        }
    }
    if let SignInStep::Rejected(reason) = &mut step {
        let follows_proof = asked.as_ref().is_some_and(|it| services.sessions.follows_proof(it));
        *reason = words::visible_reason(*reason, passkey.is_none() && !follows_proof);
    }
    let ask = |asked: &Challenge, notice: Option<Notice>| {
        let notice = notice.or_else(|| services.sessions.refuses_totp(asked).then(words::no_totp_in_isolation));
        let mut response = browser.show(Page {
            // Such a sign-in starts with a GET, which may have sent a code.
            follows_action: door.follows_first_factor,
            ..view::challenge(services, browser, door, asked, notice)
        });
        waiting::keep(services, browser, door, asked, &mut response);
        response
    };
    let again = |notice| match relies_on_sso {
        true => browser.show(view::after_failed_sso(browser, door, notice)),
        false => first(services, browser, door, Some(notice)),
    };
    // The next code of a self-enrolled or unconfirmed token would fail too, so its user is told why.
    if let (SignInStep::Rejected(reason), Some(rejected)) = (&step, &asked)
        && !matches!(reason, Reason::SelfEnrolled | Reason::UnconfirmedCredential)
        && let Some(next) = retry(services, browser, rejected).await
    {
        return Break(ask(&next, Some(words::wrong_code(browser, &next.asks))));
    }
    Break(match (step, asked) {
        (SignInStep::Done(done), _) => {
            let (date, enrol_at) = deadline::news(services, browser, &done.session).unzip();
            let news = date.or_else(|| words::news(services, browser, &done));
            return Continue(SignedIn {
                session: done.session,
                is_new: true,
                trusted: done.trusted,
                sso_cookie: done.sso_cookie,
                device_cookie,
                news: news.map(|news| news.read_by(&browser.reader)),
                enrol_at: enrol_at.flatten(),
            });
        }
        (SignInStep::Asks(asked), _) | (SignInStep::Unanswered(Silence::Phone), Some(asked)) => ask(&asked, None),
        (SignInStep::Unanswered(silence), Some(asked)) => ask(&asked, Some(words::unanswered(browser, silence))),
        (SignInStep::Unanswered(silence), None) => again(words::unanswered(browser, silence)),
        (SignInStep::LacksToken(missing), _) => again(
            match missing_token::invite(services, browser, door.client, missing).await {
                Some(notice) => notice,
                None => missing_token::notice(services, door.client, missing),
            },
        ),
        (SignInStep::Rejected(reason), _) if reason.is_passkey_policy() && browser.form.has("passkey") => {
            again(passkeys::policy::rejected(services, browser, door.client, reason))
        }
        (SignInStep::Rejected(reason), None) if relies_on_sso || door.follows_first_factor => {
            again(words::sso_rejected(reason))
        }
        (SignInStep::Rejected(reason), asked) => {
            let is_known =
                asked.is_some() || browser.form.has("password") || view::begins_with_password(services, door);
            let asks = asked.as_ref().map(|asked| &asked.asks);
            again(words::rejected(browser, reason, asks, is_known))
        }
    })
}

/// The challenge for another try, if the form's answer was a typed code and the sign-in can continue.
pub async fn retry(services: &Services, browser: &Browser, rejected: &Challenge) -> Option<Challenge> {
    match browser.form.has("choice") || browser.form.has("passkey") {
        true => None,
        false => services.sessions.retry(rejected).await,
    }
}

/// What the form answers: a choice, two consecutive codes, or what is in its field.
pub fn typed(form: &Values) -> Zeroizing<String> {
    Zeroizing::new(match (form.has("choice"), form.has("next_code")) {
        (true, _) => form.get("choice").to_owned(),
        (false, true) => [form.get("typed"), form.get("next_code")].join(","),
        (false, false) => form.get("typed").to_owned(),
    })
}
