//! The pages for alerts, and what the console shows while nodes fail.

use anyhow::{Result, ensure};
use cluster_tests::{limits, rsyslog::Rsyslog, wait};
use quorate_gateways::{ClosedPort, mail_server};
use serde_json::json;

use super::comes_to_show;
use super::company::{ADMINISTRATOR, Company};
use crate::harness::{Browser, Stage};

pub fn are_configured(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/alerts")?;
    stage.see("sofia.marin")?;
    stage.see("No email address")?;
    stage.click_and_confirm("Turn off")?;
    stage.see("These emails are turned off.")?;
    stage.click("Turn on")?;
    stage.see("sofia.marin")?;
    a_built_in_rule_is_replaced_and_silenced(stage)?;
    receivers_are_tested(stage)?;
    stage.sign_in("admin")?;
    for path in ["/alert-rules/new", "/alert-receivers/new", "/syslog-servers/new"] {
        ensure!(stage.get(path)?.status == 403, "{path}");
    }
    Ok(())
}

fn a_built_in_rule_is_replaced_and_silenced(stage: &Stage) -> Result<()> {
    stage.click("The audit log is filling a disk")?;
    stage.fill("Days of advance warning", "0")?;
    stage.click("Add")?;
    stage.see("is out of range")?;
    stage.fill("Days of advance warning", "45")?;
    stage.click("Add")?;
    comes_to_show(stage, "/alerts", "Days of advance warning: 45")?;
    stage.cluster.nodes[0].cli("alert-rule disable disk_filling")?;
    wait::until_true("the rule to be silenced", limits::PAGE, || {
        Ok(!stage.get("/alerts")?.body.contains("filling a disk"))
    })?;
    stage.cluster.nodes[0].cli("alert-rule delete disk_filling").map(drop)
}

fn receivers_are_tested(stage: &Stage) -> Result<()> {
    let (closed, rsyslog) = (ClosedPort::new(), Rsyslog::started()?);
    stage.open("/alert-receivers/new")?;
    stage.fill("Name", "pager")?;
    stage.click("Add")?;
    stage.see("either an email address or a webhook URL")?;
    stage.fill(
        "Webhook URL",
        &format!("http://127.0.0.1:{}/hidden-path", closed.number()),
    )?;
    stage.click("Add")?;
    stage.see("Connections")?;
    stage.inspect("alert-receiver")?;
    stage.click("Send a test alert")?;
    stage.see("The test failed.")?;
    stage.lacks("hidden-path")?;

    stage.open("/syslog-servers/new")?;
    stage.fill("Name", "siem")?;
    stage.fill("Address", &rsyslog.address.to_string())?;
    stage.choose("Protocol", "TCP")?;
    stage.click("Add")?;
    stage.click("Send a test alert")?;
    stage.see("The test passed.")?;
    comes_to_show(stage, "/syslog-servers", "Working")?;
    stage.cluster.nodes[0].cli("alert-receiver delete pager")?;
    stage.cluster.nodes[0].cli("syslog-server delete siem").map(drop)
}

pub fn administrators_are_listed_and_tested(browser: &Browser, company: &mut Company) -> Result<()> {
    let (smtp, api) = (mail_server(&[], None), company.cluster.nodes[0].api());
    api.add_mail_gateway(smtp.port("port"))?;
    browser.open(&company.url(0, "/alerts"))?;
    browser.see("No administrator has an email address")?;
    api.add_token(ADMINISTRATOR, &json!({"kind": "email", "address": "admin@example.org"}))?;
    browser.reload()?;
    browser.click("Send a test alert")?;
    browser.see("admin@example.org: the test alert was accepted")?;
    ensure!(smtp.wait_for(1)[0]["to"][0] == "admin@example.org");
    company.cluster.nodes[0].cli("gateway delete mail").map(drop)
}

/// The administrator never reloads the page.
pub fn home_follows_an_outage(stage: &mut Stage) -> Result<()> {
    stage.tolerate("503");
    let helpdesk = stage.second("helpdesk")?;
    stage.open_as("admin", "/")?;
    let lost = stage.cluster.nodes[2].name.clone();
    stage.cluster.nodes[2].kill()?;
    stage.see(&format!("Node {lost} has been down since"))?;
    stage.see("One more node failure will stop logins.")?;
    ensure!(stage.texts("#services")?.concat().contains("Down since"));
    let buttons = stage.texts(".home-headline .button")?;
    ensure!(buttons.len() == 1 && buttons[0].starts_with("Check"), "{buttons:?}");

    stage.cluster.nodes[1].kill()?;
    stage.see("Logins have stopped on this node")?;
    stage.see(&stage.cluster.nodes[2].cluster.to_string())?;
    stage.click("If the other nodes are permanently lost")?;
    stage.see("quorate recover --dry-run")?;
    ensure!(stage.href("Help")?.ends_with("/manual/operate/runbooks/lost-majority"));
    stage.inspect("no-quorum")?;
    sees_no_names(&helpdesk, &lost)?;
    helpdesk.forget_cookies()?;
    sees_no_names(&helpdesk, &lost)?;

    stage.revive()?;
    stage.see("Locked users")?;
    stage.gone("has been down since")?;
    stage.gone("One more node failure")
}

fn sees_no_names(browser: &Browser, name: &str) -> Result<()> {
    browser.tolerate("503");
    browser.open("/")?;
    browser.see("Voting nodes that respond: 1 of 3")?;
    browser.see("Node 3")?;
    browser.see("systemctl start quorate")?;
    browser.lacks(name)
}
