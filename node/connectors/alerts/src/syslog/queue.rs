//! The queue of one server: messages waiting, messages written that may not have arrived, and losses. Pure: time is
//! passed in.
//!
//! Messages are sent in order. Those lost because the queue was full are replaced, in their position, by one message
//! that states how many and when. When a connection breaks, the messages written most recently return to the front.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::limits;

/// One framed message.
#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub frame: Arc<[u8]>,
    /// Sequence number of the audit record.
    pub seq: Option<u64>,
    pub origin: Source,
}

/// The origin of an entry, which decides how it is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// Newly offered, not yet written.
    Offered,
    /// Written before, but may not have arrived.
    Repeated,
    /// Our own report of a loss. It does not count towards the capacity, as it must always fit.
    Loss,
}

/// Messages lost because the queue was full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Gap {
    pub count: u64,
    /// Times of the first and last lost message, in ms since 1970.
    pub from_ms: u64,
    pub to_ms: u64,
    /// Sequence numbers of the first and last lost message that had one.
    pub seqs: Option<(u64, u64)>,
}

/// Totals since the start.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Counts {
    pub sent: u64,
    pub repeated: u64,
    pub lost: u64,
}

pub(super) struct Queue {
    capacity: usize,
    repeat_age: Duration,
    waiting: VecDeque<Entry>,
    /// Number of waiting entries that were newly offered.
    offered: usize,
    gap: Option<Gap>,
    /// Written on the current connection, newest last.
    written: VecDeque<(Instant, Entry)>,
    written_bytes: usize,
    counts: Counts,
}

impl Queue {
    pub fn new(capacity: usize, repeat_age: Duration) -> Self {
        Queue {
            capacity,
            repeat_age,
            waiting: VecDeque::new(),
            offered: 0,
            gap: None,
            written: VecDeque::new(),
            written_bytes: 0,
            counts: Counts::default(),
        }
    }

    pub fn is_full(&self) -> bool {
        self.offered >= self.capacity
    }

    /// Messages waiting, not counting repeated ones.
    pub fn len(&self) -> usize {
        self.offered
    }

    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// Adds a message; returns false, and counts it as lost, if the queue is full. `report` creates the message about
    /// an earlier loss.
    pub fn offer(&mut self, entry: Entry, at_ms: u64, report: impl Fn(&Gap) -> Entry) -> bool {
        if self.is_full() {
            self.lose(at_ms, entry.seq);
            return false;
        }
        self.report_gap(report);
        self.offered += 1;
        self.waiting.push_back(entry);
        true
    }

    fn lose(&mut self, at_ms: u64, seq: Option<u64>) {
        self.counts.lost += 1;
        let gap = self.gap.get_or_insert(Gap {
            count: 0,
            from_ms: at_ms,
            to_ms: at_ms,
            seqs: None,
        });
        gap.count += 1;
        gap.from_ms = gap.from_ms.min(at_ms);
        gap.to_ms = gap.to_ms.max(at_ms);
        if let Some(seq) = seq {
            let (first, _) = gap.seqs.unwrap_or((seq, seq));
            gap.seqs = Some((first, seq));
        }
    }

    fn report_gap(&mut self, report: impl Fn(&Gap) -> Entry) {
        if let Some(gap) = self.gap.take() {
            self.waiting.push_back(report(&gap));
        }
    }

    /// The next messages to write, oldest first: about `bytes` bytes, but at least one message if any is waiting. They
    /// stay in the queue until [`Queue::wrote`].
    pub fn batch(&mut self, bytes: usize, report: impl Fn(&Gap) -> Entry) -> Vec<Arc<[u8]>> {
        if self.waiting.is_empty() {
            self.report_gap(report);
        }
        let mut left = bytes;
        let mut batch = Vec::new();
        for entry in &self.waiting {
            if !batch.is_empty() && entry.frame.len() > left {
                break;
            }
            left = left.saturating_sub(entry.frame.len());
            batch.push(entry.frame.clone());
        }
        batch
    }

    /// The first `count` messages were handed to the kernel.
    pub fn wrote(&mut self, count: usize, now: Instant) {
        for entry in self.waiting.drain(..count.min(self.waiting.len())) {
            match entry.origin {
                Source::Offered => {
                    self.offered -= 1;
                    self.counts.sent += 1;
                }
                Source::Repeated => self.counts.repeated += 1,
                Source::Loss => {}
            }
            self.written_bytes += entry.frame.len();
            self.written.push_back((now, entry));
        }
        self.settle(now);
    }

    /// Drops written messages that must have arrived by now or exceed the limit.
    fn settle(&mut self, now: Instant) {
        while let Some((at, entry)) = self.written.front() {
            let old = now.saturating_duration_since(*at) >= self.repeat_age;
            if !old && self.written_bytes <= limits::REPEAT_BYTES {
                break;
            }
            self.written_bytes -= entry.frame.len();
            self.written.pop_front();
        }
    }

    /// The connection broke: messages that may not have arrived return to the front.
    pub fn broken(&mut self, now: Instant) {
        self.settle(now);
        for (_, mut entry) in self.written.drain(..).rev() {
            if entry.origin == Source::Offered {
                entry.origin = Source::Repeated;
            }
            self.waiting.push_front(entry);
        }
        self.written_bytes = 0;
    }

    /// The server has received everything written.
    pub fn arrived(&mut self) {
        self.written.clear();
        self.written_bytes = 0;
    }

    pub fn is_drained(&self) -> bool {
        self.waiting.is_empty() && self.gap.is_none()
    }

    /// The sequence number of the oldest record that is waiting or may have to be repeated.
    pub fn oldest_unsettled(&mut self, now: Instant) -> Option<u64> {
        self.settle(now);
        let written = self.written.iter().map(|(_, entry)| entry);
        written.chain(&self.waiting).find_map(|entry| entry.seq)
    }
}

#[cfg(test)]
#[path = "queue_tests.rs"]
mod tests;
