//! A user's own passkeys. Every role may have them; adding and removing one needs a fresh session.

use std::sync::Arc;

use quorate_core::change::DeleteToken;
use quorate_core::command::{NewPasskey, OwnAction};
use quorate_core::{
    Aaguid, Actor, Change, Client, Fingerprint, Level, PasskeyFacts, Reason, Refusal, State, TokenId, plan,
};
use quorate_message::msg;
use quorate_seal::Field;
use quorate_webauthn::Attestation;

use super::OwnAccount;
use super::factors::{checked, require_fresh};
use crate::Session;
use crate::administer::AdminError;
use crate::administer::LockoutPolicy;
use crate::users::webauthn::{Ceremony, Purpose, attested_model, token_id, wants_attestation};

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
        let (credential, counter) = answer.verify(&ceremony.expected()).map_err(|flaw| {
            tracing::info!(?flaw, user = %session.user.name, "a new passkey was refused");
            AdminError::field("passkey", msg::is_invalid(), msg::use_verifying_device())
        })?;
        let now_ms = self.submitter.clock.now_ms();
        let mut facts = PasskeyFacts {
            is_synced: credential.may_back_up,
            attested: None,
        };
        let is_attested = wants_attestation(&state, session.user.id, &ceremony.relying_party, now_ms);
        if is_attested {
            let anchors = state.attestation_anchors(answer.only_claimed_model().map(Aaguid));
            facts.attested = attested_model(answer, &anchors, now_ms).map_err(|flaw| {
                tracing::info!(?flaw, user = %session.user.name, "the attestation of a new passkey was refused");
                AdminError::field("passkey", msg::has_invalid_attestation(), msg::use_another_key())
            })?;
        }
        // A key that is added again has overwritten its previous credential, which other applications may accept.
        let mut tokens = state.tokens_of(session.user.id);
        if !(is_attested && tokens.any(|token| Ceremony::may_add_again(&state, token))) {
            check_usable_here(&state, session, &facts, now_ms)?;
        }
        let is_stored = state.level() >= Level::FOURTH;
        let token = token_id(&credential.id);
        let plain = minicbor::to_vec(&credential).expect("invariant: writing to memory does not fail");
        let add = NewPasskey {
            token,
            ceremony: Fingerprint(ceremony.challenge),
            expires_ms: ceremony.expires_ms,
            name,
            secret: self.submitter.seal(Field::TokenSecret, token.0, &plain),
            counter,
            relying_party: is_stored.then(|| ceremony.relying_party.as_str().into()),
            facts: is_stored.then_some(facts),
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

/// Refuses a passkey that could not sign in where it is added. As a first factor, it would lock its user out.
fn check_usable_here(state: &State, session: &Session, facts: &PasskeyFacts, now_ms: u64) -> Result<(), AdminError> {
    let at = |client: &Arc<Client>| plan::passkey_policies(state, client, &session.user, now_ms);
    let policies = state.client(session.client).map(at).unwrap_or_default();
    let checked = Vec::from_iter(policies.iter().map(|policy| policy.check_facts(state, Some(facts))));
    let problem = match checked.first() {
        Some(Err(reason)) if checked.iter().all(Result::is_err) => match reason {
            Reason::PasskeySynced => msg::is_synced_passkey(),
            _ => msg::is_not_accepted_model(),
        },
        _ => return Ok(()),
    };
    Err(AdminError::field("passkey", problem, msg::use_another_key()))
}
