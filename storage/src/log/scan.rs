//! Reads a whole log without changing it, and decides whether it may be opened.
//!
//! Cutting off whatever cannot be read at the end is right for a write that was torn by a power cut, and fatal for
//! anything else. So:
//!
//! - an invalid record starts a *torn tail* only if it lies past the watermark **and** no valid record after it, in its
//!   own chunk or a later one, was written when the damaged place was already on disk (records say so, see
//!   [`super::record`]). Then it may be cut off, with everything after it, because none of that was ever confirmed. A
//!   power cut may well lose a page and keep the next;
//! - everything else that is wrong leaves the files untouched and is an error: damage before the watermark, or before a
//!   record that knows it to have been on disk; a missing chunk; a log that ends before the watermark or contradicts
//!   it; entries missing between the purge point and the end.
//!
//! Caveat: damage to what the last flushes wrote, past the watermark and past what any later record knows of, cannot be
//! distinguished from a torn write. That is why a restarted node asks its peers what it had acknowledged before it
//! votes.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::chunk;
use super::contents::Contents;
use super::open::{LogOpenError, io_at};
use super::record::{HIGHEST_TYPE, Record};
use super::watermark::Mark;

/// A log that may be opened once [`super::open`] has cut off the torn tail.
#[derive(Debug)]
pub(super) struct Scanned {
    /// What its valid records come to.
    pub(super) contents: Contents,
    /// Higher than the branch of any entry that was ever in these files.
    pub(super) branch: u32,
    pub(super) torn: Option<Torn>,
    /// The parts past the watermark.
    pub(super) unsynced: Vec<Unsynced>,
}

/// The end of a chunk, which may not be on disk although it can be read.
#[derive(Debug)]
pub(super) struct Unsynced {
    pub(super) chunk: PathBuf,
    /// Number of bytes of the chunk before that part.
    pub(super) from: u64,
}

/// An unfinished last write.
#[derive(Debug)]
pub(super) struct Torn {
    /// The chunk to cut, and how many of its bytes to keep; it is removed if that is 0.
    pub(super) chunk: PathBuf,
    pub(super) keep_bytes: u64,
    /// The chunks after it, which hold nothing valid.
    pub(super) remove: Vec<PathBuf>,
    /// Without the zeros at the end, which may have been written ahead.
    pub(super) lost_bytes: u64,
}

#[derive(Debug)]
struct Chunk {
    path: PathBuf,
    start: u64,
    len: u64,
}

pub(super) fn scan(dir: &Path, mark: &Mark, cache_bytes: usize) -> Result<Scanned, LogOpenError> {
    let chunks = chunks(dir).map_err(io_at("list", dir))?;
    let mut replay = Replay::new(*mark, chunks.first().map_or(0, |chunk| chunk.start));
    let mut torn = None;
    for (number, chunk) in chunks.iter().enumerate() {
        let damaged = |offset, what: String| LogOpenError::Damaged {
            dir: dir.into(),
            offset,
            what,
        };
        if chunk.start != replay.contents.end && number > 0 {
            return Err(damaged(
                replay.contents.end,
                format!("the chunk that starts there is missing; next is {:?}", chunk.path),
            ));
        }
        let bytes = fs::read(&chunk.path).map_err(io_at("read", &chunk.path))?;
        match replay.chunk(&bytes, cache_bytes) {
            Ok(()) => {}
            Err(Fault::Contradiction(what)) => return Err(damaged(replay.contents.end, what)),
            Err(Fault::Undecodable(error)) => {
                let valid_bytes = replay.contents.end - chunk.start;
                let later = &chunks[number + 1..];
                let rest = &bytes[valid_bytes as usize..];
                refuse_unless_torn(dir, mark, &replay, rest, later, &error)?;
                torn = Some(Torn {
                    chunk: chunk.path.clone(),
                    keep_bytes: valid_bytes,
                    remove: later.iter().map(|chunk| chunk.path.clone()).collect(),
                    lost_bytes: before_zeros(rest) as u64 + later.iter().map(|chunk| chunk.len).sum::<u64>(),
                });
                break;
            }
        }
    }
    replay.finish(dir, mark)?;
    let end = replay.contents.end;
    let unsynced = chunks
        .into_iter()
        .filter(|chunk| chunk.start + chunk.len > mark.offset && chunk.start < end)
        .map(|chunk| Unsynced {
            from: mark.offset.saturating_sub(chunk.start),
            chunk: chunk.path,
        })
        .collect();
    Ok(Scanned {
        contents: replay.contents,
        branch: replay.branch + 1,
        torn,
        unsynced,
    })
}

/// The chunks, ordered by their start, which is their name.
fn chunks(dir: &Path) -> io::Result<Vec<Chunk>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if let Some(start) = chunk::start_of(&entry.path()) {
            found.push(Chunk {
                path: entry.path(),
                start,
                len: entry.metadata()?.len(),
            });
        }
    }
    found.sort_by_key(|chunk| chunk.start);
    Ok(found)
}

/// Refuses damage that cannot be a torn write. `rest` starts with the bytes that do not decode.
fn refuse_unless_torn(
    dir: &Path,
    mark: &Mark,
    replay: &Replay,
    rest: &[u8],
    later: &[Chunk],
    error: &io::Error,
) -> Result<(), LogOpenError> {
    let offset = replay.contents.end;
    if offset < mark.offset {
        let has_ended = error.kind() == io::ErrorKind::UnexpectedEof || before_zeros(rest) == 0;
        if has_ended && later.is_empty() {
            return Err(LogOpenError::Short {
                dir: dir.into(),
                end: offset,
                watermark: mark.offset,
            });
        }
        return Err(LogOpenError::Damaged {
            dir: dir.into(),
            offset,
            what: error.to_string(),
        });
    }
    let mut witness = find_witness(rest.get(1..).unwrap_or_default(), offset).map(|at| offset + 1 + at);
    for chunk in later {
        let bytes = fs::read(&chunk.path).map_err(io_at("read", &chunk.path))?;
        witness = witness.or(find_witness(&bytes, offset).map(|at| chunk.start + at));
    }
    match witness {
        None => Ok(()),
        Some(at) => {
            let what = format!("{error}, although the record at {at} shows that it was on disk");
            Err(LogOpenError::Damaged {
                dir: dir.into(),
                offset,
                what,
            })
        }
    }
}

/// Where in `bytes` the first valid record starts that was written when more than `offset` bytes of the log were on
/// disk.
fn find_witness(bytes: &[u8], offset: u64) -> Option<u64> {
    let (mut at, written) = (0, before_zeros(bytes));
    while at < written
        && let Some(window) = bytes.get(at..at + 4)
    {
        let mut rest = &bytes[at..];
        let might_begin = window[..3] == [0; 3] && window[3] <= HIGHEST_TYPE;
        match might_begin.then(|| Record::read(&mut rest)) {
            Some(Ok(record)) if record.synced() > Some(offset) => return Some(at as u64),
            Some(Ok(_)) => at = bytes.len() - rest.len(),
            _ => at += 1,
        }
    }
    None
}

/// The length without the zeros at the end.
fn before_zeros(bytes: &[u8]) -> usize {
    bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1)
}

enum Fault {
    /// The record at the current offset cannot be decoded.
    Undecodable(io::Error),
    /// The record can be decoded, but cannot be true.
    Contradiction(String),
}

/// The log as read so far.
struct Replay {
    contents: Contents,
    mark: Mark,
    /// The watermark lies in a chunk that was purged, or has been passed and matched.
    mark_met: bool,
    /// Highest branch found so far.
    branch: u32,
}

impl Replay {
    fn new(mark: Mark, first_start: u64) -> Replay {
        Replay {
            contents: Contents::starting_at(first_start),
            mark,
            mark_met: first_start >= mark.offset,
            branch: 0,
        }
    }

    /// Replays one chunk; on an error, the contents end before the faulty record.
    fn chunk(&mut self, bytes: &[u8], cache_bytes: usize) -> Result<(), Fault> {
        let mut rest = bytes;
        loop {
            let before = rest.len();
            let record = Record::read(&mut rest).map_err(Fault::Undecodable)?;
            if (before == bytes.len()) != matches!(record, Record::Checkpoint(_)) {
                return Err(Fault::Contradiction(
                    "a chunk does not start with its only checkpoint".to_owned(),
                ));
            }
            let applied = self.contents.apply(record, before - rest.len());
            applied.map_err(Fault::Contradiction)?;
            self.meet_mark()?;
            self.contents.evict(cache_bytes, u64::MAX);
            self.branch = self
                .branch
                .max(self.contents.summary.last.map_or(0, |last| last.branch));
            if rest.is_empty() {
                return Ok(());
            }
        }
    }

    fn meet_mark(&mut self) -> Result<(), Fault> {
        if self.contents.end == self.mark.offset {
            let found = self.contents.mark();
            if found != self.mark {
                return Err(Fault::Contradiction(format!(
                    "the log has {found:?}, the watermark {:?}",
                    self.mark
                )));
            }
            self.mark_met = true;
        }
        Ok(())
    }

    fn finish(&self, dir: &Path, mark: &Mark) -> Result<(), LogOpenError> {
        let damaged = |offset, what| LogOpenError::Damaged {
            dir: dir.into(),
            offset,
            what,
        };
        if self.contents.end < mark.offset {
            return Err(LogOpenError::Short {
                dir: dir.into(),
                end: self.contents.end,
                watermark: mark.offset,
            });
        }
        if !self.mark_met {
            return Err(damaged(mark.offset, "no record starts at the watermark".to_owned()));
        }
        let missing = self.contents.missing();
        if !missing.is_empty() {
            let what = format!("entries {} to {} are missing", missing.start, missing.end - 1);
            return Err(damaged(self.contents.end, what));
        }
        Ok(())
    }
}
