//! What this version shows and refuses while release 0.5 leads.

use std::net::Ipv4Addr;

use anyhow::ensure;
use cluster_tests::{limits, released, wait, with_cluster_on};

#[test]
fn a_leader_of_release_0_5_is_shown_without_flushes_and_takes_no_named_successor() {
    with_cluster_on(released::V0_5.environment(), 1, |cluster| {
        cluster.ground.program = None;
        cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
        let newer = &cluster.nodes[1];
        wait::until_ok("both nodes to be measured", limits::READY, || {
            let status = newer.status()?;
            let [old, new] = [0, 1].map(|at| &status["nodes"][at]["health"]);
            ensure!(old["causes"].is_array() && new["flush_ms"].is_number(), "{status}");
            ensure!(old["flush_ms"].is_null(), "{status}");
            Ok(())
        })?;
        ensure!(cluster.leader()? == 0, "the founder no longer leads");
        newer.exits_with(3, &["hand-over", "n2"], "refused")?;
        ensure!(cluster.leader()? == 0, "a refused order has changed the leader");
        Ok(())
    });
}
