//! What holds for logins on our own pages, and to the console above all, whatever application a rule chooses.

use std::sync::Arc;

use crate::{
    ids::ClientId,
    plan::{Plan, Question, Refused, plan},
    records::{Application, CodeKind, Factor, Role},
    state::State,
};

/// The application that the same login would get at the console.
pub(super) fn application(state: &State, question: &Question<'_>) -> Option<Arc<Application>> {
    let client = state
        .client(ClientId::CONSOLE)
        .filter(|client| client.id != question.client.id)?;
    Some(plan(state, &Question { client, ..*question })?.application)
}

/// Whether a user of the console logs in on another of our pages.
pub(super) fn is_staff_elsewhere(state: &State, question: &Question<'_>) -> bool {
    let client = question.client.id;
    client != ClientId::CONSOLE
        && state.has_sessions(client)
        && question.user.is_some_and(|user| user.role != Role::User)
}

impl Plan {
    /// Runs after everything that waives or replaces factors.
    pub(super) fn guard_pages(&mut self, state: &State, question: &Question<'_>) {
        if !state.has_sessions(question.client.id) {
            return;
        }
        if question
            .address(state.level())
            .is_some_and(|address| !question.client.asks_from(address))
        {
            self.refused = Some(Refused::NetworkBlocked);
        }
        if question.client.id == ClientId::CONSOLE && question.user.is_some_and(|user| user.role == Role::User) {
            self.refused.get_or_insert(Refused::NoConsoleRole);
        }
        // Reading someone's messages is never enough. Without a password, the first code is not one that is sent.
        if let Some(Factor::Code(kinds)) = self.factors.first_mut() {
            let sent = [CodeKind::Email, CodeKind::Sms, CodeKind::Voice, CodeKind::Registration];
            *kinds = kinds.iter().filter(|kind| !sent.contains(kind)).collect();
        }
    }
}
