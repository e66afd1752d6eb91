//! Members that are no ordinary voters: a witness, and a spare.

use std::{fs, net::Ipv4Addr, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{audit_of, role_of};
use cluster_tests::{Cluster, Node, limits, process, users, wait, with_cluster};
use serde_json::json;

use crate::product::backup::refused;

const SENTENCE: &str = "this node is a witness";

#[test]
fn a_witness_gets_no_key_and_serves_no_one() {
    with_cluster(1, |cluster| {
        join(cluster, "", &["--witness"])?;
        cluster.until_voter(1)?;
        let (full, witness) = (&cluster.nodes[0], &cluster.nodes[1]);
        ensure!(full.status()?["nodes"][1]["witness"] == true);
        let remove = &["remove", "n1", "--yes"];
        refused(full, remove, "the last voter with the application key")?;
        refused(witness, remove, "the last voter with the application key")?;
        refused(witness, &["join-token", "create"], SENTENCE)?;
        ensure!(witness.metric("quorate_sealed")? == 0.0, "it would raise an alert");

        let login = json!({"user": "alice", "password": "123456"});
        let answer = witness.api().ask("POST", "/api/v1/logins", Some(&login))?;
        ensure!(
            answer.status == 503 && answer.body.to_string().contains(SENTENCE),
            "{answer}"
        );
        let mut alice = users::import(&full.api(), "u", 1)?.remove(0);
        let mut client = cluster.passcode_client();
        let request = alice.login(client.secret());
        ensure!(
            cluster.ask(&mut client, 1, request.clone())?.is_none(),
            "it answered over RADIUS"
        );
        ensure!(cluster.reply(&mut client, 0, request)?.is_accept());

        full.quorate(&["key", "rotate", "--grace", "0"])?;
        wait::until("the rotation to end", limits::VOTER, || {
            (witness.metric("quorate_key_id").ok()? == 2.0 && full.metric("quorate_key_rotating").ok()? == 0.0)
                .then_some(())
        })?;
        let keys = fs::read_to_string(full.key_file())?;
        let keys = Vec::from_iter(keys.split_whitespace().filter(|word| word.len() > 40));
        ensure!(keys.len() == 2, "the key file has another form");
        for key in keys {
            ensure!(stores(full, key)? && !stores(witness, key)?);
        }

        // A token for a witness makes one without the option, too.
        let made = full.json(&["join-token", "create", "--witness", "--json"])?;
        let token = made["token"].as_str().context("no token")?;
        let third = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        let host = full.cluster.to_string();
        third.quorate(&["join", &host, "--token", token])?;
        ensure!(third.is_witness() && !third.key_file().exists());
        Ok(())
    });
}

#[test]
fn a_spare_takes_the_place_of_a_dead_voter() {
    const ON: &str = "replace_dead_after_s = 5\n";
    with_cluster(1, |cluster| {
        for at in [1, 2] {
            join(cluster, ON, &[])?;
            cluster.until_voter(at)?;
        }
        join(cluster, "spare = true\n", &[])?;
        wait::until("the spare to follow", limits::VOTER, || {
            (role_of(&cluster.nodes[3].status().ok()?, 4) == Some("learner")).then_some(())
        })?;
        cluster.nodes[0].kill()?;
        wait::until("the replacement", limits::VOTER, || {
            audit_of(&cluster.nodes[3].api(), "kind=replacement_completed")
                .ok()?
                .pop()
        })?;
        cluster.until_voter(3)?;
        ensure!(
            role_of(&cluster.nodes[3].status()?, 1).is_none(),
            "the dead node is still a member"
        );

        // Without the spare, this would be the end of the quorum.
        cluster.nodes[1].kill()?;
        cluster.leader().map(drop)
    });
}

/// Joins and starts a node with these lines in `[cluster]`.
fn join(cluster: &mut Cluster, settings: &str, options: &[&str]) -> Result<()> {
    let (token, host) = (cluster.join_token(0)?, cluster.nodes[0].cluster.to_string());
    let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    node.write_config_with("[cluster]\n", &format!("[cluster]\n{settings}"))?;
    node.quorate(&[&["join", &host, "--token", &token][..], options].concat())?;
    node.start()?;
    cluster.nodes.push(node);
    Ok(())
}

fn stores(node: &Node, text: &str) -> Result<bool> {
    let mut grep = Command::new("grep");
    grep.args(["-rqFe", text]).arg(&node.home);
    Ok(process::finish(grep)?.status.success())
}
