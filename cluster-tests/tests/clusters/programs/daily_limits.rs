//! A roll-out through a mailbox that takes only so many messages a day.

use anyhow::{Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, limits, process, wait, with_cluster};
use quorate_gateways::mail_server;
use serde_json::json;

const QUOTA: usize = 2_000;
const USERS: usize = 2_500;

#[test]
fn invitations_leave_room_for_codes_and_the_rest_wait_visibly() {
    with_cluster(1, |cluster| {
        let server = mail_server(&["--quota", &QUOTA.to_string()], None);
        let (node, api, hash) = (&cluster.nodes[0], cluster.api()?, users::password_hash());
        prepare(cluster, server.port("port"))?;
        node.cli(&format!("gateway set mail --daily-limit {QUOTA}"))?;
        node.cli(&format!(
            "application set {} --enrol registration-code",
            users::APPLICATION
        ))?;
        let row = |it| json!({"user": {"name": format!("u{it}"), "password_hash": hash}});
        users::import_rows(&api, (0..USERS).map(row))?;
        // An imported address would count as a factor.
        for number in 0..USERS {
            let address = json!({"kind": "email", "address": format!("u{number}@example.org")});
            api.add_token(&format!("u{number}"), &address)?;
        }

        let send = node.command(&["invitation", "send", "--everybody"])?;
        let output = process::finish_within(limits::CHORE, send, None)?;
        ensure!(output.status.success(), "{}", process::text(&output));
        let said = String::from_utf8(output.stdout)?;
        let is_queued = |line: &&str| line.starts_with('u') && line.contains("queued");
        let (sent, queued) = (server.recorded().len(), said.lines().filter(is_queued).count());
        ensure!(
            sent + queued == USERS && sent <= QUOTA * 3 / 4 + 16,
            "{sent} sent, {queued} queued: {said:.900}"
        );
        let status = node.cli("rollout status")?;
        ensure!(status.contains("emails waiting, the last until about"), "{status}");

        let prompt = prompt(cluster)?;
        ensure!(
            server.wait_for(sent + 1)[sent]["to"][0] == "alice@example.org",
            "{prompt}"
        );
        Ok(())
    });
}

#[test]
fn a_mailbox_over_its_quota_is_down_and_no_prompt_claims_a_code() {
    with_cluster(1, |cluster| {
        // If it accepted the notice of the new token, the gateway would be up again.
        let server = mail_server(&["--quota", "0", "--notices"], None);
        prepare(cluster, server.port("port"))?;
        let node = &cluster.nodes[0];
        wait::until_ok("the gateway to be down", limits::READY, || {
            let (prompt, listed) = (prompt(cluster)?, node.cli("gateway list")?);
            ensure!(
                listed.contains("5.4.5") && prompt.contains("cannot"),
                "{listed}{prompt}"
            );
            Ok(())
        })?;
        ensure!(
            node.metrics()?
                .lines()
                .any(|it| it.starts_with("quorate_gateway_up{") && it.ends_with(" 0"))
        );
        Ok(())
    });
}

fn prepare(cluster: &Cluster, port: u16) -> Result<()> {
    let api = cluster.api()?;
    api.add_mail_gateway(port)?;
    cluster.nodes[0].cli("portal create register --url https://register.example.org")?;
    api.add_user("alice")?;
    let address = json!({"kind": "email", "address": "alice@example.org", "verified": true});
    api.add_token("alice", &address).map(drop)
}

fn prompt(cluster: &Cluster) -> Result<String> {
    Ok(cluster.gateway_login(0, "alice", PASSWORD, None)?.message)
}
