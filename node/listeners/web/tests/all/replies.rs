//! Reply rules, through the router, the use cases and the core.

use crate::support::Node;
use serde_json::{Value, json};

const RULES: &str = "reply-rules";

/// A node at the newest level with an application, a client, and the user alice.
async fn node() -> Node {
    let node = Node::upgraded().await;
    let vpn = json!({"name": "vpn", "factors": [["password"]], "replies": {"accept": "Welcome."}});
    node.post("applications", vpn).await;
    let gate = json!({"name": "gate", "networks": ["192.0.2.1"], "application": "vpn"});
    node.post("clients", gate).await;
    let alice = json!({"name": "alice", "password": "Correct 9 horse"});
    node.post("users", alice).await;
    let groups = json!({"groups": ["staff"]});
    node.patch("users/alice", groups).await;
    node
}

/// What an accept of alice would carry.
async fn explained(node: &Node) -> Value {
    let asked = json!({"client": "gate", "user": "alice"});
    let explained = node.post("explain", asked).await;
    explained["reply"].clone()
}

#[tokio::test]
async fn a_reply_rule_lives_through_every_endpoint_and_explain_follows_it() {
    let node = node().await;
    assert_eq!(explained(&node).await, json!({"message": "Welcome."}));
    let staff = json!({
        "name": "staff", "when": {"clients": ["gate"], "applications": ["vpn"], "groups": ["Staff"]},
        "attributes": [{"name": "class", "value": "OU={group};"}, {"name": "Tunnel-Type", "tag": 1, "value": "vlan"}],
    });
    let created = node.root("POST", RULES, staff).await;
    assert_eq!(created.status, 201, "{}", created.body);
    assert_eq!(created.body["position"], 10);
    assert_eq!(
        created.body["attributes"][0]["name"], "Class",
        "as the dictionary spells it"
    );
    let own = json!({
        "name": "own", "when": {"user": "alice"}, "attributes": [{"name": "Filter-Id", "value": "{display_name}"}],
        "messages": {"accept": "Hello {name}"},
    });
    assert_eq!(node.post(RULES, own).await["position"], 0);
    assert_eq!(
        explained(&node).await,
        json!({
            "message": "Hello alice",
            "attributes": [
                {"name": "Class", "value": "OU=staff;", "rule": "staff"},
                {"name": "Tunnel-Type", "tag": 1, "value": "VLAN", "rule": "staff"},
            ],
            "left_out": [
                {"name": "Filter-Id", "rule": "own", "reason": "has no value: {display_name} is empty for alice"},
            ],
        })
    );
    let change = json!({"last": true, "messages": {"accept": ""}, "attributes": [{"name": "Filter-Id", "value": "x"}]});
    node.patch(&format!("{RULES}/own"), change).await;
    let alone = json!({"message": "Welcome.", "attributes": [{"name": "Filter-Id", "value": "x", "rule": "own"}]});
    assert_eq!(explained(&node).await, alone);
    let disabled = node.post(&format!("{RULES}/own/disable"), None).await;
    assert_eq!(disabled["enabled"], false);
    assert_eq!(explained(&node).await["attributes"][0]["rule"], "staff");
    node.post(&format!("{RULES}/own/enable"), None).await;

    let listed = node.get(&format!("{RULES}?limit=1")).await;
    let next = listed["next"].as_str().unwrap();
    let rest = node.get(&format!("{RULES}?after={next}")).await;
    let names = [&listed["items"][0]["name"], &rest["items"][0]["name"]];
    assert_eq!(names, ["staff", "own"], "rules of single users come last");
    assert_eq!(
        node.status("DELETE", "applications/vpn", None).await,
        409,
        "a client uses it"
    );
    assert_eq!(node.status("DELETE", "users/alice", None).await, 204);
    assert_eq!(node.status("GET", &format!("{RULES}/own"), None).await, 404);
    assert_eq!(node.status("DELETE", &format!("{RULES}/staff"), None).await, 204);
}

#[tokio::test]
async fn every_wrong_part_of_a_reply_rule_is_named_at_once_with_what_is_right() {
    let node = node().await;
    let wrong = json!({
        "name": "", "when": {"clients": ["nobody"], "applications": ["none"], "groups": [""], "user": "nobody"},
        "attributes": [
            {"name": "Filter-ID", "value": "{nick}"},
            {"name": "Framed-IP-Adress", "value": "10.8.0.7"},
            {"name": "Framed-IP-Address", "value": "10.8.0"},
            {"name": "Tunnel-Type", "value": "VLAM"},
            {"name": "MS-MPPE-Send-Key", "value": "x"},
            {"name": "State", "value": "x"},
            {"name": "Class", "tag": 1, "value": "x"},
            {"name": "Callback-Id", "value": "x".repeat(254)},
        ],
        "messages": {"reject": "Sorry, {name}"},
    });
    let answer = node.root("POST", RULES, wrong).await;
    assert_eq!(answer.status, 422, "{}", answer.body);
    let said: Vec<String> = answer
        .problem()
        .errors
        .iter()
        .map(|error| format!("{} {} ({})", error.field, error.problem, error.hint))
        .collect();
    let said = said.join("\n");
    for part in [
        "name is empty",
        "when.clients has an entry that does not exist",
        "when.applications has an entry that does not exist",
        "when.groups[0] is empty",
        "when.user does not exist",
        "attributes.Filter-Id has an unknown placeholder (use {user}, ",
        "attributes.Framed-IP-Adress is not an attribute that is allowed in an Access-Accept (did you mean Framed-IP-Address",
        "attributes.Framed-IP-Address has a value of the wrong type (use an IPv4 address such as 192.0.2.1)",
        "attributes.Tunnel-Type has a value of the wrong type (use a number, or one of these: PPTP, ",
        "attributes.MS-MPPE-Send-Key contains a secret",
        "attributes.State is set by Quorate itself",
        "attributes.Class cannot have a tag",
        "attributes.Callback-Id ",
        "messages.reject would reveal which users exist",
        "messages.reject has an unknown placeholder (use {client}, {application}",
    ] {
        assert!(said.contains(part), "{part}\n{said}");
    }
    assert_eq!(node.get(RULES).await["items"], json!([]));
}

#[tokio::test]
async fn the_attributes_of_a_vendor_are_listed() {
    let node = node().await;
    let page = node.get("reply-attributes?limit=1000").await;
    let known = page["items"].as_array().unwrap();
    let group = json!({"name": "Fortinet-Group-Name", "vendor": "Fortinet", "type": "text"});
    assert!(known.contains(&group) && page.get("next").is_none());
    assert!(!known.iter().any(|one| one["name"] == "MS-MPPE-Send-Key"));
}

#[tokio::test]
async fn reply_rules_wait_for_the_level_that_brings_them() {
    let node = Node::start().await;
    let rule = json!({"name": "all", "attributes": [{"name": "Class", "value": "x"}]});
    let early = node.root("POST", RULES, rule).await;
    assert_eq!(early.status, 409);
    assert!(
        early.problem().detail.unwrap().contains("`quorate upgrade finalize`"),
        "{}",
        early.body
    );
}
