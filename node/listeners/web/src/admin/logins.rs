//! Logins of applications, which use the API token of a client.

use data_encoding::BASE64URL_NOPAD;
use quorate_api::{
    AskForPasskey, JudgeLogin, JudgedLogin, LoginPasskey, LoginVerdict, PasskeyOptions, ProblemKind, RememberedBrowser,
};
use quorate_app::webauthn::request_options;
use quorate_app::{ApiBrowser, ApiLogin, ApiLoginError, Decision, PasskeyProof, TrustedDevice};
use quorate_core::login::{ChallengeKind, CodeAsked, Qr};
use quorate_message::msg;

use super::field_problem;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret::{clear, shown};

pub(crate) async fn judge(call: Call<JudgeLogin>) -> Answer<JudgedLogin> {
    let api_login = api_login(call.body)?;
    let _in_progress = call.site.nodes.drain.note_login();
    let authenticator = &call.site.authenticator;
    let login = authenticator.authenticate_api_login(call.actor, api_login).await?;
    call.site.counts.judged(&login.decision);
    let takes_passkey =
        matches!(&login.decision, Decision::Challenge { asks: ChallengeKind::Code(code), .. } if code.takes_passkey);
    let (qr, scanned_by) = match &login.decision {
        Decision::Challenge {
            asks: ChallengeKind::Code(CodeAsked { qr: Some(qr), .. }),
            ..
        } => match qr {
            Qr::Shown { link, .. } => (Some(link.to_string()), None),
            Qr::ScannedBy(user) => (None, Some(user.to_string())),
        },
        _ => (None, None),
    };
    let (result, challenge) = match login.decision {
        Decision::Accept(admission) => {
            let client = call.actor.client(&call.site.replica.state()).map(|it| it.id);
            let spent = client.and_then(|client| admission.spend_on_reply(client).ok());
            spent.ok_or(ApiLoginError::NoClient)?;
            (LoginVerdict::Accepted, None)
        }
        Decision::Reject(_) => (LoginVerdict::Rejected, None),
        Decision::Challenge { state, prompt, .. } => (LoginVerdict::Challenge, Some((state, prompt))),
        Decision::Silent(why) => return Err(Failure::new(ProblemKind::NoVerdict).because(why.into_str())),
    };
    let (state, message) = challenge.unzip();
    Ok(Reply::plain(JudgedLogin {
        result,
        takes_passkey,
        user: login.user,
        state: state.map(|state| BASE64URL_NOPAD.encode(&state)),
        message: message.map(String::from).or(login.text.map(String::from)),
        qr,
        scanned_by,
        device: login.device.as_ref().map(remembered),
    }))
}

pub(crate) async fn ask_for_passkey(call: Call<AskForPasskey>) -> Answer<PasskeyOptions> {
    let (authenticator, state) = (&call.site.authenticator, state(call.body.state)?);
    let begun = authenticator.ask_for_passkey(call.actor, &call.body.origin, state.as_deref())?;
    Ok(Reply::plain(PasskeyOptions {
        ceremony: BASE64URL_NOPAD.encode(&begun.sealed),
        options: request_options(&begun),
    }))
}

pub(crate) fn state(text: Option<String>) -> Result<Option<Vec<u8>>, Failure> {
    let state = text.map(|text| BASE64URL_NOPAD.decode(text.as_bytes())).transpose();
    state.map_err(|_| Failure::field("state", msg::is_not_a_challenge(), msg::send_as_received()))
}

fn proof(passkey: &LoginPasskey) -> Result<PasskeyProof, Failure> {
    let invalid = |field| Failure::field(field, msg::is_invalid(), msg::send_as_received());
    Ok(PasskeyProof {
        sealed: BASE64URL_NOPAD
            .decode(passkey.ceremony.as_bytes())
            .map_err(|_| invalid("passkey.ceremony"))?,
        assertion: quorate_webauthn::json::assertion(&passkey.credential)
            .ok_or_else(|| invalid("passkey.credential"))?,
    })
}

fn api_login(asked: JudgeLogin) -> Result<ApiLogin, Failure> {
    Ok(ApiLogin {
        user_name: asked.user,
        typed: clear(&asked.typed),
        passkey: asked.passkey.as_ref().map(proof).transpose()?,
        state: state(asked.state)?,
        address: asked.address,
        attributes: asked.attributes.into_iter().collect(),
        browser: asked.browser.map(|browser| ApiBrowser {
            device: browser.device.as_ref().map(clear),
            remember_as: browser.remember_as,
            user_agent: browser.user_agent,
            cookie: browser.cookie.as_ref().map(clear),
        }),
        idempotency_key: asked.idempotency_key,
    })
}

fn remembered(device: &TrustedDevice) -> RememberedBrowser {
    RememberedBrowser {
        secret: shown(&device.text),
        expires_ms: device.device.expires_ms,
    }
}

impl From<ApiLoginError> for Failure {
    fn from(error: ApiLoginError) -> Self {
        match error {
            ApiLoginError::Invalid(errors) => Failure::invalid(errors.into_iter().map(field_problem).collect()),
            ApiLoginError::NoClient => Failure::new(ProblemKind::Unauthorized).because(error),
        }
    }
}
