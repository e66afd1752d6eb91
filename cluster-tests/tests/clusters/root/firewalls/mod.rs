//! Machines behind firewalls that pass no UDP, or no incoming connections.

mod branch;

use anyhow::{Context, Result, ensure};
use cluster_tests::load::Load;
use cluster_tests::rolling::with_machines;
use cluster_tests::{Cluster, Expect, limits, namespaces::Network, wait};

const UDP: &str = "meta l4proto udp";

const PER_SECOND: u32 = 20;

#[test]
fn three_voters_join_and_fail_over_without_any_udp() -> Result<()> {
    let network = Network::build(4)?;
    network.block(UDP)?;
    with_machines(&network, 3, |cluster| {
        until_links_use(cluster, "tcp", 3)?;
        cluster.nodes[0].cli("status")?.must_have(["TCP"])?;
        ensure!(cluster.nodes[0].metric("quorate_raft_peer_link_tcp")? == 2.0);
        let mut user = cluster.add_users("u", 1)?.remove(0);
        let leader = cluster.leader()?;
        cluster.nodes[leader].kill()?;
        cluster.accepts(cluster.leader()?, &mut user)?;
        cluster.restart(leader)?;

        network.block("iifname to-m0 oifname to-m1 numgen random mod 10 == 0")?;
        wait::until_true("TCP's retransmissions to count as loss", limits::READY, || {
            Ok(cluster.nodes[0].metric("quorate_raft_peer_loss_ratio")? > 0.03)
        })?;
        a_failed_join_names_the_port(&network, cluster)
    });
    Ok(())
}

fn a_failed_join_names_the_port(network: &Network, cluster: &Cluster) -> Result<()> {
    network.cut_off(3)?;
    let node = cluster.prepare(Network::address(3), Some(network.machine(3)))?;
    let (address, token) = (cluster.nodes[2].cluster, cluster.join_token(2)?);
    let said = node.try_quorate(&["join", &address.to_string(), "--token", &token])?;
    let port = address.port();
    cluster_tests::process::words(&said).must_have([
        &format!("UDP port {port}: no answer; TCP port {port}: no answer")[..],
        &format!("open port {port} to it for UDP or TCP"),
    ])
}

#[test]
fn udp_that_stops_and_comes_back_costs_no_login() -> Result<()> {
    let network = Network::build(3)?;
    with_machines(&network, 3, |cluster| {
        let people = cluster.add_users("u", 30 * PER_SECOND as usize)?;
        let load = Load::patient(cluster.servers(), cluster.sources.passcode, people, PER_SECOND);
        until_links_use(cluster, "udp", 3)?;
        // The leader still hears the others, until that direction is blocked too.
        network.block(&format!("iifname to-m{} {UDP}", cluster.leader()?))?;
        until_links_use(cluster, "tcp", 2)?;
        load.wait_for_accepts(PER_SECOND)?;
        network.block(UDP)?;
        until_links_use(cluster, "tcp", 3)?;
        load.wait_for_accepts(PER_SECOND)?;

        network.reconnect()?;
        until_links_use(cluster, "udp", 3)?;
        load.wait_for_accepts(PER_SECOND)?;
        let lost = load.stop()?.lost;
        ensure!(lost.is_empty(), "{lost:?}");
        Ok(())
    });
    Ok(())
}

/// Waits until the first node shows this many links with this protocol.
fn until_links_use(cluster: &Cluster, protocol: &str, count: usize) -> Result<()> {
    wait::until_ok(&format!("{count} links over {protocol}"), limits::VOTER, || {
        let status = cluster.nodes[0].status()?;
        let links = status["links"].as_array().context("no links")?;
        let found = links.iter().filter(|link| link["protocol"] == protocol).count();
        ensure!(found == count, "{links:?}");
        Ok(())
    })
}
