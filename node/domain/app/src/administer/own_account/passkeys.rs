//! A user's own passkeys. Every role may have them; adding and removing one needs a fresh session.

use quorate_core::change::DeleteToken;
use quorate_core::command::{NewPasskey, OwnAction};
use quorate_core::{Actor, Change, Fingerprint, Refusal, TokenId};
use quorate_message::msg;
use quorate_seal::Field;

use super::OwnAccount;
use super::factors::{checked, require_fresh};
use crate::Session;
use crate::administer::{AdminError, LockoutPolicy};
use crate::webauthn::{Attestation, Ceremony, Purpose, token_id};

impl OwnAccount {
    /// Ends the ceremony of [`crate::Sessions::begin_passkey`], and stores the passkey.
    ///
    /// # Errors
    /// [`AdminError`]. What is wrong with the answer is an error of the field `passkey`.
    pub async fn add_passkey(
        &self,
        session: &Session,
        name: &str,
        sealed: &[u8],
        answer: &Attestation,
    ) -> Result<TokenId, AdminError> {
        require_fresh(session)?;
        let name = checked(name)?;
        let too_late = || AdminError::field("passkey", msg::was_confirmed_too_late(), msg::try_again());
        let (state, purpose) = (self.submitter.state(), Purpose::adding(session));
        let ceremony = Ceremony::open(&state, &self.submitter.keys, session.client, sealed, purpose);
        let ceremony = ceremony.ok_or_else(too_late)?;
        let (credential, counter) = answer.verify(&ceremony).map_err(|flaw| {
            tracing::info!(?flaw, user = %session.user.name, "a new passkey was refused");
            AdminError::field("passkey", msg::is_invalid(), msg::use_verifying_device())
        })?;
        let token = token_id(&credential.id);
        let plain = minicbor::to_vec(&credential).expect("invariant: writing to memory does not fail");
        let add = NewPasskey {
            token,
            ceremony: Fingerprint(ceremony.challenge),
            expires_ms: ceremony.expires_ms,
            name,
            secret: self.submitter.seal(Field::TokenSecret, token.0, &plain),
            counter,
            relying_party: (state.level() >= quorate_core::Level::FOURTH)
                .then(|| ceremony.relying_party.as_str().into()),
        };
        match self.change_own(session, OwnAction::AddPasskey(add)).await {
            Err(AdminError::Refused(Refusal::TooOld)) => Err(too_late()),
            Err(AdminError::Conflict | AdminError::Refused(Refusal::IdTaken)) => {
                Err(AdminError::field("passkey", msg::was_already_added(), None))
            }
            done => done.map(|()| token),
        }
    }

    /// Also ends the sessions that were begun with it.
    ///
    /// # Errors
    /// [`AdminError::WouldLockOut`] if it is the user's last way in, or another [`AdminError`].
    pub async fn remove_passkey(&self, session: &Session, token: TokenId) -> Result<(), AdminError> {
        require_fresh(session)?;
        if !session.user.tokens.contains(&token) {
            return Err(AdminError::NotFound { what: "token" });
        }
        // Only a preview, so it need not be the owner's, whose role may not delete tokens.
        let delete = Change::DeleteToken(DeleteToken { token, expected: None });
        let careful = self.submitter.with_lockout_policy(LockoutPolicy::Refuse);
        careful.check_lockouts(Actor::Root { uid: 0 }, &[delete]).await?;
        self.remove_own_factor(session, token).await
    }
}
