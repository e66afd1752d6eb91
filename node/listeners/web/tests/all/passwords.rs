//! Local passwords over the API: rules, forced changes, expiry, and changes by the users themselves.

use crate::support::Node;
use serde_json::json;

#[tokio::test]
async fn passwords_keep_the_rules_wherever_they_are_set() {
    let node = Node::start().await;
    let weak = json!({"name": "alice", "password": "alice"});
    let answer = node.root("POST", "users", weak).await;
    assert_eq!(answer.status, 422);
    let errors = answer.problem().errors;
    assert!(errors.iter().all(|error| error.field == "password"), "{errors:?}");
    assert_eq!(errors.len(), 5, "{errors:?}");
    assert_eq!(errors[0].hint, "use at least 8 characters");

    let good = json!({"name": "alice", "password": "Old horse, 1", "must_change_password": true});
    let alice = node.post("users", good).await;
    assert_eq!(alice["must_change_password"], true);
    assert!(alice["password_changed_ms"].is_u64() && alice["password_expires_ms"].is_null());
    let again = json!({"password": "Old horse, 1"});
    let answer = node.root("PUT", "users/alice/password", again).await;
    assert_eq!(answer.problem().errors[0].problem, "was used before");

    let rules = json!({"passwords": {
        "min_chars": 4, "upper": false, "digit": false, "special": false, "not_common": false,
        "history": 0, "max_age_days": 90,
    }});
    let policy = node.patch("policy", rules).await;
    assert_eq!(policy["passwords"]["max_age_days"], 90);
    assert_eq!(policy["passwords"]["lower"], true);
    let easy = json!({"password": "horse"});
    let alice = node.put("users/alice/password", easy).await;
    assert_eq!(
        alice["must_change_password"], false,
        "a new password need not be changed unless requested"
    );
    let lasts_ms = alice["password_expires_ms"].as_u64().unwrap() - alice["password_changed_ms"].as_u64().unwrap();
    assert_eq!(lasts_ms, 90 * 86_400_000);
    let marked = node.patch("users/alice", json!({"must_change_password": true})).await;
    assert_eq!(marked["must_change_password"], true);

    let wrong = json!({"passwords": {"min_chars": 3, "history": 25, "max_age_days": 3_651}});
    let answer = node.root("PATCH", "policy", wrong).await;
    assert_eq!(
        answer.wrong_fields(),
        ["passwords.history", "passwords.max_age_days", "passwords.min_chars"]
    );
}

#[tokio::test]
async fn a_users_own_change_needs_the_former_password_and_is_the_users_in_the_audit() {
    let node = Node::start().await;
    let alice = json!({"name": "alice", "password": "Old horse, 1", "must_change_password": true});
    node.post("users", alice).await;
    let change = async |old: &str, new: &str| {
        let body = json!({"old_password": old, "new_password": new});
        node.root("POST", "users/alice/own-password", body).await
    };
    assert_eq!(change("wrong", "New horse, 2").await.wrong_fields(), ["old_password"]);
    let fields = change("Old horse, 1", "new").await.wrong_fields();
    assert!(fields.iter().all(|field| field == "new_password"));
    let changed = change("Old horse, 1", "New horse, 2").await;
    assert_eq!(changed.status, 200);
    assert_eq!(changed.body["must_change_password"], false);

    let audit = node.get("audit").await;
    let records = audit["items"].as_array().unwrap();
    let own: Vec<&str> = records
        .iter()
        .filter(|record| record["actor"] == changed.body["id"])
        .map(|record| record["kind"].as_str().unwrap())
        .collect();
    assert_eq!(own, ["own_password_wrong", "change_own_password"]);

    // Each attempt doubles the delay, so even on a slow machine one of them comes too early.
    for _ in 0..12 {
        let answer = change("wrong", "New horse, 3").await;
        if answer.status == 429 {
            return;
        }
        assert_eq!(answer.wrong_fields(), ["old_password"]);
    }
    panic!("wrong passwords cause no delay");
}

#[tokio::test]
async fn own_password_does_not_reach_a_role_above_the_callers() {
    let node = Node::start().await;
    let admin = node.bearer().await;
    let change = |old: &str| json!({"old_password": old, "new_password": "New horse, 2"});
    for (name, role) in [("boss", "super_admin"), ("peer", "admin")] {
        let user = json!({"name": name, "password": "Old horse, 1", "role": role});
        node.post("users", user).await;
    }
    let (boss, peer) = ("users/boss/own-password", "users/peer/own-password");
    let before = node.get("audit").await;
    for old in ["wrong", "Old horse, 1"] {
        assert_eq!(node.with_token(&admin, "POST", boss, change(old)).await.status, 403);
    }
    assert_eq!(node.get("audit").await, before);
    assert_eq!(
        node.with_token(&admin, "POST", peer, change("Old horse, 1"))
            .await
            .status,
        200
    );
    node.post(boss, change("Old horse, 1")).await;
}
