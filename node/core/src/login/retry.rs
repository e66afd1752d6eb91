//! Another try after a wrong code, for web pages.
//!
//! Every verdict spends its conversation. A rejected one has exactly one successor, with the same proofs and the same
//! deadline. The successor's ID is derived, so all nodes and all copies of the challenge arrive at the same one, and the
//! whole chain can end in only one accept. Each try is an ordinary login, which is counted and audited.
//!
//! Caveat: a phone's approval and an email link count only in the conversation that asked for them. A conversation in
//! which one of them is already proven therefore has no successor.

use crate::{
    command::CodeProof,
    digest::digest_16,
    ids::ConversationId,
    login::Conversation,
    outcome::{Reason, Verdict},
    state::State,
};

impl Conversation {
    /// The conversation in which the user can try again, if the log has rejected this one.
    pub fn successor(&self, state: &State, now_ms: u64) -> Option<Self> {
        let Verdict::Reject(reason) = state.memory().conversations.find(&self.id)?.remembered.verdict else {
            return None;
        };
        let id = ConversationId(digest_16(b"successor", &[&self.id.0]));
        let is_approval = |code: &CodeProof| state.sent_code(code.token).is_some_and(|sent| sent.question.is_some());
        let may_continue = !is_final(reason)
            && self.is_open_at(now_ms)
            && state.user(self.user).is_some()
            && state.epochs(self.client, self.user) == Some(self.epochs)
            && !self.codes().any(is_approval)
            && !state.is_spent(id);
        may_continue.then(|| Self { id, ..self.clone() })
    }
}

/// None of these depends on whether the code was right, so the offer of another try does not reveal that.
fn is_final(reason: Reason) -> bool {
    use Reason::*;
    matches!(
        reason,
        ConversationSpent
            | ConversationExpired
            | Voided
            | PasswordChanged
            | PlanChanged
            | Locked
            | PhoneDenied
            | LinkDenied
    )
}
