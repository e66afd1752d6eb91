//! When this node campaigns: the election timer, and before each election a *pre-vote* (Ongaro, "Consensus: bridging
//! theory and practice", §9.6).
//!
//! openraft's own timer and lease are fixed at the start, so both are out of use. Its pre-vote is too: it knows nothing
//! of disks and lost entries, and releases before 0.4 do not speak it. A node first asks the others whether they would
//! vote for it, which changes nothing anywhere. They refuse while they hear a leader that is not stalled. So a node
//! that is cut off, from all others or only from the leader, does not raise the term, and a node that starts or returns
//! deposes no leader.
//!
//! The timer waits for one lease without a leader plus a short delay, which differs by node and attempt so that two
//! nodes seldom campaign at once. The delay is not random: a simulation must be able to repeat it.
//!
//! A node that should not lead waits a lease longer. It still campaigns, because it may be the only one with all
//! entries, and hands over afterwards. [`crate::elections`] says how long an election may take.
//!
//! Only the pre-vote looks at the lease. A request for a real vote follows a pre-vote that a quorum has granted, or a
//! hand-over.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use openraft::raft::VoteRequest;
use quorate_storage::{LogId, Vote};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::shared::Shared;
use crate::standing::{is_only_voter, is_quorum, is_voter};
use crate::status::Tally;
use crate::transport::wire::{Request, Response};
use crate::types::{engine_log_id, engine_vote, stored_log_id, stored_vote};
use crate::{elections, rank};

/// Campaigns whenever it is due. Never returns.
pub async fn run(shared: Arc<Shared>) {
    let pause = shared.timers().heartbeat;
    let mut not_before = Instant::now();
    let mut attempt = 0;
    loop {
        let next = due(&shared, attempt).max(not_before);
        if Instant::now() < next {
            // Only an estimate: a heartbeat or a vote may arrive meanwhile, or a better node may fall silent.
            sleep_until(next.min(Instant::now() + pause)).await;
            continue;
        }
        if may_campaign(&shared) && would_win(&shared).await {
            // The pre-vote took time. If this node has voted meanwhile, it would depose its own candidate.
            let _ = begin(&shared, || Some(due(&shared, attempt))).await;
        }
        attempt += 1;
        not_before = Instant::now() + pause;
    }
}

/// Campaigns without a pre-vote, because the leader hands over to this node.
///
/// # Errors
/// Why it does not.
pub async fn take_over(shared: &Shared, from: u64) -> Result<(), String> {
    // A leader whose disk hangs cannot store that it was replaced, and keeps asking.
    if shared.leader().is_some_and(|leader| leader != from) {
        return Err("this node follows another leader".into());
    }
    begin(shared, || elections::awaited_until(shared)).await
}

/// Raises the term and asks for votes, if that is due once no vote for another node is under way.
async fn begin(shared: &Shared, due: impl Fn() -> Option<Instant>) -> Result<(), String> {
    let _voting = shared.voting.lock().await;
    if !may_campaign(shared) || Some(Instant::now()) < due() {
        return Err("this node must not campaign at present".into());
    }
    elections::note_vote(shared, shared.metrics(|metrics| metrics.current_term) + 1);
    shared
        .engine
        .trigger()
        .elect(false)
        .await
        .map_err(|error| error.to_string())
}

/// When this node will have waited long enough for a leader, and for the candidate it last voted for.
fn due(shared: &Shared, attempt: u64) -> Instant {
    let election = elections::awaited_until(shared);
    if is_only_voter(&shared.membership(), shared.id) {
        // No other node could lead.
        return election.unwrap_or(shared.gate.heard());
    }
    let (lease, spread) = (shared.lease(), shared.timers().spread(shared.peers.farthest()));
    let spread_ms = u64::try_from(spread.as_millis()).unwrap_or(u64::MAX);
    let apart = Duration::from_millis(delay_ms(shared.id, attempt, spread_ms));
    let ended = lease_end(shared);
    // The successor of a hand-over campaigns after one lease, and has another to win.
    let awaited = shared.gate.hand_over().map_or(ended, |at| ended.max(at + 2 * lease));
    // Better nodes have their turn first.
    let last = lease * u32::from(rank::hears_a_better(shared));
    awaited.max(election.unwrap_or(awaited)) + apart + last
}

/// Until when this node keeps to its leader. Silence alone would not end the lease of a stalled one: on a lossy line,
/// its earlier heartbeats keep arriving.
fn lease_end(shared: &Shared) -> Instant {
    let end = shared.gate.heard() + shared.lease();
    let stalled = shared.leader().and_then(|leader| shared.gate.stalled_since(leader));
    stalled.map_or(end, |since| since.min(end))
}

/// The shorter of two draws. Under load, often only one follower has the last entries and can win, because the other
/// one rests. It then takes no longer than the first of two would.
fn delay_ms(id: u64, attempt: u64, below_ms: u64) -> u64 {
    (scattered(id, 2 * attempt) % below_ms).min(scattered(id, 2 * attempt + 1) % below_ms)
}

/// A number unrelated to that of any other node or draw: the finalizer of splitmix64.
fn scattered(id: u64, draw: u64) -> u64 {
    let mut mixed = id.rotate_left(32) ^ draw.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}

/// Whether this node is able to lead and does not lead yet.
fn may_campaign(shared: &Shared) -> bool {
    let votes = is_voter(&shared.membership(), shared.id);
    // A leader writes the time into the log. Its own clock may be wrong, as long as it knows the cluster's time.
    let knows_the_time = shared.fence.knows_the_time();
    let last = shared.log.last();
    let is_intact = shared.gate.is_intact() && has_all_committed(shared, last);
    votes && knows_the_time && shared.disk.may_lead() && is_intact && !shared.leads()
}

/// Whether a quorum of every configuration in force would vote for this node.
async fn would_win(shared: &Arc<Shared>) -> bool {
    let membership = shared.membership();
    let last = shared.log.last();
    let mut willing = BTreeSet::from([shared.id]);
    let mut answers = JoinSet::new();
    for voter in membership.voter_ids().filter(|voter| *voter != shared.id) {
        let peers = shared.peers.clone();
        let patience = peers.patience(voter);
        answers.spawn(async move {
            let answer = peers.call(voter, &Request::PreVote { last }, &mut [], patience).await;
            matches!(answer, Ok((Response::PreVote(true), _))).then_some(voter)
        });
    }
    while !is_quorum(&membership, &willing) {
        match answers.join_next().await {
            Some(voter) => willing.extend(voter.ok().flatten()),
            None => return false,
        }
    }
    true
}

/// Whether this node would vote for `candidate`, whose log ends at `last`.
pub fn would_vote(shared: &Shared, candidate: u64, last: Option<LogId>) -> bool {
    let led = if shared.leads() {
        !shared.gate.is_out_of_touch()
    } else {
        Instant::now() <= lease_end(shared)
    };
    // With a stalled disk, the vote could not be saved and so not be sent.
    let may_vote = shared.gate.may_vote_for(last) && !shared.disk.is_stuck();
    // A second candidate would undo the election in which this node is storing its vote, or has just voted.
    let is_taken = led || shared.voting.try_lock().is_err() || elections::is_under_way(shared);
    // The term is not compared: a candidate with a lower term learns ours from the election itself, and wins the next.
    !is_taken && may_vote && last >= shared.log.last() && has_lost_nothing(shared, candidate, last)
}

/// Answers a request for a real vote.
pub async fn vote(shared: &Shared, candidate: u64, vote: Vote, last: Option<LogId>) -> Response {
    if !shared.gate.may_vote_for(last) || shared.gate.may_follow(vote).is_err() {
        return Response::Failed("this node must not vote at present".into());
    }
    if !has_lost_nothing(shared, candidate, last) {
        Tally::one(&shared.tally.refused_votes);
        tracing::warn!(
            candidate,
            "refused to vote for a candidate whose log lacks entries that are committed, or that it had acknowledged"
        );
        return Response::Failed("the candidate's log lacks entries".into());
    }
    let _voting = shared.voting.lock().await;
    let request = VoteRequest {
        vote: engine_vote(vote),
        last_log_id: last.map(engine_log_id),
        // Overrides the engine's lease, which never ends.
        leadership_transfer_from: shared.engine.with_raft_state(|state| *state.vote_ref()).await.ok(),
    };
    match shared.engine.vote(request).await {
        Ok(answer) => {
            if answer.vote_granted {
                elections::note_vote(shared, vote.term);
            }
            Response::Vote {
                vote: stored_vote(&answer.vote),
                granted: answer.vote_granted,
                last: answer.last_log_id.as_ref().map(stored_log_id),
            }
        }
        Err(error) => Response::Failed(error.to_string()),
    }
}

fn has_lost_nothing(shared: &Shared, candidate: u64, last: Option<LogId>) -> bool {
    last >= shared.ledger.of(candidate).log && has_all_committed(shared, last)
}

/// Whether a log that ends at `last` reaches what any peer has called committed. Every rightful leader's log does, so
/// this blocks no healthy election. It keeps a majority of reverted machines from overruling an intact node.
fn has_all_committed(shared: &Shared, last: Option<LogId>) -> bool {
    last >= shared.peers.highest_committed()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_wait_differently_long_each_time() {
        let waits = |id| (0..100).map(move |attempt| delay_ms(id, attempt, 150));
        let alike = waits(1)
            .zip(waits(2))
            .filter(|(one, other)| one.abs_diff(*other) < 5)
            .count();
        assert!(alike < 20, "{alike} of 100 within 5 ms of each other");
        let early = waits(3).filter(|wait| *wait < 75).count();
        assert!((65..85).contains(&early), "{early} of 100 in the first half");
    }
}
