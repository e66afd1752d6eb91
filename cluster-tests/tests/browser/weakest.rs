//! The weakest ways in, and the warnings about changes that weaken them.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Person, api::Api, limits, users, wait};
use serde_json::json;

use crate::harness::{ENTER, Stage, play};

#[test]
fn a_client_is_weakened_and_the_page_leads_to_the_fix() {
    play(weakened);
}

fn weakened(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    users::import_all(&api, &[Person::new("traveller")])?;
    for (name, factors) in [
        ("remote", json!([["password"], ["code"]])),
        ("kiosk", json!([["password"]])),
    ] {
        api.post("/api/v1/applications", &json!({"name": name, "factors": factors}))?;
    }
    let client = json!({"name": "remote-vpn", "networks": ["192.0.2.77"], "application": "remote"});
    let created = api.post("/api/v1/clients", &client)?;
    stage.cluster.converged()?;
    stage.open_as("admin", "/clients/remote-vpn")?;
    stage.choose("Application", "kiosk")?;
    stage.click("Preview impact")?;
    stage.see("This would open")?;
    stage.inspect("weakest-preview")?;
    stage.click("Save")?;
    // Administrators need two factors, so they lose access to this client.
    stage.click("Lock out these users")?;
    stage.click("Save")?;
    stage.inspect("weakest-question")?;
    ensure!(api.get("/api/v1/clients/remote-vpn")?["revision"] == created["client"]["revision"]);
    stage.click("Allow these weaker logins")?;
    stage.click("Save")?;
    stage.see("Saved.")?;

    stage.open("/weakest")?;
    stage.inspect("weakest")?;
    stage.choose("Client", "remote-vpn")?;
    stage.choose("Role", "User")?;
    stage.click("Filter")?;
    stage.see("Log in to remote-vpn")?;
    stage.click("Require stronger factors in kiosk")?;
    stage.see("Settings")
}

#[test]
fn a_preview_confirms_only_the_change_that_it_shows() {
    play(|stage| {
        let api = stage.api()?;
        stage.person("traveller")?;
        api.add_application("kiosk", &["password"])?;
        stage.open_as("admin", "/clients/new")?;
        stage.fill("Name", "lobby")?;
        stage.fill("Addresses", "192.0.2.77")?;
        stage.choose("Application", "kiosk")?;
        stage.click("Preview impact")?;
        stage.see("This would open")?;
        stage.fill("Name", "entrance")?;
        stage.press(ENTER)?;
        ensure!(
            stage.texts("[name=allow_weaker]")?.len() == 1,
            "Enter skips the question"
        );

        stage.click("Preview impact")?;
        stage.fill("Addresses", "192.0.2.0/24")?;
        stage.click("Allow these weaker logins and save")?;
        ensure!(
            stage.texts("[name=allow_weaker]")?.len() == 1,
            "an edit skips the question"
        );
        ensure!(api.status("GET", "/api/v1/clients/entrance")? == 404);

        stage.click("Preview impact")?;
        stage.click("Allow these weaker logins and save")?;
        stage.see("Shared secret (shown only once)")
    });
}

#[test]
fn the_weakness_that_exposes_most_users_is_closed_in_four_steps() {
    play(|stage| {
        let api = stage.api()?;
        stage.sign_in("admin")?;
        an_ordinary_afternoon(&api)?;
        let task = "A single credential is enough for 14 users at remote-vpn.";
        // Home does not wait for the search.
        wait::until_ok("the task on Home", limits::PAGE, || {
            stage.open("/")?;
            stage.text()?.must_have([task])
        })?;
        stage.inspect("weakest-dashboard")?;
        stage.click(task)?;
        let fix = "Require stronger factors in kiosk";
        let rows = stage.texts(".weakest-ways > * > table > tbody > tr")?;
        ensure!(rows[0].contains(fix) && rows.len() < 20, "{rows:#?}");
        stage.see("This ends when the invited user has chosen a password.")?;
        stage.inspect("weakest-afternoon")?;
        stage.click(fix)?;
        stage.click("Password and code")?;
        stage.click("Save")?;
        stage.see("Saved.")?;
        stage.took(4)?;
        let first = &stage.api()?.get("/api/v1/policy/weakest")?["causes"][0];
        ensure!(
            first["widest"]["things"] == json!(["mailbox"]) && first["users"] == 1,
            "{first}"
        );
        Ok(())
    });
}

/// 14 users, a password-only VPN, an invited contractor and 200 switches.
fn an_ordinary_afternoon(api: &Api) -> Result<()> {
    users::import(api, "staff", 14)?;
    api.add_application("kiosk", &["password"])?;
    let vpn = json!({"name": "remote-vpn", "networks": ["192.0.2.77"], "application": "kiosk"});
    api.post("/api/v1/clients", &vpn)?;
    api.post(
        "/api/v1/portals",
        &json!({"name": "staff", "url": "https://staff.localhost"}),
    )?;
    api.patch("/api/v1/policy?allow_lockout=1", &json!({"password_enrolment": false}))?;
    let contractor = json!({"name": "carl", "email": "carl@example.org", "chooses_password": true});
    api.post("/api/v1/users", &contractor)?;
    for number in 1..=200 {
        let switch = json!({"name": format!("sw-{number}"), "networks": [format!("198.51.100.{number}")]});
        api.post("/api/v1/clients", &switch)?;
    }
    Ok(())
}
