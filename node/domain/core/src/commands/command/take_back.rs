//! Takes back a pending change: on behalf of someone who may make such a change, or because no one confirmed it in
//! time.
//!
//! The second command is issued by the leader and has no actor who could lose their authority, so it works whomever the
//! change has locked out. The deadline is checked here, so that no node can take a change back early.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    command::{Actor, answer_once},
    commands::decide::Decided,
    stored::{permissions::Permission, records::Pending, state::State},
    values::{
        ids::{Fingerprint, NodeId, PendingId},
        outcome::Refusal,
    },
};

/// Takes back a pending change: the object becomes what it was before.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct TakeBack {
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

impl TakeBack {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        answer_once(state, self.request, &self.actor, |revision| {
            let pending = pending_of(state, &self.actor, self.pending)?;
            let entry = pending.entry(ChangeKind::TakeBackChange, self.actor, self.node);
            Ok(pending.take_back(state, revision, entry))
        })
    }
}

/// Takes back a change that no one has confirmed in time. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct TakeBackOverdue {
    /// The node that proposes it.
    #[n(0)]
    pub node: NodeId,
    /// The pending change.
    #[n(1)]
    pub pending: PendingId,
}

impl TakeBackOverdue {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let Some(pending) = state.pending_change(self.pending) else {
            return Ok(Decided::done(state.revision(), Vec::new()));
        };
        Refusal::NotOverdue.unless(pending.is_overdue(now_ms))?;
        Ok(Decided::done(state.next_revision(), pending.expire(state, self.node)))
    }
}

/// The pending change, if the actor may settle it. That needs the permission to settle changes, and the permission to
/// make one to such an object.
pub(super) fn pending_of<'a>(state: &'a State, actor: &Actor, id: PendingId) -> Result<&'a Arc<Pending>, Refusal> {
    actor.permit(state, Permission::SettleChanges)?;
    let pending = state.pending_change(id).ok_or(Refusal::NotFound)?;
    actor.permit(state, pending.former.permission())?;
    let items = pending
        .former
        .items()
        .iter()
        .map(|item| item.clone().event(state.revision()));
    for event in items.chain(pending.former.restored(state, state.revision())) {
        actor.may_affect_staff(state, &event)?;
    }
    Ok(pending)
}
