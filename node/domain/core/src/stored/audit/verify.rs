use std::{borrow::Borrow, sync::Arc};

use crate::{
    audit::{AuditRecord, Checkpoint, Head, Segment, chain::next_head},
    limits,
};

/// The result of verifying an intact chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Verified {
    /// The first record that was verified; above 0 if a retention rule has dropped older segments.
    pub first_seq: u64,
    /// How many records were verified.
    pub records: u64,
    /// The head over all of them.
    pub head: Head,
}

impl Verified {
    /// The number of the next record.
    pub fn next_seq(&self) -> u64 {
        self.first_seq.saturating_add(self.records)
    }
}

/// The first fault in a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ChainFault {
    /// A segment is missing, duplicated or out of order.
    #[error("expected segment {expected}, found segment {found}")]
    MissingSegment {
        /// The expected segment.
        expected: u64,
        /// The segment found in its place.
        found: u64,
    },
    /// A segment does not continue the one before it.
    #[error("segment {segment} does not continue the segment before it")]
    BrokenLink {
        /// The number of the segment.
        segment: u64,
    },
    /// The records of a segment do not hash to its head: one was edited, deleted, added or moved.
    #[error("the records of segment {segment} do not hash to its head")]
    AlteredSegment {
        /// The number of the segment.
        segment: u64,
    },
    /// A record cannot be read, or its number does not match its place.
    #[error("record {seq} is unreadable or out of order")]
    MisplacedRecord {
        /// The expected number.
        seq: u64,
    },
    /// The chain is consistent but does not end in the expected head: its end was cut off, or all of it was rewritten.
    #[error("the chain does not end in the expected head")]
    UnexpectedHead,
    /// The chain is consistent, but this release cannot read one of its records.
    #[error("record {seq} is from a later release, which this version cannot read")]
    NewerRecord {
        /// The number of the first such record.
        seq: u64,
    },
}

/// What every release writes at the start of a record.
#[derive(minicbor::Decode)]
struct Numbered {
    #[n(0)]
    seq: u64,
}

/// Checks closed segments in order, then the open records, against a head known from elsewhere. Takes segments one at a
/// time, so that years of them need not be in memory at once.
///
/// # Errors
/// The first fault in the chain.
pub fn verify<'a>(
    from: Checkpoint,
    segments: impl IntoIterator<Item: Borrow<Segment>>,
    open: impl IntoIterator<Item = &'a Arc<[u8]>>,
    expected_head: Head,
) -> Result<Verified, ChainFault> {
    let mut walk = Verifier::from(from);
    for segment in segments {
        walk.segment(segment.borrow())?;
    }
    for record in open {
        walk.record(record)?;
    }
    walk.finish(expected_head)
}

/// Verifies a chain step by step.
#[derive(Debug, Clone)]
pub struct Verifier {
    walk: Verified,
    first_unreadable: Option<u64>,
}

impl From<Checkpoint> for Verifier {
    fn from(from: Checkpoint) -> Self {
        Verifier::after(from.segment, from.head)
    }
}

impl Verifier {
    /// Starts at the first record of a segment, after this head.
    pub(super) fn after(segment: u64, base: Head) -> Self {
        let walk = Verified {
            first_seq: segment.saturating_mul(limits::RECORDS_PER_SEGMENT),
            records: 0,
            head: base,
        };
        Verifier {
            walk,
            first_unreadable: None,
        }
    }

    /// What has been verified so far.
    pub fn so_far(&self) -> Verified {
        self.walk
    }

    /// Checks the next closed segment.
    ///
    /// # Errors
    /// The first fault in it.
    pub fn segment(&mut self, segment: &Segment) -> Result<(), ChainFault> {
        let number = segment.number();
        let expected = self.walk.next_seq() / limits::RECORDS_PER_SEGMENT;
        if number != expected {
            return Err(ChainFault::MissingSegment {
                expected,
                found: number,
            });
        }
        if segment.base() != self.walk.head {
            return Err(ChainFault::BrokenLink { segment: number });
        }
        for record in segment.records() {
            self.record(record)?;
        }
        let complete = segment.records().len() as u64 == limits::RECORDS_PER_SEGMENT;
        match complete && self.walk.head == segment.head() {
            true => Ok(()),
            false => Err(ChainFault::AlteredSegment { segment: number }),
        }
    }

    /// Checks the next record. One that only a later release can read is hashed all the same, so that the heads tell it
    /// from one that was changed.
    ///
    /// # Errors
    /// It has no number, or another one.
    pub fn record(&mut self, bytes: &[u8]) -> Result<(), ChainFault> {
        let seq = self.walk.next_seq();
        let found = AuditRecord::from_bytes(bytes).map(|record| record.seq).or_else(|_| {
            self.first_unreadable.get_or_insert(seq);
            minicbor::decode::<Numbered>(bytes).map(|record| record.seq)
        });
        if found.ok() != Some(seq) {
            return Err(ChainFault::MisplacedRecord { seq });
        }
        self.walk.records += 1;
        self.walk.head = next_head(&self.walk.head, bytes);
        Ok(())
    }

    /// What was verified, if it ends in this head and all of it could be read.
    ///
    /// # Errors
    /// [`ChainFault::UnexpectedHead`] or [`ChainFault::NewerRecord`].
    pub fn finish(self, expected_head: Head) -> Result<Verified, ChainFault> {
        if self.walk.head != expected_head {
            return Err(ChainFault::UnexpectedHead);
        }
        match self.first_unreadable {
            Some(seq) => Err(ChainFault::NewerRecord { seq }),
            None => Ok(self.walk),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_of_a_later_release_is_neither_valid_nor_tampered_with() {
        // Number 0, time 1, and an entry of the kind 9999.
        let record: Arc<[u8]> = Arc::from(*b"\x83\x00\x01\x82\x19\x27\x0f\x80");
        let check = |head| verify(Checkpoint::default(), Vec::<Segment>::new(), [&record], head);
        let head = next_head(&Checkpoint::default().head, &record);
        assert_eq!(check(head), Err(ChainFault::NewerRecord { seq: 0 }));
        assert_eq!(check([0; 32]), Err(ChainFault::UnexpectedHead));
    }
}
