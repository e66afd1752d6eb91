//! The build for arm64, under qemu-user.

use std::net::Ipv4Addr;

use anyhow::{Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{provided, released, with_cluster};

use crate::product::specimen::opens_works_and_restores;
use crate::releases::upgrade::states_are_equal;

#[test]
#[ignore = "needs the program of ops/dev/test-arm64"]
fn an_arm64_node_joins_leads_checks_passwords_and_has_the_same_state() {
    with_cluster(2, |cluster| {
        let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        node.program = Some(provided::arm64()?);
        let arm = cluster.join_prepared(node, &[])?;
        cluster.until_voter(arm)?;

        // Each architecture hashes a password and seals a seed, which the other one has to check.
        let mut logins = [
            (arm, users::create(&cluster.nodes[0].api(), "made-on-amd64")?),
            (0, users::create(&cluster.nodes[arm].api(), "made-on-arm64")?),
        ];
        cluster.converged()?;
        cluster.nodes[0].quorate(&["hand-over", &cluster.nodes[arm].name])?;
        for (at, user) in &mut logins {
            let code = user.code();
            let log_in = |node, password| cluster.gateway_login(node, &user.name, &format!("{password}{code}"), None);
            ensure!(!log_in(*at, "another password")?.is_accept(), "a wrong password works");
            ensure!(log_in(*at, PASSWORD)?.is_accept(), "the right password fails");
            ensure!(!log_in(1, PASSWORD)?.is_accept(), "the code works twice");
        }
        ensure!(cluster.leader()? == arm, "the arm64 node has not kept the lead");
        states_are_equal(cluster)
    });
}

#[test]
#[ignore = "needs the program of ops/dev/test-arm64"]
fn an_arm64_node_opens_what_amd64_has_stored() -> Result<()> {
    opens_works_and_restores(released::V0_5, Some(provided::arm64()?))
}
