//! Follows the audit and counts it, away from the path of a login: closed segments from the archive, the newest records
//! from the state.

use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use quorate_app::{AuditReader, Replica, jobs};
use quorate_core::audit::Segment;
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_message::{Message, msg};
use quorate_pacing::Backoff;
use tokio::time::{Instant, sleep, timeout};

use crate::examine::{Examiner, verdict};
use crate::limits::{BARRIER, FETCHING, GATHER, RETRY_MAX, SEGMENTS_PER_BATCH, WRITE_EVERY};
use crate::statistics::Statistics;
use crate::store::{Store, Unusable};
use crate::tally::Tally;

/// Keeps the store, and counts into it. One per node.
pub struct Follower {
    pub statistics: Arc<Statistics>,
    pub replica: Arc<dyn Replica>,
    pub reader: AuditReader,
    /// The folder of the store; nothing else may be in it.
    pub dir: PathBuf,
    pub examiner: Examiner,
}

impl Follower {
    /// Runs forever. A store that is unusable is removed and made again from the audit.
    pub async fn run(self) {
        let mut pause = Duration::ZERO;
        loop {
            let Err(error) = self.follow().await;
            let is_damaged = !error.is_passing();
            if is_damaged {
                tracing::warn!(%error, "the statistics are unusable; rebuilding them from the audit log");
                self.statistics.recounts.fetch_add(1, Ordering::Relaxed);
            } else {
                tracing::warn!(%error, "cannot read or write the statistics; retrying");
            }
            jobs::fail(Message::verbatim(&error));
            self.close(is_damaged).await;
            jobs::pause(pause).await;
            pause = Backoff::new(GATHER, RETRY_MAX).after(pause);
        }
    }

    /// Counts until the store fails.
    async fn follow(&self) -> Result<Infallible, Unusable> {
        self.open().await?;
        self.refuse_counts_ahead().await?;
        let existing = self.replica.state().audit().next_seq();
        self.statistics.first_new_seq.fetch_max(existing, Ordering::Relaxed);
        let (begun, first) = (Instant::now(), self.statistics.reached.lock().next_seq);
        let (mut caught_up, mut written) = (false, begun);
        let mut applied = self.replica.applied();
        loop {
            applied.mark_unchanged();
            let step_begun = Instant::now();
            let is_behind = self.step().await?;
            let took = step_begun.elapsed();
            if is_behind {
                // At most half of one processor.
                jobs::pause(took).await;
                continue;
            }
            let records = self.statistics.reached.lock().next_seq - first;
            if !caught_up && records > RECORDS_PER_SEGMENT {
                tracing::info!(
                    records,
                    seconds = begun.elapsed().as_secs_f32(),
                    "the statistics have caught up with the audit log"
                );
            }
            caught_up = true;
            if written.elapsed() >= WRITE_EVERY {
                self.change(Store::write).await?;
                written = Instant::now();
            }
            let _ = jobs::idle(timeout(WRITE_EVERY, applied.changed())).await;
            sleep(GATHER).await;
        }
    }

    async fn open(&self) -> Result<(), Unusable> {
        if self.dir.join("db").exists() {
            verdict((self.examiner)(&self.dir)).await?;
        }
        let dir = self.dir.clone();
        let store = blocking(move || Store::open(&dir)).await?;
        let reached = store.reached();
        *self.statistics.store.write() = Some(store);
        *self.statistics.reached.lock() = reached;
        Ok(())
    }

    /// A store that counts records which the cluster does not have comes from elsewhere. The local state tells only
    /// after it has caught up with the cluster.
    async fn refuse_counts_ahead(&self) -> Result<(), Unusable> {
        while self.replica.barrier(Instant::now() + BARRIER).await.is_err() {
            jobs::fail(msg::job_waits_for_cluster());
            jobs::pause(GATHER).await;
        }
        let counted = self.statistics.reached.lock().next_seq;
        let records = self.replica.state().audit().next_seq();
        match counted > records {
            true => Err(Unusable::Ahead { counted, records }),
            false => Ok(()),
        }
    }

    /// Counts the next records, in one batch. True if there were more.
    async fn step(&self) -> Result<bool, Unusable> {
        if let Some(error) = self.statistics.unreadable.lock().take() {
            return Err(error);
        }
        let counted = self.statistics.reached.lock().next_seq;
        let (next, end) = {
            let state = self.replica.state();
            (
                counted.max(state.audit().checkpoint().first_seq()),
                state.audit().next_seq(),
            )
        };
        let mut tally = Tally::starting_at(next);
        while tally.seqs.end < end.min(next + SEGMENTS_PER_BATCH * RECORDS_PER_SEGMENT)
            && let Some(segment) = self.segment(tally.seqs.end / RECORDS_PER_SEGMENT).await
        {
            let counted = (tally.seqs.end % RECORDS_PER_SEGMENT) as usize;
            let replica = self.replica.clone();
            let count =
                move || Ok(tally.and(segment.records().get(counted..).unwrap_or_default(), || replica.state())?);
            tally = blocking(count).await?;
        }
        let is_behind = tally.seqs.end < end;
        if !tally.seqs.is_empty() {
            self.statistics.observe(&tally);
            let deletion_time_ms = {
                let state = self.replica.state();
                state.deletion_time_ms(state.stamp().ms)
            };
            let add = move |store: &mut Store| {
                store.set_deletion_time(deletion_time_ms);
                store.add(tally)
            };
            self.change(add).await?;
        }
        Ok(is_behind)
    }

    async fn change(
        &self,
        change: impl FnOnce(&mut Store) -> Result<(), Unusable> + Send + 'static,
    ) -> Result<(), Unusable> {
        let statistics = self.statistics.clone();
        blocking(move || {
            if let Some(store) = &mut *statistics.store.write() {
                change(store)?;
                *statistics.reached.lock() = store.reached();
            }
            Ok(())
        })
        .await
    }

    /// None if it was deleted in the meantime, or cannot be read now.
    async fn segment(&self, number: u64) -> Option<Arc<Segment>> {
        match self.reader.segment(number).await {
            Ok(segment) => segment,
            Err(error) => {
                let source = std::error::Error::source(&error).map(ToString::to_string);
                tracing::warn!(%error, source, "cannot read the audit log for the statistics; retrying");
                sleep(FETCHING).await;
                None
            }
        }
    }

    /// Closes the store, and removes its files if they are of no use.
    async fn close(&self, remove: bool) {
        let (statistics, dir) = (self.statistics.clone(), self.dir.clone());
        let closed = blocking(move || {
            statistics.close();
            if remove {
                std::fs::remove_dir_all(dir)?;
            }
            Ok(())
        });
        if let Err(error) = closed.await {
            tracing::warn!(%error, dir = %self.dir.display(), "cannot remove unusable statistics");
        }
    }
}

impl Drop for Follower {
    /// Closing the store writes what is new. Readers may hold on to the statistics until the process ends.
    fn drop(&mut self) {
        self.statistics.close();
    }
}

/// Runs what reads or writes files on a thread that may block.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Unusable> + Send + 'static,
) -> Result<T, Unusable> {
    match tokio::task::spawn_blocking(work).await {
        Ok(result) => result,
        Err(error) if error.is_panic() => Err(Unusable::panicked()),
        // The runtime is shutting down, and this task with it: that says nothing about the store.
        Err(_) => std::future::pending().await,
    }
}
