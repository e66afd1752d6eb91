//! `quorate join` names the cause of each failure, and the same command works once that is fixed.

use std::net::{Ipv4Addr, UdpSocket};
use std::{fs, os::unix::fs::symlink, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::faketime::{Clocks, FakeClock};
use cluster_tests::released::{V0_1, V0_2, V0_3, V0_4};
use cluster_tests::{Cluster, Environment, Expect, Node, process, with_cluster, with_cluster_on};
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
    for (address, problem) in [(silent.local_addr()?, "no answer"), (member.cluster, "another node")] {
        node.advertise = Some(address);
        node.write_config()?;
        node.exits_with(
            3,
            join,
            &format!("cannot reach this machine at {address} (UDP): {problem}"),
        )?;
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
fn a_witness_refers_to_a_full_node_and_a_lost_quorum_costs_no_join_token() {
    with_cluster(1, |cluster| {
        let (full, token) = (cluster.nodes[0].cluster.to_string(), cluster.join_token(0)?);
        let mut witness = new_machine(cluster)?;
        witness.quorate(&["join", &full, "--token", &token, "--witness"])?;
        let through_witness = witness.cluster.to_string();
        witness.start()?;
        cluster.nodes.push(witness);
        cluster.until_voter(1)?;

        let (node, token) = (new_machine(cluster)?, cluster.join_token(0)?);
        cluster.nodes[1].kill()?;
        node.exits_with(3, &["join", &full, "--token", &token], "it reaches no quorum")?;
        cluster.restart(1)?;
        ensure!(unused_tokens(cluster)? == 1);
        node.quorate(&["join", &through_witness, "--token", &token])?;
        ensure!(!node.is_witness() && node.key_file().exists());
        Ok(())
    });
}

#[test]
fn the_check_of_the_address_can_be_skipped() {
    with_cluster(1, |cluster| {
        let (host, token) = (cluster.nodes[0].cluster.to_string(), cluster.join_token(0)?);
        let node = new_machine(cluster)?;
        let _taken = UdpSocket::bind(node.cluster)?;
        node.cli(&format!("join {host} --token {token} --skip-address-check"))
            .map(drop)
    });
}

#[test]
fn this_version_and_every_release_admit_each_other() {
    for program in [V0_1, V0_2, V0_3, V0_4].into_iter().filter_map(|release| release.program()) {
        let ground = Environment {
            program: Some(program.clone()),
            ..Environment::default()
        };
        with_cluster_on(ground, 1, |cluster| {
            cluster.ground.program = None;
            cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
            cluster.ground.program = Some(program);
            let (host, token) = (cluster.nodes[1].cluster.to_string(), cluster.join_token(0)?);
            let mut node = new_machine(cluster)?;
            node.quorate(&["join", &host, "--token", &token])?;
            node.start()?;
            cluster.nodes.push(node);
            cluster.until_voter(2)
        });
    }
}

fn new_machine(cluster: &Cluster) -> Result<Node> {
    cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)
}

fn unused_tokens(cluster: &Cluster) -> Result<usize> {
    let page = cluster.api()?.get("/api/v1/join-tokens")?;
    let tokens = page["items"].as_array().context("no items")?;
    Ok(tokens.iter().filter(|token| token["spent_by"].is_null()).count())
}
