//! Replays the requests of the first agents. Add to `node/protocols/agent-api/frozen/v1.json`, but never change what it has.
//!
//! A `$name` in a response stands for any text, and later requests send that text back. Responses may have more fields.

use std::collections::BTreeMap;

use quorate_app::Replica;
use quorate_core::command::EnrolPhone;
use quorate_core::{Command, Fingerprint, Outcome};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::laptops;
use crate::logins::code;
use crate::support::{NODE, Node, column};

#[tokio::test]
async fn agents_of_version_1_are_still_served() {
    let (node, token) = laptops().await;
    add_phone(&node).await;
    let mut names = BTreeMap::from([("$token".into(), token.expose().into()), ("$code".into(), code(0))]);
    let frozen: Vec<Value> =
        serde_json::from_str(include_str!("../../../../../protocols/agent-api/frozen/v1.json")).unwrap();
    for exchange in frozen {
        let fill = |text: String, (name, value): (&String, &String)| text.replace(name, value);
        let filled: Value = serde_json::from_str(&names.iter().fold(exchange.to_string(), fill)).unwrap();
        let [name, path, bearer] = ["name", "path", "bearer"].map(|field| filled[field].as_str().unwrap());
        let answer = node
            .with_token(&bearer.into(), "POST", path, filled["request"].clone())
            .await;
        assert_eq!(exchange["status"], answer.status.as_u16(), "{name}: {}", answer.body);
        assert!(
            matches(&exchange["response"], &answer.body, &mut names),
            "{name}: {}",
            answer.body
        );
    }
    let audit = node.get("audit?user=alice").await;
    let kinds = column(&audit["items"], "kind");
    for kind in [
        "login_accepted",
        "offline_logon_reported",
        "emergency_logon_reported",
        "unprotected_logon_reported",
    ] {
        assert_eq!(kinds.iter().filter(|it| *it == kind).count(), 1, "{kind}: {audit}");
    }
    assert!(audit.to_string().contains(&format!("LAPTOP-7 {}", names["$machine"])));
}

fn matches(frozen: &Value, actual: &Value, names: &mut BTreeMap<String, String>) -> bool {
    match (frozen, actual) {
        (Value::String(name), Value::String(text)) if name.starts_with('$') => {
            names.insert(name.clone(), text.clone());
            true
        }
        (Value::Object(fields), _) => fields.iter().all(|(key, value)| matches(value, &actual[key], names)),
        (Value::Array(frozen), Value::Array(actual)) => {
            frozen.len() == actual.len() && frozen.iter().zip(actual).all(|(one, other)| matches(one, other, names))
        }
        _ => frozen == actual,
    }
}

/// Gives Alice a phone that never answers.
async fn add_phone(node: &Node) {
    let made = node.post("users/alice/tokens", json!({"kind": "push"})).await;
    let state = node.replica.state();
    let token = state
        .token(made["token"]["id"].as_str().unwrap().parse().unwrap())
        .unwrap();
    let command = Command::EnrolPhone(EnrolPhone {
        request: Fingerprint([1; 16]),
        token: token.id,
        token_revision: token.revision,
        key: token.secret.clone(),
        node: NODE,
    });
    let proposed = node.replica.propose(&command, Instant::now()).await.unwrap();
    assert!(matches!(proposed.outcome, Outcome::Done { .. }));
}
