//! The factor that follows the PIN: a login through the client of resets, whose accept advances the reset in the log.

use quorate_core::{ClientId, Fingerprint};

use super::{SessionRefused, Sessions, Ticket};
use crate::ports::random;
use crate::{Challenge, Decision, SignIn, Silence, limits};

/// How the proof of a factor goes on.
pub enum FactorStep {
    Proven,
    Asks(Challenge),
    Rejected,
    /// There is no verdict. The same can be entered again, at any node.
    Unanswered(Silence),
}

impl Sessions {
    /// Has one entry judged. An empty one begins the conversation.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn prove_for_reset(&self, ticket: &Ticket, entry: SignIn<'_>) -> Result<FactorStep, SessionRefused> {
        if entry.typed.len() > limits::TYPED_BYTES {
            return Ok(FactorStep::Rejected);
        }
        let (client, fingerprint) = (ClientId::RESET, Fingerprint(random(&*self.deps.entropy)));
        Ok(match self.decision(&entry, fingerprint, Some(ticket.id)).await? {
            Decision::Accept => FactorStep::Proven,
            Decision::Challenge {
                state, is_secret, asks, ..
            } => FactorStep::Asks(Challenge {
                asks,
                is_secret,
                state,
                client,
            }),
            Decision::Reject(_) => FactorStep::Rejected,
            Decision::Silent(silence) => FactorStep::Unanswered(silence),
        })
    }
}
