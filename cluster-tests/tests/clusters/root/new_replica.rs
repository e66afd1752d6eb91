//! A replica is prepared at the main site, unplugged, and reaches its branch weeks later.

use std::{net::Ipv4Addr, time::Duration};

use cluster_tests::{Environment, faketime::Clocks, limits, wait, with_cluster_on};

use crate::programs::certificates::is_renewed;

const DAYS: u64 = 45;

/// A node does not flush how far the log is committed, so only a snapshot keeps the state that it needs for a renewal.
#[test]
fn a_replica_that_loses_power_right_after_joining_renews_its_expired_certificate() {
    let ground = Environment {
        disks: true,
        ..Environment::with_clocks(Clocks::Realtime)
    };
    with_cluster_on(ground, 1, |cluster| {
        let replica = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        wait::until_true("the replica's snapshot", limits::READY, || {
            Ok(cluster.nodes[replica].metric("quorate_raft_snapshot_index")? > 0.0)
        })?;
        cluster.nodes[replica].kill()?;
        cluster.nodes[replica].disk()?.cut_power();
        for node in &cluster.nodes {
            node.clock()?.ahead(Duration::from_secs(DAYS * 86_400))?;
        }
        cluster.nodes[replica].start()?;
        cluster.nodes.iter().try_for_each(|node| is_renewed(node, DAYS))?;
        cluster.nodes[replica].ready()
    });
}
