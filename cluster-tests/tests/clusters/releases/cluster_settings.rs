//! Shared settings while a node runs an earlier release.

use cluster_tests::Expect;
use cluster_tests::released::V0_2;
use cluster_tests::{process, with_cluster_on};

use crate::product::cluster_settings::doctor;

#[test]
fn a_node_of_an_earlier_release_is_unknown_and_receives_no_settings() {
    let ground = V0_2.environment();
    with_cluster_on(ground, 2, |cluster| {
        let node = &mut cluster.nodes[1];
        node.stop()?;
        node.program = None;
        node.start_and_wait()?;
        doctor(node)?.must_have(["unknown on n1"])?;
        process::words(&node.try_quorate(&["settings", "backup", "--keep", "3"])?).must_have(["quorate upgrade"])
    });
}
