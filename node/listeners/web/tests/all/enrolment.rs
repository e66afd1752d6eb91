//! The settings that keep a weak way in from opening a strong one.

use quorate_core::Role;
use serde_json::{Value, json};

use crate::support::Node;

const POLICY: &str = "policy";

/// Creates a portal with these settings, and returns its application.
async fn portal(node: &Node, name: &str, mut settings: Value) -> Value {
    settings["name"] = name.into();
    settings["url"] = format!("https://{name}.test").into();
    let portal = node.post("portals", settings).await;
    let path = format!("applications/{}", portal["application"].as_str().unwrap());
    node.get(&path).await
}

#[tokio::test]
async fn new_settings_need_the_level_and_survive_changes_that_omit_them() {
    let node = Node::start().await;
    let application = json!({"name": "vpn", "factors": [["password"], ["code"]]});
    node.post("applications", application).await;
    let vpn = "applications/vpn";
    let settings = [
        (POLICY, "password_enrolment", json!(false), json!({"lock_ms": 60_000})),
        (POLICY, "invite_at_sign_in", json!(true), json!({"lock_ms": 75_000})),
        (POLICY, "address_wait_ms", json!(60_000), json!({"lock_ms": 90_000})),
        (POLICY, "default_country", json!("49"), json!({"lock_ms": 120_000})),
        (vpn, "refuses_spare_codes", json!(true), json!({"enrolment": "off"})),
        (
            vpn,
            "refuses_trust",
            json!(true),
            json!({"as_policy": true, "enrolment": "off"}),
        ),
    ];
    for (path, field, value, _) in &settings {
        let refused = node.root("PATCH", path, json!({*field: value})).await;
        assert!(
            refused.problem().detail.unwrap().contains("newer cluster level"),
            "{field}"
        );
    }
    node.finalize_upgrade().await;
    for (path, field, value, other) in settings {
        node.patch(path, json!({field: value})).await;
        assert_eq!(node.patch(path, other).await[field], value);
    }
    let policy = node.patch(POLICY, json!({"address_wait_ms": 0})).await;
    assert!(policy.get("address_wait_ms").is_none());
}

#[tokio::test]
async fn a_new_portal_copies_the_strictest_one_unless_the_policy_allows_passwords() {
    let node = Node::upgraded().await;
    for name in ["first", "second"] {
        assert_eq!(portal(&node, name, json!({})).await["factors"], json!([["password"]]));
    }
    let strict = json!({"name": "strict", "factors": [["password"], ["totp"]], "enrolment": "registration_code"});
    node.post("applications", strict.clone()).await;
    portal(&node, "invited", json!({"application": "strict"})).await;
    let copy = portal(&node, "login", json!({})).await;
    assert_eq!(copy["factors"], strict["factors"]);
    assert_eq!(copy["enrolment"], strict["enrolment"]);
    node.patch(POLICY, json!({"password_enrolment": true})).await;
    assert_eq!(portal(&node, "open", json!({})).await["factors"], json!([["password"]]));
}

#[tokio::test]
async fn a_new_portal_requires_an_invitation_beside_a_restricted_one() {
    for (method, path, restriction) in [
        ("PATCH", "portals/staff", json!({"geo_profile": "home"})),
        ("PATCH", "clients/staff", json!({"networks": ["10.0.0.0/8"]})),
        ("PATCH", "clients/staff", json!({"required_groups": ["staff"]})),
        (
            "POST",
            "rules",
            json!({"name": "guests", "when": {"client": "staff"}, "refuse": true}),
        ),
    ] {
        let node = Node::upgraded().await;
        node.post("geo-profiles", json!({"name": "home", "allow": ["ch"]}))
            .await;
        portal(&node, "staff", json!({})).await;
        node.must(method, path, restriction).await;
        assert_eq!(
            portal(&node, "login", json!({})).await["enrolment"],
            "registration_code",
            "{path}"
        );
    }
}

#[tokio::test]
async fn only_an_admin_allows_enrolment() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice"})).await;
    let path = "users/alice/allow-enrolment";
    for (role, status) in [(Role::Helpdesk, 403), (Role::Admin, 200)] {
        let bearer = node.bearer_of(role).await;
        assert_eq!(node.with_token(&bearer, "POST", path, Value::Null).await.status, status);
    }
}

#[tokio::test]
async fn earlier_credentials_of_staff_are_listed_until_they_are_confirmed() {
    let node = Node::start().await;
    for (name, role) in [("alice", "auditor"), ("bob", "user")] {
        node.post(
            "users",
            json!({"name": name, "role": role, "password": "Seven green lantern5"}),
        )
        .await;
    }
    let early = node.root("GET", "users?unconfirmed=true", None).await;
    assert!(early.problem().detail.unwrap().contains("newer cluster level"));
    node.finalize_upgrade().await;
    let password = |status: &str| json!([{"kind": "password", "status": status}]);
    let report = node.get("users?unconfirmed=true").await;
    assert_eq!(report["items"][0]["credentials"], password("unreviewed"));
    assert_eq!(report["items"][1], Value::Null);

    let promoted = node
        .patch("users/bob/access?allow_lockout=1", json!({"role": "auditor"}))
        .await;
    assert_eq!(promoted["credentials"], password("accepted"));
    node.post("users/alice/confirm-credentials", None).await;
    assert_eq!(node.get("users?unconfirmed=true").await["items"], json!([]));
}

#[tokio::test]
async fn an_admin_is_told_who_can_change_what_protects_super_admins() {
    let node = Node::upgraded().await;
    node.post("reset-profiles", json!({"name": "staff"})).await;
    let (admin, path) = (node.bearer().await, "applications/password-reset");
    let refused = node
        .with_token(&admin, "PATCH", path, json!({"own": {"lock_ms": 60_000}}))
        .await;
    assert_eq!(refused.status, 403);
    assert!(refused.problem().detail.unwrap().contains("Only a super admin"));
}
