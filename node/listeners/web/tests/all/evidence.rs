//! The evidence for a period, and the audit's filter by actor.

use quorate_api::Confidential;
use quorate_core::Role;
use serde_json::{Value, json};

use crate::logins::{SEED, code};
use crate::support::{NOW_MS, Node, column};

const PASSWORD: &str = "Correct horse, 9 battery staples";

async fn bearer(node: &Node, token: Value) -> Confidential {
    Confidential::new(node.post("api-tokens", token).await["bearer"].as_str().unwrap())
}

/// Alice logs in with a code, and Gina during a grace period. The helpdesk then gives Gina a temporary code.
async fn clinic() -> Node {
    let node = Node::upgraded().await;
    let application = json!({"name": "web", "factors": [["password"], ["totp"]], "passthru_until_ms": 2 * NOW_MS});
    node.post("applications", application).await;
    node.post("clients", json!({"name": "shop", "api": true, "application": "web"}))
        .await;
    for (name, group) in [("alice", "-<b>"), ("gina", "nurses")] {
        node.post("users", json!({"name": name, "password": PASSWORD})).await;
        node.patch(&format!("users/{name}"), json!({"groups": [group]})).await;
    }
    let token = json!({"secret_base32": data_encoding::BASE32_NOPAD.encode(SEED), "verified": true});
    node.post("users/alice/tokens", token).await;
    let shop = bearer(&node, json!({"name": "shop", "client": "shop"})).await;
    let log_in = async |login: Value| node.with_token(&shop, "POST", "logins", login).await.body;
    let challenge = log_in(json!({"user": "alice", "typed": PASSWORD})).await;
    log_in(json!({"user": "alice", "typed": code(0), "state": challenge["state"]})).await;
    log_in(json!({"user": "GINA", "typed": PASSWORD})).await;
    log_in(json!({"user": "gina", "typed": "wrong"})).await;
    let desk = bearer(&node, json!({"name": "Desk", "role": "helpdesk"})).await;
    node.with_token(&desk, "POST", "users/gina/tokens", json!({"kind": "temporary"}))
        .await;
    node
}

/// The whole archive as text, without the quotes of its CSV files.
async fn evidence(node: &Node, bearer: &Confidential, until_ms: u64) -> String {
    let path = format!("audit/evidence?since_ms=0&until_ms={until_ms}");
    let answer = node.with_token(bearer, "GET", &path, None).await;
    assert_eq!(answer.status, 200, "{}", answer.body);
    answer.body.as_str().unwrap().replace('"', "")
}

#[tokio::test]
async fn evidence_describes_its_period_and_today() {
    let node = clinic().await;
    let auditor = node.bearer_of(Role::Auditor).await;
    let whole = evidence(&node, &auditor, 2 * NOW_MS).await;
    let earlier = evidence(&node, &auditor, 1).await;
    for of_period in [
        "\nshop,1,1,0,0,2,50,0\r",
        "\nnurses,0,1,0,0,1,0,0\r",
        "\nSingle factor,Grace period before enrolment,1\r",
        "<dt>Logins with MFA</dt><dd>1 of 2</dd>",
        ",gina,u-",
        "\nDesk,create_token,1\r",
        ",uid 0,,create_client,shop,",
        "The period has not ended yet.",
    ] {
        assert!(whole.contains(of_period), "{of_period} is not in {whole}");
        assert!(!earlier.contains(of_period), "{of_period}");
    }
    for of_today in [
        "\n'-<b>,1,1,100\r",
        "<td>-&lt;b></td>",
        "\nnurses,1,0,0\r",
        "\nDesk,API token,helpdesk,",
        "\nApplication,web,Grace period",
        "\nUser,gina,Temporary code,until ",
        "The hash chain is intact",
    ] {
        assert!(earlier.contains(of_today), "{of_today} is not in {earlier}");
    }
    let backwards = "audit/evidence?since_ms=2&until_ms=1";
    assert_eq!(node.wrong_fields("GET", backwards, None).await, ["since_ms"]);
}

#[tokio::test]
async fn a_static_code_is_no_second_factor() {
    let node = clinic().await;
    node.post(
        "applications",
        json!({"name": "pad", "factors": [["password"], ["static"]]}),
    )
    .await;
    node.post("clients", json!({"name": "door", "api": true, "application": "pad"}))
        .await;
    node.post(
        "users",
        json!({"name": "sam", "password": PASSWORD, "groups": ["porters"]}),
    )
    .await;
    node.post("users/sam/tokens", json!({"kind": "static", "code": "314159"}))
        .await;
    let door = bearer(&node, json!({"name": "door", "client": "door"})).await;
    let log_in = async |login: Value| node.with_token(&door, "POST", "logins", login).await.body;
    let challenge = log_in(json!({"user": "sam", "typed": PASSWORD})).await;
    log_in(json!({"user": "sam", "typed": "314159", "state": challenge["state"]})).await;
    let file = evidence(&node, &node.bearer_of(Role::Auditor).await, 2 * NOW_MS).await;
    for row in ["\nSingle factor,Static code,1\r", "\nporters,1,0,0\r"] {
        assert!(file.contains(row), "{row} is not in {file}");
    }

    let fixed = node.get("users/sam/tokens").await["items"][0]["id"].clone();
    let path = format!("tokens/{}", fixed.as_str().unwrap());
    let admin = node.bearer_of(Role::Admin).await;
    assert_eq!(node.with_token(&admin, "DELETE", &path, None).await.status, 204);
    let file = evidence(&node, &admin, 2 * NOW_MS).await;
    for row in ["\nSingle factor,Static code,1\r", "\ntest auditor,export_evidence,1\r"] {
        assert!(file.contains(row), "after the deletion, {row} is not in {file}");
    }
}

#[tokio::test]
async fn evidence_follows_scopes_and_says_so() {
    let node = clinic().await;
    node.post("scopes", json!({"name": "ward", "groups": ["nurses"]})).await;
    let auditor = bearer(&node, json!({"name": "visit", "role": "auditor", "scopes": ["ward"]})).await;
    let file = evidence(&node, &auditor, 2 * NOW_MS).await;
    for shown in ["\nshop,0,1,0,0,1,0,0\r", "in these scopes today: ward.", "Not verified"] {
        assert!(file.contains(shown), "{shown} is not in {file}");
    }
    for hidden in ["alice", "<b>", "create_client", ",API token,", "Application,web"] {
        assert!(!file.contains(hidden), "{hidden} is in {file}");
    }
}

#[tokio::test]
async fn the_audit_finds_a_deleted_actor_and_tells_invitations_from_tokens() {
    let node = clinic().await;
    node.post("users", json!({"name": "nina", "password": PASSWORD})).await;
    node.post("users/nina/tokens", json!({"kind": "registration"})).await;
    node.must("DELETE", "api-tokens/Desk", None).await;
    for (query, user) in [
        ("actor=desk", "gina"),
        ("actor=uid+0&kind=token", "alice"),
        ("kind=invitation", "nina"),
    ] {
        let found = node.get(&format!("audit?{query}")).await;
        assert_eq!(column(&found["items"], "user"), [user], "{query}");
    }
}
