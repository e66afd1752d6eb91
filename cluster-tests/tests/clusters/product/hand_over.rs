//! An operator names the next leader.

use std::net::Ipv4Addr;

use anyhow::{Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::{Cluster, Expect, limits, wait, with_cluster};

use super::doctor::names;

#[test]
fn any_node_hands_over_to_a_voter_unless_that_would_be_undone() {
    with_cluster(3, |cluster| {
        let replica = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        // The leader, the successor itself, the third voter and a replica each give the order.
        for place in [Some(0), Some(1), Some(2), None] {
            let leader = cluster.leader()?;
            let (successor, asked) = ((leader + 1) % 3, place.map_or(replica, |it| (leader + it) % 3));
            let name = &cluster.nodes[successor].name;
            cluster.converged()?;
            cluster.nodes[asked]
                .quorate(&["hand-over", name])?
                .must_have([name, "is the leader"])?;
            ensure!(cluster.leader()? == successor, "{name} does not lead");
        }
        let leader = cluster.leader()?;
        let (node, other) = (&cluster.nodes[leader], &cluster.nodes[(leader + 1) % 3]);
        other.quorate(&["hand-over", &node.name])?;
        ensure!(audit_of(&node.api(), "kind=leadership_transfer_requested")?.len() == 4);

        node.exits_with(7, &["hand-over", "n9"], "no node is named n9")?;
        other.exits_with(3, &["hand-over", "n4"], "voter")?;
        other.cli("drain")?;
        node.exits_with(3, &["hand-over", &other.name], "drained")?;
        other.cli("drain --undo")?;
        ensure!(cluster.leader()? == leader, "a refused order has changed the leader");

        let preferred = (leader + 2) % 3;
        prefer(cluster, preferred)?;
        let node = &cluster.nodes[leader];
        node.exits_with(3, &["hand-over", &node.name], "prefer")?;
        names(node, "sites", "it has 2 of 3 voters", "witness")
    });
}

/// Moves a follower to a site of its own, prefers that site, and waits until the node leads.
pub fn prefer(cluster: &mut Cluster, at: usize) -> Result<()> {
    cluster.nodes[at].stop()?;
    cluster.nodes[at].site = Some("ankara".to_owned());
    cluster.nodes[at].write_config()?;
    cluster.restart(at)?;
    wait::until_true("the new site to be recorded", limits::READY, || {
        Ok(cluster.nodes[at].status()?["nodes"][at]["site"] == "ankara")
    })?;
    cluster.nodes[at].cli("settings sites --prefer ankara")?;
    wait::until_true("the preferred site to lead", limits::VOTER, || {
        Ok(cluster.leader()? == at)
    })
}
