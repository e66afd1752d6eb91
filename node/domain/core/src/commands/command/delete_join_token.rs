//! Deletes a join token that has not been used. Issued for an administrator.

use minicbor::{Decode, Encode};

use crate::{
    command::{Actor, answer_once},
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::{Fingerprint, JoinTokenId, NodeId},
        outcome::Refusal,
    },
};

/// Succeeds only if no node has joined with the token, so that success means that no one has, and no one will.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DeleteJoinToken {
    /// Random: a repeated proposal is one deletion.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    #[n(3)]
    pub token: JoinTokenId,
}

impl DeleteJoinToken {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |_| {
            self.actor.permit(state, Permission::ManageCluster)?;
            let token = state.join_token(self.token).ok_or(Refusal::NotFound)?;
            Refusal::Spent.unless(token.spent_by.is_none())?;
            let (actor, node, token) = (self.actor, self.node, self.token);
            let deleted = ClusterEvent::JoinTokenDeleted { actor, node, token };
            Ok(vec![Event::Cluster(deleted)])
        })
    }
}
