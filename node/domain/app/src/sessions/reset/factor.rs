//! The factor that follows the PIN: a login through the client of resets, whose accept advances the reset in the log.

use quorate_core::{ClientId, Fingerprint};

use super::{SessionRefused, Sessions, Ticket};
use crate::{Challenge, Decision, SignIn, Silence, limits};

/// How the proof of a factor continues.
pub enum FactorStep {
    Proven,
    Asks(Challenge),
    Rejected,
    /// There is no verdict. The same can be entered again, at any node.
    Unanswered(Silence),
}

impl Sessions {
    /// Evaluates one entry. An empty one begins the conversation.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn prove_for_reset(&self, ticket: &Ticket, entry: SignIn<'_>) -> Result<FactorStep, SessionRefused> {
        if entry.typed.len() > limits::TYPED_BYTES {
            return Ok(FactorStep::Rejected);
        }
        let fingerprint = Fingerprint(self.deps.random());
        let answer = self.authenticate(&entry, fingerprint, Some(ticket.id)).await?;
        Ok(match answer.decision {
            Decision::Accept(_) => FactorStep::Proven,
            Decision::Challenge {
                state, is_secret, asks, ..
            } => FactorStep::Asks(Challenge {
                asks,
                is_secret,
                state,
                client: ClientId::RESET,
                relies_on_sso: false,
                retries: entry.challenge.map_or(0, |previous| previous.retries),
                prompt: String::new(),
            }),
            Decision::Reject(_) => FactorStep::Rejected,
            Decision::Silent(silence) => FactorStep::Unanswered(silence),
        })
    }
}
