//! What the records of a log come to: its vote, its entries, and where in which chunk they are.
//!
//! No I/O happens here. Reading a log and writing to it both go through [`Contents::apply`], so nothing is written that
//! could not be opened again.

use std::collections::VecDeque;
use std::ops::Range;

use bytes::Bytes;

use super::record::{EntryId, Record, Summary};
use super::watermark::Mark;

#[derive(Debug, Default)]
pub(super) struct Contents {
    pub(super) summary: Summary,
    /// Global offset of the log's end.
    pub(super) end: u64,
    /// Oldest first; the last one is open.
    chunks: VecDeque<Chunk>,
    /// One for each index, up to the last.
    entries: VecDeque<Entry>,
    /// The payloads of the newest entries.
    cache: VecDeque<Bytes>,
    cache_bytes: usize,
}

#[derive(Debug)]
struct Chunk {
    start: u64,
    /// The last entry before it.
    follows: Option<EntryId>,
}

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) id: EntryId,
    /// Global offsets of its record.
    pub(super) place: Range<u64>,
}

impl Contents {
    /// For a log whose first chunk starts at this offset.
    pub(super) fn starting_at(end: u64) -> Contents {
        Contents {
            end,
            ..Contents::default()
        }
    }

    /// Adds a record of `length` bytes at the end.
    ///
    /// # Errors
    /// Why it cannot follow; nothing is changed then.
    pub(super) fn apply(&mut self, record: Record, length: usize) -> Result<(), String> {
        if let Some(what) = self.contradiction(&record) {
            return Err(format!("{what} cannot follow {:?}", self.summary));
        }
        let place = self.end..self.end + length as u64;
        self.end = place.end;
        match record {
            Record::Checkpoint(summary) => {
                self.summary = summary;
                self.chunks.push_back(Chunk {
                    start: place.start,
                    follows: summary.last,
                });
            }
            Record::Vote(saved) => self.summary.vote = Some(saved),
            Record::Entry(id, payload) => {
                self.summary.last = Some(id);
                self.entries.push_back(Entry { id, place });
                self.cache_bytes += payload.bytes.len();
                self.cache.push_back(payload.bytes);
            }
            Record::Commit(id) => self.summary.committed = Some(id),
            Record::TruncateAfter(keep) => {
                self.summary.last = self.summary.last.min(keep);
                self.drop_after(keep);
            }
            Record::PurgeUpto(upto) => {
                self.summary.purged = self.summary.purged.max(Some(upto));
                self.summary.last = self.summary.last.max(Some(upto));
                self.drop_upto(upto);
            }
        }
        Ok(())
    }

    fn contradiction(&self, record: &Record) -> Option<String> {
        let Summary { vote, last, .. } = self.summary;
        match record {
            Record::Checkpoint(summary) if !self.chunks.is_empty() && *summary != self.summary => {
                Some(format!("a checkpoint with {summary:?}"))
            }
            Record::Vote(saved) if vote.is_some_and(|former| saved.vote < former.vote) => {
                Some(format!("the vote {:?}", saved.vote))
            }
            Record::Entry(id, _) if last.is_some_and(|last| *id <= last || id.id.index != last.id.index + 1) => {
                Some(format!("the entry {id:?}"))
            }
            Record::TruncateAfter(keep) if *keep < self.summary.committed => {
                Some(format!("a truncation after {keep:?}"))
            }
            _ => None,
        }
    }

    pub(super) fn mark(&self) -> Mark {
        Mark {
            offset: self.end,
            vote: self.summary.vote.map(|saved| saved.vote),
            last: self.summary.last.map(|last| last.id),
        }
    }

    /// The entries of these indexes that are here, each with its payload if that is in memory.
    pub(super) fn entries(&self, indexes: Range<u64>) -> impl Iterator<Item = (&Entry, Option<&Bytes>)> {
        let first = self.entries.front().map_or(0, |entry| entry.id.id.index);
        let place = |index: u64| index.saturating_sub(first).min(self.entries.len() as u64) as usize;
        let uncached = self.entries.len() - self.cache.len();
        (place(indexes.start)..place(indexes.end)).map(move |at| {
            let payload = at.checked_sub(uncached).map(|at| &self.cache[at]);
            (&self.entries[at], payload)
        })
    }

    /// The first entry that is here with at least this index.
    pub(super) fn first_from(&self, index: u64) -> Option<EntryId> {
        self.entries(index..u64::MAX).next().map(|(entry, _)| entry.id)
    }

    pub(super) fn entry_at(&self, index: u64) -> Option<EntryId> {
        self.first_from(index).filter(|entry| entry.id.index == index)
    }

    /// The indexes after the purge point whose entries were in chunks that are not there.
    pub(super) fn missing(&self) -> Range<u64> {
        // The first entry ever may have any index.
        if self.chunks.front().is_none_or(|chunk| chunk.follows.is_none()) {
            return 0..0;
        }
        let after = |entry: Option<EntryId>| entry.map_or(0, |entry| entry.id.index + 1);
        let first = self.first_from(0).map(|first| first.id.index);
        after(self.summary.purged)..first.unwrap_or(after(self.summary.last))
    }

    /// The start of the chunk that holds this offset; none in a log without records.
    pub(super) fn chunk_at(&self, offset: u64) -> Option<u64> {
        let chunk = self.chunks.iter().rfind(|chunk| chunk.start <= offset)?;
        Some(chunk.start)
    }

    /// Total size of the chunks.
    pub(super) fn bytes(&self) -> u64 {
        self.chunks.front().map_or(0, |chunk| self.end - chunk.start)
    }

    /// Forgets the closed chunks that hold nothing after the purge point, and returns their starts.
    pub(super) fn take_purged_chunks(&mut self) -> Vec<u64> {
        let purged = self.summary.purged;
        let successors = self.chunks.iter().skip(1);
        let count = successors.take_while(|next| purged.is_some() && next.follows <= purged);
        let count = count.count();
        self.chunks.drain(..count).map(|chunk| chunk.start).collect()
    }

    /// Drops payloads from memory until at most `bytes` are left, but none that lies past the offset `written`.
    pub(super) fn evict(&mut self, bytes: usize, written: u64) {
        while self.cache_bytes > bytes && self.entries[self.entries.len() - self.cache.len()].place.end <= written {
            self.cache_bytes -= self.cache.pop_front().map_or(0, |payload| payload.len());
        }
    }

    fn drop_after(&mut self, keep: Option<EntryId>) {
        let last = keep.map(|keep| keep.id.index);
        while self.entries.pop_back_if(|it| Some(it.id.id.index) > last).is_some() {
            self.cache_bytes -= self.cache.pop_back().map_or(0, |payload| payload.len());
        }
    }

    fn drop_upto(&mut self, upto: EntryId) {
        let count = self.entries.partition_point(|entry| entry.id <= upto);
        self.entries.drain(..count);
        let purged = self.cache.drain(..self.cache.len().saturating_sub(self.entries.len()));
        self.cache_bytes -= purged.map(|payload| payload.len()).sum::<usize>();
    }
}
