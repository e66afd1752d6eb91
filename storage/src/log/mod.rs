//! The durable log and vote: what this node has promised the cluster.
//!
//! It is a sequence of [`record`]s in [`chunk`]s. The [`writer`] makes them, a thread writes them ([`flush`]), and
//! [`contents`] is what they come to. What makes a node *trustworthy* after a crash:
//!
//! - lengths have a checksum, so that damage never looks like the end of the log;
//! - [`watermark`] and [`keeper`]: a statement, outside the log, of how far it reached;
//! - [`scan`]: a read-only check of everything before a file is touched. It distinguishes a torn last write (cut it
//!   off) from damage (leave every file as it is; the node keeps its id, does not vote and is healed by its peers);
//! - what a crash left in the page cache is synced *before* it is served; otherwise a restarted node would confirm
//!   entries that a power cut can still take.
//!
//! The commit path of an append is: encode under the lock, one write and one fdatasync on the flush thread, the
//! callback. It waits for nothing else.
//!
//! Caveat: a failed write or fsync is final; the log then refuses every change until it is opened again.

mod chunk;
mod contents;
mod flush;
mod keeper;
mod open;
mod record;
mod scan;
#[cfg(test)]
mod tests;
mod watermark;
mod writer;

use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::RwLock;

use self::contents::{Contents, Entry};
use self::flush::{Failure, Files, Flusher};
use self::keeper::Keeper;
use self::record::Record;
use self::writer::Writer;
use crate::{LogId, Vote, limits};

pub use self::open::LogOpenError;

/// Receives the time from [`DurableLog::append`] (or [`DurableLog::save_vote`]) until the data is durable, once for
/// each. Runs on the flush thread, so it must be quick.
pub type FsyncObserver = Arc<dyn Fn(Duration) + Send + Sync>;

/// Called exactly once: with `Ok` after the entries are on disk, or with the reason why they are not. Runs on the flush
/// thread, so it must be quick and must not call the log.
pub type Done = Box<dyn FnOnce(io::Result<()>) + Send>;

/// Options for opening a log.
#[derive(Clone)]
pub struct LogOptions {
    /// Called after every flush of the commit path.
    pub on_fsync: FsyncObserver,
    /// Size at which a chunk is closed, in bytes.
    pub chunk_bytes: usize,
    /// Memory for the newest entries, in bytes.
    pub cache_bytes: usize,
}

impl Default for LogOptions {
    fn default() -> LogOptions {
        LogOptions {
            on_fsync: Arc::new(|_| {}),
            chunk_bytes: limits::LOG_CHUNK_BYTES,
            cache_bytes: limits::LOG_CACHE_BYTES,
        }
    }
}

/// The log and vote of one node. Cheap to clone; all clones are the same log.
#[derive(Clone)]
pub struct DurableLog {
    shared: Arc<Shared>,
}

struct Shared {
    /// `None` once closed.
    open: RwLock<Option<(Writer, Flusher)>>,
    chunks: PathBuf,
    keeper: Keeper,
    failure: Failure,
    options: LogOptions,
}

impl DurableLog {
    /// Opens the log in `dir`, creating an empty one if there is none.
    ///
    /// Reads all of it first, and changes files only to cut off a torn last write. When it returns, everything that it
    /// will serve is on disk.
    ///
    /// # Errors
    /// See [`LogOpenError`]; in a quarantine, no file has been changed.
    pub fn open(dir: &Path, options: LogOptions) -> Result<DurableLog, LogOpenError> {
        let opened = open::open(dir, &options)?;
        let (failure, end) = (Failure::default(), opened.writer.contents.end);
        let keeper = Keeper::start(opened.watermark, end, failure.clone()).map_err(open::io_at("watch", dir))?;
        let files = Files {
            dir: opened.chunks.clone(),
            open: opened.last_chunk,
            progress: keeper.progress().clone(),
            failure: failure.clone(),
        };
        let flusher = Flusher::start(files).map_err(open::io_at("write", dir));
        let flusher = flusher.inspect_err(|_| keeper.close())?;
        Ok(DurableLog {
            shared: Arc::new(Shared {
                open: RwLock::new(Some((opened.writer, flusher))),
                chunks: opened.chunks,
                keeper,
                failure,
                options,
            }),
        })
    }

    /// The last saved vote.
    pub fn vote(&self) -> Option<Vote> {
        self.look(|contents| contents.mark().vote)
    }

    /// Saves a vote and returns once it is on disk.
    ///
    /// # Errors
    /// As [`DurableLog::save_vote_then`].
    pub fn save_vote(&self, vote: Vote) -> io::Result<()> {
        wait(|done| self.save_vote_then(vote, done))
    }

    /// Saves a vote and calls `done` once it is on disk.
    ///
    /// # Errors
    /// Through `done`: a vote lower than the saved one is `InvalidInput` and changes nothing; any other error is final.
    pub fn save_vote_then(&self, vote: Vote, done: Done) {
        self.flush_after(self.observed(done), |writer| writer.save_vote(vote, self.synced()));
    }

    /// The last committed entry that this node knew of; a hint that shortens the replay.
    pub fn committed(&self) -> Option<LogId> {
        self.look(|contents| contents.summary.committed.map(|entry| entry.id))
    }

    /// Records what is committed. This is a hint: it is not flushed by itself but written with the next append. A
    /// position that goes back, or that matches no entry here, is ignored.
    ///
    /// # Errors
    /// The log has failed or is closed.
    pub fn save_committed(&self, committed: Option<LogId>) -> io::Result<()> {
        committed.map_or(Ok(()), |id| self.change(|writer, _| writer.commit(id)))
    }

    /// Appends entries and calls `done` once they are on disk. Entries follow the last one, index by index, with
    /// increasing ids; the first of an empty log may have any index.
    ///
    /// # Errors
    /// Through `done`: `InvalidInput` if the entries do not follow the log (nothing is changed); any other error is
    /// final.
    pub fn append(&self, entries: Vec<(LogId, Bytes)>, done: Done) {
        self.flush_after(self.observed(done), |writer| writer.append(entries, self.synced()));
    }

    /// Removes the entry at `index` and all after it. Durable with the next append.
    ///
    /// # Errors
    /// `InvalidInput` for entries that are purged or known to be committed.
    pub fn truncate_from(&self, index: u64) -> io::Result<()> {
        self.change(|writer, _| writer.truncate_from(index))
    }

    /// Removes the entries up to and including `upto`, which may lie past the end (when a snapshot was installed).
    /// Chunks that hold nothing else are deleted in the background.
    ///
    /// # Errors
    /// The log has failed or is closed.
    pub fn purge_upto(&self, upto: LogId) -> io::Result<()> {
        self.change(|writer, flusher| {
            writer.purge_upto(upto)?;
            flusher.send(writer.flush(Box::new(drop)));
            Ok(())
        })
    }

    /// Closes the open chunk, so that a purge can delete everything that has been written so far. Blocks.
    ///
    /// # Errors
    /// The log has failed or is closed.
    pub fn close_chunk(&self) -> io::Result<()> {
        wait(|done| {
            self.flush_after(done, |writer| {
                writer.begin_chunk();
                Ok(())
            });
        })
    }

    /// The existing entries of `range`, in order: at least one, then as many as fit into `max_bytes` of payload.
    ///
    /// # Errors
    /// `InvalidData` when an entry read from disk fails its checks; such an entry is never returned.
    pub fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<(LogId, Bytes)>> {
        let open = self.shared.open.read();
        let (Writer { contents, .. }, _) = open.as_ref().ok_or_else(closed)?;
        let (mut entries, mut bytes) = (Vec::new(), 0_usize);
        for (entry, cached) in contents.entries(range) {
            let payload = cached.cloned().map_or_else(|| self.load(contents, entry), Ok)?;
            bytes = bytes.saturating_add(payload.len());
            if bytes > max_bytes && !entries.is_empty() {
                break;
            }
            entries.push((entry.id.id, payload));
        }
        Ok(entries)
    }

    /// The last entry, or the purge point if nothing follows it.
    pub fn last(&self) -> Option<LogId> {
        self.look(|contents| contents.mark().last)
    }

    /// The last entry that was purged.
    pub fn purged(&self) -> Option<LogId> {
        self.look(|contents| contents.summary.purged.map(|entry| entry.id))
    }

    /// Total size of the records in all chunks, in bytes.
    pub fn bytes(&self) -> u64 {
        self.look(|contents| Some(contents.bytes())).unwrap_or_default()
    }

    /// Flushes everything, updates the watermark and stops the threads. Everything except `close` then fails or finds
    /// nothing. Dropping the last handle does the same.
    ///
    /// # Errors
    /// When not everything could be flushed.
    pub fn close(&self) -> io::Result<()> {
        self.shared.close()
    }

    fn look<R>(&self, look: impl FnOnce(&Contents) -> Option<R>) -> Option<R> {
        look(&self.shared.open.read().as_ref()?.0.contents)
    }

    fn load(&self, contents: &Contents, entry: &Entry) -> io::Result<Bytes> {
        let start = contents.chunk_at(entry.place.start);
        let start = start.expect("invariant: a chunk is kept as long as its entries");
        let bytes = chunk::read(&self.shared.chunks, start, &entry.place)?;
        match Record::read(&mut bytes.as_slice())? {
            Record::Entry(id, payload) if id == entry.id => Ok(payload.bytes),
            _ => Err(record::damaged("another record is in the place of an entry")),
        }
    }

    fn synced(&self) -> u64 {
        self.shared.keeper.progress().synced()
    }

    fn observed(&self, done: Done) -> Done {
        let (began, observer) = (Instant::now(), self.shared.options.on_fsync.clone());
        Box::new(move |result| done(result.inspect(|()| observer(began.elapsed()))))
    }

    /// Writes, then queues the flush that completes `done`.
    fn flush_after(&self, done: Done, write: impl FnOnce(&mut Writer) -> io::Result<()>) {
        let mut done = Some(done);
        let queued = self.change(|writer, flusher| {
            write(writer)?;
            flusher.send(writer.flush(done.take().expect("invariant: this runs once")));
            writer.contents.evict(self.shared.options.cache_bytes, self.synced());
            Ok(())
        });
        if let (Err(error), Some(done)) = (queued, done) {
            done(Err(error));
        }
    }

    fn change(&self, change: impl FnOnce(&mut Writer, &Flusher) -> io::Result<()>) -> io::Result<()> {
        let mut open = self.shared.open.write();
        if let Some(why) = self.shared.failure.get() {
            return Err(io::Error::other(format!(
                "the log has failed and must be opened again: {why}"
            )));
        }
        let (writer, flusher) = open.as_mut().ok_or_else(closed)?;
        change(writer, flusher)
    }
}

impl Shared {
    fn close(&self) -> io::Result<()> {
        let Some((mut writer, flusher)) = self.open.write().take() else {
            return Ok(());
        };
        flusher.send(writer.flush(Box::new(drop)));
        // After this, the last mark has arrived at the keeper.
        let flushed = flusher.close();
        self.keeper.close();
        flushed
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        if let Err(error) = self.close() {
            tracing::error!(%error, "could not close the log cleanly");
        }
    }
}

/// Starts something, and returns once it is done.
fn wait(start: impl FnOnce(Done)) -> io::Result<()> {
    let (sender, receiver) = mpsc::sync_channel(1);
    start(Box::new(move |result| drop(sender.send(result))));
    receiver.recv().unwrap_or_else(|_| Err(flush::stopped()))
}

fn closed() -> io::Error {
    io::Error::other("the log is closed")
}
