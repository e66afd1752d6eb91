//! The records that the log's files consist of.
//!
//! ```text
//! record   type u32 | fields | crc32 of both, as u64                  (all numbers big-endian)
//!
//! type 0   vote                       type 3   truncate after: id?
//! type 1   entry: id, payload         type 4   purge up to: id
//! type 2   commit: id                 type 5   checkpoint: 1u8, vote?, last id?, committed id?, purged id?, 0u8
//!
//! id       'L' | branch u32 | term u64 | node u64 | index u64
//! vote     'V' | term u64 | node u64 | committed u8 | synced u64
//! payload  'P' | length u32 | synced u64 | crc32 of "quorate payload" and both | bytes
//! x?       0u8, or 1u8 and x
//! ```
//!
//! Only its fields show how far a record reaches. A flipped bit in the length of a payload would make it seem to reach
//! past the end of the file, like a torn write. So the length has a checksum of its own.
//!
//! *synced* is how far the log was known to be on disk when the record was written. After a crash it distinguishes a
//! write that never happened (no later record knew of it) from one that was confirmed and has decayed since: see
//! [`super::scan`].
//!
//! *branch* counts how often this log had been truncated, opened or moved ahead when the entry was written. In Raft, a
//! truncated entry can come back, or be replaced by one of an older leader. With the branch in front, what was written
//! later always has the greater id. It is not visible outside this module's parent.
//!
//! The letters make a run of zeros, or of anything else, fail early: the search for valid records after a damaged one
//! tries every byte offset.

use std::io;

use bytes::{BufMut, Bytes};

use crate::{LogId, Vote};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Record {
    Vote(SavedVote),
    Entry(EntryId, Payload),
    Commit(EntryId),
    TruncateAfter(Option<EntryId>),
    PurgeUpto(EntryId),
    /// The first record of every chunk, so that the chunks before it can be deleted.
    Checkpoint(Summary),
}

/// What the records up to some point come to.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Summary {
    pub(super) vote: Option<SavedVote>,
    /// The last entry, or the purge point if nothing follows it.
    pub(super) last: Option<EntryId>,
    pub(super) committed: Option<EntryId>,
    pub(super) purged: Option<EntryId>,
}

/// A log id, ordered first by when it was written, then by whom.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct EntryId {
    pub(super) branch: u32,
    pub(super) id: LogId,
}

/// The command bytes of a log entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Payload {
    pub(super) bytes: Bytes,
    /// Global offset up to which the log was known to be on disk when this was written.
    pub(super) synced: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SavedVote {
    pub(super) vote: Vote,
    /// See [`Payload::synced`].
    pub(super) synced: u64,
}

pub(super) const HIGHEST_TYPE: u8 = 5;

impl Record {
    /// How far the log was on disk when this record was written, if the record says so.
    pub(super) fn synced(&self) -> Option<u64> {
        match self {
            Record::Vote(saved) => Some(saved.synced),
            Record::Entry(_, payload) => Some(payload.synced),
            Record::Checkpoint(summary) => summary.vote.map(|saved| saved.synced),
            Record::Commit(_) | Record::TruncateAfter(_) | Record::PurgeUpto(_) => None,
        }
    }

    /// Adds the record to `out`.
    pub(super) fn write(&self, out: &mut Vec<u8>) {
        let start = out.len();
        let mut typed = |number, fields: &dyn Field| {
            out.put_u32(number);
            fields.write(out);
        };
        match self {
            Record::Vote(saved) => typed(0, saved),
            Record::Entry(id, payload) => {
                typed(1, id);
                payload.write(out);
            }
            Record::Commit(id) => typed(2, id),
            Record::TruncateAfter(id) => typed(3, id),
            Record::PurgeUpto(id) => typed(4, id),
            Record::Checkpoint(summary) => typed(5, summary),
        }
        out.put_u64(crc32fast::hash(&out[start..]).into());
    }

    /// Takes the next record from `input`.
    ///
    /// # Errors
    /// `UnexpectedEof` if `input` ends within the record, `InvalidData` if it is damaged.
    pub(super) fn read(input: &mut &[u8]) -> io::Result<Record> {
        let whole = *input;
        let record = match u32::from_be_bytes(array(input)?) {
            0 => Record::Vote(Field::read(input)?),
            1 => Record::Entry(Field::read(input)?, Field::read(input)?),
            2 => Record::Commit(Field::read(input)?),
            3 => Record::TruncateAfter(Field::read(input)?),
            4 => Record::PurgeUpto(Field::read(input)?),
            5 => Record::Checkpoint(Field::read(input)?),
            _ => return Err(damaged("a record has an unknown type")),
        };
        let checksum = crc32fast::hash(&whole[..whole.len() - input.len()]);
        match number(input)? == u64::from(checksum) {
            true => Ok(record),
            false => Err(damaged("a record does not match its checksum")),
        }
    }
}

trait Field {
    fn write(&self, out: &mut Vec<u8>);
    fn read(input: &mut &[u8]) -> io::Result<Self>
    where
        Self: Sized;
}

impl Field for EntryId {
    fn write(&self, out: &mut Vec<u8>) {
        out.put_u8(b'L');
        out.put_u32(self.branch);
        out.put_u64(self.id.term);
        out.put_u64(self.id.node);
        out.put_u64(self.id.index);
    }

    fn read(input: &mut &[u8]) -> io::Result<Self> {
        expect(input, b'L')?;
        let branch = u32::from_be_bytes(array(input)?);
        let (term, node, index) = (number(input)?, number(input)?, number(input)?);
        Ok(EntryId {
            branch,
            id: LogId { term, node, index },
        })
    }
}

impl Field for SavedVote {
    fn write(&self, out: &mut Vec<u8>) {
        out.put_u8(b'V');
        out.put_u64(self.vote.term);
        out.put_u64(self.vote.node);
        out.put_u8(self.vote.committed.into());
        out.put_u64(self.synced);
    }

    fn read(input: &mut &[u8]) -> io::Result<Self> {
        expect(input, b'V')?;
        let (term, node, committed) = (number(input)?, number(input)?, flag(input)?);
        Ok(SavedVote {
            vote: Vote { term, node, committed },
            synced: number(input)?,
        })
    }
}

impl Field for Payload {
    fn write(&self, out: &mut Vec<u8>) {
        let length = u32::try_from(self.bytes.len()).expect("invariant: payloads are limited");
        out.put_u8(b'P');
        out.put_u32(length);
        out.put_u64(self.synced);
        out.put_u32(header_checksum(length, self.synced));
        out.put_slice(&self.bytes);
    }

    fn read(input: &mut &[u8]) -> io::Result<Self> {
        expect(input, b'P')?;
        let (length, synced) = (u32::from_be_bytes(array(input)?), number(input)?);
        if u32::from_be_bytes(array(input)?) != header_checksum(length, synced) {
            return Err(damaged("the length of a payload does not match its checksum"));
        }
        let bytes = Bytes::copy_from_slice(take(input, length as usize)?);
        Ok(Payload { bytes, synced })
    }
}

impl Field for Summary {
    fn write(&self, out: &mut Vec<u8>) {
        out.put_u8(1);
        self.vote.write(out);
        self.last.write(out);
        self.committed.write(out);
        self.purged.write(out);
        out.put_u8(0);
    }

    fn read(input: &mut &[u8]) -> io::Result<Self> {
        expect(input, 1)?;
        let summary = Summary {
            vote: Field::read(input)?,
            last: Field::read(input)?,
            committed: Field::read(input)?,
            purged: Field::read(input)?,
        };
        expect(input, 0)?;
        Ok(summary)
    }
}

impl<T: Field> Field for Option<T> {
    fn write(&self, out: &mut Vec<u8>) {
        out.put_u8(self.is_some().into());
        if let Some(field) = self {
            field.write(out);
        }
    }

    fn read(input: &mut &[u8]) -> io::Result<Self> {
        flag(input)?.then(|| T::read(input)).transpose()
    }
}

fn header_checksum(length: u32, synced: u64) -> u32 {
    let mut crc = crc32fast::Hasher::new();
    crc.update(b"quorate payload");
    crc.update(&length.to_be_bytes());
    crc.update(&synced.to_be_bytes());
    crc.finalize()
}

fn expect(input: &mut &[u8], mark: u8) -> io::Result<()> {
    match array(input)? == [mark] {
        true => Ok(()),
        false => Err(damaged("a field lacks its mark")),
    }
}

fn flag(input: &mut &[u8]) -> io::Result<bool> {
    match array(input)? {
        [flag @ (0 | 1)] => Ok(flag == 1),
        [_] => Err(damaged("a flag is neither 0 nor 1")),
    }
}

fn number(input: &mut &[u8]) -> io::Result<u64> {
    array(input).map(u64::from_be_bytes)
}

fn array<const N: usize>(input: &mut &[u8]) -> io::Result<[u8; N]> {
    Ok(take(input, N)?.try_into().expect("invariant: N bytes were taken"))
}

fn take<'a>(input: &mut &'a [u8], length: usize) -> io::Result<&'a [u8]> {
    input.split_off(..length).ok_or(io::ErrorKind::UnexpectedEof.into())
}

pub(super) fn damaged(what: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::option::of;
    use proptest::prelude::*;

    fn entry_id() -> impl Strategy<Value = EntryId> {
        any::<(u32, u64, u64, u64)>().prop_map(|(branch, term, node, index)| EntryId {
            branch,
            id: LogId { term, node, index },
        })
    }

    fn vote() -> impl Strategy<Value = SavedVote> {
        any::<(u64, u64, bool, u64)>().prop_map(|(term, node, committed, synced)| SavedVote {
            vote: Vote { term, node, committed },
            synced,
        })
    }

    fn record() -> impl Strategy<Value = Record> {
        let bytes = prop::collection::vec(any::<u8>(), 0..600);
        let payload = (bytes, any::<u64>()).prop_map(|(bytes, synced)| Payload {
            bytes: bytes.into(),
            synced,
        });
        let summary = (of(vote()), of(entry_id()), of(entry_id()), of(entry_id()));
        prop_oneof![
            vote().prop_map(Record::Vote),
            (entry_id(), payload).prop_map(|(at, payload)| Record::Entry(at, payload)),
            entry_id().prop_map(Record::Commit),
            of(entry_id()).prop_map(Record::TruncateAfter),
            entry_id().prop_map(Record::PurgeUpto),
            summary.prop_map(|(vote, last, committed, purged)| Record::Checkpoint(Summary {
                vote,
                last,
                committed,
                purged
            })),
        ]
    }

    fn encode(record: &Record) -> Vec<u8> {
        let mut bytes = Vec::new();
        record.write(&mut bytes);
        bytes
    }

    proptest! {
        #[test]
        fn what_is_written_is_read_and_not_a_byte_more(record in record(), next in any::<u8>()) {
            let mut bytes = encode(&record);
            bytes.push(next);
            let mut rest = bytes.as_slice();
            prop_assert_eq!(Record::read(&mut rest).unwrap(), record);
            prop_assert_eq!(rest, [next]);
        }

        #[test]
        fn no_changed_byte_goes_unnoticed(record in record(), at in any::<prop::sample::Index>(), bits in 1_u8..) {
            let mut bytes = encode(&record);
            let at = at.index(bytes.len());
            bytes[at] ^= bits;
            prop_assert!(Record::read(&mut bytes.as_slice()).is_err());
        }

        #[test]
        fn a_changed_length_is_damage_and_never_an_end(
            payload in prop::collection::vec(any::<u8>(), 0..600), at in 0_usize..8, bits in 1_u8..,
        ) {
            let payload = Payload { bytes: payload.into(), synced: 0 };
            let mut bytes = encode(&Record::Entry(EntryId::default(), payload));
            // After type, id and letter.
            bytes[4 + 29 + 1 + at] ^= bits;
            let error = Record::read(&mut bytes.as_slice()).unwrap_err();
            prop_assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        }
    }
}
