//! Counts of logins and last uses as the API returns them.

use crate::support::{NOW_MS, Node};
use serde_json::json;

const HOUR_MS: u64 = 3_600_000;

#[tokio::test]
async fn logins_are_grouped_by_what_the_query_names() {
    let node = Node::start().await;
    let total = node.get("statistics").await;
    assert_eq!(total["items"], json!([{"logins": 907}]));
    assert_eq!(total["behind"], 3);
    let end_ms = NOW_MS.div_ceil(HOUR_MS) * HOUR_MS;
    assert_eq!(total["until_ms"], end_ms);
    assert_eq!(total["from_ms"], end_ms - 30 * 24 * HOUR_MS);
    assert_eq!(total["complete_from_ms"], NOW_MS);

    let path = format!("statistics?by=day,client,reason&from_ms={NOW_MS}");
    let by_reason = node.get(&path).await;
    let day_ms = NOW_MS / 86_400_000 * 86_400_000;
    let client = "c-0000000000000001";
    assert_eq!(
        by_reason["items"],
        json!([
            {"at_ms": day_ms, "client": client, "logins": 5},
            {"at_ms": day_ms, "client": client, "reason": "rejects_summarized", "logins": 900},
            {"at_ms": day_ms, "client": client, "reason": "wrong_code", "logins": 2},
        ])
    );
    let path = format!("statistics?client={client}&until_ms=1");
    assert_eq!(node.get(&path).await["items"], json!([]));
}

#[tokio::test]
async fn wrong_queries_name_the_field() {
    let node = Node::start().await;
    for (query, field) in [
        ("by=week", "by"),
        ("from_ms=7200000&until_ms=1", "from_ms"),
        ("client=nobody", "client"),
    ] {
        let answer = node.root("GET", &format!("statistics?{query}"), None).await;
        assert_eq!(answer.wrong_fields(), [field], "{query}");
    }
}

#[tokio::test]
async fn tokens_are_listed_with_their_last_use() {
    let node = Node::start().await;
    for name in ["alice", "bob"] {
        node.post("users", json!({"name": name})).await;
        let path = format!("users/{name}/tokens");
        node.post(&path, json!({})).await;
    }
    let list = async |query: &str| {
        let path = format!("statistics/tokens?{query}");
        node.get(&path).await
    };
    let of_alice = list("user=alice").await;
    assert_eq!(of_alice["items"][0]["user"], "alice");
    assert_eq!(of_alice["items"][0]["last_used_ms"], NOW_MS - 1);
    assert_eq!(
        list(&format!("unused_since_ms={}", NOW_MS - 1)).await["items"],
        json!([])
    );

    let first = list(&format!("unused_since_ms={NOW_MS}&limit=1")).await;
    let next = first["next"].as_str().unwrap();
    let second = list(&format!("after={next}")).await;
    assert_ne!(first["items"][0]["user"], second["items"][0]["user"]);
    assert_eq!(second["items"].as_array().unwrap().len(), 1);
    assert!(second["next"].is_null());
}
