//! Makes a change that is taken back unless it is confirmed in time. Issued for an actor, who needs no more permissions
//! than for the change itself.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::Change,
    command::{Actor, Administer},
    commands::decide::Decided,
    limits,
    stored::{
        event::{AdminEvent, Event},
        records::{Pending, PreviousObject},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, PendingId},
        outcome::{Field, Outcome, Refusal},
    },
};

/// One change, pending its confirmation.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct TryChange {
    /// Random: a repeated proposal gets the same answer and changes nothing twice.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    #[n(3)]
    pub change: Change,
    /// Random: the ID to confirm it by.
    #[n(4)]
    pub pending: PendingId,
    /// How long it waits for confirmation, in ms.
    #[n(5)]
    pub within_ms: u64,
}

impl TryChange {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let administer = Administer {
            request: self.request,
            actor: self.actor,
            node: self.node,
            changes: vec![self.change.clone()],
        };
        let mut decided = administer.decide(state)?;
        let Outcome::Done { revision } = decided.outcome else {
            return Ok(decided);
        };
        // No events: this is the previous answer to a request that was proposed again.
        let Some(changed) = decided.events.first() else {
            return Ok(decided);
        };
        if !limits::CONFIRM_WITHIN_MS.contains(&self.within_ms) {
            return Err(Refusal::Invalid(Field::ConfirmWithin));
        }
        Refusal::IdTaken.unless(state.pending_change(self.pending).is_none())?;
        Refusal::LimitReached.unless(state.pending().count() < limits::PENDING)?;
        let former = PreviousObject::of(state, changed).ok_or(Refusal::Invalid(Field::ConfirmWithin))?;
        let pending = Pending {
            id: self.pending,
            actor: self.actor,
            node: self.node,
            changed_ms: now_ms,
            until_ms: now_ms.saturating_add(self.within_ms),
            revision,
            kind: self.change.terms(state).kind,
            name: name_in(&decided.events),
            former,
        };
        let record = Event::recorded(pending.entry(ChangeKind::AwaitConfirmation, self.actor, self.node));
        let saved = Event::Admin(AdminEvent::PendingSaved(pending.into()));
        decided.events.extend([record, saved]);
        Ok(decided)
    }
}

/// The object's name in the audit.
fn name_in(events: &[Event]) -> Box<str> {
    let name = |event: &Event| match event {
        Event::Admin(AdminEvent::ChangeRecorded(entry)) => Some(entry.name.clone()),
        _ => None,
    };
    events.iter().find_map(name).unwrap_or_default()
}
