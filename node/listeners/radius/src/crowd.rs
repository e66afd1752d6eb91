//! How fast a socket is read: logins that have started go first, and new ones do not grow old in the kernel's buffer.
//!
//! A loop that finds more to read, or the log busy, gives way to the logins in progress. The kernel's buffer is then a
//! queue that serves the oldest first, and drops whatever arrives when it is full. If that queue stands, as in CoDel
//! (RFC 8289 §3), the loop empties it. It skips the new logins unchecked, which costs a fiftieth of a login, and handles
//! all other packets.

use quorate_app::Backlog;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use crate::limits::{BACKLOG_POLL, BATCH, BEHIND_AGAIN, BEHIND_AT_FIRST, SKIPPED_AT_ONCE};

/// The state of one socket's loop.
#[derive(Default)]
pub(crate) struct Pace {
    /// When it begins to skip, unless it has caught up by then.
    skips_at: Option<Instant>,
    /// How many more datagrams it skips.
    to_skip: usize,
    /// The new logins in the present batch.
    skipped: usize,
    last_skipped: Option<Instant>,
}

impl Pace {
    pub(crate) fn skips_new_logins(&self) -> bool {
        self.to_skip > 0
    }

    pub(crate) fn note_skipped(&mut self) {
        self.skipped += 1;
    }

    /// Waits until the next batch may be read, after one of so many datagrams.
    pub(crate) async fn after_batch(&mut self, datagrams: usize, backlog: impl Fn() -> Backlog) {
        let is_emptied = datagrams < BATCH;
        if self.skips_new_logins() {
            // In a stranger's flood of other packets, it would only lose the few real logins.
            let is_useless = std::mem::take(&mut self.skipped) < BATCH / 4;
            self.to_skip = if is_emptied || is_useless {
                0
            } else {
                self.to_skip - BATCH
            };
            if self.skips_new_logins() {
                return;
            }
            (self.skips_at, self.last_skipped) = (None, Some(Instant::now()));
        }
        if is_emptied {
            self.skips_at = None;
            if backlog() == Backlog::Short {
                return;
            }
        }
        let is_overloaded = self.last_skipped.is_some_and(|at| at.elapsed() < BEHIND_AT_FIRST);
        let patience = if is_overloaded { BEHIND_AGAIN } else { BEHIND_AT_FIRST };
        let skips_at = *self.skips_at.get_or_insert(Instant::now() + patience);
        yield_now().await;
        while backlog() != Backlog::Short && Instant::now() < skips_at {
            sleep(BACKLOG_POLL).await;
        }
        if Instant::now() >= skips_at {
            self.to_skip = SKIPPED_AT_ONCE / BATCH * BATCH;
        }
    }

    /// Call when a batch has arrived, with the time of asking for it. A socket that had to be waited for was empty.
    pub(crate) fn note_arrival(&mut self, asked: Instant) {
        if asked.elapsed() >= BEHIND_AGAIN {
            (self.skips_at, self.to_skip) = (None, 0);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::time::advance;

    use super::*;

    /// How long full batches are read, at 10 ms each, until the loop skips.
    async fn until_skipping(pace: &mut Pace, backlog: Backlog) -> Duration {
        let began = Instant::now();
        pace.after_batch(BATCH, || backlog).await;
        while !pace.skips_new_logins() {
            advance(Duration::from_millis(10)).await;
            pace.after_batch(BATCH, || backlog).await;
        }
        began.elapsed()
    }

    #[tokio::test(start_paused = true)]
    async fn a_standing_queue_is_skipped_until_it_is_empty_and_sooner_the_next_time() {
        for backlog in [Backlog::Short, Backlog::Full] {
            let mut pace = Pace::default();
            assert_eq!(until_skipping(&mut pace, backlog).await, BEHIND_AT_FIRST);
            pace.after_batch(1, || Backlog::Short).await;
            assert!(!pace.skips_new_logins());
            assert_eq!(until_skipping(&mut pace, backlog).await, BEHIND_AGAIN);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_flood_that_never_ends_is_not_skipped_for_ever() {
        let mut pace = Pace::default();
        until_skipping(&mut pace, Backlog::Short).await;
        for _ in 0..SKIPPED_AT_ONCE / BATCH {
            assert!(pace.skips_new_logins());
            (0..BATCH).for_each(|_| pace.note_skipped());
            pace.after_batch(BATCH, || Backlog::Short).await;
        }
        assert!(!pace.skips_new_logins());
        until_skipping(&mut pace, Backlog::Short).await;
        pace.after_batch(BATCH, || Backlog::Short).await;
        assert!(!pace.skips_new_logins(), "a flood of other packets");
    }

    #[tokio::test(start_paused = true)]
    async fn a_loop_that_catches_up_or_finds_nothing_skips_nothing() {
        let mut pace = Pace::default();
        for datagrams in [BATCH, BATCH, 1].repeat(20) {
            advance(BEHIND_AT_FIRST / 4).await;
            pace.after_batch(datagrams, || Backlog::Short).await;
            assert!(!pace.skips_new_logins());
        }
        until_skipping(&mut pace, Backlog::Full).await;
        let asked = Instant::now();
        advance(BEHIND_AGAIN).await;
        pace.note_arrival(asked);
        assert!(!pace.skips_new_logins());
    }
}
