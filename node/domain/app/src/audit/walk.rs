//! The audit as one sequence of records: closed segments from the archive, and open records from the state.

use std::ops::Range;
use std::sync::Arc;

use quorate_core::audit::{AuditRecord, Chain, Segment};
use quorate_core::command::ClockJump;
use quorate_core::{State, limits as core_limits};

use super::{AuditError, scoped};
use crate::ports::AuditArchive;

/// The audit at one state.
pub(super) struct Walk {
    /// Not the whole state: while anyone has that, applying an entry has to copy what it changes.
    chain: Chain,
    archive: Arc<dyn AuditArchive>,
    /// The state, if it is filtered.
    filtered: Option<Arc<State>>,
}

impl Walk {
    pub(super) fn new(state: Arc<State>, archive: Arc<dyn AuditArchive>) -> Self {
        Self {
            chain: state.audit().clone(),
            archive,
            filtered: Some(state).filter(|state| state.filter().is_some()),
        }
    }

    /// The same audit without the reader's scopes.
    pub(super) fn unfiltered(&self) -> Self {
        Self {
            chain: self.chain.clone(),
            archive: Arc::clone(&self.archive),
            filtered: None,
        }
    }

    pub(super) fn is_filtered(&self) -> bool {
        self.filtered.is_some()
    }

    /// The record as the reader may see it.
    pub(super) fn show(&self, record: AuditRecord) -> Option<AuditRecord> {
        match &self.filtered {
            Some(state) => scoped::show(state, record),
            None => Some(record),
        }
    }

    pub(super) fn chain(&self) -> &Chain {
        &self.chain
    }

    pub(super) fn archive(&self) -> &dyn AuditArchive {
        &*self.archive
    }

    /// The numbers of all existing records.
    pub(super) fn records(&self) -> Range<u64> {
        self.chain().checkpoint().first_seq()..self.chain().next_seq()
    }

    /// The numbers of the records in the open segment, which are in memory.
    pub(super) fn open(&self) -> Range<u64> {
        first_record(self.chain().open_segment())..self.chain().next_seq()
    }

    /// A closed segment: from the state as long as it has it, otherwise from the archive.
    pub(super) fn segment(&self, number: u64) -> Result<Arc<Segment>, AuditError> {
        if let Some(segment) = self.in_memory(number) {
            return Ok(Arc::clone(segment));
        }
        self.archive
            .segment(number)
            .map_err(|source| AuditError::Segment { number, source })
    }

    /// Reads one record without reading the rest of its segment.
    pub(super) fn record(&self, seq: u64) -> Result<AuditRecord, AuditError> {
        let number = segment_of(seq);
        let place = (seq % core_limits::RECORDS_PER_SEGMENT) as usize;
        if self.open().contains(&seq) {
            let bytes = self.chain().open_record(seq).map_or(&[][..], |bytes| bytes);
            return Ok(AuditRecord::from_bytes(bytes)?);
        }
        if let Some(segment) = self.in_memory(number) {
            let bytes = segment.records().get(place).map_or(&[][..], |bytes| bytes);
            return Ok(AuditRecord::from_bytes(bytes)?);
        }
        let stored = self.archive.record(seq);
        stored.map_err(|source| AuditError::Segment { number, source })
    }

    fn in_memory(&self, number: u64) -> Option<&Arc<Segment>> {
        let mut closed = self.chain.closed_segments().iter();
        closed.find(|segment| segment.number() == number)
    }

    /// The part of `records` that holds all records in the time range. Nothing else is in it, unless time was turned
    /// back in between.
    pub(super) fn within(
        &self,
        records: Range<u64>,
        since_ms: Option<u64>,
        until_ms: Option<u64>,
    ) -> Result<Range<u64>, AuditError> {
        let mut found: Option<Range<u64>> = None;
        for run in self.runs(&records) {
            let start = since_ms.map_or(Ok(run.start), |since_ms| self.first_at(&run, since_ms))?;
            let end = until_ms.map_or(Ok(run.end), |until_ms| self.first_at(&run, until_ms))?;
            if start < end {
                found = Some(found.map_or(start, |found| found.start)..end);
            }
        }
        Ok(found.unwrap_or(records.end..records.end))
    }

    /// The times of the last record until this time and of the first one after it, among the newest run of records.
    /// `None` if that run begins only after the jump.
    pub(super) fn leap(&self, beyond_ms: u64) -> Result<Option<ClockJump>, AuditError> {
        let Some(run) = self.runs(&self.records()).pop() else {
            return Ok(None);
        };
        let after = self.first_at(&run, beyond_ms.saturating_add(1))?;
        if !run.contains(&after) {
            return Ok(None);
        }
        let before_ms = match after.checked_sub(1) {
            None => 0,
            Some(before) if after > run.start => self.record(before)?.at_ms,
            Some(_) => return Ok(None),
        };
        Ok(Some(ClockJump {
            before_ms,
            after_ms: self.record(after)?.at_ms,
        }))
    }

    /// The records in runs, in each of which time never decreases.
    pub(super) fn runs(&self, records: &Range<u64>) -> Vec<Range<u64>> {
        let turns = self.chain().turns().filter(|turn| records.contains(turn));
        let starts: Vec<u64> = std::iter::once(records.start).chain(turns).collect();
        let ends = starts.iter().copied().skip(1).chain([records.end]);
        starts.iter().zip(ends).map(|(start, end)| *start..end).collect()
    }

    /// The number of the first record of a run at or after a time; the end of the run if there is none.
    fn first_at(&self, run: &Range<u64>, at_ms: u64) -> Result<u64, AuditError> {
        // The segments that end within the run.
        let mut seals = self
            .chain()
            .seals()
            .filter(|(number, _)| run.contains(&(first_record(number + 1) - 1)));
        let segment = seals.find(|(_, seal)| seal.last_ms >= at_ms);
        let segment = segment.map_or(segment_of(run.end), |(number, _)| number);
        let mut low = first_record(segment).max(run.start);
        let mut high = first_record(segment + 1).min(run.end);
        while low < high {
            let middle = low + (high - low) / 2;
            match self.record(middle)?.at_ms < at_ms {
                true => low = middle + 1,
                false => high = middle,
            }
        }
        Ok(low)
    }
}

pub(super) const fn segment_of(seq: u64) -> u64 {
    seq / core_limits::RECORDS_PER_SEGMENT
}

pub(super) const fn first_record(segment: u64) -> u64 {
    segment.saturating_mul(core_limits::RECORDS_PER_SEGMENT)
}
