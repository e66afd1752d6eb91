//! A fault of the network leaves no damage behind.

use std::time::Duration;

use anyhow::ensure;
use cluster_tests::relay::{Conditions, with_relay};
use cluster_tests::trial::wait_for_recovery;

/// A request that arrives together with its retransmission must not keep its stream. Each connection has 256.
#[test]
fn forty_seconds_of_late_datagrams_leave_no_damage() {
    with_relay(3, |cluster| {
        let mut users = cluster.add_users("u", 3)?;
        let relay = cluster.relay()?;
        relay.set_all(Conditions {
            late_bursts: true,
            ..Conditions::default()
        });
        // This is the length of the fault, not a wait for a result.
        std::thread::sleep(Duration::from_secs(40));
        relay.clear();
        ensure!(relay.counts().reordered > 1_000, "{:?}", relay.counts());
        wait_for_recovery(cluster, &mut users).map(drop)
    });
}
