//! Distance, loss and jitter cost no login.

use std::time::Duration;

use anyhow::ensure;
use cluster_tests::load::Load;
use cluster_tests::relay::{Conditions, with_relay};
use cluster_tests::trial::{PER_SECOND, costs_no_login};

#[test]
fn a_jump_to_300_ms_and_back_costs_no_login() {
    with_relay(3, |cluster| {
        costs_no_login(cluster, "a round trip of 300 ms", |cluster, load| {
            cluster.relay()?.set_all(Conditions::with_round_trip_ms(300));
            load.wait_for_accepts(5 * PER_SECOND)?;
            cluster.relay()?.clear();
            Ok(())
        })
    });
}

#[test]
fn loss_and_jitter_at_80_ms_cost_no_login() {
    const LOGINS: u32 = 1_000;
    with_relay(3, |cluster| {
        let users = cluster.add_users("u", 2 * LOGINS as usize)?;
        cluster.relay()?.set_all(Conditions {
            jitter: Duration::from_millis(30),
            loss_percent: 2,
            ..Conditions::with_round_trip_ms(80)
        });
        let load = Load::start(cluster.servers(), cluster.sources.passcode, users, 100);
        load.wait_for_accepts(LOGINS)?;
        let account = load.stop()?;
        ensure!(account.lost.is_empty(), "lost: {:?}", account.lost);
        let loss = cluster.nodes[cluster.leader()?].metric("quorate_raft_peer_loss_ratio")?;
        ensure!(loss > 0.0, "the loss is not shown");
        Ok(())
    });
}
