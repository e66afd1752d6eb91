//! Records a phone's answer to the question whether a login is its user's. Issued by the node that received the answer,
//! which has checked the phone's signature and the number.
//!
//! A question has one answer. A denial ends the login and counts as a wrong code: a stranger knows the password, and
//! the lock stops further questions to the phone. A report also ends the user's sessions, and tells the helpdesk.
//! If several phones were asked, the first answer decides, and each of the others can still report the login.

use minicbor::{Decode, Encode};

use crate::{
    audit::PhoneEntry,
    command::{
        Actor,
        own::disowned,
        record_failure::{counted, guessed},
    },
    commands::decide::Decided,
    stored::{
        configured::ClientId,
        event::{Event, MessageEvent},
        records::{ClientKind, PhoneAnswer},
        state::State,
    },
    values::{
        ids::{CodeId, NodeId, Revision, TokenId},
        level::Level,
        outcome::Refusal,
    },
};

/// A phone has answered. Repeating the same answer changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AnswerQuestion {
    /// The phone.
    #[n(0)]
    pub token: TokenId,
    /// The revision of the token whose key has signed the answer.
    #[n(1)]
    pub token_revision: Revision,
    /// The question.
    #[n(2)]
    pub code: CodeId,
    #[n(3)]
    pub answer: PhoneAnswer,
    /// The node that received the answer.
    #[n(4)]
    pub node: NodeId,
}

impl AnswerQuestion {
    pub(super) fn required_level(&self) -> Level {
        match self.answer {
            PhoneAnswer::Approved | PhoneAnswer::Denied | PhoneAnswer::WrongNumber => Level::FIRST,
            PhoneAnswer::Reported => Level::SECOND,
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let token = state.token(self.token).ok_or(Refusal::NotFound)?;
        Refusal::Stale.unless(token.revision == self.token_revision)?;
        let sent = state.sent_code(self.token).filter(|sent| sent.id == self.code);
        let sent = sent.ok_or(Refusal::NotFound)?;
        let question = sent.question.as_ref().ok_or(Refusal::NotFound)?;
        match question.answer {
            Some(former) if former == self.answer => return Ok(Decided::done(state.revision(), Vec::new())),
            Some(_) => return Err(Refusal::NotAllowed),
            None if question.is_answered_elsewhere && self.answer != PhoneAnswer::Reported => {
                return Err(Refusal::NotAllowed);
            }
            None => (),
        }
        let user = state.user(token.user).ok_or(Refusal::NotFound)?;
        Refusal::NotFound.unless(sent.expires_ms > now_ms && !question.is_void(state, user.id))?;
        let mut events = vec![Event::Message(MessageEvent::PhoneAnswered(PhoneEntry {
            code: self.code,
            token: self.token,
            user: user.id,
            client: question.client,
            node: self.node,
            answer: self.answer,
            by_link: token.kind.channel().is_some(),
        }))];
        let is_open = |phone: &TokenId| {
            let asked = state.sent_code(*phone).filter(|it| it.id == self.code);
            *phone != self.token && asked.is_some_and(|it| it.question.as_ref().is_some_and(|it| it.answer.is_none()))
        };
        let others = Box::from_iter(user.tokens.iter().copied().filter(is_open));
        if !others.is_empty() {
            events.push(Event::Message(MessageEvent::QuestionClosed(others)));
        }
        if self.answer == PhoneAnswer::Reported {
            events.extend(disowned(state, Actor::Owner { user: user.id }, self.node, user, None));
        }
        // Anyone who scans a code and thinks better of it has guessed nothing, and a login is only one guess.
        if self.answer != PhoneAnswer::Approved && !question.is_scanned && !question.is_answered_elsewhere {
            let policy = state.policy_in(question.client, question.application, user);
            match open_kind(state, question.client) {
                None => events.push(counted(user, &policy, now_ms)),
                Some(kind) if user.guess_lock_at(kind, now_ms).is_some() => {}
                Some(_)
                    if question
                        .machine
                        .is_some_and(|it| user.lock_at_machine(it, now_ms).is_some()) => {}
                Some(kind) => events.push(guessed(user, kind, question.machine, &policy, now_ms)),
            }
        }
        Ok(Decided::done(state.revision(), events))
    }
}

/// The kind of the client, if a stranger can have a phone asked there without a password.
fn open_kind(state: &State, client: ClientId) -> Option<ClientKind> {
    if state.is_machine_client(client) {
        return Some(ClientKind::Machine);
    }
    let is_code_only = state.client(client)?.modes.passcode_only;
    let kind = state.client_kind(client)?;
    (is_code_only && kind == ClientKind::Ldap && kind.is_open_to_strangers(state.level())).then_some(kind)
}
