//! Message texts set by an operator: every node uses them from the next message on, and the built-in ones again after
//! they are removed.

use anyhow::{Context, Result, ensure};
use cluster_tests::users::{APPLICATION, PASSWORD};
use cluster_tests::{Cluster, Expect, api::Api, cluster::audit_of, with_cluster};
use quorate_gateways::{Server, http_server, mail_server};
use serde_json::{Value, json};

use crate::programs::sent_codes::gateway;

#[test]
fn every_node_sends_an_operators_text_until_it_is_removed() {
    with_cluster(3, |cluster| {
        let provider = http_server(&[], None);
        let api = cluster.api()?;
        gateway(&api, "provider", &provider, "/ok", 0)?;
        user(&api, "anna", "+491700000101")?;
        user(&api, "bela", "+491700000102")?;
        let (follower, template) = (cluster.follower()?, "<%TOKEN%>: {application} von {user}");
        cluster.nodes[follower].quorate(&["text", "set", "sms", "de", "--text", template])?;
        let shown = cluster.nodes[follower].quorate(&["user", "change", "anna", "--language", "de-AT"])?;
        ensure!(shown.contains("de-at"), "{shown}");
        cluster.converged()?;
        for node in 0..3 {
            let (text, code) = message_of(cluster, node, &provider, "anna")?;
            ensure!(text == format!("{code}: {APPLICATION} von anna"), "node {node}: {text}");
            let (text, code) = message_of(cluster, node, &provider, "bela")?;
            ensure!(
                text == format!("Your login code is {code}. It is valid for 5 minutes."),
                "node {node}, for a user without a language: {text}"
            );
        }

        cluster.nodes[follower].quorate(&["text", "remove", "sms", "de"])?;
        cluster.nodes[follower].quorate(&["text", "default", "tr"])?;
        cluster.converged()?;
        for node in 0..3 {
            let (text, code) = message_of(cluster, node, &provider, "anna")?;
            ensure!(
                text == format!("Ihr Anmeldecode ist {code}. Er gilt 5 Minuten."),
                "node {node}: {text}"
            );
            let (text, code) = message_of(cluster, node, &provider, "bela")?;
            ensure!(
                text.starts_with(&format!("Giris kodunuz: {code}.")),
                "node {node}: {text}"
            );
        }
        let kinds: Vec<Value> = ["set_text", "remove_text", "set_default_language"]
            .into_iter()
            .map(|kind| Ok(audit_of(&api, &format!("kind={kind}"))?[0]["details"].clone()))
            .collect::<Result<_>>()?;
        let names = kinds.iter().map(|details| details["name"].as_str());
        ensure!(
            names.eq([Some("sms de"), Some("sms de"), Some("default language tr")]),
            "{kinds:?}"
        );
        Ok(())
    });
}

#[test]
fn a_mail_has_the_subject_and_the_text_that_an_operator_wrote() {
    with_cluster(1, |cluster| {
        let mailbox = mail_server(&[], None);
        let api = cluster.api()?;
        api.add_mail_gateway(mailbox.port("port"))?;
        api.add_user("anna")?;
        let token = json!({"kind": "email", "address": "anna@example.org", "verified": true});
        let token = api.add_token("anna", &token)?["token"]["id"].clone();
        let text = json!({"subject": "Anmeldung von {user}", "text": "Guten Tag {user},\n\nCode=<%TOKEN%>\n"});
        let set = api.ask("PUT", "/api/v1/texts/email/de", Some(&text))?;
        ensure!(set.status == 200 && set.body["built_in"] == false, "{set:?}");
        api.patch("/api/v1/users/anna", &json!({"language": "de"}))?;
        let path = format!("/api/v1/tokens/{}/send", token.as_str().context("no ID")?);
        api.post(&path, &Value::Null)?;
        let letters = mailbox.wait_for(1);
        let letter = letters[0]["content"].as_str().context("no text")?;
        ensure!(letter.contains("Subject: Anmeldung von anna\r\n"), "{letter}");
        let (_, digits) = letter.split_once("Guten Tag anna,\r\n\r\nCode=").context("no text")?;
        ensure!(digits[..6].bytes().all(|byte| byte.is_ascii_digit()), "{letter}");
        Ok(())
    });
}

#[test]
fn mistakes_in_a_text_are_named_and_nothing_is_changed() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let before = api.get("/api/v1/texts")?;
        for (path, text, wanted) in [
            ("sms/german", json!({"text": "{code} {pin}"}), &["language", "text"][..]),
            (
                "sms/de",
                json!({"text": "no code", "subject": "Code"}),
                &["subject", "text"],
            ),
            ("email/de", json!({"text": "{code}"}), &["subject"]),
            ("pigeon/de", json!({"text": "{code}"}), &["channel"]),
            (
                "sms/de",
                json!({"text": format!("{{code}}{}", "x".repeat(5_000))}),
                &["text", "text"],
            ),
        ] {
            let refused = api.ask("PUT", &format!("/api/v1/texts/{path}"), Some(&text))?;
            let fields = refused.invalid_fields();
            ensure!(refused.status == 422 && fields == wanted, "{path} {text}: {refused:?}");
        }
        let unknown = json!({"language": "pt"});
        let nobody = api.ask("PUT", "/api/v1/texts/default-language", Some(&unknown))?;
        ensure!(nobody.status == 422, "{nobody:?}");
        ensure!(api.get("/api/v1/texts")? == before, "a refused text was set");

        let costly = json!({"channel": "sms", "language": "tr", "text": format!("{{code}} ş{}", "x".repeat(80))});
        let shown = api.post("/api/v1/texts/preview", &costly)?;
        ensure!(
            shown["segments"] == json!({"count": 2, "odd_one": "ş"}) && shown["warnings"][0]["field"] == "text",
            "{shown}"
        );
        let sample = api.post("/api/v1/texts/preview", &json!({"channel": "sms", "language": "de-CH"}))?;
        sample.must_have(json!({"text": "Ihr Anmeldecode ist 123456. Er gilt 5 Minuten.", "language": "de"}))?;
        Ok(())
    });
}

/// The text and the code of the message caused by a login at a node.
fn message_of(cluster: &Cluster, node: usize, provider: &Server, name: &str) -> Result<(String, String)> {
    let before = provider.recorded().len();
    let challenge = cluster.gateway_login(node, name, PASSWORD, None)?;
    ensure!(challenge.state().is_some(), "{name} at {node}: {challenge:?}");
    let sent = provider.wait_for(before + 1);
    let body = &sent[before]["body"];
    let said = |field: &str| Ok::<_, anyhow::Error>(body[field].as_str().context("no text")?.to_owned());
    Ok((said("text")?, said("code")?))
}

fn user(api: &Api, name: &str, number: &str) -> Result<()> {
    api.add_user(name)?;
    let token = json!({"kind": "sms", "address": number, "verified": true});
    api.add_token(name, &token)?;
    Ok(())
}
