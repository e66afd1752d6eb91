//! Countries, regions and autonomous systems as conditions of rules.

use quorate_api::Confidential;
use serde_json::json;

use crate::support::Node;

const IN_GERMANY: &str = "80.128.0.1";
const IN_FRANCE: &str = "90.0.0.1";

async fn node() -> Node {
    let node = Node::upgraded().await;
    for (name, factors) in [
        ("strict", json!([["password"], ["code"]])),
        ("light", json!([["password"]])),
    ] {
        node.post("applications", json!({"name": name, "factors": factors}))
            .await;
    }
    node.post("clients", json!({"name": "gate", "api": true, "application": "strict"}))
        .await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    node
}

#[tokio::test]
async fn places_must_exist_and_are_only_removed_on_request() {
    let node = node().await;
    let rule = |places| json!({"name": "near", "application": "strict", "when": {"places": places}});
    let wrong = node.root("POST", "rules", rule(["UK", "XY-1", "10.0.0.0/8"])).await;
    assert_eq!(
        wrong.wrong_fields(),
        ["when.places[0]", "when.places[1]", "when.places[2]"]
    );
    node.post("rules", rule(["de", "us-ca", "as3320"])).await;
    for (sent, stored) in [
        (
            json!({"user": "a*"}),
            json!({"user": "a*", "places": ["DE", "US-CA", "AS3320"]}),
        ),
        (json!({"user": "a*", "places": []}), json!({"user": "a*"})),
        (json!({"places": ["AS"]}), json!({"places": ["AS"]})),
        (json!({}), json!({})),
    ] {
        assert_eq!(node.patch("rules/near", json!({"when": sent})).await["when"], stored);
    }
}

#[tokio::test]
async fn what_if_and_explain_look_up_the_address() {
    let node = node().await;
    let token = node.post("api-tokens", json!({"name": "gate", "client": "gate"})).await;
    let bearer = Confidential::new(token["bearer"].as_str().unwrap());
    for address in [IN_GERMANY, IN_FRANCE] {
        let login = json!({"user": "alice", "typed": "wrong", "address": address});
        node.with_token(&bearer, "POST", "logins", login).await;
    }
    let rule = json!({"name": "near", "application": "light", "when": {"places": ["DE"]}});
    let tried = node.post("what-if", json!({"rules": [rule]})).await;
    assert_eq!([&tried["logins"], &tried["changes"][0]["logins"]], [2, 1]);

    node.post("rules", rule).await;
    let from = |address| json!({"client": "gate", "user": "alice", "calling_station_id": address});
    let near = node.post("explain", from(IN_GERMANY)).await;
    assert_eq!([&near["application"], &near["places"][0]], ["light", "DE"]);
    for address in [IN_FRANCE, "10.0.0.1", "00-1A-2B-3C-4D-5E"] {
        assert_eq!(
            node.post("explain", from(address)).await["rules"][0]["mismatch"],
            "place"
        );
    }
}

#[tokio::test]
async fn a_weak_rule_for_a_place_is_a_way_in_unless_an_earlier_rule_covers_it() {
    for (refused, weak, found) in [
        ("FR", "DE", Some("DE")),
        ("FR", "FR, AS3320", Some("AS3320")),
        ("US-NY", "US-CA", Some("US-CA")),
        ("US-CA", "US", Some("US")),
        ("US", "US-CA", None),
    ] {
        let node = node().await;
        node.post(
            "rules",
            json!({"name": "far", "refuse": true, "when": {"places": [refused]}}),
        )
        .await;
        node.post(
            "rules",
            json!({"name": "near", "application": "light", "when": {"places": [weak]}}),
        )
        .await;
        let ways = node.get("policy/weakest?client=gate&role=user").await;
        assert_eq!(ways["single_factor"], u64::from(found.is_some()), "{weak}");
        if let Some(place) = found {
            assert_eq!(ways["ways"][0]["chain"], format!("password → gate from {place}"));
        }
    }
}
