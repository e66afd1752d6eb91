//! Confirms a pending change. Issued for an actor who may make such a change.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    command::{Actor, answer_once, take_back::pending_of},
    commands::decide::Decided,
    stored::{
        event::{AdminEvent, Event},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, PendingId},
        outcome::Refusal,
    },
};

/// A pending change becomes permanent. Also possible after its deadline, as long as it was not taken back.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConfirmChange {
    /// Random: a repeated proposal gets the same answer.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// The pending change.
    #[n(3)]
    pub pending: PendingId,
}

impl ConfirmChange {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |_| {
            let pending = pending_of(state, &self.actor, self.pending)?;
            let record = Event::recorded(pending.entry(ChangeKind::ConfirmChange, self.actor, self.node));
            Ok(vec![Event::Admin(AdminEvent::PendingSettled(pending.id)), record])
        })
    }
}
