//! Bulk messages use what codes leave over of a gateway's daily limit.
//!
//! Every message that a gateway with such a limit accepts is counted in the log. Codes and single messages are never
//! held back.
//!
//! Caveat: a message is counted after it was sent, so nodes that send at the same moment can exceed the budget by a few.

use std::sync::Arc;

use quorate_core::command::CountMessage;
use quorate_core::{Command, Gateway, Report, State};

use super::Courier;
use crate::ports::{Delivery, Message};

impl Courier {
    /// Whether a gateway has room for this bulk message, after `ahead` others that are about to be sent.
    pub(crate) fn has_room_for(&self, message: &Message, ahead: usize) -> bool {
        let state = self.deps.state();
        let with_room = self.gateways_with_room(&state, ahead);
        if with_room.len() == state.gateways().count() {
            return true;
        }
        let serves =
            |gateways: &[_]| self.deps.notifier.reach(gateways)(message.domain, message.channel, &message.address);
        // A message that no gateway serves would wait in vain.
        serves(&with_room) || !serves(&Vec::from_iter(state.gateways().cloned()))
    }

    /// Like [`Self::invite`], through the gateways that have room. Ask [`Self::has_room_for`] first.
    pub(crate) async fn send_bulk(self, message: Message) -> Delivery {
        let state = self.deps.state();
        let gateways = match self.has_room_for(&message, 0) {
            true => self.gateways_with_room(&state, 0),
            // Others have taken the room since, but the log already has this message as sent.
            false => state.gateways().cloned().collect(),
        };
        drop(state);
        self.send_patiently(&message, |it| gateways.iter().any(|open| open.id == it.id))
            .await
    }

    pub(super) async fn count(&self, report: Report) {
        let Report::Sent { gateway: Some(gateway) } = report else {
            return;
        };
        if self
            .deps
            .state()
            .gateway(gateway)
            .is_none_or(|it| it.daily_limit.is_none())
        {
            return;
        }
        if let Err(error) = self.deps.submit(&Command::CountMessage(CountMessage { gateway })).await {
            tracing::warn!(%error, %gateway, "a message could not be counted against the gateway's daily limit");
        }
    }

    fn gateways_with_room(&self, state: &State, ahead: usize) -> Vec<Arc<Gateway>> {
        let now_ms = self.deps.now_ms();
        let has_room = |it: &&Arc<Gateway>| state.bulk_room(it, now_ms).is_none_or(|room| room as usize > ahead);
        state.gateways().filter(has_room).cloned().collect()
    }
}
