//! A node's log on a simulated disk.
//!
//! Writes are queued and become durable, in order, when their flush is complete. A crash keeps what was durable and a
//! random prefix of the rest: an unsynced write may or may not have reached the disk. The last one may be torn; then
//! its first entries are there, and the rest is what the real log's scan would remove. After a failed write, the log
//! refuses all others until it is opened again, like the real one.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_raft::LogId;
use quorate_raft::ports::{Log, Space};
use quorate_storage::{Done, FreeSpace, Vote};

use crate::dice::Dice;

/// How long a flush takes on a healthy disk.
const FLUSH_MS: Range<u64> = 0..9;

/// The content of a log.
#[derive(Debug, Clone, Default)]
pub struct Content {
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    pub purged: Option<LogId>,
    pub entries: BTreeMap<u64, (LogId, Bytes)>,
}

impl Content {
    /// The last entry, or the purge point if nothing follows it.
    pub fn last(&self) -> Option<LogId> {
        self.entries.values().next_back().map(|(id, _)| *id).or(self.purged)
    }

    fn perform(&mut self, write: &Write) {
        match write {
            Write::Vote(vote) => self.vote = Some(*vote),
            Write::Committed(id) => self.committed = Some(*id),
            Write::Append(entries) => {
                for (id, bytes) in entries {
                    self.entries.insert(id.index, (*id, bytes.clone()));
                }
            }
            Write::Truncate(since) => drop(self.entries.split_off(since)),
            Write::Purge(upto) => {
                self.entries = self.entries.split_off(&(upto.index + 1));
                self.purged = self.purged.max(Some(*upto));
            }
        }
    }
}

/// What a crash destroyed.
#[derive(Debug, Clone, Copy, Default)]
pub struct Lost {
    /// Unsynced writes were lost.
    pub writes: bool,
    /// The last write is there in part.
    pub torn: bool,
}

enum Write {
    Vote(Vote),
    Committed(LogId),
    Append(Vec<(LogId, Bytes)>),
    Truncate(u64),
    Purge(LogId),
}

struct Pending {
    write: Write,
    durable_at_ms: u64,
    done: Option<Done>,
}

struct Inner {
    durable: Content,
    /// The log as the running node sees it: including writes that are not yet durable.
    seen: Content,
    pending: VecDeque<Pending>,
    now_ms: u64,
    stalled_until_ms: u64,
    /// How long each flush takes on a sick disk; 0 on a healthy one.
    slow_flush_ms: u64,
    /// When the last such flush starts and ends.
    slow_flush: Range<u64>,
    /// There is no space left at all.
    full: bool,
    /// Only the reserve is left.
    short: bool,
    failed: bool,
    dice: Dice,
}

/// A node's disk, which outlives the node.
#[derive(Clone)]
pub struct Disk(Arc<Mutex<Inner>>);

impl Disk {
    pub fn new(dice: Dice) -> Self {
        Self(Arc::new(Mutex::new(Inner {
            durable: Content::default(),
            seen: Content::default(),
            pending: VecDeque::new(),
            now_ms: 0,
            stalled_until_ms: 0,
            slow_flush_ms: 0,
            slow_flush: 0..0,
            full: false,
            short: false,
            failed: false,
            dice,
        })))
    }

    /// The least that a power cut would leave now.
    pub fn durable(&self) -> Content {
        self.0.lock().durable.clone()
    }

    /// Replaces the content, while the node is down.
    pub fn replace(&self, content: Content) {
        let mut inner = self.0.lock();
        inner.pending.clear();
        (inner.seen, inner.durable) = (content.clone(), content);
    }

    /// The vote that a power cut would leave.
    pub fn durable_vote(&self) -> Option<Vote> {
        self.0.lock().durable.vote
    }

    /// The end of the log that a power cut would leave.
    pub fn durable_last(&self) -> Option<LogId> {
        self.0.lock().durable.last()
    }

    /// Advances time: writes whose flush is complete become durable and are reported.
    pub fn advance(&self, now_ms: u64) {
        let mut over = Vec::new();
        {
            let mut inner = self.0.lock();
            inner.now_ms = now_ms;
            while inner.stalled_until_ms <= now_ms
                && let Some(Pending { write, done, .. }) = inner.pending.pop_front_if(|it| it.durable_at_ms <= now_ms)
            {
                inner.durable.perform(&write);
                over.extend(done);
            }
        }
        over.into_iter().for_each(|done| done(Ok(())));
    }

    /// Lets no flush complete before this time.
    pub fn stall_until(&self, until_ms: u64) {
        self.0.lock().stalled_until_ms = until_ms;
    }

    /// Makes every further flush take this long; 0 makes the disk healthy again.
    pub fn set_flush_ms(&self, flush_ms: u64) {
        self.0.lock().slow_flush_ms = flush_ms;
    }

    /// Sets whether there is no space left at all.
    pub fn set_full(&self, full: bool) {
        self.0.lock().full = full;
    }

    /// Whether there is no space left at all.
    pub fn is_full(&self) -> bool {
        self.0.lock().full
    }

    /// Sets whether only the reserve is left.
    pub fn set_short(&self, short: bool) {
        self.0.lock().short = short;
    }

    /// Cuts the power, or kills the process. Returns what happened to unsynced writes.
    pub fn crash(&self) -> Lost {
        let mut inner = self.0.lock();
        let inner = &mut *inner;
        let kept = inner.dice.of(0..inner.pending.len() as u64 + 1) as usize;
        let mut lost = Lost {
            writes: kept < inner.pending.len(),
            torn: false,
        };
        for (number, Pending { write, .. }) in inner.pending.drain(..).take(kept + 1).enumerate() {
            match write {
                write if number < kept => inner.durable.perform(&write),
                Write::Append(mut entries) => {
                    entries.truncate(inner.dice.of(0..entries.len().max(1) as u64) as usize);
                    lost.torn = !entries.is_empty();
                    inner.durable.perform(&Write::Append(entries));
                }
                _ => {}
            }
        }
        inner.pending.clear();
        inner.seen = inner.durable.clone();
        inner.failed = false;
        inner.slow_flush = 0..0;
        lost
    }

    fn write(&self, write: Write, done: Option<Done>) -> io::Result<()> {
        let mut inner = self.0.lock();
        inner.failed |= inner.full && matches!(write, Write::Append(_) | Write::Vote(_));
        if inner.failed {
            // The callback may use the disk.
            drop(inner);
            if let Some(done) = done {
                done(Err(no_room()));
            }
            return Err(no_room());
        }
        inner.seen.perform(&write);
        let last = inner.pending.back().map_or(0, |write| write.durable_at_ms);
        let durable_at_ms = match done {
            Some(_) if inner.slow_flush_ms > 0 => inner.join_slow_flush(),
            _ => inner.now_ms + inner.dice.of(FLUSH_MS),
        };
        inner.pending.push_back(Pending {
            write,
            durable_at_ms: durable_at_ms.max(last),
            done,
        });
        Ok(())
    }
}

impl Inner {
    /// As in the real log, one flush runs at a time, and the writes that wait meanwhile share the next one. Returns
    /// when that ends.
    fn join_slow_flush(&mut self) -> u64 {
        if self.slow_flush.start < self.now_ms {
            let start = self.now_ms.max(self.slow_flush.end);
            self.slow_flush = start..start + self.slow_flush_ms;
        }
        self.slow_flush.end
    }
}

fn no_room() -> io::Error {
    io::ErrorKind::StorageFull.into()
}

impl Space for Disk {
    fn look(&self) -> io::Result<FreeSpace> {
        let inner = self.0.lock();
        let enough = !inner.short && !inner.full;
        Ok(FreeSpace {
            enough,
            free_bytes: match (inner.full, inner.short) {
                (true, _) => 0,
                (false, true) => 1 << 27,
                (false, false) => 1 << 30,
            },
        })
    }
}

impl Log for Disk {
    fn vote(&self) -> Option<Vote> {
        self.0.lock().seen.vote
    }

    fn save_vote(&self, vote: Vote, done: Done) {
        let saved = self.vote();
        if Some(vote) < saved {
            return done(Err(io::Error::new(io::ErrorKind::InvalidInput, "the vote goes back")));
        }
        let _ = self.write(Write::Vote(vote), Some(done));
    }

    fn committed(&self) -> Option<LogId> {
        self.0.lock().seen.committed
    }

    fn save_committed(&self, committed: Option<LogId>) -> io::Result<()> {
        match committed {
            Some(id) if self.committed() < Some(id) => self.write(Write::Committed(id), None),
            _ => Ok(()),
        }
    }

    fn append(&self, entries: Vec<(LogId, Bytes)>, done: Done) {
        let _ = self.write(Write::Append(entries), Some(done));
    }

    fn truncate_from(&self, index: u64) -> io::Result<()> {
        self.write(Write::Truncate(index), None)
    }

    fn purge_upto(&self, upto: LogId) -> io::Result<()> {
        self.write(Write::Purge(upto), None)
    }

    fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<(LogId, Bytes)>> {
        let inner = self.0.lock();
        if inner.failed {
            return Err(no_room());
        }
        let mut bytes = 0;
        let mut found = Vec::new();
        for (id, payload) in inner.seen.entries.range(range).map(|(_, entry)| entry) {
            bytes += payload.len();
            if bytes > max_bytes && !found.is_empty() {
                break;
            }
            found.push((*id, payload.clone()));
        }
        Ok(found)
    }

    fn last(&self) -> Option<LogId> {
        self.0.lock().seen.last()
    }

    fn purged(&self) -> Option<LogId> {
        self.0.lock().seen.purged
    }

    fn close_chunk(&self) -> io::Result<()> {
        Ok(())
    }

    fn bytes(&self) -> u64 {
        let inner = self.0.lock();
        inner.seen.entries.values().map(|(_, bytes)| bytes.len() as u64).sum()
    }

    fn close(&self) -> io::Result<()> {
        let mut inner = self.0.lock();
        let inner = &mut *inner;
        for Pending { write, .. } in inner.pending.drain(..) {
            inner.durable.perform(&write);
        }
        Ok(())
    }
}
