//! Membership changes while nodes run an earlier release.

use crate::product::resilience::{LEAVE, joined, said, survives};
use anyhow::Result;
use cluster_tests::cluster::role_of;
use cluster_tests::released::V0_3;
use cluster_tests::{Cluster, Expect, Node, limits, wait, with_cluster_on};

#[test]
fn nodes_leave_and_are_removed_during_an_upgrade() {
    let ground = V0_3.environment();
    with_cluster_on(ground, 3, |cluster| {
        let mut users = cluster.add_users("u", 1)?;
        // The released leader refuses the node as soon as its removal is recorded.
        let leaver = upgraded(cluster, Cluster::follower)?;
        cluster.nodes[leaver].exits_with(0, LEAVE, "has left the cluster")?;
        cluster.nodes[leaver].kill()?;

        let released = cluster.follower()?;
        let last = upgraded(cluster, Cluster::leader)?;
        let name = cluster.nodes[released].name.clone();
        cluster.nodes[last].exits_with(0, &["remove", &name, "--yes"], "Removed node")?;
        cluster.nodes[released].kill()?;
        cluster.accepts(cluster.leader()?, &mut users[0])
    });
}

#[test]
fn the_next_leader_completes_an_interrupted_promotion() {
    // Release 0.3 promotes a node in two steps, and leaves the second to that node.
    let ground = V0_3.environment();
    with_cluster_on(ground, 2, |cluster| {
        let mut users = cluster.add_users("u", 1)?;
        // As a spare, the third node stays a learner until it is restarted.
        let mut third = joined(cluster)?;
        third.write_config_with("[cluster]\n", "[cluster]\nspare = true\n")?;
        third.start()?;
        cluster.nodes.push(third);
        wait::until_true("a learner", limits::VOTER, || {
            let status = cluster.nodes[2].status()?;
            Ok(role_of(&status, 3) == Some("learner") && status["quorum"] == true)
        })?;
        cluster.nodes[2].stop()?;

        // Without the follower, the first of the promotion's two steps cannot be committed.
        let leader = cluster.leader()?;
        cluster.nodes[1 - leader].kill()?;
        cluster.nodes[2].write_config()?;
        cluster.nodes[2].start()?;
        wait::until_true("the first step", limits::VOTER, || {
            Ok(role_of(&cluster.nodes[leader].status()?, 3) == Some("voter"))
        })?;
        cluster.nodes[2].kill()?;
        cluster.nodes[leader].stop()?;

        cluster.nodes.iter_mut().for_each(|node| node.program = None);
        cluster.nodes[leader].start()?;
        wait::until_true("the warning", limits::VOTER, || is_changing(&cluster.nodes[leader]))?;
        said(&cluster.nodes[leader], "status")?.must_have(["a membership change is in progress"])?;
        said(&cluster.nodes[leader], "doctor")?.must_have(["a change is in progress"])?;
        cluster.restart(1 - leader)?;
        wait::until_true("the second step", limits::VOTER, || {
            let node = &cluster.nodes[leader];
            Ok(role_of(&node.status()?, 3) == Some("voter") && !is_changing(node)?)
        })?;
        cluster.restart(2)?;
        survives(&cluster.nodes[2], "1 failure", 1.0)?;
        cluster.nodes[0].kill()?;
        cluster.accepts(cluster.leader()?, &mut users[0])
    });
}

/// Restarts a node with the program under test, and returns its position.
fn upgraded(cluster: &mut Cluster, choose: fn(&Cluster) -> Result<usize>) -> Result<usize> {
    let at = choose(cluster)?;
    cluster.nodes[at].stop()?;
    cluster.nodes[at].program = None;
    cluster.restart(at)?;
    Ok(at)
}

fn is_changing(node: &Node) -> Result<bool> {
    Ok(node.status()?["membership_changing"] == true)
}
