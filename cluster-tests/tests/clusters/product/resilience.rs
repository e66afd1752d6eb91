//! No cluster command stops logins, an interrupted change is completed, and `status` says what the cluster survives.

use std::net::Ipv4Addr;

use anyhow::{Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::{Cluster, Expect, Node, limits, process, wait, with_cluster};

pub const LEAVE: &[&str] = &["leave", "--yes"];

#[test]
fn a_healthy_node_is_not_removed_while_another_is_down() {
    with_cluster(3, |cluster| {
        let mut users = cluster.add_users("u", 2)?;
        survives(&cluster.nodes[0], "1 failure", 1.0)?;
        cluster.nodes[2].kill()?;
        cluster.leader()?;
        let (first, second) = (&cluster.nodes[0], &cluster.nodes[1]);
        survives(first, "no failure", 0.0)?;
        said(first, "doctor")?.must_have(["survives no failure"])?;

        let why = "too few voters are available (down, or disk failing: n3)";
        first.exits_with(3, &["remove", "n2", "--yes"], why)?;
        second.exits_with(3, LEAVE, why)?;
        ensure!(second.metric("quorate_draining")? == 0.0);
        ensure!(audit_of(&first.api(), "kind=node_removed")?.is_empty());
        cluster.accepts(1, &mut users[0])?;

        // A drain itself stops no login.
        second.exits_with(0, &["drain"], &format!("Logins will stop if you stop it now: {why}"))?;
        for node in ["n3", "3"] {
            first.exits_with(0, &["remove", node, "--yes"], "Removed node")?;
        }
        ensure!(audit_of(&first.api(), "kind=node_removed")?.len() == 1);
        cluster.accepts(0, &mut users[1])
    });
}

#[test]
fn a_node_can_be_killed_as_soon_as_it_has_left_and_the_last_one_stays() {
    with_cluster(3, |cluster| {
        let mut users = cluster.add_users("u", 1)?;
        for choose in [Cluster::leader, Cluster::follower] {
            let leaver = choose(cluster)?;
            cluster.nodes[leaver].exits_with(0, LEAVE, "has left the cluster")?;
            cluster.nodes[leaver].kill()?;
            cluster.nodes[leaver].wait_for_log("draining at an administrator's request")?;
        }
        let last = cluster.leader()?;
        cluster.nodes[last].exits_with(3, LEAVE, "there is no other voter")?;
        ensure!(audit_of(&cluster.api()?, "kind=node_removed")?.len() == 2);
        cluster.accepts(last, &mut users[0])
    });
}

#[test]
fn a_name_belongs_to_one_node_and_is_shown_until_it_is_freed() {
    with_cluster(1, |cluster| {
        let never_started = joined(cluster)?;
        let first = &cluster.nodes[0];
        for command in ["status", "doctor"] {
            said(first, command)?.must_have(["n2: joined on 20", "as node 2, but has not started"])?;
        }
        std::fs::remove_dir_all(&never_started.home)?;
        let refused = joined(cluster).err().map(|error| format!("{error:#}"));
        refused.unwrap_or_default().must_have(["quorate remove"])?;
        first.exits_with(0, &["remove", "n2", "--yes"], "Removed node n2")?;
        ensure!(first.status()?["not_started"].is_null());

        let second = cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
        restart_as(&mut cluster.nodes[second], "n1")?;
        cluster.nodes[second].wait_for_log("another node is named n1")?;
        ensure!(cluster.nodes[0].status()?["nodes"][1]["name"] == "n2");

        // A free name is accepted, and then no node can join under it.
        restart_as(&mut cluster.nodes[second], "n3")?;
        wait::until_true("the new name", limits::READY, || {
            Ok(cluster.nodes[0].status()?["nodes"][1]["name"] == "n3")
        })?;
        let refused = joined(cluster).err().map(|error| format!("{error:#}"));
        refused.unwrap_or_default().must_have(["quorate remove"])
    });
}

/// The next node, which has joined but is not started.
pub fn joined(cluster: &Cluster) -> Result<Node> {
    let (token, host) = (cluster.join_token(0)?, cluster.nodes[0].cluster.to_string());
    let node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    node.quorate(&["join", &host, "--token", &token])?;
    Ok(node)
}

fn restart_as(node: &mut Node, name: &str) -> Result<()> {
    node.kill()?;
    name.clone_into(&mut node.name);
    node.write_config()?;
    node.start_and_wait()
}

/// Waits until `status` and the metric agree on this.
pub fn survives(node: &Node, words: &str, failures: f64) -> Result<()> {
    wait::for_command(words, limits::READY, || {
        ensure!(node.metric("quorate_tolerated_failures")? == failures);
        said(node, "status")?.must_have([format!("survives {words}").as_str()])
    })
}

pub fn said(node: &Node, command: &str) -> Result<String> {
    Ok(process::words(&node.try_quorate(&[command])?))
}
