//! Puts the status together from the parts of a running node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use openraft::ServerState;

use super::{RaftStatus, Role, Standing};
use crate::fence::ClockStatus;
use crate::ports::Pace;
use crate::shared::Shared;
use crate::transport::path::Heard;
use crate::transport::probe::ProbeResult;
use crate::types::stored_log_id;
use crate::{NodeInfo, absence, health, progress};

pub fn collect(shared: &Shared, tasks: usize) -> RaftStatus {
    let metrics = shared.metrics(Clone::clone);
    let membership = metrics.membership_config.membership();
    let reachable = shared.peers.reachable();
    let blocked = shared.peers.each(|heard| heard.reachable()?.blocked()).into_iter();
    let is_recent = |id: &u64| shared.peers.pace(*id) != Pace::Rare;
    let told_links = reachable
        .iter()
        .filter(|(id, _)| is_recent(id))
        .flat_map(|(_, it)| it.links());
    let links = Vec::from_iter(shared.peers.links().into_iter().chain(told_links.copied()));
    let last = metrics.last_log_index.unwrap_or(0);
    let replication = metrics.replication.unwrap_or_default();
    let lag = replication.into_iter().filter(|(id, _)| *id != shared.id);
    let distrusted = !progress::is_led(shared) && shared.network.meets_another_ca();
    let applied = metrics.last_applied.as_ref().map(stored_log_id);
    RaftStatus {
        id: shared.id,
        role: role_of(metrics.state),
        term: metrics.current_term,
        since_campaign: shared.log_gauges.campaigned.lock().map(|at| at.elapsed()),
        leader: shared.leader(),
        last_log: shared.log.last(),
        // The engine announces no commit for the entries in a snapshot.
        committed: shared.committed().max(applied),
        applied,
        snapshot: metrics.snapshot.as_ref().map(stored_log_id),
        purged: metrics.purged.as_ref().map(stored_log_id),
        voters: membership.voter_ids().collect(),
        configurations: membership.get_joint_config().clone(),
        learners: membership.non_write_voter_ids().collect(),
        nodes: membership
            .nodes()
            .map(|(id, info)| (*id, NodeInfo::clone(info)))
            .collect(),
        lag: lag
            .map(|(id, at)| (id, last.saturating_sub(at.map_or(0, |at| at.index))))
            .collect(),
        has_quorum: has_quorum(shared),
        blocked: blocked
            .filter(|(id, _)| is_recent(id))
            .chain(progress::blocked(shared).map(|why| (shared.id, why)))
            .collect(),
        leases: crate::leases::status(shared),
        peers_rtt_us: round_trips(shared),
        health: health::collect(shared, &links),
        links,
        tunnels: tunnels(shared, &reachable),
        cloned: shared.callers.recently_cloned(),
        in_conflict: in_conflict(shared),
        down_since_ms: absence::down_since_ms(shared),
        datagram_bytes: shared.peers.each(Heard::datagram_bytes),
        removed: shared.peers.farewell().is_some(),
        introductions: reachable
            .into_iter()
            .map(|(id, seen)| (id, seen.introduction))
            .collect(),
        standing: shared.gate.standing(),
        distrusted,
        clock: match shared.fence.standing() {
            // After a pause, the time that this node remembers is outdated, and no peer will correct it.
            clock if distrusted && !clock.agreed => ClockStatus::UNKNOWN,
            clock => clock,
        },
        disk: shared.disk.standing(),
        log_bytes: shared.log.bytes(),
        counters: shared
            .tally
            .counters(shared.log_gauges.elections.load(Ordering::Relaxed)),
        queued_commands: shared.proposer.queued(),
        batches_in_flight: shared.proposer.in_flight(),
        open_streams: shared.network.open_streams(),
        tasks,
        diverged: shared.digests.diverged().is_some(),
        others_diverged: shared.digests.others_diverged().into_keys().collect(),
        fatal: fatal(shared),
    }
}

pub fn has_quorum(shared: &Shared) -> bool {
    progress::is_led(shared) || shared.disk.standing().majority_short
}

pub fn fatal(shared: &Shared) -> Option<String> {
    let why = shared.digests.diverged().or(shared.peers.farewell());
    why.map(str::to_owned)
        .or_else(|| shared.restart_reason.get().cloned())
        .or_else(|| shared.metrics(|it| it.running_state.as_ref().err().map(ToString::to_string)))
}

pub fn role_of(state: ServerState) -> Role {
    match state {
        ServerState::Learner => Role::Learner,
        ServerState::Follower => Role::Follower,
        ServerState::Candidate => Role::Candidate,
        ServerState::Leader => Role::Leader,
        ServerState::Shutdown => Role::Shutdown,
    }
}

fn tunnels(shared: &Shared, reachable: &BTreeMap<u64, ProbeResult>) -> BTreeSet<[u64; 2]> {
    let mut tunnels = BTreeSet::from_iter(shared.peers.tunnelled().into_iter().map(|to| [shared.id, to]));
    for (from, probe) in reachable {
        tunnels.extend(probe.tunnels.iter().flat_map(|it| &it.to).map(|to| [*from, *to]));
    }
    tunnels
}

fn in_conflict(shared: &Shared) -> Vec<u64> {
    let others = shared
        .peers
        .each(|heard| heard.reachable()?.details.as_ref()?.in_conflict.then_some(()));
    let own = (shared.gate.standing() == Standing::InConflict).then_some(shared.id);
    others.into_keys().chain(own).collect()
}

fn round_trips(shared: &Shared) -> BTreeMap<u64, u64> {
    let micros = |heard: &Heard| Some(u64::try_from(heard.answering()?.round_trip.as_micros()).unwrap_or(u64::MAX));
    shared.peers.each(micros)
}
