//! The audit names people, also when they are gone.

use crate::support::{Node, request, stranger};
use quorate_core::Role;
use serde_json::{Value, json};

#[tokio::test]
async fn the_audit_names_whose_token_was_changed_and_who_did_it() {
    let node = Node::start().await;
    node.must("POST", "/api/v1/upgrade/finalize", None).await;
    node.must("POST", "/api/v1/users", Some(json!({"name": "alice"}))).await;
    let made = json!({"verified": true});
    let made = node.must("POST", "/api/v1/users/alice/tokens", Some(made)).await;
    let token = format!("/api/v1/tokens/{}", made["token"]["id"].as_str().unwrap());
    let usable = async || {
        let alice = node.must("GET", "/api/v1/users/alice", None).await;
        (alice["tokens"].clone(), alice["usable_tokens"].clone())
    };
    assert_eq!(usable().await, (json!(1), json!(1)));

    let bearer = node.bearer_of(Role::Admin).await;
    let mut lose = request("POST", &format!("{token}/lose"), None);
    let authorization = format!("Bearer {}", bearer.expose()).parse().unwrap();
    lose.headers_mut().insert("authorization", authorization);
    assert_eq!(node.send(lose, stranger()).await.status, 200);
    assert_eq!(usable().await, (json!(1), json!(0)), "a lost token is of no use");
    for gone in [&token, "/api/v1/users/alice"] {
        assert_eq!(node.root("DELETE", gone, None).await.status, 204);
    }

    let records = async || node.must("GET", "/api/v1/audit?user=alice", None).await["items"].clone();
    let all = records().await;
    let kinds: Vec<&Value> = all.as_array().unwrap().iter().map(|record| &record["kind"]).collect();
    let expected = [
        "create_user",
        "create_token",
        "lose_token",
        "delete_token",
        "delete_user",
    ];
    assert_eq!(kinds, expected);
    assert!(all.as_array().unwrap().iter().all(|record| record["user"] == "alice"));
    assert!(all[2]["actor"].as_str().unwrap().starts_with("k-"));
    assert_eq!(all[2]["actor_name"], "test admin");
    let script = format!("/api/v1/api-tokens/{}", all[2]["actor"].as_str().unwrap());
    assert_eq!(node.root("DELETE", &script, None).await.status, 204);
    assert_eq!(records().await[2]["actor_name"], "test admin", "the record keeps it");
}
