//! What clients do with their tokens: userinfo, introspection (RFC 7662) and revocation (RFC 7009).
//!
//! An access token is sealed and only names its grant, so every use sees a revocation.

use std::ops::Range;

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationProblem as Problem};
use quorate_core::command::GrantStep;
use quorate_core::federation::{ClientAuthentication, Grant, Scope, Scopes};
use quorate_core::gate::{Admission, Basis, Remembered, Requester, admit};
use quorate_core::{Client, Portal, SessionId, State, UserId};
use quorate_oauth::{ClientCredentials, ClientProof, ErrorCode, Parameters, bearer};
use quorate_seal::{Aad, Field};
use serde_json::{Value, json};

use super::assurance::{Assurance, acr};
use super::token::RefreshToken;
use super::{Exchange, IdentityProvider, Rejection, require_cluster};
use crate::ports::aad;

const ACCESS_TOKEN: Aad = aad(Field::AccessToken, 0);

#[derive(Encode, Decode)]
struct AccessToken {
    #[n(0)]
    user: UserId,
    #[n(1)]
    grant: SessionId,
    #[n(2)]
    scopes: Scopes,
    /// In seconds since 1970.
    #[n(3)]
    validity_s: Range<u64>,
    /// An API that has asked for a strength expects its own name for it (RFC 9470, section 5).
    #[n(4)]
    acr: Option<String>,
}

impl IdentityProvider {
    pub(super) fn access_token(
        &self,
        admission: Admission,
        grant: &Grant,
        scopes: Scopes,
        validity_s: Range<u64>,
        acr: &str,
    ) -> Result<String, Rejection> {
        admission.spend(grant.client, Some(grant.user))?;
        let token = AccessToken {
            user: grant.user,
            grant: grant.id,
            scopes,
            validity_s,
            acr: Some(acr.to_owned()),
        };
        Ok(self.deps.seal_text(ACCESS_TOKEN, &token))
    }

    pub async fn userinfo(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        let text = bearer(authorization)
            .or(form.get("access_token"))
            .ok_or_else(invalid_token)?;
        if let Some(state) = self.deps.leased_state()
            && let Ok(claims) = self.userinfo_in(&state, exchange, portal, text)
        {
            return Ok(claims);
        }
        let state = self.serving_state().await;
        self.userinfo_in(&*state?, exchange, portal, text)
    }

    fn userinfo_in(
        &self,
        state: &State,
        exchange: &mut Exchange,
        portal: &Portal,
        text: &str,
    ) -> Result<Value, Rejection> {
        let (token, grant) = self.find_access_token(state, text).ok_or_else(invalid_token)?;
        exchange.user = Some(grant.user);
        let client = exchange
            .admit(state, portal, state.client(grant.client), "")
            .map_err(|_| invalid_token())?;
        let admitted = state.user(grant.user).zip(self.admit_token(state, &token, grant));
        let (user, admission) = admitted.ok_or_else(invalid_token)?;
        let released = client.oidc().map(|oidc| oidc.released(token.scopes));
        if !released.is_some_and(|scopes| scopes.has(Scope::Openid)) {
            return Err(ErrorCode::InsufficientScope
                .because("the token lacks the scope openid")
                .into());
        }
        let Assurance { proof, strength, .. } = Assurance::of(&grant.proof, &admission, state.level(), self.now_ms());
        Ok(self.claims(&client, user, &proof, strength, token.scopes)?.into())
    }

    /// A client learns about its own tokens, and about the access tokens of the clients that have named it.
    pub async fn introspect(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        if let Some(facts) = self.introspect_by_lease(exchange, portal, authorization, form).await {
            return Ok(facts);
        }
        let (state, client) = self.authenticate(exchange, portal, authorization, form).await?;
        self.introspect_in(&state, portal, &client, form)
    }

    /// The facts about an active access token. A refresh token needs a quorum, because a refresh replaces it without
    /// waiting for leases.
    async fn introspect_by_lease(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Option<Value> {
        let state = self.deps.leased_state()?;
        let credentials = ClientCredentials::read(authorization, form).ok()?;
        // Checking an assertion uses it up, which needs a quorum and cannot be repeated.
        let is_reusable = state.client_by_client_id(&credentials.id)?.oidc()?.reusable_assertions;
        if matches!(credentials.proof, ClientProof::Assertion(_)) && !is_reusable {
            return None;
        }
        let client = self.check_client(&state, exchange, portal, &credentials).await.ok()?;
        let facts = self.introspect_in(&state, portal, &client, form).ok()?;
        (facts["token_type"] == "Bearer").then_some(facts)
    }

    fn introspect_in(
        &self,
        state: &State,
        portal: &Portal,
        client: &Client,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        if client
            .oidc()
            .is_some_and(|oidc| oidc.authentication == ClientAuthentication::None)
        {
            return Err(Rejection::new(
                Problem::ClientAuthentication,
                "a public client cannot introspect tokens",
            ));
        }
        let text = form.require("token")?;
        let found = self.describe_user_token(state, client, text).or_else(|| {
            let (owner, validity_s) = self.find_client_token(state, text)?;
            let facts = json!({"token_type": "Bearer", "iat": validity_s.start, "exp": validity_s.end});
            Some((&**owner, facts))
        });
        let may_see = |owner: &Client| {
            let is_named = owner.oidc().is_some_and(|oidc| oidc.is_introspected_by(client.id));
            owner.id == client.id || (is_named && owner.portal == client.portal)
        };
        let Some((owner, mut facts)) = found.filter(|(owner, _)| may_see(owner)) else {
            return require_cluster(state).map(|()| json!({"active": false}));
        };
        (facts["active"], facts["iss"]) = (true.into(), json!(portal.url));
        (facts["client_id"], facts["aud"]) = (owner.client_id().into(), client.client_id().into());
        Ok(facts)
    }

    /// The client of a user's valid token, and the facts about the token. Only the asking client's own refresh tokens
    /// are found.
    fn describe_user_token<'a>(&self, state: &'a State, asking: &Client, text: &str) -> Option<(&'a Client, Value)> {
        let current =
            RefreshToken::find(state, asking.id, text).filter(|(token, grant)| token.digest() == grant.refresh.current);
        let ((token, grant), token_type) = match current {
            Some((refresh, grant)) => {
                let token = AccessToken {
                    user: grant.user,
                    grant: grant.id,
                    scopes: grant.scopes,
                    validity_s: grant.issued_ms / 1_000..state.grant_ends_ms(grant) / 1_000,
                    acr: refresh.acr.clone(),
                };
                ((token, grant), "refresh_token")
            }
            None => (self.find_access_token(state, text)?, "Bearer"),
        };
        let admission = self.admit_token(state, &token, grant)?;
        let (owner, user) = (state.client(grant.client)?, state.user(grant.user)?);
        // Its holder could get the same claims from the userinfo endpoint. Mail servers look for `email` here.
        let has_claims = token_type == "Bearer" && owner.oidc()?.released(token.scopes).has(Scope::Openid);
        let assurance = Assurance::of(&grant.proof, &admission, state.level(), self.now_ms());
        let mut claims = self
            .claims(owner, user, &assurance.proof, assurance.strength, token.scopes)
            .ok()?;
        if !has_claims {
            claims.clear();
        }
        if asking.id != owner.id {
            admit(state, Basis::Audience(grant, asking), self.now_ms()).ok()?;
        }
        let facts = json!({
            "token_type": token_type,
            "sub": grant.user.to_string(),
            "username": user.name.to_string(),
            "scope": token.scopes.to_string(),
            "iat": token.validity_s.start,
            "exp": token.validity_s.end,
            "auth_time": assurance.authenticated_ms / 1_000,
            "acr": acr(assurance.strength, token.acr.as_deref()),
            "amr": self.amr(&assurance.proof, assurance.strength, None),
        });
        claims.extend(facts.as_object()?.clone());
        Some((owner, claims.into()))
    }

    /// Revokes the whole grant, whichever of its tokens is presented. An unknown token is not an error.
    pub async fn revoke(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        let (state, client) = self.authenticate(exchange, portal, authorization, form).await?;
        let text = form.require("token")?;
        let own = self.find_client_token(&state, text);
        if own.is_some_and(|(owner, _)| owner.id == client.id) {
            let why = "a token of the grant client_credentials cannot be revoked; replace the client's secret or keys";
            return Err(ErrorCode::UnsupportedTokenType.because(why).into());
        }
        let by_refresh = RefreshToken::find(&state, client.id, text).map(|(_, grant)| grant);
        if let Some(grant) = by_refresh
            .or_else(|| Some(self.find_access_token(&state, text)?.1))
            .filter(|it| it.client == client.id)
        {
            self.grant(exchange, client.id, grant.user, GrantStep::Revoke(grant.id))
                .await?;
            self.count(FederationAct::TokensRevoked, None);
        } else {
            self.wait_for_lease_holders().await?;
        }
        Ok(json!({}))
    }

    fn find_access_token<'a>(&self, state: &'a State, text: &str) -> Option<(AccessToken, &'a Grant)> {
        let token: AccessToken = self.deps.open_text(ACCESS_TOKEN, text)?;
        state.grant(token.user, token.grant).map(|grant| (token, grant))
    }

    fn admit_token(&self, state: &State, token: &AccessToken, grant: &Grant) -> Option<Admission> {
        let (now_ms, basis) = (
            self.now_ms(),
            Basis::Remembered(Remembered::Grant(grant), Requester::Original),
        );
        admit(state, basis, now_ms)
            .ok()
            .filter(|_| is_current(&token.validity_s, now_ms))
    }
}

fn invalid_token() -> Rejection {
    Rejection::from(Problem::InvalidGrant).with_code(ErrorCode::InvalidToken)
}

/// A token may come from a clock that was a little ahead. One from far ahead must not be valid until that time.
pub(super) fn is_current(validity_s: &Range<u64>, now_ms: u64) -> bool {
    let lifetime_s = validity_s.end.saturating_sub(validity_s.start);
    (validity_s.start.saturating_sub(lifetime_s)..validity_s.end).contains(&(now_ms / 1_000))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_token_from_a_clock_that_was_far_ahead_is_not_current() {
        let at = |now_s: u64| super::is_current(&(1_000..1_300), now_s * 1_000);
        assert_eq!([699, 940, 1_299, 1_300].map(at), [false, true, true, false]);
    }
}
