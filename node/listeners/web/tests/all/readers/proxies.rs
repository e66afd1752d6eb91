//! HTTP proxies and their passwords.

use quorate_core::{Level, SealedPlace};
use serde_json::json;

use super::{Field, assert_complete, gateways, node, node_at, values_of};
use crate::support::Node;

/// What is entered, with which password, and what is then shown.
const FORMS: [(&str, &str, &str); 3] = [
    (" HTTP://Proxy.test:3128/ ", "", "proxy.test:3128"),
    ("[::1]:3128", "", "[::1]:3128"),
    ("http://Mfa%40corp@proxy.test:80", "s3cret", "Mfa@corp@proxy.test:80"),
];

#[tokio::test]
async fn every_field_reads_every_form_and_seals_the_password() {
    let fields = Field::all("proxy");
    for field in &fields {
        let node = node().await;
        for (typed, password, shown) in FORMS {
            let asked = json!({"proxy": typed, "proxy_password": password});
            field.assert_reads(&node, asked, |it| *it == shown).await;
        }
        for (typed, password, wrong) in [
            ("proxy.test", "", "proxy"),
            ("socks5://proxy.test:1080", "", "proxy"),
            ("http://mfa:s3cret@proxy.test:3128", "", "proxy"),
            ("proxy.test:3128", "s3cret", "proxy"),
            ("mfa@proxy.test:3128", "", "proxy_password"),
        ] {
            let answer = field
                .send(&node, json!({"proxy": typed, "proxy_password": password}))
                .await;
            assert!(answer.wrong_fields()[0].ends_with(wrong), "{}: {typed}", field.label());
            assert!(!answer.body.to_string().contains("s3cret"));
        }
        let exported = node.get("configuration").await;
        assert_eq!(values_of(&exported, "proxy_password").len(), 1, "{}", field.label());
        assert!(!exported.to_string().contains("s3cret"));
        let state = quorate_app::Replica::state(&*node.replica);
        let rotated = state
            .not_sealed_by(2)
            .filter(|it| it.0 == SealedPlace::ProxyPassword)
            .count();
        assert_eq!(rotated, 1, "{}", field.label());
    }
    assert_complete(&Vec::from_iter(fields.iter().map(Field::label)), |name, _| {
        name.ends_with("proxy")
    });
}

#[tokio::test]
async fn a_password_is_kept_only_for_the_same_proxy() {
    let node = Node::upgraded().await;
    node.post(
        "captchas",
        json!({"name": "a", "proxy": "mfa@proxy.test:1", "proxy_password": "s3cret"}),
    )
    .await;
    for same in [json!({"effort": 2_000}), json!({"proxy": "http://mfa@Proxy.test:1/"})] {
        assert_eq!(node.patch("captchas/a", same).await["proxy"], "mfa@proxy.test:1");
    }
    let moved = node.wrong_fields("PATCH", "captchas/a", json!({"proxy": "mfa@other.test:1"}));
    assert_eq!(moved.await, ["proxy_password"]);
    assert_eq!(node.patch("captchas/a", json!({"proxy": ""})).await["proxy"], "");
}

#[tokio::test]
async fn accounts_and_the_proxies_of_webhooks_wait_for_level_5() {
    let node = node_at(Level::FOURTH).await;
    for field in Field::all("proxy") {
        let account = json!({"proxy": "mfa@proxy.test:1", "proxy_password": "s3cret"});
        assert_eq!(field.send(&node, account).await.status, 409, "{}", field.label());
        let plain = field.send(&node, json!({"proxy": "proxy.test:1"})).await;
        assert_eq!(
            plain.status.is_success(),
            field.path != "alert-receivers",
            "{}",
            plain.body
        );
    }
}

#[test]
fn message_gateways_read_every_form() {
    for (typed, _, shown) in FORMS {
        let (user, server) = shown.rsplit_once('@').unwrap_or(("", shown));
        let read = |it: &serde_json::Value| {
            let proxy: quorate_delivery::Proxy = serde_json::from_value(it.clone()).unwrap();
            (
                proxy.user,
                quorate_outbound::authority(&proxy.host, proxy.port).to_lowercase(),
            )
        };
        let found = Vec::from_iter(values_of(&gateways("", typed, ""), "proxy").into_iter().map(read));
        assert_eq!(found, vec![(user.to_owned(), server.to_owned()); 2]);
    }
}
