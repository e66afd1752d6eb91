//! Raises the feature level. Issued for an administrator, or by the leader, once every member knows the new level.

use minicbor::{Decode, Encode};

use crate::{
    command::Actor,
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        state::State,
    },
    values::{ids::NodeId, level::Level, outcome::Refusal},
};

/// The rules of this level apply from the next command on. A node that does not know the level stops here.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RaiseLevel {
    /// On whose behalf; none for a leader that does so by itself.
    #[n(0)]
    pub actor: Option<Actor>,
    /// The node that received the request.
    #[n(1)]
    pub node: NodeId,
    /// The new level. One that is already in force changes nothing.
    #[n(2)]
    pub to: Level,
}

impl RaiseLevel {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        if let Some(actor) = &self.actor {
            actor.permit(state, Permission::ManageCluster)?;
        }
        let RaiseLevel { actor, node, to } = *self;
        let raised = Event::Cluster(ClusterEvent::LevelRaised { actor, node, to });
        let events = (self.to > state.level()).then_some(raised);
        Ok(Decided::done(state.revision(), events.into_iter().collect()))
    }
}
