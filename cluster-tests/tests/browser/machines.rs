//! Machines, from their client and machine token to their revocation.

use anyhow::{Context, Result, ensure};
use cluster_tests::{machine::Machine, users::APPLICATION};

use crate::harness::{Stage, play};

#[test]
fn enrol_find_audit_and_revoke() {
    play(life_cycle);
}

fn life_cycle(stage: &mut Stage) -> Result<()> {
    create_client(stage)?;
    let (token, mut user) = (create_token(stage)?, stage.person("commuter")?);
    let laptop = Machine::enrol(&stage.cluster, &token, "LAPTOP-17")?;
    laptop.log_on(&mut user)?;
    laptop.check_in(&user.name)?;
    Machine::enrol(&stage.cluster, &token, "terminal-server.corp.example.org")?;
    stage.open("/machines")?;
    stage.inspect("machines")?;
    stage.language("de")?;
    stage.reload()?;
    stage.inspect_layout("machines-de")?;
    stage.language("en")?;

    read_audit(stage)?;
    stage.click("LAPTOP-17")?;
    stage.lacks("terminal-server")?;
    stage.click_and_confirm("Revoke token")?;
    stage.see("Machine token revoked")?;
    stage.fill("Name or version", "laptop")?;
    stage.click("Filter")?;
    stage.click_and_confirm("Revoke")?;
    stage.see("Machine revoked")?;
    ensure!(laptop.check_in(&user.name).is_err());
    stage.click_and_confirm("Delete")?;
    stage.see("terminal-server")?;
    stage.lacks("LAPTOP-17")
}

fn create_client(stage: &Stage) -> Result<()> {
    stage.open_as("admin", "/machines")?;
    stage.click("Enrol machines")?;
    stage.click("Add a client")?;
    stage.fill("Name", "laptops")?;
    stage.choose("Application", APPLICATION)?;
    stage.fill("Maximum days offline", "7")?;
    stage.fill("Maximum offline logons", "20")?;
    stage.inspect("machines-new-client")?;
    stage.click("Add")?;
    assert_eq!(stage.value("Maximum days offline")?, "7");
    stage.inspect("machines-client")
}

fn create_token(stage: &Stage) -> Result<String> {
    stage.click("Enrol machines")?;
    stage.fill("Number of machines", "50")?;
    stage.inspect("machines-enrol")?;
    stage.click("Create a machine token")?;
    stage.see("msiexec /i")?;
    stage.inspect("machines-token")?;
    stage.texts(".shown code")?.pop().context("no token")
}

fn read_audit(stage: &Stage) -> Result<()> {
    let csv = stage.get("/audit/export.csv?client=laptops")?.body;
    ensure!(csv.contains("LAPTOP-17 · Session unlock"), "{csv}");
    stage.open("/audit?client=laptops")?;
    stage.see("Emergency logon reported")?;
    stage.see("Logon without MFA reported")?;
    stage.inspect("machines-audit")?;
    stage.click("Offline logon reported")?;
    stage.inspect("machines-record")?;
    stage.back()?;
    stage.click("Login accepted")?;
    stage.see("Remote Desktop")?;
    stage.inspect("machines-login")
}
