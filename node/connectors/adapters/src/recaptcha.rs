//! Verifies a browser's reCAPTCHA response with the `siteverify` call.
//!
//! It fails closed. When the quota is exceeded, reCAPTCHA reports success for any response and only adds an error code.
//! Any error code that is not about the browser's response therefore counts as a failure of the service.

use std::sync::Arc;

use async_trait::async_trait;
use hyper::{Request, StatusCode, header};
use quorate_app::{CaptchaAnswer, Recaptcha, RecaptchaVerdict, limits};
use quorate_core::CaptchaSettings;
use quorate_message::Message;
use quorate_outbound::{BoxError, Server, ServiceKind};
use quorate_seal::KeyRing;
use serde::Deserialize;
use tokio::time::timeout;

use crate::lanes::Lanes;
use crate::proxy::open_proxy;

/// The error codes that blame the browser's token.
const TOKEN_ERRORS: [&str; 4] = [
    "missing-input-response",
    "invalid-input-response",
    "timeout-or-duplicate",
    "browser-error",
];

pub struct SiteVerify {
    keys: Arc<KeyRing>,
    places: Lanes,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
struct Assessment {
    success: bool,
    hostname: String,
    action: String,
    score: f64,
    error_codes: Vec<String>,
}

impl SiteVerify {
    pub fn new(keys: Arc<KeyRing>) -> Self {
        Self {
            keys,
            places: Lanes::new(limits::RECAPTCHAS_AT_ONCE),
        }
    }
}

#[async_trait]
impl Recaptcha for SiteVerify {
    async fn verify(
        &self,
        profile: &CaptchaSettings,
        secret_key: &[u8],
        answer: &CaptchaAnswer<'_>,
    ) -> Option<RecaptchaVerdict> {
        let asking = async {
            let _place = self.places.enter(&profile.service_url).await;
            ask(&self.keys, profile, secret_key, answer).await
        };
        let said = timeout(limits::RECAPTCHA_DEADLINE, asking)
            .await
            .unwrap_or_else(|late| Err(late.into()));
        let warn = |error: &BoxError| {
            tracing::warn!(profile = %profile.name, %error, "cannot verify a response with reCAPTCHA");
        };
        let said = said.inspect_err(warn).ok()?;
        Some(RecaptchaVerdict {
            is_valid: said.success && said.error_codes.is_empty(),
            host: said.hostname,
            action: said.action,
            score: said.score,
        })
    }
}

async fn ask(
    keys: &KeyRing,
    profile: &CaptchaSettings,
    secret_key: &[u8],
    answer: &CaptchaAnswer<'_>,
) -> Result<Assessment, BoxError> {
    let form = form_urlencoded::Serializer::new(String::new())
        .append_pair("secret", str::from_utf8(secret_key)?)
        .append_pair("response", answer.text)
        .append_pair("remoteip", &answer.source.to_canonical().to_string())
        .finish();
    let request = Request::post(format!("{}/recaptcha/api/siteverify", profile.service_url))
        .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
        .body(form.into())?;
    let client = crate::peers::https_client(
        profile.ca_pem.as_deref(),
        open_proxy(keys, profile.proxy.as_ref()),
        limits::RECAPTCHA_DEADLINE,
    )?;
    let server = Server::new(ServiceKind::Recaptcha, &*profile.service_url);
    let response = client.send(&server, request).await?;
    if response.status() != StatusCode::OK {
        return Err(format!("the service returned {}", response.status()).into());
    }
    let said: Assessment = serde_json::from_slice(&response.read(limits::RECAPTCHA_VERDICT_BYTES).await.bytes)?;
    let problem = match said
        .error_codes
        .iter()
        .find(|code| !TOKEN_ERRORS.contains(&code.as_str()))
    {
        Some(code) if code.ends_with("-secret") => "the service rejected the secret key".to_owned(),
        Some(code) => format!("the service returned the error {code:?}"),
        None => return Ok(said),
    };
    server.attempt().end(Err(Message::verbatim(&problem)));
    Err(problem.into())
}
