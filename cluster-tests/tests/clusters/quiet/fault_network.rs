//! Links that are slow, reordered, lossy, or dead in one direction.

use std::time::Duration;

use anyhow::ensure;
use cluster_tests::relay::{Conditions, Counts, with_relay};
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{Cluster, limits, wait};

#[test]
fn slow_and_uneven_links_cost_no_login() {
    let conditions = Conditions {
        delay: Duration::from_millis(5),
        jitter: Duration::from_millis(10),
        ..Conditions::default()
    };
    under_conditions("slow and uneven links", conditions, |counts| counts.delayed > 1000);
}

#[test]
fn duplicated_and_reordered_datagrams_cost_no_login() {
    let conditions = Conditions {
        duplicate_percent: 25,
        reorder_percent: 25,
        ..Conditions::default()
    };
    under_conditions("datagrams duplicated and reordered", conditions, |counts| {
        counts.duplicated > 100 && counts.reordered > 100
    });
}

#[test]
fn lost_datagrams_cost_no_login() {
    let conditions = Conditions {
        loss_percent: 5,
        ..Conditions::default()
    };
    under_conditions("datagrams lost", conditions, |counts| counts.lost > 100);
}

/// First no node hears the leader, then the leader hears no node.
#[test]
fn a_leader_cut_in_one_direction_is_replaced() {
    with_relay(3, |cluster| {
        costs_no_login(
            cluster,
            "a leader cut in one direction, then in the other",
            |cluster, load| {
                let mute = cluster.leader()?;
                let relay = cluster.relay()?;
                others(cluster, mute).for_each(|other| relay.set(mute, other, Conditions::DEAD));
                load.wait_for_accepts(3 * PER_SECOND)?;
                relay.clear();
                cluster.nodes[mute].ready()?;

                let deaf = cluster.leader()?;
                others(cluster, deaf).for_each(|other| relay.set(other, deaf, Conditions::DEAD));
                load.wait_for_accepts(3 * PER_SECOND)?;
                ensure!(relay.counts().lost > 0, "nothing was lost");
                relay.clear();
                Ok(())
            },
        )
    });
}

/// Checks that no login is lost under these conditions. They last until the relay's counts show their effect.
fn under_conditions(name: &str, conditions: Conditions, took_effect: fn(Counts) -> bool) {
    with_relay(3, |cluster| {
        costs_no_login(cluster, name, |cluster, load| {
            let relay = cluster.relay()?;
            relay.set_all(conditions);
            load.wait_for_accepts(4 * PER_SECOND)?;
            wait::until_true(name, limits::READY, || Ok(took_effect(relay.counts())))?;
            relay.clear();
            Ok(())
        })
    });
}

pub fn others(cluster: &Cluster, node: usize) -> impl Iterator<Item = usize> + use<> {
    (0..cluster.nodes.len()).filter(move |other| *other != node)
}
