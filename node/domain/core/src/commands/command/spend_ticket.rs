//! Uses up something that a node has handed out without storing it: the puzzle of a CAPTCHA, or a link to a portal.
//! Issued by the node that got it back and found it genuine.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        event::{Event, LoginEvent},
        state::State,
    },
    values::{ids::Fingerprint, outcome::Refusal},
};

/// Uses up a ticket, in the whole cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SpendTicket {
    /// What tells it from all others.
    #[n(0)]
    pub ticket: Fingerprint,
    /// Random, so that a repeated proposal is told from a second use.
    #[n(1)]
    pub request: u64,
    /// The end that the ticket itself names, in ms since 1970.
    #[n(2)]
    pub expires_ms: u64,
}

impl SpendTicket {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        Refusal::Expired.unless(self.expires_ms > now_ms)?;
        state.admit_ticket(self)?;
        let spent = Event::Login(LoginEvent::TicketSpent(*self));
        Ok(Decided::done(state.revision(), vec![spent]))
    }
}
