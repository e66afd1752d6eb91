//! The two pure functions that every node runs in the same order, and the one that runs both.

use crate::{
    command::{Command, open_console},
    commands::origins,
    rules::{departures, mapped_roles, renamed_users},
    stored::{
        event::{AdminEvent, Event, evolve},
        state::State,
    },
    values::{
        codec::Undecodable,
        ids::{Fingerprint, Revision, Stamp},
        level::Level,
        outcome::{Outcome, Refusal, Verdict},
    },
};

/// The result of a command: its outcome, and the events that bring it about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decided {
    /// The answer to the node that proposed it.
    pub outcome: Outcome,
    /// What happens, in order; empty if a previous answer is repeated.
    pub events: Vec<Event>,
}

impl Decided {
    pub(crate) fn new(outcome: Outcome, events: Vec<Event>) -> Self {
        Decided { outcome, events }
    }

    pub(crate) fn judged(verdict: Verdict, events: Vec<Event>) -> Self {
        let replayed = false;
        Decided::new(Outcome::Verdict { verdict, replayed }, events)
    }

    pub(crate) fn replayed(verdict: Verdict) -> Self {
        let replayed = true;
        Decided::new(Outcome::Verdict { verdict, replayed }, Vec::new())
    }

    pub(crate) fn done(revision: Revision, events: Vec<Event>) -> Self {
        Decided::new(Outcome::Done { revision }, events)
    }

    /// The earlier answer, if this request was proposed before.
    pub(crate) fn repeated(state: &State, request: Fingerprint) -> Option<Self> {
        let revision = state.memory().answers.find(&request)?;
        Some(Decided::done(*revision, Vec::new()))
    }
}

/// Decides the result of a command. Pure, deterministic and total: never panics, for any command and any state.
///
/// # Errors
/// A [`Refusal`]: nothing happens.
pub fn decide(state: &State, stamp: Stamp, command: &Command) -> Result<Decided, Refusal> {
    let now_ms = state.stamp().max(stamp).ms;
    Refusal::NotFounded.unless(state.cluster().is_some() || matches!(command, Command::Genesis(_)))?;
    Refusal::LevelTooLow.unless(command.required_level() <= state.level())?;
    let mut decided = dispatch(state, stamp, now_ms, command)?;
    if decided.events.iter().any(|event| state.would_revive_key(event)) {
        return Err(Refusal::Stale);
    }
    origins::record_command(state, command, &mut decided.events);
    if let Outcome::Done { revision } = decided.outcome {
        let updates = mapped_roles::review(state, &decided.events, revision);
        decided.events.extend(updates);
        let rules = renamed_users::review(state, &decided.events);
        decided.events.extend(rules);
        departures::review(state, &mut decided.events, now_ms);
    }
    if state.level() >= Level::SECOND {
        name_actors(state, &mut decided.events);
    }
    Ok(decided)
}

/// An actor may be renamed or deleted before its changes are read in the audit.
fn name_actors(state: &State, events: &mut [Event]) {
    for event in events {
        if let Event::Admin(AdminEvent::ChangeRecorded(entry)) = event {
            entry.actor_name = entry.actor.name(state).map(Into::into);
        }
    }
}

fn dispatch(state: &State, stamp: Stamp, now_ms: u64, command: &Command) -> Result<Decided, Refusal> {
    match command {
        Command::Genesis(genesis) => genesis.decide(state, now_ms),
        Command::ConsumeCode(consume) => consume.decide(state, now_ms),
        Command::AcceptSingleFactor(accept) => accept.decide(state, now_ms),
        Command::RecordFailure(record) => record.decide(state, now_ms),
        Command::SummarizeRejects(summary) => summary.decide(state),
        Command::Administer(administer) => administer.decide(state),
        Command::DeleteJoinToken(delete) => delete.decide(state),
        Command::IssueJoinToken(issue) => issue.decide(state, now_ms),
        Command::SpendJoinToken(spend) => spend.decide(state, now_ms),
        Command::RecordRelayedLogin(record) => record.decide(state, now_ms),
        Command::RemoveNode(remove) => remove.decide(state),
        Command::SignHead(sign) => sign.decide(state),
        Command::AdministerAuthority(step) => step.decide(state),
        Command::PruneAudit(prune) => prune.decide(state, now_ms),
        Command::AdmitSuccessor(admit) => admit.decide(state, now_ms),
        Command::CompleteReplacement(complete) => complete.decide(state),
        Command::NoteAddress(note) => note.decide(state),
        Command::RenewIsolation(renew) => renew.decide(state, now_ms),
        Command::RecordIsolation(record) => record.decide(state),
        Command::StoreSerials(store) => store.decide(state, now_ms),
        Command::NoteCrlDownload(note) => note.decide(state, now_ms),
        Command::WithNotices(noticed) => noticed.decide(state, stamp),
        Command::SettleNotice(settle) => Ok(settle.decide(state)),
        Command::ReplaceDeadNode(replace) => replace.decide(state, now_ms),
        Command::QueueCode(queue) => queue.decide(state, now_ms),
        Command::ReportMessage(report) => report.decide(state),
        Command::RenewPassword(renew) => renew.decide(state, now_ms),
        Command::EnrolToken(enrol) => enrol.decide(state, now_ms),
        Command::ChangeOwnPassword(change) => change.decide(state, now_ms),
        Command::ResetPassword(reset) => reset.decide(state, now_ms),
        Command::ApplyConfiguration(apply) => apply.decide(state, now_ms),
        Command::TryChange(attempt) => attempt.decide(state, now_ms),
        Command::ConfirmChange(confirm) => confirm.decide(state),
        Command::TakeBack(take_back) => take_back.decide(state),
        Command::TakeBackOverdue(overdue) => overdue.decide(state, now_ms),
        Command::RememberPassword(remember) => remember.decide(state, now_ms),
        Command::NotePasswordChange(note) => note.decide(state),
        Command::CompleteEap(complete) => complete.decide(state),
        Command::TrustDevice(trust) => trust.decide(state, now_ms),
        Command::OpenConsole => Ok(open_console(state)),
        Command::IssueSignInLink(issue) => issue.decide(state),
        Command::BeginSession(begin) => begin.decide(state, now_ms),
        Command::EndSession(end) => end.decide(state),
        Command::SpendForm(spend) => spend.decide(state),
        Command::SpendTicket(spend) => spend.decide(state, now_ms),
        Command::RehashPassword(rehash) => rehash.decide(state),
        Command::KeepKey(keep) => keep.decide(state),
        Command::AdvanceApproval(advance) => advance.decide(state, now_ms),
        Command::ConcludeApproval(conclude) => conclude.decide(state, now_ms),
        Command::AnswerQuestion(answer) => answer.decide(state, now_ms),
        Command::EnrolPhone(enrol) => enrol.decide(state, now_ms),
        Command::SetWakeUp(set) => set.decide(state),
        Command::ChangeOwn(change) => change.decide(state, now_ms),
        Command::Maintain(maintain) => maintain.decide(state),
        Command::BackUp(back_up) => back_up.decide(state),
        Command::RaiseLevel(raise) => raise.decide(state),
        Command::TurnBackTime(turn) => Ok(turn.decide(state, stamp)),
        Command::NoteRunningTime(note) => Ok(note.decide(state)),
        Command::CountMessage(count) => count.decide(state),
        Command::HoldTurn(hold) => hold.decide(state, now_ms),
        Command::FoldGroups(fold) => Ok(fold.decide(state)),
        Command::GrantAccess(grant) => grant.decide(state, now_ms),
        Command::Federate(federate) => federate.decide(state, now_ms),
        Command::RecordAccounting(record) => record.decide(state),
        Command::EnrolMachine(enrol) => enrol.decide(state, now_ms),
        Command::CheckInMachine(check_in) => check_in.decide(state, now_ms),
        Command::NoteDeadline(note) => note.decide(state, now_ms),
        Command::BindNames(bind) => bind.decide(state),
        Command::NoteSync(note) => note.decide(state, now_ms),
    }
}

/// Moves replicated time forward and removes a bounded number of expired rows. Only [`crate::command::TurnBackTime`]
/// moves it back.
pub fn advance(state: &mut State, stamp: Stamp) {
    state.advance(stamp);
}

/// Decodes one command from the log, and applies it.
///
/// # Errors
/// The bytes are not a command of this build. The node must stop: another node may have understood them.
pub fn apply(state: &mut State, stamp: Stamp, command: &[u8]) -> Result<Outcome, Undecodable> {
    Ok(apply_decoded(state, stamp, &Command::from_bytes(command)?))
}

/// Applies one command: time, decision, events. The replica changes the state in no other way.
pub fn apply_decoded(state: &mut State, stamp: Stamp, command: &Command) -> Outcome {
    advance(state, stamp);
    match decide(state, stamp, command) {
        Ok(decided) => {
            decided.events.iter().for_each(|event| evolve(state, event));
            decided.outcome
        }
        Err(refusal) => Outcome::Refused(refusal),
    }
}
