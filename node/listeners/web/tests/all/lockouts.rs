//! Lockouts that only warn scripts.

use quorate_api::LOCKED_OUT_HEADER;
use serde_json::{Value, json};

use crate::support::Node;

/// A node where alice logs in to the client `vpn` with her password.
async fn node() -> Node {
    let node = Node::upgraded().await;
    node.post("applications", json!({"name": "vpn", "factors": [["password"]]}))
        .await;
    let client = json!({"name": "vpn", "networks": ["192.0.2.1"], "application": "vpn"});
    node.post("clients", client).await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    node
}

fn alice() -> Value {
    json!({"would_lock_out": 1, "first": [{"user": "alice", "application": "vpn"}]})
}

/// Makes a change, and returns its warning.
async fn warning(node: &Node, method: &str, path: &str, body: Value) -> Option<Value> {
    let answer = node.root(method, path, body).await;
    assert!(answer.status.is_success(), "{}", answer.body);
    Some(serde_json::from_slice(answer.headers.get(LOCKED_OUT_HEADER)?.as_bytes()).unwrap())
}

#[tokio::test]
async fn allowing_only_chap_is_previewed_and_warns_unless_it_is_forced() {
    let (node, only) = (node().await, |method: &str| json!({"radius": {"methods": [method]}}));
    assert_eq!(node.patch("clients/vpn?preview=1", only("chap")).await, alice());
    for (path, method, expected) in [
        ("clients/vpn", "chap", Some(alice())),
        ("clients/vpn", "pap", None),
        ("clients/vpn?allow_lockout=1", "chap", None),
    ] {
        assert_eq!(warning(&node, "PATCH", path, only(method)).await, expected);
    }
}

#[tokio::test]
async fn disabling_the_only_sms_gateway_is_previewed_and_warns() {
    let node = node().await;
    let gateway = json!({"name": "screen", "channels": ["sms"], "settings": {"kind": "console"}});
    node.post("gateways", gateway).await;
    node.post(
        "users/alice/tokens",
        json!({"kind": "sms", "address": "+491700000101", "verified": true}),
    )
    .await;
    node.patch("applications/vpn", json!({"factors": [["password"], ["sms"]]}))
        .await;
    let preview = node.root("POST", "gateways/screen/disable?preview=1", None).await;
    assert_eq!(preview.body, alice());
    let warned = warning(&node, "POST", "gateways/screen/disable", Value::Null).await;
    assert_eq!(warned, Some(alice()));
}

#[tokio::test]
async fn a_configuration_that_allows_only_chap_is_applied_with_a_warning() {
    let node = node().await;
    let client =
        json!({"name": "vpn", "networks": ["192.0.2.1"], "application": "vpn", "radius": {"methods": ["chap"]}});
    let mut request = json!({"configuration": {"client": [client]}});
    let plan = node.post("configuration/plan", request.clone()).await;
    assert_eq!(
        ["effect", "lockout_warning"].map(|it| &plan[it]["would_lock_out"]),
        [0, 1]
    );
    request["plan"] = plan["id"].clone();
    assert_eq!(
        warning(&node, "POST", "configuration/apply", request).await,
        Some(alice())
    );
}
