//! What `quorate doctor` says about policies, keys and configuration files.

use std::fs::{self};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{Cluster, Node, limits, process, wait};
use serde_json::Value;

#[test]
fn unprotected_admins_are_named_until_the_policy_decides() -> Result<()> {
    let cluster = Cluster::on_loopback(1)?;
    let node = &cluster.nodes[0];
    let created = node.try_quorate(&["user", "create", "ann", "--no-password", "--role", "admin"])?;
    ensure!(String::from_utf8(created.stderr)?.contains("--protect-admins"));
    names(node, "admins", "other admins' passwords", "--protect-admins")?;
    node.cli("policy set --protect-admins=false")?;
    ensure!(!process::text(&node.try_quorate(&["doctor"])?).contains("--protect-admins"));
    Ok(())
}

#[test]
fn a_label_that_no_client_has_is_named() -> Result<()> {
    let cluster = Cluster::on_loopback(1)?;
    let node = &cluster.nodes[0];
    let created = node.try_quorate(&["rule", "create", "closed", "--client-label", "swiches", "--refuse"])?;
    ensure!(String::from_utf8(created.stderr)?.contains("which no client has"));
    names(node, "labels", "swiches", "quorate rule set")?;
    node.cli("application create net --factor password --factor code")?;
    node.cli("client create sw1 --application net --network 192.0.2.1 --label swiches")?;
    ensure!(!process::text(&node.try_quorate(&["doctor"])?).contains("which no client has"));
    Ok(())
}

#[test]
fn a_key_file_that_is_left_behind_after_sealing_is_found() -> Result<()> {
    let cluster = Cluster::empty(cluster_tests::cluster::Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    node.quorate(&["init"])?;
    let (key, passphrase) = (node.key_file(), node.home.join("passphrase"));
    let warning = format!("{} holds an unencrypted key", key.display());
    let warns = || anyhow::Ok(process::text(&node.try_quorate(&["doctor", "--json"])?).contains(&warning));
    ensure!(!warns()?, "the configured key file is no mistake");

    fs::write(&passphrase, "seven seals on a scroll")?;
    let sealed = format!("passphrase_file = {passphrase:?}");
    node.write_config_with(&format!("file = {key:?}"), &sealed)?;
    node.quorate(&["key", "import", &key.to_string_lossy()])?;
    names(&node, "application key", &warning, "shred -u")?;
    fs::remove_file(&key)?;
    ensure!(!warns()?);
    Ok(())
}

#[test]
fn doctor_says_which_node_it_examined_if_other_commands_use_another() -> Result<()> {
    let cluster = Cluster::empty(cluster_tests::cluster::Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    let said = |socket: &str| {
        let mut command = node.command(&["doctor", "--json"])?;
        command.env("QUORATE_SOCKET", socket);
        anyhow::Ok(process::text(&process::finish(command)?))
    };
    let other = node.home.join("other.sock").display().to_string();
    let warned = said(&other)?;
    let own = warned
        .split_once("examined the node at ")
        .and_then(|(_, rest)| rest.split_once(&format!(", but QUORATE_SOCKET is {other}")));
    let (own, _) = own.with_context(|| warned.clone())?;
    ensure!(!said(own)?.contains("QUORATE_SOCKET"));
    Ok(())
}

/// Waits for a finding with these words. Its remedy must be empty for `""`, and may be any for `"*"`.
pub fn names(node: &Node, check: &str, found: &str, remedy: &str) -> Result<()> {
    wait::for_command(&format!("{check}: {found}"), limits::READY, || {
        let findings: Vec<Value> = serde_json::from_slice(&node.try_quorate(&["doctor", "--json"])?.stdout)?;
        let advises = |advice: &Value| match remedy {
            "" => advice == "",
            _ => remedy == "*" || advice.to_string().contains(remedy),
        };
        let fits =
            |it: &Value| it["check"] == check && it["found"].to_string().contains(found) && advises(&it["advice"]);
        ensure!(findings.iter().any(fits), "{findings:?}");
        Ok(())
    })
}

#[test]
fn idle_connections_make_room_for_health_checks_and_the_listener_is_named() -> Result<()> {
    let cluster = Cluster::on_loopback(1)?;
    let (node, token) = (&cluster.nodes[0], serde_json::json!({"name": "idle", "role": "admin"}));
    let token = node.api().post("/api/v1/api-tokens", &token)?;
    let request = Request::get("/api/v1/policy").bearer(token["bearer"].as_str().context("no bearer")?);
    let mut idle = Vec::new();
    for number in 0..600_u16 {
        let [high, low] = number.to_be_bytes();
        let mut connection = Client::of(node).with_source([127, 1, high, low].into()).connect()?;
        ensure!(connection.exchange(&request)?.status == 200, "connection {number}");
        idle.push(connection);
    }
    Client::of(node).get("/readyz")?.text()?;
    node.metrics()?;
    names(node, "listeners", "listener is full", "more nodes")
}
