//! An isolated node's private copy of the state. It decides logins as the cluster does, and accepts no other commands.
//!
//! Every change has two steps: the fork *prepares* its successor with a journal entry, and the node continues with the
//! successor once that entry is on its disk.

use std::sync::Arc;

use imbl::OrdMap;

use super::{
    Effect, Isolation, IsolationId, JournalEntry, Tally,
    journal::{effects_of, proof_of},
    newcomer::account_of,
    premise::{self, Premise},
    record::{granted_by, merge},
    unlock,
};
use crate::{
    audit::IsolationAct,
    command::{Actor, Command, FederationStep, GrantStep},
    commands::decide::{advance, decide},
    stored::{
        event::{Event, UserEvent, evolve},
        state::State,
    },
    values::{
        ids::{NodeId, Revision, Stamp, UserId},
        outcome::Outcome,
    },
};

/// Which isolation a fork belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Start {
    pub id: IsolationId,
    pub node: NodeId,
    /// In ms since 1970.
    pub began_ms: u64,
}

/// The state of one isolation. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Fork {
    state: Arc<State>,
    /// The replicated state that it was made from.
    base: Arc<State>,
    id: IsolationId,
    next_seq: u64,
    /// The first entry that was made under the present [`Isolation::binding`].
    bound_seq: u64,
    /// The cluster's IDs for users whom this node has read from a directory first.
    renumbered: OrdMap<UserId, UserId>,
    tally: Tally,
}

/// A result that may be revealed once its entry is on disk.
#[derive(Debug)]
pub struct Prepared {
    pub next: Fork,
    pub outcome: Outcome,
    /// None if nothing has changed.
    pub entry: Option<JournalEntry>,
    /// What has to be stored with the entry, for [`Fork::replay`].
    pub premise: Option<Premise>,
}

impl Fork {
    /// None if the node has no allowance.
    pub fn new(state: &Arc<State>, start: Start) -> Option<Fork> {
        let allowance = state.allowance(start.node).filter(|_| state.is_full_node(start.node))?;
        let mut fork = State::clone(state);
        fork.set_isolation(Isolation {
            id: start.id,
            node: start.node,
            began_ms: start.began_ms,
            binding: start.id.0,
            allowance: allowance.clone(),
            barred: Default::default(),
            is_ended: false,
        });
        take_back_pending(&mut fork, start.node);
        fork.take_unjournaled();
        fork.forget_unfinished_logins();
        fork.rewind(start.began_ms);
        Some(Fork {
            state: Arc::new(fork),
            base: state.clone(),
            id: start.id,
            next_seq: 0,
            bound_seq: 0,
            renumbered: OrdMap::new(),
            tally: Tally::default(),
        })
    }

    pub fn state(&self) -> &Arc<State> {
        &self.state
    }

    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// The last change that the node had heard of when it made this fork.
    pub fn heard(&self) -> Revision {
        self.base.revision()
    }

    /// The first entry of the journal.
    pub fn begin(&self, now_ms: u64) -> Prepared {
        self.act(IsolationAct::Began { heard: self.heard() }, now_ms)
    }

    /// A step of the isolation itself.
    pub fn act(&self, act: IsolationAct, now_ms: u64) -> Prepared {
        let mut state = State::clone(&self.state);
        apply_act(&mut state, &act);
        let revision = state.revision();
        let mut effects = unlock::counts_reset_by(&act);
        effects.push(Effect::Act(act));
        self.prepared(state, Outcome::Done { revision }, now_ms, effects, None)
    }

    /// Decides a command. None if it needs the cluster.
    pub fn prepare(&self, command: &Command, now_ms: u64) -> Option<Prepared> {
        if !is_local(&self.state, command, now_ms) {
            return None;
        }
        let (mut state, stamp) = (State::clone(&self.state), Stamp { ms: now_ms });
        advance(&mut state, stamp);
        let decided = decide(&state, stamp, command);
        let (outcome, events) =
            decided.map_or_else(|why| (Outcome::Refused(why), Vec::new()), |it| (it.outcome, it.events));
        if events.is_empty() {
            return Some(self.unchanged(outcome));
        }
        let before = state.clone();
        events.iter().for_each(|event| evolve(&mut state, event));
        let records = state.take_unjournaled();
        let proof = proof_of(&before, &events, &records);
        let granted = records
            .iter()
            .find_map(granted_by)
            .and_then(|(user, _)| state.user(user));
        let newcomer = granted.filter(|user| self.base.user(user.id).is_none());
        let mut effects = Vec::from_iter(newcomer.map(|user| Effect::Newcomer(user.name.clone())));
        effects.extend(effects_of(&self.base, &events, records));
        effects.extend(proof);
        effects.extend(newcomer.and_then(|user| account_of(&state, user)));
        Some(self.prepared(state, outcome, now_ms, effects, Some(command)))
    }

    /// Repeats an entry after a restart, or on a newer state than before. Returns whether the result is the same. If it
    /// is not, the codes that the command used and the guesses that it counted still hold.
    pub fn replay(&mut self, entry: &JournalEntry, command: Option<&Command>, premise: Option<&Premise>) -> bool {
        let outdated = premise.filter(|it| !it.holds(Premise::of(&self.base, &self.state, entry, command).as_ref()));
        if let Some(sync) = command.and_then(premise::synced_by) {
            self.renumbered
                .extend(sync.user(&self.base).map(|known| (sync.id, known.id)));
        }
        let repeated = command.and_then(|command| match outdated {
            None => self.prepare(command, entry.at_ms),
            Some(premise) => self.prepare(&premise.remainder(&self.state, command)?, entry.at_ms),
        });
        let repeated = repeated.filter(|it| it.entry.as_ref().is_some_and(|it| it.effects == entry.effects));
        let is_same = repeated.is_some() || matches!(entry.effects.last(), Some(Effect::Act(_)));
        match repeated {
            Some(prepared) => *self = prepared.next,
            None => {
                let state = Arc::make_mut(&mut self.state);
                advance(state, Stamp { ms: entry.at_ms });
                let known = |user| self.renumbered.get(&user).copied().unwrap_or(user);
                for effect in &entry.effects {
                    match *effect {
                        Effect::Act(IsolationAct::Unlocked { user, .. }) => unlock::apply(state, known(user)),
                        Effect::Act(ref act) => apply_act(state, act),
                        Effect::WrongCodes(user, at, count) => {
                            merge(state, &Effect::WrongCodes(known(user), at, count))
                        }
                        Effect::WrongCodesByMachine(user, ref counts) => {
                            merge(state, &Effect::WrongCodesByMachine(known(user), counts.clone()));
                        }
                        _ => merge(state, effect),
                    }
                }
                // A user whom the cluster has created since may have locks that root has never seen.
                if let Some(user) = premise::unlocked_by(entry).filter(|it| outdated.is_some() || known(*it) != *it) {
                    premise::restore_locks(state, &self.base, known(user));
                }
                if let Some(user) = command.and_then(premise::password_refused_by).map(known) {
                    evolve(state, &Event::User(UserEvent::PasswordForgotten { user }));
                }
                state.take_unjournaled();
                self.tally = self.tally.after(&entry.effects);
            }
        }
        self.next_seq = entry.seq.saturating_add(1);
        is_same
    }

    /// The first entry that was made under the present [`Isolation::binding`].
    pub fn bound_seq(&self) -> u64 {
        self.bound_seq
    }

    /// Continues under another binding. Logins that were under way have to start again.
    pub fn resume(&mut self, binding: u64) {
        self.bound_seq = self.next_seq;
        let state = Arc::make_mut(&mut self.state);
        state.forget_unfinished_logins();
        if let Some(isolation) = state.isolation().cloned() {
            state.set_isolation(Isolation { binding, ..isolation });
        }
    }

    fn unchanged(&self, outcome: Outcome) -> Prepared {
        Prepared {
            next: self.clone(),
            outcome,
            entry: None,
            premise: None,
        }
    }

    fn prepared(
        &self,
        state: State,
        outcome: Outcome,
        at_ms: u64,
        effects: Vec<Effect>,
        command: Option<&Command>,
    ) -> Prepared {
        let tally = self.tally.after(&effects);
        let entry = JournalEntry {
            isolation: self.id,
            seq: self.next_seq,
            at_ms,
            effects,
        };
        Prepared {
            premise: Premise::of(&self.base, &self.state, &entry, command),
            entry: Some(entry),
            next: Fork {
                state: Arc::new(state),
                base: self.base.clone(),
                id: self.id,
                next_seq: self.next_seq.saturating_add(1),
                bound_seq: self.bound_seq,
                renumbered: self.renumbered.clone(),
                tally,
            },
            outcome,
        }
    }
}

/// No one can confirm a pending change at an isolated node.
pub(super) fn take_back_pending(state: &mut State, node: NodeId) {
    let all = Vec::from_iter(state.pending().cloned());
    for pending in &all {
        for event in pending.expire(state, node) {
            evolve(state, &event);
        }
    }
    if !all.is_empty() {
        for event in crate::rules::mapped_roles::review_all(state, state.revision(), node) {
            evolve(state, &event);
        }
    }
}

fn apply_act(state: &mut State, act: &IsolationAct) {
    let Some(mut isolation) = state.isolation().cloned() else {
        return;
    };
    match act {
        IsolationAct::Barred { user, .. } => drop(isolation.barred.insert(*user)),
        IsolationAct::Unbarred { user, .. } => drop(isolation.barred.remove(user)),
        IsolationAct::Unlocked { user, .. } => unlock::apply(state, *user),
        IsolationAct::Ended { .. } => isolation.is_ended = true,
        IsolationAct::Began { .. }
        | IsolationAct::CodeReused { .. }
        | IsolationAct::AccessWithdrawn { .. }
        | IsolationAct::NewcomerWithdrawn { .. }
        | IsolationAct::Returned(_) => {}
    }
    state.set_isolation(isolation);
}

/// Whether a fork decides this command. A new command needs the cluster until it is listed here.
fn is_local(state: &State, command: &Command, now_ms: u64) -> bool {
    let serves = |client| state.serves(client, now_ms);
    if let Some(judged) = command.evaluation() {
        let is_verdict = !matches!(
            command,
            Command::EnrolToken(_) | Command::RenewPassword(_) | Command::ConcludeApproval(_)
        );
        return is_verdict && serves(judged.client);
    }
    match command {
        Command::GrantAccess(grant) => serves(grant.client) && !matches!(grant.step, GrantStep::Refresh { .. }),
        Command::RecordRelayedLogin(record) => serves(record.entry.client),
        Command::Federate(federate) => matches!(federate.step, FederationStep::Record(_)),
        Command::Administer(administer) => matches!(administer.actor, Actor::Directory { .. }),
        Command::WithNotices(noticed) => is_local(state, &noticed.command, now_ms),
        // These continue a login, and grant nothing without the gate.
        Command::BeginSession(_) | Command::SpendForm(_) | Command::SpendTicket(_) | Command::CompleteEap(_) => true,
        Command::EndSession(_) | Command::SummarizeRejects(_) | Command::RecordAccounting(_) => true,
        Command::ReportMessage(_) | Command::HoldTurn(_) | Command::CountMessage(_) => true,
        Command::RememberPassword(_) | Command::NotePasswordChange(_) | Command::RehashPassword(_) => true,
        _ => false,
    }
}
