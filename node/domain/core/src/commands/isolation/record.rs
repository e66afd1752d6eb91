//! Records the journal of a node that has returned: each entry once, and without deciding it again.
//!
//! Each access that the node has granted is shown to the gate once more. If the gate refuses it now, the audit says so,
//! and the user's RADIUS sessions at that client are disconnected.

use std::{cmp::Reverse, collections::BTreeSet};

use minicbor::{Decode, Encode};

use super::{
    Effect, GuessedAt, IsolationId, JournalEntry,
    newcomer::{draft_with, known_user},
    tally::logins_in,
};
use crate::{
    audit::{Entry, FederationAct, Isolated, IsolationAct, IsolationEntry, LoginEntry, RelayedEntry},
    commands::decide::Decided,
    gate::{Basis, IsolatedAccess, admit},
    limits,
    stored::{
        configured::ClientId,
        event::{ClusterEvent, Event, SessionEvent, evolve},
        records::{Guesses, IsolationReport, MachineGuesses, Used},
        state::State,
    },
    values::{
        ids::{NodeId, Revision, TokenId, UserId},
        level::Level,
        outcome::{Refusal, Verdict},
    },
};

/// A part of a journal, in order. Issued by the node that has it. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordIsolation {
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub isolation: IsolationId,
    #[n(2)]
    pub entries: Vec<JournalEntry>,
    /// Whether the journal has no further entries. It can get more if the node does not learn that this was committed.
    #[n(3)]
    pub is_complete: bool,
}

impl RecordIsolation {
    pub(crate) fn required_level(&self) -> Level {
        let effects = self.entries.iter().flat_map(|entry| &entry.effects);
        effects.map(Effect::required_level).fold(Level::FOURTH, Level::max)
    }

    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        Refusal::NotFound.unless(state.is_full_node(self.node))?;
        Refusal::LimitReached.unless(self.entries.len() <= limits::JOURNAL_BATCH_ENTRIES)?;
        let recorded = Event::Cluster(ClusterEvent::JournalRecorded(self.clone()));
        Ok(Decided::done(state.revision(), vec![recorded]))
    }

    pub(crate) fn apply(&self, state: &mut State) {
        let known = state.isolation_reports().find(|it| it.isolation == self.isolation);
        let mut report = known.cloned().unwrap_or_else(|| self.new_report(state));
        let next_seq = state.audit().next_seq();
        for entry in &self.entries {
            if entry.seq >= report.next_entry {
                report.record(state, entry);
            }
        }
        if self.is_complete && report.returned_ms.is_none() {
            (report.returned_ms, report.last_seq) = (Some(state.stamp().ms), state.audit().next_seq());
            report.audit(state, IsolationAct::Returned(Box::new(report.clone())), None);
        }
        if state.audit().next_seq() > next_seq {
            report.last_seq = state.audit().next_seq() - 1;
        }
        state.put_isolation_report(report);
    }

    fn new_report(&self, state: &State) -> IsolationReport {
        let began_ms = self.entries.first().map_or(state.stamp().ms, |it| it.at_ms);
        IsolationReport {
            node: self.node,
            isolation: self.isolation,
            began_ms,
            last_ms: began_ms,
            returned_ms: None,
            heard: Revision(0),
            next_entry: 0,
            lost_entries: 0,
            first_seq: state.audit().next_seq(),
            last_seq: state.audit().next_seq(),
            accepted: 0,
            rejected: 0,
            reused_codes: 0,
            withdrawn: 0,
        }
    }
}

impl IsolationReport {
    fn record(&mut self, state: &mut State, entry: &JournalEntry) {
        self.lost_entries = self.lost_entries.saturating_add(entry.seq - self.next_entry);
        (self.next_entry, self.last_ms, self.returned_ms) = (entry.seq.saturating_add(1), entry.at_ms, None);
        let mark = Isolated {
            node: self.node,
            isolation: self.isolation,
            at_ms: entry.at_ms,
        };
        for effect in &entry.effects {
            match effect {
                Effect::Audit(record) => {
                    state.append_isolated(Entry::clone(record), Some(mark));
                    self.count(record);
                    self.check_again(state, record, entry);
                }
                Effect::Act(act) => {
                    if let IsolationAct::Began { heard } = act {
                        self.heard = *heard;
                    }
                    self.audit(state, act.clone(), Some(mark));
                }
                &Effect::Timestep(token, timestep) => self.check_timestep(state, token, timestep),
                _ => {}
            }
            merge(state, effect);
        }
    }

    fn count(&mut self, record: &Entry) {
        let (accepted, rejected) = logins_in(record);
        self.accepted = self.accepted.saturating_add(accepted);
        self.rejected = self.rejected.saturating_add(rejected);
    }

    fn check_again(&mut self, state: &mut State, record: &Entry, entry: &JournalEntry) {
        let Some((mut user, client)) = granted_by(record) else {
            return;
        };
        let mut login = match record {
            Entry::Login(login) => Some(login.clone()),
            _ => None,
        };
        let proven = entry.effects.iter().find_map(|effect| match effect {
            Effect::Proof(proof, source) => Some((proof.clone(), *source)),
            _ => None,
        });
        let (mut proof, source) = proven.unzip();
        let account = entry.effects.iter().find_map(|effect| match effect {
            Effect::Account(account) => Some(&**account),
            _ => None,
        });
        let unknown = account.filter(|it| known_user(state, it).is_none());
        let draft = unknown.map(|it| draft_with(state, it, self.node));
        let mut heard = draft.as_ref().map_or(self.heard, State::revision);
        if let (None, Some(Effect::Newcomer(name))) = (unknown, entry.effects.first()) {
            // A journal from before level 5 has only the name.
            let by_name = || state.user_by_name(name).map(|it| it.id);
            let Some(known) = account.map_or_else(by_name, |it| known_user(state, it)) else {
                return;
            };
            // The cluster's record has its own revisions and tokens, so only the kinds of factors can be compared.
            (user, heard) = (known, state.revision());
            let tokens = Default::default();
            login = login
                .filter(|_| proof.is_some())
                .map(|login| LoginEntry { tokens, ..login });
            for code in proof.iter_mut().flat_map(|proof| proof.codes.iter_mut()) {
                code.token = None;
            }
        }
        let access = IsolatedAccess {
            user,
            client,
            login: login.as_ref(),
            proof: proof.as_deref(),
            source: source.flatten(),
            heard,
        };
        let Err(reason) = admit(draft.as_ref().unwrap_or(&*state), Basis::Isolated(access), 0) else {
            return;
        };
        if state.withdraw_access(user, client, self.isolation) {
            self.withdrawn += 1;
            let act = match unknown.map(|it| it.name.to_string().into_boxed_str()) {
                Some(name) => IsolationAct::NewcomerWithdrawn {
                    user,
                    client,
                    reason,
                    name,
                },
                None => IsolationAct::AccessWithdrawn { user, client, reason },
            };
            self.audit(state, act, None);
        }
    }

    fn check_timestep(&mut self, state: &mut State, id: TokenId, timestep: u64) {
        let Some(token) = state.token(id) else { return };
        let is_last = matches!(token.used, Used::Time { last, by_restore: false, .. } if last == Some(timestep));
        if is_last || state.knows_timestep(id, timestep) {
            self.reused_codes += 1;
            let user = token.user;
            self.audit(state, IsolationAct::CodeReused { user, token: id }, None);
        }
        // Another node may have been isolated at the same time.
        state.note_timestep(id, timestep);
    }

    fn audit(&self, state: &mut State, act: IsolationAct, mark: Option<Isolated>) {
        let entry = IsolationEntry {
            node: self.node,
            isolation: self.isolation,
            act,
        };
        state.append_isolated(Entry::Isolation(entry), mark);
    }
}

/// Who has got access to which client, if the record says so.
pub(super) fn granted_by(record: &Entry) -> Option<(UserId, ClientId)> {
    match record {
        Entry::Login(login) if login.verdict == Verdict::Accept => Some((login.user?, login.client)),
        Entry::Relayed(RelayedEntry {
            verdict: Verdict::Accept,
            user,
            client,
            ..
        }) => Some(((*user)?, *client)),
        Entry::Federation(entry)
            if matches!(entry.act, FederationAct::TokensIssued | FederationAct::AssertionIssued) =>
        {
            entry.user.zip(entry.client)
        }
        _ => None,
    }
}

/// Applies an effect to a state that has changed in other ways meanwhile. Counters and locks only grow by it.
pub(super) fn merge(state: &mut State, effect: &Effect) {
    match *effect {
        Effect::Timestep(token, used) | Effect::Counter(token, used) => state.with_token(token, |token| {
            if let Used::Time { last, .. } | Used::Counter { last } = &mut token.used {
                *last = Some(used).max(*last);
            }
        }),
        Effect::WrongCodes(user, at, count) => merge_wrong_codes(state, user, at, count),
        Effect::WrongCodesByMachine(user, ref counts) => merge_machine_counts(state, user, counts),
        Effect::SignedOut(user, session) => {
            if let Some(ended) = SessionEvent::end_of(state, user, session) {
                evolve(state, &Event::Session(ended));
            }
        }
        Effect::Ticket(ref spent) => state.spend_ticket(spent),
        Effect::Accounting(ref reports) => reports.iter().for_each(|report| state.account(report)),
        Effect::Audit(_) | Effect::Act(_) | Effect::Newcomer(_) | Effect::Proof(..) | Effect::Account(_) => {}
    }
}

fn merge_wrong_codes(state: &mut State, user: UserId, at: GuessedAt, count: Guesses) {
    let now_ms = state.stamp().ms;
    let locked_until_ms = count.locked_until_ms.filter(|until_ms| now_ms < *until_ms);
    state.with_user(user, |user| match at.kind() {
        Some(kind) => {
            let known = user.guesses_at(kind).copied().unwrap_or_default();
            let merged = Guesses {
                failures: known.failures.max(count.failures),
                locked_until_ms: known.locked_until_ms.max(locked_until_ms),
            };
            user.set_guesses(kind, Some(merged).filter(|it| *it != Guesses::default()));
        }
        None => {
            user.code_failures = user.code_failures.max(count.failures);
            if locked_until_ms > user.locked_until_ms {
                user.locked_until_ms = locked_until_ms;
                user.void_accepts();
            }
        }
    });
}

/// Each machine keeps its higher count. If there are too many machines, those with the lowest counts are dropped.
fn merge_machine_counts(state: &mut State, user: UserId, counts: &[MachineGuesses]) {
    let now_ms = state.stamp().ms;
    state.with_user(user, |user| {
        let mut all = Vec::from_iter(user.counts_at_machines().chain(counts).copied());
        all.sort_by_key(|it| Reverse((now_ms < it.until_ms, it.is_locked, it.failures, it.until_ms)));
        let mut machines = BTreeSet::new();
        all.retain(|it| machines.insert(it.machine));
        all.truncate(limits::MACHINE_BUDGETS as usize);
        user.guesses_by_machine = (!all.is_empty()).then(|| all.into());
    });
}
