//! Months in the life of a cluster whose nodes are switched off now and then: a full node, one that is unsealed by
//! hand, and a witness. The runbook on certificates is followed on the way.

use std::{fs, net::Ipv4Addr, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Environment, Expect, Node, cluster::audit_of, faketime::Clocks, limits, ports, process, wait,
    with_cluster_on,
};
use serde_json::json;

use crate::programs::certificates::{file, is_refused, is_renewed};
use crate::support::runbook::Runbook;

const FULL: usize = 0;
const SEALED: usize = 1;
const WITNESS: usize = 2;

#[test]
fn certificates_renew_themselves_and_every_node_has_a_way_back() {
    let ground = Environment::with_clocks(Clocks::Realtime);
    with_cluster_on(ground, 1, |cluster| {
        add_nodes_without_a_key(cluster)?;
        set_day(&cluster.nodes, 2)?;
        cluster.nodes.iter().try_for_each(|node| is_renewed(node, 2))?;
        all_were_off(cluster).context("after all were off")?;
        a_node_misses_a_rotation_and_moves(cluster).context("after a rotation")
    });
}

fn add_nodes_without_a_key(cluster: &mut Cluster) -> Result<()> {
    let host = cluster.nodes[FULL].cluster.to_string();
    for kind in [&[][..], &["--witness"]] {
        let made = cluster.nodes[FULL].json(&[&["join-token", "create", "--json"], kind].concat())?;
        let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        if kind.is_empty() {
            configure_sealed(&node)?;
        }
        let join = ["join", &host, "--token", made["token"].as_str().context("no token")?];
        with_passphrase(&node, &[&join, kind].concat())?;
        node.start()?;
        cluster.nodes.push(node);
    }
    wait::until_true("three voters", limits::VOTER, || {
        Ok(cluster.nodes[FULL].metric("quorate_raft_voters")? == 3.0)
    })?;
    cluster.nodes.iter().try_for_each(has_quorum)
}

fn all_were_off(cluster: &mut Cluster) -> Result<()> {
    cluster.nodes.iter_mut().try_for_each(Node::kill)?;
    // The witness believes that its certificate is good, so it is up to the other side to refuse it.
    set_day(&cluster.nodes[..WITNESS], 90)?;
    cluster.nodes.iter_mut().try_for_each(Node::start)?;
    is_renewed(&cluster.nodes[FULL], 90)?;
    cluster.nodes[FULL].wait_for_log("certificate had expired; it was renewed")?;
    cluster.nodes[FULL].wait_for_log("invalid peer certificate: Expired")?;
    cluster.nodes[SEALED].wait_for_log("this node's certificate has expired, and")?;
    let status = wait::until_ok("the API", limits::READY, || cluster.nodes[FULL].status())?;
    status.must_have(json!({"quorum": false}))?;
    set_day(&cluster.nodes, 90)?;

    carry_certificate(cluster, WITNESS)?;
    cluster.nodes[FULL].wait_for_log("issued a node certificate without a quorum")?;
    with_passphrase(&cluster.nodes[SEALED], &["unseal"])?;
    is_renewed(&cluster.nodes[SEALED], 90)?;
    cluster.nodes.iter().try_for_each(has_quorum)
}

fn a_node_misses_a_rotation_and_moves(cluster: &mut Cluster) -> Result<()> {
    cluster.nodes[SEALED].stop()?;
    let full = &cluster.nodes[FULL];
    has_quorum(full)?;
    full.quorate(&["authority", "rotate"])?;
    is_refused(full, &["authority", "finish"], "n2 does not answer")?;
    full.quorate(&["authority", "finish", "--force"])?;
    cluster.nodes[SEALED].start()?;
    cluster.nodes[SEALED].wait_for_log("UnknownIssuer")?;
    cluster.nodes[SEALED].stop()?;
    bad_input_changes_nothing(cluster)?;

    let mut book = carry_certificate(cluster, SEALED)?;
    ensure!(audit_of(&cluster.api()?, "kind=node_certified")?.len() == 1);

    let (node, ip) = (&mut cluster.nodes[SEALED], Ipv4Addr::new(127, 0, 0, 9).into());
    let before = fs::read(file(node, "node.der"))?;
    (node.cluster, node.https) = (ports::free_for(ip), ports::free_for(ip));
    configure_sealed(node)?;
    book.step(node)?;
    has_quorum(node)?;
    // An address in a certificate (RFC 5280, section 4.2.1.6).
    let has_address = |certificate: &[u8]| certificate.windows(6).any(|name| name == [0x87, 4, 127, 0, 0, 9]);
    ensure!(!has_address(&before));
    wait::until("the new address in the certificate", limits::READY, || {
        fs::read(file(node, "node.der")).ok().filter(|now| has_address(now))
    })?;
    book.step(&mut cluster.nodes[FULL])?;
    book.finish()
}

fn bad_input_changes_nothing(cluster: &Cluster) -> Result<()> {
    let [full, stopped, witness] = &cluster.nodes[..] else {
        unreachable!()
    };
    let before = fs::read(file(stopped, "node.der"))?;
    let stranger = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    stranger.quorate(&["init"])?;
    let of_witness = fs::read_to_string(witness.home.join("node.pem"))?;
    let input = cluster.folder().join("input").display().to_string();
    let of_stranger = stranger.quorate(&["certificate", "request"])?;
    let cut_off = &of_witness[..of_witness.len() - 80];
    for (node, verb, content, words) in [
        (full, "issue", &of_stranger[..], "not from a member"),
        (full, "issue", "hello", "not the output of"),
        (stopped, "install", &of_witness[..], "for another node"),
        (stopped, "install", cut_off, "not the complete output"),
        (witness, "install", &of_witness[..], "is in use"),
    ] {
        fs::write(&input, content)?;
        is_refused(node, &["certificate", verb, &input], words)?;
    }
    ensure!(fs::read(file(stopped, "node.der"))? == before);
    Ok(())
}

/// The first part of the runbook.
fn carry_certificate(cluster: &mut Cluster, to: usize) -> Result<Runbook> {
    let (here, there) = (cluster.nodes[to].home.clone(), cluster.nodes[FULL].home.clone());
    let mut book = Runbook::open("certificates")?;
    book.step(&mut cluster.nodes[to])?;
    fs::copy(here.join("node.csr"), there.join("node.csr"))?;
    let shown = book.step(&mut cluster.nodes[FULL])?;
    fs::copy(there.join("node.pem"), here.join("node.pem"))?;
    let installed = book.step(&mut cluster.nodes[to])?;
    let is_shown = |word: &str| word.len() == 64 && shown.contains(word);
    ensure!(installed.split_whitespace().any(is_shown), "{installed}\n{shown}");
    book.step(&mut cluster.nodes[to])?;
    has_quorum(&cluster.nodes[to])?;
    Ok(book)
}

fn configure_sealed(node: &Node) -> Result<()> {
    let key_file = format!("file = \"{}/application.key\"", node.home.display());
    node.write_config_with(&key_file, "unseal = true")
}

fn with_passphrase(node: &Node, arguments: &[&str]) -> Result<()> {
    let typed = b"correct horse battery staple\n";
    let output = process::finish_with_input(node.command(arguments)?, Some(typed))?;
    ensure!(output.status.success(), "{}", process::text(&output));
    Ok(())
}

fn set_day(nodes: &[Node], day: u64) -> Result<()> {
    let mut clocks = nodes.iter().filter_map(|node| node.clock.as_ref());
    clocks.try_for_each(|clock| clock.ahead(Duration::from_secs(day * 86_400)))
}

fn has_quorum(node: &Node) -> Result<()> {
    wait::until(&format!("{} to reach a quorum", node.name), limits::VOTER, || {
        node.status().ok().filter(|status| status["quorum"] == true).map(drop)
    })
}
