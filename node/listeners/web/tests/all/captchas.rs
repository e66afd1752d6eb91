//! CAPTCHA profiles, through the router, the use cases and the core.

use serde_json::json;

use crate::support::Node;

#[tokio::test]
async fn a_profile_lives_through_every_endpoint_and_keeps_its_secret() {
    let node = Node::upgraded().await;
    let (all, one) = ("captchas", "captchas/robots");
    node.post(all, json!({"name": "robots", "service_url": "https://a.test"}))
        .await;
    let keys = json!({"kind": "recaptcha_v2", "site_key": "public", "secret_key": "hunter2"});
    node.patch(one, keys).await;
    node.patch(one, json!({"kind": "recaptcha_v3"})).await;
    for (field, wrong) in [
        ("secret_key", json!({"service_url": "https://b.test"})),
        ("kind", json!({"kind": "riddle"})),
        ("proxy", json!({"proxy": "socks5://a.test:1080"})),
        ("effort", json!({"effort": 0})),
    ] {
        assert_eq!(node.root("PATCH", one, wrong).await.problem().errors[0].field, field);
    }
    let shown = node.get(one).await;
    assert!(!shown.to_string().contains("hunter2"));
    assert_eq!(node.get(all).await["items"], json!([shown]));
    for (verb, enabled) in [("disable", false), ("enable", true)] {
        assert_eq!(node.post(&format!("{one}/{verb}"), None).await["enabled"], enabled);
    }
    for (captcha, status) in [("robots", 409), ("", 204)] {
        node.patch("console", json!({"captcha": captcha})).await;
        assert_eq!(node.status("DELETE", one, None).await, status);
    }
}
