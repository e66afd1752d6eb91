//! The audit names people, also when they are gone.

use crate::support::{Node, column};
use quorate_core::Role;
use serde_json::json;

#[tokio::test]
async fn the_audit_names_whose_token_was_changed_and_who_did_it() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "alice"})).await;
    let made = json!({"verified": true});
    let made = node.post("users/alice/tokens", made).await;
    let token = format!("tokens/{}", made["token"]["id"].as_str().unwrap());
    let usable = async || {
        let alice = node.get("users/alice").await;
        (alice["tokens"].clone(), alice["usable_tokens"].clone())
    };
    assert_eq!(usable().await, (json!(1), json!(1)));

    let bearer = node.bearer_of(Role::Admin).await;
    let lost = node.with_token(&bearer, "POST", &format!("{token}/lose"), None).await;
    assert_eq!(lost.status, 200);
    assert_eq!(usable().await, (json!(1), json!(0)), "a lost token is of no use");
    for gone in [&token, "users/alice"] {
        assert_eq!(node.status("DELETE", gone, None).await, 204);
    }

    let records = async || node.get("audit?user=alice").await["items"].clone();
    let all = records().await;
    let expected = [
        "create_user",
        "create_token",
        "lose_token",
        "delete_token",
        "delete_user",
    ];
    assert_eq!(column(&all, "kind"), expected);
    assert!(all.as_array().unwrap().iter().all(|record| record["user"] == "alice"));
    assert!(all[2]["actor"].as_str().unwrap().starts_with("k-"));
    assert_eq!(all[2]["actor_name"], "test admin");
    let script = format!("api-tokens/{}", all[2]["actor"].as_str().unwrap());
    assert_eq!(node.status("DELETE", &script, None).await, 204);
    assert_eq!(records().await[2]["actor_name"], "test admin", "the record keeps it");
}
