//! The journal of an isolated node: records that are appended and synced one by one, and the latest time it has seen.
//!
//! ```text
//! records   for each: length u32 | checksum of the length u32 | checksum of the content u32 | content
//! time      one such record, with the time as u64
//! damaged   the last `records` that had damage, for an examination
//! removed   empty; there if the node was told that it is no longer a member
//! bars      one such record, with the users whom root has barred; it outlasts the other files
//! ```
//!
//! Caveat: damage in the last record looks like a write that a power cut has interrupted, and that record is dropped.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;

use crate::durable;

const RECORDS: &str = "records";
const TIME: &str = "time";
const DAMAGED: &str = "damaged";
const REMOVED: &str = "removed";
const BARS: &str = "bars";
const HEADER_BYTES: usize = 12;

/// The journal in one folder, which is created with its first record.
#[derive(Debug)]
pub struct JournalStore {
    dir: PathBuf,
    file: Mutex<Option<File>>,
}

/// What a journal holds.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct JournalContent {
    /// Those that are intact, in order.
    pub records: Vec<Vec<u8>>,
    /// In ms since 1970; 0 if none was noted.
    pub latest_ms: u64,
    /// Whether a record before the last, or the time, is damaged.
    pub is_damaged: bool,
    /// See [`JournalStore::note_removal`].
    pub is_removed: bool,
    /// See [`JournalStore::note_bars`].
    pub bars: Option<Vec<u8>>,
    /// Whether that list is damaged.
    pub are_bars_lost: bool,
}

impl JournalStore {
    /// Nothing is touched yet.
    #[must_use]
    pub fn new(dir: &Path) -> Self {
        Self {
            dir: dir.to_owned(),
            file: Mutex::new(None),
        }
    }

    /// Reads everything, and cuts off an unfinished record. Call it before the first [`Self::append`].
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn read(&self) -> io::Result<JournalContent> {
        let (path, mut content) = (self.dir.join(RECORDS), JournalContent::default());
        let bytes = read_if_there(&path)?.unwrap_or_default();
        let (mut at, mut intact_end) = (0, 0);
        while at < bytes.len() {
            let Some(record) = unframe(&bytes[at..]) else {
                at += 1;
                continue;
            };
            content.is_damaged |= at > intact_end;
            content.records.push(record.to_vec());
            at += HEADER_BYTES + record.len();
            intact_end = at;
        }
        content.is_damaged |= !may_be_unfinished(&bytes[intact_end..]);
        if content.is_damaged {
            durable::write_whole(&self.dir.join(DAMAGED), &[&bytes])?;
        } else if intact_end < bytes.len() {
            let file = OpenOptions::new().write(true).open(&path)?;
            file.set_len(intact_end as u64)?;
            file.sync_all()?;
        }
        if let Some(time) = read_if_there(&self.dir.join(TIME))?.filter(|_| !bytes.is_empty()) {
            match unframe(&time).and_then(|bytes| bytes.try_into().ok()) {
                Some(bytes) => content.latest_ms = u64::from_be_bytes(bytes),
                None => content.is_damaged = true,
            }
        }
        content.is_removed = read_if_there(&self.dir.join(REMOVED))?.is_some();
        if let Some(bars) = read_if_there(&self.dir.join(BARS))? {
            content.bars = unframe(&bars).map(<[u8]>::to_vec);
            content.are_bars_lost = content.bars.is_none();
        }
        Ok(content)
    }

    /// Adds a record, durably.
    ///
    /// # Errors
    /// Any error of the file system. Append nothing more after that: a part of the record may have been written.
    pub fn append(&self, record: &[u8]) -> io::Result<()> {
        let mut slot = self.file.lock();
        let file = match &mut *slot {
            Some(file) => file,
            None => slot.insert(self.open()?),
        };
        file.write_all(&frame(record)?)?;
        file.sync_data()
    }

    /// Replaces the time, durably. The journal must have a record.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn note_time(&self, latest_ms: u64) -> io::Result<()> {
        durable::write_whole(&self.dir.join(TIME), &[&frame(&latest_ms.to_be_bytes())?])
    }

    /// Notes that the node is no longer a member, durably.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn note_removal(&self) -> io::Result<()> {
        durable::create_dir(&self.dir)?;
        durable::write_whole(&self.dir.join(REMOVED), &[])
    }

    /// Replaces the list of barred users, durably.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn note_bars(&self, bars: &[u8]) -> io::Result<()> {
        durable::create_dir(&self.dir)?;
        durable::write_whole(&self.dir.join(BARS), &[&frame(bars)?])
    }

    /// Removes the records and the notes, durably. The bars stay.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn clear(&self) -> io::Result<()> {
        *self.file.lock() = None;
        durable::remove(&self.dir.join(RECORDS))?;
        durable::remove(&self.dir.join(REMOVED))?;
        durable::remove(&self.dir.join(TIME))
    }

    fn open(&self) -> io::Result<File> {
        durable::create_dir(&self.dir)?;
        let mut options = OpenOptions::new();
        let file = options
            .append(true)
            .create(true)
            .mode(0o600)
            .open(self.dir.join(RECORDS))?;
        durable::sync_dir(&self.dir)?;
        Ok(file)
    }
}

fn read_if_there(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some),
    }
}

fn frame(record: &[u8]) -> io::Result<Vec<u8>> {
    let length = u32::try_from(record.len()).map_err(io::Error::other)?.to_be_bytes();
    let checksum = |bytes: &[u8]| crc32fast::hash(bytes).to_be_bytes();
    Ok([&length[..], &checksum(&length), &checksum(record), record].concat())
}

/// The content of the record at the start of these bytes, if it is intact.
fn unframe(bytes: &[u8]) -> Option<&[u8]> {
    let record = bytes.get(HEADER_BYTES..)?.get(..length_at(bytes)?)?;
    (Some(crc32fast::hash(record)) == number_at(bytes, 8)).then_some(record)
}

/// Whether a power cut can have left these bytes: at most one record, whose header may not have been written.
fn may_be_unfinished(tail: &[u8]) -> bool {
    match length_at(tail) {
        Some(length) => tail.len() <= HEADER_BYTES + length,
        None => tail.len() < HEADER_BYTES || tail.starts_with(&[0; 4]) || number_at(tail, 8) == Some(0),
    }
}

fn length_at(bytes: &[u8]) -> Option<usize> {
    let length = number_at(bytes, 0)?;
    (Some(crc32fast::hash(&length.to_be_bytes())) == number_at(bytes, 4)).then_some(length as usize)
}

fn number_at(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const WRITTEN: [&[u8]; 3] = [b"first", b"second", b"third"];

    fn written() -> (tempfile::TempDir, PathBuf, Vec<u8>) {
        let root = tempfile::tempdir().expect("a directory");
        let dir = root.path().join("journal");
        let store = JournalStore::new(&dir);
        assert_eq!(store.read().expect("reads"), JournalContent::default());
        WRITTEN.iter().for_each(|record| store.append(record).expect("appends"));
        store.note_time(7).expect("writes");
        let bytes = fs::read(dir.join(RECORDS)).expect("it is there");
        (root, dir, bytes)
    }

    #[test]
    fn an_interrupted_record_is_dropped_and_the_journal_continues() {
        let (_root, dir, bytes) = written();
        for missing in 1..=HEADER_BYTES + WRITTEN[2].len() {
            fs::write(dir.join(RECORDS), &bytes[..bytes.len() - missing]).expect("writes");
            let store = JournalStore::new(&dir);
            assert_eq!(store.read().expect("reads").records, WRITTEN[..2]);
            store.append(WRITTEN[2]).expect("appends");
            let content = store.read().expect("reads");
            assert!(content.records == WRITTEN && content.latest_ms == 7 && !content.is_damaged);
        }
    }

    #[test]
    fn a_damaged_end_of_several_records_is_reported() {
        let (_root, dir, mut bytes) = written();
        bytes[2 * HEADER_BYTES + WRITTEN[0].len()..].fill(0xff);
        fs::write(dir.join(RECORDS), &bytes).expect("writes");
        let content = JournalStore::new(&dir).read().expect("reads");
        assert!(content.is_damaged && content.records == WRITTEN[..1]);
    }

    #[test]
    fn damage_is_reported_and_costs_only_its_record() {
        let (_root, dir, bytes) = written();
        for at in 0..HEADER_BYTES + WRITTEN[0].len() {
            let mut damaged = bytes.clone();
            damaged[at] ^= 4;
            fs::write(dir.join(RECORDS), &damaged).expect("writes");
            let store = JournalStore::new(&dir);
            let content = store.read().expect("reads");
            assert!(content.is_damaged && content.records == WRITTEN[1..]);
            store.clear().expect("removes");
            assert_eq!(store.read().expect("reads"), JournalContent::default());
            assert_eq!(fs::read(dir.join(DAMAGED)).expect("it is kept"), damaged);
        }
    }
}
