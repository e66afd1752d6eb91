//! Keys that are shorter than RFC 4226 requires.

use serde_json::json;

use crate::support::Node;

/// 80 bits.
const SHORT: &str = "JBSWY3DPEHPK3PXP";

#[tokio::test]
async fn a_short_key_needs_the_option_and_is_listed() {
    let node = Node::start().await;
    node.post("users", json!({"name": "alice"})).await;
    let path = "users/alice/tokens";
    let refused = node.root("POST", path, json!({"secret_base32": SHORT})).await;
    assert_eq!(refused.wrong_fields(), ["secret_base32"]);
    assert!(format!("{:?}", refused.problem()).contains("--allow-short-key"));
    let with = |key: &str| json!({"secret_base32": key, "allow_short_key": true});
    let shorter = node.root("POST", path, with(&SHORT[..15])).await;
    assert_eq!(shorter.wrong_fields(), ["secret_base32"]);

    // 10, 15 and 16 bytes.
    for (tail, is_short) in [("", true), ("JBSWY3DP", true), ("JBSWY3DPEA", false)] {
        let made = node.post(path, with(&format!("{SHORT}{tail}"))).await;
        assert_eq!(made["token"]["short_key"] == true, is_short, "{made}");
    }
    node.post(path, json!({"kind": "static"})).await;
    node.post("tokens", with(SHORT)).await;

    let first = node.get("short-keys?limit=2").await;
    let next = first["next"].as_str().unwrap();
    let second = node.get(&format!("short-keys?after={next}")).await;
    let rows = [&first, &second].map(|page| page["items"].as_array().unwrap().clone());
    let mut owners = Vec::from_iter(rows.iter().flatten().map(|row| row["user_name"].as_str()));
    owners.sort_unstable();
    assert_eq!(owners, [None, Some("alice"), Some("alice")]);
}
