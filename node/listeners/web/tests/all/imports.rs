//! Imports and exports through the real router.

use crate::support::{Node, column};
use quorate_api::ProblemKind;
use quorate_core::Role;
use serde_json::{Value, json};

const SEED: &str = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";

fn rows() -> Value {
    let hash = json!({"memory_kib": 19_456, "passes": 2, "lanes": 1, "salt": "00".repeat(16), "hash": "11".repeat(32)});
    let beyond =
        json!({"memory_kib": 1_000_000, "passes": 2, "lanes": 1, "salt": "00".repeat(16), "hash": "11".repeat(32)});
    json!([
        {"user": {"name": "Alice", "groups": ["vpn"], "password_hash": hash, "email": "alice@example.org",
            "disabled": true}},
        {"user": {"name": "bob", "password_hash": beyond}},
        {"token": {"owner": "alice", "token": {"name": "phone", "secret_base32": SEED, "counter": 7}}},
        {"token": {"owner": "bob", "token": {"name": "phone", "secret_base32": SEED}}},
        {"token": {"token": {"kind": "hotp", "name": "OATH1", "secret_base32": "GEZDGNBV", "counter": 3}}}
    ])
}

#[tokio::test]
async fn rows_are_judged_one_by_one_and_made_by_one_order() {
    let node = Node::start().await;
    let begun = node.root("POST", "imports", None).await;
    assert_eq!(begun.status, 201);
    let path = format!("imports/{}", begun.body["id"].as_str().unwrap());
    let gathered = node.post(&format!("{path}/rows"), json!({"rows": rows()})).await;
    assert_eq!(column(&gathered["wrong"], "row"), [1, 3, 4]);
    let errors = column(&gathered["wrong"], "errors");
    let fields = Vec::from_iter(errors.iter().map(|errors| &errors[0]["field"]));
    assert_eq!(fields, ["password_hash", "owner", "secret_base32"]);
    let commit = format!("{path}/commit");
    let refused = node.root("POST", &commit, json!({})).await;
    refused.assert_problem(409, ProblemKind::Conflict);
    assert_eq!(node.status("GET", "users/alice", None).await, 404);
    let made = node.post(&commit, json!({"skip_wrong": true})).await;
    assert_eq!(made["users_created"], 1);
    assert_eq!(made["tokens_created"], 1);
    let alice = node.get("users/alice").await;
    assert_eq!(alice["enabled"], false);
    assert_eq!(alice["has_password"], true);
    assert_eq!(alice["groups"], json!(["vpn"]));
    assert_eq!(alice["tokens"], 2);
    assert_eq!(node.get(&path).await["wrong"], 3);
    assert_eq!(node.status("DELETE", &path, None).await, 204);
    assert_eq!(node.status("GET", &path, None).await, 404);
}

#[tokio::test]
async fn what_is_taken_along_is_what_came_and_secrets_are_for_super_admins() {
    let node = Node::start().await;
    let begun = node.post("imports", None).await;
    let path = format!("imports/{}", begun["id"].as_str().unwrap());
    node.post(&format!("{path}/rows"), json!({"rows": rows()})).await;
    node.post(&format!("{path}/commit"), json!({"skip_wrong": true})).await;
    let all = json!({"password_hashes": true});
    let users = node.post("export/users", all.clone()).await;
    let alice = &users["users"][0];
    assert_eq!(alice["mail"], "alice@example.org");
    assert_eq!(alice["groups"], json!(["vpn"]));
    assert_eq!(alice["password_hash"]["hash"], "11".repeat(32));
    let tokens = node.post("export/tokens", json!({})).await;
    assert_eq!(tokens["tokens"].as_array().unwrap().len(), 1);
    assert_eq!(tokens["left_out"], 1);
    let phone = &tokens["tokens"][0];
    assert_eq!(phone["secret_base32"], json!(SEED));
    assert_eq!(phone["counter"], 7);
    assert_eq!(phone["owner"], "alice");

    let admin = node.bearer_of(Role::Admin).await;
    let ask = async |path: &str, body: Value| node.with_token(&admin, "POST", path, body).await;
    assert_eq!(ask("export/users", json!({})).await.status, 200);
    for (path, body) in [("export/users", all), ("export/tokens", json!({}))] {
        let refused = ask(path, body).await;
        assert_eq!(refused.status, 403, "{}", refused.body);
        assert_eq!(refused.problem().permission.as_deref(), Some("export_secrets"));
    }
}
