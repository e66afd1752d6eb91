//! Beginning passkey ceremonies. There is none at an origin where the client's passkeys cannot be used.

use quorate_core::ClientId;

use super::{Challenge, Session, Sessions};
use crate::webauthn::{Ceremony, PasskeyChallenge, Purpose};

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
        let (state, expected) = (
            challenge.map(|asked| &asked.state[..]),
            current.map(|session| session.user.id),
        );
        self.begin_ceremony(client, origin, self.authenticator.purpose(client, state, expected)?)
    }

    fn begin_ceremony(&self, client: ClientId, origin: &str, purpose: Purpose) -> Option<PasskeyChallenge> {
        let (deps, state) = (&self.deps, self.deps.replica.state());
        Ceremony::begin(
            &state,
            &deps.keys,
            &*deps.entropy,
            client,
            origin,
            purpose,
            self.now_ms(),
        )
    }
}
