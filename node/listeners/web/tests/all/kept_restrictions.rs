//! The restrictions of deleted directory users.

use serde_json::json;

use crate::{support::Node, weakest::add_directory_user};

#[tokio::test]
async fn kept_restrictions_are_listed_and_lifted() {
    let node = Node::upgraded().await;
    add_directory_user(&node).await;
    let carol = node.post("users/carol/disable", None).await;
    assert_eq!(node.status("DELETE", "users/carol", None).await, 204);
    let listed = node.get("kept-restrictions").await;
    let kept = &listed["items"][0];
    assert_eq!((&kept["name"], &kept["disabled"]), (&carol["name"], &json!(true)));
    let path = format!("kept-restrictions/{}", kept["id"].as_str().unwrap());
    assert_eq!(node.status("DELETE", &path, None).await, 204);
    assert_eq!(node.status("DELETE", &path, None).await, 404);
}
