//! Counts a message against the daily limit of its gateway. Issued by the node that has sent it.
//!
//! Caveat: proposing it again counts the message again, which leaves bulk email a little less room.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        configured::GatewayId,
        event::{Event, MessageEvent},
        state::State,
    },
    values::outcome::Refusal,
};

/// A gateway has accepted a message. Nothing is counted unless it has a daily limit.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CountMessage {
    #[n(0)]
    pub gateway: GatewayId,
}

impl CountMessage {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let gateway = state.gateway(self.gateway).ok_or(Refusal::NotFound)?;
        let counted = gateway
            .daily_limit
            .map(|_| Event::Message(MessageEvent::MessageCounted(gateway.id)));
        Ok(Decided::done(state.revision(), counted.into_iter().collect()))
    }
}
