//! The index over closed segments: one file of posting lists per segment, and every [`SEGMENTS_PER_MERGE`] of them
//! merged into one, so that a search opens few files. All of it is derived: damaged files are removed and built again.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;

use quorate_core::audit::{AuditRecord, Segment};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_storage::{PostingError, PostingStore, Span};

use super::shelf::span_of;
use super::{Shared, invalid};
use crate::limits::SEGMENTS_PER_MERGE;

/// The keys of a login without a risk rating, at most.
const USUAL_KEYS: usize = 8;

/// The usable files, with their sizes; the others are removed. Where a crash left parts next to their merged file, the
/// parts are removed.
pub(super) fn usable(index: &PostingStore) -> io::Result<BTreeMap<Span, u64>> {
    let mut found = index.list().map_err(io::Error::other)?;
    // Of those with the same start, the longest first.
    found.sort_by_key(|span| (span.first, std::cmp::Reverse(span.records)));
    let mut spans = BTreeMap::new();
    let mut covered = 0;
    for span in found {
        if span.first >= covered && index.read(span).is_ok() {
            covered = span.end();
            spans.insert(span, index.bytes(span));
        } else {
            index.remove(span).map_err(io::Error::other)?;
        }
    }
    Ok(spans)
}

impl Shared {
    /// Adds a segment, and merges the files of its group if it was the last one missing.
    pub(super) fn add_to_index(&self, segment: &Segment, first_kept: u64) -> io::Result<()> {
        let mut postings = Vec::with_capacity(segment.records().len() * USUAL_KEYS);
        for (place, bytes) in (0u32..).zip(segment.records()) {
            let record = AuditRecord::from_bytes(bytes).map_err(invalid)?;
            postings.extend(quorate_app::index_keys(&record).map(|key| (key, place)));
        }
        // Stable, so the places stay in order. Most keys repeat, which makes this faster than sorting the pairs.
        postings.sort_by_key(|(key, _)| *key);
        postings.dedup();
        let span = span_of(segment.number());
        self.write_postings(span, &postings).map_err(io::Error::other)?;
        self.shelf.lock().add_span(span, self.index.bytes(span));
        self.merge_around(segment.number(), first_kept)
    }

    /// Visits every record in the range that has all keys. The range must lie within one file.
    pub(super) fn search(
        &self,
        range: Range<u64>,
        keys: &[u64],
        ascending: bool,
        visit: &mut dyn FnMut(u64) -> bool,
    ) -> io::Result<()> {
        loop {
            let span = self.shelf.lock().span_of(range.start, range.end);
            let span = span.ok_or_else(|| invalid("these records are not in the index"))?;
            match self.index.read(span) {
                Ok(postings) => {
                    let searched = postings.search(range, keys, ascending, visit);
                    return searched.map_err(|error| self.discard(span, error));
                }
                // Merged a moment ago: another file covers the range now.
                Err(_) if self.shelf.lock().span_of(range.start, range.end) != Some(span) => {}
                Err(error) => return Err(self.discard(span, error)),
            }
        }
    }

    /// Removes an unusable index file, so that its segments are indexed again.
    fn discard(&self, span: Span, error: PostingError) -> io::Error {
        self.shelf.lock().remove_spans(&[span]);
        if let Err(error) = self.index.remove(span) {
            tracing::warn!(%error, "could not remove an index file");
        }
        invalid(error)
    }

    fn write_postings(&self, span: Span, postings: &[(u64, u32)]) -> Result<(), PostingError> {
        let mut writer = self.index.create(span)?;
        for list in postings.chunk_by(|one, next| one.0 == next.0) {
            let places = list.iter().map(|(_, place)| *place);
            writer.add(list[0].0, places)?;
        }
        writer.finish()
    }

    fn merge_around(&self, segment: u64, first_kept: u64) -> io::Result<()> {
        let group = segment - segment % SEGMENTS_PER_MERGE;
        let members = group.max(first_kept)..group + SEGMENTS_PER_MERGE;
        let parts: Vec<Span> = members.map(span_of).collect();
        let complete = {
            let shelf = self.shelf.lock();
            let own_file = |part: &Span| shelf.span_of(part.first, part.end()) == Some(*part);
            parts.iter().all(own_file)
        };
        if !complete || parts.len() < 2 {
            return Ok(());
        }
        let whole = match self.index.merge(&parts) {
            Ok(whole) => whole,
            Err(error) => {
                // Which part is damaged is not checked: all are built again, which takes a few seconds.
                self.shelf.lock().remove_spans(&parts);
                return Err(invalid(error));
            }
        };
        {
            let mut shelf = self.shelf.lock();
            shelf.remove_spans(&parts);
            shelf.add_span(whole, self.index.bytes(whole));
        }
        for part in parts {
            self.index.remove(part).map_err(io::Error::other)?;
        }
        Ok(())
    }
}

const _: () = assert!(
    SEGMENTS_PER_MERGE * RECORDS_PER_SEGMENT <= u32::MAX as u64,
    "postings of a merged file are 32 bits wide"
);
