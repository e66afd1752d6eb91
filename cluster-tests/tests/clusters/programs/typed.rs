//! What is typed or pasted into the command line reaches real servers in the form that they need.

use std::fs;

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, otp, users::PASSWORD, with_cluster};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::{Server, http_server, mail_server};
use serde_json::{Value, json};

use crate::programs::sent_codes::gateway;

const NUMBER: &str = "+491712345667";

/// Sends a code to a token, and returns the message that the server received as its `count`th.
fn send_code(api: &cluster_tests::api::Api, token: &Value, server: &Server, count: usize) -> Result<Value> {
    let id = token["id"].as_str().with_context(|| format!("no ID: {token}"))?;
    api.post(&format!("/api/v1/tokens/{id}/send"), &Value::Null)?;
    Ok(server.wait_for(count).swap_remove(count - 1))
}

#[test]
fn every_spelling_of_a_number_reaches_the_same_phone() {
    with_cluster(1, |cluster| {
        let (node, api, provider) = (&cluster.nodes[0], cluster.api()?, http_server(&[], None));
        gateway(&api, "provider", &provider, "/ok", 0)?;
        node.quorate(&["policy", "change", "--default-country", "+49"])?;
        let spellings = [
            "+49 (0)171 2345667",
            "0049 171 2345667",
            "0171/234 56 67",
            "\u{202A}+49\u{A0}171\u{2011}2345667\u{202C}",
        ];
        for (place, typed) in spellings.into_iter().enumerate() {
            api.post("/api/v1/users", &json!({"name": format!("u{place}")}))?;
            let token = json!({"kind": "sms", "address": typed});
            let created = api.post(&format!("/api/v1/users/u{place}/tokens"), &token)?;
            let sent = send_code(&api, &created["token"], &provider, place + 1)?;
            ensure!(sent["body"]["to"] == NUMBER, "{typed}: {sent}");
        }

        let folder = tempfile::tempdir()?;
        let file = folder.path().join("users.csv");
        let rows = spellings
            .iter()
            .enumerate()
            .map(|(place, typed)| format!("imported{place},{typed}\n"));
        fs::write(&file, format!("name,mobile\n{}", String::from_iter(rows)))?;
        node.quorate(&["import", &file.to_string_lossy(), "--send-codes-to", "sms"])?;
        let exported = node.quorate(&["user", "export"])?;
        let imported = exported
            .lines()
            .filter(|line| line.contains("imported") && line.contains(NUMBER));
        ensure!(imported.count() == spellings.len(), "{exported}");
        Ok(())
    });
}

#[test]
fn a_pasted_server_sender_and_recipient_reach_a_mail_server_in_ascii() {
    with_cluster(1, |cluster| {
        let (api, mailbox) = (cluster.api()?, mail_server(&[], None));
        let server = json!({"host": format!("127.0.0.1:{}", mailbox.port("port")), "tls": "none"});
        let smtp = json!({"servers": [server], "from": "Example Bank <mfa@bücher.example>"});
        let settings = json!({"kind": {"smtp": smtp}, "mail_domains": ["@örnek.example"]});
        api.post("/api/v1/gateways", &json!({"name": "mail", "settings": settings}))?;
        api.post("/api/v1/users", &json!({"name": "sean"}))?;
        let token = json!({"kind": "email", "address": "Seán O’Brien <o’brien@Örnek.example>"});
        let created = api.add_token("sean", &token)?;
        let sent = send_code(&api, &created["token"], &mailbox, 1)?;
        ensure!(sent["to"] == json!(["o'brien@xn--rnek-4qa.example"]), "{sent}");
        let content = sent["content"].as_str().unwrap_or_default();
        content.must_have(["From: Example Bank <mfa@xn--bcher-kva.example>"])?;

        for (typed, port, tls) in [
            ("127.0.0.1:465", 465, "implicit"),
            ("SMTP://127.0.0.1/", 587, "starttls"),
        ] {
            let shown =
                cluster.nodes[0].cli_json(&format!("gateway change mail --smtp {typed} --from a@example.org"))?;
            let servers = &shown["settings"]["kind"]["smtp"]["servers"];
            ensure!(
                *servers == json!([{"host": "127.0.0.1", "port": port, "tls": tls}]),
                "{shown}"
            );
        }
        Ok(())
    });
}

#[test]
fn pasted_controllers_connect_and_the_directorys_country_completes_its_users_numbers() {
    with_cluster(1, |cluster| {
        let (authority, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 1)?;
        let (api, provider) = (cluster.api()?, http_server(&[], None));
        gateway(&api, "provider", &provider, "/ok", 0)?;
        api.patch("/api/v1/policy", &json!({"default_country": "90"}))?;
        let (tls, plain) = (slapd.tls_address(), slapd.address());
        let settings = json!({
            "controllers": [format!("LDAPS://{tls}/"), format!("ldap://{plain}")], "base": SUFFIX, "account": SERVICE,
            "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem, "default_country": "0049",
        });
        let shown = api.add_directory("office", "example.org", &settings)?;
        let stored = json!([format!("ldaps://{tls}"), format!("starttls://{plain}")]);
        ensure!(shown["settings"]["controllers"] == stored, "{shown}");
        api.post("/api/v1/directories/office/sync", &json!({}))?;
        let token = json!({"kind": "sms", "address": "0171 2345667"});
        let created = api.add_token("p1@example.org", &token)?;
        let sent = send_code(&api, &created["token"], &provider, 1)?;
        ensure!(sent["body"]["to"] == NUMBER, "{sent}");
        Ok(())
    });
}

#[test]
fn a_name_with_a_curly_apostrophe_logs_in() {
    with_cluster(1, |cluster| {
        let (api, seed) = (cluster.api()?, [7; 20]);
        api.add_user("o'brien")?;
        api.add_totp("o'brien", &seed)?;
        let asked = cluster.gateway_login(0, "O’Brien", PASSWORD, None)?;
        let code = otp::code(&seed, otp::timestep());
        let accepted = cluster.gateway_login(0, "O’Brien", &code, Some(asked.challenge()?))?;
        ensure!(accepted.is_accept(), "{accepted:?}");
        Ok(())
    });
}
