//! The risk settings of applications, and what-if for risk policies.

use quorate_api::Confidential;
use quorate_core::{OtpAlgorithm, otp};
use serde_json::{Value, json};

use crate::support::{NOW_MS, Node};

const PASSWORD: &str = "Correct 9 horse";
const SEED: &[u8] = b"12345678901234567890";
const WHAT_IF: &str = "risk-policies/standard/what-if";
const HOME: &str = "80.128.0.1";
const ABROAD: &str = "90.0.0.1";

/// An application that needs a password. Alice has a token, and Bob has none.
struct Wiki {
    node: Node,
    bearer: Confidential,
}

impl Wiki {
    async fn start() -> Self {
        let node = Node::upgraded().await;
        assert_eq!(
            node.post("risk-policies", json!({"name": "standard"})).await["mode"],
            "observe"
        );
        node.post("applications", json!({"name": "wiki", "factors": [["password"]]}))
            .await;
        node.post("clients", json!({"name": "wiki", "api": true, "application": "wiki"}))
            .await;
        for name in ["alice", "bob"] {
            node.post("users", json!({"name": name, "password": PASSWORD})).await;
        }
        let token = json!({"secret_base32": data_encoding::BASE32_NOPAD.encode(SEED), "verified": true});
        node.post("users/alice/tokens", token).await;
        let token = node.post("api-tokens", json!({"name": "wiki", "client": "wiki"})).await;
        let bearer = Confidential::new(token["bearer"].as_str().unwrap());
        Self { node, bearer }
    }

    async fn change(&self, settings: Value) -> Value {
        self.node.patch("applications/wiki?allow_lockout=1", settings).await
    }

    async fn rate_logins(&self) {
        self.change(json!({"risk_policy": "standard", "risk_factors": [["code"]]}))
            .await;
    }

    async fn send(&self, login: Value) -> Value {
        self.node.with_token(&self.bearer, "POST", "logins", login).await.body
    }

    async fn log_in(&self, user: &str, typed: &str, address: &str) -> Value {
        self.send(json!({"user": user, "typed": typed, "address": address}))
            .await
    }

    async fn what_if(&self, draft: Value) -> Value {
        self.node.post(WHAT_IF, json!({"draft": draft})).await
    }
}

fn code() -> String {
    otp::hotp(OtpAlgorithm::Sha1, SEED, otp::timestep(NOW_MS, 30), 6)
}

#[tokio::test]
async fn risk_factors_follow_changes_that_do_not_mention_them() {
    let wiki = Wiki::start().await;
    #[rustfmt::skip]
    let steps = [
        (json!({"factors": [["password"], ["code"]], "risk_policy": "standard"}), json!([["code"]]), 0),
        (json!({"refuses_trust": true}), json!([["code"]]), 0),
        (json!({"factors": [["password"], ["totp"]]}), json!([["totp"]]), 0),
        (json!({"factors": [["password"], ["hotp"], ["totp"]]}), json!([["totp"]]), 0),
        (json!({"factors": [["password"], ["hotp"]]}), json!([["totp"]]), 1),
        (json!({"factors": [["password"], ["totp"]]}), json!([["totp"]]), 0),
        (json!({"risk_factors": [["totp"], ["totp"], ["password"]]}), json!([["password"], ["totp"], ["totp"]]), 1),
    ];
    for (change, expected, only_for_step_ups) in steps {
        assert_eq!(wiki.change(change.clone()).await["risk_factors"], expected, "{change}");
        let state = wiki.node.administrator.state();
        let risk = state.application_by_name("wiki").unwrap().risk.as_ref().unwrap();
        assert_eq!(risk.extra_codes.len(), only_for_step_ups, "{change}");
    }
    assert_eq!(wiki.node.status("DELETE", "risk-policies/standard", None).await, 409);
    assert_eq!(wiki.change(json!({"risk_policy": ""})).await.get("risk_factors"), None);
}

#[tokio::test]
async fn invalid_risk_settings_name_their_field() {
    let Wiki { node, .. } = Wiki::start().await;
    let factors = |factors| json!({"risk_policy": "standard", "risk_factors": factors});
    for (change, field) in [
        (json!({"risk_policy": "other"}), "risk_policy"),
        (json!({"risk_factors": [["code"]]}), "risk_policy"),
        (factors(json!([["password", "totp"]])), "risk_factors[0]"),
        (factors(json!([["totp"], ["hotp"], ["sms"]])), "risk_factors"),
    ] {
        assert_eq!(
            node.root("PATCH", "applications/wiki", change).await.wrong_fields(),
            [field]
        );
    }
    let crossed = json!({"draft": {"low": 30, "moderate": 29}});
    assert_eq!(node.root("POST", WHAT_IF, crossed).await.wrong_fields(), ["moderate"]);
}

#[tokio::test]
async fn what_if_accounts_for_every_login() {
    let wiki = Wiki::start().await;
    wiki.log_in("alice", PASSWORD, HOME).await;
    wiki.rate_logins().await;
    for (user, address) in [("alice", HOME), ("alice", HOME), ("alice", ABROAD), ("bob", HOME)] {
        assert_eq!(wiki.log_in(user, PASSWORD, address).await["result"], "accepted");
    }
    wiki.log_in("alice", "wrong", ABROAD).await;
    let before = wiki.node.get("risk-policies/standard").await;

    let found = wiki.what_if(json!({})).await;
    assert_eq!(
        found["actions"],
        json!({"unchanged": 1, "stepped_up": 2, "refused_without_token": 1})
    );
    assert_eq!([&found["unrated"], &found["failed"], &found["gone"]], [1, 1, 0]);
    assert_eq!(found.get("beyond_limit"), None);
    assert_eq!(
        [&found["users"][0]["name"], &found["users"][1]["name"]],
        ["bob", "alice"]
    );
    assert_eq!(found["users"][0]["example"]["signals"][0]["signal"], "no_history");

    // A first login is never Safe, whatever the thresholds are.
    let lax = wiki
        .what_if(json!({"low": 100, "moderate": 100, "high": 100, "without_token": "allow"}))
        .await;
    assert_eq!(
        lax["actions"],
        json!({"unchanged": 2, "stepped_up": 1, "allowed_without_token": 1})
    );
    assert_eq!(lax["affected_users"], 1);
    assert_eq!(wiki.node.get("risk-policies/standard").await, before);

    let latest = wiki.node.post(WHAT_IF, json!({"limit": 2})).await;
    assert_eq!(
        [&latest["failed"], &latest["total"]["refused"], &latest["beyond_limit"]],
        [1, 1, 4]
    );
    wiki.change(json!({"risk_policy": ""})).await;
    assert_eq!(wiki.what_if(json!({})).await["gone"], 4);
}

#[tokio::test]
async fn what_if_shows_that_higher_thresholds_would_have_spared_a_step_up() {
    let wiki = Wiki::start().await;
    wiki.rate_logins().await;
    wiki.log_in("alice", PASSWORD, HOME).await;
    wiki.node
        .patch("risk-policies/standard?allow_lockout=true", json!({"mode": "enforce"}))
        .await;
    let challenge = wiki.log_in("alice", PASSWORD, ABROAD).await;
    let answer = json!({"user": "alice", "typed": code(), "address": ABROAD, "state": challenge["state"]});
    assert_eq!(wiki.send(answer).await["result"], "accepted");
    assert_eq!(wiki.what_if(json!({})).await["total"]["stepped_up"], 2);
    let lax = json!({"low": 100, "moderate": 100, "high": 100});
    assert_eq!(wiki.what_if(lax).await["total"]["stepped_up"], 1);
}

#[tokio::test]
async fn what_if_counts_a_trusted_browser_that_would_have_been_asked_for_its_code() {
    let wiki = Wiki::start().await;
    wiki.change(json!({"factors": [["password"], ["code"]], "risk_policy": "standard"}))
        .await;
    let login = |typed: &str, address, browser| json!({"user": "alice", "typed": typed, "address": address, "browser": browser});
    let first = wiki
        .send(login(
            &format!("{PASSWORD}{}", code()),
            HOME,
            json!({"remember_as": "laptop"}),
        ))
        .await;
    let trusted = json!({"device": first["device"]["secret"]});
    assert_eq!(wiki.send(login(PASSWORD, ABROAD, trusted)).await["result"], "accepted");
    assert_eq!(
        wiki.what_if(json!({"low": 1})).await["actions"],
        json!({"unchanged": 1, "stepped_up": 1})
    );
}
