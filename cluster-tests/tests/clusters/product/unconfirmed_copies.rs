//! Backups and audit exports from a node that has no quorum, or is stopped.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Node, users, with_cluster};

use crate::product::backup::{new_machine, path};

#[test]
fn backups_and_exports_without_a_quorum_are_complete_and_marked() {
    with_cluster(3, |cluster| {
        let made = cluster.nodes[0].cli_json("api-token create script --role super_admin")?;
        let token = made["bearer"].as_str().context("no API token")?;
        // With their tokens, more records than one segment holds.
        let leaver = users::import(&cluster.api()?, "person", 4_200)?.remove(0).name;
        let (early, _) = copy(&cluster.nodes[0], "early", false)?;
        cluster.nodes[2].kill()?;
        cluster.leader()?;
        cluster.nodes[0].quorate(&["user", "disable", &leaver])?;
        cluster.nodes[1].kill()?;

        let node = &cluster.nodes[0];
        copy(node, "alone", true)?;
        let (file, ca, server) = (node.home.join("remote"), node.ca_file(), node.https.to_string());
        let remote = ["--server", &server, "--ca-file", path(&ca)?, "--api-token", token];
        let denied = node.try_quorate(&[&["backup", "create", path(&file)?], &remote[..]].concat())?;
        ensure!(
            matches!(denied.status.code(), Some(4 | 9)) && !file.exists(),
            "{denied:?}"
        );
        node.quorate(&[&["audit", "export", path(&file)?], &remote[..]].concat())?;

        // This node has not stored that its last entry is committed.
        let (_, audit) = copy(&cluster.nodes[1], "stopped", true)?;
        cluster.nodes[2].exits_with(3, &["audit", "export", &audit], "has more records")?;
        let machine = new_machine(cluster, node, None)?;
        machine.exits_with(4, &["audit", "export", &audit], "no node is running")?;
        let report = machine.json(&["restore", &early, "--audit", &audit, "--json"])?;
        ensure!(report["disabled_again"][0]["name"] == *leaver, "{report}");
        Ok(())
    });
}

/// Takes and verifies a backup and an export, and returns their paths.
fn copy(node: &Node, name: &str, is_marked: bool) -> Result<(String, String)> {
    let [backup, audit] = ["backup", "audit"].map(|kind| format!("{}/{name}.{kind}", node.home.display()));
    let warning = |words| if is_marked { words } else { "" };
    node.exits_with(0, &["backup", "create", &backup], warning("warning: this node"))?;
    let shown = node.json(&["backup", "verify", &backup, "--json"])?;
    ensure!(shown["unconfirmed"] == is_marked && shown["users"] == 4_200, "{shown}");
    let shown = node.json(&["audit", "export", &audit, "--json"])?;
    ensure!(shown["unconfirmed"] == is_marked, "{shown}");
    node.exits_with(0, &["audit", "verify", "--dir", &audit], warning("possibly behind"))?;
    Ok((backup, audit))
}
