//! Alert rules, receivers and syslog servers in the cluster's configuration, and the emails that need no configuration.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Node, limits, process, rsyslog::Rsyslog, wait, with_cluster};
use quorate_directories::Authority;
use quorate_gateways::{ClosedPort, mail_server};
use rustix::process::Signal;
use serde_json::json;

use crate::programs::alerts::{Receiver, lockouts};
use crate::programs::guide::block;

#[test]
fn administrators_get_an_email_without_a_quorum_even_from_a_restarted_node() {
    let smtp = mail_server(&[], None);
    with_cluster(3, |cluster| {
        let node = &cluster.nodes[0];
        node.api().add_mail_gateway(smtp.port("port"))?;
        for (name, role) in [("ada", "super_admin"), ("hanna", "helpdesk"), ("left", "admin")] {
            add_staff(node, name, role)?;
        }
        node.cli("user disable left")?;
        // After a crash, a node applies its very last entry only when there is a quorum again.
        node.api().add_user("last")?;
        cluster.converged()?;
        cluster.nodes[1..].iter_mut().try_for_each(Node::kill)?;
        let emails = |count| {
            wait::until("the alert", limits::VOTER, || {
                Some(smtp.recorded()).filter(|all| all.len() >= count)
            })
        };
        emails(1)?;
        cluster.nodes[0].kill()?;
        cluster.nodes[0].start()?;
        for email in emails(2)? {
            ensure!(email["to"] == json!(["ada@example.org"]), "{email}");
            email["content"].to_string().must_have(["This node has no quorum"])?;
        }
        cluster.nodes[1..].iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)
    });
}

fn add_staff(node: &Node, name: &str, role: &str) -> Result<()> {
    let api = node.api();
    api.add_user(name)?;
    api.add_token(
        name,
        &json!({"kind": "email", "address": format!("{name}@example.org")}),
    )?;
    api.patch(&format!("/api/v1/users/{name}/access"), &json!({"role": role}))
        .map(drop)
}

fn add_webhook(node: &Node, receiver: &Receiver) -> Result<()> {
    let (url, secret) = (
        format!("http://{}/hidden-path", receiver.address),
        fs::read_to_string(receiver.secret_file())?,
    );
    node.api()
        .post(
            "/api/v1/alert-receivers",
            &json!({"name": "pager", "url": url, "secret": secret}),
        )
        .map(drop)
}

#[test]
fn rules_and_receivers_apply_without_a_restart_and_a_file_takes_precedence() {
    with_cluster(3, |cluster| {
        let (shared, own, node) = (Receiver::started()?, Receiver::started()?, &cluster.nodes[0]);
        add_webhook(node, &shared)?;
        node.cli("alert-rule create attacks --rule lockouts --count 2")?;
        node.cli("alert-rule create quick --rule member_down --after-s 1")?;
        node.cli("alert-receiver test pager")?;
        shared.until("test", "begun", |_| true)?;
        lockouts(cluster, &shared, 2)?;
        let shown = node.cli("alert-receiver show pager --json")? + &node.cli("audit list --json")?;
        ensure!(
            !shown.contains("hidden-path") && !shown.contains("a secret of"),
            "{shown}"
        );

        let node = &mut cluster.nodes[1];
        node.sections += &format!(
            "\n[[alert]]\nrule = 'disk_full'\n[[webhook]]\nurl = 'http://{}/'\nsecret_file = {:?}\n",
            own.address,
            own.secret_file()
        );
        node.write_config()?;
        process::signal(node.pid()?, Signal::HUP)?;
        node.wait_for_log("configuration reloaded")?;
        cluster.nodes[2].kill()?;
        let [first, second] = [0, 1].map(|at| cluster.nodes[at].name.as_str());
        own.until("member_down", "begun", |alert| alert["node"] == second)?;
        shared.until("member_down", "begun", |alert| alert["node"] == first)?;
        let alerts = shared.alerts()?;
        ensure!(
            !alerts
                .iter()
                .any(|it| it["rule"] == "member_down" && it["node"] == second),
            "{alerts:?}"
        );
        Ok(())
    });
}

#[test]
fn alerts_end_when_a_gateway_is_repaired_or_deleted_and_the_emails_can_be_turned_off() {
    with_cluster(1, |cluster| {
        let (smtp, closed, receiver) = (mail_server(&[], None), ClosedPort::new(), Receiver::started()?);
        let (node, api) = (&cluster.nodes[0], cluster.api()?);
        let settings = |port: u16| {
            let server = json!({"host": "127.0.0.1", "port": port, "tls": "none"});
            json!({"kind": {"smtp": {"servers": [server], "from": "mfa@example.org"}}})
        };
        add_staff(node, "ada", "admin")?;
        node.cli("policy change --alert-administrators false")?;
        add_webhook(node, &receiver)?;
        node.cli("alert-rule create quick --rule gateway_down --after-s 0 --interval-s 1")?;
        for name in ["repaired", "deleted"] {
            api.post(
                "/api/v1/gateways",
                &json!({"name": name, "channels": ["email"], "settings": settings(closed.number())}),
            )?;
            api.post(
                &format!("/api/v1/gateways/{name}/test"),
                &json!({"address": "a@example.org"}),
            )?;
            receiver.until("gateway_down", "begun", |alert| alert["subject"] == name)?;
        }
        api.patch(
            "/api/v1/gateways/repaired",
            &json!({"settings": settings(smtp.port("port"))}),
        )?;
        node.cli("gateway delete deleted")?;
        for name in ["repaired", "deleted"] {
            receiver.until("gateway_down", "over", |alert| alert["subject"] == name)?;
        }
        node.cli("alert-receiver create operators --email operators@example.org")?;
        node.cli("alert-receiver test operators")?;
        let emails = smtp.wait_for(1);
        ensure!(
            emails.iter().all(|it| it["to"][0] == "operators@example.org"),
            "{emails:?}"
        );
        Ok(())
    });
}

#[test]
fn a_syslog_server_with_client_certificates_gets_every_record_up_to_its_removal() {
    with_cluster(3, |cluster| {
        let authority = Authority::new("Example CA")?;
        let (server, client) = (
            authority.certify(&["127.0.0.1"])?,
            authority.certify(&["quorate.test"])?,
        );
        let files = [
            ("ca.pem", authority.pem.as_str()),
            ("logs.pem", &server.certificate_pem),
            ("logs.key", &server.key_pem),
        ];
        let written = block("operate/syslog", "rsyslog")?.replace("anon", "x509/certvalid");
        let rsyslog = Rsyslog::configured(&files, |folder, port| {
            crate::programs::guide_notifications::placed(&written, folder, port)
        })?;
        let mut settings = json!({
            "name": "siem", "address": rsyslog.address.to_string(), "ca": authority.pem,
            "certificate_pem": client.certificate_pem, "key_pem": server.key_pem,
        });
        let (node, path) = (&cluster.nodes[0], "/api/v1/syslog-servers");
        ensure!(node.api().ask("POST", path, Some(&settings))?.invalid_fields() == ["key_pem"]);
        settings["key_pem"] = json!(client.key_pem);
        node.api().post(path, &settings)?;
        let arrives = |words: &str| {
            wait::until_true(words, limits::READY, || {
                Ok(fs::read_to_string(rsyslog.folder().join("quorate.log"))?.contains(words))
            })
        };
        node.cli("syslog-server test siem")?;
        arrives("This is a test alert")?;
        for node in &cluster.nodes {
            node.api().add_user(&format!("made-at-{}", node.name))?;
            arrives(&format!("made-at-{}", node.name))?;
        }
        node.cli("syslog-server delete siem")?;
        arrives("delete syslog server")
    });
}
