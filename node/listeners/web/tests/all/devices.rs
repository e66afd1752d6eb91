//! Trusted devices over the API: who can list and revoke them.

use std::time::Duration;

use crate::support::{NOW_MS, Node, column};
use quorate_api::ProblemKind;
use quorate_app::Replica;
use quorate_core::command::{ConsumeCode, TrustDevice};
use quorate_core::method::Use;
use quorate_core::{
    Browser, CodeProof, Command, DeviceDigest, DeviceId, Evaluation, Fingerprint, LoginFacts, Method, NodeId, Outcome,
    Role, Verdict, otp,
};
use serde_json::json;
use tokio::time::Instant;

/// Alice logs in with a code from a browser and has it remembered.
async fn trust(node: &Node, number: u64) {
    let state = node.replica.state();
    let alice = node.administrator.users.find_user("alice").unwrap();
    let token = state.tokens_of(alice.id).next().unwrap();
    let client = state.clients().next().unwrap();
    let application = state.application(client.application).unwrap();
    let login = Fingerprint(u128::from(number).to_be_bytes());
    let judged = Evaluation {
        fingerprint: login,
        conversation: None,
        proof: None,
        client: client.id,
        client_revision: client.revision,
        application: application.id,
        application_revision: application.revision,
        policy_revision: state.policy().revision,
        user: Some((alice.id, alice.revision)),
        absent: None,
        password_revision: None,
        received_ms: NOW_MS,
        retention_ms: 120_000,
        facts: LoginFacts {
            user_name: b"alice"[..].into(),
            source: "192.0.2.1".parse().unwrap(),
            calling_station_id: None,
            nas_identifier: None,
            node: NodeId(1),
            method: Method::PasscodeOnly,
            attributes: Box::default(),
            location: None,
            rating: None,
            network: None,
        },
        recalled_ms: None,
        login: None,
        needs_renewal: false,
        browser: Some(Browser::default()),
    };
    let codes = [CodeProof {
        token: token.id,
        revision: token.revision,
        used: Use::Counter(otp::timestep(NOW_MS, 30) - 2 + number),
    }]
    .into();
    let accepted = propose(
        node,
        &Command::ConsumeCode(ConsumeCode {
            judged,
            codes,
            is_synced: None,
        }),
    )
    .await;
    let verdict = Outcome::Verdict {
        verdict: Verdict::Accept,
        replayed: false,
    };
    assert_eq!(accepted, verdict);
    let command = Command::TrustDevice(TrustDevice {
        request: Fingerprint([number as u8; 16]),
        login,
        device: DeviceId(number),
        digest: DeviceDigest([number as u8; 32]),
        name: format!("browser {number}").into(),
        former: None,
        node: NodeId(1),
    });
    let trusted = propose(node, &command).await;
    assert!(matches!(trusted, Outcome::Done { .. }), "{trusted:?}");
}

async fn propose(node: &Node, command: &Command) -> Outcome {
    let deadline = Instant::now() + Duration::from_secs(10);
    node.replica.propose(command, deadline).await.unwrap().outcome
}

async fn with_alice() -> Node {
    let node = Node::start().await;
    let application = json!({"name": "portal", "factors": [["totp"]]});
    node.post("applications", application).await;
    let client = json!({"name": "page", "networks": ["192.0.2.1"], "application": "portal"});
    node.post("clients", client).await;
    node.post("users", json!({"name": "alice"})).await;
    node.post("users/alice/tokens", json!({"verified": true})).await;
    node
}

#[tokio::test]
async fn devices_are_listed_and_revoked() {
    let node = with_alice().await;
    for number in 1..=3 {
        trust(&node, number).await;
    }
    let listed = node.get("users/alice/devices").await;
    assert_eq!(
        column(&listed["items"], "name"),
        ["browser 1", "browser 2", "browser 3"]
    );
    let first = &listed["items"][0];
    assert_eq!(first["id"], "b-0000000000000001");
    let lasts_ms = first["expires_ms"].as_u64().unwrap() - first["trusted_ms"].as_u64().unwrap();
    assert_eq!((lasts_ms, &first["suspended"]), (30 * 86_400_000, &json!(false)));
    assert_eq!(first.get("used_ms"), None);
    assert!(!listed.to_string().contains("0101"), "no digest: {listed}");
    let page = node.get("users/alice/devices?limit=1").await;
    let next = page["next"].as_str().unwrap();
    let path = format!("users/alice/devices?limit=1&after={next}");
    assert_eq!(node.get(&path).await["items"][0]["name"], "browser 2");

    // A changed rule applies at once.
    let rule = json!({"trust_ms": 3_600_000, "may_trust": false});
    node.patch("roles/user", rule).await;
    let now = node.get("users/alice/devices").await;
    assert_eq!(now["items"][0]["suspended"], true);
    let ends = now["items"][0]["expires_ms"].as_u64().unwrap() - first["trusted_ms"].as_u64().unwrap();
    assert_eq!(ends, 3_600_000);

    node.must("DELETE", "devices/b-0000000000000001", None).await;
    let again = node.root("DELETE", "devices/b-0000000000000001", None).await;
    again.assert_problem(404, ProblemKind::NotFound);
    assert_eq!(node.status("DELETE", "devices/nonsense", None).await, 404);
    let left = node.get("users/alice/devices").await;
    assert_eq!(left["items"].as_array().unwrap().len(), 2);
    node.must("DELETE", "users/alice/devices", None).await;
    let none = node.get("users/alice/devices").await;
    assert_eq!(none["items"], json!([]));

    let audit = node.get("audit?user=alice").await;
    let mut kinds = column(&audit["items"], "kind");
    kinds.retain(|kind| kind.as_str().unwrap().contains("device"));
    let expected = [
        "trust_device",
        "trust_device",
        "trust_device",
        "revoke_device",
        "revoke_devices",
    ];
    assert_eq!(kinds, expected);
}

#[tokio::test]
async fn helpdesk_agents_revoke_devices_of_whom_they_reach() {
    let node = with_alice().await;
    trust(&node, 1).await;
    trust(&node, 2).await;
    let helpdesk = node.bearer_of(Role::Helpdesk).await;
    let ask = async |method: &str, path: &str| node.with_token(&helpdesk, method, path, None).await;
    assert_eq!(ask("GET", "users/alice/devices").await.status, 200);
    assert_eq!(ask("DELETE", "devices/b-0000000000000001").await.status, 204);
    // Alice now has a higher role than the helpdesk, and her former devices are no longer trusted.
    node.patch("users/alice/access", json!({"role": "admin", "mfa": "exempt"}))
        .await;
    let listed = ask("GET", "users/alice/devices").await;
    assert_eq!(listed.body["items"], json!([]));
    assert_eq!(ask("DELETE", "users/alice/devices").await.status, 403);
}
