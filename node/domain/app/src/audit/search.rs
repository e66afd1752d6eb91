//! Finding records that match a filter, starting from either end of a range.
//!
//! Where an index covers the range, it names the records that have all keys of the filter, and only those are read.
//! Where it does not (it is still being built), whole segments are read until the deadline. The answer then takes
//! longer and may have to be continued, but it is never wrong.

use std::ops::Range;
use std::time::Instant;

use quorate_core::audit::AuditRecord;

use super::filter::AuditFilter;
use super::walk::{Walk, first_record, segment_of};
use super::{AuditCount, AuditError, AuditPage};
use crate::ports::Order;

/// A search and its limits.
pub(super) struct Search<'a> {
    pub(super) walk: &'a Walk,
    pub(super) filter: &'a AuditFilter,
    /// The keys of the filter. If there are none, every record in the time range matches.
    pub(super) keys: Vec<Vec<u64>>,
    pub(super) order: Order,
    pub(super) limit: usize,
    pub(super) deadline: Instant,
}

/// A range of records that are all found in the same way.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Piece {
    Open(Range<u64>),
    Indexed(Range<u64>),
    /// Records of one segment.
    Plain(Range<u64>),
}

impl Search<'_> {
    /// Searches this range of records.
    pub(super) fn run(&self, range: Range<u64>) -> Result<AuditPage, AuditError> {
        let all = self.walk.records();
        let range = range.start.max(all.start)..range.end.min(all.end);
        let (since_ms, until_ms) = (self.filter.since_ms, self.filter.until_ms);
        let range = match self.walk.within(range.clone(), since_ms, until_ms) {
            Ok(within) => within,
            // The record at the edge of the time range is not on this node, so the filter has to check each record
            // instead.
            Err(AuditError::Segment { .. }) => range,
            Err(error) => return Err(error),
        };
        let mut found = AuditPage {
            records: Vec::new(),
            left: range.clone(),
            unavailable: 0,
        };
        self.search_all(self.pieces(range), &mut found)?;
        Ok(found)
    }

    /// Counts the matching records before number `end`.
    pub(super) fn count(&self, end: u64) -> Result<AuditCount, AuditError> {
        let all = self.walk.records();
        let mut count = AuditCount {
            records: 0,
            is_complete: true,
        };
        for run in self.walk.runs(&(all.start..end.clamp(all.start, all.end))) {
            let within = match self.walk.within(run, self.filter.since_ms, self.filter.until_ms) {
                Err(AuditError::Segment { .. }) => {
                    count.is_complete = false;
                    continue;
                }
                within => within?,
            };
            for piece in self.pieces(within) {
                let part = self.count_piece(&piece)?;
                count.records += part.records;
                count.is_complete &= part.is_complete;
            }
        }
        Ok(count)
    }

    /// Counts in a piece that lies within the filter's time. The index is believed: reading millions of records to rule
    /// out a collision of 64 bits would take minutes.
    fn count_piece(&self, piece: &Piece) -> Result<AuditCount, AuditError> {
        let (Piece::Open(range) | Piece::Indexed(range) | Piece::Plain(range)) = piece;
        let (records, is_complete) = match piece {
            _ if self.takes_all() => (range.end - range.start, true),
            _ if Instant::now() >= self.deadline => (0, false),
            Piece::Indexed(_) if !self.walk.is_filtered() => {
                let (mut records, mut is_in_time) = (0, true);
                let searched = self.visit_indexed(range, &mut |_| {
                    records += 1;
                    is_in_time = Instant::now() < self.deadline;
                    is_in_time
                });
                (records, searched.is_ok() && is_in_time)
            }
            Piece::Open(_) | Piece::Indexed(_) | Piece::Plain(_) => {
                let found = self.run(range.clone())?;
                let is_complete = found.left.is_empty() && found.unavailable == 0;
                (found.records.len() as u64, is_complete)
            }
        };
        Ok(AuditCount { records, is_complete })
    }

    /// Whether every record in the time range is a result.
    fn takes_all(&self) -> bool {
        self.keys.is_empty() && !self.walk.is_filtered()
    }

    /// Searches one piece after the other, until the limit or the deadline is reached.
    fn search_all(&self, pieces: Vec<Piece>, found: &mut AuditPage) -> Result<(), AuditError> {
        for piece in pieces {
            if found.records.len() >= self.limit || Instant::now() >= self.deadline {
                break;
            }
            self.search(&piece, found)?;
        }
        Ok(())
    }

    fn search(&self, piece: &Piece, found: &mut AuditPage) -> Result<(), AuditError> {
        match piece {
            Piece::Open(range) => self.search_open(range, found),
            Piece::Plain(range) if self.takes_all() => self.take_each(range, found),
            Piece::Plain(range) => self.search_segment(range, found),
            Piece::Indexed(range) => match self.search_indexed(range, found) {
                Err(AuditError::Archive(error)) => {
                    tracing::warn!(%error, "a part of the audit index is unusable and will be rebuilt");
                    let left = range.start.max(found.left.start)..range.end.min(found.left.end);
                    self.search_all(self.in_order(plain(&left)), found)
                }
                other => other,
            },
        }
    }

    fn search_open(&self, range: &Range<u64>, found: &mut AuditPage) -> Result<(), AuditError> {
        let open = self.walk.chain().open_records().filter(|(seq, _)| range.contains(seq));
        self.take_all(open.map(|(_, bytes)| &**bytes), range, found)
    }

    /// Reads single records of a segment while all match, instead of the whole segment.
    fn take_each(&self, range: &Range<u64>, found: &mut AuditPage) -> Result<(), AuditError> {
        let mut left = range.clone();
        while let Some(seq) = self.next_of(&mut left) {
            match self.walk.record(seq) {
                Ok(record) => {
                    if !self.take(record, found) {
                        return Ok(());
                    }
                }
                Err(AuditError::Segment { .. }) => {
                    found.unavailable += left.end - left.start + 1;
                    break;
                }
                Err(error) => return Err(error),
            }
        }
        self.pass_range(range, found);
        Ok(())
    }

    fn search_segment(&self, range: &Range<u64>, found: &mut AuditPage) -> Result<(), AuditError> {
        let number = segment_of(range.start);
        let segment = match self.walk.segment(number) {
            Ok(segment) => segment,
            Err(AuditError::Segment { .. }) => {
                found.unavailable += range.end - range.start;
                self.pass_range(range, found);
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        let first = first_record(number);
        let places = (range.start - first) as usize..(range.end - first) as usize;
        let records = segment.records().get(places).unwrap_or_default();
        self.take_all(records.iter().map(|bytes| &**bytes), range, found)
    }

    fn search_indexed(&self, range: &Range<u64>, found: &mut AuditPage) -> Result<(), AuditError> {
        let mut failed = None;
        let mut more = true;
        self.visit_indexed(range, &mut |seq| {
            let taken = match self.walk.record(seq) {
                Ok(record) => Ok(self.take(record, found)),
                Err(AuditError::Segment { .. }) => {
                    found.unavailable += 1;
                    self.pass_range(&(seq..seq + 1), found);
                    Ok(true)
                }
                Err(error) => Err(error),
            };
            // The index does not know scopes, so it may name any number of records that the reader does not see.
            let is_late = self.walk.is_filtered() && Instant::now() >= self.deadline;
            more = taken.as_ref().is_ok_and(|more| *more) && !is_late;
            failed = taken.err();
            more
        })?;
        if more {
            self.pass_range(range, found);
        }
        failed.map_or(Ok(()), Err)
    }

    /// Calls `visit` with each indexed record that has one of the sets of keys, in order, until it returns false.
    fn visit_indexed(&self, range: &Range<u64>, visit: &mut dyn FnMut(u64) -> bool) -> std::io::Result<()> {
        let archive = self.walk.archive();
        if let [keys] = &self.keys[..] {
            return archive.search(range.clone(), keys, self.order, visit);
        }
        let mut all = Vec::new();
        for keys in &self.keys {
            archive.search(range.clone(), keys, self.order, &mut |seq| {
                all.push(seq);
                true
            })?;
        }
        all.sort_unstable();
        all.dedup();
        if self.order == Order::NewestFirst {
            all.reverse();
        }
        all.into_iter().all(visit);
        Ok(())
    }

    /// Checks the encoded records of a range, which come oldest first, until the limit is reached.
    fn take_all<'a>(
        &self,
        records: impl DoubleEndedIterator<Item = &'a [u8]>,
        range: &Range<u64>,
        found: &mut AuditPage,
    ) -> Result<(), AuditError> {
        let mut records = records.filter(|bytes| self.filter.may_match(bytes));
        while let Some(bytes) = self.next_of(&mut records) {
            if !self.take(AuditRecord::from_bytes(bytes)?, found) {
                return Ok(());
            }
        }
        self.pass_range(range, found);
        Ok(())
    }

    fn next_of<T>(&self, items: &mut impl DoubleEndedIterator<Item = T>) -> Option<T> {
        match self.order {
            Order::OldestFirst => items.next(),
            Order::NewestFirst => items.next_back(),
        }
    }

    /// Checks one record. False once the limit is reached.
    fn take(&self, record: AuditRecord, found: &mut AuditPage) -> bool {
        self.pass_range(&(record.seq..record.seq + 1), found);
        if self.filter.matches(&record) {
            // A search must not reveal an actor whom scopes hide.
            let shown = self.walk.show(record).filter(|it| self.filter.matches_actor(&it.entry));
            found.records.extend(shown);
        }
        found.records.len() < self.limit
    }

    /// Notes that the search has gone past these records.
    fn pass_range(&self, range: &Range<u64>, found: &mut AuditPage) {
        match self.order {
            Order::OldestFirst => found.left.start = range.end,
            Order::NewestFirst => found.left.end = range.start,
        }
    }

    /// The range in pieces, in the order of the search.
    fn pieces(&self, range: Range<u64>) -> Vec<Piece> {
        let open = self.walk.open();
        let closed = range.start..range.end.min(open.start);
        let mut pieces = Vec::new();
        let mut at = closed.start;
        let indexed = match self.keys.is_empty() {
            true => Vec::new(),
            false => self.walk.archive().indexed(),
        };
        for span in indexed {
            let span = span.start.max(at)..span.end.min(closed.end);
            if !span.is_empty() {
                pieces.extend(plain(&(at..span.start)));
                at = span.end;
                pieces.push(Piece::Indexed(span));
            }
        }
        pieces.extend(plain(&(at..closed.end)));
        let open = range.start.max(open.start)..range.end;
        if !open.is_empty() {
            pieces.push(Piece::Open(open));
        }
        self.in_order(pieces)
    }

    fn in_order(&self, mut pieces: Vec<Piece>) -> Vec<Piece> {
        if self.order == Order::NewestFirst {
            pieces.reverse();
        }
        pieces
    }
}

/// Splits a range at the ends of segments.
fn plain(range: &Range<u64>) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut at = range.start;
    while at < range.end {
        let end = first_record(segment_of(at) + 1).min(range.end);
        pieces.push(Piece::Plain(at..end));
        at = end;
    }
    pieces
}
