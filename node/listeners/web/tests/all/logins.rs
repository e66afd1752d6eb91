//! Logins of applications through the real router: authorisation, formats, and requests without a valid token.

use crate::support::{Answer, NOW_MS, Node};
use quorate_api::{Confidential, ProblemKind};
use quorate_core::{OtpAlgorithm, otp};
use quorate_web::limits::{UNAUTHORIZED_BURST, UNAUTHORIZED_DELAY};
use serde_json::{Value, json};
use std::sync::atomic::Ordering;
use tokio::time::Instant;

pub const SEED: &[u8] = b"12345678901234567890";
const PASSWORD: &str = "Correct horse, 9 battery staples";

/// Creates a client whose users have a password and a code; returns its API token.
async fn shop() -> (Node, Confidential) {
    let node = Node::start().await;
    let application = json!({"name": "web", "factors": [["password"], ["totp"]]});
    node.post("applications", application).await;
    let client = json!({"name": "shop", "api": true, "application": "web"});
    let made = node.post("clients", client).await;
    assert_eq!((&made["client"]["api"], made.get("secret")), (&json!(true), None));
    let alice = json!({"name": "alice", "password": PASSWORD});
    node.post("users", alice).await;
    let seed = data_encoding::BASE32_NOPAD.encode(SEED);
    let token = json!({"secret_base32": seed, "verified": true});
    node.post("users/alice/tokens", token).await;
    let token = json!({"name": "shop", "client": "shop"});
    let made = node.post("api-tokens", token).await;
    assert_eq!(made["api_token"]["client"], node.get("clients/shop").await["id"]);
    (node, Confidential::new(made["bearer"].as_str().unwrap()))
}

pub fn code(ahead: u64) -> String {
    let step = otp::timestep(NOW_MS, 30) + ahead;
    otp::hotp(OtpAlgorithm::Sha1, SEED, step, 6)
}

async fn judge(node: &Node, bearer: &Confidential, login: Value) -> Answer {
    node.with_token(bearer, "POST", "logins", login).await
}

#[tokio::test]
async fn a_login_is_challenged_accepted_and_rejected_without_a_reason() {
    let (node, shop) = shop().await;
    let challenge = judge(&node, &shop, json!({"user": "alice", "typed": PASSWORD})).await;
    assert_eq!(challenge.status, 200);
    assert_eq!(challenge.body["result"], "challenge");
    assert!(challenge.body["message"].is_string(), "{}", challenge.body);
    let answer = json!({"user": "alice", "typed": code(0), "state": challenge.body["state"]});
    assert_eq!(judge(&node, &shop, answer).await.body, json!({"result": "accepted"}));
    for (user, typed) in [("alice", "wrong"), ("nobody", "wrong"), ("alice", "")] {
        let rejected = judge(&node, &shop, json!({"user": user, "typed": typed})).await;
        assert_eq!(rejected.body, json!({"result": "rejected"}));
    }
    let nonsense = json!({"user": "alice", "typed": "x", "state": "not ours!"});
    assert_eq!(judge(&node, &shop, nonsense).await.wrong_fields(), ["state"]);
}

#[tokio::test]
async fn somebody_without_a_token_is_led_to_the_portal() {
    let (node, shop) = shop().await;
    node.finalize_upgrade().await;
    let portal = json!({"name": "door", "url": "https://door.test"});
    node.post("portals", portal).await;
    let bob = json!({"name": "bob", "password": PASSWORD});
    node.post("users", bob).await;
    let challenge = judge(&node, &shop, json!({"user": "bob", "typed": PASSWORD})).await;
    let message = challenge.body["message"].as_str().unwrap();
    assert!(message.contains(" https://door.test/welcome/"), "{message}");
}

#[tokio::test]
async fn a_browser_is_remembered_and_its_secret_stands_for_the_code() {
    let (node, shop) = shop().await;
    let login = json!({
        "user": "alice", "typed": format!("{PASSWORD}{}", code(0)), "browser": {"remember_as": "Firefox on Linux"},
        "attributes": {"Called-Station-Id": "intranet"}, "address": "2001:db8::7",
    });
    let accepted = judge(&node, &shop, login).await.body;
    assert_eq!(accepted["device"]["expires_ms"], NOW_MS + 30 * 86_400_000);
    let browser = json!({"device": accepted["device"]["secret"]});
    let known = json!({"user": "alice", "typed": PASSWORD, "browser": browser});
    assert_eq!(judge(&node, &shop, known).await.body, json!({"result": "accepted"}));
    let listed = node.get("users/alice/devices").await;
    assert_eq!(listed["items"][0]["name"], "Firefox on Linux");
}

#[tokio::test]
async fn the_token_of_a_client_judges_logins_and_nobody_elses_does() {
    let (node, shop) = shop().await;
    for (method, path) in [
        ("GET", "users"),
        ("POST", "api-tokens"),
        ("GET", "cluster"),
        ("POST", "users/alice/own-password"),
    ] {
        let refused = node.with_token(&shop, method, path, None).await;
        refused.assert_problem(403, ProblemKind::Forbidden);
    }
    let administrator = node.bearer_of(quorate_core::Role::SuperAdmin).await;
    let login = json!({"user": "alice", "typed": PASSWORD});
    let refused = judge(&node, &administrator, login.clone()).await;
    assert_eq!(refused.problem().permission.as_deref(), Some("judge_logins"));
    let root = node.root("POST", "logins", login).await;
    assert_eq!(root.status, 403);

    let in_use = node.root("DELETE", "clients/shop", None).await;
    assert_eq!(in_use.problem().kind, ProblemKind::Conflict);
    let secret = node.root("PUT", "clients/shop/secret", json!({})).await;
    assert_eq!(secret.wrong_fields(), ["secret"]);
    for wrong in [
        json!({"name": "x"}),
        json!({"name": "x", "role": "admin", "client": "shop"}),
    ] {
        assert_eq!(node.wrong_fields("POST", "api-tokens", wrong).await, ["role"]);
    }
}

#[tokio::test]
async fn without_a_quorum_another_node_is_to_be_asked() {
    let (node, shop) = shop().await;
    node.replica.alone.store(true, Ordering::SeqCst);
    let silent = judge(&node, &shop, json!({"user": "alice", "typed": PASSWORD})).await;
    silent.assert_problem(503, ProblemKind::NoVerdict);
    assert_eq!(silent.headers["retry-after"], "1");
}

/// The test controls the time, so nothing really waits, and delays can be checked exactly.
#[tokio::test(start_paused = true)]
async fn strangers_are_answered_alike_and_after_a_while_slowly_and_nobody_else_is() {
    let node = Node::start().await;
    let known = node.bearer().await;
    let wrong = known.expose().replacen(&known.expose()[5..9], "0000", 1);
    let first = Instant::now();
    let mut said = Vec::new();
    for number in 0..=UNAUTHORIZED_BURST {
        let bearer = if number % 2 == 0 { "nonsense" } else { &*wrong };
        let refused = node.with_token(&bearer.into(), "GET", "users", None).await;
        assert_eq!(refused.status, 401);
        assert_eq!(refused.headers["www-authenticate"], "Bearer realm=\"quorate\"");
        said.push(refused.problem().title);
        let held_back = first.elapsed() >= UNAUTHORIZED_DELAY;
        assert_eq!(held_back, number == UNAUTHORIZED_BURST, "response {number}");
    }
    said.dedup();
    assert_eq!(said.len(), 1, "{said:?}");
    let before = Instant::now();
    assert_eq!(node.with_token(&known, "GET", "users", None).await.status, 200);
    assert!(
        before.elapsed() < UNAUTHORIZED_DELAY,
        "requests with a valid token are not delayed"
    );
    let metrics = node.get("/metrics").await;
    let metrics = metrics.as_str().unwrap();
    for line in [
        format!("quorate_http_unauthorized_total{{held_back=\"no\"}} {UNAUTHORIZED_BURST}"),
        "quorate_http_unauthorized_total{held_back=\"yes\"} 1".to_owned(),
    ] {
        assert!(metrics.contains(&line), "{line} is not in\n{metrics}");
    }
}

#[tokio::test]
async fn a_passkey_needs_the_origin_of_a_portal_and_an_answer_that_can_be_read() {
    let (node, shop) = shop().await;
    let origin = json!({"origin": "https://shop.example.org"});
    let refused = node.with_token(&shop, "POST", "logins/passkey-options", origin).await;
    assert_eq!(refused.wrong_fields(), ["origin"]);
    let login = json!({"user": "", "typed": "", "passkey": {"ceremony": "", "credential": "{}"}});
    assert_eq!(judge(&node, &shop, login).await.wrong_fields(), ["passkey.credential"]);
}

#[tokio::test]
async fn the_lock_of_pages_without_a_password_is_shown_and_unlocked() {
    let (node, shop) = shop().await;
    node.finalize_upgrade().await;
    let portal = json!({"name": "door", "url": "https://door.test"});
    node.post("portals", portal).await;
    let page = json!({"return_urls": ["https://shop.test/back"]});
    node.patch("clients/shop", page).await;
    let code_only = json!({"factors": [["totp"]]});
    node.patch("applications/web", code_only).await;
    for wrong in 100..105 {
        judge(&node, &shop, json!({"user": "alice", "typed": code(wrong)})).await;
    }
    let alice = node.get("users/alice").await;
    assert!(alice["passwordless_locked_until_ms"].is_u64(), "{alice}");
    assert!(alice["locked_until_ms"].is_null());
    let alice = node.post("users/alice/unlock", None).await;
    assert!(alice["passwordless_locked_until_ms"].is_null());
}
