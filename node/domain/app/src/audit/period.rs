//! Reading all records of a period, with one segment in memory at a time.

use std::ops::{ControlFlow, Range};

use quorate_core::audit::{AuditRecord, Entry, IsolationAct};
use tokio::time::Instant;

use super::walk::{Walk, first_record, segment_of};
use super::{AuditError, AuditFilter, AuditQuery, AuditReader, list};
use crate::limits;
use crate::ports::Order;

/// Why records of a period may be missing. Times are in ms since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AuditGap {
    /// The records before this time were deleted.
    DeletedBefore(u64),
    /// The cluster was created at this time.
    Created(u64),
    /// A restore or a recovery went back to an earlier state.
    Restored { state_ms: u64, at_ms: u64 },
    /// The journal of an isolation that started at this time was damaged.
    JournalDamaged { began_ms: u64, lost_entries: u64 },
    /// Not all restores and damaged journals may have been found.
    LossesUnknown,
    /// Up to this many records cannot be read on this node.
    Unreadable(u64),
    /// The deadline passed before the records from this time on were read.
    StoppedAt(u64),
}

impl AuditReader {
    /// Passes each record of the period that the reader may see to `visit`, oldest first, until that breaks. It blocks.
    ///
    /// # Errors
    /// [`AuditError`].
    pub fn read_period(
        &self,
        period_ms: &Range<u64>,
        deadline: Instant,
        visit: &mut dyn FnMut(&AuditRecord) -> ControlFlow<()>,
    ) -> Result<Vec<AuditGap>, AuditError> {
        let walk = self.walk();
        let mut gaps = known_gaps(&walk.unfiltered(), period_ms, deadline)?;
        let range = walk.within(walk.records(), Some(period_ms.start), Some(period_ms.end));
        let mut left = range.unwrap_or_else(|_| walk.records());
        let mut unreadable = 0;
        'segments: while !left.is_empty() {
            let part = left.start..first_record(segment_of(left.start) + 1).min(left.end);
            let mut records = read(&walk, &part);
            unreadable += part.end - part.start - records.len() as u64;
            records.retain(|record| period_ms.contains(&record.at_ms));
            if let Some(next) = records.first().filter(|_| Instant::now() >= deadline) {
                gaps.push(AuditGap::StoppedAt(next.at_ms));
                break;
            }
            for record in records.into_iter().filter_map(|record| walk.show(record)) {
                if visit(&record).is_break() {
                    break 'segments;
                }
            }
            left.start = part.end;
        }
        gaps.extend((unreadable > 0).then_some(AuditGap::Unreadable(unreadable)));
        Ok(gaps)
    }
}

/// Those of these records of one segment that can be read.
fn read(walk: &Walk, part: &Range<u64>) -> Vec<AuditRecord> {
    if walk.open().contains(&part.start) {
        return part.clone().filter_map(|seq| walk.record(seq).ok()).collect();
    }
    let number = segment_of(part.start);
    let Ok(segment) = walk.segment(number) else {
        return Vec::new();
    };
    let numbered = (first_record(number)..).zip(segment.records());
    let wanted = numbered.filter(|(seq, _)| part.contains(seq));
    wanted
        .filter_map(|(_, bytes)| AuditRecord::from_bytes(bytes).ok())
        .collect()
}

/// What the audit itself says that it lacks.
fn known_gaps(walk: &Walk, period_ms: &Range<u64>, deadline: Instant) -> Result<Vec<AuditGap>, AuditError> {
    let first = walk.records().start;
    let oldest_ms = match walk.record(first) {
        Ok(record) => Some(record.at_ms),
        Err(_) => walk
            .chain()
            .seal(segment_of(first))
            .filter(|_| first > 0)
            .map(|seal| seal.last_ms),
    };
    let oldest_ms = oldest_ms.filter(|at_ms| *at_ms >= period_ms.start);
    let mut gaps = Vec::from_iter(oldest_ms.map(|at_ms| match first {
        0 => AuditGap::Created(at_ms),
        _ => AuditGap::DeletedBefore(at_ms),
    }));
    let mut is_complete = true;
    for kind in ["cluster_restored", "cluster_recovered", "isolation_returned"] {
        // A loss that is recorded after the period can reach back into it.
        let query = AuditQuery {
            filter: AuditFilter {
                kind: Some(kind.to_owned()),
                since_ms: Some(period_ms.start),
                ..AuditFilter::default()
            },
            range: walk.records(),
            order: Order::OldestFirst,
            limit: limits::AUDIT_PAGE_MAX,
            deadline,
        };
        let found = list(walk, &query)?;
        is_complete &= found.left.is_empty() && found.unavailable == 0;
        gaps.extend(found.records.iter().filter_map(|record| match &record.entry {
            Entry::Restored(restored) if restored.backup_ms < period_ms.end => Some(AuditGap::Restored {
                state_ms: restored.backup_ms,
                at_ms: record.at_ms,
            }),
            Entry::Isolation(entry) => match &entry.act {
                IsolationAct::Returned(it) if it.lost_entries > 0 && it.began_ms < period_ms.end => {
                    Some(AuditGap::JournalDamaged {
                        began_ms: it.began_ms,
                        lost_entries: it.lost_entries,
                    })
                }
                _ => None,
            },
            _ => None,
        }));
    }
    gaps.extend((!is_complete).then_some(AuditGap::LossesUnknown));
    Ok(gaps)
}
