//! Disks that take longer to flush than an election used to wait.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::sickness::{is_named, until_login};
use cluster_tests::{Cluster, Environment, Node, disk::Health, with_cluster_on};

const SLOW: Health = Health::Slow(Duration::from_millis(200));

/// With 200 ms, the vote of the slow node arrives within the longest of the usual waits. With 400 ms, it never does.
#[test]
fn the_leader_dies_while_a_follower_has_a_slow_disk() {
    for health in [Health::Slow(Duration::from_millis(400)), SLOW] {
        on_disks(|cluster| {
            let (mut users, leader) = (cluster.add_users("u", 6)?, cluster.leader()?);
            let (sick, healthy) = ((leader + 1) % 3, (leader + 2) % 3);
            cluster.nodes[sick].disk()?.set(health);
            cluster.accepts(sick, &mut users[0])?;
            cluster.nodes[leader].kill()?;
            until_login(cluster, &mut users)?;
            is_named_as_slow(cluster, healthy, sick)?;
            cluster.nodes[healthy].cli("status").map(drop)
        });
    }
}

#[test]
fn the_leader_is_drained_while_all_disks_are_slow() {
    on_disks(|cluster| {
        let mut users = cluster.add_users("u", 6)?;
        slow_down_all(cluster)?;
        cluster.accepts(0, &mut users[0])?;
        let leader = cluster.leader()?;
        cluster.nodes[leader].cli("drain --leadership-only")?;
        until_login(cluster, &mut users)?;
        ensure!(cluster.leader()? != leader, "it still leads");
        is_named_as_slow(cluster, leader, (leader + 1) % 3)
    });
}

#[test]
fn the_power_returns_while_all_disks_are_slow() {
    on_disks(|cluster| {
        let mut users = cluster.add_users("u", 6)?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        for node in &cluster.nodes {
            node.disk()?.cut_power();
        }
        slow_down_all(cluster)?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        until_login(cluster, &mut users)?;
        is_named_as_slow(cluster, 0, 1)
    });
}

fn on_disks(test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let ground = Environment {
        disks: true,
        ..Environment::default()
    };
    with_cluster_on(ground, 3, test);
}

fn slow_down_all(cluster: &Cluster) -> Result<()> {
    cluster
        .nodes
        .iter()
        .try_for_each(|node| node.disk().map(|disk| disk.set(SLOW)))
}

fn is_named_as_slow(cluster: &Cluster, observer: usize, sick: usize) -> Result<()> {
    is_named(
        &cluster.nodes[observer],
        &cluster.nodes[sick],
        "slow_disk",
        "its disk is slow",
    )
}
