//! Access tokens: fixed, or fetched with OAuth 2.0 (RFC 6749) and cached until shortly before they expire.
//!
//! Fetching a token is not sending: if the token server is down, nothing of the message has left this node. Only one
//! fetch runs at a time; others wait for its result.

use std::time::Duration;

use hyper::{
    Method, StatusCode,
    header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue},
};
use quorate_message::{Message, msg};
use serde::Deserialize;
use tokio::{sync::Mutex, time::Instant};
use zeroize::Zeroizing;

use super::{
    blame::pause,
    exchange,
    request::{request, sensitive},
    url::Url,
};
use crate::{
    attempt::{AttemptError, Blame, StepName, Trace},
    connect::Connector,
    escape,
    limits::{TOKEN_BYTES, TOKEN_LIFETIME, TOKEN_LIFETIME_MAX, TOKEN_MARGIN},
    mask::{basic, encodings},
    secret::Secret,
    settings::{ClientCredentials, CredentialsLocation, Grant, OAuth2},
};

/// The source of access tokens.
pub(crate) enum TokenSource {
    Fixed(Secret),
    Fetched(Box<Fetcher>),
}

/// Fetches tokens from a token server, and caches the latest.
pub(crate) struct Fetcher {
    url: Url,
    connector: Connector,
    settings: OAuth2,
    kept: Mutex<Option<CachedToken>>,
}

struct CachedToken {
    token: Secret,
    until: Instant,
}

/// RFC 6749 section 5.1; the other fields are not needed.
#[derive(Deserialize)]
struct TokenResponse {
    access_token: Secret,
    token_type: Option<String>,
    expires_in: Option<Lifetime>,
}

/// Seconds; some servers send them as a string.
#[derive(Deserialize)]
#[serde(untagged)]
enum Lifetime {
    Number(u64),
    Text(String),
}

impl TokenSource {
    pub(crate) fn fetched(url: Url, connector: Connector, settings: OAuth2) -> Self {
        Self::Fetched(Box::new(Fetcher {
            url,
            connector,
            settings,
            kept: Mutex::new(None),
        }))
    }

    /// A token that is valid now, as far as is known.
    pub(crate) async fn token(&self, trace: &mut Trace) -> Result<Secret, AttemptError> {
        let source = match self {
            Self::Fixed(token) => return Ok(token.clone()),
            Self::Fetched(source) => source,
        };
        let mut kept = source.kept.lock().await;
        let good = kept.as_ref().filter(|kept| Instant::now() < kept.until);
        let token = match good {
            Some(kept) => kept.token.clone(),
            None => {
                let fresh = source.fetch(trace).await?;
                kept.insert(fresh).token.clone()
            }
        };
        trace.hide(token.expose());
        Ok(token)
    }

    /// Drops a token that was rejected. Returns whether fetching again may help.
    pub(crate) async fn forget(&self) -> bool {
        match self {
            Self::Fixed(_) => false,
            Self::Fetched(source) => source.kept.lock().await.take().is_some(),
        }
    }

    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        match self {
            Self::Fixed(token) => encodings(token.expose()),
            Self::Fetched(source) => {
                let client = &source.settings.client;
                let mut all = encodings(client.secret.expose());
                all.push(basic_of(client));
                if let Grant::RefreshToken(token) = &source.settings.grant {
                    all.extend(encodings(token.expose()));
                }
                all.extend(source.connector.secrets());
                all
            }
        }
    }
}

impl Fetcher {
    async fn fetch(&self, trace: &mut Trace) -> Result<CachedToken, AttemptError> {
        let proxy = self.connector.forward_proxy();
        let mut request = request(Method::POST, &self.url, |_| None, proxy, self.form())?;
        let fields = request.headers_mut();
        let form = HeaderValue::from_static("application/x-www-form-urlencoded");
        fields.insert(CONTENT_TYPE, form);
        if self.settings.client.sent_in == CredentialsLocation::Header {
            let basic = Zeroizing::new(format!("Basic {}", basic_of(&self.settings.client).as_str()));
            fields.insert(AUTHORIZATION, sensitive(&basic)?);
        }
        let stream = self.connector.open(trace).await?;
        trace.begin(StepName::Token, msg::timed_out_fetching_token(self.connector.server()));
        let answer = exchange::exchange(stream, request, None).await?;
        let retry_after = pause(&answer);
        let body = Zeroizing::new(answer.body);
        if answer.status != StatusCode::OK {
            let told = msg::access_token_refused(answer.status, body.as_str());
            let blame = if matches!(answer.status, 400 | 401) {
                Blame::Login
            } else {
                Blame::Gateway
            };
            return Err(AttemptError::postponed(told, blame, retry_after));
        }
        let kept = parse_token(&body).map_err(AttemptError::Broken)?;
        trace.done(&msg::access_token_received());
        Ok(kept)
    }

    fn form(&self) -> Zeroizing<String> {
        let mut form = Zeroizing::new(String::with_capacity(4096));
        let mut add = |name: &str, value: &str| {
            if !form.is_empty() {
                form.push('&');
            }
            escape::url(name, &mut form);
            form.push('=');
            escape::url(value, &mut form);
        };
        match &self.settings.grant {
            Grant::ClientCredentials => add("grant_type", "client_credentials"),
            Grant::RefreshToken(token) => {
                add("grant_type", "refresh_token");
                add("refresh_token", token.expose());
            }
        }
        if !self.settings.scope.is_empty() {
            add("scope", &self.settings.scope);
        }
        if self.settings.client.sent_in == CredentialsLocation::Body {
            add("client_id", &self.settings.client.id);
            add("client_secret", self.settings.client.secret.expose());
        }
        self.settings
            .parameters
            .iter()
            .for_each(|(name, value)| add(name, value));
        form
    }
}

/// RFC 6749 section 2.3.1: ID and secret are form-encoded first.
fn basic_of(client: &ClientCredentials) -> Zeroizing<String> {
    let (mut id, mut secret) = (String::new(), Zeroizing::new(String::with_capacity(1024)));
    escape::url(&client.id, &mut id);
    escape::url(client.secret.expose(), &mut secret);
    basic(&id, &secret)
}

fn parse_token(body: &str) -> Result<CachedToken, Message> {
    let granted: TokenResponse = serde_json::from_str(body).map_err(|_| msg::access_token_missing())?;
    let token = granted.access_token.expose();
    if token.is_empty() || token.len() > TOKEN_BYTES || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(msg::access_token_invalid());
    }
    let token_type = granted.token_type.as_deref().unwrap_or("bearer");
    if !token_type.eq_ignore_ascii_case("bearer") {
        return Err(msg::access_token_not_bearer());
    }
    let seconds = match granted.expires_in {
        None => None,
        Some(Lifetime::Number(seconds)) => Some(seconds),
        Some(Lifetime::Text(text)) => text.parse().ok(),
    };
    let lifetime = seconds
        .map_or(TOKEN_LIFETIME, Duration::from_secs)
        .min(TOKEN_LIFETIME_MAX);
    Ok(CachedToken {
        until: Instant::now() + lifetime.saturating_sub(TOKEN_MARGIN),
        token: granted.access_token,
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn an_answer_is_a_token_or_says_why_not() {
        let lifetime = |body: &str| {
            parse_token(body)
                .ok()
                .map(|kept| kept.until.duration_since(Instant::now()).as_secs().div_ceil(10) * 10)
        };
        assert_eq!(
            lifetime(r#"{"access_token":"t","token_type":"Bearer","expires_in":3600}"#),
            Some(3570)
        );
        assert_eq!(lifetime(r#"{"access_token":"t","expires_in":"90"}"#), Some(60));
        assert_eq!(lifetime(r#"{"access_token":"t"}"#), Some(270));
        assert_eq!(lifetime(r#"{"access_token":"t","expires_in":10}"#), Some(0));
        for wrong in [
            "",
            "{}",
            r#"{"access_token":""}"#,
            "{\"access_token\":\"a\\r\\nb\"}",
            r#"{"access_token":"t","token_type":"mac"}"#,
        ] {
            assert!(parse_token(wrong).is_err(), "{wrong}");
        }
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(body in any::<String>(), seconds in any::<u64>()) {
            let _ = parse_token(&body);
            let _ = parse_token(&format!("{{\"access_token\":\"t\",\"expires_in\":{seconds}}}"));
        }
    }
}
