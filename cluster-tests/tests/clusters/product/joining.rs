//! `quorate join` names the cause of each failure, and the same command works once that is fixed.

use std::net::{Ipv4Addr, UdpSocket};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, with_cluster};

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

pub fn new_machine(cluster: &Cluster) -> Result<Node> {
    cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)
}

pub fn unused_tokens(cluster: &Cluster) -> Result<usize> {
    let page = cluster.api()?.get("/api/v1/join-tokens")?;
    let tokens = page["items"].as_array().context("no items")?;
    Ok(tokens.iter().filter(|token| token["spent_by"].is_null()).count())
}
