//! What the archive knows about its files without reading them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_core::audit::Segment;
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_storage::Span;

/// Segments by number, and the index by its first record.
#[derive(Default)]
pub(super) struct Shelf {
    /// Segments that have a file.
    pub present: BTreeSet<u64>,
    /// Segments that have just closed and have no file yet.
    pub writing: BTreeMap<u64, Arc<Segment>>,
    /// Segments found genuine since this node started.
    pub checked: BTreeSet<u64>,
    /// Segments found damaged or not genuine.
    pub suspect: BTreeSet<u64>,
    /// Everything below this segment has been dropped.
    pub first_kept: u64,
    /// Index files with their sizes. They do not overlap.
    spans: BTreeMap<Span, u64>,
}

impl Shelf {
    pub fn new(present: BTreeSet<u64>, spans: BTreeMap<Span, u64>) -> Self {
        Shelf {
            present,
            spans,
            ..Shelf::default()
        }
    }

    pub fn is_here(&self, segment: u64) -> bool {
        self.writing.contains_key(&segment) || self.present.contains(&segment) && !self.suspect.contains(&segment)
    }

    /// A segment that waits to be written is genuine too: its records were hashed as they came.
    pub fn is_known_genuine(&self, segment: u64) -> bool {
        self.checked.contains(&segment) || self.writing.contains_key(&segment)
    }

    /// Whether a segment that is here needs no more work.
    pub fn is_done(&self, segment: u64) -> bool {
        self.checked.contains(&segment) && self.is_indexed(segment)
    }

    pub fn is_indexed(&self, segment: u64) -> bool {
        let span = span_of(segment);
        self.span_of(span.first, span.end()).is_some()
    }

    /// Records that a segment closed here is on disk. It counts as checked, because its records were hashed as they
    /// came.
    pub fn written(&mut self, segment: u64) {
        self.writing.remove(&segment);
        self.suspect.remove(&segment);
        self.checked.insert(segment);
    }

    /// Forgets everything that lies entirely below a segment, and returns the files that this concerns.
    pub fn take_below(&mut self, first_kept: u64) -> (Vec<u64>, Vec<Span>) {
        self.first_kept = first_kept;
        let segments: Vec<u64> = self.present.range(..first_kept).copied().collect();
        self.present = self.present.split_off(&first_kept);
        self.checked = self.checked.split_off(&first_kept);
        self.suspect = self.suspect.split_off(&first_kept);
        let first_record = first_kept * RECORDS_PER_SEGMENT;
        let spans: Vec<Span> = self.spans().filter(|span| span.end() <= first_record).collect();
        self.spans.retain(|span, _| span.end() > first_record);
        (segments, spans)
    }

    pub fn spans(&self) -> impl Iterator<Item = Span> + '_ {
        self.spans.keys().copied()
    }

    /// The index file that covers these records.
    pub fn span_of(&self, first: u64, end: u64) -> Option<Span> {
        let upto = Span {
            first,
            records: u64::MAX,
        };
        let (span, _) = self.spans.range(..=upto).next_back()?;
        (end <= span.end()).then_some(*span)
    }

    pub fn add_span(&mut self, span: Span, bytes: u64) {
        self.spans.insert(span, bytes);
    }

    pub fn remove_spans(&mut self, spans: &[Span]) {
        self.spans.retain(|span, _| !spans.contains(span));
    }

    pub fn index_bytes(&self) -> u64 {
        self.spans.values().sum()
    }
}

/// The records of a segment.
pub(super) fn span_of(segment: u64) -> Span {
    Span {
        first: segment * RECORDS_PER_SEGMENT,
        records: RECORDS_PER_SEGMENT,
    }
}
