//! An admin cannot have the stored secret of a gateway sent to a new destination. No message is sent here.

use std::fs;

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{Cluster, with_cluster};
use serde_json::{Value, json};

use crate::harness::servers::self_signed;

const SECRET: &str = "hunter2";
const GATEWAY: &str = "/api/v1/gateways/provider";

#[test]
fn an_admin_enters_a_gateways_secret_again_for_a_new_destination() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let token = api.post("/api/v1/api-tokens", &json!({"name": "script", "role": "admin"}))?;
        let bearer = token["bearer"].as_str().context("no token")?;
        self_signed(cluster.folder(), "other")?;
        let ca = json!({"ca_pem": fs::read_to_string(cluster.folder().join("other.pem"))?});
        api.post(
            "/api/v1/gateways",
            &json!({"name": "provider", "settings": {"kind": "console"}}),
        )?;
        for (kind, stored, redirecting, harmless) in cases(&ca) {
            let with = |change: &Value| {
                let mut settings = stored.clone();
                for (name, value) in change.as_object().into_iter().flatten() {
                    settings[name] = value.clone();
                }
                json!({"settings": {"kind": {kind: settings}}}).to_string()
            };
            let without_secret = |change: &Value| with(change).replace(SECRET, "");
            for change in &redirecting {
                api.patch(GATEWAY, &with(&Value::Null).parse()?)?;
                let kept = as_admin(cluster, bearer, &without_secret(&harmless))?;
                ensure!(kept["name"] == "provider", "{harmless}: {kept}");
                let refused = as_admin(cluster, bearer, &without_secret(change))?;
                let problem = refused["errors"][0]["problem"].as_str().unwrap_or_default();
                ensure!(
                    problem.starts_with("is required because settings.kind."),
                    "{change}: {refused}"
                );
                let entered = as_admin(cluster, bearer, &with(change))?;
                ensure!(entered["name"] == "provider", "{change}: {entered}");
                // Root changes it back without the secret.
                api.patch(GATEWAY, &without_secret(&Value::Null).parse()?)?;
            }
        }
        Ok(())
    });
}

/// The kind and settings of a gateway, changes that need its secret again, and one that does not.
fn cases(ca: &Value) -> [(&'static str, Value, Vec<Value>, Value); 5] {
    let server = |port: u16, tls: Value| json!([{"host": "localhost", "port": port, "tls": tls}]);
    let oauth2 = |url: &str| json!({"o_auth2": {"token_url": url, "client": {"id": "a", "secret": SECRET}}});
    let mailbox = |url: &str| json!({"xoauth2": {"user": "a@example.org", "token": oauth2(url)}});
    let (url, other_url) = ("https://localhost:1/a", "https://localhost:2/a");
    [
        (
            "smtp",
            json!({
                "servers": server(1, "starttls".into()), "from": "a@example.org", "allow_clear_authentication": true,
                "authentication": {"plain": {"user": "a", "password": SECRET}},
            }),
            vec![
                json!({"servers": server(2, "starttls".into())}),
                json!({"servers": server(1, "none".into())}),
                json!({"trust": ca}),
            ],
            json!({"from": "b@example.org"}),
        ),
        (
            "smtp",
            json!({"servers": server(1, "starttls".into()), "from": "a@example.org", "authentication": mailbox(url)}),
            vec![json!({"authentication": mailbox(other_url)})],
            json!({"from_name": "Example"}),
        ),
        (
            "smpp",
            json!({"servers": server(1, true.into()), "system_id": "a", "password": SECRET}),
            vec![json!({"servers": server(2, true.into())}), json!({"trust": ca})],
            json!({"sessions": 1}),
        ),
        (
            "http",
            json!({"url": url, "body": {"json": r#"["{to}", "{text}"]"#}, "authentication": oauth2(url)}),
            vec![
                json!({"url": other_url}),
                json!({"authentication": oauth2(other_url)}),
                json!({"proxy": {"host": "localhost", "port": 3}}),
                json!({"headers": [{"name": "x-tenant", "value": "b"}]}),
                json!({"trust": ca}),
            ],
            json!({"body": {"json": r#"["{text}", "{to}"]"#}}),
        ),
        (
            "http",
            json!({
                "url": "https://localhost:1/{parameter.tenant}", "parameters": {"tenant": "a"},
                "body": {"json": r#"["{to}", "{text}", "{secret.key}"]"#}, "secrets": {"key": SECRET},
            }),
            vec![
                json!({"body": {"json": r#"["{to}", "{text} {secret.key}", "{secret.key}"]"#}}),
                json!({"parameters": {"tenant": "b"}}),
            ],
            json!({"reference": "id"}),
        ),
    ]
}

fn as_admin(cluster: &Cluster, bearer: &str, change: &str) -> Result<Value> {
    let request = Request::new("PATCH", GATEWAY).bearer(bearer).json(&change.parse()?);
    Ok(Client::of(&cluster.nodes[0]).send(&request)?.body.parse()?)
}
