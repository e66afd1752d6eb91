//! What RADIUS devices really send, with radclient as the device: logins sent anew to the next node, other protocols
//! than PAP, two secrets, and what a challenge asks for.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{ACCEPTED, SECRET, audit};
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, limits, wait, wire, with_cluster};
use serde_json::json;

/// Attributes that every device sends here.
const SIGNED: &str = "Message-Authenticator = 0x00\n";

fn send(cluster: &Cluster, node: usize, attributes: &str) -> Result<Reply> {
    let server = cluster.nodes[node].radius;
    radclient::send(server, Habits::default(), attributes)?.with_context(|| format!("n{} did not answer", node + 1))
}

fn login(user: &str, field: &str, session: &str) -> String {
    format!("User-Name = \"{user}\"\nUser-Password = \"{field}\"\n{session}{SIGNED}")
}

#[test]
fn devices_are_given_the_advertised_address_once() {
    with_cluster(2, |cluster| {
        for node in &mut cluster.nodes {
            node.kill()?;
            node.write_config_with("[radius]", "[radius]\nadvertise = \"mfa.example.org:11812\"")?;
            node.start()?;
        }
        let node = &cluster.nodes[0];
        node.ready()?;
        node.cli("application create balanced --factor code")?;
        node.cli("client create balanced --network 192.0.2.1 --application balanced")?;
        wait::until_ok("the address", limits::READY, || {
            let client = node.cli_json("client show balanced")?;
            ensure!(
                client["device_setup"]["servers"] == json!(["mfa.example.org:11812"]),
                "{client}"
            );
            Ok(())
        })
    });
}

#[test]
fn a_login_whose_reply_was_lost_is_accepted_by_the_next_node_and_the_code_from_no_other_device() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        let mut people = cluster.add_users("u", 2)?;
        let here = "Calling-Station-Id = 198.51.100.7\nNAS-Port = 12\nAcct-Session-Id = 00a1\n";
        let field = format!("{PASSWORD}{}", people[0].code());
        let name = people[0].name.clone();
        // Each time with a new Identifier and Authenticator.
        for node in [0, 1, 2, 0] {
            let reply = send(cluster, node, &login(&name, &field, here))?;
            ensure!(reply.code == wire::ACCESS_ACCEPT, "n{}: {reply:?}", node + 1);
        }
        let others = [
            "",
            "NAS-Port = 12\n",
            "Calling-Station-Id = 203.0.113.9\nNAS-Port = 12\nAcct-Session-Id = 00a1\n",
            "Calling-Station-Id = 198.51.100.7\nNAS-Port = 13\nAcct-Session-Id = 00a1\n",
            "Calling-Station-Id = 198.51.100.7\nNAS-Port = 12\nAcct-Session-Id = 00a2\n",
        ];
        for (at, other) in others.into_iter().enumerate() {
            let reply = send(cluster, at % 3, &login(&name, &field, other))?;
            ensure!(reply.code == wire::ACCESS_REJECT, "{other:?}: {reply:?}");
        }
        cluster.converged()?;
        let records = audit(&api, &name)?;
        let accepts = records.iter().filter(|record| record["kind"] == ACCEPTED).count();
        let used = records.iter().filter(|record| record["reason"] == "code_used").count();
        ensure!((accepts, used) == (1, others.len()), "{records:?}");

        // The same device, when its retries are over: they take no more than four milliseconds.
        let hasty = json!({"retry_timeout_ms": 1, "retry_tries": 1});
        api.patch("/api/v1/clients/gateway", &hasty)?;
        let field = format!("{PASSWORD}{}", people[1].code());
        let late = login(&people[1].name, &field, here);
        ensure!(send(cluster, 0, &late)?.code == wire::ACCESS_ACCEPT);
        ensure!(
            send(cluster, 1, &late)?.code == wire::ACCESS_REJECT,
            "accepted after the retries"
        );
        Ok(())
    });
}

#[test]
fn a_disable_ends_what_a_device_may_send_again() {
    with_cluster(2, |cluster| {
        let api = cluster.api()?;
        let mut people = cluster.add_users("u", 1)?;
        let field = format!("{PASSWORD}{}", people[0].code());
        let name = people[0].name.clone();
        let again = login(&name, &field, "Calling-Station-Id = 198.51.100.7\n");
        ensure!(send(cluster, 0, &again)?.code == wire::ACCESS_ACCEPT);
        api.post(&format!("/api/v1/users/{name}/disable"), &json!(null))?;
        ensure!(send(cluster, 1, &again)?.code == wire::ACCESS_REJECT, "disabled");
        api.post(&format!("/api/v1/users/{name}/enable"), &json!(null))?;
        ensure!(send(cluster, 1, &again)?.code == wire::ACCESS_REJECT, "enabled again");
        Ok(())
    });
}

#[test]
fn the_operator_learns_which_protocol_came_and_what_to_set() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let name = users::import(&api, "u", 1)?.remove(0).name;
        let sent = [
            ("CHAP-Password = secret\n", "chap_used", "CHAP"),
            ("MS-CHAP-Password = secret\n", "ms_chap_used", "MS-CHAP"),
            ("EAP-Message = 0x0201000501\n", "eap_used", "EAP"),
            ("", "no_password", "no password"),
        ];
        for (attribute, reason, _) in sent {
            let reply = send(cluster, 0, &format!("User-Name = {name}\n{attribute}{SIGNED}"))?;
            ensure!(reply.code == wire::ACCESS_REJECT, "{reason}: {reply:?}");
        }
        let records = audit(&api, &name)?;
        for (_, reason, _) in sent {
            let record = records.iter().find(|record| record["reason"] == reason);
            let record = record.with_context(|| format!("no {reason} in {records:?}"))?;
            let advice = record["details"]["advice"].as_str().unwrap_or_default();
            ensure!(advice.contains("set its authentication method to PAP"), "{record}");
        }
        let log = "the device used CHAP; set its authentication method to PAP";
        cluster.nodes[0].wait_for_log(log)?;
        let listed = cluster.nodes[0].try_quorate(&["audit", "list"])?;
        let notes = String::from_utf8_lossy(&listed.stderr).into_owned();
        notes.must_have(["logins through gateway were rejected with ms_chap_used: set its"])?;
        wait::for_command("the client to show what is wrong", limits::READY, || {
            let shown = cluster.nodes[0].quorate(&["client", "show", "gateway"])?;
            for (_, _, protocol) in sent {
                ensure!(shown.contains(protocol), "{shown}");
            }
            ensure!(shown.contains("set its authentication method to PAP"), "{shown}");
            Ok(())
        })
    });
}

#[test]
fn both_secrets_work_during_a_rotation_signed_or_not() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let mut people = users::import(&api, "u", 4)?.into_iter();
        api.patch(
            "/api/v1/clients/gateway",
            &json!({"require_message_authenticator": false}),
        )?;
        let next = "the next secret, 24 long";
        let rotate = json!({"secret": next, "keep_current": true});
        api.put("/api/v1/clients/gateway/secret", &rotate)?;
        for secret in [SECRET, next] {
            for signature in ["", SIGNED] {
                let mut person = people.next().context("not enough people")?;
                let (name, code) = (person.name.clone(), person.code());
                let request = format!("User-Name = {name}\nUser-Password = \"{PASSWORD}{code}\"\n{signature}");
                let habits = Habits {
                    secret,
                    ..Habits::default()
                };
                let reply = radclient::send(cluster.nodes[0].radius, habits, &request)?;
                let reply = reply.with_context(|| format!("no answer under {secret:?}"))?;
                ensure!(
                    reply.code == wire::ACCESS_ACCEPT,
                    "{secret:?}, {signature:?}: {reply:?}"
                );
            }
        }
        Ok(())
    });
}

#[test]
fn a_challenge_says_whether_the_answer_is_secret() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let people = users::import(&api, "u", 2)?;
        let prompt = |name: &str| -> Result<String> {
            let reply = send(cluster, 0, &login(name, PASSWORD, ""))?;
            let prompt = reply.attribute("Prompt").with_context(|| format!("{reply:?}"))?;
            Ok(prompt.to_owned())
        };
        ensure!(prompt(&people[0].name)? == "Echo", "a code works once");
        let due = json!({"must_change_password": true});
        api.patch(&format!("/api/v1/users/{}", people[1].name), &due)?;
        ensure!(prompt(&people[1].name)? == "No-Echo", "a new password is typed");
        Ok(())
    });
}
