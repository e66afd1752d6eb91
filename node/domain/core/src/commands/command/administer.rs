//! Administrative changes, all or none. Issued on behalf of an actor, whose authority is checked only here.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, Object, evolve_and_compare},
    change::{Change, Effect, Terms},
    command::{authority::removes_last_super_admin, scoped::ScopeGuard},
    commands::{decide::Decided, origins, pending::check_pending_changes},
    limits,
    stored::{event::Event, records::Actor, state::State},
    values::{
        ids::{Fingerprint, NodeId, Revision},
        outcome::{Outcome, Refusal},
    },
};

/// Several changes as one: later ones see the effect of earlier ones, and the first refusal undoes all of them.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Administer {
    /// Random: a repeated proposal gets the same answer and changes nothing twice.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// The changes, in order.
    #[n(3)]
    pub changes: Vec<Change>,
}

impl Administer {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        let revision = accept_request(state, &self.actor)?;
        Refusal::LimitReached.unless(self.changes.len() <= limits::CHANGES_PER_COMMAND)?;
        match self.make(&mut state.clone(), revision) {
            Ok(mut events) => {
                events.push(Event::answered(self.request, revision));
                Ok(Decided::done(revision, events))
            }
            Err((index, refusal)) => Ok(refused_change(index, refusal)),
        }
    }

    /// Makes the changes in a draft of the state. Returns their events, or the position of the one that is refused.
    pub(crate) fn make(&self, draft: &mut State, revision: Revision) -> Result<Vec<Event>, (usize, Refusal)> {
        let mut events = Vec::with_capacity(self.changes.len() * 2 + 1);
        let mut guard = ScopeGuard::of(draft, self.actor);
        for (index, change) in self.changes.iter().enumerate() {
            let decide = || self.effect(draft, change, revision);
            let effect = match &mut guard {
                Some(guard) => guard.check(draft, index, &change.terms(draft), decide),
                None => decide(),
            };
            let mut effect = effect.map_err(|refusal| (index, refusal))?;
            origins::record_change(draft, self.actor, change, &mut effect.events);
            let mut entry = self.entry(draft, &change.terms(draft), &effect);
            entry.differences = evolve_and_compare(draft, effect.object, &effect.events);
            if let Object::User(id) = effect.object {
                let user = draft.user(id).filter(|user| draft.keeps_restrictions_of(user));
                entry.directory_entry = user.and_then(|user| draft.entry_key(user));
            }
            events.extend(effect.events);
            events.push(Event::recorded(entry));
        }
        guard.map_or(Ok(()), |guard| guard.finish(draft))?;
        Ok(events)
    }

    /// What one change does, if the actor may make it. Changes from a directory apply even to the last super admin.
    fn effect(&self, draft: &State, change: &Change, revision: Revision) -> Result<Effect, Refusal> {
        self.actor.may(draft, change)?;
        let effect = change.decide(draft, revision)?;
        for event in &effect.events {
            self.actor.may_affect_staff(draft, event)?;
            draft.check_room_for_restrictions(event)?;
        }
        check_pending_changes(draft, &effect.events)?;
        let by_directory = matches!(self.actor, Actor::Directory { .. });
        Refusal::LastSuperAdmin.unless(by_directory || !removes_last_super_admin(draft, &effect.events))?;
        Ok(effect)
    }

    fn entry(&self, draft: &State, terms: &Terms, effect: &Effect) -> ChangeEntry {
        let entry = ChangeEntry::new(self.actor, self.node, terms.kind, effect.object, &*effect.name);
        // An assignment touches two users, the new owner last.
        match terms.users.iter().rev().find_map(|user| draft.user(*user)) {
            Some(owner) => entry.with_owner(draft, owner),
            None => entry,
        }
    }
}

fn refused_change(index: usize, refusal: Refusal) -> Decided {
    let index = u32::try_from(index).unwrap_or(u32::MAX);
    Decided::new(Outcome::ChangeRefused { index, refusal }, Vec::new())
}

/// Decides an administrative request and remembers its answer, so that proposing it again changes nothing. `decide`
/// receives the revision for everything that it changes.
pub(super) fn answer_once(
    state: &State,
    request: Fingerprint,
    actor: &Actor,
    decide: impl FnOnce(Revision) -> Result<Vec<Event>, Refusal>,
) -> Result<Decided, Refusal> {
    if let Some(decided) = Decided::repeated(state, request) {
        return Ok(decided);
    }
    let revision = accept_request(state, actor)?;
    let mut events = decide(revision)?;
    events.push(Event::answered(request, revision));
    Ok(Decided::done(revision, events))
}

/// Checks the actor's authority, and assigns the revision of a new request.
fn accept_request(state: &State, actor: &Actor) -> Result<Revision, Refusal> {
    actor.authorize(state)?;
    // Users must not be able to block the work of administrators.
    let is_user = matches!(actor, Actor::Session { .. }) && actor.role(state).is_none();
    if state.memory().answers.len() >= limits::ANSWERS / if is_user { 2 } else { 1 } {
        return Err(Refusal::LimitReached);
    }
    Ok(state.next_revision())
}
