//! Under load, a fourth node joins, a node leaves, and a node that lost its disk is replaced. No login is refused
//! meanwhile.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Node, cluster::role_of, limits, load::Load, users, wait, with_cluster};

const PER_SECOND: u32 = 50;

#[test]
fn nodes_join_leave_and_are_replaced_under_load() {
    with_cluster(3, |cluster| {
        let people = users::import(&cluster.api()?, "u", PER_SECOND as usize * 36)?;
        let mut apart = cluster.add_users("a", 4)?;
        let load = Load::start(cluster.servers(), cluster.sources.passcode, people, PER_SECOND);
        load.wait_for_accepts(PER_SECOND + 1)?;

        let fourth = cluster.join(std::net::Ipv4Addr::LOCALHOST.into(), None)?;
        cluster.accepts(fourth, &mut apart[0])?;

        // The leader leaves, which is the hardest case.
        let leaver = cluster.leader()?;
        let left = cluster.nodes[leaver].id()?;
        load.send_to(others(cluster, leaver));
        cluster.nodes[leaver].quorate(&["leave", "--yes"])?;
        is_no_member(cluster, leaver, left)?;
        refuses_alone(cluster, leaver, &mut apart[1])?;
        cluster.nodes[leaver].kill()?;

        // Another node loses its disk. It is removed, and its replacement joins as a new node.
        let lost = cluster.follower()?;
        let id = cluster.nodes[lost].id()?;
        load.send_to(others(cluster, lost));
        cluster.nodes[lost].kill()?;
        fs::remove_dir_all(cluster.nodes[lost].data_dir())?;
        let member = cluster.leader()?;
        cluster.nodes[member].quorate(&["remove", &id.to_string(), "--yes"])?;
        is_no_member(cluster, lost, id)?;
        let newest = cluster.join(std::net::Ipv4Addr::LOCALHOST.into(), None)?;
        cluster.accepts(newest, &mut apart[2])?;
        ensure!(cluster.nodes[newest].id()? > id.max(left), "an ID was reused");

        let account = load.stop()?;
        println!(
            "{} logins while nodes joined and left, {} lost",
            account.sent,
            account.lost.len()
        );
        ensure!(account.lost.is_empty(), "lost: {:?}", account.lost);
        Ok(())
    });
}

#[test]
fn a_join_token_works_once() {
    with_cluster(1, |cluster| {
        let (token, host) = (cluster.join_token(0)?, cluster.nodes[0].cluster.to_string());
        let first = cluster.prepare(std::net::Ipv4Addr::LOCALHOST.into(), None)?;
        first.quorate(&["join", &host, "--token", &token])?;
        let home = cluster.folder().join("second");
        let second = Node::prepare(&home, "second", first.radius.ip(), None)?;
        let refused = second.try_quorate(&["join", &host, "--token", &token])?;
        ensure!(!refused.status.success(), "a used token was accepted: {refused:?}");
        ensure!(!second.data_dir().join("log").exists(), "a refused join left a log");
        Ok(())
    });
}

fn others(cluster: &Cluster, without: usize) -> Vec<std::net::SocketAddr> {
    cluster
        .running()
        .filter(|at| *at != without)
        .map(|at| cluster.nodes[at].radius)
        .collect()
}

/// Waits until no other running node counts `id` as a member.
fn is_no_member(cluster: &Cluster, node: usize, id: u64) -> Result<()> {
    for seen_by in cluster.running().filter(|at| *at != node) {
        wait::until_ok(&format!("node {id} to be removed"), limits::VOTER, || {
            let status = cluster.nodes[seen_by].status()?;
            ensure!(
                role_of(&status, id).is_none(),
                "n{} still sees it: {status}",
                seen_by + 1
            );
            Ok(())
        })?;
    }
    Ok(())
}

/// A node that has left may be silent or unreachable, but must not accept anything.
fn refuses_alone(cluster: &Cluster, node: usize, person: &mut cluster_tests::Person) -> Result<()> {
    let mut client = cluster.passcode_client();
    let request = person.login(client.secret());
    let reply = cluster.ask(&mut client, node, request)?;
    ensure!(
        !reply.is_some_and(|reply| reply.is_accept()),
        "a node that has left accepted a login"
    );
    Ok(())
}
