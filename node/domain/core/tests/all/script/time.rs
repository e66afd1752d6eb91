//! `turn-back [leap=unknown]`: what the leader proposes once the clocks are right again.
//! `jump 60s`: all clocks jump ahead. `run 600s`: like `wait`, but the leader notes the running time.

use quorate_core::{
    Command, Level, NodeId, Stamp, State, advance,
    audit::AuditRecord,
    command::{ClockJump, NoteRunningTime, TurnBackTime},
    limits,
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
    /// Stands for the entries that a leader writes while a script waits, so that waiting is not a jump.
    pub(super) fn keep_log_time_current(&mut self) {
        let has_notes = self.state.level() >= Level::FIFTH && self.state.cluster().is_some();
        while has_notes && self.now_ms.saturating_sub(self.state.stamp().ms) > limits::TIME_JUMP_MS {
            let ms = self.state.stamp().ms + limits::TIME_JUMP_MS;
            advance(&mut self.state, Stamp { ms });
        }
    }

    pub fn jump(&mut self, by_ms: u64) {
        self.now_ms += by_ms;
        advance(&mut self.state, Stamp { ms: self.now_ms });
    }

    pub fn run_for(&mut self, ms: u64) {
        for _ in 0..ms / limits::RUNNING_TIME_STEP_MS {
            self.now_ms += limits::RUNNING_TIME_STEP_MS;
            let running_ms = self.state.running_ms() + limits::RUNNING_TIME_STEP_MS;
            self.apply(&Command::NoteRunningTime(NoteRunningTime { running_ms }));
        }
    }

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
