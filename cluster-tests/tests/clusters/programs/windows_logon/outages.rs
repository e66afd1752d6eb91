//! What counts as offline and what does not. The numbered scenarios complete the list in `failures.rs`.

use std::net::TcpListener;

use anyhow::{Result, ensure};
use cluster_tests::Cluster;
use quorate_gateways::{Certificates, http_server};
use quorate_logon::{Field, Logon, Text};
use serde_json::Value;

use super::{Machine, methods::number_on};
use crate::programs::phones::Phone;

#[test]
fn only_a_cluster_that_is_unreachable_or_has_no_quorum_counts_as_offline() {
    super::scenarios![
        f11_offline_logon_needs_no_domain_controller,
        f12_silent_nodes_share_one_deadline,
        f13_no_network_fails_closed_by_default,
        f13_a_bad_certificate_is_not_offline,
        f13_a_rejection_is_not_offline,
        a_revoked_machine_stays_revoked_offline,
        nodes_die_one_by_one,
    ];
}

fn f11_offline_logon_needs_no_domain_controller(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    pc.windows.state().no_controller = true;
    let tile = pc.start_as(&format!("{}@corp.example", pc.user));
    tile.code(&pc.offline_code(&seed)).logs_on(&pc.user).map(drop)
}

/// A silent node holds its connection until the deadline, so the next one is reached only if it is asked in parallel.
fn f12_silent_nodes_share_one_deadline(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let seed = pc.go_offline()?;
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let silent = format!("https://{}", listener.local_addr()?);
    pc.windows
        .set("Nodes", &format!("{silent},https://{}", cluster.nodes[0].https));
    pc.log_on()?;
    pc.windows.set("Nodes", &[silent.as_str(); 3].join(","));
    pc.start().code(&pc.offline_code(&seed)).logs_on(&pc.user).map(drop)
}

fn f13_no_network_fails_closed_by_default(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.disconnect();
    pc.start().refuses(Text::Unreachable)?;
    pc.windows.set("FailOpen", "1");
    pc.start().logs_on(&pc.user)?;
    ensure!(pc.audit(cluster, "unprotected_logon_reported")?.len() == 1);
    pc.go_offline()?;
    pc.start().asks_for(&[Field::Code]).map(drop)
}

fn f13_a_bad_certificate_is_not_offline(_: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    pc.windows.set("FailOpen", "1");
    let certificates = Certificates::new();
    let other = http_server(&[], Some(&certificates));
    pc.windows
        .set("Nodes", &format!("https://127.0.0.1:{}", other.port("tls")));
    pc.start().refuses(Text::Untrusted)?;
    pc.start_as("boss").refuses(Text::Untrusted)?;
    ensure!(other.recorded().is_empty());
    Ok(())
}

fn f13_a_rejection_is_not_offline(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    pc.windows.set("FailOpen", "1");
    cluster
        .api()?
        .post(&format!("/api/v1/users/{}/disable", pc.user), &Value::Null)?;
    pc.connect();
    pc.start().refuses(Text::Rejected)?;
    pc.disconnect();
    pc.start().refuses(Text::OfflineBlocked).map(drop)
}

fn a_revoked_machine_stays_revoked_offline(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.go_offline()?;
    pc.connect();
    let open = pc.start();
    cluster.api()?.post(&format!("{}/revoke", pc.path()?), &Value::Null)?;
    open.code(&pc.code()).refuses(Text::Revoked)?;
    pc.disconnect();
    pc.start().refuses(Text::Revoked)?;
    pc.connect();
    pc.agent().enrol(&pc.machine_token)?;
    pc.go_offline().map(drop)
}

/// This scenario must be the last, because it leaves no node running.
fn nodes_die_one_by_one(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let (seed, phone) = (pc.go_offline()?, Phone::of(cluster, "bob", 0)?);
    pc.connect();
    let (typing, waiting) = (pc.start(), pc.start_as("bob"));
    cluster.nodes[0].kill()?;
    cluster.leader()?;
    phone.ask(cluster, 1, &["approve", &number_on(&waiting)])?;
    waiting.then(Logon::poll).logs_on("bob")?;
    typing.code(&pc.code()).logs_on(&pc.user)?;

    let interrupted = pc.start();
    cluster.nodes[1].kill()?;
    pc.windows.set("FailOpen", "1");
    pc.start_as("bob").refuses(Text::Unavailable)?;
    pc.start().code(&pc.offline_code(&seed)).logs_on(&pc.user)?;
    cluster.nodes[2].kill()?;
    let tile = interrupted
        .code(&pc.code())
        .refuses(Text::Unreachable)?
        .click(Text::Retry)?;
    tile.code(&pc.offline_code(&seed)).logs_on(&pc.user).map(drop)
}
