//! The product from end to end. `cluster-tests` has the thorough tests of each step.

use anyhow::{Context, ensure};
use cluster_tests::{Expect, users::PASSWORD, with_cluster};

#[test]
fn three_nodes_share_a_login_refuse_its_code_afterwards_and_outlive_their_leader() {
    // Runs `quorate init` on one node and `quorate join` on two.
    with_cluster(3, |cluster| {
        let mut users = cluster.add_users("u", 2)?;
        let (name, code) = (users[0].name.clone(), users[0].code());
        let challenge = cluster.gateway_login(0, &name, PASSWORD, None)?;
        let state = challenge.state().context("the password led to no challenge")?;
        let answer = cluster.gateway_login(1, &name, &code, Some(state))?;
        ensure!(answer.is_accept(), "another node answered the code with {answer:?}");

        let leader = cluster.leader()?;
        let replayed = cluster.passcode_login(2, &name, &code)?;
        ensure!(replayed.is_reject(), "a used code was answered with {replayed:?}");

        cluster.nodes[leader].kill()?;
        let (successor, follower) = (cluster.leader()?, cluster.follower()?);
        cluster.nodes[follower].ready()?;
        cluster.accepts(follower, &mut users[1])?;
        let replayed = cluster.passcode_login(successor, &name, &code)?;
        ensure!(replayed.is_reject(), "the new leader answered with {replayed:?}");

        let metrics = cluster.nodes[follower].metrics()?;
        metrics.must_have(["quorate_build_info{", env!("CARGO_PKG_VERSION")])?;
        ensure!(
            cluster.nodes[follower].metric("quorate_radius_requests_total")? >= 1.0,
            "{metrics}"
        );
        Ok(())
    });
}
