//! Accounting from radclient, and Disconnect-Requests to FreeRADIUS in the place of a VPN gateway.

use std::fs;
use std::net::{SocketAddr, UdpSocket};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{SECRET, audit_of};
use cluster_tests::process::{self, Background};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::{Cluster, Expect, limits, ports, wait, with_cluster};
use serde_json::{Value, json};

use crate::programs::guide::{Stage, perform};

const SESSIONS: &str = "/api/v1/radius-sessions";

fn report(server: SocketAddr, attributes: &str) -> Result<()> {
    ensure!(
        radclient::account(server, Habits::default(), attributes)?,
        "no answer to {attributes}"
    );
    Ok(())
}

fn request(status: &str, session: &str, user: &str) -> String {
    format!(
        "Acct-Status-Type = {status}\nAcct-Session-Id = \"{session}\"\nUser-Name = \"{user}\"\nNAS-Identifier = gate\n"
    )
}

fn list(cluster: &Cluster, query: &str) -> Result<Vec<Value>> {
    let page = cluster.api()?.get(&format!("{SESSIONS}?{query}"))?;
    page["items"].as_array().cloned().context("no items")
}

fn until_session(cluster: &Cluster, user: &str, expected: &Value) -> Result<()> {
    wait::until_ok("the result of a disconnect", limits::READY, || {
        let sessions = list(cluster, &format!("include_ended=true&contains={user}"))?;
        sessions.first().context("no session")?.must_have(expected.clone())
    })
}

/// Acknowledges Disconnect-Requests, except for the session `stuck`.
pub fn gateway(cluster: &Cluster, port: u16) -> Result<Background> {
    let folder = cluster.folder();
    let settings = format!(
        "libdir = /usr/lib/freeradius\nlogdir = {0}\nrun_dir = {0}\n\
         client node {{\n ipaddr = 127.0.0.0/8\n secret = \"{SECRET}\"\n require_message_authenticator = yes\n}}\n\
         modules {{\n always ok {{\n rcode = ok\n }}\n always reject {{\n rcode = reject\n }}\n}}\n\
         server default {{\n listen {{\n type = coa\n ipaddr = 127.0.0.1\n port = {port}\n }}\n\
         recv-coa {{\n if (&Acct-Session-Id == \"stuck\") {{\n update reply {{\n &Error-Cause := 504\n }}\n reject\n }}\n ok\n }}\n}}\n",
        folder.display()
    );
    fs::write(folder.join("radiusd.conf"), settings)?;
    let (log, mut command) = (folder.join("gateway.log"), Command::new("/usr/sbin/freeradius"));
    let process = Background::logging_to(&log, command.args(["-X", "-d"]).arg(folder))?;
    wait::until_ok("FreeRADIUS to be ready", limits::READY, || {
        fs::read_to_string(&log)?.must_have(["Ready to process"])
    })?;
    Ok(process)
}

#[test]
fn reported_sessions_are_listed_and_disconnected() {
    with_cluster(3, |cluster| {
        for name in ["alice", "bob", "carol"] {
            cluster.api()?.add_user(name)?;
        }
        own_port(cluster)?;
        reports(cluster)?;
        disconnects(cluster)
    });
}

#[test]
fn the_guide_works_and_many_reports_need_few_log_entries() {
    with_cluster(1, |cluster| {
        cluster.api()?.add_user("alice")?;
        perform(
            cluster,
            "connect/accounting",
            &Stage::default().replace(" vpn ", " gateway "),
        )?;
        let node = &cluster.nodes[0];
        let before = node.applied()?;
        // radclient slows down with the length of its input.
        for round in 0..20 {
            let starts = (0..500).map(|number| request("Start", &format!("{round}-{number}"), "guest"));
            report(node.radius, &Vec::from_iter(starts).join("\n"))?;
        }
        let entries = node.applied()? - before;
        println!("10,000 reports took {entries} log entries");
        ensure!(entries < 2_000);
        node.metrics()?
            .must_have(["quorate_radius_accounting_total{result=\"recorded\"} 10000"])
    });
}

fn own_port(cluster: &mut Cluster) -> Result<()> {
    let (address, node) = (ports::free(), &mut cluster.nodes[2]);
    let setting = format!("[radius]\naccounting_listen = \"{address}\"");
    node.write_config_with("[radius]", &setting)?;
    node.stop()?;
    node.start_and_wait()?;
    cluster.converged()?;
    report(address, "Acct-Status-Type = Failed")?;
    let mut status = Command::new("radclient");
    status.args([&address.to_string(), "status", SECRET]);
    let answer = process::finish_with_input(status, Some(b"Message-Authenticator = 0x00"))?;
    process::text(&answer).must_have(["Received Accounting-Response"])?;
    let brief = Habits {
        timeout_s: 1,
        ..Habits::default()
    };
    let login = radclient::send(
        address,
        brief,
        "User-Name = alice\nUser-Password = x\nMessage-Authenticator = 0x00",
    )?;
    ensure!(login.is_none(), "the accounting port answered a login");
    let wrong = Habits {
        secret: "another secret",
        ..brief
    };
    ensure!(!radclient::account(
        address,
        wrong,
        &request("Start", "forged", "alice")
    )?);
    Ok(())
}

fn reports(cluster: &Cluster) -> Result<()> {
    let servers = cluster.servers();
    let many = Vec::from_iter((0..150).map(|number| request("Start", &number.to_string(), "guest")));
    report(servers[0], &many.join("\n"))?;
    cluster.converged()?;
    let first = cluster.api()?.get(SESSIONS)?;
    let rest = list(
        cluster,
        &format!("after={}", first["next"].as_str().context("no next page")?),
    )?;
    ensure!(rest.len() == 50, "{} sessions on the second page", rest.len());
    report(servers[1], "Acct-Status-Type = Accounting-On")?;

    let counters =
        "Acct-Session-Time = 60\nAcct-Input-Octets = 5\nAcct-Input-Gigawords = 1\nFramed-IP-Address = 10.8.0.2";
    report(servers[0], &(request("Interim-Update", "a", "Alice,492039") + counters))?;
    report(servers[1], &request("Start", "a", "Alice,492039"))?;
    report(servers[2], &request("Stop", "over", "dave"))?;
    report(servers[0], &request("Start", "over", "dave"))?;
    cluster.converged()?;
    let active = list(cluster, "")?;
    ensure!(active.len() == 1 && list(cluster, "user=bob")?.is_empty(), "{active:?}");
    active[0].must_have(json!({"user_name": "Alice", "input_bytes": (1_u64 << 32) + 5, "can_disconnect": false}))?;
    cluster.nodes[1]
        .cli("radius-session list --user alice --client gateway")?
        .must_have(["10.8.0.2", "active"])?;
    let refused = cluster.nodes[0].try_quorate(&[
        "radius-session",
        "disconnect",
        active[0]["id"].as_str().context("no ID")?,
    ])?;
    process::words(&refused).must_have(["disconnect port"])
}

fn disconnects(cluster: &mut Cluster) -> Result<()> {
    let (address, leader) = (ports::free(), cluster.leader()?);
    let silent = UdpSocket::bind(address)?;
    silent.set_read_timeout(Some(limits::READY))?;
    report(
        cluster.nodes[0].radius,
        &[request("Start", "b", "bob"), request("Start", "stuck", "carol")].join("\n"),
    )?;
    cluster.nodes[0].cli(&format!("client change gateway --disconnect-port {}", address.port()))?;

    // The leader dies while it waits for the gateway.
    cluster.nodes[0].cli("user disable alice")?;
    silent.recv(&mut [0; 4_096])?;
    cluster.nodes[leader].kill()?;
    drop(silent);
    let _gateway = gateway(cluster, address.port())?;
    until_session(cluster, "alice", &json!({"status": "disconnected"}))?;

    let node = &cluster.nodes[cluster.follower()?];
    node.cli("user delete bob --yes")?;
    until_session(cluster, "bob", &json!({"status": "disconnected"}))?;
    node.quorate(&[
        "radius-session",
        "disconnect",
        list(cluster, "user=carol")?[0]["id"].as_str().context("no ID")?,
    ])?;
    until_session(
        cluster,
        "carol",
        &json!({"status": "disconnect_rejected", "error_cause": 504}),
    )?;
    ensure!(
        audit_of(&node.api(), "kind=disconnect_session")?.len() == 1,
        "the disconnect is not in the audit log"
    );

    wait::until_ok("the results in the audit log", limits::READY, || {
        let done = audit_of(&node.api(), "kind=disconnect_done")?;
        ensure!(done.len() == 2, "{done:?}");
        let failed = audit_of(&node.api(), "kind=disconnect_failed&user=carol")?;
        failed
            .first()
            .context("no failure")?
            .must_have(json!({"actor_name": "gateway"}))
    })?;

    let received = fs::read_to_string(cluster.folder().join("gateway.log"))?;
    ensure!(!cluster.has_logged(",492039"));
    received.must_have([
        "User-Name = \"Alice,492039\"",
        "Framed-IP-Address = 10.8.0.2",
        "User-Name = \"bob\"",
        "NAS-Identifier = \"gate\"",
        "Event-Timestamp",
    ])
}
