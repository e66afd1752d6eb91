//! The runbooks work as written, each after the mishap that it is for. A lost majority is in `recover`.

use std::{fs, net::Ipv4Addr, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Environment, Node,
    cluster::{audit_of, user_names},
    disk::Health,
    faketime::Clocks,
    limits, process, users, wait, with_cluster, with_cluster_on,
};

use crate::support::runbook::Runbook;

#[test]
fn a_cluster_is_repaired_after_losing_a_disk_a_node_a_join_token_and_everything() {
    with_cluster(3, |cluster| {
        a_disk_is_lost(cluster)?;
        a_node_is_dead(cluster)?;
        a_join_token_has_leaked(cluster)?;
        only_a_backup_is_left(cluster)
    });
}

#[test]
fn a_node_is_repaired_after_a_wrong_clock_and_a_full_disk() {
    let ground = Environment {
        disks: true,
        clocks: Some(Clocks::Realtime),
        ..Environment::default()
    };
    with_cluster_on(ground, 3, |cluster| {
        a_clock_is_wrong(cluster)?;
        a_disk_is_full(cluster)
    });
}

fn a_disk_is_lost(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("lost-disk")?;
    cluster.nodes[2].kill()?;
    fs::remove_dir_all(cluster.nodes[2].data_dir().join("log"))?;
    cluster.leader()?;
    book.fill_in("mfa-3", "n3");
    book.step(&mut cluster.nodes[2])?;
    invite_and_join(&mut book, cluster, 0, 2)?;
    book.step(&mut cluster.nodes[2])?;
    serves(cluster, 2, "disk")?;
    book.finish()
}

fn a_node_is_dead(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("dead-node")?;
    cluster.nodes[2].kill()?;
    cluster.leader()?;
    book.step(&mut cluster.nodes[0])?;
    book.step(&mut cluster.nodes[2])?;
    serves(cluster, 2, "restarted")?;

    cluster.nodes[2].kill()?;
    cluster.leader()?;
    book.fill_in("mfa-3", "n3");
    let new = new_machine(cluster)?;
    invite_and_join(&mut book, cluster, 0, new)?;
    let status = book.step(&mut cluster.nodes[new])?;
    ensure!(status.contains("n4") && !status.contains("n3"), "{status}");
    serves(cluster, new, "replaced")?;
    book.finish()
}

fn a_join_token_has_leaked(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("leaked-join-token")?;
    let stranger = new_machine(cluster)?;
    let host = cluster.nodes[0].cluster.to_string();
    let (id, token) = join_token(&cluster.nodes[0])?;
    ensure!(
        book.step(&mut cluster.nodes[0])?.contains(&id),
        "the token is not listed"
    );
    book.fill_in("j-00c0ffee00c0ffee", &id);
    book.step(&mut cluster.nodes[0])?;
    cluster.nodes[stranger].exits_with(3, &["join", &host, "--token", &token], "token")?;
    let records = audit_of(&cluster.api()?, "kind=join_token_deleted")?;
    ensure!(
        records.len() == 1 && records[0]["details"]["join_token"] == id,
        "{records:?}"
    );

    let (id, token) = join_token(&cluster.nodes[0])?;
    let joined = cluster.nodes[stranger].json(&["join", &host, "--token", &token, "--json"])?;
    cluster.nodes[0].exits_with(3, &["join-token", "delete", &id], "has already been used by a node")?;
    let number = joined["node_id"].to_string();
    book.fill_in("remove 4", format!("remove {number}"));
    book.step(&mut cluster.nodes[0])?;
    let records = audit_of(&cluster.api()?, "kind=node_removed")?;
    ensure!(
        records.iter().any(|record| record["details"]["removed"] == number),
        "{records:?}"
    );
    book.finish()
}

fn only_a_backup_is_left(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("only-a-backup")?;
    let (first, second) = (new_machine(cluster)?, new_machine(cluster)?);
    let (former, home) = (&cluster.nodes[0], &cluster.nodes[first].home);
    former.quorate(&["backup", "create", &home.join("quorate.backup").to_string_lossy()])?;
    fs::copy(former.key_file(), home.join("saved.key"))?;
    let users = user_names(&former.api())?;
    for node in Vec::from_iter(cluster.running()) {
        cluster.nodes[node].kill()?;
    }
    book.step(&mut cluster.nodes[first])?;
    book.step(&mut cluster.nodes[first])?;
    invite_and_join(&mut book, cluster, first, second)?;
    ensure!(user_names(&cluster.nodes[second].api())? == users, "the users differ");
    serves(cluster, second, "restored")?;
    book.finish()
}

fn a_clock_is_wrong(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("wrong-clock")?;
    let node = &mut cluster.nodes[2];
    node.clock()?.ahead(Duration::from_secs(600))?;
    steps_aside(node, "clock")?;
    let status = book.step(node)?;
    ensure!(status.contains("WRONG"), "{status}");
    node.clock()?.set_right()?;
    node.ready()?;
    let status = book.step(node)?;
    ensure!(!status.contains("WRONG"), "{status}");
    // `fault_clock` has the case in which there is such a record.
    book.step(node)?;
    serves(cluster, 2, "clock")?;
    book.finish()
}

fn a_disk_is_full(cluster: &mut Cluster) -> Result<()> {
    let mut book = Runbook::open("full-disk")?;
    let node = &mut cluster.nodes[2];
    node.disk()?.set(Health::Full);
    steps_aside(node, "disk")?;
    let status = process::text(&node.try_quorate(&["status"])?);
    ensure!(status.contains("FULL"), "{status}");
    book.step(node)?;
    node.disk()?.set(Health::Well);
    node.ready()?;
    book.fill_in("/mnt/audit", "export");
    book.step(node)?;
    let status = book.step(node)?;
    ensure!(!status.contains("FULL"), "{status}");
    serves(cluster, 2, "room")?;
    book.finish()
}

/// Runs two blocks: one on a member that prints a join command, and one on the new machine that runs it.
pub fn invite_and_join(book: &mut Runbook, cluster: &mut Cluster, member: usize, new: usize) -> Result<()> {
    cluster.nodes[member].ready()?;
    let printed = book.step(&mut cluster.nodes[member])?;
    let command = printed.lines().find(|line| line.contains("--token"));
    book.fill_in(
        "quorate join mfa-1.example.org:7443 --token qj1-…",
        command.context("no join command")?,
    );
    book.step(&mut cluster.nodes[new])?;
    cluster.until_voter(new)
}

/// A new user logs in at this node.
pub fn serves(cluster: &Cluster, node: usize, stem: &str) -> Result<()> {
    cluster.nodes[node].ready()?;
    let mut person = users::import(&cluster.nodes[node].api(), stem, 1)?.remove(0);
    cluster.accepts(node, &mut person)
}

fn steps_aside(node: &Node, check: &str) -> Result<()> {
    wait::until_ok("the node to step aside", limits::READY, || {
        let readiness = node.readiness()?.body;
        let mut checks = readiness["checks"].as_array().into_iter().flatten();
        ensure!(checks.any(|it| it["name"] == check && it["ok"] == false), "{readiness}");
        Ok(())
    })
}

fn new_machine(cluster: &mut Cluster) -> Result<usize> {
    let node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    cluster.nodes.push(node);
    Ok(cluster.nodes.len() - 1)
}

/// The ID of a new join token, and the token.
fn join_token(node: &Node) -> Result<(String, String)> {
    let made = node.json(&["join-token", "create", "--json"])?;
    let texts = made["join_token"]["id"].as_str().zip(made["token"].as_str());
    texts
        .map(|(id, token)| (id.to_owned(), token.to_owned()))
        .context("no join token")
}
