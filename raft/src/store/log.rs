//! The log adapter: openraft's log on top of a [`Log`].
//!
//! An append returns once the entries are queued and readable, and its callback follows the fsync. So a leader writes
//! to its disk while the followers write to theirs. Truncation and purge wait for the disk themselves, so they run
//! where they may block.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{EntryPayload, LogState, OptionalSend, RaftLogReader};
use parking_lot::Mutex;
use quorate_storage::LogId;
use tokio::sync::{Notify, oneshot};

use crate::batch;
use crate::disk::Disk;
use crate::limits;
use crate::ports::{Log, Waiting};
use crate::types::{
    EngineEntry, EngineLogId, EngineVote, Types, engine_log_id, engine_vote, stored_log_id, stored_vote,
};

/// Figures about the log for other parts of the node.
#[derive(Default)]
pub struct LogGauges {
    /// Bytes appended since the last snapshot was requested.
    pub grown_bytes: AtomicU64,
    /// Entries up to this index could have been purged a whole snapshot ago.
    pub purge_overdue: AtomicU64,
    /// Elections this node has started.
    pub elections: AtomicU64,
    /// When it started the last one.
    pub campaigned: Mutex<Option<tokio::time::Instant>>,
    /// The newest position that this node was told is committed.
    pub committed: Mutex<Option<LogId>>,
    /// Notified after each append.
    pub appended: Notify,
}

/// openraft's view of the durable log.
#[derive(Clone)]
pub struct LogStore {
    log: Arc<dyn Log>,
    waiting: Waiting,
    node_id: u64,
    disk: Arc<Disk>,
    gauges: Arc<LogGauges>,
}

impl LogStore {
    pub fn new(log: Arc<dyn Log>, waiting: Waiting, disk: Arc<Disk>, node_id: u64) -> Self {
        let gauges = LogGauges {
            committed: Mutex::new(log.committed()),
            ..LogGauges::default()
        };
        gauges.grown_bytes.store(log.bytes(), Ordering::Relaxed);
        Self {
            log,
            waiting,
            node_id,
            disk,
            gauges: Arc::new(gauges),
        }
    }

    pub fn gauges(&self) -> Arc<LogGauges> {
        self.gauges.clone()
    }

    /// Runs `work` where it may wait for the disk.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn Log) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let log = self.log.clone();
        self.waiting.run(move || work(&*log)).await
    }

    fn read(&self, start: u64, end: u64, max_bytes: usize) -> io::Result<Vec<EngineEntry>> {
        if start >= end {
            return Ok(Vec::new());
        }
        let mut entries = Vec::new();
        for (id, bytes) in self.log.read(start..end, max_bytes)? {
            let payload = batch::decode_payload(bytes).map_err(io::Error::other)?;
            entries.push(EngineEntry {
                log_id: engine_log_id(id),
                payload,
            });
        }
        Ok(entries)
    }
}

impl RaftLogReader<Types> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<EngineEntry>> {
        let start = match range.start_bound() {
            Bound::Included(start) => *start,
            Bound::Excluded(before) => before + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(last) => last + 1,
            Bound::Excluded(end) => *end,
            Bound::Unbounded => u64::MAX,
        };
        let last = self.log.last().map_or(0, |last| last.index + 1);
        self.read(start, end.min(last), usize::MAX)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<EngineEntry>> {
        self.read(start, end, limits::MAX_APPEND_BYTES)
    }

    async fn read_vote(&mut self) -> io::Result<Option<EngineVote>> {
        Ok(self.log.vote().map(engine_vote))
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        Ok(LogState {
            last_purged_log_id: self.log.purged().map(engine_log_id),
            last_log_id: self.log.last().map(engine_log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &EngineVote) -> io::Result<()> {
        let vote = stored_vote(vote);
        let (sender, saved) = oneshot::channel();
        let write = self.disk.begin_write();
        let done = move |result| {
            drop(write);
            drop(sender.send(result));
        };
        self.log.save_vote(vote, Box::new(done));
        let saved = saved.await.unwrap_or_else(|_| Err(io::Error::other("the log stopped")));
        saved.map_err(write_failed)?;
        if vote.node == self.node_id && !vote.committed {
            self.gauges.elections.fetch_add(1, Ordering::Relaxed);
            *self.gauges.campaigned.lock() = Some(tokio::time::Instant::now());
        }
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<EngineLogId>) -> io::Result<()> {
        let committed = committed.as_ref().map(stored_log_id);
        tracing::trace!(target: "quorate::path", index = committed.map(|at| at.index), "committed");
        *self.gauges.committed.lock() = committed;
        self.log.save_committed(committed).map_err(write_failed)
    }

    async fn read_committed(&mut self) -> io::Result<Option<EngineLogId>> {
        Ok(self.log.committed().map(engine_log_id))
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = EngineEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let purged = self.log.purged().map(|purged| purged.index);
        let mut bytes = 0;
        let mut stored = Vec::new();
        for entry in entries {
            // Purged entries are committed and in a snapshot: they need not be stored again, and cannot be.
            if purged >= Some(entry.log_id.index) {
                continue;
            }
            if let EntryPayload::Normal(batch) = &entry.payload {
                batch.mark_appended();
            }
            let payload = batch::encode_payload(&entry.payload);
            bytes += payload.len() as u64;
            stored.push((stored_log_id(&entry.log_id), payload));
        }
        let Some(index) = stored.last().map(|(id, _)| id.index) else {
            callback.io_completed(Ok(()));
            return Ok(());
        };
        tracing::trace!(target: "quorate::path", index, "appended");
        self.gauges.grown_bytes.fetch_add(bytes, Ordering::Relaxed);
        let write = self.disk.begin_write();
        let done = move |result: io::Result<()>| {
            drop(write);
            tracing::trace!(target: "quorate::path", index, "flushed");
            callback.io_completed(result.map_err(write_failed));
        };
        self.log.append(stored, Box::new(done));
        self.gauges.appended.notify_waiters();
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<EngineLogId>) -> io::Result<()> {
        let first = last.map_or(0, |last| last.index + 1);
        self.blocking(move |log| log.truncate_from(first))
            .await
            .map_err(write_failed)
    }

    async fn purge(&mut self, upto: EngineLogId) -> io::Result<()> {
        let upto = stored_log_id(&upto);
        self.blocking(move |log| log.purge_upto(upto))
            .await
            .map_err(write_failed)
    }
}

fn write_failed(error: io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("cannot write the log: {error}"))
}
