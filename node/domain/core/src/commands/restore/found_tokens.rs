//! The lost tokens that staff put back into use after a backup, according to a newer audit. Those staff decided who
//! holds each token. The audit does not say which role they had, so the token opens no role until it is confirmed.

use std::collections::BTreeSet;

use crate::{
    audit::{Entry, Object, Value},
    restore::later_credentials::difference,
    stored::{
        records::{Actor, CredentialOrigin, Issuer, Standing},
        state::State,
    },
    values::ids::TokenId,
};

#[derive(Debug, Clone, Default)]
pub(super) struct FoundTokens(BTreeSet<TokenId>);

impl FoundTokens {
    pub(super) fn take(&mut self, entry: &Entry) {
        if let Entry::Changed(change) = entry
            && let Object::Token(token) = change.object
            && let Some(standing) = difference(change, "state")
            && standing.old == Some(Value::Labels(Standing::Lost.into_str().into()))
            && standing.new.is_some()
            && !matches!(change.actor, Actor::Root { .. })
        {
            self.0.insert(token);
        }
    }

    pub(super) fn lower_origins(&self, state: &mut State) {
        let mut least_staff = CredentialOrigin::of(Issuer::Helpdesk);
        least_staff.details.scopes = Some(Box::default());
        for &id in &self.0 {
            let Some(token) = state.token(id) else { continue };
            let Some(owner) = state.user(token.user) else { continue };
            let origin = least_staff.and(&token.origin(), owner, state.policy());
            state.with_token(id, |token| token.set_origin(origin));
        }
    }
}
