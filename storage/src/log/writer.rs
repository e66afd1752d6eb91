//! Turns changes of the log into records, and divides those into chunks.
//!
//! A change takes effect in memory at once. Its records wait here until the next flush hands them to the disk.

use std::io;

use bytes::Bytes;

use super::Done;
use super::contents::Contents;
use super::flush::{Flush, Piece};
use super::record::{EntryId, Payload, Record, SavedVote};
use crate::{LogId, Vote, limits};

/// Every error is `InvalidInput`, and changes nothing.
pub(super) struct Writer {
    pub(super) contents: Contents,
    /// The branch of the entries written next; see [`super::record`].
    branch: u32,
    chunk_bytes: u64,
    unwritten: Vec<Piece>,
}

impl Writer {
    pub(super) fn new(contents: Contents, branch: u32, chunk_bytes: usize) -> Writer {
        let mut writer = Writer {
            contents,
            branch,
            chunk_bytes: chunk_bytes as u64,
            unwritten: Vec::new(),
        };
        if writer.contents.end == 0 {
            writer.begin_chunk();
        }
        writer
    }

    pub(super) fn save_vote(&mut self, vote: Vote, synced: u64) -> io::Result<()> {
        self.write(Record::Vote(SavedVote { vote, synced }))
    }

    pub(super) fn append(&mut self, entries: Vec<(LogId, Bytes)>, synced: u64) -> io::Result<()> {
        check_follows(self.contents.mark().last, &entries)?;
        let branch = self.branch;
        let mut entries = entries.into_iter();
        entries.try_for_each(|(id, bytes)| self.write(Record::Entry(EntryId { branch, id }, Payload { bytes, synced })))
    }

    pub(super) fn commit(&mut self, id: LogId) -> io::Result<()> {
        match self.contents.entry_at(id.index) {
            Some(entry) if entry.id == id && Some(entry) > self.contents.summary.committed => {
                self.write(Record::Commit(entry))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn truncate_from(&mut self, index: u64) -> io::Result<()> {
        let summary = self.contents.summary;
        if summary.last.is_none_or(|last| index > last.id.index) {
            return Ok(());
        }
        if summary.purged.is_some_and(|purged| index <= purged.id.index) {
            return Err(invalid(format!("the entry {index} is purged")));
        }
        let before = index.checked_sub(1).and_then(|index| self.contents.entry_at(index));
        self.write(Record::TruncateAfter(before.or(summary.purged)))?;
        self.branch += 1;
        Ok(())
    }

    pub(super) fn purge_upto(&mut self, upto: LogId) -> io::Result<()> {
        let purged = self.contents.summary.purged;
        if purged.is_some_and(|purged| upto.index <= purged.id.index) {
            return Ok(());
        }
        let branch = match self.contents.first_from(upto.index) {
            // Or the log begins only after the purge point: then there is nothing to remove, only to record.
            Some(first) if first.id == upto || first.id.index > upto.index && first.id > upto => first.branch,
            _ => {
                // The log is of another history here. Its entries must neither stay readable after the purge point nor
                // count as the end of the log, which they might because their leader may be later.
                self.truncate_from(upto.index)?;
                self.branch += 1;
                self.branch
            }
        };
        self.write(Record::PurgeUpto(EntryId { branch, id: upto }))
    }

    /// Closes the open chunk.
    pub(super) fn begin_chunk(&mut self) {
        let added = self.add(self.contents.end, Record::Checkpoint(self.contents.summary));
        added.expect("invariant: a log agrees with its own summary");
    }

    /// Everything since the last flush.
    pub(super) fn flush(&mut self, done: Done) -> Flush {
        Flush {
            pieces: std::mem::take(&mut self.unwritten),
            mark: self.contents.mark(),
            purged: self.contents.take_purged_chunks(),
            done,
        }
    }

    fn write(&mut self, record: Record) -> io::Result<()> {
        let chunk = self.contents.chunk_at(u64::MAX).expect("invariant: a chunk is open");
        self.add(chunk, record)?;
        if self.contents.end - chunk >= self.chunk_bytes {
            self.begin_chunk();
        }
        Ok(())
    }

    fn add(&mut self, chunk: u64, record: Record) -> io::Result<()> {
        let payload_bytes = match &record {
            Record::Entry(_, payload) => payload.bytes.len(),
            _ => 0,
        };
        let mut records = Vec::with_capacity(limits::LOG_RECORD_BYTES + payload_bytes);
        record.write(&mut records);
        self.contents.apply(record, records.len()).map_err(invalid)?;
        match self.unwritten.last_mut() {
            Some(piece) if piece.chunk == chunk => piece.records.extend(records),
            _ => self.unwritten.push(Piece { chunk, records }),
        }
        Ok(())
    }
}

fn check_follows(mut last: Option<LogId>, entries: &[(LogId, Bytes)]) -> io::Result<()> {
    for (id, payload) in entries {
        if last.is_some_and(|last| *id <= last || id.index != last.index + 1) {
            return Err(invalid(format!("the entry {id:?} does not follow {last:?}")));
        }
        if payload.len() > limits::LOG_PAYLOAD_BYTES {
            let limit = limits::LOG_PAYLOAD_BYTES;
            return Err(invalid(format!(
                "an entry of {} bytes exceeds the limit of {limit}",
                payload.len()
            )));
        }
        last = Some(*id);
    }
    Ok(())
}

fn invalid(what: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, what)
}
