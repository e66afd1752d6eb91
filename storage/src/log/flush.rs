//! The thread that writes the log's files, and reports back once the data is durable.

use std::io;
use std::path::PathBuf;
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};

use super::Done;
use super::chunk::{self, OpenChunk};
use super::keeper::FlushProgress;
use super::watermark::Mark;
use crate::{durable, limits};

/// The first failure of the disk, which is final: after a failed write or fsync nobody knows what is on disk, so the
/// log accepts nothing more until it is opened, and scanned, again.
pub(super) type Failure = Arc<OnceLock<String>>;

/// What has happened to the log since the flush before.
pub(super) struct Flush {
    pub(super) pieces: Vec<Piece>,
    /// Where the log ends after them.
    pub(super) mark: Mark,
    /// The starts of chunks that may be deleted then.
    pub(super) purged: Vec<u64>,
    pub(super) done: Done,
}

/// Records for the end of one chunk.
pub(super) struct Piece {
    pub(super) chunk: u64,
    pub(super) records: Vec<u8>,
}

/// The running thread.
pub(super) struct Flusher {
    flushes: SyncSender<Flush>,
    thread: JoinHandle<io::Result<()>>,
}

/// What the thread works with.
pub(super) struct Files {
    pub(super) dir: PathBuf,
    /// None in a log without records.
    pub(super) open: Option<OpenChunk>,
    pub(super) progress: Arc<FlushProgress>,
    pub(super) failure: Failure,
}

impl Flusher {
    pub(super) fn start(files: Files) -> io::Result<Flusher> {
        let (flushes, inbox) = mpsc::sync_channel(limits::LOG_FLUSHES_WAITING);
        let thread = thread::Builder::new().name("log-flush".to_owned());
        let thread = thread.spawn(move || files.serve(&inbox))?;
        Ok(Flusher { flushes, thread })
    }

    pub(super) fn send(&self, flush: Flush) {
        if let Err(mpsc::SendError(flush)) = self.flushes.send(flush) {
            (flush.done)(Err(stopped()));
        }
    }

    /// Returns once every flush is complete.
    pub(super) fn close(self) -> io::Result<()> {
        drop(self.flushes);
        self.thread.join().unwrap_or_else(|_| Err(stopped()))
    }
}

impl Files {
    /// Flushes that have queued up share one fdatasync.
    fn serve(mut self, inbox: &Receiver<Flush>) -> io::Result<()> {
        while let Ok(first) = inbox.recv() {
            let waiting = inbox.try_iter().take(limits::LOG_FLUSHES_WAITING);
            let mut flushes = Vec::from_iter([first].into_iter().chain(waiting));
            let written = self.attempt(|files| files.write(&mut flushes));
            for flush in flushes {
                if written.is_ok() {
                    self.progress.flushed(flush.mark);
                }
                (flush.done)(written.as_ref().copied().map_err(copy_of));
                // The next flush reports a failure.
                let _ = self.attempt(|files| files.remove(&flush.purged));
            }
        }
        self.attempt(Files::close_chunk)
    }

    /// Does nothing once anything has failed.
    fn attempt(&mut self, work: impl FnOnce(&mut Files) -> io::Result<()>) -> io::Result<()> {
        if let Some(why) = self.failure.get() {
            return Err(io::Error::other(why.clone()));
        }
        work(self).inspect_err(|error| drop(self.failure.set(error.to_string())))
    }

    fn write(&mut self, flushes: &mut [Flush]) -> io::Result<()> {
        for piece in flushes.iter_mut().flat_map(|flush| flush.pieces.drain(..)) {
            self.chunk(piece.chunk)?.write(piece.records)?;
        }
        self.open.as_ref().map_or(Ok(()), OpenChunk::sync)
    }

    /// A chunk is complete and on disk before the next one exists.
    fn chunk(&mut self, start: u64) -> io::Result<&mut OpenChunk> {
        if self.open.as_ref().is_none_or(|open| open.start != start) {
            self.close_chunk()?;
            self.open = Some(OpenChunk::create(&self.dir, start)?);
        }
        Ok(self.open.as_mut().expect("invariant: it was just opened"))
    }

    fn close_chunk(&mut self) -> io::Result<()> {
        self.open.take().map_or(Ok(()), OpenChunk::close)
    }

    /// Oldest first, and each for good, so that a power cut leaves no gap.
    fn remove(&self, chunks: &[u64]) -> io::Result<()> {
        let mut paths = chunks.iter().map(|start| chunk::path(&self.dir, *start));
        paths.try_for_each(|path| durable::remove(&path))
    }
}

fn copy_of(error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), error.to_string())
}

pub(super) fn stopped() -> io::Error {
    io::Error::other("the log stopped before this was on disk")
}
