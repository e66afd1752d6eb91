//! Metrics of consensus, as this node sees it.

use quorate_core::State;
use quorate_raft::{Counters, LeaseStatus, LinkState, LogId, RaftStatus, Role, Standing};

use super::Scrape;

pub fn collect(scrape: &mut Scrape, status: &RaftStatus) {
    leadership(scrape, status);
    log(scrape, status);
    members(scrape, status);
    super::health::collect(scrape, status);
    links(scrape, status);
    machine(scrape, status);
    proposals(scrape, status);
    leases(scrape, &status.leases);
    events(scrape, &status.counters);
}

pub fn replicas(scrape: &mut Scrape, status: &RaftStatus, state: &State) {
    let is_replica = |id: u64| crate::is_replica(status, state, id);
    let help = "1 if this node is a replica, which never votes, else 0.";
    scrape.gauge("quorate_replica", help, is_replica(status.id).into());
    let help = "1 if this member is a replica, else 0.";
    let members = scrape.gauges("quorate_member_replica", help, &["peer", "name", "peer_site"]);
    for (id, info) in &status.nodes {
        let labels = &[&id.to_string(), &info.name, &info.site];
        members.with_label_values(labels).set(is_replica(*id).into());
    }
}

fn leadership(scrape: &mut Scrape, status: &RaftStatus) {
    let help = "Current Raft term.";
    scrape.gauge("quorate_raft_term", help, status.term as f64);
    let help = "ID of the node that this node knows as leader; 0 if it knows none.";
    scrape.gauge("quorate_raft_leader", help, status.leader.unwrap_or(0) as f64);
    let help = "1 if this node is the leader, else 0.";
    scrape.gauge("quorate_raft_is_leader", help, (status.role == Role::Leader).into());
    let help = "1 while this node reaches a quorum, else 0. A leader that has lost its followers has none.";
    scrape.gauge("quorate_quorum", help, status.has_quorum.into());
    let help = "1 while this node reaches a quorum, and its requests and the log arrive in time, else 0.";
    scrape.gauge(
        "quorate_can_commit",
        help,
        (!status.blocked.contains_key(&status.id)).into(),
    );
    let help = "1 while this node votes and can be elected without restriction, else 0.";
    scrape.gauge(
        "quorate_raft_may_vote",
        help,
        (status.standing == Standing::Full).into(),
    );
    let diverged = status.others_diverged.len() + usize::from(status.diverged);
    let help = "Nodes, including this one, whose state differs from that of the majority; alert if above 0.";
    scrape.gauge("quorate_raft_diverged_nodes", help, diverged as f64);
    let help =
        "Nodes, including this one, that have applied entries that the leader's log contradicts; alert if above 0.";
    scrape.gauge("quorate_raft_nodes_in_conflict", help, status.in_conflict.len() as f64);
    let help = "Nodes of which a copy has contacted this node within the last hour; alert if above 0.";
    scrape.gauge("quorate_cloned_nodes", help, status.cloned.len() as f64);
}

fn log(scrape: &mut Scrape, status: &RaftStatus) {
    let index = |at: Option<LogId>| at.map_or(0, |at| at.index) as f64;
    let help = "Index of the last entry in this node's log.";
    scrape.gauge("quorate_raft_last_log_index", help, index(status.last_log));
    let help = "Highest log index that this node knows to be committed.";
    scrape.gauge("quorate_raft_committed_index", help, index(status.committed));
    let help = "Highest log index applied on this node.";
    scrape.gauge("quorate_raft_applied_index", help, index(status.applied));
    let help = "Last log index covered by this node's newest snapshot.";
    scrape.gauge("quorate_raft_snapshot_index", help, index(status.snapshot));
    let help = "Size of this node's log on disk.";
    scrape.gauge("quorate_raft_log_bytes", help, status.log_bytes as f64);
}

fn members(scrape: &mut Scrape, status: &RaftStatus) {
    let answering = status.voters.iter().filter(|id| !status.down_since_ms.contains_key(id));
    let help = "Number of voting nodes.";
    scrape.gauge("quorate_raft_voters", help, status.voters.len() as f64);
    let help = "Voters that answer this node, including itself.";
    scrape.gauge("quorate_raft_voters_up", help, answering.count() as f64);

    let help = "Streams to and from other nodes on which a request is under way.";
    scrape.gauge("quorate_raft_open_streams", help, status.open_streams as f64);
    let help = "Tasks of consensus and its transport.";
    scrape.gauge("quorate_raft_tasks", help, status.tasks as f64);

    let member = ["peer", "name", "peer_site"];
    let help = "0 while this member does not answer this node, else 1.";
    let up = scrape.gauges("quorate_member_up", help, &member);
    let help = "When this member last responded, if it is down; else 0.";
    let down_since = scrape.gauges("quorate_member_down_since_timestamp_seconds", help, &member);
    let help = "1 while this member answers and says that it cannot commit, else 0.";
    let blocked = scrape.gauges("quorate_member_blocked", help, &member);
    for (id, info) in &status.nodes {
        let (labels, since_ms) = (&[&id.to_string(), &info.name, &info.site], status.down_since_ms.get(id));
        up.with_label_values(labels).set(since_ms.is_none().into());
        blocked
            .with_label_values(labels)
            .set(status.blocked.contains_key(id).into());
        let since_s = since_ms.map_or(0, |ms| ms / 1_000);
        down_since.with_label_values(labels).set(since_s as f64);
    }

    let help = "On the leader: log entries that this peer has not acknowledged.";
    let lag = scrape.gauges("quorate_raft_peer_lag_entries", help, &["peer"]);
    for (peer, entries) in &status.lag {
        lag.with_label_values(&[peer.to_string()]).set(*entries as f64);
    }

    let help = "Round-trip time of the last probe of this peer.";
    let rtt = scrape.gauges("quorate_raft_peer_round_trip_seconds", help, &["peer"]);
    for (peer, rtt_us) in &status.peers_rtt_us {
        rtt.with_label_values(&[peer.to_string()]).set(*rtt_us as f64 / 1e6);
    }
}

fn links(scrape: &mut Scrape, status: &RaftStatus) {
    let help = "Share of the packets to this peer that were lost in about the last half minute.";
    let loss = scrape.gauges("quorate_raft_peer_loss_ratio", help, &["peer"]);
    let help = "1 while this peer is running but answers only through a third node, else 0.";
    let broken = scrape.gauges("quorate_raft_peer_link_broken", help, &["peer"]);
    let help = "1 while this node calls this peer over TCP instead of UDP, else 0.";
    let tcp = scrape.gauges("quorate_raft_peer_link_tcp", help, &["peer"]);
    for link in status.links.iter().filter(|link| link.from == status.id) {
        let peer = &[link.to.to_string()];
        let is_tunnel = status.tunnels.contains(&[link.from, link.to]);
        tcp.with_label_values(peer).set(is_tunnel.into());
        broken
            .with_label_values(peer)
            .set(matches!(link.state, LinkState::Broken { .. }).into());
        if let LinkState::Working { loss_permille, .. } = link.state {
            loss.with_label_values(peer).set(f64::from(loss_permille) / 1_000.0);
        }
    }
}

fn machine(scrape: &mut Scrape, status: &RaftStatus) {
    let (ahead_ms, free_bytes) = (status.clock.ahead_ms.unwrap_or(0), status.disk.free_bytes.unwrap_or(0));
    let help = "How far this node's clock is ahead of the cluster's time; negative if behind.";
    scrape.gauge("quorate_clock_ahead_seconds", help, ahead_ms as f64 / 1_000.0);
    let help = "1 while this node's clock is close enough to the cluster's time to check time-based codes, else 0.";
    scrape.gauge("quorate_clock_in_time", help, status.clock.in_time.into());
    let help = "Free space on the disk of the data directory, not counting the reserve.";
    scrape.gauge("quorate_disk_free_bytes", help, free_bytes as f64);
    let help = "1 while this node's disk has free space and writes without stalling, else 0.";
    scrape.gauge("quorate_disk_in_order", help, status.disk.in_order().into());
}

fn proposals(scrape: &mut Scrape, status: &RaftStatus) {
    let (counters, in_flight) = (&status.counters, status.batches_in_flight);
    let help = "Commands waiting for the next batch.";
    scrape.gauge("quorate_proposals_queued", help, status.queued_commands as f64);
    let help = "Batches of commands sent but not yet answered.";
    scrape.gauge("quorate_proposal_batches_in_flight", help, in_flight as f64);
    let help = "Commands proposed by this node.";
    scrape.counter("quorate_proposals_total", help, counters.commands as f64);
    let help = "Commands refused because the queue was full.";
    scrape.counter("quorate_proposals_overloaded_total", help, counters.overloaded as f64);
    let help = "Commands that failed because there was no leader.";
    scrape.counter("quorate_proposals_no_leader_total", help, counters.no_leader as f64);
    let help = "Commands whose outcome was still unknown at their deadline.";
    scrape.counter("quorate_proposals_unknown_total", help, counters.unknown as f64);
}

fn leases(scrape: &mut Scrape, leases: &LeaseStatus) {
    let help = "1 while local reads are turned on, else 0.";
    scrape.gauge("quorate_local_reads_enabled", help, leases.is_on.into());
    let help = "1 while this node holds a read lease, else 0.";
    scrape.gauge("quorate_read_lease_held", help, leases.is_held.into());
    let help = "Nodes, including this one, whose read leases from this node have not expired.";
    scrape.gauge("quorate_read_lease_holders", help, leases.holders as f64);
    let help = "Checks of passes and access tokens that found a valid read lease.";
    scrape.counter("quorate_read_lease_hits_total", help, leases.hits as f64);
    let help = "Checks of passes and access tokens that found no valid read lease although local reads are on.";
    scrape.counter("quorate_read_lease_misses_total", help, leases.misses as f64);
    let help = "Read leases that this node dropped because it was paused or its clock was set.";
    scrape.counter("quorate_read_lease_pauses_total", help, leases.pauses as f64);
    let help = "Times that this node, as leader, held revocations back until the lease of a silent node had expired.";
    scrape.counter("quorate_read_lease_expiries_total", help, leases.expiries as f64);
}

fn events(scrape: &mut Scrape, sums: &Counters) {
    let (received, refused) = (sums.snapshots_received, sums.refused_connections);
    let help = "Log entries that this node proposed as leader.";
    scrape.counter("quorate_raft_entries_total", help, sums.entries as f64);
    let help = "Commands in the log entries that this node proposed as leader.";
    scrape.counter("quorate_raft_entry_commands_total", help, sums.entry_commands as f64);
    let help = "Elections that this node started.";
    scrape.counter("quorate_raft_elections_total", help, sums.elections as f64);
    let help = "Snapshots sent to peers.";
    scrape.counter("quorate_raft_snapshots_sent_total", help, sums.snapshots_sent as f64);
    let help = "Snapshots received and installed.";
    scrape.counter("quorate_raft_snapshots_received_total", help, received as f64);
    let help = "Cluster connections refused: wrong CA, wrong ID, removed node, or closed to make room.";
    scrape.counter("quorate_raft_connections_refused_total", help, refused as f64);
    let help = "Votes refused to candidates that had lost acknowledged log entries.";
    scrape.counter("quorate_raft_votes_refused_total", help, sums.refused_votes as f64);
}
