//! Turns the log's time back after the clocks of most nodes had been ahead. Issued by the leader, while a majority
//! of the voters agrees on an earlier time.
//!
//! The new time is that of the log entry: the leader writes it, and consensus keeps it close to what the majority's
//! clocks show.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        state::{ClockJump, State},
    },
    values::ids::{NodeId, Stamp},
};

/// The log's time is ahead of the true time.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct TurnBackTime {
    /// The node that proposes it.
    #[n(0)]
    pub node: NodeId,
    /// The time that is wrong, in ms since 1970. If the log has another one by now, nothing happens.
    #[n(1)]
    pub from_ms: u64,
    /// Where the audit shows how the time jumped ahead, if it still does.
    #[n(2)]
    pub leap: Option<ClockJump>,
}

impl TurnBackTime {
    pub(crate) fn decide(&self, state: &State, stamp: Stamp) -> Decided {
        let (from_ms, to_ms) = (state.stamp().ms, stamp.ms);
        let turned = Event::Cluster(ClusterEvent::TimeTurnedBack {
            node: self.node,
            from_ms,
            to_ms,
            leap: self
                .leap
                .filter(|leap| leap.before_ms <= to_ms && leap.after_ms > to_ms),
        });
        let events = (from_ms == self.from_ms && to_ms < from_ms).then_some(turned);
        Decided::done(state.revision(), events.into_iter().collect())
    }
}
