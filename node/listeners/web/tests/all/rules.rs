//! Groups, networks, rules and migration, through the router, the use cases and the core.

use crate::support::{Node, column};
use serde_json::{Value, json};

/// A node with two applications, a client, and the user alice.
async fn node() -> Node {
    let node = Node::start().await;
    for (name, factors) in [
        ("vpn", json!([["password"], ["code"]])),
        ("light", json!([["password"]])),
    ] {
        let application = json!({"name": name, "factors": factors});
        node.post("applications", application).await;
    }
    let client = json!({"name": "gate", "networks": ["192.0.2.1"], "application": "vpn"});
    node.post("clients", client).await;
    let alice = json!({"name": "alice", "password": "Correct 9 horse"});
    node.post("users", alice).await;
    node
}

async fn explain(node: &Node, more: Value) -> Value {
    let mut asked = json!({"client": "gate", "user": "alice"});
    asked.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    node.post("explain", asked).await
}

#[tokio::test]
async fn a_rule_lives_through_every_endpoint_and_explain_follows_it() {
    let node = node().await;
    let plain = explain(&node, json!({})).await;
    assert_eq!((&plain["application"], &plain["rules"]), (&json!("vpn"), &json!([])));
    assert_eq!(
        plain["factors"],
        json!([{"factor": ["password"], "provable": true}, {"factor": ["code"], "provable": false}])
    );

    let rule = json!({
        "name": "staff", "application": "light",
        "when": {"groups": ["Staff"], "networks": ["10.0.0.0/8"], "attributes": {"nas-port-type": "5"}},
    });
    let created = node.root("POST", "rules", rule).await;
    assert_eq!(created.status, 201, "{}", created.body);
    assert_eq!(created.body["position"], 10);
    assert_eq!(created.body["when"]["attributes"], json!({"NAS-Port-Type": "5"}));
    let second = json!({"name": "nobody", "refuse": true, "when": {"user": "x*", "client": "gate"}});
    let second = node.post("rules", second).await;
    assert_eq!(second["position"], 20);

    node.patch("users/alice", json!({"groups": ["staff", "vpn"]})).await;
    let from = json!({"calling_station_id": "10.1.2.3", "attributes": {"NAS-Port-Type": "5"}});
    let followed = explain(&node, from.clone()).await;
    assert_eq!(followed["application"], "light");
    assert_eq!(followed["groups"], json!(["staff", "vpn"]));
    assert_eq!(followed["rules"][0]["matched"], true);
    let elsewhere = explain(&node, json!({"calling_station_id": "198.51.100.1"})).await;
    assert_eq!(column(&elsewhere["rules"], "mismatch"), ["network", "user"]);

    node.patch("rules/nobody", json!({"position": 5, "when": {}})).await;
    let refused = explain(&node, from.clone()).await;
    assert_eq!(refused["refusals"], json!(["refused_by_rule", "no_token"]));
    node.post("rules/nobody/disable", None).await;
    let passed = explain(&node, from.clone()).await;
    assert_eq!(passed["rules"][0]["mismatch"], "disabled");
    assert_eq!(passed["application"], "light");
    node.post("rules/nobody/enable", None).await;
    let listed = node.get("rules?limit=1").await;
    assert_eq!(listed["items"][0]["name"], "nobody");
    let next = listed["next"].as_str().unwrap();
    let rest = node.get(&format!("rules?after={next}")).await;
    assert_eq!(rest["items"][0]["name"], "staff");

    let in_use = node.root("DELETE", "applications/light", None).await;
    assert_eq!(in_use.status, 409, "{}", in_use.body);
    for rule in ["nobody", "staff"] {
        assert_eq!(node.status("DELETE", &format!("rules/{rule}"), None).await, 204);
    }
    assert_eq!(node.status("DELETE", "applications/light", None).await, 204);
}

#[tokio::test]
async fn every_wrong_field_of_a_rule_is_named_at_once() {
    let node = node().await;
    let wrong = json!({
        "name": "", "application": "vpn", "refuse": true,
        "when": {"client": "nobody", "networks": ["nonsense"], "groups": [""], "user": "",
            "attributes": {"Filter-Id": "x"}},
    });
    let answer = node.root("POST", "rules", wrong.clone()).await;
    assert_eq!(
        answer.wrong_fields(),
        [
            "application",
            "name",
            "when.attributes.Filter-Id",
            "when.client",
            "when.groups[0]",
            "when.networks[0]",
            "when.user"
        ]
    );
    let draft = node.root("POST", "what-if", json!({"rules": [wrong]})).await;
    assert!(draft.wrong_fields().contains(&"rules[0].when.client".to_owned()));
    let explained = json!({"client": "nobody", "user": "a@b@c", "attributes": {"NAS-Port-Type": "x"}});
    let answer = node.root("POST", "explain", explained).await;
    assert_eq!(answer.wrong_fields(), ["attributes.NAS-Port-Type", "client", "user"]);
    assert_eq!(node.get("rules").await["items"], json!([]));
}

#[tokio::test]
async fn a_client_says_who_may_come_in_and_from_where() {
    let node = node().await;
    let entrance = json!({
        "required_groups": ["vpn"], "blocked_networks": ["203.0.113.0/24"],
        "trusted_networks": [{"network": "10.0.0.0/8", "waives": "code"}],
    });
    let changed = node.patch("clients/gate", entrance.clone()).await;
    for field in ["required_groups", "blocked_networks", "trusted_networks"] {
        assert_eq!(changed[field], entrance[field], "{field}");
    }
    assert_eq!(
        explain(&node, json!({})).await["refusals"],
        json!(["not_in_groups", "no_token"])
    );
    node.patch("users/alice", json!({"groups": ["VPN"]})).await;
    assert_eq!(explain(&node, json!({})).await["refusals"], json!(["no_token"]));
    let trusted = explain(&node, json!({"calling_station_id": "10.1.2.3"})).await;
    assert_eq!(trusted["factors"][1]["waiver"], "trusted_network");
    let blocked = explain(&node, json!({"attributes": {"Framed-IP-Address": "203.0.113.7"}})).await;
    assert_eq!(blocked["refusals"], json!(["network_blocked", "no_token"]));

    let nothing_left =
        json!({"application": "light", "trusted_networks": [{"network": "10.0.0.0/8", "waives": "password"}]});
    let answer = node.root("PATCH", "clients/gate", nothing_left).await;
    assert_eq!(answer.wrong_fields(), ["trusted_networks[0].waives"]);
    let kept = node.patch("clients/gate", json!({"required_groups": []})).await;
    assert_eq!(kept["blocked_networks"], entrance["blocked_networks"]);
    assert_eq!(kept["required_groups"], Value::Null);
}

#[tokio::test]
async fn an_address_is_found_whatever_the_gateway_puts_around_it() {
    let node = node().await;
    node.finalize_upgrade().await;
    let entrance = json!({
        "blocked_networks": ["203.0.113.0/24", "2001:db8:1::/64"],
        "trusted_networks": [{"network": "10.0.0.0/8", "waives": "code"}],
    });
    node.patch("clients/gate", entrance).await;
    // With an address of a trusted network, which must not count where the user's own address is there.
    let from = async |sent: &str| {
        let asked = json!({"calling_station_id": sent, "attributes": {"Framed-IP-Address": "10.1.2.3"}});
        explain(&node, asked).await
    };
    for blocked in [
        "203.0.113.9[4500]",
        "203.0.113.9:4500",
        "::ffff:203.0.113.9",
        "\"203.0.113.9\"\0",
        "[2001:db8:1::7]:4500",
        "2001:db8:1::7%eth0",
    ] {
        let found = from(blocked).await;
        assert_eq!(found["refusals"], json!(["network_blocked", "no_token"]), "{blocked}");
        assert_eq!(found["station"], "address");
    }
    let trusted = from("10.9.9.9[4500]").await;
    assert_eq!(trusted["factors"][1]["waiver"], "trusted_network");
    for unreadable in ["203.0.113.9/24", "10.9.9.9 via 203.0.113.9"] {
        let found = from(unreadable).await;
        assert_eq!(found["station"], "unreadable");
        assert_eq!(found["address"], Value::Null);
        assert_eq!(found["factors"][1]["waiver"], Value::Null);
    }
    let hardware = from("00-1A-2B-3C-4D-5E").await;
    assert_eq!(hardware["station"], "mac_address");
    assert_eq!(hardware["address"], "10.1.2.3");
}

#[tokio::test]
async fn users_without_a_token_are_let_in_for_a_while_and_listed() {
    let node = node().await;
    let never = node
        .root(
            "PATCH",
            "applications/light",
            json!({"passthru_until_ms": 9_999_999_999_999u64}),
        )
        .await;
    assert_eq!(never.wrong_fields(), ["passthru_until_ms"]);
    let until = json!({"passthru_until_ms": 9_999_999_999_999u64});
    node.patch("applications/vpn", until).await;
    assert_eq!(explain(&node, json!({})).await["factors"][1]["waiver"], "migration");
    let over = json!({"enrol_by_ms": 1});
    let refused = node.root("PATCH", "users/alice", over.clone()).await;
    assert_eq!(refused.status, 409, "she has no token yet");
    let path = "users/alice?allow_lockout=1";
    node.patch(path, over).await;
    assert_eq!(explain(&node, json!({})).await["factors"][1]["waiver"], Value::Null);
    node.patch("users/alice", json!({"enrol_by_ms": 0})).await;

    node.post("users", json!({"name": "bob"})).await;
    let names = async |query: &str| column(&node.get(&format!("users?{query}")).await["items"], "name");
    assert_eq!(names("without_token=true").await, ["alice", "bob"]);
    let sheet = json!({"name": "sheet", "kind": "recovery"});
    node.post("users/alice/tokens", sheet).await;
    assert_eq!(names("without_token=true").await, ["bob"]);
    assert_eq!(names("without_token=false").await, ["alice"]);
    assert_eq!(names("without_token=true&after=alice&limit=1").await, ["bob"]);
    node.patch("applications/vpn", json!({"passthru_until_ms": 0})).await;
    let shown = node.get("applications/vpn").await;
    assert_eq!(shown["passthru_until_ms"], Value::Null);
}

#[tokio::test]
async fn an_application_gives_first_tokens_where_that_can_be_done() {
    let node = node().await;
    let path = "applications/light";
    let never = node.root("PATCH", path, json!({"enrolment": "password"})).await;
    assert_eq!(never.wrong_fields(), ["enrolment"]);
    let never = json!({"factors": [["password"], ["registration"]]});
    assert_eq!(node.wrong_fields("PATCH", path, never).await, ["factors"]);
    let path = "applications/vpn";
    assert_eq!(node.get(path).await["enrolment"], "off");
    let asked = explain(&node, json!({})).await;
    assert_eq!(asked["enrols"], false);
    assert_eq!(asked["factors"][1]["provable"], false);
    node.patch(path, json!({"enrolment": "password"})).await;
    let given = explain(&node, json!({})).await;
    assert_eq!(given["enrols"], true);
    assert_eq!(given["factors"][1]["provable"], true);
    // Users who enrol with only their password now would then need a registration code as well.
    let by_code = json!({"enrolment": "registration_code"});
    let refused = node.root("PATCH", path, by_code.clone()).await;
    assert_eq!(refused.status, 409);
    let meant = format!("{path}?allow_lockout=1");
    node.patch(&meant, by_code).await;
    assert_eq!(explain(&node, json!({})).await["factors"][1]["provable"], false);
    let ticket = json!({"kind": "registration"});
    let made = node.post("users/alice/tokens", ticket).await;
    assert_eq!(made["codes"][0].as_str().unwrap().len(), 8);
    assert!(made["token"]["expires_ms"].is_u64() && made["token"]["name"] == "registration code");
    assert_eq!(explain(&node, json!({})).await["factors"][1]["provable"], true);
    let page = node.get("users?without_token=true").await;
    assert_eq!(
        page["items"][0]["name"], "alice",
        "a registration code is not an active token"
    );
}

#[tokio::test]
async fn a_pin_is_set_shown_by_its_being_there_and_removed() {
    let node = node().await;
    let path = "users/alice/pin";
    for bad in ["471", "4711a", "1234", "0000", "1234567890123"] {
        let answer = node.root("PUT", path, json!({"pin": bad})).await;
        assert_eq!(answer.wrong_fields(), ["pin"], "{bad}");
    }
    let set = node.put(path, json!({"pin": "4711"})).await;
    assert_eq!(set["has_pin"], true);
    assert!(!set.to_string().contains("4711"), "{set}");
    let policy = node.patch("policy", json!({"pins": "required"})).await;
    assert_eq!(policy["pins"], "required");
    assert_eq!(explain(&node, json!({})).await["refusals"], json!(["no_token"]));
    assert_eq!(node.put(path, json!({})).await["has_pin"], false);
    assert_eq!(
        explain(&node, json!({})).await["refusals"],
        json!(["no_pin", "no_token"])
    );
}

#[tokio::test]
async fn how_fields_are_cut_is_set_and_bounded() {
    let node = node().await;
    let path = "clients/gate";
    let cut = async |body: Value| {
        let client = node.patch(path, body).await;
        (client["separator"].clone(), client["code_length"].clone())
    };
    assert_eq!(cut(json!({"separator": ","})).await, (json!(","), Value::Null));
    assert_eq!(cut(json!({"retry_tries": 4})).await, (json!(","), Value::Null));
    assert_eq!(cut(json!({"code_length": 8})).await, (Value::Null, json!(8)));
    assert_eq!(cut(json!({"code_length": 0})).await, (Value::Null, Value::Null));
    for (body, field) in [
        (json!({"separator": "a"}), "separator"),
        (json!({"separator": "::"}), "separator"),
        (json!({"code_length": 5}), "code_length"),
        (json!({"separator": ",", "code_length": 6}), "code_length"),
        (
            json!({"separator": ",", "modes": {"one_step": false, "two_step": true, "passcode_only": false}}),
            "separator",
        ),
    ] {
        let answer = node.root("PATCH", path, body.clone()).await;
        assert_eq!(answer.wrong_fields(), [field], "{body}");
    }
}

#[tokio::test]
async fn a_policy_that_locks_somebody_out_says_whom_before_it_is_made() {
    let node = node().await;
    let token = json!({"kind": "recovery"});
    node.post("users/alice/tokens", token).await;
    let everybody = json!({"pins": "required"});
    let refused = node.root("PATCH", "policy", everybody.clone()).await;
    assert_eq!(refused.status, 409);
    let path = "policy?preview=1";
    let preview = node.patch(path, everybody.clone()).await;
    assert_eq!(preview["first"], json!([{"user": "alice", "application": "vpn"}]));
    assert_eq!(node.get("policy").await["pins"], "if_set");
    node.put("users/alice/pin", json!({"pin": "4711"})).await;
    let policy = node.patch("policy", everybody).await;
    assert_eq!(policy["pins"], "required");
    let removed = node.root("PUT", "users/alice/pin", json!({})).await;
    assert_eq!(removed.status, 409, "the PIN is now required");
    let path = "users/alice/pin?allow_lockout=1";
    assert_eq!(node.put(path, json!({})).await["has_pin"], false);
}

#[tokio::test]
async fn rules_and_clients_that_lock_somebody_out_say_whom_before_they_are_made() {
    let node = node().await;
    let light = json!({"application": "light"});
    node.patch("clients/gate", light.clone()).await;
    let alice = json!({"would_lock_out": 1, "first": [{"user": "alice", "application": "light"}]});
    let refuse = json!({"name": "all", "refuse": true});
    let strict = json!({"application": "vpn"});

    // A client that asks for a code, and a rule that refuses logins: previewed, then refused; nothing is created.
    for (method, path, body) in [("PATCH", "clients/gate", &strict), ("POST", "rules", &refuse)] {
        let previewed = node.root(method, &format!("{path}?preview=1"), body.clone()).await;
        assert_eq!((previewed.status.as_u16(), &previewed.body), (200, &alice), "{path}");
        let refused = node.root(method, path, body.clone()).await;
        assert_eq!(refused.status, 409, "{path}");
        assert_eq!(serde_json::to_value(refused.problem().lockouts).unwrap(), alice);
    }
    assert_eq!(node.get("rules").await["items"], json!([]));
    let path = "rules?allow_lockout=1";
    assert_eq!(node.status("POST", path, refuse).await, 201);

    // Users who are already locked out by the rule cannot be locked out by later settings.
    node.patch("clients/gate", strict).await;
    node.patch("clients/gate", light).await;
    let off = node.post("rules/all/disable?preview=1", None).await;
    let nobody = json!({"would_lock_out": 0, "first": []});
    assert_eq!(off, nobody, "it locks no one out");
    node.post("rules/all/disable", None).await;
    assert_eq!(node.status("POST", "rules/all/enable", None).await, 409);
    let on = node.post("rules/all/enable?preview=1", None).await;
    assert_eq!(on, alice);

    // A rule on which a user's access depends.
    let lets_in = json!({"refuse": false, "application": "light", "position": 5});
    node.patch("rules/all", lets_in).await;
    node.post("rules/all/enable", None).await;
    let vpn = json!({"application": "vpn"});
    node.patch("clients/gate", vpn.clone()).await;
    assert_eq!(node.status("PATCH", "rules/all", vpn).await, 409);
    let deleted = node.root("DELETE", "rules/all?preview=1", None).await;
    assert_eq!((deleted.status.as_u16(), &deleted.body), (200, &alice));
    assert_eq!(node.status("DELETE", "rules/all", None).await, 409);
    let deleted = node.root("DELETE", "rules/all?allow_lockout=1", None).await;
    assert_eq!(deleted.status, 204);
}

/// Changes to a single user are checked like changes that affect everyone: removing a group that a client requires, a
/// PIN that the policy requires, or a password.
#[tokio::test]
async fn a_change_of_one_user_who_could_log_in_no_more_is_refused_unless_that_is_meant() {
    let node = node().await;
    let light = json!({"application": "light"});
    node.patch("clients/gate", light).await;
    node.patch("users/alice", json!({"groups": ["vpn"]})).await;
    node.patch("clients/gate", json!({"required_groups": ["vpn"]})).await;
    let alice = json!({"would_lock_out": 1, "first": [{"user": "alice", "application": "light"}]});
    let regroup = json!({"groups": ["staff"]});
    for (method, path, body) in [
        ("PATCH", "users/alice", &regroup),
        ("PUT", "users/alice/password", &json!({})),
    ] {
        let previewed = node.root(method, &format!("{path}?preview=1"), body.clone()).await;
        assert_eq!((previewed.status.as_u16(), &previewed.body), (200, &alice), "{path}");
        let refused = node.root(method, path, body.clone()).await;
        assert_eq!(refused.status, 409, "{path}");
        assert_eq!(serde_json::to_value(refused.problem().lockouts).unwrap(), alice);
    }
    let shown = node.get("users/alice").await;
    assert_eq!(shown["groups"], json!(["vpn"]));
    assert_eq!(shown["has_password"], true);
    // An additional group or another name locks no one out.
    node.patch("users/alice", json!({"groups": ["vpn", "staff"]})).await;
    let path = "users/alice?allow_lockout=1";
    assert_eq!(node.patch(path, regroup).await["groups"], json!(["staff"]));
    // Users who cannot log in anyway are not locked out.
    let removed = node.put("users/alice/password", json!({})).await;
    assert_eq!(removed["has_password"], false);
}
