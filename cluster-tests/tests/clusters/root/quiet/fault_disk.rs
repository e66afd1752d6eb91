//! Disks that stall, fill up, fail, lie and flip bits.

use anyhow::{Result, ensure};
use cluster_tests::disk::{Counts, Health};
use cluster_tests::trial::{PER_SECOND, costs_no_login, under_load};
use cluster_tests::{Cluster, Environment, Node, limits, load::Load, wait, with_cluster_on};

#[test]
fn a_leader_whose_disk_stalls_does_not_hold_up_the_others() {
    on_disks(|cluster| {
        costs_no_login(cluster, "the leader's disk stalled", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].disk()?.set(Health::Stalled);
            load.wait_for_accepts(4 * PER_SECOND)?;
            cluster.nodes[leader].disk()?.set(Health::Well);
            took_effect(cluster, leader, "a sync to be delayed", |counts| counts.held)
        })
    });
}

/// The node steps aside before a write fails, the others serve, and it returns by itself once there is space.
#[test]
fn a_full_disk_costs_no_login() {
    on_disks(|cluster| {
        costs_no_login(cluster, "the leader's disk full", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].disk()?.set(Health::Full);
            load.wait_for_accepts(4 * PER_SECOND)?;
            wait::until("the node to step aside", limits::READY, || {
                (!is_ready(cluster, leader)).then_some(())
            })?;
            load.wait_for_accepts(PER_SECOND)?;
            ensure!(
                !cluster.nodes[leader].has_ended()?,
                "it exited instead of stepping aside"
            );
            cluster.nodes[leader].disk()?.set(Health::Well);
            cluster.nodes[leader].ready()
        })
    });
}

#[test]
fn a_node_whose_sync_fails_exits_at_once_and_loses_nothing() {
    on_disks(|cluster| {
        costs_no_login(cluster, "the leader's disk failed to sync", |cluster, load| {
            exits_after(Health::FailsToSync, cluster, load)
        })
    });
}

#[test]
fn a_node_whose_write_fails_exits_at_once_and_loses_nothing() {
    on_disks(|cluster| {
        costs_no_login(cluster, "the leader's disk failed to write", |cluster, load| {
            exits_after(Health::FailsToWrite, cluster, load)
        })
    });
}

/// The leader's disk fails. The node has to say so and exit, instead of retrying: the failed sync has lost its data,
/// and the next one would succeed. Then the power is cut, so that the lost data really is lost.
fn exits_after(health: Health, cluster: &mut Cluster, load: &Load) -> Result<()> {
    let leader = cluster.leader()?;
    cluster.nodes[leader].disk()?.set(health);
    cluster.nodes[leader].ended()?;
    ensure!(
        cluster.nodes[leader].has_logged("error: this node has stopped because consensus has stopped:"),
        "it exited without an explanation"
    );
    took_effect(cluster, leader, "a request to fail", |counts| counts.failed)?;
    load.wait_for_accepts(2 * PER_SECOND)?;
    cluster.nodes[leader].disk()?.set(Health::Well);
    cluster.nodes[leader].disk()?.cut_power();
    cluster.nodes[leader].start()
}

/// The process is restarted on the same kernel, whose page cache has data that the disk does not have, in pages that
/// count as clean. Only then is the power cut.
#[test]
fn data_that_a_failed_sync_left_in_the_page_cache_is_rewritten_before_it_is_trusted() {
    on_disks(|cluster| {
        costs_no_login(
            cluster,
            "a failed sync, a restart, then a power cut",
            |cluster, load| {
                let leader = cluster.leader()?;
                cluster.nodes[leader].disk()?.set(Health::FailsToSync);
                cluster.nodes[leader].ended()?;
                took_effect(cluster, leader, "a request to fail", |counts| counts.failed)?;
                cluster.nodes[leader].disk()?.set(Health::Well);
                cluster.restart(leader)?;
                load.wait_for_accepts(PER_SECOND)?;
                cluster.nodes[leader].kill()?;
                cluster.nodes[leader].disk()?.cut_power();
                cluster.nodes[leader].replace_damaged = false;
                cluster.nodes[leader].write_config()?;
                cluster.restart(leader)
            },
        )
    });
}

/// Not a kill: whatever was not synced at that moment is lost, on all nodes.
#[test]
fn the_power_of_all_nodes_is_cut_at_once_and_nothing_acknowledged_is_lost() {
    on_disks(|cluster| {
        let verdict = under_load(cluster, |cluster, load| {
            for _ in 0..3 {
                // Ensures that there is something to lose: writes are in progress, and their syncs have not returned.
                for node in 0..3 {
                    let held = cluster.nodes[node].disk()?.counts().held;
                    cluster.nodes[node].disk()?.set(Health::Stalled);
                    took_effect(cluster, node, "a sync to be delayed", |counts| counts.held - held)?;
                }
                cluster.nodes.iter_mut().try_for_each(Node::kill)?;
                for node in &mut cluster.nodes[..3] {
                    let disk = node.disk()?;
                    let lost = disk.counts().lost;
                    disk.cut_power();
                    ensure!(disk.counts().lost > lost, "{} had nothing to lose", node.name);
                    disk.set(Health::Well);
                    node.start()?;
                }
                load.wait_for_accepts(PER_SECOND)?;
            }
            Ok(())
        })?;
        verdict.print_summary("the power of all nodes cut three times");
        Ok(())
    });
}

#[test]
fn a_node_that_reads_flipped_bits_is_quarantined_and_serves_nothing() {
    on_disks(|cluster| {
        costs_no_login(cluster, "the leader's disk flipped bits", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].kill()?;
            cluster.nodes[leader].replace_damaged = false;
            cluster.nodes[leader].write_config()?;
            cluster.nodes[leader].disk()?.set(Health::FlipsBits);
            cluster.nodes[leader].start()?;
            cluster.nodes[leader].ended()?;
            took_effect(cluster, leader, "a bit to be flipped", |counts| counts.flipped)?;
            load.wait_for_accepts(PER_SECOND)?;
            // The stored data was correct all the time, and was not changed.
            cluster.nodes[leader].disk()?.set(Health::Well);
            cluster.nodes[leader].start()
        })
    });
}

fn on_disks(test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let ground = Environment {
        disks: true,
        ..Environment::default()
    };
    with_cluster_on(ground, 3, test);
}

/// Waits until the fault has had an effect: otherwise the test would prove nothing.
fn took_effect(cluster: &Cluster, node: usize, what: &str, count: impl Fn(Counts) -> u64) -> Result<()> {
    let disk = cluster.nodes[node].disk()?;
    wait::until(what, limits::READY, || (count(disk.counts()) > 0).then_some(()))
}

fn is_ready(cluster: &Cluster, node: usize) -> bool {
    let answer = cluster.nodes[node].api().ask("GET", "/readyz", None);
    answer.is_ok_and(|answer| answer.status == 200)
}
