//! Nodes of different releases join each other.

use std::net::Ipv4Addr;

use crate::product::joining::new_machine;
use cluster_tests::released::{V0_1, V0_2, V0_3, V0_4, V0_5};
use cluster_tests::with_cluster_on;

#[test]
fn this_version_and_every_release_admit_each_other() {
    for release in [V0_1, V0_2, V0_3, V0_4, V0_5] {
        let ground = release.environment();
        let program = ground.program.clone();
        with_cluster_on(ground, 1, |cluster| {
            cluster.ground.program = None;
            cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
            cluster.ground.program = program;
            let (host, token) = (cluster.nodes[1].cluster.to_string(), cluster.join_token(0)?);
            let mut node = new_machine(cluster)?;
            node.quorate(&["join", &host, "--token", &token])?;
            node.start()?;
            cluster.nodes.push(node);
            cluster.until_voter(2)
        });
    }
}
