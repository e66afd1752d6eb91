//! Access tokens for Quorate's own API.
//!
//! An agent's token is not stored. It names the client and the secret that it was issued for, and is valid while they
//! are.
//!
//! The password grant is a sign-in to a portal's self-service, and its token carries that session. So it needs the same
//! factors as the portal, and can do nothing that the user could not do there.

use std::net::IpAddr;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationEntry, FederationProblem as Problem};
use quorate_core::{Actor, Fingerprint, OauthClient, OauthClientId, Portal, State, limits::PORTAL_SESSION_MS};
use quorate_oauth::{ClientCredentials, ClientProof, ErrorCode, Parameters, limits::STATE_BYTES};
use quorate_pacing::Rate;
use quorate_seal::{Aad, Field};
use serde_json::{Value, json};

use super::client_auth::{check_secret, restored_ms};
use super::{Exchange, IdentityProvider, Rejection, detail, limits};
use crate::ports::aad;
use crate::{Challenge, GeoAdmission, Session, SessionRefused, SignIn, SignInStep, Silence};

const PREFIX: &str = "qoa1.";
const TOKEN: Aad = aad(Field::ApiAccessToken, 0);

#[derive(Encode, Decode)]
struct Token {
    #[n(0)]
    client: OauthClientId,
    #[n(1)]
    epoch: u32,
    #[n(2)]
    secret: Fingerprint,
    #[n(3)]
    expires_ms: u64,
    /// The operation IDs that the client has narrowed the token to.
    #[n(4)]
    scope: Option<String>,
    /// The cookie of the user's session.
    #[n(5)]
    session: Option<String>,
    /// A restore can bring back an earlier epoch.
    #[n(6)]
    restored_ms: Option<u64>,
}

pub enum ApiTokenResponse {
    Issued(Value),
    /// The error `mfa_required`, with what the next request needs.
    Challenge(Value),
}

/// What the bearer of an access token may do.
#[derive(Clone)]
pub struct ApiAccess {
    pub actor: Actor,
    /// Set for a user's token.
    pub session: Option<Session>,
    client: Arc<OauthClient>,
    scope: Option<String>,
}

impl ApiAccess {
    /// Whether the token covers an endpoint. The actor needs the endpoint's permission as well.
    #[must_use]
    pub fn covers(&self, operation_id: &str) -> bool {
        allows(&self.client, operation_id)
            && self
                .scope
                .as_ref()
                .is_none_or(|scope| scope.split(' ').any(|id| id == operation_id))
    }
}

#[must_use]
pub fn is_api_access_token(bearer: &str) -> bool {
    bearer.starts_with(PREFIX)
}

impl IdentityProvider {
    /// The token endpoint of the API.
    pub async fn api_token(
        &self,
        exchange: &mut Exchange,
        geo: &GeoAdmission,
        authorization: &str,
        form: &Parameters,
    ) -> Result<ApiTokenResponse, Rejection> {
        let ClientCredentials {
            id,
            proof: ClientProof::Secret(secret),
        } = ClientCredentials::read(authorization, form)?
        else {
            return Err(Problem::ClientAuthentication.into());
        };
        let state = self.state_for_agent(id.parse().unwrap_or_default()).await?;
        let client = id
            .parse()
            .ok()
            .and_then(|id| state.oauth_client(id))
            .filter(|it| it.enabled)
            .ok_or(Problem::UnknownClient)?;
        exchange.oauth_client = Some(client.id);
        let secret = check_secret(&client.secrets, &secret)?;
        self.admit_request(client, exchange.source)?;
        if let Some(other) = form.words("scope").find(|id| !allows(client, id)) {
            return Err(Rejection::new(Problem::NotAllowed, other).with_code(ErrorCode::InvalidScope));
        }
        let mut token = Token {
            client: client.id,
            epoch: client.epoch,
            secret,
            expires_ms: 0,
            scope: form.at_most("scope", STATE_BYTES)?,
            session: None,
            restored_ms: restored_ms(&state),
        };
        let mut lifetime_ms = client.token_lifetime_ms;
        match (
            form.require("grant_type")?,
            client.portal.and_then(|id| state.portal(id)),
        ) {
            ("client_credentials", None) => {}
            ("password", Some(portal)) if portal.enabled && geo.admit(portal, exchange.source) => {
                match self.password_grant(exchange, client, portal, form).await? {
                    Ok(session) => {
                        (exchange.user, token.session) = (Some(session.user.id), Some(session.cookie.to_string()));
                        lifetime_ms = lifetime_ms.min(state.console().idle_ms).min(PORTAL_SESSION_MS);
                    }
                    Err(challenge) => return Ok(ApiTokenResponse::Challenge(challenge)),
                }
            }
            (grant @ ("client_credentials" | "password"), _) => return Err(Rejection::new(Problem::NotAllowed, grant)),
            _ => {
                return Err(ErrorCode::UnsupportedGrantType
                    .because("use client_credentials or password")
                    .into());
            }
        }
        token.expires_ms = exchange.received_ms + lifetime_ms;
        self.note_issued(exchange, &token).await;
        let text = [PREFIX, &self.deps.seal_text(TOKEN, &token)].concat();
        Ok(ApiTokenResponse::Issued(
            json!({"token_type": "Bearer", "access_token": text, "expires_in": lifetime_ms / 1_000}),
        ))
    }

    /// Checks an access token that was sent to the API.
    pub async fn api_access(&self, bearer: &str, source: IpAddr) -> Result<ApiAccess, Rejection> {
        let token: Option<Token> = bearer
            .strip_prefix(PREFIX)
            .and_then(|text| self.deps.open_text(TOKEN, text));
        let token = token
            .filter(|token| self.now_ms() < token.expires_ms)
            .ok_or(Problem::InvalidGrant)?;
        let state = self.state_for_agent(token.client).await?;
        let client = token.client(&state).ok_or(Problem::InvalidGrant)?.clone();
        self.admit_request(&client, source)?;
        let session = match (&token.session, client.portal.and_then(|id| state.portal(id))) {
            (None, None) => None,
            (Some(cookie), Some(portal)) => match self.sessions.resume(portal.client, cookie, source).await {
                Err(SessionRefused::NoQuorum) => return Err(Rejection::unavailable()),
                resumed => Some(resumed.map_err(|_| Problem::InvalidGrant)?),
            },
            _ => return Err(Problem::InvalidGrant.into()),
        };
        let agent = Actor::Agent {
            id: client.id,
            revision: client.revision,
            source,
        };
        Ok(ApiAccess {
            actor: session.as_ref().map_or(agent, |session| session.actor),
            session,
            client,
            scope: token.scope,
        })
    }

    /// A confirmed state, or the fork of an isolated node that serves the client whose logins this agent sends.
    async fn state_for_agent(&self, id: OauthClientId) -> Result<Arc<State>, Rejection> {
        let state = self.serving_state().await?;
        let bound = state.oauth_client(id).and_then(|agent| agent.client);
        let is_served = state.serves(bound.unwrap_or_default(), self.now_ms());
        is_served.then_some(state).ok_or_else(Rejection::unavailable)
    }

    /// Only authenticated requests count towards the rate, so that a stranger cannot use it up.
    fn admit_request(&self, client: &OauthClient, source: IpAddr) -> Result<(), Rejection> {
        let rate = Rate::per_second(client.requests_per_second);
        if !client.asks_from(source) {
            return Err(Rejection::new(
                Problem::NotAllowed,
                format_args!("{source} is not in its networks"),
            ));
        }
        let is_within =
            client.requests_per_second == 0 || self.api_rates.lock().take_at(rate, client.id, self.deps.now_ms());
        is_within.then_some(()).ok_or(Problem::RateLimit.into())
    }

    /// One step of the sign-in. Returns the session, or else the response that asks for the next factor.
    async fn password_grant(
        &self,
        exchange: &Exchange,
        client: &OauthClient,
        portal: &Portal,
        form: &Parameters,
    ) -> Result<Result<Session, Value>, Rejection> {
        let continuation = aad(Field::SignIn, client.id.0);
        let previous = form
            .get("mfa_token")
            .map(|text| self.deps.open_text(continuation, text).ok_or(Problem::InvalidGrant));
        let previous: Option<(String, Challenge)> = previous.transpose()?;
        let (user_name, typed) = match &previous {
            Some((user_name, _)) => (user_name.as_str(), form.get("otp").unwrap_or_default()),
            None => (form.require("username")?, form.require("password")?),
        };
        let entry = SignIn {
            user_name,
            typed,
            challenge: previous.as_ref().map(|it| &it.1),
            browser: &client.name,
            ..SignIn::at(portal.client, exchange.source)
        };
        match self.sessions.sign_in(entry).await {
            SignInStep::Done(done) => Ok(Ok(done.session)),
            SignInStep::Asks(challenge) => Ok(Err(json!({
                "error": "mfa_required",
                "error_description": "Repeat the request with mfa_token, and with the user's answer in otp.",
                "prompt": challenge.prompt,
                "mfa_token": self.deps.seal_text(continuation, &(user_name, &challenge)),
            }))),
            // The login has its own record, with the reason.
            SignInStep::Rejected(_) | SignInStep::LacksToken(_) => {
                Err(Rejection::ordinary(ErrorCode::InvalidGrant, "The login was rejected."))
            }
            SignInStep::Unanswered(Silence::Phone) => Err(Rejection::ordinary(
                ErrorCode::AuthorizationPending,
                "The user has not answered yet.",
            )),
            SignInStep::Unanswered(_) => Err(Rejection::unavailable()),
        }
    }

    async fn note_issued(&self, exchange: &Exchange, token: &Token) {
        self.count(FederationAct::TokensIssued, None);
        let period = exchange.received_ms / limits::AGENT_RECORD_MS;
        if token.session.is_some() || self.recorded_periods.lock().insert(token.client, period) != Some(period) {
            let detail = detail(token.scope.as_deref().unwrap_or_default());
            self.record(FederationEntry {
                detail,
                ..self.entry(exchange, FederationAct::TokensIssued)
            })
            .await;
        }
    }
}

impl Token {
    fn client<'a>(&self, state: &'a State) -> Option<&'a Arc<OauthClient>> {
        state
            .oauth_client(self.client)
            .filter(|it| it.enabled && it.epoch == self.epoch && it.secrets.0.contains(&self.secret))
            .filter(|_| self.restored_ms == restored_ms(state))
    }
}

fn allows(client: &OauthClient, operation_id: &str) -> bool {
    client.endpoints.is_empty() || client.endpoints.iter().any(|id| **id == *operation_id)
}
