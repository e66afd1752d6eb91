//! A public OpenID Connect client: the authorization code flow with PKCE, and RP-initiated logout.

use std::sync::Arc;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use jiff::Timestamp;
use quorate_api::{ClientSettings, OidcSettings};
use quorate_oauth::jwt::{self, Jwt};
use quorate_oauth::{Parameters, code_challenge, discovery};
use quorate_outbound::BoxError;
use serde::Deserialize;
use serde_json::Value;

use super::page::{Content, Page, Rows};
use super::sessions::{Store, cookie, random_text, redirect_with_cookie};
use super::{SampleApps, form, successful};

const HOME: &str = "/oidc";
const SIGN_IN: &str = "/oidc/sign-in";
const CALLBACK: &str = "/oidc/callback";
const SIGN_OUT: &str = "/oidc/sign-out";

struct App {
    site: Arc<SampleApps>,
    client_id: String,
    /// The PKCE verifier and the nonce of each sign-in that is under way, by its `state`.
    started: Store<(String, String)>,
    sessions: Store<(Tokens, Rows)>,
}

#[derive(Clone, Deserialize)]
struct Tokens {
    access_token: String,
    id_token: String,
}

pub fn client(site: &SampleApps) -> ClientSettings {
    ClientSettings {
        name: Some("demo-oidc".to_owned()),
        home_url: Some(site.url(SIGN_IN)),
        oidc: Some(OidcSettings {
            redirect_uris: Some(vec![site.url(CALLBACK)]),
            post_logout_redirect_uris: Some(vec![site.url(HOME)]),
            authentication: Some("none".to_owned()),
            ..OidcSettings::default()
        }),
        ..ClientSettings::default()
    }
}

pub fn routes(site: Arc<SampleApps>, client_id: String) -> Router {
    Router::new()
        .route(HOME, get(home))
        .route(SIGN_IN, get(sign_in))
        .route(CALLBACK, get(callback))
        .route(SIGN_OUT, post(sign_out))
        .with_state(Arc::new(App {
            site,
            client_id,
            started: Store::new(),
            sessions: Store::new(),
        }))
}

async fn home(State(app): State<Arc<App>>, headers: HeaderMap) -> Response {
    let Some((tokens, claims)) = app.sessions.find(cookie(&headers)) else {
        return app.show(Content::SignedOut);
    };
    // Back-channel logout needs HTTPS, so this application asks whether its sign-in is still valid.
    let request =
        Request::get(discovery::USERINFO).header(header::AUTHORIZATION, format!("Bearer {}", tokens.access_token));
    app.show(match app.site.send(request, String::new()).await {
        Ok((StatusCode::UNAUTHORIZED, _)) => Content::SignedOut,
        other => other
            .and_then(successful)
            .map_or_else(Content::Failed, |_| Content::SignedIn(claims)),
    })
}

async fn sign_in(State(app): State<Arc<App>>) -> Response {
    let (verifier, nonce) = (random_text(), random_text());
    let state = app.started.add((verifier.clone(), nonce.clone()));
    let query = form(&[
        ("response_type", "code"),
        ("client_id", &app.client_id),
        ("redirect_uri", &app.site.url(CALLBACK)),
        ("scope", "openid profile email"),
        ("state", &state),
        ("nonce", &nonce),
        ("code_challenge", &code_challenge(&verifier)),
        ("code_challenge_method", "S256"),
    ]);
    redirect_with_cookie(
        &format!("{}{}?{query}", app.site.portal, discovery::AUTHORIZE),
        HOME,
        &state,
    )
}

async fn callback(State(app): State<Arc<App>>, headers: HeaderMap, uri: Uri) -> Response {
    match app.redeem(cookie(&headers), uri.query().unwrap_or_default()).await {
        Ok(session) => redirect_with_cookie(HOME, HOME, &app.sessions.add(session)),
        Err(error) => app.show(Content::Failed(error)),
    }
}

async fn sign_out(State(app): State<Arc<App>>, headers: HeaderMap) -> Redirect {
    let Some((tokens, _)) = app.sessions.take(cookie(&headers)) else {
        return Redirect::to(HOME);
    };
    let query = form(&[
        ("id_token_hint", &tokens.id_token),
        ("post_logout_redirect_uri", &app.site.url(HOME)),
    ]);
    Redirect::to(&format!("{}{}?{query}", app.site.portal, discovery::LOGOUT))
}

impl App {
    async fn redeem(&self, cookie: &str, query: &str) -> Result<(Tokens, Rows), BoxError> {
        let query = Parameters::parse(query.as_bytes())?;
        let state = query.get("state").filter(|state| *state == cookie);
        let (verifier, nonce) = state
            .and_then(|state| self.started.take(state))
            .ok_or("this browser did not start the sign-in")?;
        if let Some(error) = query.get("error") {
            return Err(error.into());
        }
        let request = Request::post(discovery::TOKEN).header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
        let body = form(&[
            ("grant_type", "authorization_code"),
            ("client_id", &self.client_id),
            ("redirect_uri", &self.site.url(CALLBACK)),
            ("code", query.require("code")?),
            ("code_verifier", &verifier),
        ]);
        let response = self.site.send(request, body).await?;
        let tokens: Tokens = serde_json::from_str(&successful(response)?)?;
        let claims = self.verify(&tokens.id_token, &nonce).await?;
        Ok((tokens, claims))
    }

    /// OpenID Connect Core 1.0, section 3.1.3.7.
    async fn verify(&self, id_token: &str, nonce: &str) -> Result<Rows, BoxError> {
        let key_set = self.site.get(discovery::KEYS).await?;
        let token = Jwt::parse(id_token)?;
        let claims = token.verify(&jwt::read_key_set(key_set.as_bytes()).unwrap_or_default())?;
        jwt::require([
            ("iss", claims["iss"] == self.site.portal),
            ("aud", claims["aud"] == self.client_id),
            ("nonce", claims["nonce"] == nonce),
            ("exp", claims["exp"].as_i64() > Some(Timestamp::now().as_second())),
        ])?;
        let shown = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        Ok(claims
            .as_object()
            .into_iter()
            .flatten()
            .map(|(name, value)| (name.clone(), shown(value)))
            .collect())
    }

    fn show(&self, content: Content) -> Response {
        Page {
            protocol: "OpenID Connect",
            proof: "ID token",
            home: HOME,
            portal: &self.site.portal,
            content,
        }
        .into_response()
    }
}
