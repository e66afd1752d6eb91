//! Who can log in: before a client is saved, in the list, on the user's page and in the helpdesk's sentence.

use anyhow::{Result, ensure};
use cluster_tests::{Person, users};
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn each_cause_leads_to_its_fix() {
    play(causes);
}

fn causes(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    users::import_all(&api, &[Person::new("lab.enrolled")])?;
    for number in 1..=4 {
        api.post(
            "/api/v1/users",
            &json!({"name": format!("lab.new{number}"), "password": users::PASSWORD}),
        )?;
    }
    for name in ["enrolled", "new1", "new2", "new3", "new4"] {
        api.patch(&format!("/api/v1/users/lab.{name}"), &json!({"groups": ["lab"]}))?;
    }
    for (name, kind) in [("lab-apps", "totp"), ("lab-keys", "yubikey")] {
        api.post(
            "/api/v1/applications",
            &json!({"name": name, "factors": [["password"], [kind]]}),
        )?;
    }
    let client = json!({
        "name": "lab-vpn", "networks": ["192.0.2.78"], "application": "lab-apps", "required_groups": ["lab"],
    });
    api.post("/api/v1/clients", &client)?;
    stage.cluster.converged()?;

    stage.open_as("admin", "/clients?filter=lab-vpn")?;
    stage.see("1 of 5 can log in")?;
    stage.inspect("readiness-list")?;
    stage.click("lab-vpn")?;
    stage.see("No token is enrolled yet.")?;
    stage.inspect("readiness-client")?;
    stage.click("… and 1 more")?;
    ensure!(stage.texts("tbody tr")?.len() == 4);
    stage.inspect("readiness-users")?;
    stage.back()?;
    stage.click("Invite these users")?;
    stage.see("lab.new4")?;
    stage.lacks("lab.enrolled")?;

    stage.open("/clients/lab-vpn")?;
    stage.choose("Application", "lab-keys")?;
    stage.see("0 of 5 can log in")?;
    stage.see("Accepted here: YubiKey")?;
    stage.inspect("readiness-draft")?;
    ensure!(api.get("/api/v1/clients/lab-vpn")?["application"] == api.get("/api/v1/applications/lab-apps")?["id"]);

    // A script would only be warned.
    stage.open("/applications/lab-apps")?;
    stage.click_and_confirm("Disable")?;
    stage.see("This would lock out 1 user.")?;
    stage.see("lab.enrolled")?;
    stage.click("Lock out these users")?;
    stage.see("lab-apps was disabled.")?;
    stage.cluster.converged()?;
    stage.open("/people/lab.enrolled")?;
    stage.see("The application lab-apps is disabled.")?;
    stage.inspect("readiness-user")?;
    stage.click_in("lab-apps is disabled", "Turn it on")?;
    stage.see("lab-apps was enabled.")?;
    api.ask("DELETE", "/api/v1/clients/lab-vpn?allow_lockout=true", None)?;

    unsuitable_token(stage)
}

fn unsuitable_token(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    let rule = json!({"name": "lab", "when": {"groups": ["lab"]}, "application": "lab-keys"});
    api.post("/api/v1/rules?allow_lockout=true", &rule)?;
    stage.cluster.converged()?;
    ensure!(!stage.radius("lab.enrolled", users::PASSWORD)?);
    stage.open_as("helpdesk", "/people/lab.enrolled")?;
    stage.see("The user has no token for gateway. Accepted here: YubiKey")?;
    stage.see("Ask an administrator.")?;
    stage.inspect("readiness-helpdesk")?;
    api.ask("DELETE", "/api/v1/rules/lab", None).map(drop)
}
