//! The token endpoint of OpenID Connect.

use data_encoding::BASE64URL_NOPAD;
use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationProblem as Problem};
use quorate_core::command::GrantStep;
use quorate_core::federation::{Grant, RefreshChain, Scope, Scopes};
use quorate_core::gate::{Basis, Remembered, Requester, admit};
use quorate_core::{
    Client, ClientId, Fingerprint, KeyPurpose, Portal, SessionId, State, Strength, UserId, limits::CODE_RETRY_MS,
};
use quorate_oauth::{
    ClientCredentials, ClientProof, ErrorCode, Parameters, code_challenge, discovery::DEVICE_GRANT, jwt,
};
use quorate_seal::constant_time_eq;
use serde_json::{Value, json};
use zeroize::{Zeroize, Zeroizing};

use super::assurance::{Assurance, acr};
use super::authorize::{Code, bound};
use super::client_auth::digest;
use super::{Exchange, IdentityProvider, Rejection, code_aad, limits, require_cluster};
use crate::SessionRefused;

const PREFIX: &str = "qrt1.";

/// It is not sealed, so it survives a routine rotation of the application key.
#[derive(Encode, Decode)]
pub(super) struct RefreshToken {
    #[n(0)]
    user: UserId,
    #[n(1)]
    grant: SessionId,
    /// Random, and the same in all tokens of the grant.
    #[n(2)]
    family: Fingerprint,
    #[n(3)]
    secret: Fingerprint,
    /// The name under which the client requested its strength. Its holder can change it, so it counts only while the
    /// login meets it.
    #[n(4)]
    pub(super) acr: Option<String>,
}

/// A request that is ready to be committed.
struct Issue {
    step: GrantStep,
    act: FederationAct,
    scopes: Scopes,
    refresh: RefreshToken,
    nonce: Option<String>,
}

impl IdentityProvider {
    pub async fn token(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        let result = self.answer_token_request(exchange, portal, authorization, form).await;
        // The request has revoked the grant of a stolen code or token, or has found it revoked.
        if result
            .as_ref()
            .is_err_and(|rejection| rejection.code == ErrorCode::InvalidGrant)
        {
            self.wait_for_lease_holders().await?;
        }
        result
    }

    async fn answer_token_request(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        if let Some(result) = self
            .refresh_without_barrier(exchange, portal, authorization, form)
            .await
        {
            return result;
        }
        let (state, client) = self.authenticate(exchange, portal, authorization, form).await?;
        let grant_type = form.require("grant_type")?;
        if grant_type != "authorization_code" {
            require_cluster(&state)?;
        }
        let issue = match grant_type {
            "authorization_code" => {
                let code = self.open_code(&state, &client, form)?;
                self.redeem(&state, exchange, &client, code)?
            }
            DEVICE_GRANT => self.redeem(&state, exchange, &client, self.poll_device(&state, &client, form)?)?,
            "refresh_token" => {
                let found = RefreshToken::find(&state, client.id, form.require("refresh_token")?);
                self.refresh(&state, exchange, &client, form, found.ok_or(Problem::InvalidGrant)?)?
            }
            "client_credentials" => return self.client_token(exchange, &state, &client, authorization, form).await,
            _ => {
                return Err(ErrorCode::UnsupportedGrantType
                    .because("this grant_type is not supported here")
                    .into());
            }
        };
        // While a state is held, every change to the next one has to copy what they share.
        drop(state);
        let act = issue.act;
        let result = self.issue(exchange, portal, &client, issue).await;
        result.inspect(|_| self.count(act, None))
    }

    /// Saves a busy node one round trip to the quorum for an ordinary refresh: the log checks the grant again, and the
    /// commit confirms the configuration. `None` if the request needs a confirmed state after all. If it was committed
    /// by then, it is handled as a retry.
    async fn refresh_without_barrier(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Option<Result<Value, Rejection>> {
        if form.get("grant_type") != Some("refresh_token") || !self.quorum.lock().has_just_committed() {
            return None;
        }
        let credentials = ClientCredentials::read(authorization, form)
            .ok()
            .filter(|it| !matches!(it.proof, ClientProof::Assertion(_)))?;
        let state = self.deps.state();
        let client = self.check_client(&state, exchange, portal, &credentials).await.ok()?;
        let found = RefreshToken::find(&state, client.id, form.get("refresh_token")?)
            .filter(|(token, grant)| token.digest() == grant.refresh.current)?;
        let issue = self.refresh(&state, exchange, &client, form, found).ok()?;
        let (act, revision) = (issue.act, state.revision());
        drop(state);
        let result = self.issue(exchange, portal, &client, issue).await;
        let is_final = result.is_err() || self.deps.state().revision() == revision;
        is_final.then(|| result.inspect(|_| self.count(act, None)))
    }

    /// A request that does not fit the code uses nothing up.
    fn open_code(&self, state: &State, client: &Client, form: &Parameters) -> Result<Code, Rejection> {
        let code: Option<Code> = self.deps.open_text(code_aad(state, client.id), form.require("code")?);
        let (code, verifier) = (code.ok_or(Problem::InvalidGrant)?, form.get("code_verifier"));
        let fault = if code.redirect_uri != form.get("redirect_uri").map(bound) {
            "redirect_uri differs from that of the authorization request"
        } else if code.challenge != verifier.map(|it| bound(&code_challenge(it)))
            || verifier.is_some_and(|it| !crate::limits::VERIFIER_CHARS.contains(&it.len()))
        {
            "code_verifier does not match code_challenge"
        } else if self.now_ms().abs_diff(code.issued_ms) > limits::CODE_MS && state.grant(code.user, code.id).is_none()
        {
            "the code has expired"
        } else {
            return Ok(code);
        };
        Err(Rejection::new(Problem::InvalidGrant, fault))
    }

    /// The checks here and in [`Self::refresh`] only keep hopeless requests out of the log, which checks them again.
    fn redeem(&self, state: &State, exchange: &mut Exchange, client: &Client, code: Code) -> Result<Issue, Rejection> {
        exchange.user = Some(code.user);
        if state
            .grant(code.user, code.id)
            .is_none_or(|grant| exchange.received_ms <= grant.issued_ms + CODE_RETRY_MS)
        {
            let session = state
                .client_session(client.id, code.user, code.session, self.now_ms())
                .ok_or(Problem::InvalidGrant)?;
            if session.forms.iter().any(|spent| spent.id == code.id.0) {
                return Err(Problem::Reused.into());
            }
        }
        let [family, secret, salt] = [(); 3].map(|()| Fingerprint(self.deps.random()));
        let refresh = RefreshToken {
            user: code.user,
            grant: code.id,
            family,
            secret,
            acr: code.acr,
        };
        let chain = RefreshChain {
            family: refresh.family_digest(),
            salt,
            current: refresh.digest(),
            replaced: Box::default(),
        };
        let step = GrantStep::Redeem {
            session: code.session,
            code: self.single_use(code.id.0, code.issued_ms),
            scopes: code.scopes,
            refresh: chain,
            device_source: code.device_source,
            device_location: code.device_location,
            stepped_up: code.stepped_up,
        };
        Ok(Issue {
            step,
            act: FederationAct::TokensIssued,
            scopes: code.scopes,
            refresh,
            nonce: code.nonce,
        })
    }

    fn refresh(
        &self,
        state: &State,
        exchange: &mut Exchange,
        client: &Client,
        form: &Parameters,
        (token, grant): (RefreshToken, &Grant),
    ) -> Result<Issue, Rejection> {
        exchange.user = Some(grant.user);
        if !state.grant_holds(grant, self.now_ms()) {
            return Err(if self.now_ms() < state.grant_ends_ms(grant) {
                Problem::NoAccess
            } else {
                Problem::InvalidGrant
            }
            .into());
        }
        // A problem with the claims must not use up the refresh token.
        let user = state.user(grant.user).ok_or(Problem::InvalidGrant)?;
        self.claims(client, user, &grant.proof, Strength::PhishingResistant, grant.scopes)?;
        let is_requested =
            |scope: &Scope| form.get("scope").is_none() || form.words("scope").any(|word| word == scope.into_str());
        let salt = grant.refresh.salt.0;
        let successor = RefreshToken {
            secret: digest("successor", [salt, token.secret.0].as_flattened()),
            acr: token.acr.clone(),
            ..token
        };
        // Once the successor has been used, the response cannot have been lost.
        if successor.digest() == grant.refresh.current {
            exchange.received_ms = self.quorum.lock().first_attempt_ms(exchange.received_ms);
        }
        Ok(Issue {
            step: GrantStep::Refresh {
                grant: grant.id,
                presented: token.digest(),
                successor: successor.digest(),
            },
            act: FederationAct::TokensRefreshed,
            scopes: grant.scopes.iter().filter(is_requested).collect(),
            refresh: successor,
            nonce: None,
        })
    }

    /// Asks the directory about the user of an existing grant, if that is due.
    async fn check_account(&self, token: &RefreshToken) -> Result<(), Rejection> {
        let Some(proven_ms) = self
            .deps
            .state()
            .grant(token.user, token.grant)
            .map(|it| it.proof.at_ms)
        else {
            return Ok(());
        };
        match self.sessions.check_account(token.user, proven_ms).await {
            Ok(()) => Ok(()),
            Err(SessionRefused::Ended) => Err(Problem::NoAccess.into()),
            Err(SessionRefused::NoQuorum) => Err(Rejection::unavailable()),
        }
    }

    async fn issue(
        &self,
        exchange: &Exchange,
        portal: &Portal,
        client: &Client,
        issue: Issue,
    ) -> Result<Value, Rejection> {
        let (oidc, refresh) = (client.oidc().ok_or(Problem::UnknownClient)?, &issue.refresh);
        self.check_account(refresh).await?;
        let key = match issue.scopes.has(Scope::Openid) {
            true => Some(self.active_key(KeyPurpose::Oidc, oidc.algorithm).await?),
            false => None,
        };
        let state = self.grant(exchange, client.id, refresh.user, issue.step).await?;
        let revoked = || Rejection::new(Problem::Reused, "all tokens of the grant are revoked");
        let (grant, user) = state
            .grant(refresh.user, refresh.grant)
            .zip(state.user(refresh.user))
            .ok_or_else(revoked)?;
        let (now_ms, basis) = (
            self.now_ms(),
            Basis::Remembered(Remembered::Grant(grant), Requester::Original),
        );
        let admission = admit(&state, basis, now_ms)?;
        let now_s = now_ms / 1_000;
        let expires_s = (now_s + oidc.token_lifetime_ms / 1_000).min(admission.until_ms() / 1_000);
        let Assurance {
            authenticated_ms,
            proof,
            strength,
        } = Assurance::of(&grant.proof, &admission, state.level(), now_ms);
        let acr = acr(strength, refresh.acr.as_deref());
        let access_token = self.access_token(admission, grant, issue.scopes, now_s..expires_s, acr)?;
        let mut response = json!({
            "token_type": "Bearer",
            "access_token": access_token,
            "expires_in": expires_s.saturating_sub(now_s),
            "refresh_token": refresh.text(),
            "scope": issue.scopes.to_string(),
        });
        let Some(key) = key else { return Ok(response) };
        let mut claims = self.claims(client, user, &proof, strength, issue.scopes)?;
        let own = [
            ("iss", json!(portal.url)),
            ("aud", client.client_id().into()),
            ("sid", grant.session.to_string().into()),
            ("iat", now_s.into()),
            ("exp", expires_s.into()),
            ("auth_time", (authenticated_ms / 1_000).into()),
            ("acr", acr.into()),
            ("amr", self.amr(&proof, strength, None).into()),
            ("at_hash", jwt::token_hash(&access_token).into()),
        ];
        claims.extend(
            own.into_iter()
                .chain(issue.nonce.map(|nonce| ("nonce", nonce.into())))
                .map(|(name, value)| (name.to_owned(), value)),
        );
        drop(state);
        response["id_token"] = self.sign_jwt(&key, "JWT", claims.into()).await?.into();
        Ok(response)
    }
}

impl RefreshToken {
    /// A token with its grant, if it has ever been issued to this client.
    pub(super) fn find<'a>(state: &'a State, client: ClientId, text: &str) -> Option<(Self, &'a Grant)> {
        let bytes = Zeroizing::new(BASE64URL_NOPAD.decode(text.strip_prefix(PREFIX)?.as_bytes()).ok()?);
        let token: Self = minicbor::decode(&bytes).ok()?;
        let grant = state.grant(token.user, token.grant)?;
        (grant.client == client && constant_time_eq(&grant.refresh.family.0, &token.family_digest().0))
            .then_some((token, grant))
    }

    pub(super) fn digest(&self) -> Fingerprint {
        digest("refresh token", &self.secret.0)
    }

    fn family_digest(&self) -> Fingerprint {
        digest("refresh family", &self.family.0)
    }

    fn text(&self) -> String {
        let bytes = Zeroizing::new(minicbor::to_vec(self).expect("invariant: writing to memory does not fail"));
        format!("{PREFIX}{}", BASE64URL_NOPAD.encode_display(&bytes))
    }
}

impl Drop for RefreshToken {
    fn drop(&mut self) {
        self.family.0.zeroize();
        self.secret.0.zeroize();
    }
}
