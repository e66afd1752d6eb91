//! The audit: filters, old and new values, the live list, exports, verification and retention.

use std::process::Command;

use anyhow::{Context, Result};
use cluster_tests::{
    process,
    users::{self, PASSWORD},
};
use quorate_gateways::ClosedPort;
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn a_filter_is_a_link_and_its_export_equals_its_pages() {
    play_on_three_nodes(filters_and_export);
}

#[test]
fn a_change_shows_old_and_new_values_and_who_made_it() {
    play_on_three_nodes(old_and_new);
}

#[test]
fn a_sealed_connection_counts_as_changed_only_if_it_is() {
    play(sealed);
}

#[test]
fn records_start_on_a_phones_first_screen() {
    play_on_three_nodes(on_a_phone);
}

#[test]
fn logins_at_another_node_appear_live() {
    play_on_three_nodes(live);
}

#[test]
fn verifies_and_so_does_its_download() {
    play(verification);
}

#[test]
fn an_auditor_gets_last_quarters_evidence_from_one_form() {
    play(evidence);
}

fn evidence(stage: &mut Stage) -> Result<()> {
    stage.sign_in("auditor")?;
    stage.steps();
    stage.menu("Reports", "Evidence for auditors")?;
    stage.took(1)?;
    stage.choose("Format", "tar")?;
    let file = crate::lists::download(stage, "Download the evidence")?;
    let period = format!("Period: from {} 00:00:00", stage.value("First day")?);
    assert!(
        file.contains(&period) && file.contains("The hash chain is intact"),
        "{file}"
    );
    stage.inspect("evidence")
}

fn on_a_phone(stage: &mut Stage) -> Result<()> {
    stage.sign_in("auditor")?;
    stage.as_phone_at(&stage.origin_of(0))?;
    stage.open("/audit")?;
    let script = "return document.querySelector('tbody tr').getBoundingClientRect().top < 640";
    assert_eq!(stage.script(script, json!([]))?, true);
    stage.click("Filters")?;
    stage.click("Configuration changes")?;
    assert_eq!(stage.texts(".audit-fold > summary")?, ["Filters 1"]);
    stage.inspect("audit-folded")
}

fn filters_and_export(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    api.post("/api/v1/users", &json!({"name": "often.renamed"}))?;
    for round in 0..53 {
        api.patch(
            "/api/v1/users/often.renamed",
            &json!({"display_name": format!("<b>{round}")}),
        )?;
    }
    assert!(!stage.radius("=cmd()", "wrong123456")?);
    stage.scripts_off()?;
    stage.open_as("auditor", "/audit")?;
    stage.fill("User", "often.renamed")?;
    stage.choose("Event", "User changed")?;
    stage.fill("Since", "2020-01-01T00:00")?;
    stage.click("Apply filters")?;
    stage.see("53 records")?;
    let link = stage.path()?;
    assert_eq!(
        link,
        "/audit?user=often.renamed&kind=change_user&since_ms=1577836800000"
    );

    stage.open_at(1, &link)?;
    let (export, mut listed) = (stage.href("Export as CSV")?, numbers(stage)?);
    // What happens after the list was shown is not in its export.
    api.patch("/api/v1/users/often.renamed", &json!({"display_name": "Late"}))?;
    stage.click("Older records")?;
    stage.gone("Older records")?;
    listed.extend(numbers(stage)?);
    let file = stage.get(&export)?.body;
    let exported: Vec<&str> = file.lines().skip(1).filter_map(|line| line.split('"').nth(1)).collect();
    assert_eq!(listed.len(), 53);
    assert_eq!(exported, listed);
    assert!(file.contains("<b>51 → <b>52"), "{file}");
    let columns = r#""Record","Time","Event","Target","Source","Address","Node","Details","User","User ID""#;
    assert!(
        file.contains(columns) && file.contains(r#"52","often.renamed","u-"#),
        "{file}"
    );
    stage.set_cookie("__Host-zone", "Asia/Kolkata")?;
    let in_india = stage.get(&export)?.body;
    let times = Vec::from_iter(in_india.lines().skip(1).filter_map(|line| line.split('"').nth(3)));
    assert!(
        times.len() == 53 && times.iter().all(|time| time.ends_with("+05:30")),
        "{times:?}"
    );
    assert!(
        stage
            .get("/audit/export.csv?result=rejected")?
            .body
            .contains("\"'=cmd()\"")
    );

    stage.open(&format!("/audit/{}", listed[0]))?;
    stage.see("<b>51 <b>52")?;
    stage.open("/audit?client=nowhere&user=kept")?;
    stage.see("is not a RADIUS client")?;
    assert_eq!(stage.value("User")?, "kept");
    stage.open("/audit?since_ms=soon")?;
    stage.see("This link is not valid")
}

/// The numbers of the records on the page.
fn numbers(stage: &Stage) -> Result<Vec<String>> {
    let script = "return [...document.querySelectorAll('.event a')].map((link) => link.href.split('/').pop())";
    Ok(serde_json::from_value(stage.script(script, json!([]))?)?)
}

fn old_and_new(stage: &mut Stage) -> Result<()> {
    let user = stage.sign_in("super_admin")?;
    stage.open("/audit/integrity")?;
    stage.fill("Maximum age", "0")?;
    stage.fill("Maximum size", "2048")?;
    stage.click_and_confirm("Save")?;
    stage.see("Maximum age in days:")?;
    stage.fill("Maximum age", "365")?;
    stage.click_and_confirm("Save")?;
    stage.see("The retention settings were saved")?;
    stage.api()?.put("/api/v1/audit/retention", &json!({}))?;
    stage.open_at(2, "/audit?kind=set_retention")?;
    stage.click_in(&user, "Retention changed")?;
    stage.see("Not set 365 days")?;
    stage.see("Not set 2,147,483,648")?;
    stage.see(&format!("Source {user}"))?;

    let api = stage.api()?;
    users::create_client(
        &api,
        "branch-firewall",
        [192, 0, 2, 71].into(),
        "a long secret of the branch",
        false,
    )?;
    let change = json!({"networks": ["192.0.2.72/29"], "retry_timeout_ms": 5000});
    api.patch("/api/v1/clients/branch-firewall", &change)?;
    stage.open("/audit?client=branch-firewall")?;
    stage.click("Client changed")?;
    stage.see("1 second 5 seconds")?;
    stage.picture("audit-change")?;
    let path = stage.path()?;
    let shown = stage.cluster.nodes[0].quorate(&["audit", "show", path.trim_start_matches("/audit/")])?;
    for value in ["192.0.2.71", "192.0.2.72/29"] {
        assert!(shown.contains(value), "{shown}");
    }
    stage.back()?;
    stage.click("Client created")?;
    stage.see("Shared secret Not set Not recorded")?;
    stage.lacks("long secret")
}

fn sealed(stage: &mut Stage) -> Result<()> {
    let (api, nobody) = (stage.api()?, ClosedPort::new());
    let at = |path| json!({"kind": {"http": {"url": format!("http://127.0.0.1:{}/{path}", nobody.number())}}});
    api.add_sms_gateway("sealed", &at("old"))?;
    api.patch("/api/v1/gateways/sealed", &json!({"priority": 7}))?;
    api.patch(
        "/api/v1/gateways/sealed",
        &json!({"channels": ["sms"], "settings": at("new")}),
    )?;
    api.ask("DELETE", "/api/v1/gateways/sealed", None)?;
    let records = &api.get("/api/v1/audit?kind=change_gateway&last=2")?["items"];
    assert_eq!(records[0]["details"]["new.priority"], "7");
    assert_eq!(records[0]["details"].get("new.connection"), None);
    assert_eq!(records[1]["details"]["new.connection"], "(secret)");
    Ok(())
}

fn live(stage: &mut Stage) -> Result<()> {
    let mut person = users::create(&stage.api()?, "livia.roth")?;
    stage.sign_in("auditor")?;
    stage.open_at(1, "/audit?user=livia.roth&method=one_step")?;
    stage.see("0 records")?;
    stage.click("Start live updates")?;
    stage.see("Stop live updates")?;
    let field = format!("{PASSWORD}{}", person.code());
    assert!(!stage.radius(&person.name, &format!("{PASSWORD}{}", person.wrong_code(1)))?);
    assert!(stage.radius(&person.name, &field)?);
    assert!(stage.href("Login accepted")?.contains("/logins/"));
    stage.click("Stop live updates")?;
    stage.see("2 records")?;
    stage.open("/audit?user=livia.roth&method=passcode_only")?;
    stage.see("0 records")?;
    stage.open("/audit?user=livia.roth")?;
    stage.picture("audit")
}

fn verification(stage: &mut Stage) -> Result<()> {
    stage.open_as("auditor", "/audit/integrity")?;
    stage.click("Verify the audit log")?;
    stage.see("records are intact")?;
    stage.fill("Expected head", &"0".repeat(64))?;
    stage.click("Verify the audit log")?;
    stage.see("Audit log verification failed")?;

    let (node, folder) = (&stage.cluster.nodes[0], stage.cluster.folder());
    stage.download(&stage.href("Download the full audit log")?, &folder.join("audit.tar"))?;
    let mut tar = Command::new("tar");
    tar.args(["xf", "audit.tar"]).current_dir(folder);
    process::succeed(tar)?;
    let mut verify = node.command(&["audit", "verify", "--dir", "audit", "--ca"])?;
    verify.arg(node.ca_file()).current_dir(folder);
    process::succeed(verify).context("the download does not verify")?;
    assert!(
        stage
            .get(&stage.href("Download the signed heads")?)?
            .body
            .contains("\"signature\"")
    );
    Ok(())
}
