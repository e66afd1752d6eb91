//! The settings that all nodes share: they apply without a restart, files override them, and differences are reported.

use std::{fs, net::Ipv4Addr};

use anyhow::{Context, Result, ensure};
use cluster_tests::Expect;
use cluster_tests::limits::{READY, VOTER};
use cluster_tests::{Node, process, wait, with_cluster};
use rustix::process::Signal;

use crate::product::backup_schedule::listed;

#[test]
fn nodes_follow_the_cluster_unless_their_files_differ() {
    with_cluster(2, |cluster| {
        cluster.nodes[0]
            .cli("settings compare")?
            .must_have(["All nodes use the same settings."])?;
        let [shared, own, secret] = ["shared", "own", "hook.secret"].map(|name| cluster.folder().join(name));
        fs::write(&secret, "a secret that signs the alerts of n3")?;
        let (token, host) = (cluster.join_token(0)?, cluster.nodes[0].cluster.to_string());
        let mut third = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        let receiver = std::net::TcpListener::bind("127.0.0.1:0")?;
        let receiver = receiver.local_addr()?;
        let file = format!(
            "[backup]\ndirectory = {own:?}\n[web_push]\nservices = []\n[[alert]]\nrule = 'backup_failed'\n\
             [[webhook]]\nurl = 'https://{receiver}/hidden-path'\nsecret_file = {secret:?}\n[[mail]]\nto = 'a@b.test'\n\
             [[syslog]]\naddress = '{receiver}'\ntransport = 'tcp'\n[cluster]\nclock_tolerance_ms = 4000"
        );
        third.site = Some("izmir".to_owned());
        third.write_config_with("[cluster]", &file)?;
        third.quorate(&["join", &host, "--token", &token])?;
        third.start_and_wait()?;
        cluster.nodes.push(third);
        let (first, third) = (&cluster.nodes[0], &cluster.nodes[2]);
        first.cli("settings sites --prefer izmir")?;

        let change = ["settings", "backup", "--directory", shared.to_str().context("path")?];
        first.exits_with(0, &change, "overrides backup on n3")?;
        until_stored(first, 2)?;
        ensure!(until_stored(third, 1)?[0].contains("/own/"));
        let found = doctor(first)?;
        found.must_have(["cluster.clock_tolerance_ms is 5000 on n1, n2; 4000 on n3"])?;
        for name in ["backup", "web_push", "alert", "webhook", "mail", "syslog"] {
            found.must_have([&*format!("{name} differs from the cluster's on n3")])?;
        }
        let compared = first.cli("settings compare --json")?;
        ensure!(
            !compared.contains("hidden-path") && !compared.contains("signs"),
            "{compared}"
        );

        third.write_config()?;
        process::signal(third.pid()?, Signal::HUP)?;
        until_stored(first, 3)?;
        ensure!(!doctor(first)?.contains("differs"));
        first.cli("settings backup --disable")?;
        ensure!(first.status()?["backups"].is_null());

        wait::until_true("the preferred site to lead", VOTER, || Ok(cluster.leader()? == 2))?;
        cluster.nodes[1..].iter_mut().try_for_each(Node::kill)?;
        doctor(&cluster.nodes[0])?.must_have(["unknown on n2, n3"])
    });
}

#[test]
fn a_restored_cluster_does_not_delete_the_backups_of_the_original() {
    with_cluster(1, |cluster| {
        let (node, shared) = (&cluster.nodes[0], cluster.folder().join("shared"));
        node.cli(&format!("settings backup --keep 1 --directory {}", shared.display()))?;
        let original = until_stored(node, 1)?.remove(0);
        let drill = cluster_tests::Cluster::empty(cluster.sources)?;
        let mut copy = crate::product::backup::new_machine(&drill, node, None)?;
        ensure!(copy.name == node.name);
        copy.quorate(&["restore", &original])?;
        copy.start_and_wait()?;
        copy.wait_for_log("backup written and verified")?;
        let found = listed(node)?;
        ensure!(found.len() == 2 && found.contains(&original), "{found:?}");
        Ok(())
    });
}

pub fn until_stored(node: &Node, count: usize) -> Result<Vec<String>> {
    wait::for_command("the backups", READY, || {
        let found = listed(node)?;
        ensure!(found.len() == count, "{found:?}");
        Ok(found)
    })
}

pub fn doctor(node: &Node) -> Result<String> {
    Ok(process::text(&node.try_quorate(&["doctor", "--json"])?))
}
