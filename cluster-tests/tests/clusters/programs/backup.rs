//! A restore with a newer audit log, for users from a directory too.

use std::fs;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{Sources, audit_of};
use cluster_tests::users::{self};
use cluster_tests::{Cluster, Expect, api::Api, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::json;

use crate::product::backup::{kinds, new_machine, path, start};
use crate::programs::directory::failures;

const OFFICE: &str = "/api/v1/directories/office";

#[test]
fn a_newer_audit_shows_whom_to_disable_and_what_to_create_again() {
    with_cluster(1, |former| {
        let api = former.api()?;
        let people = users::import(&api, "person", 3)?;
        let (file, audit) = (former.folder().join("backup"), former.folder().join("audit"));
        let node = &former.nodes[0];
        let _directory = change_and_preview_a_directory(&api)?;
        node.cli("oauth-client create robot --role admin")?;
        node.quorate(&["backup", "create", path(&file)?])?;
        let early = former.folder().join("early");
        node.quorate(&["audit", "export", path(&early)?])?;
        node.cli("oauth-client rotate-secret robot")?;
        node.quorate(&["user", "disable", &people[0].name])?;
        node.quorate(&["user", "delete", &people[1].name])?;
        node.quorate(&["user", "disable", &people[2].name])?;
        node.quorate(&["user", "enable", &people[2].name])?;
        users::import(&api, "newcomer", 1)?;
        node.cli("rule create blocked --user mallory --refuse")?;
        node.quorate(&["audit", "export", path(&audit)?])?;

        let mut restored = Cluster::empty(Sources::LOOPBACK)?;
        let node = new_machine(&restored, &former.nodes[0], None)?;
        let printed = node.quorate(&["restore", path(&file)?, "--audit", path(&early)?])?;
        ensure!(!printed.contains("restore again with --audit"), "{printed}");
        fs::remove_dir_all(node.data_dir())?;
        let report = node.json(&["restore", path(&file)?, "--audit", path(&audit)?, "--json"])?;
        ensure!(kinds(&report["credentials_removed"]) == ["client_secret"], "{report}");
        let again = report["disabled_again"].as_array().context("not a list")?;
        ensure!(again.len() == 2, "{report}");
        ensure!(
            kinds(&report["lost"]) == ["create_rule", "create_token", "create_user"],
            "{report}"
        );
        fs::remove_dir_all(node.data_dir())?;
        let printed = node.quorate(&["restore", path(&file)?, "--audit", path(&audit)?])?;
        printed.must_have(["3 missing: created after the backup", "blocked", "newcomer"])?;
        start(&mut restored, node)?;
        let api = restored.api()?;
        for (person, enabled) in people.iter().zip([false, false, true]) {
            let user = api.get(&format!("/api/v1/users/{}", person.name))?;
            ensure!(user["enabled"] == enabled, "{user}");
        }
        has_the_change_and_the_password(&api)?;

        let later = restored.folder().join("audit");
        restored.nodes[0].quorate(&["audit", "verify"])?;
        restored.nodes[0].quorate(&["audit", "export", path(&later)?])?;
        restored.nodes[0].quorate(&["audit", "verify", "--dir", path(&later)?])?;
        Ok(())
    });
}

/// Changes one setting of a directory without giving its password again, and only previews another change.
fn change_and_preview_a_directory(api: &Api) -> Result<Slapd> {
    let (authority, slapd) = Slapd::with_authority()?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
    });
    slapd.add_people("p", 1)?;
    api.add_directory("office", "example.org", &settings)?;
    let timeout = |ms: u32| json!({"settings_patch": {"operation_timeout_ms": ms}});
    api.patch(OFFICE, &timeout(5_000))?;
    api.patch(&format!("{OFFICE}?preview=true"), &timeout(6_000))?;
    Ok(slapd)
}

/// The preview has left neither a setting nor a record, and the service account can still log in.
fn has_the_change_and_the_password(api: &Api) -> Result<()> {
    api.get(OFFICE)?["settings"].must_have(json!({"operation_timeout_ms": 5_000}))?;
    let changes = audit_of(api, "kind=change_directory")?;
    ensure!(changes.len() == 1, "{changes:?}");
    let login = json!({"user": "p1", "password": PASSWORD});
    let tested = api.post(&format!("{OFFICE}/test"), &login)?;
    ensure!(failures(&tested).is_empty(), "{tested}");
    Ok(())
}
