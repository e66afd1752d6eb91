//! Groups and their members.

use serde_json::json;

use crate::support::Node;

#[tokio::test]
async fn groups_are_listed_in_pages_and_select_users() {
    let node = Node::upgraded().await;
    node.post("users", json!({"name": "ann", "groups": ["Pilot", "sales"]}))
        .await;
    node.post("users", json!({"name": "bob", "groups": ["sales"]})).await;
    assert_eq!(node.get("groups?limit=1").await["next"], "Pilot");
    let sales = json!({"name": "sales", "members": 2, "local": true, "directories": []});
    assert_eq!(node.get("groups?limit=1&after=Pilot").await, json!({"items": [sales]}));
    let members = node.get("users?group=pilot").await;
    assert_eq!(members["items"].as_array().unwrap().len(), 1);
    assert_eq!(members["items"][0]["name"], "ann");
}
