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
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, SetOnce};
use tokio::time::{Instant, sleep, timeout, timeout_at};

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
pub async fn recent_barrier(shared: &Arc<Shared>, deadline: Instant) -> Result<u64, BarrierError> {
    until_confirmed(shared, || recent_index(shared), deadline).await
}

async fn until_confirmed<F: Future<Output = Option<u64>>>(
    shared: &Shared,
    ask: impl Fn() -> F,
    deadline: Instant,
) -> Result<u64, BarrierError> {
    let retry = async {
        loop {
            if let Some(index) = ask().await {
                return index;
            }
            sleep(Duration::from_millis(limits::REROUTE_MS)).await;
        }
    };
    let index = timeout_at(deadline, retry).await;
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

/// Lets callers share requests for a confirmation, which cost more than most reads. Each request is a round, and runs as
/// one task. Callers wait on their own threads, so one that gives up leaves nothing behind.
pub struct Rounds {
    runtime: Handle,
    /// A round waits a moment for one of these, and gathers callers meanwhile.
    turns: Semaphore,
    in_flight: Semaphore,
    /// The round that has not begun yet.
    next: Mutex<Option<Arc<SetOnce<Option<u64>>>>>,
}

impl Rounds {
    pub fn new(runtime: Handle) -> Arc<Self> {
        Arc::new(Self {
            runtime,
            turns: Semaphore::new(1),
            in_flight: Semaphore::new(limits::BARRIERS_IN_FLIGHT),
            next: Mutex::default(),
        })
    }

    /// The result of an `ask` that began after this call.
    async fn join<F>(self: &Arc<Self>, ask: impl FnOnce() -> F) -> Option<u64>
    where
        F: Future<Output = Option<u64>> + Send + 'static,
    {
        let start = || {
            let round = Arc::new(SetOnce::new());
            self.runtime.spawn(self.clone().run(ask(), round.clone()));
            round
        };
        let round = self.next.lock().get_or_insert_with(start).clone();
        *round.wait().await
    }

    async fn run(self: Arc<Self>, ask: impl Future<Output = Option<u64>>, round: Arc<SetOnce<Option<u64>>>) {
        let _turn = timeout(Duration::from_millis(limits::BARRIER_GATHER_MS), self.turns.acquire()).await;
        let _permit = self.in_flight.acquire().await;
        *self.next.lock() = None;
        let index = ask.await;
        let _ = round.set(index);
        if index.is_none() {
            // Keeping the permit limits the attempts, which share a thread with the election that they wait for.
            sleep(Duration::from_millis(limits::REROUTE_MS)).await;
        }
    }
}

async fn read_index(shared: &Arc<Shared>) -> Option<u64> {
    let ask = || {
        let shared = shared.clone();
        async move { ask_leader(&shared).await }
    };
    shared.barriers.join(ask).await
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
        if shared.disk.is_stuck() {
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

async fn recent_index(shared: &Arc<Shared>) -> Option<u64> {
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
        None => read_index(shared).await,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use futures_util::future::join_all;
    use tokio::task::yield_now;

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

    /// Callers arrive at the given milliseconds, and each round takes `round_ms`. Returns when each caller's round began.
    async fn rounds_of(arrivals: impl IntoIterator<Item = u64>, round_ms: u64) -> Vec<u64> {
        let (rounds, start) = (&Rounds::new(Handle::current()), Instant::now());
        let ask = || async move {
            let began = u64::try_from(start.elapsed().as_millis()).ok();
            sleep(Duration::from_millis(round_ms)).await;
            began
        };
        let call = |arrival| async move {
            sleep(Duration::from_millis(arrival)).await;
            rounds.join(ask).await.unwrap()
        };
        join_all(arrivals.into_iter().map(call)).await
    }

    #[tokio::test(start_paused = true)]
    async fn rounds_to_a_distant_leader_overlap_up_to_the_limit() {
        let limit = limits::BARRIERS_IN_FLIGHT as u64;
        let overlapping = (1..limit).map(|it| it * 10 + limits::BARRIER_GATHER_MS);
        assert_eq!(
            rounds_of((0..limit + 5).map(|it| it * 10), 1_000).await,
            Vec::from_iter([0].into_iter().chain(overlapping).chain([1_000; 5]))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn callers_share_a_round_that_begins_as_soon_as_the_previous_one_ends() {
        let (rounds, start) = (Rounds::new(Handle::current()), Instant::now());
        let begun = Arc::new(AtomicU64::new(0));
        let ask = || {
            let begun = begun.clone();
            async move {
                let number = begun.fetch_add(1, Ordering::Relaxed);
                for _ in 0..10 {
                    yield_now().await;
                }
                Some(number)
            }
        };
        let late = async || {
            while begun.load(Ordering::Relaxed) == 0 {
                yield_now().await;
            }
            rounds.join(ask).await
        };
        let served = tokio::join!(rounds.join(ask), late(), late());
        assert_eq!(served, (Some(0), Some(1), Some(1)));
        // The paused clock moves only if a round waits for a timer.
        assert_eq!(Instant::now(), start);
    }

    #[tokio::test(start_paused = true)]
    async fn failing_rounds_are_limited_however_often_callers_ask() {
        let (rounds, asked, pauses) = (Rounds::new(Handle::current()), Arc::new(AtomicU64::new(0)), 10);
        let fail = || {
            let asked = asked.clone();
            async move {
                asked.fetch_add(1, Ordering::Relaxed);
                None
            }
        };
        let insist = async { while rounds.join(fail).await.is_none() {} };
        let time = Duration::from_millis(pauses * limits::REROUTE_MS - 1);
        assert!(timeout(time, insist).await.is_err());
        let limit = pauses * limits::BARRIERS_IN_FLIGHT as u64;
        assert!((pauses..=limit).contains(&asked.load(Ordering::Relaxed)));
    }
}
