//! Reads that a quorum has confirmed, from any node.
//!
//! A [`barrier`] is Raft's *ReadIndex*: the leader notes what is committed, and then has a quorum confirm that it still
//! leads. It asks the voters itself, because the engine would first wait for the heartbeat in flight. A voter that
//! asks sends its own confirmation along ([`Asker`]), so with three voters the leader asks nobody (ADR 87).
//!
//! A [`recent_barrier`] takes a confirmation from the last second instead, and needs no round trip. The leader
//! gets confirmations with the answers to its heartbeats, and passes them on in its answers to probes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;
use quorate_storage::{LogId, Vote};
use serde::{Deserialize, Serialize};
use tokio::sync::{OnceCell, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout_at};

use crate::errors::BarrierError;
use crate::limits;
use crate::ports::Caller;
use crate::shared::Shared;
use crate::standing::{has_forgotten, is_quorum};
use crate::transport::callers;
use crate::transport::wire::{Append, Appended, Request, Response};
use crate::types::{stored_log_id, stored_vote};

/// See [`crate::Raft::barrier`].
///
/// # Errors
/// See [`BarrierError`].
pub async fn barrier(shared: &Arc<Shared>, deadline: Instant) -> Result<u64, BarrierError> {
    until_confirmed(shared, || read_index(shared), deadline).await
}

/// See [`crate::Raft::recent_barrier`].
///
/// # Errors
/// See [`BarrierError`].
pub async fn recent_barrier(shared: &Shared, deadline: Instant) -> Result<u64, BarrierError> {
    until_confirmed(shared, || recent_index(shared), deadline).await
}

async fn until_confirmed<F: Future<Output = Option<u64>>>(
    shared: &Shared,
    ask: impl Fn() -> F,
    deadline: Instant,
) -> Result<u64, BarrierError> {
    let index = timeout_at(deadline, shared.barriers.retry(ask)).await;
    applied(shared, index.map_err(|_| BarrierError::NoQuorum)?, deadline).await
}

/// Waits until this node has applied `index`.
///
/// # Errors
/// [`BarrierError::Behind`] at the deadline.
pub async fn applied(shared: &Shared, index: u64, deadline: Instant) -> Result<u64, BarrierError> {
    let mut applied = shared.machine.watch_applied();
    match timeout_at(deadline, applied.wait_for(|applied| *applied >= index)).await {
        Ok(Ok(_)) => Ok(index),
        _ => Err(BarrierError::Behind {
            applied: *shared.machine.watch_applied().borrow(),
            wanted: index,
        }),
    }
}

/// Limits the requests for a confirmation that are in flight. Callers that have to wait share the next one.
pub struct Rounds {
    tasks: Arc<Semaphore>,
    permits: Semaphore,
    /// The round that has not begun yet.
    next: Mutex<Arc<OnceCell<Option<u64>>>>,
}

impl Default for Rounds {
    fn default() -> Self {
        Self {
            tasks: Arc::new(Semaphore::new(limits::BARRIER_TASKS)),
            permits: Semaphore::new(limits::BARRIERS_IN_FLIGHT),
            next: Mutex::default(),
        }
    }
}

impl Rounds {
    /// Waits until another barrier may run as a task. A caller that gives up here leaves nothing behind.
    ///
    /// # Errors
    /// [`BarrierError::NoQuorum`] at the deadline.
    pub async fn admit(&self, deadline: Instant) -> Result<OwnedSemaphorePermit, BarrierError> {
        let permit = timeout_at(deadline, self.tasks.clone().acquire_owned()).await;
        permit.ok().and_then(Result::ok).ok_or(BarrierError::NoQuorum)
    }

    /// Asks until there is an answer. The more tasks there are, the longer each pauses, which leaves their thread time
    /// for the election that they wait for.
    async fn retry<F: Future<Output = Option<u64>>>(&self, ask: impl Fn() -> F) -> u64 {
        loop {
            if let Some(index) = ask().await {
                return index;
            }
            let tasks = limits::BARRIER_TASKS - self.tasks.available_permits();
            let pauses = tasks.div_ceil(limits::BARRIER_RETRIES).max(1) as u64;
            sleep(Duration::from_millis(pauses * limits::REROUTE_MS)).await;
        }
    }

    /// The result of an `ask` that began after this call.
    async fn join(&self, ask: impl Future<Output = Option<u64>>) -> Option<u64> {
        let round = self.next.lock().clone();
        let begin = || async {
            let _permit = self.permits.acquire().await;
            if limits::BARRIERS_IN_FLIGHT - self.permits.available_permits() > limits::BUSY_BARRIERS {
                sleep(Duration::from_millis(limits::BARRIER_GATHER_MS)).await;
            }
            *self.next.lock() = Arc::default();
            ask.await
        };
        *round.get_or_init(begin).await
    }
}

async fn read_index(shared: &Shared) -> Option<u64> {
    shared.barriers.join(ask_leader(shared)).await
}

async fn ask_leader(shared: &Shared) -> Option<u64> {
    let leader = shared.leader()?;
    if leader == shared.id {
        return confirm_leadership(shared, None).await;
    }
    let request = Request::Barrier {
        asker: Asker::here(shared).await,
    };
    // The leader may need a round trip of its own. A dead leader must not use up the caller's whole deadline.
    let patience = shared.timers().reach(shared.peers.farthest());
    let (term, mut tail) = (shared.metrics(|it| it.current_term), []);
    tokio::select! {
        biased;
        answer = shared.peers.call(leader, &request, &mut tail, patience) => match answer {
            Ok((Response::Barrier(index), _)) => index,
            _ => None,
        },
        () = shared.proposer.until_deposed(leader, term) => None,
    }
}

/// Whom the node that asks for a barrier followed, at a moment after its reads had begun.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Asker {
    node: u64,
    vote: Vote,
    committed: Option<LogId>,
}

impl Asker {
    /// None if this node would not acknowledge a heartbeat either.
    async fn here(shared: &Shared) -> Option<Self> {
        if shared.disk.standing().stalled {
            return None;
        }
        // The metrics may not show a vote yet that this node has already given.
        let vote = shared.engine.with_raft_state(|state| stored_vote(state.vote_ref()));
        let vote = vote.await.ok()?;
        shared.gate.may_follow(vote).ok()?;
        Some(Self {
            node: shared.id,
            vote,
            committed: shared.committed(),
        })
    }

    /// Whether it confirms the leader with this vote. A leader that has committed less may have been reverted.
    fn confirms(&self, vote: Vote, committed: LogId) -> bool {
        self.vote == vote && self.committed <= Some(committed)
    }
}

/// Answers [`Request::Barrier`]. The asker counts only on its own connection, because a clone may hold an old vote.
pub async fn answer(shared: &Shared, caller: Caller, asker: Option<Asker>) -> Option<u64> {
    let asker = asker.filter(|it| it.node == caller.node && callers::is_original(shared, caller));
    confirm_leadership(shared, asker).await
}

/// On the leader: asks a quorum whether this node still leads. Returns the index that a read must wait for.
pub async fn confirm_leadership(shared: &Shared, asker: Option<Asker>) -> Option<u64> {
    // These requests would renew the lease that a hand-over may be waiting out.
    if shared.proposer.is_held() {
        return None;
    }
    let state = shared.engine.with_raft_state(|state| {
        let committed = state.local_committed().map(stored_log_id);
        (
            stored_vote(state.vote_ref()),
            committed,
            state.membership_state.effective().clone(),
        )
    });
    let (vote, committed, membership) = state.await.ok()?;
    // Until an entry of its own is committed, a leader does not know how far its predecessor had committed.
    let committed = committed.filter(|at| vote.node == shared.id && (at.term, at.node) == (vote.term, vote.node))?;
    if !vote.committed || shared.gate.is_out_of_touch() || has_forgotten(vote, &*shared.log, &shared.peers) {
        return None;
    }
    let heartbeat = &Request::Append(Append {
        vote,
        prev: None,
        commit: None,
        entries: Vec::new(),
        prev_stamp_ms: None,
    });
    let ask = |voter| async move {
        let answer = shared
            .peers
            .call(voter, heartbeat, &mut [], shared.peers.patience(voter))
            .await;
        matches!(answer, Ok((Response::Append(Appended::Success), _))).then_some(voter)
    };
    let mut confirming = BTreeSet::from([shared.id]);
    confirming.extend(asker.filter(|it| it.confirms(vote, committed)).map(|it| it.node));
    let others = membership.voter_ids().filter(|voter| !confirming.contains(voter));
    // Nothing is sent until an answer is awaited.
    let mut answers: FuturesUnordered<_> = others.map(ask).collect();
    while !is_quorum(&membership, &confirming) {
        confirming.extend(answers.next().await?);
    }
    Some(committed.index)
}

/// An index that covers everything that was committed until some time ago.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Confirmed {
    index: u64,
    age: Duration,
}

impl Confirmed {
    fn older_by(self, time: Duration) -> Self {
        let age = self.age.saturating_add(time);
        Self { age, ..self }
    }
}

/// On a leader that can commit: what a quorum has confirmed last.
pub fn confirmed_here(shared: &Shared) -> Option<Confirmed> {
    if !shared.leads() || shared.proposer.is_held() || crate::progress::is_stuck(shared) {
        return None;
    }
    let (term, age) = (shared.metrics(|it| it.current_term), shared.acknowledged_ago()?);
    let committed = shared
        .committed()
        .filter(|at| (at.term, at.node) == (term, shared.id))?;
    Some(Confirmed {
        index: committed.index,
        age,
    })
}

async fn recent_index(shared: &Shared) -> Option<u64> {
    let confirmed = match shared.leader()? {
        leader if leader == shared.id => Some(confirmed_here(shared)?),
        leader => {
            let probe = shared.peers.of(leader, |heard| heard.latest().cloned())?;
            match &probe.details {
                Some(details) => Some(details.confirmed?.older_by(probe.asked.elapsed())),
                None => None,
            }
        }
    };
    match confirmed.filter(|it| it.age <= Duration::from_millis(limits::RECENTLY_CONFIRMED_MS)) {
        Some(Confirmed { index, .. }) => Some(index.max(shared.last_proposed.load(Ordering::Acquire))),
        // The leader is very far away, or of a release before 0.4.
        None => Box::pin(read_index(shared)).await,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use futures_util::future::join_all;

    use super::*;
    use crate::transport::wire::{decode, encode_head};

    const VOTE: Vote = Vote {
        term: 4,
        node: 1,
        committed: true,
    };
    const COMMITTED: LogId = LogId {
        term: 4,
        node: 1,
        index: 9,
    };
    const ASKER: Asker = Asker {
        node: 2,
        vote: VOTE,
        committed: Some(COMMITTED),
    };

    #[test]
    fn an_asker_confirms_only_its_own_leader_and_only_one_that_has_lost_nothing() {
        for (index, confirms) in [(8, false), (9, true), (10, true)] {
            assert_eq!(ASKER.confirms(VOTE, LogId { index, ..COMMITTED }), confirms, "{index}");
        }
        for (term, node) in [(3, 1), (5, 1), (4, 3)] {
            assert!(!ASKER.confirms(Vote { term, node, ..VOTE }, COMMITTED), "{term} {node}");
        }
    }

    #[test]
    fn earlier_releases_send_no_asker_and_ignore_one() {
        // Their request consists of the number of its variant.
        let released = 4_u32;
        let (old, _) = decode::<Request>(&encode_head(&released)).unwrap();
        assert!(matches!(old, Request::Barrier { asker: None }));
        let new = encode_head(&Request::Barrier { asker: Some(ASKER) });
        assert_eq!(decode::<u32>(&new).unwrap().0, released);
    }

    /// The number of the round that serves each caller. No round ends before the last caller has arrived.
    async fn rounds_of(callers: u64, apart_ms: u64) -> Vec<u64> {
        let (rounds, begun) = (&Rounds::default(), &AtomicU64::new(0));
        let call = |caller: u64| async move {
            sleep(Duration::from_millis(caller * apart_ms)).await;
            let ask = async {
                let number = begun.fetch_add(1, Ordering::Relaxed);
                sleep(Duration::from_secs(1)).await;
                Some(number)
            };
            rounds.join(ask).await.unwrap()
        };
        join_all((0..callers).map(call)).await
    }

    #[tokio::test(start_paused = true)]
    async fn callers_beyond_the_limit_share_one_later_round() {
        let limit = limits::BARRIERS_IN_FLIGHT as u64;
        assert_eq!(
            rounds_of(limit + 5, 10).await,
            Vec::from_iter((0..limit).chain([limit; 5]))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn callers_that_arrive_together_at_a_busy_node_share_a_round() {
        let busy = limits::BUSY_BARRIERS as u64;
        assert_eq!(rounds_of(busy + 5, 0).await, Vec::from_iter((0..busy).chain([busy; 5])));
    }

    #[tokio::test(start_paused = true)]
    async fn many_tasks_together_retry_no_more_often_than_a_few() {
        for (tasks, retries) in [(1, 1), (limits::BARRIER_TASKS, limits::BARRIER_RETRIES)] {
            let (rounds, asked, pauses) = (Rounds::default(), AtomicU64::new(0), 32);
            let _running = Vec::from_iter((0..tasks).map(|_| rounds.tasks.try_acquire().unwrap()));
            let fail = || {
                asked.fetch_add(1, Ordering::Relaxed);
                std::future::ready(None)
            };
            let deadline = Instant::now() + Duration::from_millis(pauses * limits::REROUTE_MS - 1);
            assert!(timeout_at(deadline, rounds.retry(fail)).await.is_err());
            assert_eq!(asked.into_inner() * tasks as u64, pauses * retries as u64);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_task_beyond_the_limit_is_admitted_only_when_another_ends() {
        let rounds = Rounds::default();
        let admit = || rounds.admit(Instant::now() + Duration::from_secs(1));
        let mut running = Vec::new();
        for _ in 0..limits::BARRIER_TASKS {
            running.push(admit().await.unwrap());
        }
        assert!(admit().await.is_err());
        drop(running.pop());
        assert!(admit().await.is_ok());
    }
}
