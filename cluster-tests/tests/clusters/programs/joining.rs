//! Mistakes on a new machine, including its clock, cost no join token.

use std::net::{Ipv4Addr, UdpSocket};
use std::{fs, os::unix::fs::symlink, time::Duration};

use crate::product::joining::{new_machine, unused_tokens};
use anyhow::{Context, Result, ensure};
use cluster_tests::faketime::{Clocks, FakeClock};
use cluster_tests::{Expect, Node, process, with_cluster};
use serde_json::json;

#[test]
fn one_join_token_outlasts_every_mistake_on_the_new_machine() {
    with_cluster(1, |cluster| {
        let (host, token) = (cluster.nodes[0].cluster.to_string(), cluster.join_token(0)?);
        let join = ["join", &host, "--token", &token, "--json"];
        let mut node = new_machine(cluster)?;
        let lost_and_found = node.data_dir().join("lost+found");

        fs::create_dir_all(&lost_and_found)?;
        node.quorate(&["init"])?;
        fs::remove_dir_all(node.data_dir())?;
        fs::create_dir_all(&lost_and_found)?;
        node.exits_with(1, &join, "contains the key of another cluster")?;
        fs::remove_file(node.key_file())?;

        wrong_addresses_are_named(&mut node, &cluster.nodes[0], &join)?;
        a_wrong_clock_is_named(&node, &join)?;
        ensure!(unused_tokens(cluster)? == 1);

        // A link to nowhere is noticed only when the key is written.
        symlink(node.home.join("missing/key"), node.key_file())?;
        node.exits_with(1, &join, "run the same command again")?;
        ensure!(unused_tokens(cluster)? == 0 && !node.data_dir().join("identity").exists());
        fs::remove_file(node.key_file())?;
        let marker = node.data_dir().join("setup/join.key");
        let unfinished = fs::read(&marker)?;
        node.json(&join)?.must_have(json!({"node_id": 2}))?;
        node.exits_with(3, &join, "is not empty")?;

        // What a join leaves that is killed before it has written each of these.
        for missing in [
            "identity",
            "certificates/node.der",
            "certificates/peers.json",
            "../application.key",
        ] {
            fs::create_dir(node.data_dir().join("setup"))?;
            fs::write(&marker, &unfinished)?;
            fs::remove_file(node.data_dir().join(missing))?;
            node.json(&join).context(missing)?.must_have(json!({"node_id": 2}))?;
        }

        node.start()?;
        cluster.nodes.push(node);
        cluster.until_voter(1)?;
        cluster.nodes[1].kill()?;
        fs::create_dir(cluster.nodes[1].data_dir().join("setup"))?;
        fs::write(&marker, &unfinished)?;
        cluster.nodes[1].exits_with(3, &join, "is not empty")?;
        ensure!(lost_and_found.exists());
        Ok(())
    });
}

fn wrong_addresses_are_named(node: &mut Node, member: &Node, join: &[&str]) -> Result<()> {
    let taken = UdpSocket::bind(node.cluster)?;
    node.exits_with(1, join, &node.cluster.to_string())?;
    drop(taken);
    let silent = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    let port = silent.local_addr()?.port();
    let tried = format!("UDP port {port}: no answer; TCP port {port}: ");
    for (address, problem) in [(silent.local_addr()?, &tried[..]), (member.cluster, "another node")] {
        node.advertise = Some(address);
        node.write_config()?;
        node.exits_with(3, join, &format!("cannot reach this machine at {address}: {problem}"))?;
    }
    node.advertise = None;
    node.write_config()
}

fn a_wrong_clock_is_named(node: &Node, join: &[&str]) -> Result<()> {
    let clock = FakeClock::new(&node.home, Clocks::Realtime)?;
    for (hours, words) in [
        (2, "s ahead of the cluster's"),
        (2_000, "expired by this machine's clock"),
    ] {
        clock.ahead(Duration::from_secs(hours * 3_600))?;
        let command = node.command_by(Some(&clock), join)?;
        process::words(&process::finish(command)?).must_have([words])?;
    }
    Ok(())
}

#[test]
fn a_node_whose_tcp_port_is_taken_starts_and_warns() {
    with_cluster(1, |cluster| {
        let node = &mut cluster.nodes[0];
        let warning = "other nodes cannot fall back to TCP";
        let doctor = |node: &Node| anyhow::Ok(String::from_utf8(node.try_quorate(&["doctor", "--json"])?.stdout)?);
        ensure!(!doctor(node)?.contains(warning));
        node.stop()?;
        let _taken = std::net::TcpListener::bind(node.cluster)?;
        node.start_and_wait()?;
        node.wait_for_log("cannot listen for other nodes on this TCP port")?;
        ensure!(doctor(node)?.contains(warning));
        Ok(())
    });
}
