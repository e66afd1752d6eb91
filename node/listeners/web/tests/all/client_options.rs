//! The RADIUS and LDAP options of clients: presets, partial changes, warnings and invalid input.

use serde_json::{Value, json};

use crate::support::{Node, column};

const GATE: &str = "clients/gate";

async fn with_gate(node: Node) -> Node {
    node.post(
        "applications",
        json!({"name": "vpn", "factors": [["password"], ["code"]]}),
    )
    .await;
    node.post("clients", client("gate", json!({}))).await;
    node
}

fn client(name: &str, mut settings: Value) -> Value {
    settings["name"] = json!(name);
    settings["networks"] = json!(["192.0.2.1"]);
    settings["application"] = json!("vpn");
    settings
}

async fn add_profile(node: &Node) {
    let profile = json!({"name": "wifi", "server_name": "wifi.example.org", "key_type": "ecdsa"});
    node.post("tls-profiles", profile).await;
}

async fn add_upstream(node: &Node) {
    let upstream = json!({"name": "nps", "servers": ["127.0.0.1:1"], "secret": "a-long-enough-secret"});
    node.post("upstreams", upstream).await;
}

async fn change(node: &Node, radius: Value) -> Value {
    node.patch(GATE, json!({"radius": radius})).await
}

fn warnings(client: &Value) -> Vec<Value> {
    client.get("warnings").map_or(Vec::new(), |all| column(all, "code"))
}

#[tokio::test]
async fn every_preset_makes_a_valid_client_that_grants_no_role() {
    let node = with_gate(Node::upgraded().await).await;
    for preset in node.get("device-presets").await["items"].as_array().unwrap() {
        let shown = change(&node, json!({"preset": preset["id"]})).await;
        for field in ["device_type", "modes", "retry_timeout_ms", "retry_tries"] {
            assert_eq!(shown[field], preset[field]);
        }
        assert_eq!(shown["radius"]["methods"], preset["methods"]);
        assert_eq!(shown["radius"]["group_attribute"], preset["group_attribute"]);
        assert!(preset["role_attribute"].is_null() || shown["radius"]["group_attribute"].is_null());
        assert_eq!(shown["require_message_authenticator"], true);
        assert_eq!(shown["device_setup"]["preset"], *preset);
    }
}

#[tokio::test]
async fn explicit_settings_win_over_a_preset_and_stay() {
    let node = with_gate(Node::upgraded().await).await;
    let asked = json!({"retry_tries": 7, "radius": {"preset": "fortigate", "methods": ["chap", "pap"]}});
    node.patch(GATE, asked).await;
    for preset in ["fortigate", ""] {
        let shown = change(&node, json!({"preset": preset})).await;
        assert_eq!(shown["retry_tries"], 7);
        assert_eq!(shown["radius"]["methods"], json!(["chap", "pap"]));
    }
}

#[tokio::test]
async fn the_group_attribute_is_sent_unless_a_rule_sets_it() {
    let node = with_gate(Node::upgraded().await).await;
    change(&node, json!({"group_attribute": "Filter-Id={group}"})).await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    node.post(
        "users/alice/tokens",
        json!({"name": "phone", "secret_base32": "A".repeat(32)}),
    )
    .await;
    let reply = async || node.post("explain", json!({"client": "gate", "user": "alice"})).await["reply"].take();
    assert!(!reply().await.to_string().contains("Filter-Id"));
    node.patch("users/alice", json!({"groups": ["sales", "staff"]})).await;
    assert_eq!(column(&reply().await["attributes"], "value"), ["sales", "staff"]);
    let rule = json!({"name": "fixed", "attributes": [{"name": "Filter-Id", "value": "guests"}]});
    node.post("reply-rules", rule).await;
    assert_eq!(column(&reply().await["attributes"], "value"), ["guests"]);
}

#[tokio::test]
async fn each_warning_disappears_when_its_advice_is_followed() {
    let node = with_gate(Node::upgraded().await).await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    let current = async || warnings(&node.get(GATE).await);
    let allow = async |methods: &[&str]| warnings(&change(&node, json!({"methods": methods})).await);
    assert!(current().await.is_empty());
    assert_eq!(
        allow(&["peap_mschapv2"]).await,
        [
            "method_needs_tls_profile",
            "mschap_fails_for_local_users",
            "push_needs_longer_timeout"
        ]
    );
    add_profile(&node).await;
    let shown = node
        .patch(GATE, json!({"retry_timeout_ms": 20_000, "radius": {}}))
        .await;
    assert_eq!(shown["device_setup"]["eap"]["domain"], "wifi.example.org");
    node.patch("policy", json!({"keep_nt_hashes": true})).await;
    assert_eq!(current().await, ["mschap_needs_new_passwords"]);
    node.put("users/alice/password", json!({"password": "Another 7 zebras"}))
        .await;
    assert!(current().await.is_empty());

    assert_eq!(allow(&["eap_tls"]).await, ["method_needs_peer_cas"]);
    assert_eq!(
        allow(&["chap", "mschapv2"]).await,
        ["chap_needs_upstream", "method_is_weak"]
    );
    add_upstream(&node).await;
    change(&node, json!({"password_upstream": "nps"})).await;
    assert_eq!(current().await, ["upstream_needs_rewrite_rule", "method_is_weak"]);
    let modes = json!({"one_step": false, "two_step": false, "passcode_only": true});
    node.patch(GATE, json!({"modes": modes, "radius": {"password_upstream": ""}}))
        .await;
    assert!(current().await.is_empty());
}

#[tokio::test]
async fn an_object_in_use_cannot_be_deleted() {
    let node = with_gate(Node::upgraded().await).await;
    add_profile(&node).await;
    add_upstream(&node).await;
    change(
        &node,
        json!({"radsec_profile": "wifi", "radsec_name": "ap.example.org"}),
    )
    .await;
    let shown = change(&node, json!({"proxy_to": ["nps"]})).await;
    assert_eq!(shown["radius"]["radsec_name"], "ap.example.org");
    let used = ["tls-profiles/wifi", "upstreams/nps"];
    for path in used {
        assert_eq!(node.status("DELETE", path, None).await, 409);
    }
    change(&node, json!({"radsec_profile": "", "proxy_to": []})).await;
    for path in used {
        node.must("DELETE", path, None).await;
    }
}

#[tokio::test]
async fn invalid_options_are_reported_at_their_fields() {
    let node = with_gate(Node::upgraded().await).await;
    for (field, value) in [
        ("preset", json!("toaster")),
        ("methods", json!([])),
        ("methods", json!(["leap"])),
        ("methods", json!(["pap", "pap"])),
        ("group_attribute", json!("Class")),
        ("group_attribute", json!("Unknown={group}")),
        ("eap_profile", json!("missing")),
        ("reauthentication_ms", json!(7 * 86_400_000 + 1)),
        ("proxy_to", json!(["missing"])),
        ("password_upstream", json!("missing")),
        ("migration_upstream", json!("missing")),
    ] {
        let wrong = node
            .wrong_fields("PATCH", GATE, json!({"radius": {field: value}}))
            .await;
        assert_eq!(wrong, [format!("radius.{field}")]);
    }
    let api = client("shop", json!({"api": true, "radius": {"methods": ["chap"]}}));
    assert_eq!(node.wrong_fields("POST", "clients", api).await, ["radius"]);
}

#[tokio::test]
async fn an_ldap_client_has_nothing_of_the_other_kinds() {
    let node = with_gate(Node::upgraded().await).await;
    let made = node.post("clients", client("wiki", json!({"ldap": {}}))).await;
    assert!(made["secret"].is_null() && made["client"]["radius"].is_null());
    let modes = json!({"one_step": true, "two_step": true, "passcode_only": false});
    for (asked, field) in [
        (json!({"modes": modes}), "modes"),
        (json!({"networks": []}), "networks"),
        (json!({"api": true}), "api"),
        (json!({"return_urls": ["https://wiki.example.org/"]}), "return_urls"),
        (json!({"radius": {"methods": ["chap"]}}), "radius"),
        (json!({"ldap": {"remember_bind_ms": 300_001}}), "ldap.remember_bind_ms"),
        (json!({"ldap": {"exempt_dns": ["cn=wiki"]}}), "ldap.directory"),
    ] {
        let wrong = node.wrong_fields("PATCH", "clients/wiki", asked).await;
        assert!(wrong.iter().any(|it| it == field), "{wrong:?}");
    }
    assert_eq!(
        node.wrong_fields("PUT", "clients/wiki/secret", json!({})).await,
        ["secrets"]
    );
    let token = json!({"name": "wiki", "client": "wiki"});
    assert_eq!(node.wrong_fields("POST", "api-tokens", token).await, ["client"]);
    assert_eq!(node.wrong_fields("PATCH", GATE, json!({"ldap": {}})).await, ["ldap"]);
    let twin = client("twin", json!({"ldap": {}}));
    assert_eq!(node.wrong_fields("POST", "clients", twin.clone()).await, ["networks"]);
    // A pending change keeps the previous address reserved.
    node.patch(
        "clients/wiki?confirm_within_ms=60000",
        json!({"networks": ["192.0.2.2"]}),
    )
    .await;
    assert_eq!(node.status("POST", "clients", twin).await, 409);
}

#[tokio::test]
async fn only_the_defaults_are_accepted_until_an_upgrade_is_finalised() {
    let node = with_gate(Node::start().await).await;
    change(&node, node.get(GATE).await["radius"].take()).await;
    let requests = [
        ("PATCH", GATE, json!({"radius": {"methods": ["chap"]}})),
        ("PATCH", "policy", json!({"keep_nt_hashes": true})),
        ("POST", "clients", client("wiki", json!({"ldap": {}}))),
    ];
    for (method, path, body) in requests.clone() {
        assert!(node.status(method, path, body).await.is_client_error());
    }
    node.finalize_upgrade().await;
    for (method, path, body) in requests {
        node.must(method, path, body).await;
    }
}
