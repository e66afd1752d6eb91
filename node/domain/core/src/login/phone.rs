//! A phone that is asked whether the login is its user's.
//!
//! A phone is asked in the same way as a code is sent: the log has one question per request. Then the login waits for
//! the answer, in this packet or in a retransmission of it, on whichever node. If the client supports challenges, the
//! user first sees a number that has to be entered on the phone: someone who approves a login that another user has
//! started does not know it.

use std::sync::Arc;

use crate::{
    command::{CodeProof, Failure},
    login::{
        SendCode, Step,
        sending::{self, Sent},
    },
    method::Use,
    stored::{
        records::{PhoneVerdict, Report, Token, TokenKind},
        state::State,
    },
    values::ids::{CodeId, ConversationId, TokenId},
};

/// Unseal the number of a question; it is shown to the user.
pub struct ShowNumber {
    asked: SendCode,
    question: CodeId,
}

impl ShowNumber {
    pub(super) fn new(asked: SendCode, question: CodeId) -> Self {
        ShowNumber { asked, question }
    }

    /// The phone and the question.
    pub fn question(&self) -> (TokenId, CodeId) {
        (self.asked.token.id, self.question)
    }

    /// Continues with the number; none if the question no longer exists.
    pub fn answer(self, number: Option<&str>) -> Step {
        let asked = self.asked;
        let (Some(number), Some(user)) = (number, asked.attempt.user()) else {
            return asked.attempt.fail(unanswered(&asked.token));
        };
        let sent = match asked.token.kind.channel() {
            Some(_) if asked.is_undeliverable => Sent::Undeliverable(&asked.token),
            Some(_) => Sent::Link(&asked.token, self.question, number),
            None => Sent::Question(number),
        };
        let prompt = sending::prompt(&asked.attempt, asked.factor, &asked.proofs, sent);
        Step::challenge(asked.attempt.conversation_after_send(user, &asked.proofs), prompt)
    }
}

/// Wait for the phone's answer.
pub struct AwaitPhone {
    asked: SendCode,
    question: CodeId,
}

/// The answer that decides, and the token that has given it.
pub struct Heard {
    pub verdict: PhoneVerdict,
    phone: Arc<Token>,
}

impl AwaitPhone {
    pub(super) fn new(mut asked: SendCode, question: CodeId) -> Self {
        asked.attempt.awaits_phone = true;
        AwaitPhone { asked, question }
    }

    /// The conversation that asked it. If the login is judged again, it continues with that, even if the same login has
    /// used the answer up in the meantime, as another request.
    pub fn conversation(&self) -> ConversationId {
        self.asked.attempt.conversation_id()
    }

    /// When the phone was asked, if this packet is the login's first: its device has waited since then, whichever nodes
    /// it has asked in the meantime. In ms since 1970.
    pub fn asked_ms(&self, state: &State) -> Option<u64> {
        let sent = state.sent_code(self.asked.token.id)?;
        let is_first = sent.id == self.question && self.asked.attempt.conversation.is_none();
        is_first.then_some(sent.question.as_ref()?.asked_ms)
    }

    /// The answer of the phones that were asked, according to this state; none while one may still answer. The state
    /// must already contain the question.
    pub fn says(&self, state: &State) -> Option<Heard> {
        let SendCode { attempt, token, .. } = &self.asked;
        let tokens = attempt.account.iter().flat_map(|account| &account.tokens);
        let others = tokens.filter(|other| other.kind == TokenKind::Push && other.id != token.id);
        let heard = |phone: &Arc<Token>| {
            let verdict = verdict(state, phone.id, self.question, attempt.request.received_ms)?;
            let phone = phone.clone();
            Some(Heard { verdict, phone })
        };
        // A report from one phone overrules an approval from another that the login has not used yet.
        let rank = |heard: &Option<Heard>| match heard.as_ref().map(|it| it.verdict) {
            Some(PhoneVerdict::No) => 0,
            Some(PhoneVerdict::Yes) => 1,
            None => 2,
            Some(PhoneVerdict::Nothing) => 3,
        };
        [token].into_iter().chain(others).map(heard).min_by_key(rank)?
    }

    /// The question that the phone was asked.
    pub fn question(&self) -> CodeId {
        self.question
    }

    /// Continues when the device waits no longer. An email may take longer than that, so its challenge is repeated.
    pub fn give_up(mut self, state: &State) -> Step {
        if self.asked.token.kind.channel().is_none() {
            return self.asked.attempt.fail(unanswered(&self.asked.token));
        }
        let sent = state.sent_code(self.asked.token.id);
        if sent.and_then(|it| state.dispatch(it.request)?.report) == Some(Report::Failed) {
            self.asked.note_undeliverable();
        }
        Step::ShowNumber(ShowNumber::new(self.asked, self.question))
    }

    /// Continues with the phone's answer.
    pub fn answer(self, says: Heard) -> Step {
        let (attempt, proofs, token) = (self.asked.attempt, self.asked.proofs, says.phone);
        match says.verdict {
            PhoneVerdict::Yes => {
                let approved = CodeProof {
                    token: token.id,
                    revision: token.revision,
                    used: Use::Pending(self.question),
                };
                attempt.after_phone(proofs, approved)
            }
            PhoneVerdict::No if token.kind.channel().is_some() => attempt.fail(Failure::LinkDenied),
            PhoneVerdict::No => attempt.fail(Failure::PhoneDenied),
            PhoneVerdict::Nothing => attempt.fail(unanswered(&token)),
        }
    }
}

/// A phone's answer for a packet that arrived at `received_ms`. An approval that has expired since then is passed on to
/// the log, which decides whether it still counts.
pub(super) fn verdict(state: &State, phone: TokenId, question: CodeId, received_ms: u64) -> Option<PhoneVerdict> {
    match state.phone_says(phone, question, received_ms) {
        None => state.phone_says(phone, question, state.stamp().ms),
        known => known,
    }
}

fn unanswered(token: &Token) -> Failure {
    let channel = token.kind.channel();
    channel.map_or(Failure::PhoneSilent, |_| Failure::LinkUnopened)
}
