//! What the command line says to an operator who sets up a cluster: nothing that is not so, and what to do next.

use std::fs;
use std::process::{Command, Output};

use anyhow::{Context, Result, ensure};
use cluster_tests::otp::{self, timestep};
use cluster_tests::{Expect, Node, process, users::PASSWORD, with_cluster};
use serde_json::json;

/// Where the requests of `quorate radius` come from.
const SOURCE: &str = "127.9.9.9";

#[test]
fn the_command_line_says_what_is_so_and_what_to_do_next() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.cli("application create vpn --factor password --factor code")?;
        node.api().add_user("alice")?;
        a_code_that_has_verified_a_token_is_used_up(node)?;
        a_phone_whose_clock_is_off_is_named_and_corrected(node)?;
        an_address_has_no_secret_to_show(node)?;
        users_who_cannot_log_in_are_listed_with_the_reason(node)?;
        the_audit_has_names_and_a_first_record(node)?;
        deleting_asks_at_a_terminal_and_names_what_is_in_the_way(node)
    });
}

fn a_code_that_has_verified_a_token_is_used_up(node: &Node) -> Result<()> {
    let client = ["client", "create", "door", "--network", SOURCE, "--application", "vpn"];
    let client = node.json(&[&client[..], &["--nas-identifier", "west", "--json"]].concat())?;
    let (secret, password) = (node.home.join("door.secret"), node.home.join("alice.password"));
    fs::write(&secret, client["secret"].as_str().context("no secret")?)?;
    fs::write(&password, PASSWORD)?;
    let (token, seed) = new_token(node, "alice")?;
    let code = otp::code(&seed, timestep());
    let verified = node.quorate(&["token", "verify", &token, &code])?;
    ensure!(verified.contains("use the next code to log in"), "{verified}");

    let (secret, password) = (secret.display().to_string(), password.display().to_string());
    let server = node.radius.to_string();
    let there = ["--server", &server, "--source", SOURCE, "--secret-file", &secret];
    let login = ["--nas-identifier", "west", "--user", "alice", "--code", &code];
    let test = [&["radius", "test", "--password-file", &password][..], &there, &login].concat();
    let refused = process::text(&node.try_quorate(&test)?);
    ensure!(refused.contains("use the next code"), "{refused}");
    // The client shares its address with none, but it answers only to its name.
    let status = node.quorate(&[&["radius", "status"][..], &there, &["--nas-identifier", "west"]].concat())?;
    ensure!(status.contains("yes"), "{status}");
    Ok(())
}

fn a_phone_whose_clock_is_off_is_named_and_corrected(node: &Node) -> Result<()> {
    node.quorate(&["user", "create", "bob", "--no-password"])?;
    let (token, seed) = new_token(node, "bob")?;
    let in_ten_minutes = timestep() + 20;
    let shown = |later: u64| otp::code(&seed, in_ten_minutes + later);
    let refused = process::text(&node.try_quorate(&["token", "verify", &token, &shown(0)])?);
    ensure!(refused.contains("the phone's clock is 10 minutes ahead"), "{refused}");
    let synced = node.quorate(&["token", "resync", &token, &shown(0), &shown(1)])?;
    ensure!(synced.contains("enabled"), "{synced}");
    Ok(())
}

fn an_address_has_no_secret_to_show(node: &Node) -> Result<()> {
    let created = node.cli("token create bob --kind email --address bob@example.org")?;

    ensure!(!created.contains("only this once"), "{created}");
    ensure!(created.contains("quorate token send t-"), "{created}");
    Ok(())
}

fn users_who_cannot_log_in_are_listed_with_the_reason(node: &Node) -> Result<()> {
    let without = || node.quorate(&["user", "list", "--without-token"]);
    ensure!(without()?.starts_with("Every user has"), "{}", without()?);
    let tokens = node.json(&["token", "list", "alice", "--json"])?;
    node.quorate(&["token", "lose", tokens[0]["id"].as_str().context("no token")?])?;
    ensure!(without()?.contains("alice"), "{}", without()?);
    let users = node.json(&["user", "list", "--json"])?;
    users[0].must_have(json!({"tokens": 1, "usable_tokens": 0}))?;
    let explained = node.quorate(&["policy", "explain", "--user", "alice", "--client", "door"])?;
    ensure!(explained.ends_with("always rejected: no_token\n"), "{explained}");
    Ok(())
}

fn the_audit_has_names_and_a_first_record(node: &Node) -> Result<()> {
    let lost = node.quorate(&["audit", "list", "--kind", "lose_token", "--user", "alice"])?;
    ensure!(lost.contains("  alice  authenticator  "), "{lost}");
    let changed = node.quorate(&["audit", "list", "--kind", "create_application"])?;
    ensure!(changed.contains("  vpn  "), "{changed}");
    let first = node.json(&["audit", "list", "--after", "0", "--last", "1", "--json"])?;
    ensure!(first[0]["kind"] == "cluster_founded", "{first}");
    first[1].must_have(json!({"seq": 1}))?;
    let next = node.json(&["audit", "list", "--after", "1", "--last", "1", "--json"])?;
    ensure!(next[0]["seq"] == 2, "{next}");
    Ok(())
}

fn deleting_asks_at_a_terminal_and_names_what_is_in_the_way(node: &Node) -> Result<()> {
    let refused = process::text(&node.try_quorate(&["application", "delete", "vpn"])?);
    ensure!(refused.contains("in use by client door"), "{refused}");
    let doubted = at_a_terminal(node, "client delete door", "no\n")?;
    ensure!(!doubted.status.success(), "{doubted:?}");
    process::text(&doubted).must_have(["client door will be deleted."])?;
    node.quorate(&["client", "show", "door"])?;
    for (command, typed) in [
        ("client delete door", "yes\n"),
        ("application delete vpn --yes", ""),
        ("user delete bob", "yes\n"),
    ] {
        let deleted = at_a_terminal(node, command, typed)?;
        ensure!(deleted.status.success(), "{command}: {}", process::text(&deleted));
    }
    node.quorate(&["user", "delete", "alice"])?;
    ensure!(node.json(&["user", "list", "--json"])? == json!([]), "users are left");
    Ok(())
}

/// A new token, which is not verified yet, and its seed.
fn new_token(node: &Node, user: &str) -> Result<(String, Vec<u8>)> {
    let created = node.json(&["token", "create", user, "--json"])?;
    let token = created["token"]["id"].as_str().context("no token")?;
    let seed = created["secret_base32"].as_str().and_then(otp::seed_from_base32);
    Ok((token.to_owned(), seed.context("no seed")?))
}

/// Runs `quorate COMMAND` at a terminal (by util-linux's `script`) at which this is typed.
pub fn at_a_terminal(node: &Node, command: &str, typed: &str) -> Result<Output> {
    let quorate = node.command(&[])?.get_program().to_string_lossy().into_owned();
    let mut script = Command::new("script");
    script.args(["--quiet", "--return", "--command", &format!("{quorate} {command}")]);
    script.arg("/dev/null").env("QUORATE_CONFIG", node.config_file());
    process::finish_with_input(script, Some(typed.as_bytes()))
}
