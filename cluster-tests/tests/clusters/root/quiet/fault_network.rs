//! A firewall between machines, under load.

use crate::quiet::fault_network::others;
use anyhow::Context;
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{namespaces::Network, rolling::with_machines};

/// A firewall drops what the leader sends to one follower. Both still reach the third node.
#[test]
fn one_direction_between_two_machines_is_firewalled() {
    let network = Network::build(3).expect("network namespaces (need root)");
    with_machines(&network, 3, |cluster| {
        costs_no_login(cluster, "one direction firewalled", |cluster, load| {
            let leader = cluster.leader()?;
            let follower = others(cluster, leader).next().context("no follower")?;
            network.cut_one_way(leader, follower)?;
            load.wait_for_accepts(4 * PER_SECOND)?;
            network.reconnect()
        })
    });
}
