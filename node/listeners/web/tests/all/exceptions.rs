//! The list of exceptions, and the causes of weak ways in.

use serde_json::{Value, json};

use crate::support::{NOW_MS, Node};

const DAY_MS: u64 = 86_400_000;

async fn site() -> Node {
    let node = Node::upgraded().await;
    node.post("applications", json!({"name": "weak", "factors": [["password"]]}))
        .await;
    node.post(
        "clients",
        json!({"name": "vpn", "networks": ["192.0.2.1"], "application": "weak"}),
    )
    .await;
    for name in ["alice", "bob"] {
        node.post("users", json!({"name": name, "password": "Correct 9 horse"}))
            .await;
    }
    node
}

#[tokio::test]
async fn each_exception_is_ended_by_its_request_and_leaves_the_others() {
    let node = site().await;
    let waves = ["pilot", "sales"].map(|group| json!({"group": group, "until_ms": NOW_MS + DAY_MS}));
    let mut rollout = json!({"name": "mfa", "factors": [["password"], ["code"]], "waves": waves, "others_wait": true});
    rollout["enrolment"] = json!("password");
    node.post("applications", rollout).await;
    let trusted = ["10.0.0.0/8", "172.16.0.0/12"].map(|it| json!({"network": it, "waives": "code"}));
    node.post(
        "clients",
        json!({"name": "gate", "networks": ["192.0.2.2"], "trusted_networks": trusted}),
    )
    .await;
    node.post(
        "tls-profiles",
        json!({"name": "eap", "server_name": "wifi.example.org"}),
    )
    .await;
    let radius = json!({"methods": ["peap-gtc"], "eap_profile": "eap", "remember_stations": true});
    node.post(
        "clients",
        json!({"name": "wifi", "networks": ["192.0.2.4"], "radius": radius}),
    )
    .await;
    node.post(
        "rules",
        json!({"name": "kiosk", "when": {"groups": ["kiosk"]}, "application": "weak"}),
    )
    .await;
    node.patch("users/alice/access", json!({"mfa": "exempt"})).await;
    node.post(
        "clients",
        json!({"name": "remote", "networks": ["192.0.2.5"], "application": "mfa"}),
    )
    .await;
    node.patch("users/bob", json!({"groups": ["pilot"]})).await;
    node.patch("users/bob", json!({"enrol_by_ms": NOW_MS + 9 * DAY_MS}))
        .await;
    node.post("users/alice/tokens", json!({"kind": "temporary"})).await;

    let listed = async || node.get("policy/exceptions").await["items"].as_array().unwrap().clone();
    let (mut left, mut kinds) = (listed().await, Vec::new());
    // The last ones come first, because ending an application's one factor ends that of its rule too.
    while let Some(last) = left.pop() {
        let [method, path] = ["method", "path"].map(|it| last["end"][it].as_str().unwrap());
        let query = if path.starts_with("/tokens") {
            ""
        } else {
            "?allow_lockout=1"
        };
        node.must(method, &format!("{}{query}", &path[1..]), last["end"]["body"].clone())
            .await;
        let now = listed().await;
        let names = |all: &[Value]| Vec::from_iter(all.iter().map(|it| format!("{} {}", it["kind"], it["subject"])));
        assert!(
            names(&now) == names(&left) || last["kind"] == "one_factor",
            "{last}: {now:#?}"
        );
        left = now;
        kinds.push(last["kind"].as_str().unwrap().to_owned());
    }
    kinds.dedup();
    let expected = "resumed_session remembered_station temporary_code exempt_user password_enrolment \
                    trusted_network own_deadline grace_period one_factor";
    assert_eq!(kinds.join(" "), expected);
}

#[tokio::test]
async fn one_of_several_mac_addresses_is_ended_by_asking_for_it() {
    let node = site().await;
    let devices = ["00:11:22:33:44:55", "00:11:22:33:44:66=printers"];
    node.patch("clients/vpn", json!({"radius": {"mac_bypass": devices}}))
        .await;
    let of_devices = async |query: &str| {
        let found = node.get(&format!("policy/exceptions?{query}")).await;
        let items = found["items"].as_array().unwrap().iter();
        Vec::from_iter(items.filter(|it| it["kind"] == "listed_device").cloned())
    };
    let listed = of_devices("uses=false").await;
    assert!(listed.len() == 2 && listed.iter().all(|it| it["end"].is_null()));

    let sought = of_devices("subject=00:11:22:33:44:55").await;
    assert_eq!(sought.len(), 1);
    node.patch("clients/vpn", sought[0]["end"]["body"].clone()).await;
    assert_eq!(
        node.get("clients/vpn").await["radius"]["mac_bypass"],
        json!([devices[1]])
    );
    let last = of_devices("uses=false").await;
    assert_eq!(last[0]["end"]["command"], "quorate client set vpn --mac-bypass ''");
}

#[tokio::test]
async fn the_cause_that_exposes_most_users_comes_first_however_many_clients_another_opens() {
    let node = site().await;
    node.post("portals", json!({"name": "staff", "url": "https://login.example.org"}))
        .await;
    node.patch("policy?allow_lockout=1", json!({"password_enrolment": false}))
        .await;
    node.post(
        "users",
        json!({"name": "carl", "email": "carl@example.org", "chooses_password": true}),
    )
    .await;
    for number in 1..=200 {
        let switch = json!({"name": format!("sw{number}"), "networks": [format!("198.51.100.{number}")]});
        node.post("clients", switch).await;
    }
    let found = node.get("policy/weakest").await;
    let causes = found["causes"].as_array().unwrap();
    assert!(causes[0]["widest"]["chain"] == "password → vpn" && causes[0]["users"] == 2);
    let of_carl = Vec::from_iter(causes.iter().filter(|it| it["widest"]["things"] == json!(["mailbox"])));
    let clients = Vec::from_iter(of_carl.iter().filter_map(|it| it["clients"].as_u64()));
    assert!(clients.len() <= 3 && clients.iter().max() >= Some(&200), "{clients:?}");
    assert_eq!(node.get("applications").await["items"].as_array().unwrap().len(), 3);
}
