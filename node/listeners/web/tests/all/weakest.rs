//! The weakest ways in, and changes that weaken them, through the router, the use cases and the core.

use quorate_api::WEAKENED_HEADER;
use quorate_app::{Draft, Edit, Replica, watch_weakening};
use quorate_core::{
    Actor, Change, Command, DirectoryId, Fingerprint, Origin, ResetProfileId, ResetProfileSettings, Role, UserId,
    UserName,
};
use quorate_core::{change::SyncPerson, command::Administer};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::support::{NODE, Node, ROOT, request};

/// A node where the client `vpn` needs a password and a code, and alice has only a password.
async fn node() -> Node {
    let node = Node::upgraded().await;
    let application = json!({"name": "vpn", "factors": [["password"], ["code"]]});
    node.post("applications", application).await;
    node.post(
        "clients",
        json!({"name": "vpn", "networks": ["192.0.2.1"], "application": "vpn"}),
    )
    .await;
    node.post("users", json!({"name": "alice", "password": "Correct 9 horse"}))
        .await;
    node
}

async fn open_portal(node: &Node) {
    node.post("portals", json!({"name": "staff", "url": "https://staff.test"}))
        .await;
}

/// Adds a directory and its user carol, who has an email address and no token.
pub async fn add_directory_user(node: &Node) -> DirectoryId {
    let settings = json!({
        "controllers": ["ldaps://a.test"], "base": "o=a", "account": "cn=a", "account_password": "stored",

    });
    node.post("directories", json!({"name": "office", "settings": settings}))
        .await;
    let directory = node.administrator.configured.find::<DirectoryId>("office").unwrap();
    let carol = SyncPerson {
        id: UserId(77),
        name: UserName::new(&directory.domain, "carol"),
        display_name: Box::default(),
        origin: Origin {
            directory: directory.id,
            unique_id: "77".into(),
            mail: "carol@a.test".into(),
            active: true,
            ..Origin::default()
        },
        addresses: Box::default(),
    };
    let command = Command::Administer(Administer {
        request: Fingerprint([7; 16]),
        actor: Actor::Directory { id: directory.id },
        node: NODE,
        changes: vec![Change::SyncPerson(carol)],
    });
    node.replica.propose(&command, Instant::now()).await.unwrap();
    directory.id
}

async fn weakest(node: &Node, query: &str) -> Value {
    node.get(&format!("policy/weakest?{query}")).await
}

/// Makes a change, and returns what the response says about weakened ways in.
async fn watched(node: &Node, method: &str, path: &str, body: Value) -> Option<Value> {
    let mut request = request(method, path, body);
    request.headers_mut().insert(WEAKENED_HEADER, 1.into());
    let answer = node.send(request, ROOT).await;
    assert!(answer.status.is_success(), "{}", answer.body);
    let header = answer.headers.get(WEAKENED_HEADER)?;
    Some(serde_json::from_slice(header.as_bytes()).unwrap())
}

#[tokio::test]
async fn a_password_opens_the_vpn_through_an_enrolment() {
    let node = node().await;
    assert_eq!(weakest(&node, "client=vpn").await["single_factor"], 0);
    open_portal(&node).await;
    let found = weakest(&node, "client=vpn&role=user").await;
    let way = &found["ways"][0];
    assert_eq!(way["chain"], "password → enrolment at staff → vpn", "{found:#}");
    assert_eq!((&way["users"], &way["example"]), (&json!(1), &json!("alice")));
    assert_eq!(way["fix"]["command"], "quorate policy set --password-enrolment=false");
    assert_eq!(found["single_factor"], 1);
    assert_eq!(found["unexamined_users"], 0);
}

#[tokio::test]
async fn a_mailbox_opens_the_vpn_through_a_reset_and_an_enrolment_until_the_fix_is_applied() {
    let node = node().await;
    open_portal(&node).await;
    // The API would ask the directory whether it allows resets, and this node has no adapter for directories.
    let (administrator, root) = (&node.administrator, Actor::Root { uid: 0 });
    let mut settings = ResetProfileSettings {
        name: "staff".into(),
        directories: [add_directory_user(&node).await].into(),
        ..ResetProfileSettings::default()
    };
    let objects = &administrator.configured;
    let mut edit = objects.begin::<ResetProfileId>(root, settings.clone());
    objects.complete_reset_profile(&mut edit, &[]);
    edit.draft.errors = Default::default();
    let created = objects.save(edit);
    let (profile, weakened) = watch_weakening(quorate_app::WeakeningPolicy::Warn, created).await;
    assert!(weakened.is_some());
    let by_mailbox = async || {
        let found = weakest(&node, "client=vpn").await;
        let mut ways = found["ways"].as_array().unwrap().iter();
        ways.find(|way| way["things"] == json!(["mailbox"])).cloned()
    };
    let way = by_mailbox().await.unwrap();
    assert_eq!(
        way["chain"],
        "mailbox → reset at staff → password → enrolment at staff → vpn"
    );
    assert_eq!(
        way["fix"]["command"],
        "quorate reset-profile set staff --require-factor"
    );
    settings.require_factor = true;
    let mut edit = Edit::of(root, profile.unwrap(), None);
    edit.draft = Draft::from(settings);
    objects.save(edit).await.unwrap();
    assert_eq!(by_mailbox().await, None);
}

#[tokio::test]
async fn the_fix_for_a_single_factor_keeps_the_kinds_of_code() {
    let node = node().await;
    node.patch("applications/vpn", json!({"factors": [["totp", "hotp"]]}))
        .await;
    let found = weakest(&node, "client=vpn&role=user").await;
    let mut ways = found["ways"].as_array().unwrap().iter();
    let way = ways.find(|way| way["things"] == json!(["token"])).unwrap();
    assert_eq!(
        way["fix"]["command"],
        "quorate application set vpn --factor password --factor totp+hotp"
    );
}

#[tokio::test]
async fn the_list_is_filtered_and_says_how_much_it_leaves_out() {
    let node = node().await;
    open_portal(&node).await;
    let (all, second) = (weakest(&node, "").await, weakest(&node, "limit=1&offset=1").await);
    assert_eq!(second["ways"], json!([all["ways"][1]]));
    assert_eq!(second["total"], all["total"]);
    assert_eq!(weakest(&node, "role=auditor").await["total"], 0);
    let of_alice = weakest(&node, "user=alice").await;
    let ways = of_alice["ways"].as_array().unwrap();
    assert!(
        !ways.is_empty() && ways.iter().all(|way| way["example"] == "alice"),
        "{of_alice:#}"
    );
    for (query, status) in [
        ("user=bob", 404),
        ("client=wifi", 404),
        ("role=king", 422),
        ("limit=0", 422),
    ] {
        let answer = node.root("GET", &format!("policy/weakest?{query}"), None).await;
        assert_eq!(answer.status, status, "{query}");
    }
}

#[tokio::test]
async fn the_helpdesk_is_not_told_the_ways_in() {
    let node = node().await;
    for (role, status) in [(Role::Helpdesk, 403), (Role::Auditor, 200)] {
        let bearer = node.bearer_of(role).await;
        let answer = node.with_token(&bearer, "GET", "policy/weakest", Value::Null).await;
        assert_eq!(answer.status, status);
    }
}

#[tokio::test]
async fn the_dashboard_shares_the_report_until_something_changes() {
    let (node, root) = (node().await, Actor::Root { uid: 0 });
    let first = node
        .administrator
        .analysis
        .weakest_ways(root, None, false)
        .await
        .unwrap();
    let known = node.administrator.analysis.known_weakest_ways(root).await.unwrap();
    assert!(std::sync::Arc::ptr_eq(&first, &known));
    open_portal(&node).await;
    assert_ne!(
        node.administrator
            .analysis
            .weakest_ways(root, None, false)
            .await
            .unwrap(),
        first
    );
}

#[tokio::test]
async fn giving_a_radius_client_the_application_of_a_portal_is_previewed_and_reported() {
    let node = node().await;
    node.post("users/alice/tokens", json!({"kind": "recovery"})).await;
    open_portal(&node).await;
    let weak = json!({"application": "staff"});
    let asking = || request("PATCH", "clients/vpn?preview=1", weak.clone());
    let plain = node.send(asking(), ROOT).await;
    assert!(plain.headers.contains_key(WEAKENED_HEADER) && plain.body.get("weakened").is_none());
    let mut request = asking();
    request.headers_mut().insert(WEAKENED_HEADER, 1.into());
    let preview = node.send(request, ROOT).await.body;
    let way = &preview["weakened"]["ways"][0];
    assert_eq!(
        (&way["chain"], &way["example"]),
        (&json!("password → vpn"), &json!("alice")),
        "{preview:#}"
    );

    let reported = watched(&node, "PATCH", "clients/vpn", weak).await.unwrap();
    assert_eq!(reported["ways"], json!([way]));
    let wifi = json!({"name": "wifi", "networks": ["192.0.2.2"], "application": "staff"});
    let reported = watched(&node, "POST", "clients", wifi).await.unwrap();
    assert_eq!(reported["ways"][0]["chain"], "password → wifi");
}

#[tokio::test]
async fn harmless_changes_and_changes_to_users_are_not_reported() {
    let node = node().await;
    open_portal(&node).await;
    let note = json!({"note": "in the basement"});
    let preview = node.patch("clients/vpn?preview=1", note.clone()).await;
    assert_eq!(preview, json!({"would_lock_out": 0, "first": []}));
    assert_eq!(watched(&node, "PATCH", "clients/vpn", note).await, None);
    let bob = json!({"name": "bob", "password": "Correct 9 horse"});
    assert_eq!(watched(&node, "POST", "users", bob).await, None);
}
