//! Changes to bearer tokens of the API.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    limits, names,
    stored::{
        configured::{ClientId, ScopeId},
        event::AdminEvent,
        permissions::Permission,
        records::{ApiToken, ClientKind, Role},
        state::State,
        violation::Violations,
    },
    values::{
        ids::{ApiTokenId, Revision, Sealed},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::{is_sealed, require, require_free},
    },
};

/// Creates a bearer token, enabled.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CreateApiToken {
    /// Random.
    #[n(0)]
    pub id: ApiTokenId,
    /// What it is for; unique among bearer tokens.
    #[n(1)]
    pub name: Box<str>,
    /// Sealed digest of the secret half.
    #[n(2)]
    pub verifier: Sealed,
    /// The role of its bearer.
    #[n(3)]
    pub role: Role,
    /// The API client whose logins it may have judged; its role is then [`Role::User`].
    #[n(4)]
    pub client: Option<ClientId>,
    /// Whether its bearer may read the metrics. Its role is then [`Role::User`], which allows nothing else.
    #[cbor(n(5), skip_if = "crate::values::codec::is_false")]
    pub metrics: bool,
    /// The scopes that limit its role, sorted; none for no limit.
    #[n(6)]
    pub scopes: Option<Box<[ScopeId]>>,
    /// See [`ApiToken::ends_ms`].
    #[n(7)]
    pub ends_ms: Option<u64>,
}

impl CreateApiToken {
    /// Every rule that its scopes break.
    pub fn check_scopes(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.scopes_of_program(self.scopes.as_deref(), self.role, state);
        found
    }
}

/// Deletes a bearer token.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DeleteApiToken {
    #[n(0)]
    pub token: ApiTokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl Decide for CreateApiToken {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::CreateApiToken, Permission::ManageApiTokens).with_role(Some(self.role))
    }

    fn required_level(&self) -> Level {
        match (&self.scopes, self.metrics) {
            _ if self.ends_ms.is_some() => LevelRule::AccountEnds.level(),
            (Some(_), _) => Level::FOURTH,
            (None, true) => Level::SECOND,
            (None, false) => Level::FIRST,
        }
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        require(names::is_name(&self.name), Field::Name)?;
        require(is_sealed(&self.verifier), Field::Verifier)?;
        require_free(state.api_token_by_name(&self.name).map(|token| token.id), self.id)?;
        if let Some(client) = self.client {
            let takes_tokens = state.client_kind(client).is_some_and(ClientKind::takes_api_tokens);
            require(takes_tokens && self.role == Role::User, Field::Client)?;
        }
        if self.metrics {
            require(self.role == Role::User && self.client.is_none(), Field::Client)?;
        }
        self.check_scopes(state).refuse()?;
        if let Some(ends_ms) = self.ends_ms {
            require(state.stamp().ms < ends_ms, Field::Expiry)?;
            Refusal::LastSuperAdmin.unless(self.role != Role::SuperAdmin || state.super_admin_count() > 0)?;
        }
        Refusal::IdTaken.unless(state.api_token(self.id).is_none())?;
        Refusal::LimitReached.unless(state.api_tokens().count() < limits::HAND_MADE)?;
        let token = ApiToken {
            id: self.id,
            name: self.name.clone(),
            verifier: self.verifier.clone(),
            enabled: true,
            revision,
            role: self.role,
            client: self.client,
            metrics: self.metrics,
            scopes: self.scopes.clone(),
            ends_ms: self.ends_ms,
        };
        let event = AdminEvent::ApiTokenSaved(token);
        Ok(Effect::admin(Object::ApiToken(self.id), &self.name, event))
    }
}

impl Decide for DeleteApiToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::DeleteApiToken, Permission::ManageApiTokens)
            .with_role(state.api_token(self.token).map(|token| token.role))
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let token = state.api_token(self.token).ok_or(Refusal::NotFound)?;
        expect(token.revision, self.expected)?;
        let event = AdminEvent::ApiTokenDeleted(token.id);
        Ok(Effect::admin(Object::ApiToken(token.id), &token.name, event))
    }
}
