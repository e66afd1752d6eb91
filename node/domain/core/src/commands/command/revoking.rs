//! Which commands wait for read leases before they are acknowledged (ADR 72).
//!
//! The answer depends on the command alone and not on its effect, because a repeated revocation has no effect and must
//! wait too. When in doubt, answer true: that only costs time.

use super::{Actor, Command, GrantStep, KeyStep, OwnPassword, Renewed, ResetStep};
use crate::stored::records::PhoneAnswer;

impl Command {
    /// Whether it can make a pass or an access token invalid, and its answer tells someone so.
    pub fn can_revoke(&self) -> bool {
        match self {
            // A login stores what a directory says about its user. Administrators' use cases wait by themselves.
            Command::Administer(administer) => !matches!(administer.actor, Actor::Directory { .. }),
            Command::WithNotices(noticed) => noticed.command.can_revoke(),
            Command::ApplyConfiguration(_)
            | Command::TryChange(_)
            | Command::TakeBack(_)
            | Command::TakeBackOverdue(_)
            | Command::EndSession(_)
            | Command::ChangeOwn(_)
            | Command::EnrolPhone(_)
            | Command::NoteSync(_)
            | Command::BindNames(_)
            | Command::FoldGroups(_)
            | Command::RecordIsolation(_)
            | Command::RaiseLevel(_) => true,
            Command::GrantAccess(grant) => match grant.step {
                GrantStep::Revoke(_) => true,
                // These end a grant only if a code or token was stolen. The token endpoint waits when it sees that.
                GrantStep::Redeem { .. } | GrantStep::Refresh { .. } | GrantStep::Assert { .. } => false,
            },
            Command::AnswerQuestion(question) => match question.answer {
                PhoneAnswer::Reported => true,
                PhoneAnswer::Approved | PhoneAnswer::Denied | PhoneAnswer::WrongNumber => false,
            },
            Command::KeepKey(keep) => match keep.step {
                KeyStep::Switch { .. } | KeyStep::Retire => true,
                KeyStep::Reseal(_) | KeyStep::Cleaned | KeyStep::Unsealed(..) => false,
            },

            // A new password ends its user's sessions.
            Command::NotePasswordChange(note) => note.voids_proofs,
            Command::ChangeOwnPassword(change) => match change.what {
                OwnPassword::Here(_) | OwnPassword::First { .. } | OwnPassword::InDirectory(_) => true,
                OwnPassword::Wrong => false,
            },
            Command::RenewPassword(renew) => match renew.what {
                Renewed::Here(_) | Renewed::Concluded(_) => true,
                Renewed::Ordered(_) | Renewed::Completed(_) => false,
            },
            Command::ResetPassword(reset) => match reset.step {
                ResetStep::Set(_) | ResetStep::InDirectory(_) => true,
                ResetStep::Begin(_)
                | ResetStep::Send { .. }
                | ResetStep::Unsent(_)
                | ResetStep::Enter(_)
                | ResetStep::Choose(_)
                | ResetStep::Unfit
                | ResetStep::FailCaptcha(_) => false,
            },

            // Logins never wait. A session that one of them displaces may therefore last one lease longer.
            Command::ConsumeCode(_)
            | Command::AcceptSingleFactor(_)
            | Command::RecordFailure(_)
            | Command::QueueCode(_)
            | Command::EnrolToken(_)
            | Command::RememberPassword(_)
            | Command::RehashPassword(_)
            | Command::TrustDevice(_)
            | Command::BeginSession(_)
            | Command::SpendForm(_)
            | Command::SpendTicket(_)
            | Command::AdvanceApproval(_)
            | Command::ConcludeApproval(_)
            | Command::CompleteEap(_)
            | Command::Federate(_)
            | Command::RecordRelayedLogin(_) => false,

            // No check of a pass or an access token depends on these.
            Command::Genesis(_)
            | Command::SummarizeRejects(_)
            | Command::IssueJoinToken(_)
            | Command::DeleteJoinToken(_)
            | Command::SpendJoinToken(_)
            | Command::RemoveNode(_)
            | Command::SignHead(_)
            | Command::AdministerAuthority(_)
            | Command::PruneAudit(_)
            | Command::AdmitSuccessor(_)
            | Command::CompleteReplacement(_)
            | Command::ReplaceDeadNode(_)
            | Command::ReportMessage(_)
            | Command::ConfirmChange(_)
            | Command::OpenConsole
            | Command::IssueSignInLink(_)
            | Command::SetWakeUp(_)
            | Command::Maintain(_)
            | Command::BackUp(_)
            | Command::TurnBackTime(_)
            | Command::NoteRunningTime(_)
            | Command::HoldTurn(_)
            | Command::CountMessage(_)
            | Command::RecordAccounting(_)
            | Command::EnrolMachine(_)
            | Command::CheckInMachine(_)
            | Command::NoteAddress(_)
            | Command::NoteDeadline(_)
            | Command::RenewIsolation(_)
            | Command::StoreSerials(_)
            | Command::NoteCrlDownload(_)
            | Command::SettleNotice(_) => false,
        }
    }
}
