//! The stream of entries to one follower: several requests in flight, answered in order.
//!
//! Each request has its own QUIC stream, and the follower restores their order ([`super::append`]). A follower of a
//! release before 0.4 cannot do that, and gets one request at a time.
//!
//! An exchange and a flush cost nearly the same however much they carry. So a request that is not urgent waits for a
//! moment, and takes up the ones that follow it:
//!
//! - The notice that routine entries are committed waits for an entry to travel with. The node that proposed them
//!   learns of the commit with their outcome.
//! - A follower that was not needed for the last commit gets routine entries only after a short rest. When it is needed
//!   again, its answer comes before the commit, and the rests end.
//! - A learner always gets them after a short wait, so that sending to twenty replicas delays no voter's commit.

use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream, FuturesOrdered};
use openraft::errors::NetworkError;
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Instant, sleep_until};

use super::network::{Answer, Peer};
use super::pace::Pace;
use super::path::Weight;
use super::wire::{self, Append};
use crate::types::{Types, stored_log_id, stored_vote};
use crate::{batch, history, limits};

/// An AppendEntries that is ready to be sent.
#[derive(Clone)]
pub struct Outgoing {
    pub head: Append,
    pub payloads: Vec<Bytes>,
}

impl Outgoing {
    pub fn of(request: &AppendEntriesRequest<Types>) -> Self {
        let payloads = Vec::from_iter(request.entries.iter().map(|it| batch::encode_payload(&it.payload)));
        let ids = request.entries.iter().map(|entry| stored_log_id(&entry.log_id));
        let head = Append {
            vote: stored_vote(&request.vote),
            prev: request.prev_log_id.as_ref().map(stored_log_id),
            commit: request.leader_commit.as_ref().map(stored_log_id),
            entries: ids.zip(wire::lengths(payloads.iter())).collect(),
            prev_stamp_ms: None,
        };
        Self { head, payloads }
    }

    /// Adds the request that follows this one.
    fn extend(&mut self, next: Outgoing) {
        self.head.commit = next.head.commit;
        self.head.entries.extend(next.head.entries);
        self.payloads.extend(next.payloads);
    }

    fn bytes(&self) -> usize {
        self.payloads.iter().map(Bytes::len).sum()
    }

    fn is_full(&self) -> bool {
        self.payloads.len() >= limits::MERGED_ENTRIES || 2 * self.bytes() >= limits::MAX_APPEND_BYTES
    }
}

/// One stream of requests, until it ends or one of them fails.
pub struct Pipeline<'a> {
    peer: &'a Peer,
    /// How long the oldest request may take, if that is longer than the round trip suggests. A slow line or disk raises
    /// it.
    patience: &'a mut Duration,
    /// None once it has ended.
    requests: Option<BoxStream<'static, AppendEntriesRequest<Types>>>,
    /// The next request, and when it is due.
    waiting: Option<(Outgoing, Instant)>,
    /// Each yields its answer and its size.
    in_flight: FuturesOrdered<BoxFuture<'a, (Answer, usize)>>,
    bytes_in_flight: usize,
    /// Since when the oldest request in flight has been the oldest.
    oldest_since: Instant,
    /// When entries were last sent or acknowledged.
    last_active: Instant,
    /// A follower that refuses entries is not sent many at once.
    has_succeeded: bool,
    /// The index of the last entry that the follower has acknowledged in this stream.
    acknowledged: Option<u64>,
    was_routine: bool,
    is_resting: bool,
}

impl<'a> Pipeline<'a> {
    pub fn new(
        peer: &'a Peer,
        patience: &'a mut Duration,
        requests: BoxStream<'static, AppendEntriesRequest<Types>>,
    ) -> Self {
        Self {
            peer,
            patience,
            requests: Some(requests),
            waiting: None,
            in_flight: FuturesOrdered::new(),
            bytes_in_flight: 0,
            oldest_since: Instant::now(),
            last_active: Instant::now(),
            has_succeeded: false,
            acknowledged: None,
            was_routine: false,
            is_resting: false,
        }
    }

    pub fn answers(self) -> BoxStream<'a, Answer> {
        let next = |pipeline: Option<Self>| async {
            let mut pipeline = pipeline?;
            let answer = pipeline.next_answer().await?;
            let continues = matches!(answer, Ok(Ok(_)));
            Some((answer, continues.then_some(pipeline)))
        };
        stream::unfold(Some(self), next).boxed()
    }

    async fn next_answer(&mut self) -> Option<Answer> {
        if self.delays_purge() {
            return Some(Err(NetworkError::from_string("the replica is too far behind").into()));
        }
        loop {
            let due = self.waiting.as_ref().map(|(_, due)| *due).filter(|_| self.has_room());
            if due.is_some_and(|due| due <= Instant::now() || self.requests.is_none()) {
                self.send();
                continue;
            }
            let deadline = (!self.in_flight.is_empty()).then(|| self.oldest_since + self.patience());
            let is_full = self.waiting.as_ref().is_some_and(|(waiting, _)| waiting.is_full());
            let requests = self.requests.as_mut().filter(|_| !is_full);
            tokio::select! {
                biased;
                Some((answer, bytes)) = self.in_flight.next() => return Some(self.settle(answer, bytes)),
                Some(request) = async { Some(requests?.next().await) } => match request {
                    Some(request) => self.take(Outgoing::of(&request)),
                    None => self.requests = None,
                },
                Some(()) = at(due) => {}
                Some(()) = at(deadline) => return Some(self.give_up()),
                else => return None,
            }
        }
    }

    fn is_to_learner(&self) -> bool {
        self.peer.node.peers.weight(self.peer.id) != Weight::Voter
    }

    /// The engine purges no entry that a stream still needs, so a replica on a line that is slower than the log grows
    /// would fill the leader's disk. After an error, the engine purges, and sends a snapshot instead.
    fn delays_purge(&self) -> bool {
        let overdue = self.peer.node.log_gauges.purge_overdue.load(Ordering::Relaxed);
        self.acknowledged.is_some_and(|index| index < overdue)
            && self.is_to_learner()
            && self.peer.node.admission.is_replica(self.peer.id)
    }

    fn has_room(&self) -> bool {
        let peers = &self.peer.node.peers;
        self.in_flight.is_empty()
            || (self.has_succeeded
                && self.bytes_in_flight < limits::APPEND_WINDOW_BYTES
                && self.in_flight.len() < peers.timers.window(peers.round_trip(self.peer.id))
                && peers.is_current(self.peer.id))
    }

    fn patience(&self) -> Duration {
        let peers = &self.peer.node.peers;
        let flush = peers.of(self.peer.id, |heard| Some(heard.longest_flush()));
        // The request may wait for the flush before its own.
        let usual = peers.timers.lease(peers.round_trip(self.peer.id)) + 2 * flush.unwrap_or_default();
        (usual + peers.pace(self.peer.id).time_for(self.bytes_in_flight)).max(*self.patience)
    }

    /// Takes a request from the engine, and decides when it is due.
    fn take(&mut self, next: Outgoing) {
        let node = &self.peer.node;
        if !next.payloads.is_empty() {
            self.was_routine = next.payloads.iter().all(|entry| batch::is_all(entry, node.routine));
        }
        // A witness that alone has the last entries would have to lead after a failure.
        let rested = match self.is_resting && !self.is_to_learner() && !node.peers.has_witness() {
            true => self.last_active + Duration::from_millis(limits::FOLLOWER_REST_MS),
            false => Instant::now(),
        };
        let due = match (self.was_routine, next.payloads.is_empty()) {
            (true, true) => {
                let gap = node.peers.round_trip(self.peer.id) / limits::BATCHES_PER_ROUND_TRIP;
                // Entries travel with the notice, so an earlier one would end the rest.
                rested.max(Instant::now() + Duration::from_millis(limits::NOTICE_MS) + gap)
            }
            (true, false) if self.is_to_learner() => {
                Instant::now() + node.peers.timers.gather(node.peers.round_trip(self.peer.id))
            }
            (true, false) => rested,
            (false, _) => Instant::now(),
        };
        match &mut self.waiting {
            Some((waiting, earlier)) => {
                waiting.extend(next);
                *earlier = due.min(*earlier);
            }
            None => self.waiting = Some((next, due)),
        }
    }

    fn send(&mut self) {
        let Some((mut outgoing, _)) = self.waiting.take() else {
            return;
        };
        if let Some(prev) = outgoing.head.prev.filter(|_| !self.has_succeeded) {
            outgoing.head.prev_stamp_ms = history::stamp_of(&*self.peer.node.log, prev);
        }
        let (peer, bytes, is_next) = (self.peer, outgoing.bytes(), !self.in_flight.is_empty());
        if !is_next {
            self.oldest_since = Instant::now();
        }
        if bytes > 0 {
            self.last_active = Instant::now();
        }
        self.bytes_in_flight += bytes;
        let longer = match peer.node.peers.pace(peer.id) {
            Pace::Full => Duration::ZERO,
            // On a still slower line, each attempt gets twice as long as the one before.
            paced => paced.time_for(self.bytes_in_flight).max(*self.patience),
        };
        let patience = Duration::from_millis(limits::MAX_APPEND_PATIENCE_MS) + longer;
        let flight = async move { (peer.append(outgoing, is_next, patience).await, bytes) };
        self.in_flight.push_back(Box::pin(flight));
    }

    fn settle(&mut self, answer: Answer, bytes: usize) -> Answer {
        self.bytes_in_flight -= bytes;
        if let Ok(Ok(last)) = &answer {
            self.has_succeeded = true;
            self.acknowledged = last.as_ref().map(|at| at.index);
            *self.patience = patience_after(*self.patience, self.oldest_since.elapsed(), bytes);
            if bytes > 0 {
                self.last_active = Instant::now();
                self.is_resting = *self.peer.node.log_gauges.committed.lock() >= last.as_ref().map(stored_log_id);
            }
        }
        self.oldest_since = Instant::now();
        answer
    }

    fn give_up(&mut self) -> Answer {
        // If its probes are answered, the follower is slow and not gone.
        let is_slow = self
            .peer
            .node
            .peers
            .of(self.peer.id, |heard| heard.reachable().map(drop));
        *self.patience = is_slow.map_or(Duration::ZERO, |()| 2 * self.patience());
        Err(NetworkError::from_string("no answer in time").into())
    }
}

/// The patience after a request with so many bytes of entries was answered in the time `took`.
fn patience_after(patience: Duration, took: Duration, bytes: usize) -> Duration {
    // Each new attempt begins with empty requests. Their quick answers must not take back the time that it was given.
    if bytes == 0 {
        return patience.max(2 * took);
    }
    // It shrinks slowly, because requests that share a slow line are answered in bursts.
    (patience * 3 / 4).max(2 * took)
}

/// Completes at that time, or at once with none.
async fn at(time: Option<Instant>) -> Option<()> {
    sleep_until(time?).await;
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_quick_entries_shorten_the_patience() {
        let (long, quick) = (Duration::from_secs(8), Duration::from_millis(300));
        let after_twenty = |bytes| (0..20).fold(long, |patience, _| patience_after(patience, quick, bytes));
        assert_eq!(after_twenty(0), long);
        assert_eq!(after_twenty(100), 2 * quick);
    }
}
