//! Commands: what may be written to the log, one variant and one file each.
//!
//! ┌──────────────────────────────────────────────────────────────────────────────────────────────────┐
//! │ To add a command                                                                                 │
//! │  1. a variant of [`Command`] below with the next free number; a number is never used again       │
//! │  2. its file here: the struct with numbered fields, who may issue it, its `decide`               │
//! │  3. what it does to the state: events and their arms, by subject, in `event/`                    │
//! │  4. its arm in [`crate::decide`]; the compiler names the other matches that miss it              │
//! │  5. `cargo test -p quorate-core` now fails until `tests/frozen/commands.txt` has its bytes and   │
//! │     `tests/golden/` a script that uses it: QUORATE_GOLDEN=write writes both; read what it wrote  │
//! │  6. released already? Then the variant belongs to a new level, and `required_level` says so       │
//! │ An administrative change to an object is a variant of `change::Change` instead: same steps.      │
//! └──────────────────────────────────────────────────────────────────────────────────────────────────┘

mod accept_single_factor;
mod administer;
mod administer_authority;
mod admit_successor;
mod advance_code;
mod answer_question;
mod apply_configuration;
mod approval;
mod authority;
mod back_up;
mod bind_names;
mod change_own_password;
mod complete_eap;
mod complete_replacement;
mod confirm_change;
mod consume_code;
mod count_message;
mod delete_join_token;
mod enrol_phone;
mod enrol_token;
mod evaluation;
mod federate;
mod fold_groups;
mod genesis;
mod grant;
mod hold_turn;
mod issue_join_token;
mod keep_key;
mod machine;
mod maintain;
mod note_address;
mod note_deadline;
mod note_password_change;
mod note_running_time;
mod note_sync;
mod notices;
mod offers;
mod open_console;
mod own;
mod prune_audit;
mod queue_code;
mod raise_level;
mod record_accounting;
mod record_failure;
mod record_relayed_login;
mod rehash_password;
mod remember_password;
mod remove_node;
mod renew_password;
mod renewing_login;
mod replace_dead_node;
mod report_message;
mod reset_password;
mod revocation_lists;
mod revoking;
mod scoped;
mod session;
mod set_wake_up;
mod sign_head;
mod spend_join_token;
mod spend_ticket;
mod sso;
mod staff;
mod summarize_rejects;
mod take_back;
mod trust_device;
mod try_change;
mod turn_back_time;
mod verdict;

use minicbor::{Decode, Encode};

use self::administer::answer_once;
pub use self::own::is_enough_to_enrol;
pub use self::{
    accept_single_factor::AcceptSingleFactor,
    administer::Administer,
    administer_authority::{AdministerAuthority, AuthorityStep},
    admit_successor::AdmitSuccessor,
    advance_code::NextCode,
    answer_question::AnswerQuestion,
    apply_configuration::ApplyConfiguration,
    approval::{AdvanceApproval, ApprovalStep, ConcludeApproval},
    back_up::BackUp,
    bind_names::{BindNames, Rebinding},
    change_own_password::{ChangeOwnPassword, OwnPassword},
    complete_eap::CompleteEap,
    complete_replacement::CompleteReplacement,
    confirm_change::ConfirmChange,
    consume_code::{CodeProof, ConsumeCode},
    count_message::CountMessage,
    delete_join_token::DeleteJoinToken,
    enrol_phone::EnrolPhone,
    enrol_token::EnrolToken,
    federate::{Federate, FederationStep},
    fold_groups::FoldGroups,
    genesis::Genesis,
    grant::{GrantAccess, GrantStep},
    hold_turn::HoldTurn,
    issue_join_token::IssueJoinToken,
    keep_key::{KeepKey, KeyStep},
    machine::{CheckInMachine, EnrolMachine, MachineContact},
    maintain::{Maintain, Maintenance, NodeOrder},
    note_address::NoteAddress,
    note_deadline::{DeadlineStep, NoteDeadline},
    note_password_change::NotePasswordChange,
    note_running_time::NoteRunningTime,
    note_sync::NoteSync,
    notices::{SettleNotice, WithNotices},
    own::{ChangeOwn, NewFactor, NewPasskey, OwnAction, Owner},
    prune_audit::PruneAudit,
    queue_code::{CodeRequester, QueueCode},
    raise_level::RaiseLevel,
    record_accounting::RecordAccounting,
    record_failure::RecordFailure,
    record_relayed_login::RecordRelayedLogin,
    rehash_password::RehashPassword,
    remember_password::RememberPassword,
    remove_node::RemoveNode,
    renew_password::{RenewPassword, Renewed},
    replace_dead_node::ReplaceDeadNode,
    report_message::ReportMessage,
    reset_password::{ResetPassword, ResetStep, ResetUnsent},
    revocation_lists::{NoteCrlDownload, StoreSerials},
    session::{BeginSession, EndSession, IssueSignInLink, SpendForm},
    set_wake_up::SetWakeUp,
    sign_head::SignHead,
    spend_join_token::SpendJoinToken,
    spend_ticket::SpendTicket,
    summarize_rejects::SummarizeRejects,
    take_back::{TakeBack, TakeBackOverdue},
    trust_device::TrustDevice,
    try_change::TryChange,
    turn_back_time::TurnBackTime,
};
pub(crate) use self::{offers::proof_of_accept, open_console::open_console, record_failure::counted};
pub use crate::{
    accounting::{AccountingReport, AccountingStatus},
    stored::{
        records::{Actor, AuthorityAct, Evaluation, LoginFacts, Method, RestartTurn},
        state::{ClockJump, Notice, RecentPassword, Resealed},
    },
    values::outcome::{Failure, ScopeLimit},
};
use crate::{
    change::Change,
    isolation::{RecordIsolation, RenewIsolation},
    values::{
        codec::{self, Undecodable},
        level::{Level, LevelRule},
    },
};

/// Everything that can be written to the log.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::VariantNames)]
pub enum Command {
    /// Founds the cluster.
    #[n(0)]
    Genesis(#[n(0)] Genesis),
    /// Accepts a login with a one-time code, and uses the code up.
    #[n(1)]
    ConsumeCode(#[n(0)] ConsumeCode),
    /// Accepts a login whose application asks for no code.
    #[n(2)]
    AcceptSingleFactor(#[n(0)] AcceptSingleFactor),
    /// Rejects a login, and counts wrong codes and passwords.
    #[n(3)]
    RecordFailure(#[n(0)] RecordFailure),
    /// Records rejects beyond the budget in the audit, many in one record.
    #[n(4)]
    SummarizeRejects(#[n(0)] SummarizeRejects),
    /// Changes objects: all of the changes, or none.
    #[n(5)]
    Administer(#[n(0)] Administer),
    /// Issues a join token.
    #[n(6)]
    IssueJoinToken(#[n(0)] IssueJoinToken),
    /// Deletes a join token that has not been used.
    #[n(60)]
    DeleteJoinToken(#[n(0)] DeleteJoinToken),
    /// Admits a node, once per token.
    #[n(7)]
    SpendJoinToken(#[n(0)] SpendJoinToken),
    /// Removes a node permanently.
    #[n(8)]
    RemoveNode(#[n(0)] RemoveNode),
    /// Records a node's signature over a head of the audit.
    #[n(9)]
    SignHead(#[n(0)] SignHead),
    /// Rotates the certificate authority, or records a certificate that is issued by hand.
    #[n(52)]
    AdministerAuthority(#[n(0)] AdministerAuthority),
    /// Drops the oldest records of the audit.
    #[n(10)]
    PruneAudit(#[n(0)] PruneAudit),
    /// Gives a damaged node a new number.
    #[n(11)]
    AdmitSuccessor(#[n(0)] AdmitSuccessor),
    /// Fences off a damaged node that has been replaced.
    #[n(12)]
    CompleteReplacement(#[n(0)] CompleteReplacement),
    /// Chooses the spare that takes a dead node's place.
    #[n(56)]
    ReplaceDeadNode(#[n(0)] ReplaceDeadNode),
    /// Makes a code the only valid code of a token, to be sent.
    #[n(13)]
    QueueCode(#[n(0)] QueueCode),
    /// Records the result of a message.
    #[n(14)]
    ReportMessage(#[n(0)] ReportMessage),
    /// Changes a password that is due, during the login that has proven it.
    #[n(15)]
    RenewPassword(#[n(0)] RenewPassword),
    /// Changes a user's own password, or counts a wrong previous password.
    #[n(16)]
    ChangeOwnPassword(#[n(0)] ChangeOwnPassword),
    /// Takes a step in the reset of a forgotten password.
    #[n(84)]
    ResetPassword(#[n(0)] ResetPassword),
    /// Accepts a login in which a user enrolled a first token.
    #[n(17)]
    EnrolToken(#[n(0)] EnrolToken),
    /// Makes a change that is taken back unless it is confirmed in time.
    #[n(19)]
    TryChange(#[n(0)] TryChange),
    /// Applies the changes of a configuration file.
    #[n(350)]
    ApplyConfiguration(#[n(0)] ApplyConfiguration),
    /// Confirms a pending change.
    #[n(20)]
    ConfirmChange(#[n(0)] ConfirmChange),
    /// Takes back a pending change.
    #[n(21)]
    TakeBack(#[n(0)] TakeBack),
    /// Takes back a pending change that was not confirmed in time.
    #[n(22)]
    TakeBackOverdue(#[n(0)] TakeBackOverdue),
    /// Remembers a password that a directory has accepted.
    #[n(18)]
    RememberPassword(#[n(0)] RememberPassword),
    /// Notes that a password has changed in a directory that still accepts the previous one.
    #[n(104)]
    NotePasswordChange(#[n(0)] NotePasswordChange),
    /// Remembers a browser as a trusted device of the user who has just logged in from it.
    #[n(23)]
    TrustDevice(#[n(0)] TrustDevice),
    /// Creates the console's client and application.
    #[n(40)]
    OpenConsole,
    /// Issues a link that signs a user in to the console, once.
    #[n(41)]
    IssueSignInLink(#[n(0)] IssueSignInLink),
    /// Begins a session after an accepted login, or with a link.
    #[n(42)]
    BeginSession(#[n(0)] BeginSession),
    /// Ends a session.
    #[n(43)]
    EndSession(#[n(0)] EndSession),
    /// Uses up a form of a session.
    #[n(44)]
    SpendForm(#[n(0)] SpendForm),
    /// Uses up a proof of work or a link to a portal.
    #[n(78)]
    SpendTicket(#[n(0)] SpendTicket),
    /// Replaces another product's password hash by a verifier of our own.
    #[n(24)]
    RehashPassword(#[n(0)] RehashPassword),
    /// Takes a step in the life of the application key.
    #[n(47)]
    KeepKey(#[n(0)] KeepKey),
    /// Records a phone's answer about a login.
    #[n(35)]
    AnswerQuestion(#[n(0)] AnswerQuestion),
    /// Takes a step in the approval of a login.
    #[n(102)]
    AdvanceApproval(#[n(0)] AdvanceApproval),
    /// Gives a login that has waited for approval its verdict.
    #[n(103)]
    ConcludeApproval(#[n(0)] ConcludeApproval),
    /// Puts a phone into use.
    #[n(36)]
    EnrolPhone(#[n(0)] EnrolPhone),
    /// Stores or forgets how a phone is woken.
    #[n(94)]
    SetWakeUp(#[n(0)] SetWakeUp),
    /// Changes a user's own factors, trusted browsers or language.
    #[n(46)]
    ChangeOwn(#[n(0)] ChangeOwn),
    /// Takes or ends a node's turn to restart, promotes or demotes it, or records an upgrade of its machine.
    #[n(62)]
    Maintain(#[n(0)] Maintain),
    /// Authorises and records a backup.
    #[n(25)]
    BackUp(#[n(0)] BackUp),
    /// Raises the feature level.
    #[n(37)]
    RaiseLevel(#[n(0)] RaiseLevel),
    /// Turns the log's time back after it had been ahead.
    #[n(38)]
    TurnBackTime(#[n(0)] TurnBackTime),
    /// Notes that the cluster has run for a while.
    #[n(540)]
    NoteRunningTime(#[n(0)] NoteRunningTime),
    /// Holds a turn at a gateway that takes only so many messages at a time, or gives it back.
    #[n(39)]
    HoldTurn(#[n(0)] HoldTurn),
    /// Counts a message against the daily limit of its gateway.
    #[n(900)]
    CountMessage(#[n(0)] CountMessage),
    /// Adds keys to the names of groups that an earlier release stored.
    #[n(110)]
    FoldGroups(#[n(0)] FoldGroups),
    /// Records which entries the configured names have in a directory.
    #[n(780)]
    BindNames(#[n(0)] BindNames),
    /// Records an email about a user's enrolment deadline, or a login that has stopped at it.
    #[n(835)]
    NoteDeadline(#[n(0)] NoteDeadline),
    /// Records that a directory was synchronised.
    #[n(111)]
    NoteSync(#[n(0)] NoteSync),
    /// Issues, refreshes or revokes tokens, or records an assertion.
    #[n(112)]
    GrantAccess(#[n(0)] GrantAccess),
    /// Takes any other step of the identity provider.
    #[n(113)]
    Federate(#[n(0)] Federate),
    /// Ends an EAP conversation whose login was accepted.
    #[n(114)]
    CompleteEap(#[n(0)] CompleteEap),
    /// Records what RADIUS devices have said about their sessions.
    #[n(120)]
    RecordAccounting(#[n(0)] RecordAccounting),
    /// Audits an exempt bind or a proxied login, and counts a service account's wrong password.
    #[n(420)]
    RecordRelayedLogin(#[n(0)] RecordRelayedLogin),
    /// Adds a machine, with one use of a machine token.
    #[n(121)]
    EnrolMachine(#[n(0)] EnrolMachine),
    /// Records what a machine reports about itself.
    #[n(122)]
    CheckInMachine(#[n(0)] CheckInMachine),
    /// Records a node's address, and audits a change.
    #[n(123)]
    NoteAddress(#[n(0)] NoteAddress),
    /// Stores a part of the serial numbers of a revocation list.
    #[n(520)]
    StoreSerials(#[n(0)] StoreSerials),
    /// Records the result of downloading revocation lists.
    #[n(521)]
    NoteCrlDownload(#[n(0)] NoteCrlDownload),
    /// Another command, with the notices that it causes.
    #[n(460)]
    WithNotices(#[n(0)] WithNotices),
    /// Takes a notice out of the queue.
    #[n(461)]
    SettleNotice(#[n(0)] SettleNotice),
    /// Renews a node's allowance to serve without a quorum.
    #[n(530)]
    RenewIsolation(#[n(0)] RenewIsolation),
    /// Records what a node has done without a quorum.
    #[n(531)]
    RecordIsolation(#[n(0)] RecordIsolation),
}

impl Command {
    /// The lowest level at which it may be in the log: members that know only lower ones would not understand it.
    pub fn required_level(&self) -> Level {
        match self {
            Command::Administer(administer) => {
                let changes = administer.changes.iter().map(Change::required_level);
                changes.max().unwrap_or_default()
            }
            Command::SpendJoinToken(SpendJoinToken { replica: true, .. }) => Level::FOURTH,
            Command::SpendJoinToken(SpendJoinToken { witness: true, .. }) | Command::ReplaceDeadNode(_) => Level::SECOND,
            Command::AdministerAuthority(step) => step.required_level(),
            Command::AdvanceApproval(_) | Command::ConcludeApproval(_) => Level::SECOND,
            Command::ApplyConfiguration(apply) => {
                let changes = apply.staged.changes.iter().map(Change::required_level);
                changes.fold(Level::THIRD, Level::max)
            }
            Command::TryChange(attempt) => attempt.change.required_level(),
            Command::SummarizeRejects(summary) if summary.refused_place.is_some() => Level::SECOND,
            Command::DeleteJoinToken(_) => Level::SECOND,
            Command::ConsumeCode(consume) => consume.required_level(),
            Command::AcceptSingleFactor(accept) => accept.judged.required_level(),
            Command::RecordFailure(record) => record.required_level(),
            Command::KeepKey(_) => Level::SECOND,
            Command::NoteRunningTime(_) => LevelRule::DeletionPause.level(),
            Command::CountMessage(_) => LevelRule::DailyLimits.level(),
            Command::NoteAddress(_) => Level::FOURTH,
            Command::RenewIsolation(_) => Level::FOURTH,
            Command::RecordIsolation(record) => record.required_level(),
            Command::StoreSerials(_) => Level::FOURTH,
            Command::NoteCrlDownload(note) => note.required_level(),
            Command::Maintain(maintain) => maintain.required_level(),
            Command::WithNotices(_) | Command::SettleNotice(_) => Level::FOURTH,
            Command::RecordRelayedLogin(_) => Level::FOURTH,
            Command::RecordAccounting(record) => record.required_level(),
            Command::EnrolMachine(_) | Command::CheckInMachine(_) => Level::THIRD,
            Command::FoldGroups(_) | Command::CompleteEap(_) => Level::THIRD,
            Command::NoteDeadline(_) => LevelRule::Rollouts.level(),
            Command::BindNames(_) => LevelRule::BoundNames.level(),
            Command::NoteSync(note) => note.required_level(),
            Command::NotePasswordChange(note) => note.required_level(),
            Command::GrantAccess(grant) => grant.required_level(),
            Command::Federate(federate) => federate.required_level(),
            Command::EnrolToken(enrol) => enrol.proven.judged.required_level(),
            Command::ChangeOwnPassword(ChangeOwnPassword {
                what: OwnPassword::First { .. },
                ..
            }) => LevelRule::FirstPassword.level(),
            Command::RenewPassword(renew) => renew.required_level(),
            Command::AnswerQuestion(answer) => answer.required_level(),
            Command::SetWakeUp(_) => Level::SECOND,
            Command::ResetPassword(reset) => reset.required_level(),
            Command::QueueCode(queue) => queue.required_level(),
            Command::ChangeOwn(ChangeOwn {
                change: OwnAction::AddPasskey(new),
                ..
            }) if new.relying_party.is_some() || new.facts.is_some() => Level::FOURTH,
            Command::ChangeOwn(own) if matches!(own.change, OwnAction::SetTrip(_)) => Level::THIRD,
            Command::ChangeOwn(_) | Command::HoldTurn(_) | Command::TurnBackTime(_) => Level::SECOND,
            Command::BeginSession(begin) if begin.sso.is_some() => Level::THIRD,
            Command::OpenConsole
            | Command::IssueSignInLink(_)
            | Command::BeginSession(_)
            | Command::EndSession(_)
            | Command::SpendTicket(_)
            | Command::SpendForm(_) => Level::SECOND,
            Command::Genesis(_)
            | Command::SummarizeRejects(_)
            | Command::IssueJoinToken(_)
            | Command::SpendJoinToken(_)
            | Command::RemoveNode(_)
            | Command::SignHead(_)
            | Command::PruneAudit(_)
            | Command::AdmitSuccessor(_)
            | Command::CompleteReplacement(_)
            | Command::ReportMessage(_)
            | Command::ChangeOwnPassword(_)
            | Command::ConfirmChange(_)
            | Command::TakeBack(_)
            | Command::TakeBackOverdue(_)
            | Command::RememberPassword(_)
            | Command::TrustDevice(_)
            | Command::RehashPassword(_)
            | Command::EnrolPhone(_)
            | Command::BackUp(_)
            // A member that does not know levels stops at it, as it should: it is issued when there is none.
            | Command::RaiseLevel(_) => Level::FIRST,
        }
    }

    /// Its bytes, as they are in the log.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::to_bytes(self)
    }

    /// Whether these are the bytes of [`Command::ConsumeCode`], [`Command::AcceptSingleFactor`],
    /// [`Command::RecordFailure`], [`Command::GrantAccess`] or [`Command::CompleteEap`], without decoding the rest.
    pub fn is_routine(bytes: &[u8]) -> bool {
        let mut decoder = minicbor::Decoder::new(bytes);
        matches!(decoder.array().and_then(|_| decoder.u32()), Ok(1..=3 | 112 | 114))
    }

    /// Decodes a command. An error stops the node: a newer version wrote the bytes, or they are damaged.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Undecodable> {
        codec::from_bytes(bytes)
    }
}
