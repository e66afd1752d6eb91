//! The journal of an isolation, in the data directory.

use std::io;

use quorate_app::isolation::{Journal, StoredJournal};
use quorate_storage::JournalStore;

/// The port of the use cases on top of the files.
#[derive(Debug)]
pub struct DiskJournal(pub JournalStore);

impl Journal for DiskJournal {
    fn read(&self) -> io::Result<StoredJournal> {
        let content = self.0.read()?;
        Ok(StoredJournal {
            records: content.records,
            latest_ms: content.latest_ms,
            is_damaged: content.is_damaged,
            is_removed: content.is_removed,
            bars: content.bars,
            are_bars_lost: content.are_bars_lost,
        })
    }

    fn append(&self, record: &[u8]) -> io::Result<()> {
        self.0.append(record)
    }

    fn note_time(&self, latest_ms: u64) -> io::Result<()> {
        self.0.note_time(latest_ms)
    }

    fn note_removal(&self) -> io::Result<()> {
        self.0.note_removal()
    }

    fn note_bars(&self, bars: &[u8]) -> io::Result<()> {
        self.0.note_bars(bars)
    }

    fn clear(&self) -> io::Result<()> {
        self.0.clear()
    }
}
