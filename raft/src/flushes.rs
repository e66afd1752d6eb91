//! How long the disk takes for one flush.
//!
//! A write may first wait for the flush before it. That time is a queue, which grows with the load, so it is left out.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

use crate::limits;

/// A flush that takes longer is overdue.
pub const STALL: Duration = Duration::from_millis(limits::DISK_STALL_MS);

/// The last flushes.
#[derive(Default)]
pub struct Flushes {
    /// The longest flush of each short period, with the start of that period; the newest first. Writes that share a
    /// flush end together, and all but the first seem to take no time.
    recent: VecDeque<(Instant, Duration)>,
    ended: Option<Instant>,
    /// When an overdue flush ended, until a write that began after that has been in time.
    overdue_until: Option<Instant>,
}

impl Flushes {
    /// Records that a write has just become durable.
    pub fn note(&mut self, begun: Instant) {
        let (took, now) = (self.running_for(begun), Instant::now());
        self.ended = Some(now);
        if took > STALL {
            self.overdue_until = Some(now);
        } else if Some(begun) >= self.overdue_until {
            self.overdue_until = None;
        }
        match self.recent.front_mut() {
            Some((since, longest)) if now < *since + Duration::from_millis(limits::FLUSH_PERIOD_MS) => {
                *longest = took.max(*longest);
            }
            _ => self.recent.push_front((now, took)),
        }
        self.recent.truncate(limits::RECENT_FLUSHES);
    }

    /// How long the disk has been working on the oldest write that waits.
    pub fn running_for(&self, begun: Instant) -> Duration {
        self.ended.map_or(begun, |ended| ended.max(begun)).elapsed()
    }

    /// The median; zero before the first flush.
    pub fn typical(&self) -> Duration {
        let mut times = Vec::from_iter(self.recent.iter().map(|(_, took)| *took));
        times.sort_unstable();
        times.get(times.len() / 2).copied().unwrap_or_default()
    }

    /// The longer of the last two.
    pub fn longest(&self) -> Duration {
        let last_two = self.recent.iter().take(2);
        last_two.map(|(_, took)| *took).max().unwrap_or_default()
    }

    /// Whether a flush was overdue, and none has shown yet that the disk has recovered.
    pub fn was_overdue(&self) -> bool {
        self.overdue_until.is_some()
    }

    /// Whether the disk counts as slow, and nothing has been written for a while that could show otherwise.
    pub fn need_a_check(&self) -> bool {
        let is_idle = |ended: Instant| ended.elapsed() >= Duration::from_millis(limits::FLUSH_CHECK_MS);
        let is_slow = || self.typical().max(self.longest()) >= limits::SLOW_FLUSH;
        self.was_overdue() || (self.ended.is_some_and(is_idle) && is_slow())
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn neither_the_queue_nor_a_shared_flush_changes_the_result() {
        let (mut flushes, flush) = (Flushes::default(), Duration::from_millis(200));
        let begun = Instant::now();
        for _ in 0..10 {
            advance(flush).await;
            (0..50).for_each(|_| flushes.note(begun));
            assert_eq!(flushes.typical(), flush);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_idle_disk_is_checked_only_until_it_is_fast_again() {
        let mut flushes = Flushes::default();
        let mut needs_a_check_after = async |ms| {
            let begun = Instant::now();
            advance(Duration::from_millis(ms)).await;
            flushes.note(begun);
            assert!(!flushes.need_a_check());
            advance(Duration::from_millis(limits::FLUSH_CHECK_MS)).await;
            flushes.need_a_check()
        };
        for (ms, is_needed) in [(1, false), (900, true), (1, true), (1, false)] {
            assert_eq!(needs_a_check_after(ms).await, is_needed, "{ms}");
        }
    }
}
