//! What the whole cluster has sent through a gateway in the last 24 hours, and the room that this leaves for bulk email.
//!
//! Messages are counted by the hour, and an hour counts until all of it is a day old.

use crate::{
    limits::{self, DAY_MS, HOUR_MS},
    stored::{
        configured::{Gateway, GatewayId},
        state::{SendCount, State},
    },
    values::digest::digest_16,
};

impl State {
    /// The messages of each hour that still counts, the oldest first. The last is the present hour.
    pub fn messages_by_hour(&self, gateway: GatewayId, now_ms: u64) -> impl Iterator<Item = u32> + '_ {
        let hours = now_ms.saturating_sub(DAY_MS) / HOUR_MS..=now_ms / HOUR_MS;
        hours.map(move |hour| self.memory().sends(count_of(gateway, hour)))
    }

    /// How many more bulk messages the gateway may take now. None if it has no daily limit.
    pub fn bulk_room(&self, gateway: &Gateway, now_ms: u64) -> Option<u32> {
        let budget = gateway.bulk_budget()?;
        Some(
            self.messages_by_hour(gateway.id, now_ms)
                .fold(budget, u32::saturating_sub),
        )
    }

    pub(crate) fn count_message(&mut self, gateway: GatewayId) {
        let hour = self.stamp().ms / HOUR_MS;
        let (count, memory) = (count_of(gateway, hour), self.memory_mut());
        let sent = memory.sends(count).saturating_add(1);
        memory.send_counts.insert(count, sent, (hour + 1) * HOUR_MS + DAY_MS);
    }
}

impl Gateway {
    /// Bulk messages wait while this many messages of any kind count. The rest of the daily limit is kept for codes.
    pub fn bulk_budget(&self) -> Option<u32> {
        let limit = self.daily_limit?;
        Some(limit - limit / limits::CODES_SHARE)
    }
}

fn count_of(gateway: GatewayId, hour: u64) -> SendCount {
    SendCount(digest_16(
        b"sends through gateway",
        &[&gateway.0.to_be_bytes(), &hour.to_be_bytes()],
    ))
}
