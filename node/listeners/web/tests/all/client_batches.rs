//! Labels, and changes to many clients.

use serde_json::{Value, json};

use crate::support::{Node, column};

/// The clients `a` and `b` differ only in that `b` has a label.
async fn node() -> Node {
    let node = Node::upgraded().await;
    let strict = json!({"name": "strict", "factors": [["password"], ["code"]]});
    node.post("applications", strict).await;
    node.post("clients", device("a", "192.0.2.1")).await;
    node.post("clients", device("b", "192.0.2.2")).await;
    node.patch("clients/b", json!({"labels": ["Lab"]})).await;
    node
}

fn device(name: &str, address: &str) -> Value {
    json!({"name": name, "networks": [address], "application": "strict", "secret": "a long secret"})
}

/// The plan, and whether it could be applied.
async fn apply(node: &Node, batch: Value) -> (Value, bool) {
    let plan = node.post("client-batches/plan", batch.clone()).await;
    let request = json!({"batch": batch, "plan": plan["id"]});
    let status = node.status("POST", "client-batches/apply", request).await;
    (plan, status.is_success())
}

#[tokio::test]
async fn a_batch_creates_all_clients_or_none_and_leaves_existing_ones() {
    let node = node().await;
    let (existing, new) = (device("a", "192.0.2.1"), device("c", "192.0.2.2"));
    let (plan, is_applied) = apply(&node, json!({"create": [existing, new, device("d", "nowhere")]})).await;
    assert!(!is_applied);
    assert_eq!(plan["mistakes"][0]["field"], "client[2].networks[0]");
    assert_eq!(node.status("GET", "clients/c", None).await, 404);

    let (plan, is_applied) = apply(&node, json!({"create": [existing, new]})).await;
    assert!(is_applied);
    assert_eq!(column(&plan["warnings"], "clients"), [json!(["a"]), json!(["c"])]);
    assert_eq!(node.get("clients/a").await["networks"], json!(["192.0.2.1/32"]));
    assert_eq!(node.get("clients/c").await["secrets"], 1);
}

#[tokio::test]
async fn a_device_that_would_get_no_client_is_a_mistake() {
    let node = node().await;
    let (plan, is_applied) = apply(&node, json!({"create": [device("a", "192.0.2.9")]})).await;
    assert!(
        !is_applied && plan["mistakes"][0]["field"] == "client[0].networks",
        "{plan}"
    );

    let crowd = Vec::from_iter((0..65).map(|n| device(&format!("sw{n}"), "192.0.2.7")));
    let (plan, is_applied) = apply(&node, json!({"create": crowd})).await;
    let mistakes = plan["mistakes"].to_string();
    assert!(
        !is_applied && mistakes.contains("192.0.2.7/32 already has 64"),
        "{mistakes}"
    );
}

#[tokio::test]
async fn a_bulk_action_changes_only_the_selected_clients_and_settings() {
    let node = node().await;
    let (other, mut expected) = (node.get("clients/a").await, node.get("clients/b").await);
    assert!(
        apply(
            &node,
            json!({"with_label": "lab", "add_labels": ["old"], "enabled": false})
        )
        .await
        .1
    );
    let changed = node.get("clients/b").await;
    (expected["labels"], expected["enabled"]) = (json!(["lab", "old"]), json!(false));
    expected["revision"] = changed["revision"].clone();
    assert_eq!(changed, expected);

    node.post("rules", json!({"name": "r", "refuse": true, "when": {"client": "b"}}))
        .await;
    assert!(!apply(&node, json!({"clients": ["a", "b"], "delete": true})).await.1);
    assert!(!apply(&node, json!({"clients": ["a"], "add_labels": ["lab."]})).await.1);
    assert_eq!(node.get("clients/a").await, other);
}

#[tokio::test]
async fn rules_keep_their_labels_unless_a_request_removes_them() {
    let node = node().await;
    let attributes = json!([{"name": "Class", "value": "x"}]);
    for (kind, mut rule) in [
        ("rules", json!({"name": "r", "refuse": true})),
        ("reply-rules", json!({"name": "r", "attributes": attributes})),
    ] {
        rule["when"] = json!({"client_labels": ["LAB"]});
        node.post(kind, rule).await;
        for (sent, kept) in [(json!({"groups": ["x"]}), json!(["lab"])), (json!({}), Value::Null)] {
            let changed = node.patch(&format!("{kind}/r"), json!({"when": sent})).await;
            assert_eq!(changed["when"]["client_labels"], kept, "{kind}");
        }
    }
}

#[tokio::test]
async fn reports_and_replies_tell_clients_apart_by_their_labels() {
    let node = node().await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    node.post("applications", json!({"name": "light", "factors": [["password"]]}))
        .await;
    let (when, attributes) = (
        json!({"client_labels": ["lab"]}),
        json!([{"name": "Class", "value": "of-lab"}]),
    );
    node.post("rules", json!({"name": "r", "application": "light", "when": when}))
        .await;
    node.post(
        "reply-rules",
        json!({"name": "r", "attributes": attributes, "when": when}),
    )
    .await;
    let ways = node.get("policy/weakest?role=user").await;
    assert_eq!(ways["ways"][0]["chain"], "password → b");
    for (client, is_sent) in [("a", false), ("b", true)] {
        let explained = node.post("explain", json!({"client": client, "user": "alice"})).await;
        assert_eq!(explained.to_string().contains("of-lab"), is_sent, "{client}");
    }
    let (plan, _) = apply(&node, json!({"clients": ["b"], "remove_labels": ["lab"]})).await;
    let lockouts = plan.get("lockout_warning").unwrap_or(&plan["effect"]);
    assert_eq!(lockouts["would_lock_out"], 1);
}

#[tokio::test]
async fn a_preset_for_administrators_works_without_a_group_but_warns() {
    let node = node().await;
    let open = node
        .patch("clients/a", json!({"radius": {"preset": "cisco-ios"}}))
        .await;
    assert_eq!(column(&open["warnings"], "code"), ["preset_needs_group"]);
    let limited = node.patch("clients/a", json!({"required_groups": ["admins"]})).await;
    assert_eq!(limited["warnings"], Value::Null);
}
