//! Risk profiles, false alarms and trips.

use quorate_core::Role;
use serde_json::{Value, json};

use crate::support::{NOW_MS, Node};

fn trip(country: &str) -> Value {
    json!({"countries": [country], "from_ms": NOW_MS, "until_ms": NOW_MS + 60_000})
}

#[tokio::test]
async fn a_trip_is_announced_audited_and_cancelled() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice"})).await;
    assert_eq!(
        node.wrong_fields("PUT", "users/alice/trip", trip("UK")).await,
        ["countries[0]"]
    );
    assert_eq!(node.put("users/alice/trip", trip("pt")).await["trip"], trip("PT"));
    let audit = node.get("audit?kind=set_trip").await;
    assert_eq!(audit["items"][0]["details"]["new.trip.countries"], "PT");
    assert_eq!(node.status("DELETE", "users/alice/trip", None).await, 204);
    assert_eq!(node.get("users/alice/risk").await.get("trip"), None);
}

#[tokio::test]
async fn the_helpdesk_reaches_the_profiles_of_users_but_not_those_of_administrators() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice"})).await;
    let helpdesk = node.bearer_of(Role::Helpdesk).await;
    for (role, status) in [("admin", 403), ("user", 200)] {
        node.patch("users/alice/access", json!({"role": role, "mfa": "exempt"}))
            .await;
        for (method, path, body) in [
            ("GET", "users/alice/risk", None),
            ("PUT", "users/alice/trip", Some(trip("PT"))),
            ("POST", "users/alice/clear-risk", None),
        ] {
            assert_eq!(
                node.with_token(&helpdesk, method, path, body).await.status,
                status,
                "{path}"
            );
        }
        let profile = node.get("users/alice/risk").await;
        assert_eq!(
            ["cleared_until_ms", "trip"].map(|field| profile.get(field).is_some()),
            [status == 200; 2]
        );
    }
}

#[tokio::test]
async fn an_unknown_risk_level_is_an_error_and_not_an_empty_list() {
    let node = Node::upgraded().await;
    assert_eq!(node.wrong_fields("GET", "audit?risk=medium", None).await, ["risk"]);
}
