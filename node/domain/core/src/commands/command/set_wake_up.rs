//! Stores or forgets how a phone is woken. Issued by the node that has checked the phone's signature, or that a push
//! service has told that the subscription is gone.
//!
//! The subscription is sealed together with the phone's key, so it is rotated, restored and deleted with that. No
//! revision changes, and a question that is open stays open.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        event::{Event, UserEvent},
        records::{Standing, TokenKind},
        state::State,
    },
    values::{
        ids::{Sealed, TokenId},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Replaces the secret of a phone by one with the same key and another subscription, or none.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetWakeUp {
    /// The phone.
    #[n(0)]
    pub token: TokenId,
    /// The secret that it replaces: news of a dead subscription must not remove its successor.
    #[n(1)]
    pub former: Sealed,
    /// The new secret.
    #[n(2)]
    pub secret: Sealed,
}

impl SetWakeUp {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let token = state.token(self.token).ok_or(Refusal::NotFound)?;
        Refusal::NotAllowed.unless(token.kind == TokenKind::Push && token.standing == Standing::Enabled)?;
        require(is_sealed(&self.secret), Field::Seed)?;
        let events = match &token.secret {
            held if *held == self.secret => Vec::new(),
            held if *held == self.former => vec![Event::User(UserEvent::WakeUpSet(token.id, self.secret.clone()))],
            _ => return Err(Refusal::Stale),
        };
        Ok(Decided::done(state.revision(), events))
    }
}
