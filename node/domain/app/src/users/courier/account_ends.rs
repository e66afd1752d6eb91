//! Emails that warn users before their accounts end. They are queued by the log entry that announces the end.

use quorate_core::{Change, Channel, Command, EndStep, TextPurpose};

use super::Courier;
use crate::ports::{AccountChange, Message, SendReason};

impl Courier {
    /// The warnings to send if this command succeeds. The policy cannot turn them off.
    pub(super) fn end_warnings(&self, command: &Command) -> Vec<Message> {
        let Command::Administer(administer) = command else {
            return Vec::new();
        };
        let warnings = administer.changes.iter().filter_map(|change| self.warnings_of(change));
        warnings.flatten().collect()
    }

    fn warnings_of(&self, change: &Change) -> Option<Vec<Message>> {
        let Change::AdvanceEnd(advance) = change else {
            return None;
        };
        let (purpose, at_ms) = match advance.step {
            EndStep::AnnounceDate(ends_ms) => (TextPurpose::AccountEnding, ends_ms),
            EndStep::AnnounceIdle(ends_ms) => (TextPurpose::AccountIdle, ends_ms),
            EndStep::DisableAtDate | EndStep::DisableIdle => return None,
        };
        let state = self.deps.state();
        let user = state.user(advance.user).filter(|user| state.can_email(user))?;
        let warning = |address| {
            let reason = SendReason::AccountChanged(AccountChange {
                purpose,
                kinds: Vec::new(),
                at_ms,
                instructions: Vec::new(),
            });
            self.notice_to(user, Channel::Email, address, reason)
        };
        Some(self.mailboxes(&state, user, &[]).into_iter().map(warning).collect())
    }
}
