//! The leader's line becomes congested, as when a backup fills a router's buffer. Nothing is lost, but all is late.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use cluster_tests::relay::with_relay;
use cluster_tests::sickness::{Dependency, Onset, SickNode, Sickness, is_named};
use cluster_tests::{Cluster, limits, wait};

const CONGESTION: Sickness = Sickness {
    of: Dependency::LineDelay,
    size: 1_700,
    onset: Onset::Creeping(Duration::from_secs(10)),
};

/// Longer than the ten seconds after which a preferred site would take leadership back.
const WATCHED: Duration = Duration::from_secs(20);

#[test]
fn a_leader_on_a_congested_line_yields() {
    with_relay(3, |cluster| {
        let (mut user, sick) = (cluster.add_users("u", 1)?.remove(0), cluster.leader()?);
        SickNode::start(cluster, sick, CONGESTION)?.creep(cluster)?;
        let leader = until_another_leads(cluster, sick)?;
        cluster.accepts(leader, &mut user)?;
        is_named(
            &cluster.nodes[leader],
            &cluster.nodes[sick],
            "slow_line",
            "its line is slow",
        )?;
        cluster.nodes[leader].cli("status")?;
        cluster.nodes[leader].exits_with(3, &["hand-over", &cluster.nodes[sick].name], "refused")
    });
}

#[test]
fn a_preferred_site_on_a_congested_line_leads_only_after_the_congestion() {
    with_relay(3, |cluster| {
        let (mut user, sick) = (cluster.add_users("u", 1)?.remove(0), cluster.follower()?);
        super::hand_over::prefer(cluster, sick)?;
        let mut line = SickNode::start(cluster, sick, CONGESTION)?;
        line.creep(cluster)?;
        let leader = until_another_leads(cluster, sick)?;
        let began = Instant::now();
        while began.elapsed() < WATCHED {
            ensure!(!leads(cluster, sick)?, "the congested node leads again");
            std::thread::sleep(limits::COMMAND_POLL);
        }
        cluster.accepts(leader, &mut user)?;
        is_named(
            &cluster.nodes[leader],
            &cluster.nodes[sick],
            "slow_line",
            "its line is slow",
        )?;
        line.heal(cluster)?;
        wait::until_true("the preferred site to lead", limits::CHORE, || leads(cluster, sick))
    });
}

fn until_another_leads(cluster: &Cluster, sick: usize) -> Result<usize> {
    wait::until("the congested node to give up leadership", limits::VOTER, || {
        let leader = (0..3).find(|at| leads(cluster, *at).unwrap_or(false))?;
        (leader != sick && !leads(cluster, sick).ok()?).then_some(leader)
    })
}

/// By the metrics, because `status` would wait for the line.
fn leads(cluster: &Cluster, at: usize) -> Result<bool> {
    Ok(cluster.nodes[at].metric("quorate_raft_is_leader")? == 1.0)
}
