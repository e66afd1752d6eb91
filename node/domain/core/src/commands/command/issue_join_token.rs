//! Issues a join token. Issued for an administrator.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    command::{Actor, answer_once},
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        records::JoinToken,
        state::State,
    },
    values::{
        ids::{Fingerprint, JoinTokenId, NodeId, Sealed},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Allows one node to join, once, until the token expires.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct IssueJoinToken {
    /// Random: a repeated proposal issues only one token.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// The token's ID.
    #[n(3)]
    pub id: JoinTokenId,
    /// The sealed secret of the token.
    #[n(4)]
    pub secret: Sealed,
    /// Invalid from this time on, in ms since 1970.
    #[n(5)]
    pub expires_ms: u64,
}

impl IssueJoinToken {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |_| self.events(state, now_ms))
    }

    fn events(&self, state: &State, now_ms: u64) -> Result<Vec<Event>, Refusal> {
        self.actor.permit(state, Permission::ManageCluster)?;
        require(self.expires_ms > now_ms, Field::Expiry)?;
        require(is_sealed(&self.secret), Field::Secret)?;
        Refusal::IdTaken.unless(state.join_token(self.id).is_none())?;
        let mut events = forget_expired(state);
        Refusal::LimitReached.unless(state.join_tokens().count() - events.len() < limits::HAND_MADE)?;
        let token = JoinToken {
            id: self.id,
            secret: self.secret.clone(),
            expires_ms: self.expires_ms,
            spent_by: None,
            issued_ms: state.issue_time_ms(),
        };
        let (actor, node) = (self.actor, self.node);
        events.push(Event::Cluster(ClusterEvent::JoinTokenIssued { actor, node, token }));
        Ok(events)
    }
}

/// Deletes tokens that can no longer be used, to make room for new ones. The audit keeps their records.
fn forget_expired(state: &State) -> Vec<Event> {
    let times = state.prune_times();
    let until_ms = times.unless_crowded(times.deletion_ms, state.join_tokens().count(), limits::HAND_MADE);
    let expired = |token: &&Arc<JoinToken>| token.expires_ms.saturating_add(limits::ANSWER_MEMORY_MS) <= until_ms;
    let forgotten = |token: &Arc<JoinToken>| Event::Cluster(ClusterEvent::JoinTokenForgotten(token.id));
    state.join_tokens().filter(expired).map(forgotten).collect()
}
