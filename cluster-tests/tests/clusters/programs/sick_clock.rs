//! A follower may not lead because of its clock, but every other candidate has a shorter log.

use std::{net::Ipv4Addr, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::relay::{Conditions, Relay};
use cluster_tests::sickness::{is_named, until_login};
use cluster_tests::{Environment, faketime::Clocks, limits, users, wait, with_cluster_on};

#[test]
fn a_follower_with_a_wrong_clock_alone_has_the_last_entry_when_the_leader_dies() -> Result<()> {
    let ground = Environment {
        relay: Some(Relay::start(3, Ipv4Addr::LOCALHOST.into(), 1)?),
        ..Environment::with_clocks(Clocks::Realtime)
    };
    with_cluster_on(ground, 3, |cluster| {
        let leader = cluster.leader()?;
        let (sick, healthy) = ((leader + 1) % 3, (leader + 2) % 3);
        cluster.nodes[sick].clock()?.ahead(Duration::from_secs(60))?;
        wait::until_true("the node to notice its clock", limits::READY, || {
            Ok(cluster.nodes[sick].metric("quorate_clock_in_time")? == 0.0)
        })?;

        cluster.relay()?.set_around(healthy, 3, Conditions::DEAD);
        // Their logins show that the entry has survived.
        let mut users = users::import(&cluster.nodes[leader].api(), "u", 5)?;
        cluster.nodes[leader].kill()?;
        let last_entry = |at: usize| cluster.nodes[at].metric("quorate_raft_last_log_index");
        ensure!(last_entry(healthy)? < last_entry(sick)?, "both have the last entry");
        cluster.relay()?.clear();

        until_login(cluster, &mut users)?;
        wait::until_true("the node with the correct clock to lead", limits::READY, || {
            Ok(cluster.leader()? == healthy)
        })?;
        is_named(
            &cluster.nodes[healthy],
            &cluster.nodes[sick],
            "wrong_clock",
            "its clock is wrong",
        )
    });
    Ok(())
}
