//! Whether a caller is who they claim to be: by a code of one of their tokens, or by an approval on their phone.
//!
//! Nothing is told about a code before the log has used it up or counted it. The PIN is never asked for.

use std::sync::Arc;

use quorate_core::change::IdentifyCaller;
use quorate_core::method::{self, Code, Moment, Use};
use quorate_core::{
    Actor, Change, CodeId, CodeProof, CodeRequester, Permission, PhoneVerdict, Refusal, State, Token, TokenKind, UserId,
};
use quorate_message::msg;
use zeroize::Zeroizing;

use super::Helpdesk;
use crate::administer::AdminError;
use crate::limits;

/// A code that was sent to a caller, or a question to the caller's phone.
pub struct AskedCaller {
    pub question: CodeId,
    /// What the agent tells the caller to enter on the phone; `None` if a code was sent.
    pub number: Option<Zeroizing<String>>,
}

/// What is known about a caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Identification {
    /// The caller has this token of the user.
    Identified(Arc<Token>),
    /// The code is wrong, used or expired.
    WrongCode,
    /// The phone has denied the call, or was given another number.
    Denied,
    /// The phone may still answer.
    Waiting,
    /// The phone did not answer in time, or its answer is used up.
    Unanswered,
    /// Too many codes were wrong. None is judged until the user's lock ends.
    Locked,
}

impl Helpdesk {
    /// Sends a code to the address of a token, or a push request if the token is a phone.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn ask_caller(&self, actor: Actor, token: &Token) -> Result<AskedCaller, AdminError> {
        let draft = match token.kind {
            TokenKind::Sent { channel } => Some(self.submitter.courier.draft(token, channel)?),
            TokenKind::Push => None,
            _ => {
                let hint = msg::enter_current_code();
                return Err(AdminError::field("token", msg::generates_own_codes(), hint));
            }
        };
        let question = self.submitter.courier.question();
        let new = draft.as_ref().map_or(&question, |draft| &draft.new);
        let number = match draft {
            Some(_) => None,
            None => Some(
                self.submitter
                    .open(quorate_seal::Field::SentCode, new.id.0, &new.verifier)?,
            ),
        };
        let asked = AskedCaller {
            question: new.id,
            number: number.map(|number| Zeroizing::new(String::from_utf8_lossy(&number).into_owned())),
        };
        let command = self.tokens.queue_code(CodeRequester::Helpdesk(actor), token, new);
        let outcome = self.submitter.submit(&command, limits::ADMINISTRATION_DEADLINE).await?;
        match draft {
            Some(draft) => self.submitter.courier.send_if_confirmed(draft, &command, &outcome),
            None => self.submitter.courier.wake(token),
        }
        Ok(asked)
    }

    /// Verifies a code that the caller reads out.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn identify_by_code(&self, actor: Actor, user: UserId, code: &str) -> Result<Identification, AdminError> {
        let state = self.submitter.state();
        actor.may_help(&state, Permission::IdentifyCallers, user)?;
        let code = Code::read(code.as_bytes());
        if code.is_empty() {
            return Err(AdminError::field("code", msg::is_missing(), msg::enter_current_code()));
        }
        let now_ms = self.submitter.clock.now_ms();
        let can_be_identified = state.tokens_of(user).any(|it| state.identifies_caller(it, now_ms));
        if !can_be_identified && state.ignores_token_of_caller(user, now_ms) {
            return Err(AdminError::field(
                "code",
                msg::proves_only_password(),
                msg::call_back_or_meet(),
            ));
        }
        let mut found = None;
        for token in state.tokens_of(user) {
            found = found.or(self.unused_code(&state, token, &code)?.map(|used| (token, used)));
        }
        self.identify(actor, user, found).await
    }

    /// Checks the phone's answer to a push request. An approval counts once.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn identify_by_phone(
        &self,
        actor: Actor,
        user: UserId,
        question: CodeId,
    ) -> Result<Identification, AdminError> {
        let state = self.submitter.state();
        actor.may_help(&state, Permission::IdentifyCallers, user)?;
        let was_asked = |token: &&Arc<Token>| {
            token.kind == TokenKind::Push && state.sent_code(token.id).is_some_and(|sent| sent.id == question)
        };
        let Some(phone) = state.tokens_of(user).find(was_asked) else {
            return Ok(Identification::Unanswered);
        };
        match state.phone_says(phone.id, question, self.submitter.clock.now_ms()) {
            None => Ok(Identification::Waiting),
            Some(PhoneVerdict::No) => Ok(Identification::Denied),
            Some(PhoneVerdict::Nothing) => Ok(Identification::Unanswered),
            Some(PhoneVerdict::Yes) => self.identify(actor, user, Some((phone, Use::Pending(question)))).await,
        }
    }

    fn unused_code(&self, state: &State, token: &Token, code: &Code) -> Result<Option<Use>, AdminError> {
        let sent = state.sent_code(token.id).map(|sent| &**sent);
        let at = Moment::new(self.submitter.clock.now_ms(), state.policy()).after(sent);
        if !state.identifies_caller(token, at.now_ms) {
            return Ok(None);
        }
        let secret = match sent {
            Some(sent) => self.submitter.courier.open_verifier(sent)?,
            None => self.tokens.open_secret(token)?,
        };
        let method = method::of_token(token);
        let used = method.find(token, &secret, code, at);
        Ok(used.filter(|used| method.refuse(token, *used, at).is_none()))
    }

    async fn identify(
        &self,
        actor: Actor,
        user: UserId,
        found: Option<(&Arc<Token>, Use)>,
    ) -> Result<Identification, AdminError> {
        let proof = found.map(|(token, used)| CodeProof {
            token: token.id,
            revision: token.revision,
            used,
        });
        let change = Change::IdentifyCaller(IdentifyCaller { user, proof });
        match (self.submitter.administer(actor, vec![change]).await, found) {
            (Ok(()), Some((token, _))) => Ok(Identification::Identified(token.clone())),
            (Ok(()), None) => Ok(Identification::WrongCode),
            (Err(AdminError::Refused(Refusal::NoTriesLeft)), _) => Ok(Identification::Locked),
            (Err(error), _) => Err(error),
        }
    }
}
