//! Who reaches the console, directly and through HAProxy.

pub mod certificates;
mod cluster_settings;
mod portals;

use std::{collections::BTreeSet, fs, mem, net::SocketAddr};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{Cluster, cluster::audit_of, ports::free, with_cluster};

use crate::harness::{
    Stage, play_on_three_nodes,
    servers::{BALANCER, Server, configure},
};

#[test]
fn through_a_balancer_without_stickiness() {
    play_on_three_nodes(balanced);
}

#[test]
fn forms_and_a_node_that_differs() {
    play_on_three_nodes(cluster_settings::in_the_console);
}

fn balanced(stage: &mut Stage) -> Result<()> {
    let mut own = Cluster::on_loopback(3)?;
    configure(
        &mut own.nodes,
        &format!("http_proxies = '{BALANCER}'\n[console]\nnetworks = '127.0.0.1'"),
    )?;
    let shared = mem::replace(&mut stage.cluster, own);
    let result = work_through_a_balancer(stage);
    stage.cluster = shared;
    result
}

fn work_through_a_balancer(stage: &Stage) -> Result<()> {
    let balancer = Server::http_balancer(&stage.cluster)?;
    stage.user("admin")?;
    stage.open(&format!("https://localhost:{}/sign-in", balancer.address.port()))?;
    stage.sign_in("admin")?;
    let file = stage.cluster.folder().join("balanced.csv");
    fs::write(&file, "name\nberta\n")?;
    stage.open("/imports")?;
    stage.upload("File", &file)?;
    stage.click("Start the dry run")?;
    stage.see("The file has no errors.")?;
    let mut nodes = BTreeSet::new();
    for _ in 0..6 {
        let page = stage.get(&stage.path()?)?;
        ensure!(page.body.contains("berta"), "{page:?}");
        let id = page.header("x-request-id").context("no request ID")?;
        nodes.extend(id.rsplit_once('-').map(|(node, _count)| node.to_owned()));
    }
    ensure!(nodes.len() == 3, "only {nodes:?} answered");
    stage.click("Import 1 row")?;
    stage.see("The import is complete.")?;
    let audit = serde_json::to_string(&audit_of(&stage.api()?, "user=berta")?)?;
    ensure!(audit.contains("127.0.0.1") && !audit.contains(BALANCER), "{audit}");
    for server in [balancer.address, stage.cluster.nodes[0].https] {
        ensure!(status("127.0.0.7", server, "/sign-in")? == 404);
    }
    Ok(())
}

#[test]
fn a_tcp_balancer_tells_the_users_address() {
    with_cluster(1, |cluster| {
        configure(
            &mut cluster.nodes,
            &format!("tcp_proxies = '{BALANCER}'\n[console]\nnetworks = '127.0.0.1'"),
        )?;
        for version in ["send-proxy", "send-proxy-v2"] {
            let balancer = Server::tcp_balancer(cluster, version)?;
            ensure!(status("127.0.0.1", balancer.address, "/assets/console.css")? == 200);
            ensure!(status("127.0.0.7", balancer.address, "/assets/console.css")? == 404);
            ensure!(status("127.0.0.7", balancer.address, "/api/v1/users")? == 401);
        }
        let without_header = Server::tcp_balancer(cluster, "")?;
        ensure!(status("127.0.0.1", without_header.address, "/livez").is_err());
        configure(&mut cluster.nodes, "")?;
        ensure!(status("127.0.0.1", without_header.address, "/livez")? == 200);
        let undeclared = Server::tcp_balancer(cluster, "send-proxy-v2")?;
        ensure!(status("127.0.0.1", undeclared.address, "/livez").is_err());
        Ok(())
    });
}

#[test]
fn the_console_can_have_an_address_of_its_own() {
    with_cluster(1, |cluster| {
        let (console, api) = (free(), cluster.nodes[0].https);
        configure(&mut cluster.nodes, &format!("[console]\nlisten = '{console}'"))?;
        for (path, at_console, at_api) in [
            ("/assets/console.css", 200, 404),
            ("/api/v1/users", 404, 401),
            ("/metrics", 404, 200),
            ("/readyz", 200, 200),
        ] {
            ensure!(status("127.0.0.1", console, path)? == at_console, "{path}");
            ensure!(status("127.0.0.1", api, path)? == at_api, "{path}");
        }
        ensure!(cluster.api()?.status("GET", "/assets/console.css")? == 404);
        Ok(())
    });
}

/// What a user at `from` gets. The request has a forwarding header of its own, which must never count.
fn status(from: &str, server: SocketAddr, path: &str) -> Result<u16> {
    let client = Client::unverified(server).with_source(from.parse()?);
    Ok(client
        .send(&Request::get(path).header("x-forwarded-for", "127.0.0.1"))?
        .status)
}
