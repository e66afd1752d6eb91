//! The layouts in `ops/sites`, built from one node as their pages say, on machines of their own. No login fails while
//! each site is cut off and each node is restarted.

use std::{fs, net::SocketAddr};

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Expect, Node, limits, namespaces::Network, repository, rolling, wait};

use crate::support::runbook::Runbook;

#[test]
fn three_sites_survive_any_one() -> Result<()> {
    survives("install/three-sites", "three", "bursa")
}

/// A further layout.
mod extended {
    use super::*;

    #[test]
    fn two_sites_and_a_witness_survive_any_one() -> Result<()> {
        survives("install/two-sites", "two-and-witness", "witness")
    }
}

fn survives(page: &str, layout: &str, third: &str) -> Result<()> {
    let network = Network::build(3)?;
    rolling::with_machines(&network, 1, |cluster| {
        let people = rolling::people(cluster)?;
        let mut page = Runbook::open(&format!("../../{page}"))?;
        page.fill_in("10.0.1.1", Network::address(0).to_string());
        supply(&mut cluster.nodes[0], layout, "ankara")?;
        page.step(&mut cluster.nodes[0])?;
        cluster.until_voter(0)?;
        for (at, file) in [(1, "izmir"), (2, third)] {
            let printed = page.step(&mut cluster.nodes[0])?;
            let token = printed.split_whitespace().skip_while(|word| *word != "--token").nth(1);
            let token = token.context("no join line")?;
            let is_witness = token.starts_with("qw1-");
            page.fill_in(if is_witness { "qw1-…" } else { "qj1-…" }, token);
            let mut node = cluster.prepare(Network::address(at), Some(network.machine(at)))?;
            supply(&mut node, layout, file)?;
            network.at_machine(at, || page.step(&mut node))?;
            cluster.nodes.push(node);
            cluster.until_voter(at)?;
        }
        let status = page.step(&mut cluster.nodes[0])?;
        status.must_have(["ankara-1", "izmir-1", third])?;
        page.finish()?;

        let full = cluster.nodes.iter().filter(|node| !node.is_witness());
        let servers = full.map(|node| node.radius).collect();
        rolling::under_radius_load(cluster, servers, people, |cluster, accepted| {
            for lost in 0..3 {
                network.cut_off(lost)?;
                notice_loss(cluster, lost)?;
                rolling::more_logins(accepted)?;
                network.reconnect()?;
                cluster.until_voter(lost)?;
                rolling::retries_pass(accepted)?;
            }
            rolling::restart_in_turn(cluster, accepted)?;
            wait::until("Ankara to lead", limits::VOTER, || {
                cluster.leader().ok().filter(|at| *at == 0)
            })
            .map(drop)
        })
    });
    Ok(())
}

/// Puts a file of the layout into the node's home, with the paths and the subnets of the test.
fn supply(node: &mut Node, layout: &str, name: &str) -> Result<()> {
    let file = repository(&format!("ops/sites/{layout}/{name}.toml"));
    let home = node.home.display();
    let paths = format!(
        "[key]\nfile = \"{home}/application.key\"\n[api]\nsocket = \"{home}/quorate.sock\"\n\
         [node]\ndata_dir = \"{home}/data\""
    );
    let text = fs::read_to_string(file)?
        .replace("\"10.0.", "\"10.77.")
        .replace("[node]", &paths);
    node.radius = SocketAddr::new(node.radius.ip(), 1812);
    Ok(fs::write(node.home.join(format!("{name}.toml")), text)?)
}

/// Waits until the others miss the lost node, and a full node among them leads.
fn notice_loss(cluster: &Cluster, lost: usize) -> Result<()> {
    let leads = |at: &usize| {
        cluster.nodes[*at].status().is_ok_and(|status| {
            status["leader"] == status["node"] && status["quorum"] == true && status["nodes"][lost]["version"].is_null()
        })
    };
    let others = || (0..3).filter(|at| *at != lost && !cluster.nodes[*at].is_witness());
    wait::until("a leader at another site", limits::READY, || others().find(leads)).map(drop)
}
