//! The import of clients, bulk actions, and presets that ask for a group.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::users::APPLICATION;
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn add_200_switches_from_a_spreadsheet() {
    play(|stage| {
        stage.open_as("admin", "/clients")?;
        stage.click("Import from a file")?;
        import(stage)?;
        bulk(stage)
    });
}

#[test]
fn a_preset_for_administrators_asks_for_a_group() {
    play(|stage| {
        stage.open_as("admin", "/clients/new?address=198.51.100.1")?;
        stage.fill("Name", "core")?;
        stage.choose("Device preset", "Cisco IOS and IOS XE")?;
        stage.click("Add")?;
        stage.see("Choose the administrators’ group")?;
        stage.click("Save anyway")?;
        stage.see("Set the required groups")
    });
}

#[test]
fn a_label_that_no_client_has_is_pointed_out() {
    play(|stage| {
        let api = stage.api()?;
        api.patch("/api/v1/clients/gateway", &json!({"labels": ["floor-1"]}))?;
        stage.open_as("admin", "/rules/new")?;
        stage.fill("Name", "floors")?;
        stage.fill("Client labels", "Floor-1, flor-2")?;
        stage.click("Apply")?;
        stage.see("No client has the label “flor-2”.")?;
        stage.lacks("the label “Floor-1”")?;
        ensure!(api.status("GET", "/api/v1/rules/floors")? == 404);
        stage.click("Save anyway")?;
        stage.click("Confirm")?;
        stage.open("/rules/floors")?;
        stage.see("No client has the label “flor-2”.")?;
        stage.click("Apply")?;
        stage.see("The change is in effect.")?;

        stage.open("/reply-rules/new")?;
        stage.fill("Name", "vlan")?;
        stage.fill("Client labels", "flor-3")?;
        stage.click("Add")?;
        stage.see("No client has the label “flor-3”.")
    });
}

fn import(stage: &Stage) -> Result<()> {
    let row = |n: u8| format!("sw-{n};198.51.100.{n};secret-of-{n};{APPLICATION};floor-{}", n % 2);
    let rows = Vec::from_iter((1..=200).map(row)).join("\r\n");
    let dry_run = |rows: &str| -> Result<()> {
        let file = stage.cluster.folder().join("switches.csv");
        fs::write(&file, format!("Name;IP address;Secret;Application;Labels\r\n{rows}"))?;
        stage.upload("File", &file)?;
        stage.click("Start the dry run")
    };
    dry_run(&rows.replace("100.7;", "100.777;"))?;
    stage.see("Nothing was changed")?;
    ensure!(stage.texts("tbody td")?[..2] == ["sw-7", "8"]);
    stage.inspect("clients-import")?;
    stage.steps();
    dry_run(&rows)?;
    stage.see("Review the changes")?;
    ensure!(!stage.html()?.contains("secret-of"));
    stage.inspect("clients-import-review")?;
    stage.click("Add 200 clients")?;
    stage.see("Saved.")?;
    stage.took(3)
}

fn bulk(stage: &Stage) -> Result<()> {
    // A sign-in link does not create the client of the console, so that of a portal is the one to be left out.
    stage.cluster.nodes[0].cli("portal create foyer --url https://foyer.localhost")?;
    stage.choose("Labels", "floor-1")?;
    stage.click("Filter")?;
    stage.inspect("clients-with-labels")?;
    stage.choose("Bulk action", "Add labels")?;
    stage.click("Preview for all matches")?;
    stage.fill("Labels", "odd")?;
    stage.click("Preview impact")?;
    stage.inspect("clients-bulk-review")?;
    stage.click("Change 100 clients")?;
    stage.see("Saved.")?;
    ensure!(stage.api()?.get("/api/v1/clients/sw-99")?["labels"] == json!(["floor-1", "odd"]));
    stage.choose("Bulk action", "Disable")?;
    stage.click("Preview for all matches")?;
    stage.see("The clients of the console, portals and password resets are left unchanged.")
}
