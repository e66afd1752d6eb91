//! Another try after a wrong code, for web pages.
//!
//! Every verdict spends its conversation. A rejected one has exactly one successor, with the same proofs and the same
//! deadline. The successor's ID is derived, so all nodes and all copies of the challenge arrive at the same one, and the
//! whole chain can end in only one accept. Each try is an ordinary login, which is counted and audited.
//!
//! A phone's approval or an email link counts in the conversation that asked for it, and in that one's successors. It
//! keeps its own deadline, and the one accept uses it up.
//!
//! Caveat: below [`Level::THIRD`], an approval does not pass to a successor, so its conversation has none.

use std::iter::successors;

use crate::{
    command::CodeProof,
    limits,
    login::Conversation,
    method::Use,
    stored::{
        records::{PhoneVerdict, TokenKind},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::ConversationId,
        level::Level,
        outcome::{Reason, Verdict},
    },
};

impl Conversation {
    /// The conversation in which the user can try again, if the log has rejected this one.
    pub fn successor(&self, state: &State, now_ms: u64) -> Option<Self> {
        let id = next_id(state, self.id)?;
        let may_continue = self.is_open_at(now_ms)
            && state.user(self.user).is_some()
            && state.epochs(self.client, self.user) == Some(self.epochs)
            && self.codes().all(|code| carries_over(state, code, now_ms))
            && !state.is_spent(id);
        may_continue.then(|| Self { id, ..self.clone() })
    }

    /// Whether an approval that `asker` has requested counts in the conversation `id`.
    pub(crate) fn is_continued_by(state: &State, asker: ConversationId, id: ConversationId) -> bool {
        let retries = if state.level() >= Level::THIRD {
            limits::CODE_RETRIES
        } else {
            0
        };
        let chain = successors(Some(asker), |previous| next_id(state, *previous));
        chain.take(usize::from(retries) + 1).any(|link| link == id)
    }
}

/// The ID of the successor, if the conversation was rejected for a reason that allows one.
fn next_id(state: &State, id: ConversationId) -> Option<ConversationId> {
    let verdict = state.memory().conversations.find(&id)?.remembered.verdict;
    matches!(verdict, Verdict::Reject(reason) if !is_final(reason))
        .then(|| ConversationId(digest_16(b"successor", &[&id.0])))
}

/// False for an approval that the log would not accept in a successor.
fn carries_over(state: &State, code: &CodeProof, now_ms: u64) -> bool {
    let Use::Pending(id) = code.used else {
        return true;
    };
    let is_phone = state.token(code.token).is_some_and(|it| it.kind == TokenKind::Push);
    let is_approval = is_phone || state.sent_code(code.token).is_some_and(|sent| sent.question.is_some());
    !is_approval
        || (state.level() >= Level::THIRD && state.phone_says(code.token, id, now_ms) == Some(PhoneVerdict::Yes))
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
