//! A recovery whose former nodes run an earlier release.

use anyhow::ensure;
use cluster_tests::{Node, released};

#[test]
fn a_former_node_of_release_0_2_is_stopped_and_reported_too() {
    let ground = released::V0_2.environment();
    cluster_tests::with_cluster_on(ground, 2, |cluster| {
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        cluster.nodes[0].program = None;
        cluster.nodes[0].quorate(&["recover", "--gone", "n2"])?;
        cluster.restart(0)?;
        cluster.nodes[1].start()?;
        ensure!(cluster.nodes[1].exit_status()?.code() == Some(3));
        ensure!(cluster.nodes[0].metric("quorate_former_nodes")? == 1.0);
        Ok(())
    });
}
