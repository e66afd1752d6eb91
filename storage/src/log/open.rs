//! Opening a log: lock it, scan it, repair what may be repaired, sync it, and only then write to it.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::LogOptions;
use super::chunk::OpenChunk;
use super::scan::{self, Scanned, Torn, Unsynced};
use super::watermark::{Mark, Watermark};
use super::writer::Writer;
use crate::durable;

const CHUNKS: &str = "chunks";
const WATERMARK: &str = "watermark";

/// A log that has passed its checks; everything in it is on disk.
pub(super) struct Opened {
    pub(super) writer: Writer,
    pub(super) watermark: Watermark,
    pub(super) chunks: PathBuf,
    /// None in a log without records.
    pub(super) last_chunk: Option<OpenChunk>,
}

/// Why a log cannot be opened.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LogOpenError {
    /// Quarantine: the log lacks data that was certainly flushed.
    #[error(
        "the log in {dir} ends at byte {end}, but it had reached byte {watermark}: confirmed data is missing. \
         The files were left untouched, and this node does not vote; \
         replace it (`quorate remove`, then `quorate join` with an empty directory)"
    )]
    Short { dir: PathBuf, end: u64, watermark: u64 },
    /// Quarantine: the log contains something that cannot be true.
    #[error(
        "the log in {dir} is damaged at byte {offset}: {what}. The files were left untouched, \
         and this node does not vote; replace it (`quorate remove`, then `quorate join` with an empty directory)"
    )]
    Damaged { dir: PathBuf, offset: u64, what: String },
    /// Quarantine: nothing shows how far the log had reached.
    #[error(
        "the watermark {path} is missing or damaged, so nothing shows whether the log is complete. \
         The files were left untouched, and this node does not vote; \
         replace it (`quorate remove`, then `quorate join` with an empty directory)"
    )]
    NoWatermark { path: PathBuf },
    /// Another process, or another handle in this one, has the log open.
    #[error("the log in {dir} is in use by another process; stop that process first")]
    Locked { dir: PathBuf },
    /// A file system error.
    #[error("cannot {action} {path}: {source}{}", durable::advice(.source))]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

impl LogOpenError {
    /// True when the log itself is at fault: its files are untouched, and the node keeps its id but must not vote.
    pub fn is_quarantine(&self) -> bool {
        match self {
            LogOpenError::Short { .. } | LogOpenError::Damaged { .. } | LogOpenError::NoWatermark { .. } => true,
            LogOpenError::Locked { .. } | LogOpenError::Io { .. } => false,
        }
    }
}

pub(super) fn open(dir: &Path, options: &LogOptions) -> Result<Opened, LogOpenError> {
    let chunks = dir.join(CHUNKS);
    durable::create_dir(dir).map_err(io_at("create", dir))?;
    durable::create_dir(&chunks).map_err(io_at("create", &chunks))?;
    let (file, sequence, mark) = open_watermark(dir, &chunks)?;

    let scanned = scan::scan(&chunks, &mark, options.cache_bytes)?;
    settle(&chunks, &scanned)?;
    let mut watermark = Watermark::new(file, sequence);
    let end = scanned.contents.mark();
    if end != mark {
        watermark.write(&end).map_err(io_at("write", &dir.join(WATERMARK)))?;
    }
    let last_chunk = scanned.contents.chunk_at(u64::MAX);
    let last_chunk = last_chunk.map(|start| OpenChunk::reopen(&chunks, start)).transpose();
    Ok(Opened {
        writer: Writer::new(scanned.contents, scanned.branch, options.chunk_bytes),
        watermark,
        last_chunk: last_chunk.map_err(io_at("open", &chunks))?,
        chunks,
    })
}

/// Opens and locks the watermark; creates one only for a log that has never held anything.
fn open_watermark(dir: &Path, chunks: &Path) -> Result<(File, u64, Mark), LogOpenError> {
    let path = dir.join(WATERMARK);
    if !path.exists() {
        let mut entries = fs::read_dir(chunks).map_err(io_at("list", chunks))?;
        if entries.next().is_some() {
            return Err(LogOpenError::NoWatermark { path });
        }
        Watermark::create(&path).map_err(io_at("write", &path))?;
    }
    let file = OpenOptions::new()
        .read(true)
        .write(true)
        .open(&path)
        .map_err(io_at("open", &path))?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(LogOpenError::Locked { dir: dir.into() }),
        Err(TryLockError::Error(source)) => return Err(io_at("lock", &path)(source)),
    }
    let found = Watermark::read(&file).map_err(io_at("read", &path))?;
    let (sequence, mark) = found.ok_or(LogOpenError::NoWatermark { path })?;
    Ok((file, sequence, mark))
}

/// Cuts off a torn tail, and writes again what may only be in the page cache. Syncing it would not be enough: if the
/// previous process ended because a sync failed, the kernel considers those pages clean, and the next sync succeeds
/// without writing them.
fn settle(chunks: &Path, scanned: &Scanned) -> Result<(), LogOpenError> {
    if let Some(torn) = &scanned.torn {
        cut(torn).map_err(io_at("cut the unfinished end of", &torn.chunk))?;
        if torn.lost_bytes > 0 {
            tracing::warn!(
                offset = scanned.contents.end,
                bytes = torn.lost_bytes,
                "the log ended in an unfinished write, which was cut off"
            );
        }
    }
    for unsynced in scanned.unsynced.iter().filter(|unsynced| unsynced.chunk.exists()) {
        write_again(unsynced).map_err(io_at("sync", &unsynced.chunk))?;
    }
    durable::sync_dir(chunks).map_err(io_at("sync", chunks))
}

fn write_again(unsynced: &Unsynced) -> io::Result<()> {
    let file = OpenOptions::new().read(true).write(true).open(&unsynced.chunk)?;
    let length = file.metadata()?.len().saturating_sub(unsynced.from);
    let mut bytes = vec![0; usize::try_from(length).map_err(io::Error::other)?];
    file.read_exact_at(&mut bytes, unsynced.from)?;
    file.write_all_at(&bytes, unsynced.from)?;
    file.sync_all()
}

/// Later chunks first: after a crash in between, the log is still cut at the same place.
fn cut(torn: &Torn) -> io::Result<()> {
    torn.remove.iter().rev().try_for_each(|path| durable::remove(path))?;
    if torn.keep_bytes == 0 {
        return durable::remove(&torn.chunk);
    }
    let file = OpenOptions::new().write(true).open(&torn.chunk)?;
    file.set_len(torn.keep_bytes)?;
    file.sync_all()
}

pub(super) fn io_at<'a>(action: &'static str, path: &'a Path) -> impl Fn(io::Error) -> LogOpenError + 'a {
    move |source| LogOpenError::Io {
        action,
        path: path.into(),
        source,
    }
}
