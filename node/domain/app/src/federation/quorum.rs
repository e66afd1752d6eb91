//! What a node remembers about its contact with the quorum.

use std::ops::Range;

use quorate_core::limits::REFRESH_RETRY_MS;
use tokio::time::Instant;

use super::limits;

pub(super) struct QuorumHistory {
    committed: Option<Instant>,
    /// The latest time in which the node could not answer, in ms since 1970.
    outage: Range<u64>,
}

impl QuorumHistory {
    /// A node does not know how long it was down, so it assumes the longest outage that counts.
    pub(super) fn at_start(now_ms: u64) -> Self {
        Self {
            committed: None,
            outage: 0..now_ms,
        }
    }

    pub(super) fn note_commit(&mut self) {
        self.committed = Some(Instant::now());
    }

    pub(super) fn has_just_committed(&self) -> bool {
        self.committed.is_some_and(|at| at.elapsed() < limits::RECENT_COMMIT)
    }

    /// Outages that follow each other closely count as one.
    pub(super) fn note_outage(&mut self, outage: Range<u64>) {
        self.outage = self.first_attempt_ms(outage.start)..outage.end;
    }

    /// When a request could have arrived, if an outage has just kept it waiting.
    pub(super) fn first_attempt_ms(&self, received_ms: u64) -> u64 {
        match received_ms.abs_diff(self.outage.end) <= REFRESH_RETRY_MS {
            true => self
                .outage
                .start
                .clamp(received_ms.saturating_sub(limits::OUTAGE_MS), received_ms),
            false => received_ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_excuses_only_its_own_length_and_only_for_a_minute() {
        let minute = |number: u64| number * 60_000;
        let mut history = QuorumHistory::at_start(minute(100));
        assert_eq!(history.first_attempt_ms(minute(101)), minute(41));
        assert_eq!(history.first_attempt_ms(minute(102)), minute(102));
        history.note_outage(minute(110)..minute(115));
        history.note_outage(minute(116)..minute(120));
        assert_eq!(history.first_attempt_ms(minute(121)), minute(110));
        assert_eq!(history.first_attempt_ms(minute(122)), minute(122));
    }
}
