//! Users add, resynchronise, rename and remove their own tokens. Adding or removing one needs a fresh session. The log
//! enforces all other rules ([`Owner`]).

use quorate_core::command::{ChangeOwn, NewFactor, OwnAction, Owner};
use quorate_core::method::{self, Code, Moment};
use quorate_core::{Channel, CodeRequester, Command, Refusal, State, TokenId, TokenKind, otp};
use quorate_credentials::otpauth;
use quorate_message::msg;
use zeroize::Zeroizing;

use super::OwnAccount;
use crate::Session;
use crate::administer::AdminError;
use crate::administer::tokens::lifecycle::off_by_s;
use crate::administer::tokens::spec::phone_uri;
use crate::administer::{Enrolment, Material, TokenSpec};
use crate::clients::fields::FieldErrors;
use crate::users::address::is_plain_email;

/// What became of the first code of a factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FirstCode {
    /// The factor is in use.
    Right,
    Wrong,
    /// It is the code of a clock that is so many seconds ahead.
    ClockOff(i32),
    /// It has expired, or was guessed at too often.
    Void,
}

impl OwnAccount {
    /// What a session may do to its own user.
    ///
    /// # Errors
    /// [`AdminError::NotAllowed`] if it has ended.
    pub fn as_owner<'a>(&self, state: &'a State, session: &Session) -> Result<Owner<'a>, AdminError> {
        let now_ms = self.submitter.clock.now_ms();
        Ok(Owner::of(state, session.actor, self.submitter.node, now_ms)?)
    }

    /// Begins a factor. Returns its ID, and the codes if it is a sheet of recovery codes.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn add_own_factor(
        &self,
        session: &Session,
        mut spec: TokenSpec,
        replaces: Option<TokenId>,
    ) -> Result<(TokenId, Vec<Zeroizing<String>>), AdminError> {
        require_fresh(session)?;
        self.tokens.complete_token(Some(&session.user), &mut spec);
        let mut errors = FieldErrors::default();
        spec.check(&mut errors);
        if let (Some(Channel::Email), Material::Address(typed)) = (spec.kind.channel(), &spec.material) {
            errors.require(is_plain_email(typed), "address", msg::has_invalid_characters(), None);
        }
        errors.finish()?;
        let (new, enrolment) = self.tokens.draft_token(session.user.id, Some(&session.user.name), spec);
        let add = OwnAction::Add(NewFactor {
            token: new.id,
            name: new.name,
            kind: new.kind,
            secret: new.secret,
            hint: new.hint,
            replaces,
        });
        self.change_own(session, add).await?;
        Ok((new.id, enrolment.codes))
    }

    /// Stops the token that this awaited one is to replace, and ends the user's other sessions.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn disown_replaced(&self, session: &Session, new: TokenId) -> Result<(), AdminError> {
        self.change_own(session, OwnAction::DisownReplaced(new)).await
    }

    /// What a phone needs of an awaited token. Only the session that began it gets this, and only until it is in use.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn own_enrolment(&self, session: &Session, id: TokenId) -> Result<Enrolment, AdminError> {
        let state = self.submitter.state();
        let owner = self.as_owner(&state, session)?;
        let token = owner.awaited(id)?;
        let secret = self.tokens.open_secret(token)?;
        // Some apps overwrite an account of the same name, and the old token has to work until this one does.
        let has_another = owner.tokens().any(|other| other.id != id && other.kind.is_device());
        let account = otpauth::account(&session.user.name.to_string(), has_another.then_some(("", id)));
        Ok(Enrolment {
            otpauth_uri: otpauth::uri(Some(&state.issuer()), &account, token.kind, 0, &secret),
            seed_base32: token.kind.is_device().then(|| otp::base32(&secret)),
            phone_uri: (token.kind == TokenKind::Push).then(|| phone_uri(id, &secret)),
            ..Enrolment::default()
        })
    }

    /// An awaited address in full, so that its user can find a typing error.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn own_address(&self, session: &Session, id: TokenId) -> Result<String, AdminError> {
        let state = self.submitter.state();
        let token = self.as_owner(&state, session)?.awaited(id)?;
        token.kind.channel().ok_or(AdminError::NotFound { what: "address" })?;
        Ok(String::from_utf8_lossy(&self.tokens.open_secret(token)?).into_owned())
    }

    /// Sends a code to an awaited address.
    ///
    /// # Errors
    /// [`AdminError`]; [`Refusal::SendLimit`] if a limit of the day is reached.
    pub async fn send_own_code(&self, session: &Session, token: TokenId) -> Result<(), AdminError> {
        self.as_owner(&self.submitter.state(), session)?.awaited(token)?;
        self.tokens
            .send_code_for(CodeRequester::Owner(session.actor), token)
            .await?;
        Ok(())
    }

    /// Verifies the first code of an awaited token. For a sent code, the log counts the attempt before the reply.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn confirm_own_factor(
        &self,
        session: &Session,
        id: TokenId,
        code: &str,
    ) -> Result<FirstCode, AdminError> {
        let state = self.submitter.state();
        let token = self.as_owner(&state, session)?.awaited(id)?;
        let sent = state.sent_code(id).map(|sent| &**sent);
        let at = Moment::new(self.submitter.clock.now_ms(), state.policy()).after(sent);
        let secret = match sent {
            Some(sent) => self.submitter.courier.open_verifier(sent)?,
            None if token.kind.is_on_request() => return Ok(FirstCode::Void),
            None => self.tokens.open_secret(token)?,
        };
        let code = Code::read(code.as_bytes());
        let used = method::of_token(token).find(token, &secret, &code, at);
        // Whoever has just been shown the key has nothing to guess.
        if used.is_none() && sent.is_none() {
            return Ok(off_by_s(token, &secret, &code, at).map_or(FirstCode::Wrong, FirstCode::ClockOff));
        }
        match self.change_own(session, OwnAction::Confirm(id, used)).await {
            Ok(()) => Ok(used.map_or(FirstCode::Wrong, |_| FirstCode::Right)),
            Err(AdminError::Refused(Refusal::TooOld | Refusal::NoTriesLeft)) => Ok(FirstCode::Void),
            Err(error) => Err(error),
        }
    }

    /// Sets the clock or counter of a token by two consecutive codes.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Invalid`] if the codes do not fit.
    pub async fn resync_own_factor(&self, session: &Session, id: TokenId, codes: [&str; 2]) -> Result<(), AdminError> {
        let used = self
            .tokens
            .in_step_by(self.as_owner(&self.submitter.state(), session)?.token(id)?, codes)?;
        self.change_own(session, OwnAction::Resync(id, used)).await
    }

    /// # Errors
    /// [`AdminError`].
    pub async fn rename_own_factor(&self, session: &Session, token: TokenId, name: &str) -> Result<(), AdminError> {
        self.change_own(session, OwnAction::Rename(token, checked(name)?)).await
    }

    /// Also ends the sessions that were begun with it.
    ///
    /// # Errors
    /// [`AdminError::InUse`] if the user depends on it, or another [`AdminError`].
    pub async fn remove_own_factor(&self, session: &Session, token: TokenId) -> Result<(), AdminError> {
        require_fresh(session)?;
        self.change_own(session, OwnAction::Remove(token)).await
    }

    pub(super) async fn change_own(&self, session: &Session, change: OwnAction) -> Result<(), AdminError> {
        let command = Command::ChangeOwn(ChangeOwn {
            request: self.submitter.request(),
            actor: session.actor,
            node: self.submitter.node,
            change,
        });
        self.submitter.execute(&command).await
    }
}

pub(super) fn require_fresh(session: &Session) -> Result<(), AdminError> {
    session.is_fresh.then_some(()).ok_or(AdminError::NotAllowed)
}

pub(super) fn checked(name: &str) -> Result<Box<str>, AdminError> {
    let mut errors = FieldErrors::default();
    errors.check_label("name", name, false);
    errors.finish()?;
    Ok(name.into())
}
