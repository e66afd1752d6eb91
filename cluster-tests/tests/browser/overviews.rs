//! The navigation, and what lists, reports and the audit's presets show at a glance.

use anyhow::{Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{limits, wait};
use quorate_gateways::ClosedPort;
use serde_json::json;

use crate::harness::{Stage, play};

/// For a cluster to which no scenario has added anything yet.
#[test]
fn the_menu_has_at_most_12_entries_all_within_800_px() {
    play(menu);
}

#[test]
fn the_list_shows_that_a_directory_is_down() {
    play(dead_directory);
}

#[test]
fn logins_show_in_lists_reports_and_the_audits_presets() {
    play(logins);
}

fn menu(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/")?;
    assert!(stage.texts("#menu a")?.len() <= 12);
    let bottom = "return document.querySelector('#menu li:last-child').getBoundingClientRect().bottom";
    assert!(
        stage
            .script(bottom, json!([]))?
            .as_f64()
            .is_some_and(|px| 0.0 < px && px <= 800.0)
    );
    stage.open("/directories")?;
    stage.click("More")?;
    stage.click("RADIUS upstreams")?;
    assert_eq!(
        stage.texts(":is(#section, #menu) [aria-current]")?,
        ["RADIUS upstreams", "Directories"]
    );
    stage.see("To get started, select")
}

fn dead_directory(stage: &mut Stage) -> Result<()> {
    let (api, closed) = (stage.api()?, ClosedPort::new());
    let settings = json!({
        "controllers": [format!("plain://127.0.0.1:{}", closed.number())], "base": "dc=dead,dc=example",
        "account": "cn=quorate", "account_password": "secret",
    });
    api.add_directory("dead-office", "dead.example", &settings)?;
    stage.sign_in("auditor")?;
    row_shows(stage, "/directories?filter=dead-office", "Failing")?;
    api.ask("DELETE", "/api/v1/directories/dead-office", None).map(drop)
}

fn logins(stage: &mut Stage) -> Result<()> {
    let mut user = users::create(&stage.api()?, "monthly")?;
    stage.cluster.converged()?;
    assert!(stage.radius("monthly", &format!("{PASSWORD}{}", user.code()))?);
    assert!(!stage.radius("monthly", &format!("{PASSWORD}{}", user.wrong_code(1)))?);
    stage.sign_in("auditor")?;
    row_shows(stage, "/clients?filter=gateway", "just now")?;
    row_shows(stage, "/applications?filter=gateway", "just now")?;

    stage.open("/reports")?;
    stage.see("Active users")?;
    let sheet = stage.get("/reports/active-users.csv")?.body;
    assert!(sheet.contains(r#""Month","Users","Authenticator (TOTP)""#), "{sheet}");

    stage.open("/audit?user=monthly")?;
    stage.click("7 days")?;
    stage.click("Rejected logins")?;
    assert_eq!(stage.texts(".tabs [aria-current]")?, ["7 days", "Rejected logins"]);
    assert_eq!(stage.value("User")?, "monthly");
    assert_eq!(stage.texts(".event > a")?, ["Login rejected"]);
    let today = stage.href("Today")?;
    stage.click("Yesterday")?;
    let midnight = stage.value("Until")?;
    stage.open(&today)?;
    assert!(midnight.ends_with("T00:00"), "{midnight}");
    assert_eq!(
        [stage.value("Since")?, stage.value("Until")?],
        [midnight, String::new()]
    );
    Ok(())
}

fn row_shows(stage: &Stage, list: &str, words: &str) -> Result<()> {
    wait::until_ok("the list", limits::PAGE, || {
        stage.open(list)?;
        let cells = stage.texts("td")?;
        ensure!(cells.iter().any(|cell| cell == words), "{cells:?}");
        Ok(())
    })
}
