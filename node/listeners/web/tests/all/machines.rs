//! The administration of machine clients, machine tokens and machines.

use quorate_agent_api::{CHECK_IN_PATH, ENROL_PATH, Enrolled};
use serde_json::{Value, json};

use crate::support::{Node, column};

async fn with_clients() -> Node {
    let node = Node::upgraded().await;
    node.post(
        "applications",
        json!({"name": "mfa", "factors": [["password"], ["totp"]]}),
    )
    .await;
    node.post(
        "clients",
        json!({"name": "laptops", "application": "mfa", "machines": {}}),
    )
    .await;
    node.post("clients", json!({"name": "shop", "application": "mfa", "api": true}))
        .await;
    node
}

async fn enrol(node: &Node, name: &str) -> Enrolled {
    let created = node.post("machine-tokens", json!({"client": "laptops"})).await;
    let token = created["token"].as_str().unwrap().into();
    let request = json!({"name": name, "version": "1.0", "idempotency_key": "the key of a test"});
    serde_json::from_value(node.with_token(&token, "POST", ENROL_PATH, request).await.body).unwrap()
}

#[tokio::test]
async fn offline_logon_needs_both_limits_and_a_machine_client() {
    let node = with_clients().await;
    let limits =
        |days: u32, logons: u32| json!({"offline_days": days, "offline_logons": logons, "allow_without_code": false});
    assert_eq!(node.get("clients/laptops").await["machines"], limits(0, 0));
    let days = json!({"machines": {"offline_days": 3}});
    for (path, field) in [
        ("clients/laptops", "machines.offline_logons"),
        ("clients/shop", "machines"),
    ] {
        assert_eq!(node.wrong_fields("PATCH", path, days.clone()).await, [field]);
    }
    node.patch("clients/laptops", json!({"machines": limits(7, 20)})).await;
    assert_eq!(node.patch("clients/laptops", days).await["machines"], limits(3, 20));
}

#[tokio::test]
async fn a_token_is_checked_and_shown_once_with_its_command() {
    let node = with_clients().await;
    for (field, value) in [
        ("client", json!("shop")),
        ("client", json!("unknown")),
        ("uses", json!(0)),
        ("lifetime_s", json!(u64::MAX)),
        ("servers", json!(["http://a.test"])),
        ("servers", json!(["a.test\" OTHER=\"1"])),
        ("servers", json!(["https://a.test/path"])),
    ] {
        let mut request = json!({"client": "laptops"});
        request[field] = value;
        assert_eq!(node.wrong_fields("POST", "machine-tokens", request).await, [field]);
    }
    let request = json!({"client": "laptops", "servers": ["a.test", "https://[::1]:8443/"]});
    let created = node.post("machine-tokens", request).await;
    let (servers, token) = ("https://a.test:443,https://[::1]:8443", &created["token"]);
    let command = format!("msiexec /i quorate-agent.msi /qn SERVERS=\"{servers}\" TOKEN={token}");
    assert_eq!(created["command"], command);
    assert_eq!(
        node.get("machine-tokens").await["items"],
        json!([created["machine_token"]])
    );
    let path = format!("machine-tokens/{}", created["machine_token"]["id"].as_str().unwrap());
    assert_eq!(node.status("DELETE", &path, None).await, 204);
    assert_eq!(node.status("DELETE", &path, None).await, 404);
}

#[tokio::test]
async fn machines_are_searched_and_paged_by_name() {
    let node = with_clients().await;
    for name in ["Zeta", "pc.a", "pc.a"] {
        enrol(&node, name).await;
    }
    let alpha = enrol(&node, "alpha").await;
    let report = json!({"version": "2.0", "enforced": true});
    node.with_token(&alpha.credential, "POST", CHECK_IN_PATH, report).await;
    let silent = json!({"version": "2.0"});
    node.with_token(&alpha.credential, "POST", CHECK_IN_PATH, silent).await;
    let page = async |query: &str| node.get(&format!("machines?{query}")).await;
    let names = async |query: &str| column(&page(query).await["items"], "name");

    assert_eq!(names("limit=2").await, ["alpha", "pc.a"]);
    let second = format!("limit=2&after={}", page("limit=2").await["next"].as_str().unwrap());
    assert_eq!(names(&second).await, ["pc.a", "Zeta"]);
    assert_eq!(page(&second).await["next"], Value::Null);
    assert_eq!(node.wrong_fields("GET", "machines?after=x", None).await, ["after"]);
    for query in [
        "contains=ALP",
        "contains=2.0",
        "enforced=true",
        &format!("contains={}", alpha.machine),
    ] {
        assert_eq!(names(query).await, ["alpha"], "{query}");
    }
    assert!(names("client=shop").await.is_empty());

    assert_eq!(
        node.wrong_fields("POST", "machines/pc.a/revoke", None).await,
        ["machine"]
    );
    node.post("machines/zeta/revoke", None).await;
    assert_eq!(node.get("machines/zeta").await["revoked"], true);
    assert_eq!(names("enforced=false").await, ["pc.a", "pc.a"]);
    assert_eq!(node.status("DELETE", "clients/laptops", None).await, 409);
}
