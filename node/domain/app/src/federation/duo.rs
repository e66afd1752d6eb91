//! The endpoints for Duo's plugins. A plugin gets a code after a successful login, and otherwise hears nothing.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationProblem as Problem};
use quorate_core::command::GrantStep;
use quorate_core::{Client, Fingerprint, Portal, Proof, SessionId, State, UserId};
use quorate_oauth::duo::{self, Plugin, Success};
use quorate_oauth::jwt::Jwt;
use quorate_oauth::{ErrorCode, Parameters, limits::CLOCK_SKEW_S, with_query};
use quorate_signing::SharedKey;
use serde_json::Value;
use zeroize::Zeroizing;

use super::assurance::code_methods;
use super::authorize::bound;
use super::second_factor::SignedRequest;
use super::sign_in::{Login, Reply};
use super::{Exchange, IdentityProvider, Onward, Rejection, SignInRequest, Started, code_aad, form, limits};
use crate::cluster::aad::secret_aad;

#[derive(Encode, Decode)]
pub(super) struct DuoRequest {
    #[n(0)]
    user_name: String,
    #[n(1)]
    redirect_uri: String,
    #[n(2)]
    state: String,
    #[n(3)]
    nonce: Option<String>,
    #[n(4)]
    uses_duo_code: bool,
}

/// The content of a code. Its session remembers that it was redeemed.
#[derive(Encode, Decode)]
struct DuoCode {
    /// Random.
    #[n(0)]
    id: u64,
    #[n(1)]
    user: UserId,
    #[n(2)]
    session: SessionId,
    #[n(3)]
    issued_ms: u64,
    #[n(4)]
    authenticated_ms: u64,
    #[n(5)]
    redirect_uri: Fingerprint,
    /// As the request has spelled it.
    #[n(6)]
    user_name: String,
    #[n(7)]
    nonce: Option<String>,
}

/// A client with its opened secret.
struct DuoClient {
    client: Arc<Client>,
    secret: Zeroizing<Vec<u8>>,
}

impl IdentityProvider {
    /// A plugin may skip MFA when this fails, so it fails only if a quorum confirms that the credentials are wrong.
    /// It succeeds without a quorum, on a sealed node, with a wrong clock, and for a disabled client, where the login
    /// itself then fails. With the right credentials, it waits for nothing and has no rate limit.
    ///
    /// Returns whether the sender has proven that it is the plugin. `origin` is the portal's URL.
    pub async fn duo_health(&self, exchange: &mut Exchange, origin: &str, encoded: &str) -> Result<bool, Rejection> {
        let (id, assertion) = credentials(&Parameters::parse(encoded.as_bytes())?)?;
        let mut check = |state: &State| -> Result<bool, Rejection> {
            let client = plugin_with_id(state, &id).ok_or_else(|| Rejection::new(Problem::UnknownClient, &id))?;
            exchange.client = Some(client.id);
            let Ok(secret) = self.duo_secret(client) else {
                return Ok(false);
            };
            let claims = assertion.verify_shared(SharedKey(&secret)).map_err(unauthenticated)?;
            Ok(duo::is_health_assertion(claims, &id, origin, self.now_ms() / 1_000))
        };
        if let Ok(is_proven) = check(&self.deps.state()) {
            return Ok(is_proven);
        }
        self.confirmed_state().await.map_or(Ok(false), |state| check(&state))
    }

    /// Checks a request, and uses it up. A rejection must be shown as a page.
    pub async fn duo_authorize(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        encoded: &str,
    ) -> Result<Started, Rejection> {
        let parameters = Parameters::parse(encoded.as_bytes())?;
        let found = self
            .duo_client(exchange, portal, parameters.require("client_id")?)
            .await?;
        let id = parameters.require("request")?;
        let asked = found.plugin(portal).read_request(&parameters, self.now_ms() / 1_000)?;
        let reply = DuoRequest {
            user_name: asked.user_name.clone(),
            redirect_uri: asked.redirect_uri,
            state: asked.state,
            nonce: asked.nonce,
            uses_duo_code: asked.uses_duo_code,
        };
        reply.check(&found.client)?;
        let signed = SignedRequest {
            id,
            user_name: &asked.user_name,
            issued_ms: asked.issued_s * 1_000,
            expires_ms: (asked.expires_s + CLOCK_SKEW_S) * 1_000,
        };
        let request = SignInRequest {
            not_before_ms: if asked.is_forced { u64::MAX } else { 0 },
            ..SignInRequest::new(exchange, &found.client, Reply::Duo(reply))
        };
        let request = self.bind_to_user(exchange, &found.client, signed, request).await?;
        Ok(self.started(portal, &request))
    }

    pub(super) fn issue_duo_code(&self, login: Login<'_>, asked: &DuoRequest) -> Result<Onward, Rejection> {
        login.admission.spend(login.client.id, Some(login.user.id))?;
        let code = DuoCode {
            id: self.deps.random_id(),
            user: login.user.id,
            session: login.session.id,
            issued_ms: self.now_ms(),
            authenticated_ms: login.authenticated_ms,
            redirect_uri: bound(&asked.redirect_uri),
            user_name: asked.user_name.clone(),
            nonce: asked.nonce.clone(),
        };
        let sealed = self
            .deps
            .seal_text(code_aad(&self.deps.state(), login.client.id), &code);
        let name = if asked.uses_duo_code { "duo_code" } else { "code" };
        let query = form([("state", asked.state.as_str()), (name, sealed.as_str())]);
        Ok(Onward::Redirect(with_query(&asked.redirect_uri, &query)))
    }

    /// Redeems a code. The client assertion is not remembered, because it is of no use without a new code.
    pub async fn duo_token(&self, exchange: &mut Exchange, portal: &Portal, encoded: &str) -> Result<Value, Rejection> {
        let parameters = Parameters::parse(encoded.as_bytes())?;
        let (id, assertion) = credentials(&parameters)?;
        let found = self.duo_client(exchange, portal, &id).await?;
        let (plugin, now_s) = (found.plugin(portal), self.now_ms() / 1_000);
        plugin.check_assertion(&assertion, now_s).map_err(unauthenticated)?;
        let code = self.open_duo_code(exchange, &found.client, &parameters)?;
        let step = GrantStep::Assert {
            session: code.session,
            message: self.single_use(code.id, code.issued_ms),
            subject: None,
        };
        let state = self.grant(exchange, found.client.id, code.user, step).await?;
        let session = state.session(code.user, code.session).ok_or(Problem::InvalidGrant)?;
        let proof = session.proof.as_ref().ok_or(Problem::InvalidGrant)?;
        let (factor, reason) = factor_and_reason(proof);
        let success = Success {
            id: code.id,
            user_name: &code.user_name,
            user_id: &code.user.to_string(),
            nonce: code.nonce.as_deref(),
            source: session.source,
            authenticated_s: code.authenticated_ms / 1_000,
            amr: code_methods(proof).collect(),
            factor,
            reason,
        };
        self.count(FederationAct::TokensIssued, None);
        Ok(plugin.token_response(&success, now_s))
    }

    /// A request that does not fit the code uses nothing up.
    fn open_duo_code(
        &self,
        exchange: &mut Exchange,
        client: &Client,
        parameters: &Parameters,
    ) -> Result<DuoCode, Rejection> {
        if parameters.require("grant_type")? != "authorization_code" {
            return Err(ErrorCode::UnsupportedGrantType.because("use authorization_code").into());
        }
        let aad = code_aad(&self.deps.state(), client.id);
        let code: Option<DuoCode> = self.deps.open_text(aad, parameters.require("code")?);
        let code = code.ok_or(Problem::InvalidGrant)?;
        exchange.user = Some(code.user);
        let fault = if code.redirect_uri != bound(parameters.require("redirect_uri")?) {
            "redirect_uri differs from that of the authorization request"
        } else if self.now_ms().abs_diff(code.issued_ms) > limits::CODE_MS {
            "the code has expired"
        } else {
            return Ok(code);
        };
        Err(Rejection::new(Problem::InvalidGrant, fault))
    }

    async fn duo_client(&self, exchange: &mut Exchange, portal: &Portal, id: &str) -> Result<DuoClient, Rejection> {
        let state = self.serving_state().await?;
        let client = exchange.admit(&state, portal, plugin_with_id(&state, id), id)?;
        let secret = self.duo_secret(&client)?;
        Ok(DuoClient { client, secret })
    }

    fn duo_secret(&self, client: &Client) -> Result<Zeroizing<Vec<u8>>, Rejection> {
        let sealed = client.duo().and_then(|settings| settings.secret.as_ref());
        let sealed = sealed.ok_or_else(|| unauthenticated("the client has no secret; generate a new one"))?;
        let opened = self.deps.keys.open(secret_aad(client.id), sealed.as_bytes());
        opened.map_err(|_| Rejection::unavailable())
    }
}

impl DuoClient {
    fn plugin<'a>(&'a self, portal: &'a Portal) -> Plugin<'a> {
        Plugin {
            origin: &portal.url,
            client_id: self.client.chosen_client_id().unwrap_or_default(),
            secret: &self.secret,
        }
    }
}

impl DuoRequest {
    pub(super) fn check(&self, client: &Client) -> Result<(), Rejection> {
        let registered = &client.duo().ok_or(Problem::UnknownClient)?.redirect_uris;
        match registered.iter().any(|uri| duo::is_registered(uri, &self.redirect_uri)) {
            true => Ok(()),
            false => Err(Rejection::new(Problem::UnregisteredUrl, &self.redirect_uri)),
        }
    }
}

fn plugin_with_id<'a>(state: &'a State, id: &str) -> Option<&'a Arc<Client>> {
    state.client_by_client_id(id).filter(|client| client.duo().is_some())
}

/// The client ID and the assertion, both unverified. Some plugins name the client only in the assertion.
fn credentials(parameters: &Parameters) -> Result<(String, Jwt), Rejection> {
    let assertion = Jwt::parse(parameters.require("client_assertion")?).map_err(unauthenticated)?;
    let id = parameters.get("client_id").or(assertion.unverified("sub"));
    Ok((id.unwrap_or_default().to_owned(), assertion))
}

fn unauthenticated(why: impl ToString) -> Rejection {
    Rejection::new(Problem::ClientAuthentication, why)
}

/// By these, an identity provider can tell a waiver or a trusted browser from a factor that was proven just now.
fn factor_and_reason(proof: &Proof) -> (&'static str, &'static str) {
    match code_methods(proof).last() {
        None if proof.is_from_trust => ("remembered_device", "remembered_device"),
        None => ("not_available", "allowed_by_policy"),
        Some("fido") => ("passkey", "user_approved"),
        Some("swk") => ("duo_push", "user_approved"),
        Some("sms") => ("sms_passcode", "valid_passcode"),
        Some("tel") => ("phone_call", "valid_passcode"),
        Some(_) => ("passcode", "valid_passcode"),
    }
}
