//! Asking for a code again, without the factors before it and without a new message.

use quorate_core::limits;
use quorate_core::login::{ChallengeKind, CodeAsked};

use super::{Challenge, Sessions};

impl Sessions {
    /// The challenge that follows one whose code was rejected; none if the sign-in has to start again.
    pub async fn retry(&self, rejected: &Challenge) -> Option<Challenge> {
        let asks = match &rejected.asks {
            _ if rejected.retries >= limits::CODE_RETRIES => return None,
            // A push request, a link and a QR code have ended with the conversation. A sent code stays valid.
            ChallengeKind::Code(asked) => ChallengeKind::Code(CodeAsked {
                sent_to: asked.sent_to.clone().filter(|_| asked.link.is_none()),
                number: None,
                link: None,
                qr: None,
                ..asked.clone()
            }),
            asks @ (ChallengeKind::RegistrationCode | ChallengeKind::Portal(_)) => asks.clone(),
            _ => return None,
        };
        // This node may not have applied the verdict yet.
        let state = self.state_for(rejected.client).await.ok()?;
        let successor = self.conversation(rejected)?.successor(&state, self.now_ms())?;
        Some(Challenge {
            asks,
            state: self.authenticator.seal_conversation(rejected.client, &successor)?,
            retries: rejected.retries + 1,
            prompt: String::new(),
            ..*rejected
        })
    }
}
