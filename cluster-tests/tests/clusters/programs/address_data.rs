//! Address data reaches every node, survives restarts and damage, and never stops logins.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::mpsc::{Receiver, channel};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Pairs, Request, respond};
use cluster_tests::limits::{CHORE, READY};
use cluster_tests::{Cluster, Node, process, wait, with_cluster};
use quorate_gateways::{Certificates, tls_in_front_of};
use serde_json::{Value, json};

use crate::programs::guide::{Stage, perform};

const REFRESH: [&str; 3] = ["address-source", "refresh", "exits"];

fn look_up(node: &Node, address: &str) -> Result<Value> {
    node.json(&["address-source", "lookup", address, "--json"])
}

fn is_listed(node: &Node, address: &str) -> Result<bool> {
    Ok(look_up(node, address)?["lists"] == json!(["tor"]))
}

/// A node loads address data at low priority.
fn until_listed(node: &Node, address: &str) -> Result<()> {
    wait::for_command(address, CHORE, || {
        is_listed(node, address)?.then_some(()).context("not listed")
    })
}

fn doctor_says(node: &Node, words: &[&str]) -> Result<()> {
    let said = process::text(&node.try_quorate(&["doctor", "--json"])?);
    ensure!(words.iter().all(|words| said.contains(words)), "{said}");
    Ok(())
}

#[test]
fn a_file_reaches_all_nodes_and_the_last_good_copy_stays() {
    with_cluster(3, |cluster| {
        let file = cluster.folder().join("exits.txt");
        fs::write(&file, "192.0.2.1")?;
        let create = format!("address-source create exits --kind tor --file {}", file.display());
        let source = cluster.nodes[0].cli_json(&create)?;
        let id = source["id"].as_str().context("no ID")?;
        (cluster.nodes.iter()).try_for_each(|node| until_listed(node, "192.0.2.1"))?;

        // Large enough for several pieces.
        let lines = (0..1 << 16).map(|host| format!("{}\n", Ipv4Addr::from_bits(0xc612_0000 + host)));
        fs::write(&file, String::from_iter(lines))?;
        let away = cluster.follower()?;
        let [asked, other] = [1, 2].map(|step| (away + step) % 3);
        cluster.nodes[away].stop()?;
        cluster.nodes[asked].quorate(&REFRESH)?;
        ensure!(is_listed(&cluster.nodes[other], "198.18.255.255")? && !is_listed(&cluster.nodes[other], "192.0.2.1")?);

        fs::write(&file, "<html>")?;
        cluster.nodes[asked].exits_with(1, &REFRESH, "the last refresh failed")?;
        doctor_says(&cluster.nodes[other], &["The file is not a list"])?;
        ensure!(is_listed(&cluster.nodes[asked], "198.18.255.255")?);

        // From here on, the data exists only in the copies of two nodes, and one of those is damaged.
        fs::remove_file(&file)?;
        cluster.nodes[asked].kill()?;
        cluster.nodes[other].kill()?;
        let saved = cluster.nodes[other].data_dir().join("addresses").join(id);
        fs::write(&saved, &fs::read(&saved)?[..1_000])?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        for node in &cluster.nodes {
            node.ready()?;
            until_listed(node, "198.18.255.255")?;
        }
        cluster.nodes[0].cli("address-source delete exits")?;
        wait::until_true("the copy to be deleted", READY, || Ok(!saved.exists()))?;
        a_rejected_file_is_downloaded_once(cluster)
    });
}

fn a_rejected_file_is_downloaded_once(cluster: &Cluster) -> Result<()> {
    let (certificates, ca) = (Certificates::new(), cluster.folder().join("publisher.pem"));
    fs::write(&ca, &certificates.ca_pem)?;
    let (port, downloads) = publisher()?;
    let server = tls_in_front_of(port, &certificates);
    let (node, ca, port) = (&cluster.nodes[0], ca.display(), server.port("tls"));
    node.cli(&format!(
        "address-source create cities --kind location --url https://localhost:{port}/list --server-ca {ca}"
    ))?;
    wait::until_true("the refresh to fail", READY, || {
        Ok(node.cli("address-source show cities")?.contains("no node has any data"))
    })?;
    let downloads = downloads.try_iter().count();
    ensure!(downloads == 1, "{downloads} downloads");
    Ok(())
}

/// Redirects a request with the licence key to a list, and rejects all others. Reports each download of the list.
fn publisher() -> Result<(u16, Receiver<()>)> {
    let (downloaded, downloads) = channel();
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let port = listener.local_addr()?.port();
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let target = Request::read(&stream).map(|request| request.target);
            let (status, headers): (_, Pairs<'_>) = match target.as_deref() {
                Ok("/?key=s3cret-valid") => ("302 Found", &[("location", "/list")]),
                Ok("/list") => {
                    let _ = downloaded.send(());
                    ("200 OK", &[])
                }
                _ => ("401 Unauthorized", &[]),
            };
            let _ = respond(&stream, status, headers, b"192.0.2.1");
        }
    });
    Ok((port, downloads))
}

#[test]
fn a_failed_download_stops_no_login_and_the_url_is_never_shown() {
    with_cluster(1, |cluster| {
        let (certificates, ca) = (Certificates::new(), cluster.folder().join("publisher.pem"));
        fs::write(&ca, &certificates.ca_pem)?;
        let server = tls_in_front_of(publisher()?.0, &certificates);
        let url = format!("https://localhost:{}/?key=s3cret", server.port("tls"));
        let (node, ca) = (&cluster.nodes[0], ca.display());
        node.cli(&format!(
            "address-source create exits --kind tor --url {url}-expired --server-ca {ca}"
        ))?;
        node.exits_with(1, &REFRESH, "no node has any data")?;
        ensure!(look_up(node, "192.0.2.1")?["incomplete"] == true);
        cluster.accepts(0, &mut cluster.add_users("user", 1)?[0])?;
        node.cli("risk-policy create usual")?;
        node.cli("rule create west --place US-CA --refuse")?;
        doctor_says(
            node,
            &["401 Unauthorized", "no ASN data", "no coordinates", "no region data"],
        )?;

        let mut shown = node.cli("address-source show exits --json")?;
        let plain = url.replace("https", "http");
        node.exits_with(3, &["address-source", "change", "exits", "--url", &plain], "https://")?;
        node.cli(&format!("address-source change exits --url {url}-valid"))?;
        until_listed(node, "192.0.2.1")?;
        node.cli("address-source change exits --refresh-hours 1")?;
        node.cli("key rotate --grace 0")?;
        shown += &node.quorate(&REFRESH)?;
        shown += &node.cli("audit list --json")?;
        ensure!(shown.contains("change_address_source") && !shown.contains("s3cret") && !node.has_logged("s3cret"));
        Ok(())
    });
}

#[test]
fn the_chapter_on_address_data_works_as_it_is_written() {
    with_cluster(1, |cluster| {
        let file = cluster.folder().join("asn.csv");
        fs::write(&file, "198.51.100.0,198.51.100.255,64500,Example\n")?;
        let stage = Stage::default().replace("/var/lib/GeoIP/asn-ipv4.csv", file.display().to_string());
        perform(cluster, "operate/address-data", &stage)?;
        for address in ["198.51.100.7", "192.0.2.15"] {
            ensure!(look_up(&cluster.nodes[0], address)?["lists"] == json!(["company_vpn"]));
        }
        Ok(())
    });
}
