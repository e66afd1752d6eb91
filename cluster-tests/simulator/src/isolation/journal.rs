//! A node's journal, which survives its crashes, on a disk that fails on demand.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use quorate_app::isolation::{Journal, MemoryJournal, StoredJournal};

#[derive(Default)]
pub struct SimulatedJournal {
    durable: MemoryJournal,
    is_failing: AtomicBool,
}

impl SimulatedJournal {
    /// While it is failing, no record can be added.
    pub fn set_failing(&self, is_failing: bool) {
        self.is_failing.store(is_failing, Ordering::Relaxed);
    }

    /// Whether a durable record contains these bytes.
    pub fn holds(&self, bytes: &[u8]) -> bool {
        let contains = |record: &Vec<u8>| record.windows(bytes.len()).any(|window| window == bytes);
        self.read().is_ok_and(|stored| stored.records.iter().any(contains))
    }
}

impl Journal for SimulatedJournal {
    fn read(&self) -> io::Result<StoredJournal> {
        self.durable.read()
    }

    fn append(&self, record: &[u8]) -> io::Result<()> {
        match self.is_failing.load(Ordering::Relaxed) {
            true => Err(io::Error::other("a simulated failure of the disk")),
            false => self.durable.append(record),
        }
    }

    fn note_time(&self, latest_ms: u64) -> io::Result<()> {
        self.durable.note_time(latest_ms)
    }

    fn note_removal(&self) -> io::Result<()> {
        self.durable.note_removal()
    }

    fn note_bars(&self, bars: &[u8]) -> io::Result<()> {
        self.durable.note_bars(bars)
    }

    fn clear(&self) -> io::Result<()> {
        self.durable.clear()
    }
}
