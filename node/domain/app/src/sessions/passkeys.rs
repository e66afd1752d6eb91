//! Beginning passkey ceremonies, and checking their signatures. There is no ceremony at an origin where the client's
//! passkeys cannot be used.

use quorate_core::ClientId;

use super::{Challenge, Session, SessionRefused, Sessions};
use crate::PasskeyProof;
use crate::users::webauthn::{Ceremony, PasskeyChallenge, Purpose};

impl Sessions {
    /// Begins to add a passkey.
    #[must_use]
    pub fn begin_passkey(&self, session: &Session, origin: &str) -> Option<PasskeyChallenge> {
        self.begin_ceremony(session.client, origin, Purpose::adding(session))
    }

    /// Begins the answer to a challenge; without one, a sign-in or a step-up of the `current` session.
    #[must_use]
    pub fn ask_for_passkey(
        &self,
        client: ClientId,
        challenge: Option<&Challenge>,
        current: Option<&Session>,
        origin: &str,
    ) -> Option<PasskeyChallenge> {
        let state = challenge.map(|asked| &asked.state[..]);
        let expected = current.map(|session| session.user.id);
        self.begin_ceremony(client, origin, self.authenticator.purpose(client, state, expected)?)
    }

    /// Whether a registered passkey has signed an open ceremony for a sign-in, or for a step-up of the `current`
    /// session. Nothing is recorded or used up.
    ///
    /// # Errors
    /// [`SessionRefused::NoQuorum`].
    pub async fn is_signed(
        &self,
        client: ClientId,
        current: Option<&Session>,
        proof: &PasskeyProof,
    ) -> Result<bool, SessionRefused> {
        // The passkey may have been added at another node a moment ago.
        let state = self.state_for(client).await?;
        let purpose = Some(Purpose::LogIn(current.map(|session| session.user.id)));
        let answer = self
            .authenticator
            .verify_passkey(&state, client, purpose, proof, self.now_ms());
        Ok(answer.signed.is_ok())
    }

    fn begin_ceremony(&self, client: ClientId, origin: &str, purpose: Purpose) -> Option<PasskeyChallenge> {
        Ceremony::begin(&self.deps.state(), &self.deps, client, origin, purpose, self.now_ms())
    }
}
