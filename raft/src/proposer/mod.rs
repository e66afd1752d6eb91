//! The batching proposer: turns single commands into entries, here or at the leader.
//!
//! An entry costs nearly the same however much it carries, so commands are gathered for a moment while a batch is in
//! flight, and go out as one. Every node runs the same loop: it takes the waiting commands and either proposes them (if
//! this node leads) or forwards them as one batch to the leader, whose own loop merges the batch with others. The
//! longer the round trip, the more batches may be in flight, so a command never waits for the round trip of another.
//!
//! One rule governs what a caller is told: the outcome is *unknown* unless it is certain. A command was certainly not
//! proposed if it never left this queue, if the leader said so, or if the engine refused a batch that never reached the
//! log.

mod queue;
mod sizes;

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::ClientWriteError;
use openraft::impls::ProgressResponder;
use openraft::raft::AppendEntriesRequest;
use quorate_storage::{LogId, Vote};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout_at};

pub use queue::{Group, GroupResult};

use self::queue::{PerCommand, Position, Queue};
use self::sizes::RecentSizes;
use crate::errors::ProposeError;
use crate::fence::Fence;
use crate::placement::Placement;
use crate::ports::CallError;
use crate::standing::Gate;
use crate::status::Tally;
use crate::transport::peers::Peers;
use crate::transport::wire::{self, Declined, Request, Response};
use crate::types::{Batch, Engine, EngineMetrics, engine_log_id, engine_vote, stored_log_id};
use crate::{batch, limits};

/// Where batches currently go.
#[derive(Clone)]
struct Route {
    leader: Option<u64>,
    term: u64,
    /// Whether sending is paused, for example while leadership is handed over.
    held: bool,
    /// Batches in flight on this route. Renewed with each leader, so that batches stuck at a dead one do
    /// not hold up those for its successor.
    load: watch::Sender<usize>,
}

/// Gathers commands and gets them committed.
pub struct Proposer {
    id: u64,
    engine: Engine,
    peers: Arc<Peers>,
    fence: Arc<Fence>,
    gate: Arc<Gate>,
    placement: Arc<Placement>,
    tally: Arc<Tally>,
    queue: Queue,
    route: watch::Sender<Route>,
    in_flight: AtomicUsize,
}

impl Proposer {
    pub fn new(
        id: u64,
        engine: Engine,
        peers: Arc<Peers>,
        fence: Arc<Fence>,
        gate: Arc<Gate>,
        placement: Arc<Placement>,
        tally: Arc<Tally>,
    ) -> Self {
        let (route, _) = watch::channel(Route {
            leader: None,
            term: 0,
            held: false,
            load: watch::Sender::new(0),
        });
        Self {
            id,
            engine,
            peers,
            fence,
            gate,
            placement,
            tally,
            queue: Queue::default(),
            route,
            in_flight: AtomicUsize::new(0),
        }
    }

    /// Gets one command committed; see [`crate::Raft::propose`].
    pub async fn propose(&self, command: Bytes, deadline: Instant) -> Result<(u64, Bytes), ProposeError> {
        Tally::one(&self.tally.commands);
        if command.len() > limits::MAX_COMMAND_BYTES {
            return Err(ProposeError::TooLarge);
        }
        let result = self.propose_group(PerCommand::from([command]), deadline, false).await;
        match result {
            Ok((entry, mut outcomes)) => {
                let outcome = outcomes.pop().ok_or(ProposeError::Unknown)?;
                Ok((entry.index, outcome))
            }
            Err(error) => {
                match error {
                    ProposeError::Unknown => Tally::one(&self.tally.unknown),
                    ProposeError::NoLeader => Tally::one(&self.tally.no_leader),
                    ProposeError::Overloaded => Tally::one(&self.tally.overloaded),
                    ProposeError::TooLarge | ProposeError::DiskFull => {}
                }
                Err(error)
            }
        }
    }

    /// Gets another node's batch committed in one entry. `NoLeader` tells that node to try elsewhere.
    pub async fn propose_foreign(&self, commands: Vec<Bytes>, deadline: Instant) -> GroupResult {
        if self.is_held() {
            return Err(ProposeError::NoLeader);
        }
        self.propose_group(commands.into(), deadline, true).await
    }

    async fn propose_group(&self, commands: PerCommand, deadline: Instant, foreign: bool) -> GroupResult {
        let (group, ticket, outcome) = Group::new(commands, deadline, foreign);
        if self.queue.push(group).is_err() {
            return Err(ProposeError::Overloaded);
        }
        match timeout_at(deadline, outcome).await {
            Ok(Ok(result)) => result,
            // The proposer was dropped together with the group: nobody knows the outcome.
            Ok(Err(_)) => Err(ProposeError::Unknown),
            Err(_) if ticket.withdraw() => Err(ProposeError::NoLeader),
            Err(_) => Err(ProposeError::Unknown),
        }
    }

    /// Sets the leader to send to, and its term.
    pub fn follow(&self, leader: Option<u64>, term: u64) {
        self.route.send_if_modified(|route| {
            let changed = (route.leader, route.term) != (leader, term);
            if changed {
                *route = Route {
                    leader,
                    term,
                    held: route.held,
                    load: watch::Sender::new(0),
                };
            }
            changed
        });
    }

    /// Pauses or resumes sending. Meanwhile this node's commands stay in its queue, and other nodes' commands go back
    /// to theirs.
    pub fn hold(&self, held: bool) {
        self.route.send_modify(|route| route.held = held);
        if held {
            self.queue.return_foreign();
        }
    }

    /// Whether sending is paused.
    pub fn is_held(&self) -> bool {
        self.route.borrow().held
    }

    /// Commands waiting here.
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Batches sent and not yet answered.
    pub fn in_flight(&self) -> usize {
        self.in_flight.load(Ordering::Relaxed)
    }

    /// Fails everything that waits, when consensus stops.
    pub fn stop(&self) {
        self.queue.fail_all(ProposeError::NoLeader);
    }

    /// Sends batches along the current route. Never returns.
    pub async fn run(self: Arc<Self>) {
        let mut routes = self.route.subscribe();
        let (mut gather_until, mut sizes) = (Instant::now(), RecentSizes::default());
        loop {
            let route = routes.borrow_and_update().clone();
            let Some(leader) = route.leader.filter(|_| !route.held) else {
                if routes.changed().await.is_err() {
                    return;
                }
                continue;
            };
            // Room for it first, then the batch, so that the batch is as full as possible.
            let next = async {
                self.queue.until_holds(1).await;
                self.gather(&route, sizes.expected(), gather_until).await;
                let round_trip = self.round_trip(leader);
                route.until_fewer_than(self.peers.timers.window(round_trip)).await;
                (self.queue.take().await, round_trip)
            };
            let (groups, round_trip) = tokio::select! {
                next = next => next,
                _ = routes.changed() => continue,
            };
            gather_until = Instant::now() + self.peers.timers.gather(round_trip);
            sizes.note(groups.iter().map(|group| group.commands.len()).sum());
            let flight = Flight {
                groups,
                slot: Slot::take(&route),
                term: route.term,
            };
            let proposer = self.clone();
            tokio::spawn(async move {
                proposer.in_flight.fetch_add(1, Ordering::Relaxed);
                // Checked after counting, so that a hand-over either waits for this batch or holds it. A late entry
                // would make the successor lose its election.
                if proposer.is_held() {
                    proposer.queue.put_back(flight.groups);
                } else if leader == proposer.id {
                    proposer.lead(flight).await
                } else {
                    proposer.forward(leader, flight).await
                }
                proposer.in_flight.fetch_sub(1, Ordering::Relaxed);
            });
        }
    }

    /// The time that the batches in flight have to cover. A sick voter that no commit waits for does not count.
    fn round_trip(&self, leader: u64) -> Duration {
        let commit = match self.placement.commit_time(leader) {
            Some(commit) if commit >= limits::SLOW_FLUSH => commit.min(limits::AWAITED_FLUSH_MAX),
            // Few large batches suit a fast disk best, so its flushes are left out.
            Some(commit) => commit.min(self.peers.farthest()),
            None => self.peers.farthest(),
        };
        commit.max(self.peers.round_trip(leader))
    }

    /// Waits until the expected commands have arrived and the previous batches are answered, but not beyond `until`. A
    /// command that follows a pause never waits.
    async fn gather(&self, route: &Route, expected: usize, until: Instant) {
        if Instant::now() < until {
            let gathered = async {
                self.queue.until_holds(expected).await;
                route.until_fewer_than(1).await;
            };
            let _ = timeout_at(until, gathered).await;
        }
    }

    /// Proposes a batch as the leader.
    async fn lead(&self, flight: Flight) {
        let commands = flight.groups.iter().flat_map(|group| &group.commands);
        let count = commands.clone().count() as u64;
        let (batch, appended) = Batch::proposed(batch::encode(self.fence.stamp_ms(), commands));
        tracing::trace!(target: "quorate::path", "proposed");
        let (responder, answer) = ProgressResponder::complete_only();
        if self.engine.client_write_ff(batch, Some(responder)).await.is_err() {
            return flight.fail(ProposeError::NoLeader);
        }
        let answer = tokio::select! {
            answer = timeout_at(flight.deadline(), answer) => answer.ok(),
            () = self.until_deposed(self.id, flight.term) => None,
        };
        let was_appended = appended.load(Ordering::Acquire);
        match answer {
            Some(Ok(Ok(written))) => {
                Tally::one(&self.tally.entries);
                self.tally.entry_commands.fetch_add(count, Ordering::Relaxed);
                let (index, id) = (written.log_id.index, Some(stored_log_id(&written.log_id)));
                flight.succeed(Position { index, id }, written.data.0);
            }
            Some(Ok(Err(ClientWriteError::ForwardToLeader(_)))) if !was_appended => self.requeue(flight).await,
            Some(Err(_)) if !was_appended => flight.fail(ProposeError::NoLeader),
            _ => flight.fail(ProposeError::Unknown),
        }
    }

    /// Forwards a batch to the leader.
    async fn forward(&self, leader: u64, flight: Flight) {
        Tally::one(&self.tally.forwarded);
        tracing::trace!(target: "quorate::path", "forwarded");
        let patience = flight.deadline().saturating_duration_since(Instant::now());
        let mut tail: Vec<Bytes> = Vec::with_capacity(flight.groups.iter().map(|group| group.commands.len()).sum());
        tail.extend(flight.groups.iter().flat_map(|group| &group.commands).cloned());
        let request = Request::Propose {
            patience_ms: u64::try_from(patience.as_millis()).unwrap_or(u64::MAX),
            lengths: wire::lengths(tail.iter()),
        };
        let answer = tokio::select! {
            answer = self.peers.call(leader, &request, &mut tail, patience) => answer,
            () = self.until_deposed(leader, flight.term) => Err(CallError::Lost("the leader changed".into())),
        };
        match answer {
            Ok((Response::Proposed { index, lengths, entry }, tail)) => {
                match wire::split(&tail, lengths.into_iter()) {
                    Ok(outcomes) => flight.succeed(Position { index, id: entry }, outcomes),
                    Err(_) => flight.fail(ProposeError::Unknown),
                }
                // A deposed leader passes the batch on to its successor, which may be this node.
                if let Some(entry) = entry.filter(|entry| entry.node == leader) {
                    self.note_committed(entry).await;
                }
            }
            Ok((Response::NotProposed(Declined::Overloaded), _)) => flight.fail(ProposeError::Overloaded),
            Ok((Response::NotProposed(Declined::NotLeader), _)) | Err(CallError::NotSent(_)) => {
                self.requeue(flight).await;
            }
            Ok(_) | Err(CallError::Lost(_)) => flight.fail(ProposeError::Unknown),
        }
    }

    /// Lets this node apply an entry without waiting for the notice of its commit, by making that notice itself.
    async fn note_committed(&self, entry: LogId) {
        let vote = Vote {
            term: entry.term,
            node: entry.node,
            committed: true,
        };
        let is_here =
            |metrics: &EngineMetrics| metrics.vote == engine_vote(vote) && metrics.last_log_index >= Some(entry.index);
        // If the entry has not arrived yet, the leader's own notice follows it.
        if !is_here(&self.engine.metrics().borrow_watched()) || self.gate.may_follow(vote).is_err() {
            return;
        }
        let notice = AppendEntriesRequest {
            vote: engine_vote(vote),
            prev_log_id: Some(engine_log_id(entry)),
            entries: Vec::new(),
            leader_commit: Some(engine_log_id(entry)),
        };
        let _ = self.engine.append_entries(notice).await;
        self.gate.note_leader();
    }

    /// Requeues a batch that was certainly not proposed, after a short pause: not every node knows the leader yet, and
    /// retrying at once would spin.
    async fn requeue(&self, flight: Flight) {
        sleep(Duration::from_millis(limits::REROUTE_MS)).await;
        self.queue.put_back(flight.groups);
    }

    /// Completes when `leader` has stopped leading in `term`, and no answer from it can be expected any more.
    pub async fn until_deposed(&self, leader: u64, term: u64) {
        let mut routes = self.route.subscribe();
        let changed =
            routes.wait_for(|route| route.leader.is_some() && (route.leader != Some(leader) || route.term != term));
        let _ = changed.await;
        // A dead leader has been silent for a whole lease by now. One that has handed over still answers.
        if leader == self.id || self.peers.of(leader, |heard| Some(heard.has_just_answered())) == Some(true) {
            sleep(Duration::from_millis(limits::DEPOSED_GRACE_MS) + 2 * self.peers.farthest()).await;
        }
    }
}

impl Route {
    async fn until_fewer_than(&self, batches: usize) {
        let _ = self.load.subscribe().wait_for(|load| *load < batches).await;
    }
}

/// Counts one batch in the load of its route while it exists.
struct Slot(watch::Sender<usize>);

impl Slot {
    fn take(route: &Route) -> Self {
        route.load.send_modify(|load| *load += 1);
        Self(route.load.clone())
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.0.send_modify(|load| *load -= 1);
    }
}

/// A batch in flight.
struct Flight {
    groups: Vec<Group>,
    term: u64,
    slot: Slot,
}

impl Flight {
    /// The latest deadline of its groups.
    fn deadline(&self) -> Instant {
        self.groups
            .iter()
            .map(|group| group.deadline)
            .max()
            .unwrap_or_else(Instant::now)
    }

    fn succeed(self, entry: Position, outcomes: Vec<Bytes>) {
        drop(self.slot);
        let mut outcomes = outcomes.into_iter();
        for group in self.groups {
            let own: PerCommand = outcomes.by_ref().take(group.commands.len()).collect();
            let complete = own.len() == group.commands.len();
            group.answer(if complete {
                Ok((entry, own))
            } else {
                Err(ProposeError::Unknown)
            });
        }
    }

    fn fail(self, error: ProposeError) {
        drop(self.slot);
        for group in self.groups {
            group.answer(Err(error));
        }
    }
}
