//! Which commands carry the evaluation of a login.

use super::{CodeRequester, Command};
use crate::stored::records::Evaluation;

impl Command {
    /// What the login was evaluated against, if this command is a step of one.
    pub fn evaluation(&self) -> Option<&Evaluation> {
        match self {
            Command::ConsumeCode(consume) => Some(&consume.judged),
            Command::AcceptSingleFactor(accept) => Some(&accept.judged),
            Command::ConcludeApproval(conclude) => Some(&conclude.judged),
            Command::RecordFailure(record) => Some(&record.judged),
            Command::EnrolToken(enrol) => Some(&enrol.proven.judged),
            Command::RenewPassword(renew) => Some(&renew.judged),
            Command::QueueCode(queue) => match &queue.asker {
                CodeRequester::Login { judged, .. } => Some(judged),
                CodeRequester::Administrator(_)
                | CodeRequester::Helpdesk(_)
                | CodeRequester::Owner(_)
                | CodeRequester::Advance(_)
                | CodeRequester::Scan(_) => None,
            },
            Command::Genesis(_)
            | Command::SummarizeRejects(_)
            | Command::Administer(_)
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
            | Command::ChangeOwnPassword(_)
            | Command::ResetPassword(_)
            | Command::TryChange(_)
            | Command::ApplyConfiguration(_)
            | Command::ConfirmChange(_)
            | Command::TakeBack(_)
            | Command::TakeBackOverdue(_)
            | Command::RememberPassword(_)
            | Command::NotePasswordChange(_)
            | Command::TrustDevice(_)
            | Command::OpenConsole
            | Command::IssueSignInLink(_)
            | Command::BeginSession(_)
            | Command::EndSession(_)
            | Command::SpendForm(_)
            | Command::SpendTicket(_)
            | Command::RehashPassword(_)
            | Command::KeepKey(_)
            | Command::AnswerQuestion(_)
            | Command::AdvanceApproval(_)
            | Command::EnrolPhone(_)
            | Command::SetWakeUp(_)
            | Command::ChangeOwn(_)
            | Command::Maintain(_)
            | Command::BackUp(_)
            | Command::RaiseLevel(_)
            | Command::TurnBackTime(_)
            | Command::NoteRunningTime(_)
            | Command::HoldTurn(_)
            | Command::CountMessage(_)
            | Command::FoldGroups(_)
            | Command::NoteSync(_)
            | Command::BindNames(_)
            | Command::NoteDeadline(_)
            | Command::GrantAccess(_)
            | Command::Federate(_)
            | Command::CompleteEap(_)
            | Command::RecordAccounting(_)
            | Command::RecordRelayedLogin(_)
            | Command::EnrolMachine(_)
            | Command::CheckInMachine(_)
            | Command::NoteAddress(_)
            | Command::StoreSerials(_)
            | Command::NoteCrlDownload(_)
            | Command::WithNotices(_)
            | Command::SettleNotice(_)
            | Command::RenewIsolation(_)
            | Command::RecordIsolation(_) => None,
        }
    }
}
