//! Which logins accept a code that was sent in advance, and have the next one sent.

use crate::{
    command::{CodeProof, CodeRequester, ConsumeCode, QueueCode},
    login::NewCode,
    method::Use,
    stored::{
        configured::ClientId,
        records::{Channel, ClientKind, Token},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{CodeId, Fingerprint},
    },
};

impl State {
    /// Whether logins at this client use codes that are sent in advance. A password reset needs a fresh code.
    pub(crate) fn takes_advance_codes(&self, client: ClientId) -> bool {
        self.policy().advance_code_ms.is_some()
            && self.isolation().is_none()
            && self.client_kind(client).is_some_and(|it| it != ClientKind::Reset)
    }
}

impl Token {
    /// Whether its messages can be read later, which a call cannot.
    pub(crate) fn keeps_messages(&self) -> bool {
        matches!(self.kind.channel(), Some(Channel::Sms | Channel::Email))
    }
}

/// A code that is due once a login has used up the previous one.
pub struct NextCode {
    /// The token whose address it is sent to.
    pub token: Token,
    previous: CodeId,
}

impl ConsumeCode {
    /// The codes to send once this command has used up its own. `state` is the one that the login was evaluated by.
    pub fn next_codes(&self, state: &State) -> Vec<NextCode> {
        // The new password would end them.
        if self.judged.needs_renewal || !state.takes_advance_codes(self.judged.client) {
            return Vec::new();
        }
        let next = |code: &CodeProof| {
            let Use::Pending(previous) = code.used else { return None };
            let token = state.token(code.token).filter(|token| token.keeps_messages())?;
            let is_link = state
                .sent_code(token.id)
                .is_some_and(|it| it.id == previous && it.question.is_some());
            (!is_link).then(|| NextCode {
                token: Token::clone(token),
                previous,
            })
        };
        self.codes.iter().filter_map(next).collect()
    }
}

impl NextCode {
    /// The request is derived from the previous code, so all nodes that evaluate the login queue one code between them.
    pub fn command(&self, login: &ConsumeCode, code: NewCode) -> QueueCode {
        QueueCode {
            request: Fingerprint(digest_16(b"advance code", &[&self.previous.0.to_be_bytes()])),
            asker: CodeRequester::Advance(login.judged.client),
            token: self.token.id,
            token_revision: self.token.revision,
            code: code.id,
            verifier: code.verifier,
            prefix: code.prefix,
            chosen: false,
            other_phones: None,
            node: login.judged.facts.node,
        }
    }
}
