//! The weakest ways in, and the warnings about changes that weaken them.

use anyhow::{Result, ensure};
use cluster_tests::{Person, limits, users, wait};
use serde_json::json;

use crate::harness::{Stage, play};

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
    stage.see("Settings")?;
    wait::until_ok("the dashboard's warning", limits::PAGE, || {
        stage.open("/")?;
        stage.see("A single credential is enough for")
    })?;
    stage.inspect("weakest-dashboard")?;
    end_exception(stage)?;
    ensure!(api.get("/api/v1/applications/kiosk")?["factors"] == json!([["password"], ["code"]]));
    api.ask("DELETE", "/api/v1/clients/remote-vpn", None).map(drop)
}

fn end_exception(stage: &Stage) -> Result<()> {
    stage.open("/exceptions")?;
    stage.see("Application with one factor")?;
    stage.inspect("exceptions")?;
    stage.click_in("remote-vpn", "End")?;
    stage.see("Require a code at all clients of the application kiosk?")?;
    stage.click("Yes, continue")?;
    stage.see("The exception has ended.")
}
