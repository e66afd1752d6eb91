//! Holds a turn at a gateway that takes only so many messages at a time. Issued by a node before it sends a message,
//! and again when it is done.
//!
//! The log is the only place that sees the messages of all nodes, so this is where they are limited. A turn ends by
//! itself: a node that dies gives nothing back, and the others need not know whether it is dead or cut off.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        configured::GatewayId,
        event::{Event, MessageEvent},
        state::State,
    },
    values::{ids::NodeId, outcome::Refusal},
};

/// One message may be on its way through a gateway, or no longer is. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct HoldTurn {
    #[n(0)]
    pub gateway: GatewayId,
    /// Random: the turn's ID.
    #[n(1)]
    pub turn: u64,
    /// The node that sends the message.
    #[n(2)]
    pub node: NodeId,
    /// How long the turn lasts from now, in ms, unless it is given back earlier; 0 gives it back.
    #[n(3)]
    pub lasts_ms: u64,
}

impl HoldTurn {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let (gateway, turn) = (self.gateway, self.turn);
        let is_held = state.memory().turns.find(&(gateway, turn)).is_some();
        let event = match self.lasts_ms {
            0 => is_held.then_some(Event::Message(MessageEvent::TurnEnded { gateway, turn })),
            _ if is_held => None,
            lasts_ms => match state.gateway(gateway).ok_or(Refusal::NotFound)?.at_once {
                None => None,
                Some(at_once) if state.memory().turns_at(gateway, now_ms) >= at_once.into() => {
                    return Err(Refusal::LimitReached);
                }
                Some(_) => Some(Event::Message(MessageEvent::TurnTaken {
                    gateway,
                    turn,
                    node: self.node,
                    until_ms: now_ms.saturating_add(lasts_ms.min(limits::TURN_MS_MAX)),
                })),
            },
        };
        Ok(Decided::done(state.revision(), event.into_iter().collect()))
    }
}
