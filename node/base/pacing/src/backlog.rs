//! Ends the long pauses of queued messages when their receiver has been repaired.
//!
//! A dead receiver gets one extra message from time to time, however many wait. Once it takes one, the others follow.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use crate::limits::BACKLOG_PROBE;

/// The messages `M` that wait for the receivers `R`. Their regular retries are up to the caller.
#[derive(Debug)]
pub struct Backlog<R, M> {
    /// When each message was last sent, or else first seen.
    sent: BTreeMap<R, BTreeMap<M, Instant>>,
    /// When each receiver last took a message.
    delivered: BTreeMap<R, Instant>,
}

impl<R, M> Default for Backlog<R, M> {
    fn default() -> Self {
        Self {
            sent: BTreeMap::new(),
            delivered: BTreeMap::new(),
        }
    }
}

impl<R: Ord + Copy, M: Ord + Copy> Backlog<R, M> {
    /// Takes all messages that wait, and returns those to send now even if their own pause lasts.
    pub fn early(&mut self, waiting: impl IntoIterator<Item = (R, M)>, now: Instant) -> BTreeSet<M> {
        let previous = std::mem::take(&mut self.sent);
        for (receiver, message) in waiting {
            let at = previous.get(&receiver).and_then(|it| it.get(&message));
            self.sent(receiver, message, at.copied().unwrap_or(now));
        }
        self.delivered.retain(|receiver, _| self.sent.contains_key(receiver));
        let has_rested = |at: &Instant| now >= *at + BACKLOG_PROBE;
        let mut early = BTreeSet::<M>::new();
        for (receiver, sent) in &self.sent {
            let is_released = |at: &Instant| has_rested(at) && self.delivered.get(receiver).is_some_and(|it| it > at);
            early.extend(sent.iter().filter(|it| is_released(it.1)).map(|it| *it.0));
            // They take turns, because the receiver may reject one of them permanently.
            if sent.values().all(has_rested) {
                early.extend(sent.iter().min_by_key(|it| *it.1).map(|it| *it.0));
            }
        }
        early
    }

    /// Records the start of any attempt.
    pub fn sent(&mut self, receiver: R, message: M, now: Instant) {
        self.sent.entry(receiver).or_default().insert(message, now);
    }

    /// Records that the receiver has taken a message.
    pub fn delivered(&mut self, receiver: R, now: Instant) {
        self.delivered.insert(receiver, now);
    }

    /// Each receiver with the latest time of its next attempt.
    pub fn next_attempts(&self) -> impl Iterator<Item = (R, Instant)> {
        let all = self.sent.iter();
        all.filter_map(|(receiver, sent)| Some((*receiver, *sent.values().max()? + BACKLOG_PROBE)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends what is due of three messages.
    fn send(backlog: &mut Backlog<char, u8>, now: Instant) -> Vec<u8> {
        let early = Vec::from_iter(backlog.early([('a', 1), ('a', 2), ('a', 3)], now));
        for message in &early {
            backlog.sent('a', *message, now);
        }
        early
    }

    #[test]
    fn a_dead_receiver_gets_one_message_at_a_time_and_a_repaired_one_gets_the_rest() {
        let (mut backlog, start) = (Backlog::default(), Instant::now());
        let at = |halves: u32| start + BACKLOG_PROBE / 2 * halves;
        let sent = [0, 1, 2, 3, 4].map(|halves| send(&mut backlog, at(halves)));
        assert_eq!(sent, [vec![], vec![], vec![1], vec![], vec![2]]);
        assert_eq!(Vec::from_iter(backlog.next_attempts()), [('a', at(6))]);
        backlog.delivered('a', at(5));
        assert_eq!(send(&mut backlog, at(5)), [1, 3]);
        assert!(send(&mut backlog, at(5)).is_empty());
    }
}
