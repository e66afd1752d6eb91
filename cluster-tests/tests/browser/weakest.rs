//! The weakest ways in, and the warnings about changes that weaken them.

use anyhow::Result;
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
    api.post("/api/v1/clients", &client)?;
    stage.cluster.converged()?;
    stage.open_as("admin", "/clients/remote-vpn")?;
    stage.choose("Application", "kiosk")?;
    stage.click("Preview impact")?;
    stage.see("This would open")?;
    stage.inspect("weakest-preview")?;
    stage.click("Save")?;
    stage.click("Allow logins with a single factor")?;
    stage.click("Save")?;
    // Administrators need two factors, so they lose access to this client.
    stage.click("Lock out these users")?;
    stage.click("Save")?;
    stage.see("This change opened a weaker way into remote-vpn. An attacker needs only: Password.")?;
    stage.inspect("weakest-saved")?;

    stage.click("Show the weakest ways in")?;
    stage.lacks("This change opened")?;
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
    api.ask("DELETE", "/api/v1/clients/remote-vpn", None).map(drop)
}
