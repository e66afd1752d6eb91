//! The settings of single sign-on, and who may list and end sessions.

use quorate_core::Role;
use serde_json::json;

use crate::support::Node;

#[tokio::test]
async fn only_a_new_login_page_uses_single_sign_on_by_default() {
    let node = Node::upgraded().await;
    node.post("applications", json!({"name": "web", "factors": [["password"]]}))
        .await;
    node.post("portals", json!({"name": "login", "url": "https://login.test"}))
        .await;
    let urls = json!(["https://wiki.test/back"]);
    node.post(
        "clients",
        json!({"name": "wiki", "application": "web", "return_urls": urls}),
    )
    .await;
    node.post("clients", json!({"name": "shop", "application": "web", "api": true}))
        .await;
    node.patch("clients/shop", json!({"return_urls": urls})).await;
    assert_eq!(node.get("clients/wiki").await["single_sign_on"], true);
    assert_eq!(node.get("clients/shop").await["single_sign_on"], false);

    node.patch(
        "portals/login",
        json!({"sso_idle_ms": 60_000, "sso_absolute_ms": 90_000}),
    )
    .await;
    let portal = node.patch("portals/login", json!({"sso_idle_ms": 0})).await;
    assert_eq!(
        (portal.get("sso_idle_ms"), &portal["sso_absolute_ms"]),
        (None, &json!(90_000))
    );
}

#[tokio::test]
async fn the_helpdesk_reaches_the_sessions_of_users_but_not_those_of_administrators() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice"})).await;
    let helpdesk = node.bearer_of(Role::Helpdesk).await;
    let status = async |method: &str, path: &str| node.with_token(&helpdesk, method, path, None).await.status;
    assert_eq!(status("GET", "users/alice/sessions").await, 200);
    assert_eq!(status("DELETE", "users/alice/sessions").await, 204);
    assert_eq!(status("DELETE", "users/alice/sessions/e-0000000000000001").await, 404);
    node.patch("users/alice/access", json!({"role": "admin", "mfa": "exempt"}))
        .await;
    assert_eq!(status("GET", "users/alice/sessions").await, 403);
    assert_eq!(status("DELETE", "users/alice/sessions").await, 403);
}
