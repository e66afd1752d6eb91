//! What happens to virtual machines: they are cloned, reverted to a snapshot, and moved to another network.

use std::{fs, net::Ipv4Addr, time::Instant};

use anyhow::{Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::http::Client;
use cluster_tests::process::{self, copy_folder};
use cluster_tests::{Cluster, Expect, Node, limits, users, wait, wire::Request, with_cluster};
use serde_json::json;

/// More entries than a log keeps behind a snapshot.
const ENTRIES_FOR_A_PURGE: u32 = 2_400;
/// These users fill a MiB of the log, and a segment of the audit.
const USERS_FOR_A_SNAPSHOT: usize = 5_000;

#[test]
fn a_clone_stops_and_is_reported_while_the_original_keeps_its_seat() {
    with_cluster(3, |cluster| {
        cluster.nodes[2].stop()?;
        let mut clone = Node::prepare(&cluster.folder().join("clone"), "n3", Ipv4Addr::LOCALHOST.into(), None)?;
        copy_folder(&cluster.nodes[2].data_dir(), &clone.data_dir())?;
        fs::copy(cluster.nodes[2].key_file(), clone.key_file())?;
        cluster.restart(2)?;
        clone.start()?;
        ensure!(
            clone.exit_status()?.code() == Some(3),
            "systemd would start the clone again"
        );
        ensure!(clone.has_logged("this machine is a copy of a node that is running"));
        let status = cluster.nodes[0].status()?;
        ensure!(
            status["nodes"][2]["cluster"] == cluster.nodes[2].cluster.to_string(),
            "{status}"
        );
        let alert = "rule=\"node_conflict\" phase=\"begun\" subject=\"n3\"";
        wait::until_true("an alert", limits::READY, || Ok(cluster.has_logged(alert)))?;
        cluster.nodes[2].ready()
    });
}

#[test]
fn two_reverted_nodes_do_not_overrule_the_third() {
    with_cluster(3, |cluster| {
        let used = use_a_code_after_an_image(cluster)?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        // It answers the others from now on.
        cluster.nodes[2].start_and_wait_for_api()?;
        revert_two(cluster)?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        let mut client = cluster.passcode_client();
        for at in 0..3 {
            let request = Request::access(client.secret(), &used.0, used.1.as_bytes(), None);
            let reply = cluster.ask(&mut client, at, request)?;
            ensure!(reply.as_ref().is_some_and(|reply| !reply.is_accept()), "{reply:?}");
        }
        Ok(())
    });
}

#[test]
fn a_node_that_meets_another_history_keeps_its_own_and_all_nodes_report_it() {
    with_cluster(3, |cluster| {
        use_a_code_after_an_image(cluster)?;
        revert_two_without_the_third(cluster)?;
        cluster.nodes[2].start_and_wait_for_api()?;
        for node in &cluster.nodes {
            node.wait_for_log("rule=\"node_conflict\" phase=\"begun\" subject=\"n3\"")?;
            ensure!(node.metric("quorate_raft_nodes_in_conflict")? == 1.0);
            process::text(&node.try_quorate(&["doctor"])?).must_have(["n3 has data that the leader contradicts"])?;
        }
        cluster.nodes[2].exits_with(4, &["status"], "conflicts with the leader's")?;
        cluster.nodes[2].cli("user list")?.must_have(["later"])
    });
}

#[test]
fn a_snapshot_does_not_replace_another_history() {
    with_cluster(3, |cluster| {
        use_a_code_after_an_image(cluster)?;
        for node in &mut cluster.nodes[..2] {
            node.sections = "\n[limits]\nsnapshot_after_log_mib = 1\n".to_owned();
            node.write_config()?;
        }
        revert_two_without_the_third(cluster)?;
        let api = cluster.api()?;
        for number in 0..ENTRIES_FOR_A_PURGE {
            api.post("/api/v1/users", &json!({"name": format!("other{number}")}))?;
        }
        users::import(&api, "many", USERS_FOR_A_SNAPSHOT)?;
        for node in &cluster.nodes[..2] {
            wait::until_true("a snapshot", limits::READY, || {
                Ok(node.metric("quorate_raft_snapshot_index")? > f64::from(ENTRIES_FOR_A_PURGE))
            })?;
        }
        cluster.nodes[2].start_and_wait_for_api()?;
        for node in &cluster.nodes {
            node.wait_for_log("rule=\"node_conflict\" phase=\"begun\" subject=\"n3\"")?;
        }
        cluster.wait_for_log("sent no snapshot")?;
        cluster.nodes[2].cli("user list")?.must_have(["later"])
    });
}

#[test]
fn a_reverted_majority_that_repeats_its_last_term_is_noticed() {
    with_cluster(3, |cluster| {
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        for node in &cluster.nodes[..2] {
            copy_folder(&node.data_dir(), &node.home.join("image"))?;
        }
        // Both times, the two elect the same leader in the same term, unless the votes happen to split.
        revert_two(cluster)?;
        cluster.nodes[0].ready()?;
        cluster.restart(2)?;
        for name in ["later", "last"] {
            cluster.nodes[0].cli(&format!("user create {name} --no-password"))?;
            cluster.converged()?;
        }
        cluster.nodes[2].kill()?;
        revert_two(cluster)?;
        cluster.nodes[0].ready()?;
        for number in 0..20 {
            cluster.nodes[0].cli(&format!("user create other{number} --no-password"))?;
        }
        cluster.nodes[2].start_and_wait_for_api()?;
        wait::until_true("a conflict", limits::READY, || {
            Ok(cluster.nodes[0].metric("quorate_raft_nodes_in_conflict")? >= 1.0)
        })?;
        cluster.nodes[2].cli("user list")?.must_have(["later"])
    });
}

#[test]
fn a_cluster_whose_nodes_all_have_new_addresses_comes_back() {
    with_cluster(3, |cluster| {
        wait::until_true("the first addresses to be recorded", limits::READY, || {
            Ok(cluster.has_logged("recorded a node's address name=\"n3\""))
        })?;
        cluster.nodes.iter_mut().try_for_each(Node::stop)?;
        for node in &mut cluster.nodes {
            let moved = Ipv4Addr::new(127, 0, 9, 1).into();
            for address in [&mut node.cluster, &mut node.radius, &mut node.https] {
                address.set_ip(moved);
            }
        }
        cluster.nodes[0].write_config()?;
        cluster.nodes[0].start()?;
        super::doctor::names(&cluster.nodes[0], "cluster", "no quorum", "cluster.peer_addresses")?;
        super::doctor::names(&cluster.nodes[0], "member", "n2: down", "cluster.peer_addresses")?;
        cluster.nodes[0].kill()?;
        let peers = Vec::from_iter(
            cluster
                .nodes
                .iter()
                .map(|node| format!("{}={}", node.name, node.cluster)),
        );
        for node in &mut cluster.nodes {
            node.write_config_with("[cluster]\n", &format!("[cluster]\npeer_addresses = {peers:?}\n"))?;
            node.start()?;
        }
        for (at, node) in cluster.nodes.iter().enumerate() {
            wait::until_ok(
                "the new address to be known, and in the certificate",
                limits::READY,
                || {
                    let status = cluster.nodes[0].status()?;
                    ensure!(status["nodes"][at]["cluster"] == node.cluster.to_string(), "{status}");
                    Client::of(node).get("/readyz")?.text().map(drop)
                },
            )?;
        }
        wait::until_true("the moves to be audited", limits::READY, || {
            Ok(audit_of(&cluster.api()?, "kind=node_moved")?.len() == 3)
        })?;
        // The setting is needed only once.
        cluster.converged()?;
        cluster.nodes.iter_mut().try_for_each(Node::stop)?;
        cluster.nodes.iter().try_for_each(Node::write_config)?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)
    });
}

/// Takes an image of the first two nodes. Then uses a code, which is returned with its user, and creates a user.
fn use_a_code_after_an_image(cluster: &mut Cluster) -> Result<(String, String)> {
    let mut user = cluster.add_users("u", 1)?.remove(0);
    for at in 0..2 {
        cluster.nodes[at].stop()?;
        copy_folder(&cluster.nodes[at].data_dir(), &cluster.nodes[at].home.join("image"))?;
        cluster.restart(at)?;
    }
    let (code, mut client) = (user.code(), cluster.passcode_client());
    let request = user.login_with(client.secret(), &code);
    let reply = cluster.ask(&mut client, 1, request)?;
    ensure!(reply.as_ref().is_some_and(|reply| reply.is_accept()), "{reply:?}");
    // The second entry writes down that the first is committed.
    for name in ["later", "last"] {
        cluster.add_users(name, 1)?;
        cluster.converged()?;
    }
    Ok((user.name, code))
}

/// Leaves the two in a later term than the third. Otherwise it could lead on its return, and the conflict be theirs.
fn revert_two_without_the_third(cluster: &mut Cluster) -> Result<()> {
    let term = |cluster: &Cluster| cluster.nodes[cluster.leader()?].metric("quorate_raft_term");
    cluster.nodes[2].stop()?;
    let last_term = term(cluster)?;
    revert_two(cluster)?;
    let begun = Instant::now();
    while term(cluster)? <= last_term {
        ensure!(begun.elapsed() < limits::READY, "the term did not pass {last_term}");
        // A leader that stops hands over, which begins a new term.
        let leader = cluster.leader()?;
        cluster.nodes[leader].stop()?;
        cluster.restart(leader)?;
    }
    cluster.nodes[0].ready()
}

fn revert_two(cluster: &mut Cluster) -> Result<()> {
    for node in &mut cluster.nodes[..2] {
        if node.is_running() {
            node.kill()?;
        }
        fs::remove_dir_all(node.data_dir())?;
        copy_folder(&node.home.join("image"), &node.data_dir())?;
    }
    cluster.nodes[..2].iter_mut().try_for_each(Node::start)
}
