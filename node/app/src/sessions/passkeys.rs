//! Beginning passkey ceremonies, and signing in with a passkey.

use std::net::IpAddr;

use quorate_core::login::{PasskeyAnswer, Protocol};
use quorate_core::{ConversationId, Failure, Fingerprint, Token, TokenId, UserId};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Session, SessionRefused, Sessions};
use crate::ports::random;
use crate::webauthn::{Assertion, Ceremony, Credential, PasskeyChallenge, Purpose, token_id, user_handle};
use crate::{AccessRequest, Decision};

impl Sessions {
    /// Begins to add a passkey. None if passkeys cannot be used at this origin.
    #[must_use]
    pub fn begin_passkey(&self, session: &Session, origin: &str) -> Option<PasskeyChallenge> {
        self.begin_ceremony(origin, Purpose::Register(session.user.id))
    }

    /// Begins a sign-in, or a step-up of the `current` session. None if passkeys cannot be used at this origin.
    #[must_use]
    pub fn ask_for_passkey(&self, current: Option<&Session>, origin: &str) -> Option<PasskeyChallenge> {
        self.begin_ceremony(origin, Purpose::LogIn(current.map(|session| session.user.id)))
    }

    /// Ends the ceremony of [`Sessions::ask_for_passkey`]. `browser` names the browser for people.
    ///
    /// # Errors
    /// [`SessionRefused::Ended`] if the login is rejected; the audit says why.
    pub async fn sign_in_by_passkey(
        &self,
        sealed: &[u8],
        assertion: &Assertion,
        source: IpAddr,
        browser: &str,
        current: Option<&Session>,
    ) -> Result<Session, SessionRefused> {
        let client = self.client().await?;
        // The passkey may have been added at another node a moment ago.
        let state = self.confirmed_state().await?;
        let (expected, received_ms) = (current.map(|session| session.user.id), self.now_ms());
        let ceremony = Ceremony::open(&state, &self.deps.keys, sealed, Purpose::LogIn(expected));
        let token = state.token(token_id(&assertion.credential_id));
        let answer = PasskeyAnswer {
            ceremony: ceremony.as_ref().map(|ceremony| ConversationId(ceremony.challenge)),
            signed: match (&ceremony, token) {
                (None, _) => Err(Failure::UnreadableState),
                (Some(ceremony), _) if !ceremony.is_open_at(received_ms) => Err(Failure::ConversationExpired),
                (Some(_), None) => Err(Failure::PasskeyInvalid),
                (Some(ceremony), Some(token)) => self.signed(ceremony, assertion, token, expected),
            },
        };
        let user = expected
            .or(token.map(|token| token.user))
            .and_then(|user| state.user(user));
        let fingerprint = Fingerprint(random(&*self.deps.entropy));
        let access = AccessRequest {
            client,
            user_name: user.map(|user| user.name.to_string()).unwrap_or_default().into_bytes(),
            protocol: Protocol::Absent,
            password: Zeroizing::default(),
            state: None,
            source,
            calling_station_id: Some(source.to_canonical().to_string().into_bytes()),
            nas_identifier: None,
            attributes: Vec::new(),
            fingerprint,
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms,
            browser: None,
        };
        match self.authenticator.judge_passkey(access, answer).await {
            Decision::Accept => self.begin(fingerprint, source, browser, current).await,
            Decision::Reject(_) | Decision::Challenge { .. } => Err(SessionRefused::Ended),
            Decision::Silent(_) => Err(SessionRefused::NoQuorum),
        }
    }

    fn signed(
        &self,
        ceremony: &Ceremony,
        assertion: &Assertion,
        token: &Token,
        expected: Option<UserId>,
    ) -> Result<(TokenId, u32), Failure> {
        let credential =
            Credential::of(&self.deps.keys, token).filter(|_| expected.is_none_or(|user| user == token.user));
        let verified = assertion.verify(
            ceremony,
            &credential.ok_or(Failure::PasskeyInvalid)?,
            &user_handle(token.user),
        );
        verified.map(|counter| (token.id, counter)).map_err(|flaw| {
            tracing::debug!(?flaw, token = %token.id, "the answer of a passkey was refused");
            Failure::PasskeyInvalid
        })
    }

    fn begin_ceremony(&self, origin: &str, purpose: Purpose) -> Option<PasskeyChallenge> {
        let deps = &self.deps;
        Ceremony::begin(
            &deps.replica.state(),
            &deps.keys,
            &*deps.entropy,
            origin,
            purpose,
            self.now_ms(),
        )
    }
}
