//! Records that a backup is about to be taken. It is in the log so that the backup is authorised and audited there
//! before anyone receives it.

use minicbor::{Decode, Encode};

use crate::{
    command::Actor,
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        state::State,
    },
    values::{ids::NodeId, outcome::Refusal},
};

/// A backup of everything is taken. Proposing it again adds a second audit record, and nothing else.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct BackUp {
    /// On whose behalf; none for a node that does so by its configuration.
    #[n(0)]
    pub actor: Option<Actor>,
    /// The node that received the request.
    #[n(1)]
    pub node: NodeId,
}

impl BackUp {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        if let Some(actor) = &self.actor {
            actor.permit(state, Permission::TakeBackups)?;
        }
        let BackUp { actor, node } = *self;
        let taken = Event::Cluster(ClusterEvent::BackupTaken { actor, node });
        Ok(Decided::done(state.revision(), vec![taken]))
    }
}
