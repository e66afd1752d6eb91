//! Scheduled backups: they are created, readable, counted and reported, and a failure raises an alert.

use std::fs;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Environment, Node, cluster::audit_of, limits, wait, with_cluster, with_cluster_on};
use rustix::fs::{Mode, OFlags, open};
use tempfile::TempDir;

use super::doctor::names;

#[test]
fn a_node_takes_scheduled_backups_and_reports_failures() {
    let folder = TempDir::new().expect("a folder");
    let directory = folder.path().join("backups");
    fs::create_dir(&directory).expect("a folder for backups");
    let sections = format!(
        "\n[backup]\ndirectory = \"{}\"\n\n[[alert]]\nrule = \"backup_failed\"\n\n[[alert]]\nrule = \"backup_old\"\n",
        directory.display()
    );
    with_cluster_on(Environment::with_sections(sections), 1, |cluster| {
        wait::until_ok("a backup", limits::READY, || {
            let taken = cluster.nodes[0].metric("quorate_backup_last_success_timestamp_seconds")?;
            ensure!(taken > 0.0, "none yet");
            Ok(())
        })?;
        let node = &cluster.nodes[0];
        let files: Vec<_> = fs::read_dir(&directory)?.collect::<Result<_, _>>()?;
        ensure!(files.len() == 1, "{files:?}");
        let file = files[0].path();
        let size = node.metric("quorate_backup_size_bytes")?;
        ensure!(size == fs::metadata(&file)?.len() as f64, "{size}");
        node.quorate(&["backup", "verify", file.to_str().context("the path is not UTF-8")?])?;
        let status = node.quorate(&["status"])?;
        ensure!(status.contains("backups") && status.contains("last on"), "{status}");
        let records = audit_of(&node.api(), "kind=backup_taken")?;
        ensure!(records.len() == 1, "{records:?}");

        // After a restart, an existing backup counts. Without it, a new one is due, but there is no place for it.
        fs::remove_dir_all(&directory)?;
        fs::write(&directory, "in the way")?;
        cluster.nodes[0].stop()?;
        cluster.restart(0)?;
        let node = &cluster.nodes[0];
        node.wait_for_log("the backup failed: cannot create")?;
        let is_counted = || Ok(node.metric("quorate_backup_failures_total")? > 0.0);
        wait::until_true("the failure to be counted", limits::READY, is_counted)?;
        let status = cluster.nodes[0].quorate(&["status"])?;
        ensure!(
            status.contains("FAILED") && status.contains("the job backups"),
            "{status}"
        );
        names(node, "jobs", "cannot create", "remove the cause")?;
        names(node, "alerts", "reach no one", "alert-receiver")?;
        ensure!(node.metric("quorate_job_failing{name=\"backups\"}")? == 1.0);
        Ok(())
    });
}

/// Opening a named pipe blocks as a hung network share does.
#[test]
fn a_place_that_hangs_holds_up_neither_another_place_nor_a_stop() {
    with_cluster(1, |cluster| {
        let node = &mut cluster.nodes[0];
        let [hung, other] = ["hung", "other"].map(|name| node.home.join(name).display().to_string());
        fs::create_dir(&hung)?;
        let pipe = format!("{hung}/quorate-2020-01-01T00-00-00Z-{}.backup", node.name);
        ensure!(Command::new("mkfifo").arg(&pipe).status()?.success());
        node.quorate(&["settings", "backup", "--directory", &hung])?;
        // This succeeds only once the node has opened the pipe. It then waits for the content.
        let _writer = wait::until_ok("the node to read the pipe", limits::READY, || {
            Ok(open(&pipe, OFlags::WRONLY | OFlags::NONBLOCK, Mode::empty())?)
        })?;
        node.quorate(&["settings", "backup", "--directory", &other])?;
        node.wait_for_log("backup written and verified")?;
        ensure!(fs::read_dir(&other)?.count() == 1);
        node.stop()
    });
}

#[test]
fn backups_are_on_by_default_and_only_a_verified_one_counts() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.wait_for_log("no backup of this node has been verified")?;
        let backups = &node.status()?["backups"];
        let beside = node.home.join("data-backups");
        ensure!(
            backups["directory"].as_str() == beside.to_str() && backups["last_ms"].is_null(),
            "{backups}"
        );

        // With any setting, the first one is taken at once.
        let keep_one = "[backup]\nkeep = 1\n";
        let taken = |cluster: &Cluster| audit_of(&cluster.nodes[0].api(), "kind=backup_taken").map(|all| all.len());
        restart_with(cluster, keep_one)?;
        restart_with(cluster, "")?;
        ensure!(taken(cluster)? == 1, "the backup from before the restart did not count");

        let file = listed(&cluster.nodes[0])?.concat();
        let whole = fs::read(&file)?;
        fs::write(&file, &whole[..whole.len() - 1])?;
        restart_with(cluster, keep_one)?;
        ensure!(taken(cluster)? == 2, "a cut backup counted");
        let files = listed(&cluster.nodes[0])?;
        ensure!(files.len() == 1, "{files:?}");
        cluster.nodes[0].quorate(&["backup", "verify", &files[0]]).map(drop)
    });
}

/// Restarts the first node with these sections, and waits until it knows of a verified backup.
pub fn restart_with(cluster: &mut Cluster, sections: &str) -> Result<()> {
    cluster.nodes[0].stop()?;
    cluster.nodes[0].sections = sections.to_owned();
    cluster.nodes[0].write_config()?;
    cluster.restart(0)?;
    wait::until_ok("a verified backup", limits::READY, || {
        let backups = &cluster.nodes[0].status()?["backups"];
        ensure!(backups["last_ms"].is_u64(), "{backups}");
        Ok(())
    })
}

pub fn listed(node: &Node) -> Result<Vec<String>> {
    Ok(serde_json::from_value(node.json(&["backup", "list", "--json"])?)?)
}
