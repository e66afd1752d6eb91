//! Scopes are assigned and shown, and the policy protects admins from each other.

use quorate_api::Confidential;
use serde_json::{Value, json};

use crate::support::{Node, column};

async fn node() -> Node {
    let node = Node::upgraded().await;
    node.post("scopes", json!({"name": "clinic", "groups": ["nurses"]}))
        .await;
    node
}

async fn apply(node: &Node, configuration: Value) {
    let plan = node
        .post("configuration/plan", json!({"configuration": configuration}))
        .await;
    assert_eq!(plan["mistakes"], json!([]));
    node.post(
        "configuration/apply",
        json!({"configuration": configuration, "plan": plan["id"]}),
    )
    .await;
}

#[tokio::test]
async fn a_scope_counts_its_users_and_names_its_holders() {
    let node = node().await;
    node.post("users", json!({"name": "nina"})).await;
    node.patch("users/nina", json!({"groups": ["Nurses"]})).await;
    for (path, name) in [("users", "hal"), ("api-tokens", "hr"), ("oauth-clients", "bot")] {
        node.post(path, json!({"name": name, "role": "helpdesk", "scopes": ["clinic"]}))
            .await;
        assert_eq!(node.get(&format!("{path}/{name}")).await["scopes"], json!(["clinic"]));
        for (role, scope) in [("super_admin", "clinic"), ("admin", "unknown")] {
            let wrong = json!({"name": "other", "role": role, "scopes": [scope]});
            assert_eq!(node.wrong_fields("POST", path, wrong).await, ["scopes"], "{path}");
        }
    }
    let scope = node.get("scopes/clinic").await;
    assert_eq!(scope["users"], 1);
    assert_eq!(column(&scope["holders"], "name"), ["hr", "bot", "hal"]);
    assert_eq!(node.status("DELETE", "scopes/clinic", None).await, 409);
}

#[tokio::test]
async fn only_a_super_admin_who_asks_for_it_lifts_a_limit() {
    let node = node().await;
    node.post(
        "users",
        json!({"name": "hal", "role": "helpdesk", "scopes": ["clinic"]}),
    )
    .await;
    let (admin, path) = (node.bearer().await, "users/hal/access");
    for change in [json!({"unscoped": true}), json!({"scopes": ["unknown"]})] {
        let refused = node.with_token(&admin, "PATCH", path, change).await;
        assert_eq!(refused.problem().permission.as_deref(), Some("manage_scopes"));
    }
    assert_eq!(node.patch(path, json!({"scopes": []})).await["scopes"], json!([]));
    assert_eq!(node.patch(path, json!({"unscoped": true})).await["scopes"], Value::Null);

    let agent = |more: Value| {
        let mut entry = json!({"name": "bot", "role": "admin"});
        entry.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        json!({"oauth_client": [entry]})
    };
    for (more, expected) in [
        (json!({}), Value::Null),
        (json!({"scopes": ["clinic"]}), json!(["clinic"])),
        (json!({"requests_per_second": 5}), json!(["clinic"])),
        (json!({"unscoped": true}), Value::Null),
    ] {
        apply(&node, agent(more)).await;
        assert_eq!(node.get("configuration").await["oauth_client"][0]["scopes"], expected);
    }
}

#[tokio::test]
async fn callers_learn_their_scopes_and_remaining_permissions() {
    let node = node().await;
    let made = node
        .post(
            "api-tokens",
            json!({"name": "hr", "role": "admin", "scopes": ["clinic"]}),
        )
        .await;
    let scoped = Confidential::new(made["bearer"].as_str().unwrap());
    for (bearer, scopes, configures) in [
        (scoped, json!(["clinic"]), false),
        (node.bearer().await, Value::Null, true),
    ] {
        let own = node.with_token(&bearer, "GET", "access", None).await.body;
        let has = |permission: &str| own["permissions"].as_array().unwrap().contains(&json!(permission));
        assert_eq!(
            (&own["scopes"], has("manage_users"), has("manage_clients")),
            (&scopes, true, configures)
        );
    }
}

#[tokio::test]
async fn the_policy_keeps_an_admin_out_of_another_admins_account() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "ann", "role": "admin"})).await;
    let admin = node.bearer().await;
    assert_eq!(node.get("policy").await["has_unprotected_admins"], true);
    node.patch("policy", json!({"protect_admins": true})).await;
    // A file that does not know the setting leaves it on.
    apply(&node, json!({"policy": {"max_code_failures": 4}})).await;
    assert_eq!(node.get("policy").await["has_unprotected_admins"], Value::Null);
    assert_eq!(node.get("configuration").await["policy"]["protect_admins"], true);

    let own = json!({"old_password": "a guess", "new_password": "Another password 7!"});
    for (method, path, body) in [
        ("PUT", "users/ann/password", json!({"password": "Another password 7!"})),
        ("POST", "users/ann/own-password", own),
        ("POST", "users/ann/tokens", json!({"kind": "totp"})),
        ("PATCH", "users/ann", json!({"name": "anna"})),
        ("PATCH", "users/ann/access", json!({"role": "user"})),
        ("POST", "users", json!({"name": "puppet", "role": "admin"})),
    ] {
        let refused = node.with_token(&admin, method, path, body).await;
        assert_eq!(refused.status, 403, "{path}: {}", refused.body);
        assert!(
            refused.problem().detail.unwrap().contains("only a super admin"),
            "{path}"
        );
    }
    assert_eq!(
        node.with_token(&admin, "POST", "users/ann/sign-in-link", None)
            .await
            .status,
        403
    );
    let invited = node
        .with_token(&admin, "POST", "invitations", json!({"users": ["ann"]}))
        .await;
    assert_eq!(column(&invited.body["items"], "result"), ["protected_admin"]);
    assert_eq!(
        node.with_token(&admin, "POST", "users/ann/disable", None).await.status,
        200
    );
}
