//! Two nodes of three are lost after they have gone on without the third, which is then recovered by the runbook.
//! So is a cluster whose nodes were all reverted to snapshots.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::cluster::{audit_of, user_names};
use cluster_tests::process::copy_folder;
use cluster_tests::{Cluster, Expect, Node, users, with_cluster};

use crate::product::backup::{create_users, refuse, use_codes, verify_the_device};
use crate::root::repairs::{invite_and_join, serves};
use crate::support::log_files;
use crate::support::runbook::Runbook;

const RECOVER: [&str; 3] = ["recover", "--gone", "n2,n3"];

/// After so many, a node writes a snapshot when it stops.
const ENTRIES_FOR_A_SNAPSHOT: usize = 250;
/// In all, these users and their tokens fill one segment of the audit.
const USERS_PER_ENTRY: usize = 17;

#[test]
fn a_survivor_founds_a_new_cluster_in_which_used_codes_stay_used() {
    with_cluster(3, |cluster| {
        let (mut alice, written) = create_users(cluster)?;
        fill_the_audit(cluster)?;
        let users = user_names(&cluster.api()?)?;
        let former = identity(&cluster.nodes[0])?;
        cluster.nodes[0].exits_with(3, &RECOVER, "this node is running")?;
        cluster.nodes[0].kill()?;
        cluster.nodes[0].exits_with(3, &RECOVER, "nothing to recover")?;

        cluster.leader()?;
        serves(cluster, 1, "lost")?;
        let used = use_codes(cluster, &mut alice, &written)?;
        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        bad_input_is_refused(cluster)?;

        let mut book = Runbook::open("lost-majority")?;
        book.fill_in("mfa-2,mfa-3", "n2,n3");
        let shown = book.step(&mut cluster.nodes[0])?;
        shown.must_have(["What may be lost", "--gone n2,n3"])?;
        ensure!(identity(&cluster.nodes[0])? == former, "the node was changed");
        let shown = book.step(&mut cluster.nodes[0])?;
        shown.must_have(["1 suspended", "2 no longer valid"])?;
        cluster.nodes[0].ready()?;
        is_on_record(&cluster.nodes[0], &former)?;

        refuse(cluster, &used)?;
        verify_the_device(cluster, &used)?;

        former_nodes_are_stopped_and_reported(cluster)?;
        invite_and_join(&mut book, cluster, 0, 1)?;
        ensure!(user_names(&cluster.nodes[1].api())? == users, "the users differ");
        serves(cluster, 1, "recovered")?;
        a_witness_cannot_be_recovered(cluster)?;
        book.finish()
    });
}

#[test]
fn used_codes_stay_used_after_all_nodes_were_reverted() {
    with_cluster(3, |cluster| {
        let (mut alice, written) = create_users(cluster)?;
        cluster.converged()?;
        for node in &mut cluster.nodes {
            node.stop()?;
            copy_folder(&node.data_dir(), &node.home.join("snapshot"))?;
        }
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        let used = use_codes(cluster, &mut alice, &written)?;

        // After kill -9, a new node's check of its statistics could still write to the data directory.
        cluster.nodes.iter_mut().try_for_each(Node::stop)?;
        for node in &mut cluster.nodes {
            fs::remove_dir_all(node.data_dir())?;
            copy_folder(&node.home.join("snapshot"), &node.data_dir())?;
            node.start()?;
        }
        cluster.nodes.iter().try_for_each(Node::ready)?;

        let mut book = Runbook::open("all-reverted")?;
        book.fill_in("mfa-2,mfa-3", "n2,n3");
        book.step(&mut cluster.nodes[0])?;
        let too_early = ["recover", "--reverted", "--gone", "n2,n3"];
        cluster.nodes[0].exits_with(3, &too_early, "n2 is still running")?;
        cluster.nodes[1..].iter_mut().try_for_each(Node::stop)?;
        book.step(&mut cluster.nodes[0])?;
        book.step(&mut cluster.nodes[0])?;
        invite_and_join(&mut book, cluster, 0, 1)?;
        refuse(cluster, &used)?;
        verify_the_device(cluster, &used)?;
        serves(cluster, 1, "reverted")?;
        book.finish()
    });
}

/// Leaves the first node with a closed segment in a file, a snapshot, and a log that goes beyond it.
fn fill_the_audit(cluster: &mut Cluster) -> Result<()> {
    let api = cluster.api()?;
    for number in 0..ENTRIES_FOR_A_SNAPSHOT {
        users::import(&api, &format!("batch{number}-"), USERS_PER_ENTRY)?;
    }
    cluster.nodes[0].stop()?;
    let mut snapshots = fs::read_dir(cluster.nodes[0].data_dir().join("snapshots"))?;
    ensure!(snapshots.next().is_some(), "the node has left no snapshot");
    cluster.restart(0)?;
    serves(cluster, 0, "last")
}

fn bad_input_is_refused(cluster: &Cluster) -> Result<()> {
    let survivor = &cluster.nodes[0];
    survivor.exits_with(3, &["recover", "--gone", "n2"], "a majority may still exist")?;
    survivor.exits_with(
        3,
        &["recover", "--gone", "n2,n3,n9"],
        "n9 is not one of the other members",
    )?;

    let other = cluster.prepare(survivor.radius.ip(), None)?;
    other.quorate(&["init"])?;
    other.exits_with(3, &["recover"], "nothing to recover")?;
    let key = survivor.key_file();
    let right = fs::read(&key)?;
    fs::copy(other.key_file(), &key)?;
    survivor.exits_with(3, &RECOVER, "does not belong to this cluster")?;
    Ok(fs::write(key, right)?)
}

/// The audit is intact from the founding of the former cluster to the record that names it.
fn is_on_record(node: &Node, former: &str) -> Result<()> {
    let records = audit_of(&node.api(), "kind=cluster_recovered")?;
    ensure!(
        records.len() == 1 && records[0]["details"]["gone"] == "n2,n3",
        "{records:?}"
    );
    let named = records[0]["details"]["former_cluster"].as_str().unwrap_or("none");
    ensure!(
        former.contains(named) && !identity(node)?.contains(named),
        "the cluster has no new ID"
    );
    let status = node.api().get("/api/v1/audit/status")?;
    ensure!(status["segments"] == 1 && status["missing"] == 0, "{status}");
    node.quorate(&["audit", "verify"]).map(drop)
}

/// The worst case: both come back, and would be a majority.
fn former_nodes_are_stopped_and_reported(cluster: &mut Cluster) -> Result<()> {
    ensure!(cluster.nodes[0].metric("quorate_former_nodes")? == 0.0);
    cluster.nodes[1].exits_with(3, &["recover", "--gone", "n1,n3"], "it was recovered")?;
    cluster.nodes[1..].iter_mut().try_for_each(Node::start)?;
    for node in &mut cluster.nodes[1..] {
        let status = node.exit_status()?;
        ensure!(status.code() == Some(3) && node.has_logged("replaced by `quorate recover` on n1"));
    }
    let survivor = &cluster.nodes[0];
    ensure!(survivor.metric("quorate_former_nodes")? == 2.0);
    // No rule is configured.
    survivor.wait_for_log("rule=\"former_node\" phase=\"begun\" subject=\"n3\"")?;
    let status = survivor.status()?;
    ensure!(status["nodes"].as_array().map(Vec::len) == Some(1), "{status}");
    Ok(())
}

#[test]
fn a_newer_audit_shows_whom_to_disable_again_even_if_the_survivor_has_records_of_its_own() {
    with_cluster(3, |cluster| {
        let people = users::import(&cluster.api()?, "person", 3)?;
        let export = |name: &str| cluster.folder().join(name).display().to_string();
        let (older, newer) = (export("older"), export("newer"));
        cluster.nodes[0].quorate(&["audit", "export", &older])?;
        serves(cluster, 0, "last")?;
        cluster.converged()?;
        cluster.nodes[0].kill()?;
        let leader = cluster.leader()?;
        cluster.nodes[leader].quorate(&["user", "disable", &people[0].name])?;
        cluster.nodes[leader].quorate(&["user", "disable", &people[1].name])?;
        cluster.nodes[leader].quorate(&["audit", "export", &newer])?;
        cluster.nodes[1..].iter_mut().try_for_each(Node::kill)?;
        // As a leader that is cut off has it: an entry that was never committed at this position.
        let survivor = &cluster.nodes[0];
        log_files::append(survivor, log_files::last_entry(&cluster.nodes[leader])?.1)?;

        let stale = survivor.try_quorate(&[&RECOVER[..], &["--audit", &older]].concat())?;
        ensure!(stale.status.code() == Some(8), "{stale:?}");
        let report = survivor.json(&[&RECOVER[..], &["--audit", &newer, "--json"]].concat())?;
        ensure!(report["disabled_again"][0]["name"] == *people[0].name, "{report}");
        cluster.restart(0)?;
        for (person, enabled) in people.iter().zip([false, false, true]) {
            let user = cluster.nodes[0].api().get(&format!("/api/v1/users/{}", person.name))?;
            ensure!(user["enabled"] == enabled, "{user}");
        }
        cluster.nodes[0].quorate(&["audit", "verify"]).map(drop)
    });
}

fn a_witness_cannot_be_recovered(cluster: &Cluster) -> Result<()> {
    let member = &cluster.nodes[0];
    let witness = Node::prepare(&cluster.folder().join("witness"), "witness", member.radius.ip(), None)?;
    let made = member.json(&["join-token", "create", "--witness", "--json"])?;
    let command = made["command"].as_str().unwrap_or_default();
    witness.quorate(&Vec::from_iter(command.split(' ').skip(1)))?;
    witness.exits_with(3, &["recover", "--gone", "n1,n2"], "a witness has no application key")
}

fn identity(node: &Node) -> Result<String> {
    Ok(fs::read_to_string(node.data_dir().join("identity"))?)
}
