//! Bearer tokens of the HTTP API: issue, authenticate, delete. Their text format is in [`crate::clients::secret_text`].
//!
//! The state stores the sealed SHA-256 of the random half. A slow hash would add nothing: 256 random bits cannot be
//! guessed.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::change::{CreateApiToken, DeleteApiToken};
use quorate_core::{Actor, ApiToken, ApiTokenId, Change, ClientId, ClientKind, Revision, Role, ScopeId, State};
use quorate_message::msg;
use quorate_seal::{Field, constant_time_eq};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use super::Access;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;
use crate::clients::secret_text::{self, SECRET_BYTES};

const PREFIX: &str = "qat1";

/// A new bearer token with its text, which is shown only this once.
pub struct IssuedApiToken {
    pub token: Arc<ApiToken>,
    pub text: Zeroizing<String>,
}

/// Why a bearer token is rejected. Only for the log: the caller is not told.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BearerRefused {
    /// The text is not a bearer token of this cluster, or the token is disabled or has ended.
    #[error("the bearer token is not valid")]
    Unknown,
    /// The token is valid, but the request does not come from its client's networks.
    #[error("the bearer token belongs to client {0}, whose networks do not include the caller's address")]
    Elsewhere(ClientId),
}

/// What a new token may do; see [`ApiToken`].
#[derive(Default)]
struct Rights {
    role: Role,
    scopes: Option<Box<[ScopeId]>>,
    client: Option<ClientId>,
    metrics: bool,
}

impl Access {
    /// Issues a bearer token with the permissions of a role, for the users in these scopes or else for all.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_api_token(
        &self,
        actor: Actor,
        name: String,
        role: Role,
        scopes: Option<Box<[ScopeId]>>,
        ends_ms: Option<u64>,
    ) -> Result<IssuedApiToken, AdminError> {
        let rights = Rights {
            role,
            scopes,
            ..Rights::default()
        };
        self.issue_api_token(actor, name, rights, ends_ms).await
    }

    /// Issues a bearer token for an API client. It may only ask for logins to be verified.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_client_token(
        &self,
        actor: Actor,
        name: String,
        client: ClientId,
        ends_ms: Option<u64>,
    ) -> Result<IssuedApiToken, AdminError> {
        let rights = Rights {
            client: Some(client),
            ..Rights::default()
        };
        self.issue_api_token(actor, name, rights, ends_ms).await
    }

    /// Issues a bearer token that may only read the metrics.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_metrics_token(
        &self,
        actor: Actor,
        name: String,
        ends_ms: Option<u64>,
    ) -> Result<IssuedApiToken, AdminError> {
        let rights = Rights {
            metrics: true,
            ..Rights::default()
        };
        self.issue_api_token(actor, name, rights, ends_ms).await
    }

    /// Without an end date, the token gets that of the actor.
    async fn issue_api_token(
        &self,
        actor: Actor,
        name: String,
        Rights {
            role,
            scopes,
            client,
            metrics,
        }: Rights,
        ends_ms: Option<u64>,
    ) -> Result<IssuedApiToken, AdminError> {
        let mut errors = FieldErrors::default();
        errors.check_label("name", &name, false);
        errors.check_end_date(ends_ms, self.submitter.clock.now_ms());
        let state = self.submitter.state();
        if client.is_some_and(|client| !state.client_kind(client).is_some_and(ClientKind::takes_api_tokens)) {
            errors.add("client", msg::is_not_an_api_client(), msg::choose_api_client());
        }
        let id = ApiTokenId(self.submitter.random_id());
        let secret = Zeroizing::new(self.submitter.random::<SECRET_BYTES>());
        let digest = Sha256::digest(secret.as_slice());
        let verifier = self.submitter.seal(Field::ApiTokenVerifier, id.0, &digest);
        let create = CreateApiToken {
            id,
            name: name.into(),
            verifier,
            role,
            client,
            metrics,
            scopes,
            ends_ms: ends_ms.or(actor.ends_ms(&state)),
        };
        errors.add_violations(create.check_scopes(&state));
        errors.finish()?;
        let change = Change::CreateApiToken(create);
        self.submitter.administer(actor, vec![change]).await?;
        let text = secret_text::text(PREFIX, id.0, &secret);
        Ok(IssuedApiToken {
            token: self.read_api_token(id)?,
            text,
        })
    }

    /// Deletes a bearer token. Once this returns, every node rejects it.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn delete_api_token(
        &self,
        actor: Actor,
        token: ApiTokenId,
        expected: Option<Revision>,
    ) -> Result<(), AdminError> {
        self.read_api_token(token)?;
        let change = Change::DeleteApiToken(DeleteApiToken { token, expected });
        self.submitter.administer(actor, vec![change]).await
    }

    /// The actor behind a bearer token. `source` is the address of the request, for the audit.
    ///
    /// # Errors
    /// [`BearerRefused`].
    pub fn authenticate_bearer(&self, text: &str, source: IpAddr) -> Result<Actor, BearerRefused> {
        let state = self.submitter.state();
        let token = self.token_of(&state, text).ok_or(BearerRefused::Unknown)?;
        let actor = Actor::ApiToken {
            id: token.id,
            revision: token.revision,
            source,
        };
        match token.client {
            Some(client) if actor.client(&state).is_none() => Err(BearerRefused::Elsewhere(client)),
            _ => Ok(actor),
        }
    }

    fn token_of<'a>(&self, state: &'a State, text: &str) -> Option<&'a Arc<ApiToken>> {
        let (id, secret) = secret_text::parse(PREFIX, text)?;
        let token = state
            .api_token(ApiTokenId(id))
            .filter(|token| token.works_at(self.submitter.clock.now_ms()))?;
        let verifier = self.submitter.open(Field::ApiTokenVerifier, id, &token.verifier).ok()?;
        constant_time_eq(&Sha256::digest(&*secret), &verifier).then_some(token)
    }

    fn read_api_token(&self, id: ApiTokenId) -> Result<Arc<ApiToken>, AdminError> {
        let found = self.submitter.state().api_token(id).cloned();
        found.ok_or(AdminError::NotFound { what: "API token" })
    }
}
