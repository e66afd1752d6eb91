//! The leader is killed or paused, under a load that also tries codes twice.

use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::with_cluster;

#[test]
fn a_killed_leader_costs_no_login_and_nothing_acknowledged() {
    with_cluster(3, |cluster| {
        costs_no_login(cluster, "the leader killed", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].kill()?;
            load.wait_for_accepts(3 * PER_SECOND)?;
            cluster.nodes[leader].start()
        })
    });
}

#[test]
fn a_paused_leader_costs_no_login_and_nothing_acknowledged() {
    with_cluster(3, |cluster| {
        costs_no_login(cluster, "the leader paused and resumed", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].pause()?;
            load.wait_for_accepts(3 * PER_SECOND)?;
            cluster.nodes[leader].resume()
        })
    });
}
