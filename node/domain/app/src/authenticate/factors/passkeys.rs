//! Logins with a passkey: alone, or as the answer to a challenge. The signature is checked here, all else in the core.

use quorate_core::login::{self, Conversation, PasskeyAnswer};
use quorate_core::{ClientId, ConversationId, Failure, State, Token, TokenId, UserId};
use quorate_seal::StateBinding;
use quorate_webauthn::Assertion;

use crate::authenticate::{AccessRequest, Authenticator, state_text};
use crate::users::webauthn::{Ceremony, Purpose, credential_of, token_id, user_handle};

/// The end of a ceremony, as it comes back from a browser.
pub struct PasskeyProof {
    /// [`crate::PasskeyChallenge::sealed`].
    pub sealed: Vec<u8>,
    pub assertion: Assertion,
}

impl PasskeyProof {
    /// The token that claims to have signed.
    #[must_use]
    pub fn token(&self) -> TokenId {
        token_id(&self.assertion.credential_id)
    }
}

impl Authenticator {
    /// The conversation in the state of a challenge.
    pub(crate) fn conversation(&self, client: ClientId, sealed: &[u8]) -> Option<Conversation> {
        let opened = self
            .deps
            .keys
            .open_state(&self.binding(client)?, &state_text::read(sealed));
        Conversation::from_bytes(&opened.ok()?).ok()
    }

    /// The reverse of [`Self::conversation`].
    pub(crate) fn seal_conversation(&self, client: ClientId, conversation: &Conversation) -> Option<Vec<u8>> {
        let (binding, bytes) = (self.binding(client)?, conversation.to_bytes());
        self.deps.keys.seal_state(self.deps.random(), &binding, &bytes).ok()
    }

    fn binding(&self, client: ClientId) -> Option<StateBinding<'static>> {
        Some(StateBinding {
            cluster: self.deps.state().cluster()?.id,
            client: client.0,
            user_name: b"",
        })
    }

    /// What a passkey is asked for: to answer the challenge with this state, or else to log in alone.
    pub(crate) fn purpose(&self, client: ClientId, state: Option<&[u8]>, expected: Option<UserId>) -> Option<Purpose> {
        let Some(sealed) = state else {
            return Some(Purpose::LogIn(expected));
        };
        let conversation = self.conversation(client, sealed)?;
        Some(Purpose::Answer(conversation.passkey_owner()?, conversation.id()))
    }

    /// Verifies the answer of a passkey, makes it the request's credential, and returns the name of its user. This
    /// node's state must be up to date: the passkey may have been added a moment ago.
    pub(crate) fn present_passkey(
        &self,
        access: &mut AccessRequest,
        proof: &PasskeyProof,
        expected: Option<UserId>,
    ) -> Option<String> {
        let (state, client) = (self.deps.state(), access.client.id);
        let purpose = self.purpose(client, access.state.as_deref(), expected);
        let answer = self.verify_passkey(&state, client, purpose, proof, access.received_ms);
        let token = state.token(proof.token());
        let user = purpose.and_then(Purpose::user).or(token.map(|token| token.user));
        let name = user.and_then(|user| Some(state.user(user)?.name.to_string()));
        if access.user_name.is_empty() {
            access.user_name = name.clone().unwrap_or_default().into_bytes();
        }
        let signature = proof.assertion.signature.as_slice().into();
        access.credential = login::Credential::Passkey { answer, signature };
        access.browser.take_if(|_| access.state.is_none());
        name
    }

    /// Checks the ceremony and the signature of a passkey's answer. Nothing is recorded or used up.
    pub(crate) fn verify_passkey(
        &self,
        state: &State,
        client: ClientId,
        purpose: Option<Purpose>,
        proof: &PasskeyProof,
        now_ms: u64,
    ) -> PasskeyAnswer {
        let ceremony =
            purpose.and_then(|purpose| Ceremony::open(state, &self.deps.keys, client, &proof.sealed, purpose));
        let signed = match (&ceremony, state.token(proof.token())) {
            (None, _) => Err(Failure::UnreadableState),
            (Some(ceremony), _) if !ceremony.is_open_at(now_ms) => Err(Failure::ConversationExpired),
            (Some(_), None) => Err(Failure::PasskeyInvalid),
            (Some(ceremony), Some(token)) => self.signed(ceremony, &proof.assertion, token),
        };
        PasskeyAnswer {
            ceremony: ceremony.as_ref().map(|ceremony| ConversationId(ceremony.challenge)),
            signed: signed.map(|(token, counter, _)| (token, counter)),
            is_synced: signed.ok().map(|(.., is_synced)| is_synced),
        }
    }

    /// Returns the token, its signature counter, and whether it can be synced, now or when it was registered.
    fn signed(
        &self,
        ceremony: &Ceremony,
        assertion: &Assertion,
        token: &Token,
    ) -> Result<(TokenId, u32, bool), Failure> {
        let is_expected = ceremony.purpose.user().is_none_or(|user| user == token.user);
        let credential = credential_of(&self.deps.keys, token).filter(|_| is_expected);
        let credential = credential.ok_or(Failure::PasskeyInvalid)?;
        let verified = assertion.verify(&ceremony.expected(), &credential, &user_handle(token.user));
        let is_synced = credential.may_back_up || assertion.may_back_up();
        verified.map(|counter| (token.id, counter, is_synced)).map_err(|flaw| {
            tracing::debug!(?flaw, token = %token.id, "the answer of a passkey was refused");
            Failure::PasskeyInvalid
        })
    }
}
