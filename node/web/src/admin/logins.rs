//! Logins of applications, which use the API token of a client.

use data_encoding::BASE64URL_NOPAD;
use quorate_api::{JudgeLogin, JudgedLogin, LoginVerdict, ProblemKind, RememberedBrowser};
use quorate_app::{Decision, InquiringBrowser, Inquiry, InquiryError, TrustedDevice};

use super::field_problem;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret::{clear, shown};

pub(crate) async fn judge(call: Call<JudgeLogin>) -> Answer<JudgedLogin> {
    let inquiry = inquiry(call.body)?;
    let _in_progress = call.site.nodes.drain.note_login();
    let inquired = call.site.authenticator.inquire(call.actor, inquiry).await?;
    call.site.counts.judged(&inquired.decision);
    let (result, challenge) = match inquired.decision {
        Decision::Accept => (LoginVerdict::Accepted, None),
        Decision::Reject(_) => (LoginVerdict::Rejected, None),
        Decision::Challenge { state, prompt, .. } => (LoginVerdict::Challenge, Some((state, prompt))),
        Decision::Silent(why) => return Err(Failure::new(ProblemKind::NoVerdict).because(why.label())),
    };
    let (state, message) = challenge.unzip();
    Ok(Reply::plain(JudgedLogin {
        result,
        state: state.map(|state| BASE64URL_NOPAD.encode(&state)),
        message: message.map(String::from).or(inquired.text.map(String::from)),
        device: inquired.device.as_ref().map(remembered),
    }))
}

fn inquiry(asked: JudgeLogin) -> Result<Inquiry, Failure> {
    let state = asked.state.map(|text| BASE64URL_NOPAD.decode(text.as_bytes()));
    let state = state
        .transpose()
        .map_err(|_| Failure::field("state", "does not belong to a challenge", "send it exactly as received"))?;
    Ok(Inquiry {
        user_name: asked.user,
        typed: clear(&asked.typed),
        state,
        address: asked.address,
        attributes: asked.attributes.into_iter().collect(),
        browser: asked.browser.map(|browser| InquiringBrowser {
            device: browser.device.as_ref().map(clear),
            remember_as: browser.remember_as,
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

impl From<InquiryError> for Failure {
    fn from(error: InquiryError) -> Self {
        match error {
            InquiryError::Invalid(errors) => Failure::invalid(errors.into_iter().map(field_problem).collect()),
            InquiryError::NoClient => Failure::new(ProblemKind::Unauthorized).because(error),
        }
    }
}
