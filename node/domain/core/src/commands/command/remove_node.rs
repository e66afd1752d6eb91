//! Fences a node off permanently. Issued for an administrator, or by a node that leaves.

use minicbor::{Decode, Encode};

use crate::{
    command::{Actor, answer_once},
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        records::Cluster,
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId},
        outcome::Refusal,
    },
};

/// The node's number is never reused, and its certificate is refused.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RemoveNode {
    /// Random: a repeated proposal is one removal.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// The node to remove.
    #[n(3)]
    pub removed: NodeId,
}

impl RemoveNode {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |_| {
            self.actor.permit(state, Permission::ManageCluster)?;
            let mut cluster = Cluster::clone(state.cluster().ok_or(Refusal::NotFounded)?);
            state.node(self.removed).ok_or(Refusal::NotFound)?;
            Refusal::LimitReached.unless(cluster.removed.len() < limits::HAND_MADE)?;
            cluster.mark_removed(self.removed);
            Ok(vec![Event::Cluster(ClusterEvent::NodeRemoved {
                actor: self.actor,
                node: self.node,
                removed: self.removed,
                cluster,
            })])
        })
    }
}
