//! Portals and their profiles, through the router, the use cases and the core.

use serde_json::{Value, json};

use crate::support::{Node, column};

async fn names(node: &Node, kind: &str) -> Vec<Value> {
    column(&node.get(kind).await["items"], "name")
}

#[tokio::test]
async fn portals_and_profiles_live_through_every_endpoint() {
    let node = Node::upgraded().await;
    let kinds = [
        ("geo-profiles", json!({"name": "a", "allow": ["ch"]})),
        (
            "syslog-profiles",
            json!({"name": "a", "address": "[::1]:514", "transport": "udp"}),
        ),
        (
            "portals",
            json!({"name": "a", "url": "https://A.test:443/", "geo_profile": "b", "syslog_profile": "b"}),
        ),
    ];
    for (kind, body) in kinds.clone() {
        node.post(kind, body).await;
        assert_eq!(node.post(&format!("{kind}/a/disable"), None).await["enabled"], false);
        assert_eq!(node.post(&format!("{kind}/a/enable"), None).await["enabled"], true);
        node.patch(&format!("{kind}/a"), json!({"name": "b"})).await;
        assert_eq!(names(&node, kind).await, ["b"]);
    }
    assert_eq!(node.get("portals/b").await["url"], "https://a.test");
    let tested = node.post("geo-profiles/b/test", json!({"address": "129.132.0.1"}));
    assert_eq!(tested.await, json!({"allowed": true, "place": "CH", "area": "CH"}));
    for used in ["geo-profiles/b", "syslog-profiles/b", "clients/a", "applications/a"] {
        assert_eq!(node.status("DELETE", used, None).await, 409);
    }
    for (kind, _) in kinds.iter().rev() {
        node.must("DELETE", &format!("{kind}/b"), None).await;
    }
    assert!(names(&node, "clients").await.is_empty() && names(&node, "applications").await.is_empty());
}

#[tokio::test]
async fn an_application_of_the_same_name_is_neither_taken_nor_deleted() {
    let node = Node::upgraded().await;
    let own = json!({"name": "staff", "factors": [["password"], ["sms"]]});
    let own = node.post("applications", own).await;
    node.post("portals", json!({"name": "staff", "url": "https://a.test"}))
        .await;
    assert_eq!(names(&node, "applications").await, ["staff", "staff-2"]);
    let changed = node.patch("portals/staff", json!({"application": "staff"}));
    assert_eq!(changed.await["application"], own["id"]);
    node.must("DELETE", "portals/staff", None).await;
    assert_eq!(names(&node, "applications").await, ["staff"]);
}

#[tokio::test]
async fn every_wrong_field_is_named() {
    let node = Node::upgraded().await;
    for (kind, mut body, fields) in [
        (
            "portals",
            json!({"url": "https://localhost:1", "application": "x"}),
            "application url",
        ),
        (
            "portals",
            json!({"url": "https://192.0.2.1", "geo_profile": "x"}),
            "url geo_profile",
        ),
        (
            "portals",
            json!({"methods": ["x"], "own_addresses": ["totp"]}),
            "url methods own_addresses",
        ),
        (
            "geo-profiles",
            json!({"allow": ["DE", "UK"], "deny": ["Bayern"]}),
            "allow[1] deny[0]",
        ),
        ("geo-profiles", json!({"allow_others": false}), "allow"),
        ("syslog-profiles", json!({"address": "logs"}), "address ca"),
        (
            "syslog-profiles",
            json!({"address": "logs:1", "ca": "/etc/ca.pem"}),
            "ca",
        ),
    ] {
        body["name"] = "a".into();
        let errors = node.root("POST", kind, body).await.body["errors"].take();
        assert_eq!(column(&errors, "field"), Vec::from_iter(fields.split(' ')));
    }
    assert!(names(&node, "clients").await.is_empty());
}
