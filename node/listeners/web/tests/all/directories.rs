//! Who may send the stored passwords of a directory's accounts to a new destination.

use quorate_core::{DirectoryId, Role};
use serde_json::{Value, json};

use crate::support::Node;

const OFFICE: &str = "directories/office";

/// The directory's settings without the password, with these changes.
fn settings(changes: &Value) -> Value {
    let mut settings = json!({"controllers": ["ldaps://a.test", "ldaps://b.test"], "base": "o=a", "account": "cn=a"});
    for (name, value) in changes.as_object().unwrap() {
        settings[name] = value.clone();
    }
    json!({"settings": settings})
}

async fn office() -> Node {
    let node = Node::start().await;
    let mut office = settings(&json!({"account_password": "stored"}));
    office["name"] = "office".into();
    node.post("directories", office).await;
    node
}

#[tokio::test]
async fn an_admin_enters_the_password_again_for_a_new_destination() {
    let node = office().await;
    node.finalize_upgrade().await;
    let admin = node.bearer().await;
    for (setting, value) in [
        ("controllers", json!(["ldaps://a.test", "ldaps://c.test"])),
        ("controllers", json!(["ldaps://a.test:1636"])),
        ("controllers", json!(["plain://a.test"])),
        ("ca_pem", json!("another CA")),
        ("pins", json!(["00".repeat(32)])),
        ("referrals", json!(true)),
    ] {
        let change = settings(&json!({setting: value}));
        let refused = node.with_token(&admin, "PATCH", OFFICE, change).await;
        assert_eq!(refused.wrong_fields(), ["settings.account_password"], "{setting}");
        assert!(refused.problem().errors[0].problem.contains(setting));
    }
    for allowed in [
        json!({"controllers": ["ldaps://b.test", "ldaps://a.test"], "base": "o=b"}),
        json!({"controllers": ["ldaps://b.test"]}),
        json!({"controllers": ["ldaps://c.test"], "account_password": "entered"}),
    ] {
        let answer = node.with_token(&admin, "PATCH", OFFICE, settings(&allowed)).await;
        assert_eq!(answer.status, 200, "{allowed}: {}", answer.body);
    }
}

#[tokio::test]
async fn the_password_is_kept_before_the_level_rises_and_for_super_admins() {
    let node = office().await;
    let moved = |host: &str| settings(&json!({"controllers": [format!("ldaps://{host}.test")]}));
    let (admin, super_admin) = (node.bearer().await, node.bearer_of(Role::SuperAdmin).await);
    assert_eq!(node.with_token(&admin, "PATCH", OFFICE, moved("c")).await.status, 200);
    node.finalize_upgrade().await;
    assert_eq!(
        node.with_token(&super_admin, "PATCH", OFFICE, moved("d")).await.status,
        200
    );
    node.patch(OFFICE, moved("e")).await;
    let directory = node.administrator.configured.find::<DirectoryId>("office").unwrap();
    let stored = node.administrator.configured.directory_settings(&directory).unwrap();
    assert_eq!(
        serde_json::from_slice::<Value>(&stored).unwrap()["account_password"],
        "stored"
    );
}

#[tokio::test]
async fn a_patch_keeps_the_other_settings_and_guards_the_password() {
    let node = office().await;
    node.finalize_upgrade().await;
    let admin = node.bearer().await;
    let patch = async |patch: Value| {
        let change = json!({"settings_patch": patch});
        node.with_token(&admin, "PATCH", OFFICE, change).await
    };
    let mut expected = node.get(OFFICE).await["settings"].clone();
    expected["base"] = "o=b".into();
    assert_eq!(patch(json!({"base": "o=b"})).await.body["settings"], expected);
    for (field, wrong) in [
        ("settings.account_password", json!({"controllers": ["ldaps://c.test"]})),
        ("settings_patch.width", json!({"width": "wide"})),
        ("settings_patch", json!({"base": null})),
    ] {
        assert_eq!(patch(wrong).await.wrong_fields(), [field]);
    }
    let objects = &node.administrator.configured;
    let stored = objects.directory_settings(&objects.find::<DirectoryId>("office").unwrap());
    let stored: Value = serde_json::from_slice(&stored.unwrap()).unwrap();
    assert_eq!(stored["account_password"], "stored");
}

#[tokio::test]
async fn a_client_key_needs_the_fourth_level_and_is_not_used_with_a_new_server() {
    let node = office().await;
    let admin = node.bearer().await;
    let patch = async |patch: Value| {
        let change = json!({"settings_patch": patch});
        node.with_token(&admin, "PATCH", OFFICE, change).await
    };
    let pair = json!({"client_certificate_pem": "a certificate", "client_key_pem": "a key"});
    assert_eq!(
        patch(pair.clone()).await.wrong_fields(),
        ["settings.client_certificate_pem"]
    );
    node.finalize_upgrade().await;
    assert_eq!(patch(pair).await.status, 200);
    let mut moved = json!({"controllers": ["ldaps://c.test"], "account_password": "entered"});
    assert_eq!(patch(moved.clone()).await.wrong_fields(), ["settings.client_key_pem"]);
    moved["client_key_pem"] = "a key".into();
    assert_eq!(patch(moved).await.status, 200);
}

fn netlogon(accounts: &Value) -> Value {
    json!({"kind": "active_directory", "netlogon": {"domain": "corp", "accounts": accounts}})
}

#[tokio::test]
async fn computer_passwords_are_hidden_kept_and_guarded() {
    let node = office().await;
    let admin = node.bearer().await;
    let patch = async |patch: Value| {
        let change = json!({"settings_patch": patch});
        node.with_token(&admin, "PATCH", OFFICE, change).await
    };
    let first = netlogon(&json!([{"node": "n1", "computer": "q1$", "password": "stored"}]));
    assert_eq!(patch(first.clone()).await.wrong_fields(), ["settings.netlogon"]);
    let early = patch(json!({"nt_hash_attribute": "ipaNTHash"})).await;
    assert_eq!(early.wrong_fields(), ["settings.nt_hash_attribute"]);
    node.finalize_upgrade().await;
    let shown = json!({"domain": "CORP", "accounts": [{"node": "n1", "computer": "Q1"}]});
    assert_eq!(patch(first).await.body["settings"]["netlogon"], shown);
    for moved in [
        json!({"controllers": ["ldaps://c.test"], "account_password": "entered"}),
        json!({"netlogon": {"mapper_port": 1135}}),
    ] {
        let refused = patch(moved).await;
        assert_eq!(refused.wrong_fields(), ["settings.netlogon.accounts[0].password"]);
    }
    let both = json!([{"node": "n2", "computer": "Q2", "password": "new"}, {"node": "n1", "computer": "q1"}]);
    assert_eq!(patch(netlogon(&both)).await.status, 200);
    let objects = &node.administrator.configured;
    let stored = objects.directory_settings(&objects.find::<DirectoryId>("office").unwrap());
    let stored: Value = serde_json::from_slice(&stored.unwrap()).unwrap();
    assert_eq!(stored["netlogon"]["accounts"][1]["password"], "stored");
}

#[tokio::test]
async fn a_reset_profile_allows_resets_in_its_directories_or_changes_nothing() {
    let node = office().await;
    node.finalize_upgrade().await;
    let profile = |directories| json!({"name": "staff", "directories": directories, "allow_resets": true});
    let mut invalid = profile(json!(["office"]));
    invalid["expiry_s"] = 1.into();
    assert_eq!(node.wrong_fields("POST", "reset-profiles", invalid).await, ["expiry_s"]);
    assert_ne!(node.get(OFFICE).await["settings"]["reset_passwords"], true);
    let admin = node.bearer().await;
    let by_admin = node
        .with_token(&admin, "POST", "reset-profiles", profile(json!(["office"])))
        .await;
    assert_eq!(by_admin.status, 403);
    node.post("reset-profiles", profile(json!(["office"]))).await;
    assert_eq!(node.get(OFFICE).await["settings"]["reset_passwords"], true);
}

#[tokio::test]
async fn each_change_to_how_groups_are_found_is_counted_from_level_4_on() {
    let node = office().await;
    let changes = || {
        let directory = node.administrator.configured.find::<DirectoryId>("office").unwrap();
        directory.group_changes.map(|changes| changes.made)
    };
    let groups = |groups| json!({"settings_patch": {"groups": groups}});
    node.patch(OFFICE, groups(json!({}))).await;
    assert_eq!(changes(), None);
    node.finalize_upgrade().await;
    node.patch(OFFICE, groups(json!({"nested": true, "remember_s": 60})))
        .await;
    assert_eq!(changes(), None);
    let on_trial = format!("{OFFICE}?confirm_within_ms=600000");
    node.patch(&on_trial, groups(json!({"nested": false}))).await;
    assert_eq!(changes(), Some(1));
    let pending = node.get("pending-changes").await;
    let id = pending["items"][0]["id"].as_str().unwrap();
    node.post(&format!("pending-changes/{id}/undo"), None).await;
    assert_eq!(changes(), Some(2));
    let changes_users = || {
        let directory = node.administrator.configured.find::<DirectoryId>("office").unwrap();
        directory.group_changes.unwrap().changes_users
    };
    assert!(!changes_users());
    node.patch(OFFICE, json!({"settings_patch": {"member_filter": "(ou=sales)"}}))
        .await;
    assert!(changes_users());
}
