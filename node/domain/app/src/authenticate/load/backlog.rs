//! The verdicts that wait for the log, against those that it has lately taken in a second.
//!
//! This queue must not drop anything, because a guess has to be counted. So listeners ask before they start a login.
//! Logins that wait for a hash, a directory or a phone are not in it.

use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::CommitBlocker;
use crate::authenticate::Authenticator;
use crate::limits::{BACKLOG_EXCESS_MIN, BACKLOG_MIN, BACKLOG_TIME};

/// How long the verdict of a new login would wait for the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Backlog {
    /// Less than [`BACKLOG_TIME`], or nothing can be committed, which is an outage and no overload.
    Short,
    /// New logins should wait.
    Full,
    /// Twice that. New logins should be dropped.
    Excessive,
}

pub(in crate::authenticate) struct Verdicts {
    waiting: AtomicUsize,
    committed: Mutex<Committed>,
}

/// The counts of the present and the previous period of [`BACKLOG_TIME`].
struct Committed {
    since: Instant,
    counts: [usize; 2],
}

struct Place<'a>(&'a AtomicUsize);

impl Authenticator {
    /// See [`Backlog`].
    #[must_use]
    pub fn backlog(&self) -> Backlog {
        match self.verdicts.backlog() {
            Backlog::Short => Backlog::Short,
            _ if CommitBlocker::of(&self.deps.replica.commit_status()).is_some() => Backlog::Short,
            backlog => backlog,
        }
    }
}

impl Verdicts {
    pub(in crate::authenticate) fn new() -> Self {
        let (since, counts) = (Instant::now(), [0; 2]);
        Self {
            waiting: AtomicUsize::new(0),
            committed: Mutex::new(Committed { since, counts }),
        }
    }

    /// Counts a verdict as waiting, until the result is dropped.
    pub(in crate::authenticate) fn enter(&self) -> impl Drop {
        self.waiting.fetch_add(1, Ordering::Relaxed);
        Place(&self.waiting)
    }

    pub(in crate::authenticate) fn note_commit(&self) {
        self.committed.lock().counts()[0] += 1;
    }

    fn backlog(&self) -> Backlog {
        let waiting = self.waiting.load(Ordering::Relaxed);
        if waiting < BACKLOG_MIN {
            return Backlog::Short;
        }
        let [present, previous] = *self.committed.lock().counts();
        match waiting / BACKLOG_MIN.max(present).max(previous) {
            0 => Backlog::Short,
            2.. if waiting >= BACKLOG_EXCESS_MIN => Backlog::Excessive,
            _ => Backlog::Full,
        }
    }
}

impl Committed {
    fn counts(&mut self) -> &mut [usize; 2] {
        let now = Instant::now();
        let age = now - self.since;
        if age >= BACKLOG_TIME {
            let previous = if age < 2 * BACKLOG_TIME { self.counts[0] } else { 0 };
            (self.since, self.counts) = (now, [0, previous]);
        }
        &mut self.counts
    }
}

impl Drop for Place<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_backlog_is_measured_against_the_recent_commits() {
        let verdicts = Verdicts::new();
        let backlog_after = |commits: usize| {
            (0..commits).for_each(|_| verdicts.note_commit());
            verdicts.backlog()
        };
        let waiting = Vec::from_iter((0..BACKLOG_EXCESS_MIN).map(|_| verdicts.enter()));
        let growing = [1, BACKLOG_EXCESS_MIN / 2, BACKLOG_EXCESS_MIN / 2].map(backlog_after);
        assert_eq!(growing, [Backlog::Excessive, Backlog::Full, Backlog::Short]);
        tokio::time::advance(BACKLOG_TIME).await;
        assert_eq!(backlog_after(1), Backlog::Short, "an election lowers no limit");
        tokio::time::advance(2 * BACKLOG_TIME).await;
        assert_eq!(backlog_after(0), Backlog::Excessive);
        drop(waiting);
        assert_eq!(verdicts.backlog(), Backlog::Short);
    }
}
