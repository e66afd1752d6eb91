//! The state as a snapshot holds it: rows (key and value, as core makes them), each in a record made of the key's
//! length in two bytes, the key and the value.

use std::collections::VecDeque;
use std::panic::resume_unwind;
use std::{io, thread};

use quorate_core::{DamagedImage, DecodedRow, State, StateBuilder};

use crate::limits::{DECODED_RECORDS, DECODING_THREADS};

/// Decodes full batches of records on other threads while this one reads on. Rows are added in their order, so a
/// snapshot of a later level is refused for its level, and not for a row that this release cannot decode.
pub(crate) fn read_state(mut records: impl Iterator<Item = io::Result<Vec<u8>>>) -> io::Result<State> {
    let threads = thread::available_parallelism().map_or(1, |cores| cores.get().min(DECODING_THREADS));
    let mut builder = StateBuilder::default();
    thread::scope(|scope| {
        let mut decoding = VecDeque::<thread::ScopedJoinHandle<'_, _>>::new();
        loop {
            let batch = records.by_ref().take(DECODED_RECORDS).collect::<io::Result<Vec<_>>>()?;
            let is_last = batch.len() < DECODED_RECORDS;
            while (is_last || decoding.len() == threads)
                && let Some(oldest) = decoding.pop_front()
            {
                add(&mut builder, oldest.join().unwrap_or_else(|panic| resume_unwind(panic)))?;
            }
            if is_last {
                return add(&mut builder, decode(&batch));
            }
            decoding.push_back(thread::Builder::new().spawn_scoped(scope, move || decode(&batch))?);
        }
    })?;
    builder.finish().map_err(damaged)
}

fn decode(records: &[Vec<u8>]) -> Vec<io::Result<DecodedRow>> {
    records.iter().map(|record| read_record(record)).collect()
}

fn add(builder: &mut StateBuilder, rows: Vec<io::Result<DecodedRow>>) -> io::Result<()> {
    rows.into_iter().try_for_each(|row| builder.add(row?).map_err(damaged))
}

fn damaged(error: DamagedImage) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

pub(crate) fn write_record(key: &[u8], value: &[u8]) -> Vec<u8> {
    let length = u16::try_from(key.len()).expect("invariant: a row's key is a table number and an id or a name");
    let mut record = Vec::with_capacity(2 + key.len() + value.len());
    record.extend_from_slice(&length.to_be_bytes());
    record.extend_from_slice(key);
    record.extend_from_slice(value);
    record
}

fn read_record(record: &[u8]) -> io::Result<DecodedRow> {
    let cut = || io::Error::new(io::ErrorKind::InvalidData, "a record of the snapshot is truncated");
    let (length, rest) = record.split_first_chunk::<2>().ok_or_else(cut)?;
    let (key, value) = rest
        .split_at_checked(usize::from(u16::from_be_bytes(*length)))
        .ok_or_else(cut)?;
    DecodedRow::new(key, value).map_err(damaged)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The records of a state with enough audit records for a few batches.
    fn records() -> Vec<Vec<u8>> {
        const AUDIT: u8 = 14;
        let key = |seq: u64| [&[AUDIT][..], &seq.to_be_bytes()].concat();
        let audit = (0..3 * DECODED_RECORDS as u64).map(|seq| (key(seq), seq.to_be_bytes().to_vec()));
        let rows = Vec::from_iter(State::new().rows().chain(audit));
        rows.iter().map(|(key, value)| write_record(key, value)).collect()
    }

    #[test]
    fn every_batch_of_a_large_snapshot_is_loaded() {
        let state = read_state(records().into_iter().map(Ok)).unwrap();
        assert!(
            state
                .rows()
                .map(|(key, value)| write_record(&key, &value))
                .eq(records())
        );
    }

    #[test]
    fn a_later_level_is_reported_before_the_rows_that_only_it_can_decode() {
        let refusal = |first: &[Vec<u8>]| {
            let error = read_state(first.iter().cloned().chain(records()).map(Ok))
                .err()
                .unwrap();
            error.downcast::<DamagedImage>().unwrap()
        };
        let level_and_user = [write_record(&[0], &[23]), write_record(&[3], b"unknown")];
        assert!(matches!(refusal(&level_and_user), DamagedImage::Newer(_)));
        assert!(matches!(refusal(&level_and_user[1..]), DamagedImage::Value(_)));
    }
}
