//! One log entry crashes every node, and the cluster is recovered without it.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::user_names;
use cluster_tests::{Expect, Node, otp, process, users, with_cluster};

use crate::product::backup::{create_users, path, refuse, use_codes, verify_the_device};
use crate::root::repairs::{invite_and_join, serves};
use crate::support::runbook::Runbook;

/// The worst case: the bug comes with an upgrade, so the entries after the bad one were acknowledged.
#[test]
fn the_runbook_recovers_from_an_entry_that_panics() {
    with_cluster(3, |cluster| {
        let (mut alice, written) = create_users(cluster)?;
        let leaver = users::import(&cluster.api()?, "leaver", 1)?.remove(0).name;
        let kept = user_names(&cluster.api()?)?;
        delete_a_join_token(&cluster.nodes[0])?;
        let used = use_codes(cluster, &mut alice, &written)?;
        delete_a_join_token(&cluster.nodes[0])?;
        cluster.nodes[0].quorate(&["user", "disable", &leaver])?;
        users::import(&cluster.api()?, "latecomer", 1)?;
        cluster.converged()?;

        let program = planted_panic()?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        for node in &mut cluster.nodes {
            node.program = Some(program.clone());
            node.start()?;
        }
        let named: Vec<u64> = cluster.nodes.iter_mut().map(crashes_at).collect::<Result<_>>()?;
        let entry = named[0];
        ensure!(named == [entry; 3], "{named:?}");

        let node = &mut cluster.nodes[0];
        node.exits_with(3, &["recover", "--dry-run"], &format!("--stop-before {entry}"))?;
        let mut book = Runbook::open("all-crash")?;
        book.fill_in("4711", entry.to_string());
        book.fill_in("mfa-2,mfa-3", "n2,n3");
        for command in ["quorate backup", "quorate audit", "quorate recover"] {
            book.fill_in(command, command.replace("quorate", &format!("'{}'", program.display())));
        }
        let lost = format!("What is lost: log entries {entry} to");
        book.step(node)?
            .must_have([&*lost, "DeleteJoinToken", "ConsumeCode", "DisableUser"])?;
        book.step(node)?
            .must_have([&*format!("up to entry {}", entry - 1), "none deleted"])?;
        book.step(node)?.must_have([&*lost, "1 disabled again", "latecomer"])?;

        invite_and_join(&mut book, cluster, 0, 1)?;
        refuse(cluster, &used)?;
        verify_the_device(cluster, &used)?;
        let api = cluster.nodes[1].api();
        ensure!(user_names(&api)? == kept, "the users differ");
        ensure!(api.get(&format!("/api/v1/users/{leaver}"))?["enabled"] == false);
        serves(cluster, 1, "recovered")?;
        cluster.nodes[0].quorate(&["audit", "verify"])?;
        book.finish()
    });
}

/// The entry that is left out has moved a token's clock far beyond the timesteps that every recovery uses up.
#[test]
fn a_code_from_a_lost_entry_stays_used_on_a_single_node() {
    with_cluster(1, |cluster| {
        let alice = users::import(&cluster.api()?, "alice", 1)?.remove(0);
        let tokens = cluster.api()?.get(&format!("/api/v1/users/{}/tokens", alice.name))?;
        let token = tokens["items"][0]["id"].as_str().context("no ID")?;
        let ahead = otp::timestep() + 20;
        let codes = [0, 1, 2].map(|step| otp::code(&alice.seed, ahead + step));
        let entry = (cluster.nodes[0].applied()? + 1).to_string();
        cluster.nodes[0].quorate(&["token", "resync", token, &codes[0], &codes[1]])?;
        ensure!(cluster.passcode_login(0, &alice.name, &codes[2])?.is_accept());

        let node = &mut cluster.nodes[0];
        node.kill()?;
        node.exits_with(3, &["recover", "--stop-before", "99999"], "has no entry 99999")?;
        let report = node.json(&["recover", "--stop-before", &entry, "--json"])?;
        ensure!(report["lost_entries"]["commands"]["ResyncToken"] == 1, "{report}");
        node.start_and_wait()?;
        node.exits_with(3, &["token", "resync", token, &codes[1], &codes[2]], "used")
    });
}

/// The first entry that is left out is never evaluated, so only an export tells whom it has disabled.
#[test]
fn an_audit_export_of_all_lost_entries_disables_again_what_the_first_one_disabled() {
    with_cluster(1, |cluster| {
        let leavers = users::import(&cluster.api()?, "leaver", 2)?;
        let (early, complete) = (cluster.folder().join("early"), cluster.folder().join("complete"));
        let node = &mut cluster.nodes[0];
        let entry = (node.applied()? + 1).to_string();
        node.quorate(&["user", "disable", &leavers[0].name])?;
        node.quorate(&["audit", "export", path(&early)?])?;
        node.quorate(&["user", "disable", &leavers[1].name])?;
        node.stop()?;
        node.quorate(&["audit", "export", path(&complete)?])?;

        let too_early = ["recover", "--stop-before", &entry, "--audit", path(&early)?];
        node.exits_with(3, &too_early, "the export ends before")?;
        node.quorate(&["recover", "--stop-before", &entry, "--audit", path(&complete)?])?
            .must_have(["DisableUser", "2 disabled again"])?;
        node.start_and_wait()?;
        for leaver in &leavers {
            ensure!(node.api().get(&format!("/api/v1/users/{}", leaver.name))?["enabled"] == false);
        }
        Ok(())
    });
}

/// The program from `node/examples`, which panics at [`delete_a_join_token`].
fn planted_panic() -> Result<PathBuf> {
    process::built("examples/planted_panic").context("run `cargo build --example planted_panic` first")
}

fn delete_a_join_token(node: &Node) -> Result<()> {
    let made = node.cli_json("join-token create")?;
    let id = made["join_token"]["id"].as_str().context("no ID")?;
    node.quorate(&["join-token", "delete", id]).map(drop)
}

/// Waits for the crash, and returns the entry that its message names.
fn crashes_at(node: &mut Node) -> Result<u64> {
    node.wait_for_log("a planted bug")?;
    ensure!(!node.exit_status()?.success());
    let log = fs::read_to_string(node.log_file())?;
    let (_, rest) = log.split_once("cannot apply log entry ").context("no entry is named")?;
    Ok(rest.split(';').next().unwrap_or_default().parse()?)
}
