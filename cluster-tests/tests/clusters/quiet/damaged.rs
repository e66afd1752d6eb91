//! Damaged nodes replace themselves under load.

use std::fs;

use crate::product::damaged::{Damage, has_logged, knows_the_others, replaced};
use anyhow::{Context, ensure};
use cluster_tests::cluster::role_of;
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::with_cluster;

/// The first damaged node is replaced under load. A second one within the hour is not: if one node after another gets
/// damaged, an operator has to look at it.
#[test]
fn a_damaged_node_replaces_itself_and_a_second_one_waits() {
    with_cluster(3, |cluster| {
        costs_no_login(cluster, "two nodes damaged, one of them replaced", |cluster, load| {
            let leader = cluster.leader()?;
            let old = cluster.nodes[leader].id()?;
            knows_the_others(&cluster.nodes[leader])?;
            cluster.nodes[leader].kill()?;
            let damaged = Damage::to_the_log_of(&cluster.nodes[leader])?;
            cluster.nodes[leader].start()?;
            replaced(cluster, leader, old)?;
            ensure!(
                fs::read(damaged.kept_as(&cluster.nodes[leader], old))? == damaged.after,
                "the damaged file was not kept as it was"
            );
            load.wait_for_accepts(PER_SECOND)?;

            let other = (0..3).find(|at| *at != leader && Ok(*at) != cluster.leader().map_err(drop));
            let other = other.context("no third node")?;
            let id = cluster.nodes[other].id()?;
            cluster.nodes[other].kill()?;
            let damaged = Damage::to_the_log_of(&cluster.nodes[other])?;
            cluster.nodes[other].start()?;
            has_logged(cluster, other, "or was within the last hour")?;
            load.wait_for_accepts(PER_SECOND)?;
            let seen_by = cluster.leader()?;
            let status = cluster.nodes[seen_by].status()?;
            ensure!(role_of(&status, id) == Some("voter"), "it was removed: {status}");
            damaged.is_untouched()?;
            // Once its files are repaired, the node recovers.
            damaged.repair()
        })
    });
}
