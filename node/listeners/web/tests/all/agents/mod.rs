//! The agent API: what a machine's credential can do, and what it cannot.

mod frozen;

use std::sync::atomic::Ordering;

use quorate_agent_api::{CHECK_IN_PATH, ENROL_PATH, Enrolled, LOGINS_PATH, ca_fingerprint};
use quorate_api::{Confidential, ProblemKind};
use quorate_core::Level;
use serde_json::{Value, json};

use crate::logins::{SEED, code};
use crate::support::{Answer, Node};

/// Creates a machine client and Alice. Returns a token for two machines.
async fn laptops() -> (Node, Confidential) {
    laptops_at(Node::upgraded().await).await
}

async fn laptops_at(node: Node) -> (Node, Confidential) {
    node.post(
        "applications",
        json!({"name": "logon", "factors": [["password"], ["totp", "push"]]}),
    )
    .await;
    let offline = json!({"offline_days": 7, "offline_logons": 20});
    node.post(
        "clients",
        json!({"name": "laptops", "application": "logon", "machines": offline}),
    )
    .await;
    node.post("users", json!({"name": "alice"})).await;
    let seed = data_encoding::BASE32_NOPAD.encode(SEED);
    node.post("users/alice/tokens", json!({"secret_base32": seed, "verified": true}))
        .await;
    let made = node
        .post("machine-tokens", json!({"client": "laptops", "uses": 2}))
        .await;
    (node, made["token"].as_str().unwrap().into())
}

async fn enrol(node: &Node, token: &Confidential, key: &str) -> Answer {
    let body = json!({"name": "PC", "version": "1", "idempotency_key": key.repeat(16)});
    node.with_token(token, "POST", ENROL_PATH, body).await
}

async fn enrolled(node: &Node, token: &Confidential, key: &str) -> Enrolled {
    serde_json::from_value(enrol(node, token, key).await.body).unwrap()
}

async fn log_in(node: &Node, machine: &Enrolled, typed: &str, state: &Value) -> Answer {
    let key = "always the same key";
    let body = json!({"user": "alice", "typed": typed, "state": state, "kind": "logon", "idempotency_key": key});
    node.with_token(&machine.credential, "POST", LOGINS_PATH, body).await
}

async fn check_in(node: &Node, bearer: &Confidential) -> Answer {
    node.with_token(bearer, "POST", CHECK_IN_PATH, json!({})).await
}

#[tokio::test]
async fn each_machine_has_its_own_revocable_credential() {
    let (node, token) = laptops().await;
    let authority = quorate_app::certificate_fingerprint(&node.administrator.state().cluster().unwrap().ca_cert);
    assert_eq!(ca_fingerprint(token.expose()), Some(authority));
    assert_eq!(enrol(&node, &token, "").await.wrong_fields(), ["idempotency_key"]);
    let (one, namesake) = (enrolled(&node, &token, "a").await, enrolled(&node, &token, "b").await);
    assert_eq!(enrolled(&node, &token, "a").await, one, "a repetition");
    assert_eq!(enrol(&node, &token, "c").await.status, 401, "used up");
    assert_eq!(check_in(&node, &one.credential).await.status, 200);

    node.post(&format!("machines/{}/revoke", one.machine), None).await;
    assert_eq!(log_in(&node, &one, "", &Value::Null).await.status, 401);
    assert_eq!(enrol(&node, &token, "a").await.status, 401);
    assert_eq!(check_in(&node, &namesake.credential).await.status, 200);
    node.patch("clients/laptops", json!({"networks": ["10.0.0.0/8"]})).await;
    assert_eq!(check_in(&node, &namesake.credential).await.status, 403);
    node.replica.alone.store(true, Ordering::SeqCst);
    check_in(&node, &one.credential)
        .await
        .assert_problem(503, ProblemKind::NoQuorum);
}

#[tokio::test]
async fn a_credential_opens_only_its_own_routes() {
    let (node, token) = laptops().await;
    let credential = enrolled(&node, &token, "a").await.credential;
    for bearer in [&token, &credential] {
        for (method, path) in [("GET", "users"), ("POST", "logins"), ("GET", "/metrics")] {
            assert_eq!(node.with_token(bearer, method, path, None).await.status, 401, "{path}");
        }
    }
    let wrong = |text: &Confidential| format!("{}{}", &text.expose()[..22], "A".repeat(52)).into();
    for bearer in [&node.bearer().await, &wrong(&token), &wrong(&credential)] {
        assert_eq!(check_in(&node, bearer).await.status, 401);
        assert_eq!(enrol(&node, bearer, "b").await.status, 401);
    }
    assert_eq!(enrol(&node, &credential, "b").await.status, 401);
}

#[tokio::test]
async fn a_conversation_and_its_verdict_belong_to_one_machine() {
    let (node, token) = laptops().await;
    let (one, other) = (enrolled(&node, &token, "a").await, enrolled(&node, &token, "b").await);
    let state = &log_in(&node, &one, "", &Value::Null).await.body["challenge"]["state"];
    let rejected = json!({"result": "rejected"});
    assert_eq!(log_in(&node, &other, &code(0), state).await.body, rejected);
    let accepted = log_in(&node, &one, &code(0), state).await.body;
    assert_eq!(accepted["offline"]["days"], 7);
    assert_eq!(log_in(&node, &one, &code(0), state).await.body, accepted);
    assert_eq!(log_in(&node, &other, &code(0), state).await.body, rejected);

    // A machine that was away meanwhile still learns that the user was disabled.
    node.post("users/alice/disable", None).await;
    node.post("users/alice/enable", None).await;
    let body = json!({"offline_users": [{"user": "alice", "grant": accepted["offline"]["grant"]}]});
    let answer = node.with_token(&one.credential, "POST", CHECK_IN_PATH, body).await;
    assert_eq!(answer.body["drop_offline"], json!(["alice"]));
}

#[tokio::test]
async fn requests_are_limited_for_each_machine() {
    let (node, token) = laptops().await;
    let (one, other) = (enrolled(&node, &token, "a").await, enrolled(&node, &token, "b").await);
    for _ in 0..quorate_app::limits::MACHINE_REQUESTS.burst {
        assert_eq!(check_in(&node, &one.credential).await.status, 200);
    }
    assert_eq!(log_in(&node, &one, "", &Value::Null).await.status, 429);

    let odd_name = format!(" \n{}", "é".repeat(300));
    let logon = json!({"number": 1, "time_ms": u64::MAX, "user": odd_name, "how": "offline", "kind": "logon"});
    let body = |count: usize| json!({"logons": vec![&logon; count]});
    let report = |count| node.with_token(&other.credential, "POST", CHECK_IN_PATH, body(count));
    assert_eq!(report(51).await.wrong_fields(), ["logons"]);
    assert_eq!(report(50).await.body["acknowledged"], 1);
    node.get("audit").await;
}

#[tokio::test]
async fn a_lock_at_one_machine_is_named_as_such_and_spares_the_others() {
    let (node, token) = laptops().await;
    let (one, other) = (enrolled(&node, &token, "a").await, enrolled(&node, &token, "b").await);
    for number in 0..5 {
        let key = format!("wrong code number {number}");
        let body = json!({"user": "alice", "typed": format!("00000{number}"), "kind": "logon", "idempotency_key": key});
        node.with_token(&one.credential, "POST", LOGINS_PATH, body).await;
    }
    let alice = node.get("users/alice").await;
    assert!(alice["machines_locked_until_ms"].is_u64(), "{alice}");
    assert!(alice["passwordless_locked_until_ms"].is_null());
    for (machine, result) in [(&one, "rejected"), (&other, "accepted")] {
        assert_eq!(
            log_in(&node, machine, &code(0), &Value::Null).await.body["result"],
            result
        );
    }
}

#[tokio::test]
async fn an_allowance_ends_with_its_token_and_its_grant_does_not_name_the_token() {
    let (node, token) = laptops().await;
    let machine = enrolled(&node, &token, "a").await;
    let tokens = node.get("users/alice/tokens").await;
    let id = tokens["items"][0]["id"].as_str().unwrap();
    let expires_ms = crate::support::NOW_MS + 36 * 3_600_000;
    node.patch(&format!("tokens/{id}"), json!({"expires_ms": expires_ms}))
        .await;
    let accepted = log_in(&node, &machine, &code(0), &Value::Null).await.body;
    let offline = &accepted["offline"];
    assert_eq!(
        [&offline["days"], &offline["lifetime_s"]],
        [1, 36 * 3_600],
        "{accepted}"
    );
    assert_eq!(offline["proof"], format!("{}.{id}", offline["grant"].as_str().unwrap()));
}

#[tokio::test]
async fn ad_fs_accepts_a_waiver_but_no_static_code_from_level_5() {
    let code = code(0);
    for (factors, typed, is_enough) in [
        (json!([["password"], ["totp", "static"]]), code.as_str(), true),
        (json!([["password"], ["totp", "static"]]), "314159", false),
        (json!([["password"], ["static"]]), "314159", false),
        (json!([["password"]]), "", true),
    ] {
        for (level, kind, is_accepted) in [
            (Level::FOURTH, "adfs", true),
            (Level::FIFTH, "logon", true),
            (Level::FIFTH, "adfs", is_enough),
        ] {
            let (node, token) = laptops_at(Node::at(level).await).await;
            node.post("users/alice/tokens", json!({"kind": "static", "code": "314159"}))
                .await;
            node.patch("clients/laptops", json!({"machines": {"allow_without_code": true}}))
                .await;
            node.patch("applications/logon", json!({"factors": factors})).await;
            let farm = enrolled(&node, &token, "a").await;
            let login = json!({"user": "alice", "typed": typed, "kind": kind, "idempotency_key": "k".repeat(16)});
            let Answer { status, body, .. } = node.with_token(&farm.credential, "POST", LOGINS_PATH, login).await;
            let found = (status.as_u16(), body["result"] == "accepted");
            assert_eq!(found, (200, is_accepted), "{level:?} {kind} {factors}: {body}");
        }
    }
}
