//! Invitations, through the router, the use cases and the core.

use quorate_core::Role;
use serde_json::json;

use crate::support::{Node, column};

#[tokio::test]
async fn only_those_who_are_meant_are_invited() {
    let node = Node::upgraded().await;
    let path = "invitations";
    for name in ["alice", "bob"] {
        node.post("users", json!({"name": name})).await;
    }
    node.patch("users/alice", json!({"groups": ["sales"]})).await;
    for unclear in [
        json!({}),
        json!({"users": []}),
        json!({"group": "sales", "everybody": true}),
    ] {
        assert_eq!(
            node.root("POST", path, unclear).await.problem().errors[0].field,
            "users"
        );
    }
    let tried = node.post(path, json!({"users": ["bob"], "dry_run": true})).await;
    assert_eq!(tried, json!({"items": [{"user": "bob", "result": "no_address"}]}));
    let invited = node.post(path, json!({"group": "Sales"})).await;
    assert_eq!(invited["items"][0]["code"].as_str().unwrap().len(), 8);
    let awaited = node.get(path).await;
    assert_eq!(awaited["items"].as_array().unwrap().len(), 1);
    assert_eq!(awaited["items"][0]["user"], "alice");
}

#[tokio::test]
async fn a_new_address_replaces_the_previous_one_and_ends_the_invitation() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice", "email": "typo@example.org"}))
        .await;
    node.post("invitations", json!({"users": ["alice"]})).await;
    let kinds = async || column(&node.get("users/alice/tokens").await["items"], "kind");
    assert!(kinds().await.contains(&json!("registration")));

    let (change, auditor) = (
        json!({"mail": "alice@example.org"}),
        node.bearer_of(Role::Auditor).await,
    );
    let refused = node.with_token(&auditor, "PATCH", "users/alice", change.clone()).await;
    assert_eq!(refused.status, 403);
    node.patch("users/alice", change).await;
    assert_eq!(kinds().await, ["email"]);
    node.patch("users/alice", json!({"mail": ""})).await;
    assert!(kinds().await.is_empty());
}

#[tokio::test]
async fn a_user_who_chooses_a_password_is_invited_only_by_email() {
    let node = Node::upgraded().await;
    let mut new = json!({"name": "cora", "chooses_password": true});
    let refused = node.root("POST", "users", new.clone()).await;
    assert_eq!(refused.problem().errors[0].field, "email");
    new["email"] = json!("cora@example.org");
    assert_eq!(node.post("users", new).await["chooses_password"], true);
    let tried = node.post("invitations", json!({"users": ["cora"]})).await;
    assert_eq!(tried, json!({"items": [{"user": "cora", "result": "not_mailable"}]}));
}

#[tokio::test]
async fn a_rollout_lists_who_is_missing_until_it_is_ended() {
    let (node, at_ms) = (Node::upgraded().await, crate::support::NOW_MS + 86_400_000);
    let waves = json!([{"group": "pilot", "until_ms": at_ms}]);
    let vpn = json!({"name": "vpn", "factors": [["password"], ["code"]], "waves": waves, "others_wait": true});
    assert_eq!(node.post("applications", vpn).await["waves"], waves);
    let client = json!({"name": "gateway", "networks": ["192.0.2.0/24"], "application": "vpn"});
    node.post("clients", client).await;
    for name in ["alice", "bob"] {
        node.post("users", json!({"name": name})).await;
    }
    node.patch("users/alice", json!({"groups": ["pilot"]})).await;
    let others = json!({"application": "vpn", "enrolled": 0, "missing": 1});
    assert_eq!(node.get("rollout").await["groups"][1], others);
    let due = format!("rollout/users?until_ms={at_ms}&unreachable=true");
    assert_eq!(node.get(&due).await["items"][0]["user"], "alice");

    node.patch("users/alice", json!({"enrol_by_ms": at_ms + 1})).await;
    assert_eq!(node.get(&due).await["items"], json!([]));
    node.patch("applications/vpn", json!({"passthru_until_ms": 0})).await;
    assert_eq!(node.get("rollout").await["groups"], json!([]));
}
