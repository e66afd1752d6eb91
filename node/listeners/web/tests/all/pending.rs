//! Pending changes, through the router, the use cases and the core.

use crate::support::Node;
use quorate_api::ProblemKind;
use quorate_core::Role;
use serde_json::json;

/// A node with an application and a rule.
async fn node() -> Node {
    let node = Node::start().await;
    let application = json!({"name": "vpn", "factors": [["password"], ["code"]]});
    node.post("applications", application).await;
    let rule = json!({"name": "guests", "application": "vpn", "when": {"user": "guest-*"}});
    node.post("rules", rule).await;
    node
}

#[tokio::test]
async fn a_change_waits_is_listed_and_is_confirmed_or_undone() {
    let node = node().await;
    let refuse = json!({"refuse": true});
    let path = "rules/guests?confirm_within_ms=600000";
    let changed = node.patch(path, refuse).await;
    assert_eq!(changed["refuse"], true);
    let waiting = node.get("pending-changes").await["items"].clone();
    assert_eq!(waiting.as_array().unwrap().len(), 1);
    assert_eq!(waiting[0]["change"], "change_rule");
    assert_eq!(waiting[0]["name"], "guests");
    assert_eq!(waiting[0]["actor"], "uid 0");
    assert_eq!(waiting[0]["object"], changed["id"]);
    assert_eq!(waiting[0]["revision"], changed["revision"]);
    let status = node.get("cluster").await;
    assert_eq!(status["pending_changes"], waiting);

    let meanwhile = node.root("POST", "rules/guests/disable", None).await;
    assert_eq!(meanwhile.status, 409, "{}", meanwhile.body);
    let id = waiting[0]["id"].as_str().unwrap();
    assert!(
        meanwhile.problem().detail.unwrap().contains(id),
        "it names the pending change"
    );
    node.post(&format!("pending-changes/{id}/confirm"), None).await;
    node.post("rules/guests/disable", None).await;

    let gone = node.root("DELETE", path, None).await;
    assert_eq!(gone.status, 204, "{}", gone.body);
    let waiting = node.get("pending-changes").await["items"].clone();
    let id = waiting[0]["id"].as_str().unwrap();
    let undo = format!("pending-changes/{id}/undo");
    node.post(&undo, None).await;
    let back = node.get("rules/guests").await;
    assert_eq!((&back["refuse"], &back["enabled"]), (&json!(true), &json!(false)));
    assert_eq!(node.status("POST", &undo, None).await, 404);
}

#[tokio::test]
async fn every_kind_of_change_that_may_wait_takes_the_parameter() {
    let node = node().await;
    let spare = json!({"name": "spare", "factors": [["password"]]});
    node.post("applications", spare).await;
    let client = json!({"name": "gate", "networks": ["192.0.2.1"], "application": "vpn"});
    node.post("clients", client).await;
    let changes = [
        ("PATCH", "policy", Some(json!({"totp_window": 2}))),
        ("PATCH", "roles/admin", Some(json!({"mfa_required": false}))),
        ("PATCH", "clients/gate", Some(json!({"networks": ["192.0.2.2"]}))),
        ("POST", "clients/gate/disable", None),
        ("POST", "clients/gate/enable", None),
        ("PUT", "clients/gate/secret", Some(json!({}))),
        ("DELETE", "clients/gate", None),
        ("PATCH", "applications/spare", Some(json!({"name": "other"}))),
        ("POST", "applications/spare/disable", None),
        ("POST", "applications/spare/enable", None),
        ("DELETE", "applications/spare", None),
        ("PATCH", "rules/guests", Some(json!({"position": 1}))),
        ("POST", "rules/guests/disable", None),
        ("POST", "rules/guests/enable", None),
        ("POST", "rules", Some(json!({"name": "new", "refuse": true}))),
        ("DELETE", "rules/guests", None),
    ];
    for (method, path, body) in changes {
        let asked = format!("{path}?confirm_within_ms=600000");
        let made = node.root(method, &asked, body).await;
        assert!(made.status.is_success(), "{method} {path}: {}", made.body);
        let waiting = node.get("pending-changes").await["items"].clone();
        assert_eq!(waiting.as_array().unwrap().len(), 1, "{method} {path}");
        let id = waiting[0]["id"].as_str().unwrap();
        node.post(&format!("pending-changes/{id}/undo"), None).await;
    }
    let wrong = node
        .root("POST", "rules/guests/disable?confirm_within_ms=5", None)
        .await;
    assert_eq!(wrong.wrong_fields(), ["confirm_within_ms"]);
    let unknown = node.root("POST", "rules/guests/disable?confirm_within=5", None).await;
    assert_eq!(unknown.status, 422, "{}", unknown.body);
    let rule = node.get("rules/guests").await;
    assert_eq!(rule["enabled"], true, "nothing was changed");
}

#[tokio::test]
async fn one_settles_what_one_may_change() {
    let node = node().await;
    let change = json!({"totp_window": 2});
    node.patch("policy?confirm_within_ms=600000", change).await;
    let waiting = node.get("pending-changes").await["items"].clone();
    let confirm = format!("pending-changes/{}/confirm", waiting[0]["id"].as_str().unwrap());
    for (role, missing) in [
        (Role::Auditor, "settle_changes"),
        (Role::Helpdesk, "settle_changes"),
        (Role::Admin, "manage_policy"),
    ] {
        let bearer = node.bearer_of(role).await;
        let problem = node.with_token(&bearer, "POST", &confirm, None).await.problem();
        assert_eq!(problem.kind, ProblemKind::Forbidden, "{role:?}");
        assert_eq!(problem.permission.as_deref(), Some(missing), "{role:?}");
    }
    node.post(&confirm, None).await;
}
