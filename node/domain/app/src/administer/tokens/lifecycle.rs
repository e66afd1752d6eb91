//! Tokens: create with enrolment data, verify, rename, report lost, disable, enable, assign, resynchronise, delete.

use std::sync::Arc;

use quorate_core::change::{
    AssignToken, ChangeToken, DeleteToken, DisableToken, EnableToken, LoseToken, ResyncToken, VerifyToken,
};
use quorate_core::command::QueueCode;
use quorate_core::login::NewCode;
use quorate_core::method::{self, Code, Moment};
use quorate_core::{
    Actor, Change, CodeRequester, Command, Revision, Standing, Token, TokenId, TokenKind, Used, User, UserId,
};
use quorate_message::{Message, clock_off, msg};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::Tokens;
use crate::administer::AdminError;
use crate::administer::{Enrolment, TokenSpec};
use crate::clients::fields::FieldErrors;
use crate::limits;

impl Tokens {
    /// Creates a token for a user, or an unassigned one. The enrolment data is shown only this once.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_token(
        &self,
        actor: Actor,
        user: Option<UserId>,
        mut spec: TokenSpec,
    ) -> Result<(Arc<Token>, Enrolment), AdminError> {
        let owner = user.map(|user| self.submitter.read_user(user)).transpose()?;
        self.complete_token(owner.as_deref(), &mut spec);
        let mut errors = FieldErrors::default();
        spec.check(&mut errors);
        let is_blocked = |owner: &Arc<User>| crate::needs_enrolment_allowed(&self.submitter.state(), owner);
        if spec.kind == TokenKind::Registration && owner.as_ref().is_some_and(is_blocked) {
            errors.add("kind", msg::enrolment_blocked(), msg::allow_enrolment_first());
        }
        errors.finish()?;
        let owner = owner.as_ref().map(|owner| &owner.name);
        let (create, enrolment) = self.draft_token(user.unwrap_or(UserId(0)), owner, spec);
        let (id, room) = (create.id, user.and_then(|user| self.make_room(user)));
        let changes = room.into_iter().chain([Change::CreateToken(create)]).collect();
        self.submitter.administer(actor, changes).await?;
        Ok((self.read_token(id)?, enrolment))
    }

    /// Activates a token after its first code was shown.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Invalid`] for `code` if it does not belong to the token.
    pub async fn verify_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
        code: &str,
    ) -> Result<Arc<Token>, AdminError> {
        let found = self.read_token(token)?;
        self.submitter.check_owner(actor, &found)?;
        // For an active token, the answer would let an attacker guess codes without being counted by the lockout.
        match found.standing {
            Standing::Unverified | Standing::Suspended => (),
            Standing::Enabled => {
                let hint = msg::log_in_with_next_code();
                return Err(AdminError::field("token", msg::is_already_verified(), hint));
            }
            Standing::Disabled | Standing::Lost => {
                let hint = msg::enable_token_instead();
                return Err(AdminError::field("token", msg::is_disabled_or_lost(), hint));
            }
        }
        let state = self.submitter.state();
        let sent = state.sent_code(token).map(|sent| &**sent);
        let at = Moment::new(self.submitter.clock.now_ms(), state.policy()).after(sent);
        let secret = match (found.kind.channel(), sent) {
            (Some(_), Some(sent)) => self.submitter.courier.open_verifier(sent)?,
            (_, _) => self.open_secret(&found)?,
        };
        let method = method::of_token(&found);
        let code = Code::read(code.as_bytes());
        let Some(used) = method.find(&found, &secret, &code, at) else {
            let Some(ahead_s) = off_by_s(&found, &secret, &code, at) else {
                return Err(no_code("code", msg::enter_current_code()));
            };
            let problem = msg::phone_clock_is_off(clock_off(ahead_s));
            return Err(AdminError::field("code", problem, msg::set_clock_or_resync()));
        };
        match method.refuse(&found, used, at) {
            None => (),
            Some(_) if found.waits_after_restore() => {
                let hint = msg::wait_after_restore();
                return Err(AdminError::field("code", msg::is_not_valid_yet(), hint));
            }
            Some(_) => {
                let hint = msg::enter_next_code();
                return Err(AdminError::field("code", msg::was_used_before(), hint));
            }
        }
        let change = Change::VerifyToken(VerifyToken { token, expected, used });
        self.change_one_token(actor, token, change).await
    }

    /// Sends a code to the address of a token. Entering it verifies the token.
    ///
    /// # Errors
    /// [`AdminError`]; [`SendLimit`](quorate_core::Refusal::SendLimit) if the day's limit for messages is reached.
    pub async fn send_code(&self, actor: Actor, token: TokenId) -> Result<Arc<Token>, AdminError> {
        self.send_code_for(CodeRequester::Administrator(actor), token).await
    }

    pub(crate) async fn send_code_for(&self, asker: CodeRequester, token: TokenId) -> Result<Arc<Token>, AdminError> {
        let found = self.read_token(token)?;
        let Some(channel) = found.kind.channel() else {
            let hint = msg::codes_are_sent_only_to();
            return Err(AdminError::field("token", msg::generates_own_codes(), hint));
        };
        let draft = self.submitter.courier.draft(&found, channel)?;
        let command = self.queue_code(asker, &found, &draft.new);
        let outcome = self.submitter.submit(&command, limits::ADMINISTRATION_DEADLINE).await?;
        self.submitter.courier.send_if_confirmed(draft, &command, &outcome);
        Ok(found)
    }

    /// The command that queues a new code or push request for a token.
    pub(crate) fn queue_code(&self, asker: CodeRequester, token: &Token, new: &NewCode) -> Command {
        Command::QueueCode(QueueCode {
            request: self.submitter.request(),
            asker,
            token: token.id,
            token_revision: token.revision,
            code: new.id,
            verifier: new.verifier.clone(),
            prefix: new.prefix,
            chosen: false,
            other_phones: None,
            node: self.submitter.node,
        })
    }

    /// Resynchronises a TOTP or HOTP token by two consecutive codes.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Invalid`] for `codes` if they are not found close to each other.
    pub async fn resync_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
        codes: [&str; 2],
    ) -> Result<Arc<Token>, AdminError> {
        let found = self.read_token(token)?;
        self.submitter.check_owner(actor, &found)?;
        let used = self.in_step_by(&found, codes)?;
        let change = Change::ResyncToken(ResyncToken { token, expected, used });
        self.change_one_token(actor, token, change).await
    }

    /// What a token has used up after it has shown these two consecutive codes.
    pub(crate) fn in_step_by(&self, token: &Token, codes: [&str; 2]) -> Result<Used, AdminError> {
        let secret = self.open_secret(token)?;
        let codes = codes.map(str::as_bytes);
        let level = self.submitter.state().level();
        let used = method::in_step_by(token, &secret, codes, self.submitter.clock.now_ms(), level)
            .ok_or_else(|| no_code("codes", msg::enter_two_codes()))?;
        if used.last() <= token.used.last() {
            let hint = msg::wait_for_later_codes();
            return Err(AdminError::field("codes", msg::codes_already_used(), hint));
        }
        Ok(used)
    }

    /// Marks a token as lost; its codes are rejected, because someone else may have it.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn lose_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
    ) -> Result<Arc<Token>, AdminError> {
        let change = Change::LoseToken(LoseToken { token, expected });
        self.change_one_token(actor, token, change).await
    }

    /// Assigns a token to a user, or returns it to stock.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn assign_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
        user: Option<UserId>,
    ) -> Result<Arc<Token>, AdminError> {
        let user = user
            .map(|user| self.submitter.read_user(user).map(|user| user.id))
            .transpose()?;
        let change = Change::AssignToken(AssignToken {
            token,
            expected,
            user: user.unwrap_or(UserId(0)),
        });
        self.change_one_token(actor, token, change).await
    }

    /// Changes a token's name and its period of validity, in ms since 1970.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn change_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
        name: String,
        valid_from_ms: Option<u64>,
        expires_ms: Option<u64>,
    ) -> Result<Arc<Token>, AdminError> {
        let mut errors = FieldErrors::default();
        errors.check_label("name", &name, true);
        errors.finish()?;
        let change = Change::ChangeToken(ChangeToken {
            token,
            expected,
            name: name.into(),
            expires_ms,
            valid_from_ms,
        });
        self.change_one_token(actor, token, change).await
    }

    /// Disables a token. Once this returns, no node accepts its codes.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn disable_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
    ) -> Result<Arc<Token>, AdminError> {
        let change = Change::DisableToken(DisableToken { token, expected });
        self.change_one_token(actor, token, change).await
    }

    /// Enables a disabled or lost token.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn enable_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
    ) -> Result<Arc<Token>, AdminError> {
        let change = Change::EnableToken(EnableToken { token, expected });
        self.change_one_token(actor, token, change).await
    }

    /// Deletes a token.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn delete_token(
        &self,
        actor: Actor,
        token: TokenId,
        expected: Option<Revision>,
    ) -> Result<(), AdminError> {
        self.read_token(token)?;
        let change = Change::DeleteToken(DeleteToken { token, expected });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Finds a token by ID (`t-…`).
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find_token(&self, text: &str) -> Result<Arc<Token>, AdminError> {
        let id = text.parse().map_err(|_| AdminError::NotFound { what: "token" })?;
        self.read_token(id)
    }

    /// Deletes an expired temporary code if the user has no room for another token: the helpdesk deletes nothing else,
    /// and would have to turn away users who often forget their phone.
    pub(crate) fn make_room(&self, user: UserId) -> Option<Change> {
        let state = self.submitter.state();
        let is_full = state.user(user)?.tokens.len() >= quorate_core::limits::TOKENS_PER_USER;
        let is_left_over = |token: &&Arc<Token>| token.is_left_over(state.level(), self.submitter.clock.now_ms());
        let token = state.tokens_of(user).find(is_left_over)?.id;
        is_full.then_some(Change::DeleteToken(DeleteToken { token, expected: None }))
    }

    pub(crate) fn read_token(&self, id: TokenId) -> Result<Arc<Token>, AdminError> {
        let state = self.submitter.state();
        state.token(id).cloned().ok_or(AdminError::NotFound { what: "token" })
    }

    async fn change_one_token(&self, actor: Actor, token: TokenId, change: Change) -> Result<Arc<Token>, AdminError> {
        self.read_token(token)?;
        self.submitter.administer(actor, vec![change]).await?;
        self.read_token(token)
    }

    pub(crate) fn open_secret(&self, token: &Token) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        self.submitter.open(Field::TokenSecret, token.id.0, &token.secret)
    }
}

/// How many seconds the clock of the token is ahead, if it shows this code at another time.
pub(crate) fn off_by_s(token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<i32> {
    let steps = method::steps_ahead(token, secret, code, at)?;
    token.kind.seconds(steps)
}

fn no_code(field: &str, hint: Message) -> AdminError {
    AdminError::field(field, msg::is_incorrect(), hint)
}
