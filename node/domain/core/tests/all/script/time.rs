//! `turn-back [leap=unknown]`: what the leader proposes once the clocks are right again.

use quorate_core::{
    Command, NodeId, State,
    audit::AuditRecord,
    command::{ClockJump, TurnBackTime},
};

use super::{World, words::Words};

/// Turns the time of this state back, as soon as an entry has an earlier time.
pub fn turn_back(state: &State, leap: Option<ClockJump>) -> Command {
    Command::TurnBackTime(TurnBackTime {
        node: NodeId(1),
        from_ms: state.stamp().ms,
        leap,
    })
}

/// Where the audit jumps beyond this time, as long as all of it is in memory.
pub fn leap(state: &State, now_ms: u64) -> Option<ClockJump> {
    let begins = state.audit().turns().next_back().unwrap_or(0);
    let records = state.audit().open_records().filter(|(seq, _)| *seq >= begins);
    let times: Vec<u64> = records
        .map(|(_, bytes)| AuditRecord::from_bytes(bytes).unwrap().at_ms)
        .collect();
    let after = times.iter().position(|at_ms| *at_ms > now_ms)?;
    Some(ClockJump {
        before_ms: after.checked_sub(1).map_or(0, |before| times[before]),
        after_ms: times[after],
    })
}

impl World {
    pub fn turn_back(&mut self, words: &Words) {
        let leap = match words.key("leap") {
            Some(_) => None,
            None => leap(&self.state, self.now_ms),
        };
        self.apply_and_say(&turn_back(&self.state, leap));
    }

    /// How far the log's time is ahead.
    pub fn show_time(&self) -> String {
        let ahead_ms = self.state.stamp().ms as i64 - self.now_ms as i64;
        format!("{} s ahead", ahead_ms / 1_000)
    }
}
