//! What every kind of configured object can do, tested for all kinds from one table.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::attestation::{MODEL, vendor};
use crate::support::Node;

/// A kind: its path, the settings of a new object, and a change to one field.
struct Kind {
    path: &'static str,
    new: Value,
    change: Value,
}

fn kinds() -> Vec<Kind> {
    let connection = json!({"controllers": ["ldaps://a.test"], "base": "o=a", "account": "cn=a"});
    let reply = json!([{"name": "Filter-Id", "value": "staff"}]);
    #[rustfmt::skip]
    let table = [
        ("address-sources", json!({"kind": "tor", "entries": ["AS64500"]}), json!({"refresh_hours": 2})),
        ("alert-receivers", json!({"email": "a@a.test"}), json!({"email": "b@a.test"})),
        ("alert-rules", json!({"rule": "lockouts"}), json!({"count": 3})),
        ("applications", json!({"factors": [["password"]]}), json!({"refuses_trust": true})),
        ("attestation-sources", vendor(), json!({"models": {MODEL: "Blue key"}})),
        ("captchas", json!({"min_score_percent": 70}), json!({"effort": 2000})),
        ("clients", json!({"application": "vpn", "networks": ["192.0.2.0/24"]}), json!({"retry_tries": 5})),
        ("directories", json!({"domain": "a.test", "settings": connection}), json!({"remember_passwords_h": 2})),
        ("gateways", json!({"settings": {"kind": "console"}}), json!({"priority": 7})),
        ("geo-profiles", json!({"allow": ["DE"]}), json!({"deny": ["FR"]})),
        ("oauth-clients", json!({"role": "auditor"}), json!({"requests_per_second": 5})),
        ("portals", json!({"url": "https://portal.a.test"}), json!({"help": "Call 123"})),
        ("reply-rules", json!({"attributes": reply}), json!({"last": true})),
        ("reset-profiles", json!({"per_user": 3}), json!({"per_address": 9})),
        ("risk-policies", json!({"low": 7, "without_token": "allow"}), json!({"mode": "enforce"})),
        ("role-mappings", json!({"directory": "corp", "group": "cn=a,o=a", "role": "admin"}), json!({"role": "auditor"})),
        ("rules", json!({"application": "vpn", "when": {"user": "adm-*"}}), json!({"position": 5})),
        ("scopes", json!({"groups": ["nurses"]}), json!({"stock": true})),
        ("signing-keys", json!({"algorithm": "ES256"}), json!({"active_from_ms": 5})),
        ("syslog-profiles", json!({"address": "a.test:514", "transport": "udp"}), json!({"address": "b.test:514"})),
        ("syslog-servers", json!({"address": "a.test:514", "transport": "udp"}), json!({"facility": "local0"})),
        ("tls-profiles", json!({"server_name": "a.test", "key_type": "ecdsa"}), json!({"tls13": true})),
        ("upstreams", json!({"servers": ["a.test"], "secret": "between us"}), json!({"timeout_ms": 500})),
    ];
    table.map(|(path, new, change)| Kind { path, new, change }).into()
}

impl Kind {
    fn one(&self, name: &str) -> String {
        format!("{}/{name}", self.path)
    }

    fn named(&self, name: &str) -> Value {
        let mut settings = self.new.clone();
        settings["name"] = name.into();
        settings
    }
}

async fn node() -> Node {
    let node = Node::upgraded().await;
    let vpn = json!({"name": "vpn", "factors": [["password"]]});
    node.post("applications", vpn).await;
    let connection = json!({"controllers": ["ldaps://corp.test"], "base": "o=a", "account": "cn=a"});
    let corp = json!({"name": "corp", "domain": "corp.test", "settings": connection});
    node.post("directories", corp).await;
    node
}

#[tokio::test]
async fn the_table_has_every_kind() {
    let document = Node::start().await.get("openapi.json").await;
    let paths = document["paths"].as_object().unwrap().keys();
    let kinds_with_state = paths.filter(|path| path.ends_with("/enable"));
    let mut served: BTreeSet<&str> = kinds_with_state.filter_map(|path| path.split('/').nth(3)).collect();
    served.retain(|path| !["users", "tokens"].contains(path));
    assert_eq!(served, kinds().iter().map(|kind| kind.path).collect());
}

#[tokio::test]
async fn every_kind_is_created_listed_changed_disabled_enabled_and_deleted() {
    for kind in kinds() {
        let (node, path) = (node().await, kind.one("first"));
        let created = node.root("POST", kind.path, kind.named("first")).await;
        assert_eq!(created.status, 201, "{path}: {}", created.body);
        let mut expected = node.get(&path).await;
        let by_id = kind.one(expected["id"].as_str().unwrap());
        assert_eq!(node.get(&by_id).await, expected);
        if kind.path == "scopes" {
            // Only a request for a single scope counts these.
            expected
                .as_object_mut()
                .unwrap()
                .retain(|field, _| field != "users" && field != "holders");
        }
        if kind.path == "role-mappings" {
            assert_eq!(expected.as_object_mut().unwrap().remove("members"), Some(json!([])));
        }
        let mut listed = expected.clone();
        listed.as_object_mut().unwrap().remove("device_setup");
        for (search, items) in [("IRS", json!([listed])), ("second", json!([]))] {
            let found = node.get(&format!("{}?search={search}", kind.path)).await;
            assert_eq!(found["items"], items, "{path}");
        }
        for (method, suffix, body, difference) in [
            ("PATCH", "", Some(kind.change.clone()), kind.change.clone()),
            ("POST", "/disable", None, json!({"enabled": false})),
            ("POST", "/enable", None, json!({"enabled": true})),
        ] {
            let changed = node.must(method, &format!("{path}{suffix}"), body).await;
            assert_ne!(changed["revision"], expected["revision"], "{path}{suffix}");
            expected["revision"] = changed["revision"].clone();
            for (field, value) in difference.as_object().unwrap() {
                expected[field] = value.clone();
            }
            if kind.path == "signing-keys" {
                expected["active"] = expected["enabled"].clone();
            }
            assert_eq!(changed, expected, "all other fields keep their value");
        }
        assert_eq!(node.status("DELETE", &path, None).await, 204, "{path}");
        assert_eq!(node.status("GET", &path, None).await, 404, "{path}");
    }
}

#[tokio::test]
async fn a_preview_of_any_change_changes_nothing() {
    for kind in kinds() {
        let (node, path) = (node().await, kind.one("first"));
        let preview = async |method: &str, path: String, body: Option<Value>| {
            let before = node.administrator.state().revision();
            let answer = node.root(method, &format!("{path}?preview=true"), body).await;
            assert_eq!(answer.status, 200, "{method} {path}: {}", answer.body);
            assert_eq!(answer.body["would_lock_out"], 0, "{method} {path}");
            assert_eq!(node.administrator.state().revision(), before, "{method} {path}");
        };
        preview("POST", kind.path.to_owned(), Some(kind.named("first"))).await;
        node.post(kind.path, kind.named("first")).await;
        preview("PATCH", path.clone(), Some(kind.change.clone())).await;
        preview("POST", format!("{path}/disable"), None).await;
        node.post(&format!("{path}/disable"), None).await;
        preview("POST", format!("{path}/enable"), None).await;
        preview("DELETE", path, None).await;
    }
}

#[tokio::test]
async fn pages_of_one_object_add_up_to_the_whole_list() {
    for kind in kinds() {
        let node = node().await;
        for (name, number) in [("b", 1), ("c", 2), ("a", 3)] {
            // Addresses and domains must be unique too.
            let settings = kind.named(name).to_string().replace("a.test", &format!("{name}.test"));
            let settings = settings.replace("192.0.2.", &format!("10.0.{number}."));
            node.post(kind.path, serde_json::from_str(&settings).ok()).await;
        }
        let (mut items, mut after) = (Vec::new(), Some(String::new()));
        while let Some(cursor) = after {
            let page = node.get(&format!("{}?limit=1{cursor}", kind.path)).await;
            items.push(page["items"][0].clone());
            after = page["next"].as_str().map(|next| format!("&after={next}"));
        }
        assert!(items.len() >= 3, "{}", kind.path);
        assert_eq!(node.get(kind.path).await["items"], json!(items));
    }
}

#[tokio::test]
async fn a_patch_changes_single_settings_of_a_gateway() {
    let (node, path) = (node().await, "gateways/screen");
    let settings = json!({"kind": "console", "retries": 2, "rate": {"messages": 5, "per_s": 60}});
    let gateway = json!({"name": "screen", "channels": ["sms"], "settings": settings});
    node.post("gateways", gateway).await;
    let patch = json!({"settings_patch": {"retries": null, "rate": {"messages": 9}}});
    assert_eq!(
        node.patch(path, patch).await["settings"],
        json!({"kind": "console", "rate": {"messages": 9, "per_s": 60}})
    );
    let both = json!({"settings": settings, "settings_patch": {}});
    assert_eq!(node.wrong_fields("PATCH", path, both).await, ["settings_patch"]);
}
