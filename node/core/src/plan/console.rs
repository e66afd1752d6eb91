//! What holds for logins to the console, whatever application a rule chooses.

use crate::{
    ids::ClientId,
    level::Level,
    plan::{Plan, Question, Refused},
    records::{CodeKind, Factor, Role},
};

impl Plan {
    /// Runs after everything that waives or replaces factors.
    pub(super) fn guard_console(&mut self, question: &Question<'_>, level: Level) {
        if question.client.id != ClientId::CONSOLE {
            return;
        }
        if question
            .address(level)
            .is_some_and(|address| !question.client.asks_from(address))
        {
            self.refused = Some(Refused::NetworkBlocked);
        }
        if question.user.is_some_and(|user| user.role == Role::User) {
            self.refused.get_or_insert(Refused::NoConsoleRole);
        }
        // Reading someone's messages is never enough. Without a password, the first code is not one that is sent.
        if let Some(Factor::Code(kinds)) = self.factors.first_mut() {
            let sent = [CodeKind::Email, CodeKind::Sms, CodeKind::Voice, CodeKind::Registration];
            *kinds = kinds.iter().filter(|kind| !sent.contains(kind)).collect();
        }
    }
}
