//! Real nodes with default settings at distant sites, and with a broken link between two of them.

use anyhow::{Context, Result, ensure};
use cluster_tests::relay::{Conditions, with_relay};
use cluster_tests::{Cluster, Expect, Node, Person, crowd::Login, limits, process, wait};

#[test]
fn nodes_300_ms_apart_elect_restart_and_show_their_links() {
    with_relay(3, |cluster| {
        let mut users = cluster.add_users("far", 3)?;
        cluster.relay()?.set_all(Conditions::with_round_trip_ms(300));
        let leader = cluster.leader()?;
        cluster.nodes[leader].kill()?;
        cluster.nodes[(leader + 1) % 3].ready()?;
        cluster.restart(leader)?;
        (0..3).try_for_each(|at| logs_in(cluster, at, &mut users[at]))?;
        wait::for_command("every link to show its round trip", limits::READY, || {
            let status = cluster.nodes[leader].status()?;
            let links = status["links"].as_array().context("no links")?;
            let is_far = |link: &serde_json::Value| link["round_trip_ms"].as_f64() >= Some(300.0);
            ensure!(links.len() == 3 && links.iter().all(is_far), "{status}");
            Ok(())
        })?;
        cluster.nodes[leader]
            .cli("status")?
            .must_have(["ROUND TRIP", "n1 - n2", "n2 - n3"])
    });
}

#[test]
fn a_node_that_does_not_reach_the_leader_serves_and_the_link_is_named() {
    with_relay(3, |cluster| {
        let mut user = cluster.add_users("cut", 1)?.remove(0);
        let (leader, follower) = (cluster.leader()?, cluster.follower()?);
        cluster.relay()?.set(leader, follower, Conditions::DEAD);
        cluster.relay()?.set(follower, leader, Conditions::DEAD);
        let (from, to) = (leader.min(follower) + 1, leader.max(follower) + 1);
        let named = format!("the link between n{from} and n{to} is broken");
        let names_it = |node: &Node| {
            node.cli("status")?.must_have([&named])?;
            let doctor = process::text(&node.try_quorate(&["doctor"])?);
            let doctor = Vec::from_iter(doctor.split_whitespace()).join(" ");
            doctor.must_have([&named])?;
            ensure!(
                !doctor.contains("quorate recover") && !doctor.contains("quorate remove"),
                "{doctor}"
            );
            Ok(())
        };
        for node in &cluster.nodes {
            wait::for_command("the broken link to be named", limits::READY, || names_it(node))?;
        }
        ensure!(cluster.nodes[follower].metric("quorate_raft_peer_link_broken")? == 1.0);
        logs_in(cluster, follower, &mut user)
    });
}

fn logs_in(cluster: &Cluster, at: usize, user: &mut Person) -> Result<()> {
    cluster.nodes[at].ready()?;
    let mut client = cluster.passcode_client();
    let request = user.login(client.secret());
    let reply = client.ask(Login::with_retries(request, vec![cluster.nodes[at].radius]))?;
    ensure!(
        reply.as_ref().is_some_and(|reply| reply.is_accept()),
        "n{}: {reply:?}",
        at + 1
    );
    Ok(())
}
