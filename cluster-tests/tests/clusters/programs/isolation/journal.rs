//! What root sees of the journal at the site, and the commands that could lose it.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{Sources, audit_of};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Cluster, Expect, Node, process};
use serde_json::{Value, json};

use super::branch::{Branch, LEVEL_2};
use super::{OTHER, SITE, next_code};
use crate::product::backup::new_machine;

const MAY_HOLD_JOURNAL: &str = "n1 may hold a journal";
const NAMES_THE_SITE: &str = "AFTER ITS LAST QUORUM n1 up to 8";
const COPY: &str = "journal-copy";
const EXPORT: &str = "quorate isolation export";

/// Without `--yes`, a script gets the warnings, and nothing is removed.
fn warnings_of_removal(cluster: &Cluster) -> Result<String> {
    let output = cluster.nodes[OTHER].try_quorate(&["remove", "n1"])?;
    ensure!(!output.status.success());
    Ok(process::words(&output))
}

pub fn a_healthy_node_has_none(cluster: &Cluster) -> Result<()> {
    let said = warnings_of_removal(cluster)?;
    ensure!(!said.contains(MAY_HOLD_JOURNAL), "{said}");
    said.must_have(["this leaves 2 voters"])
}

pub fn root_sees_a_lockout_and_unlocks(site: &Node, branch: &mut Branch) -> Result<()> {
    let user = branch.user("ulla");
    for attempt in 0..5 {
        let typed = format!("{PASSWORD}{}", user.wrong_code(attempt));
        branch.rejects(LEVEL_2, "ulla", &typed, "wrong_code")?;
    }
    all_say(
        site,
        &[
            ("user show ulla", &["second factor locked for", "this node is isolated"]),
            ("status", &["locked gustav, ulla", "rejected in isolation: wrong_code"]),
            ("isolation status", &["locked gustav, ulla"]),
            ("isolation report", &["returned not yet", "isolation_user_barred"]),
            (
                "audit list --user ulla --last 3",
                &["In the journal", "wrong_code", "--journal --before"],
            ),
            (
                "audit list --user ulla --result rejected --json",
                &["[]", "add --journal"],
            ),
            ("audit list --user ulla --journal --json", &["wrong_code"]),
        ],
    )?;

    site.cli("user unlock ulla")?;
    branch.accepts(LEVEL_2, "ulla", &format!("{PASSWORD}{}", next_code(&user)))?;
    let report = site.cli_json("isolation report")?;
    ensure!(verdicts(&report["journal"])? == branch.verdicts, "{report}");
    report.must_have(json!({"name": "n1", "locked": ["gustav"]}))
}

/// Runs the commands at the same time, because each first looks for a quorum.
fn all_say(site: &Node, expected: &[(&str, &[&str])]) -> Result<()> {
    let start = |(line, _): &(&str, _)| site.command(&Vec::from_iter(line.split(' ')));
    let commands = expected.iter().map(start).collect::<Result<Vec<_>>>()?;
    std::thread::scope(|scope| {
        let running = Vec::from_iter(commands.into_iter().map(|it| scope.spawn(|| process::finish(it))));
        for (thread, (_, parts)) in running.into_iter().zip(expected) {
            let said = process::words(&thread.join().ok().context("a thread has panicked")??);
            parts.iter().try_for_each(|part| said.must_have([*part]))?;
        }
        Ok(())
    })
}

pub fn no_command_loses_it_silently(cluster: &mut Cluster, branch: &Branch) -> Result<()> {
    warnings_of_removal(cluster)?.must_have([MAY_HOLD_JOURNAL, EXPORT])?;

    let file = cluster.folder().join("quorate.backup");
    let file = file.to_str().context("not UTF-8")?;
    cluster.nodes[OTHER].quorate(&["backup", "create", file])?;
    let elsewhere = Cluster::empty(Sources::LOOPBACK)?;
    let mut fresh = new_machine(&elsewhere, &cluster.nodes[OTHER], None)?;
    fresh.exits_with(0, &["restore", file], NAMES_THE_SITE)?;

    let copy = cluster.folder().join(COPY);
    let site = &mut cluster.nodes[SITE];
    site.exits_with(3, &["isolation", "export"], "this node is running")?;
    site.kill()?;
    let exported = site.cli_json("isolation export")?;
    ensure!(verdicts(&exported)? == branch.verdicts, "{exported}");
    site.exits_with(0, &["isolation", "export"], "router")?;
    process::copy_folder(&site.data_dir().join("journal"), &copy)?;
    site.start()?;

    // The restored node stands in for a survivor whose cluster has not recorded this journal.
    process::copy_folder(&copy, &fresh.data_dir().join("journal"))?;
    fresh.exits_with(0, &["recover", "--reverted"], "This node has a journal")?;
    fresh.start_and_wait()?;
    fresh.api().until_returned()?;
    let recorded = Value::from(audit_of(&fresh.api(), "isolated=true")?);
    ensure!(verdicts(&recorded)? == branch.verdicts, "{recorded}");
    fresh.kill()?;
    site.api().until_isolated().map(drop)
}

/// With the copy of its journal, the site is as if it had been removed before its return.
pub fn a_removed_node_and_a_survivor_warn_of_it(cluster: &mut Cluster) -> Result<()> {
    let copy = cluster.folder().join(COPY);
    let site = &mut cluster.nodes[SITE];
    site.kill()?;
    std::fs::remove_dir_all(site.data_dir().join("journal"))?;
    process::copy_folder(&copy, &site.data_dir().join("journal"))?;
    cluster.leader()?;
    cluster.nodes[OTHER].exits_with(0, &["remove", "n1", "--yes"], MAY_HOLD_JOURNAL)?;
    cluster.nodes[SITE].exits_with(3, &["run"], EXPORT)?;
    cluster.nodes[1..].iter_mut().try_for_each(Node::kill)?;
    cluster.nodes[OTHER].exits_with(0, &["recover", "--dry-run"], NAMES_THE_SITE)
}

fn verdicts(records: &Value) -> Result<Vec<Value>> {
    let is_login = |it: &&Value| it["kind"].as_str().is_some_and(|kind| kind.starts_with("login_"));
    let logins = records.as_array().context("no records")?.iter().filter(is_login);
    Ok(logins.map(|it| json!([it["user"], it["reason"]])).collect())
}
