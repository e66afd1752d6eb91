//! The journal of an isolation: its port, and the records as a node keeps them.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use parking_lot::Mutex;
use quorate_core::isolation::{Effect, GuessedAt, IsolationId, JournalEntry, Premise, RecordIsolation, Start};
use quorate_core::{Command, NodeId, State, UserId, limits as core_limits};

use super::bars::{self, Bars};
use crate::{limits, run_blocking};

/// A list of records on this node's disk. Each method returns once its change is durable, and may block until then.
pub trait Journal: Send + Sync + 'static {
    /// # Errors
    /// Any error of the disk, as for the other methods.
    fn read(&self) -> io::Result<StoredJournal>;

    fn append(&self, record: &[u8]) -> io::Result<()>;

    /// Replaces the latest time that the node has seen, in ms since 1970.
    fn note_time(&self, latest_ms: u64) -> io::Result<()>;

    /// Notes that the node was told that it is no longer a member.
    fn note_removal(&self) -> io::Result<()>;

    /// Replaces the list of barred users.
    fn note_bars(&self, bars: &[u8]) -> io::Result<()>;

    /// Removes the records and the notes. The bars stay.
    fn clear(&self) -> io::Result<()>;
}

/// What a journal holds.
#[derive(Debug, Clone, Default)]
pub struct StoredJournal {
    pub records: Vec<Vec<u8>>,
    pub latest_ms: u64,
    /// Whether a part of it cannot be read.
    pub is_damaged: bool,
    pub is_removed: bool,
    /// None if no list was ever stored, or it is damaged.
    pub bars: Option<Vec<u8>>,
    pub are_bars_lost: bool,
}

/// A journal for tests and simulations.
#[derive(Debug, Default)]
pub struct MemoryJournal(Mutex<StoredJournal>);

impl Journal for MemoryJournal {
    fn read(&self) -> io::Result<StoredJournal> {
        Ok(self.0.lock().clone())
    }

    fn append(&self, record: &[u8]) -> io::Result<()> {
        self.0.lock().records.push(record.to_vec());
        Ok(())
    }

    fn note_time(&self, latest_ms: u64) -> io::Result<()> {
        self.0.lock().latest_ms = latest_ms;
        Ok(())
    }

    fn note_removal(&self) -> io::Result<()> {
        self.0.lock().is_removed = true;
        Ok(())
    }

    fn note_bars(&self, bars: &[u8]) -> io::Result<()> {
        self.0.lock().bars = Some(bars.to_vec());
        Ok(())
    }

    fn clear(&self) -> io::Result<()> {
        let mut stored = self.0.lock();
        *stored = StoredJournal {
            bars: stored.bars.take(),
            ..StoredJournal::default()
        };
        Ok(())
    }
}

/// One record. Only the entry goes to the cluster; the command rebuilds the fork after a restart.
#[derive(Encode, Decode)]
pub(super) struct Record {
    #[n(0)]
    pub entry: JournalEntry,
    /// Not decoded with the entry, which therefore stays readable for any release.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub command: Option<Vec<u8>>,
    #[n(2)]
    pub premise: Option<Premise>,
}

impl Record {
    fn to_bytes(&self) -> Arc<[u8]> {
        let bytes = minicbor::to_vec(self).expect("invariant: writing to memory does not fail");
        bytes.into()
    }
}

/// The journal and a copy of its records.
pub(super) struct OpenJournal {
    disk: Arc<dyn Journal>,
    /// Each with the number of its entry.
    pub records: Vec<(u64, Arc<[u8]>)>,
    /// The last entry that has set each count of wrong codes.
    last_counts: BTreeMap<(UserId, Option<GuessedAt>), u64>,
    pub bytes: u64,
    /// The latest time that the node has seen, and the one that is on disk, in ms since 1970.
    pub latest_ms: u64,
    noted_ms: u64,
    /// Whether something could not be read or written. Nothing is added then.
    pub is_damaged: bool,
    pub is_removed: bool,
    pub bars: Bars,
    /// Whether their list on disk is damaged. Only the records, if there are any, then tell who is barred.
    pub are_bars_lost: bool,
}

impl OpenJournal {
    pub fn read(disk: Arc<dyn Journal>) -> io::Result<Self> {
        let stored = disk.read()?;
        let mut journal = Self::empty(disk);
        (journal.latest_ms, journal.is_damaged) = (stored.latest_ms, stored.is_damaged);
        (journal.is_removed, journal.are_bars_lost) = (stored.is_removed, stored.are_bars_lost);
        for bytes in stored.records {
            match decode(&bytes) {
                Some(record) => journal.keep(&record.entry, bytes.into()),
                None => journal.is_damaged = true,
            }
        }
        let entries = journal.records.iter().filter_map(|(_, bytes)| entry_of(bytes));
        if stored.are_bars_lost {
            tracing::error!("the list of barred users is damaged; no isolation starts until you set or lift a bar");
        }
        journal.bars = bars::read(stored.bars.as_deref(), entries);
        if journal.is_damaged {
            journal.mark_lost_end();
            tracing::error!(
                "the journal of an isolation is damaged; some of its logins will be missing from the audit"
            );
        }
        Ok(journal)
    }

    /// The cluster counts the gaps between entries as lost. If the damage has left none, an empty entry makes one.
    fn mark_lost_end(&mut self) {
        let last = self.records.last().and_then(|(_, bytes)| entry_of(bytes));
        if last.as_ref().is_some_and(|it| it.seq >= self.entries()) {
            return;
        }
        let entry = JournalEntry {
            isolation: last.map_or(IsolationId(self.latest_ms), |it| it.isolation),
            seq: self.entries() + 1,
            at_ms: self.latest_ms,
            effects: Vec::new(),
        };
        let record = Record {
            entry,
            command: None,
            premise: None,
        };
        self.keep(&record.entry, record.to_bytes());
    }

    fn empty(disk: Arc<dyn Journal>) -> Self {
        Self {
            disk,
            records: Vec::new(),
            last_counts: BTreeMap::new(),
            bytes: 0,
            latest_ms: 0,
            noted_ms: 0,
            is_damaged: false,
            is_removed: false,
            bars: Bars::new(),
            are_bars_lost: false,
        }
    }

    pub fn entries(&self) -> u64 {
        self.records.len() as u64
    }

    /// The isolation that the records belong to; none if there are no records.
    pub fn start(&self, node: NodeId) -> Option<Start> {
        let first = entry_of(&self.records.first()?.1)?;
        Some(Start {
            id: first.isolation,
            node,
            began_ms: first.at_ms,
        })
    }

    /// Returns whether this entry is on disk.
    pub async fn append(&mut self, entry: JournalEntry, command: Option<&Command>, premise: Option<Premise>) -> bool {
        let command = command.map(Command::to_bytes);
        let record = Record {
            entry,
            command,
            premise,
        };
        let bytes = record.to_bytes();
        let written = bytes.clone();
        let is_durable = !self.is_damaged && self.write(move |disk| disk.append(&written)).await;
        if is_durable {
            self.keep(&record.entry, bytes);
        }
        is_durable
    }

    pub async fn note_time(&mut self, now_ms: u64) {
        self.latest_ms = self.latest_ms.max(now_ms);
        if self.latest_ms >= self.noted_ms.saturating_add(limits::ISOLATION_TIME_NOTE_MS) && !self.is_damaged {
            let latest_ms = self.latest_ms;
            self.noted_ms = latest_ms;
            self.write(move |disk| disk.note_time(latest_ms)).await;
        }
    }

    pub async fn note_removal(&mut self) {
        self.is_removed = true;
        self.write(|disk| disk.note_removal()).await;
    }

    /// Returns whether they are on disk.
    pub async fn set_bars(&mut self, bars: Bars) -> bool {
        let bytes = minicbor::to_vec(&bars).expect("invariant: writing to memory does not fail");
        (self.bars, self.are_bars_lost) = (bars, false);
        self.write(move |disk| disk.note_bars(&bytes)).await
    }

    pub async fn clear(&mut self) {
        let (bars, were_lost) = (std::mem::take(&mut self.bars), self.are_bars_lost);
        let are_recovered = were_lost && self.entries() > 0;
        *self = Self::empty(self.disk.clone());
        self.are_bars_lost = were_lost;
        // Their list may be missing or damaged, and the records are then their only copy.
        if (bars.is_empty() && !are_recovered) || self.set_bars(bars).await {
            self.write(|disk| disk.clear()).await;
        }
    }

    /// The encoded records, without the first ones.
    pub fn records_after(&self, skipped: usize) -> Vec<Arc<[u8]>> {
        Vec::from_iter(self.records.iter().skip(skipped).map(|(_, bytes)| bytes.clone()))
    }

    /// The next entries that this state has not recorded, until they have `most_bytes`.
    pub fn next_part(&self, start: Start, state: &State, most_bytes: usize) -> RecordIsolation {
        let report = state.isolation_reports().find(|it| it.isolation == start.id);
        let next_entry = report.map_or(0, |it| it.next_entry);
        let open = &self.records[self.records.partition_point(|(seq, _)| *seq < next_entry)..];
        let (mut entries, mut bytes) = (Vec::new(), 0);
        for (_, record) in open.iter().take(core_limits::JOURNAL_BATCH_ENTRIES) {
            entries.extend(entry_of(record).map(|entry| self.without_earlier_counts(entry)));
            bytes += record.len();
            if bytes >= most_bytes {
                break;
            }
        }
        RecordIsolation {
            node: start.node,
            isolation: start.id,
            is_complete: entries.len() == open.len(),
            entries,
        }
    }

    /// The cluster keeps the higher of two counts, so it must not get one that a right code has reset since.
    fn without_earlier_counts(&self, mut entry: JournalEntry) -> JournalEntry {
        let is_last = |count| self.last_counts.get(&count) == Some(&entry.seq);
        entry.effects.retain(|effect| effect.count().is_none_or(is_last));
        entry
    }

    fn keep(&mut self, entry: &JournalEntry, bytes: Arc<[u8]>) {
        let counts = entry.effects.iter().filter_map(Effect::count);
        self.last_counts.extend(counts.map(|count| (count, entry.seq)));
        self.latest_ms = self.latest_ms.max(entry.at_ms);
        self.bytes += bytes.len() as u64;
        self.records.push((entry.seq, bytes));
    }

    async fn write(&mut self, change: impl FnOnce(&dyn Journal) -> io::Result<()> + Send + 'static) -> bool {
        let disk = self.disk.clone();
        let written = run_blocking(move || change(&*disk)).await;
        if let Err(error) = written.map_err(io::Error::other).flatten() {
            tracing::error!(%error, "cannot write the journal; this node does not serve in isolation");
            self.is_damaged = true;
        }
        !self.is_damaged
    }
}

pub(super) fn entry_of(bytes: &[u8]) -> Option<JournalEntry> {
    Some(decode(bytes)?.entry)
}

pub(super) fn decode(bytes: &[u8]) -> Option<Record> {
    minicbor::decode(bytes).ok()
}
