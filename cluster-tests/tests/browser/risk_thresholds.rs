//! A risk policy from its creation to its enforcement, with thresholds that are chosen on the chart.

use std::net::IpAddr;

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Person, users, wire::Request};
use serde_json::{Value, json};

use crate::harness::{Stage, play_on_three_nodes};

#[test]
fn observe_choose_on_the_chart_enforce() {
    play_on_three_nodes(choose);
}

const USERS: [&str; 4] = ["nora.valdemar", "omar.valdemar", "pia.valdemar", "rui.valdemar"];
const PAGE: &str = "/risk-policies/everyday";
const ARROW_LEFT: &str = "\u{e012}";

fn choose(stage: &mut Stage) -> Result<()> {
    create(stage)?;
    log_in(stage)?;
    stage.open(PAGE)?;
    stage.see("This policy only observes.")?;
    stage.see("France")?;
    ensure!(totals(stage)? == ["16", "9", "3", "4"], "{:?}", totals(stage));
    stage.inspect("risk-thresholds")?;
    stage.picture_of_top("risk-thresholds", 880)?;
    let printed = stage.cluster.nodes[0].cli("risk-policy what-if everyday")?;
    printed.must_have(["Replayed 28 logins.", "refused: the user has no token", USERS[0]])?;

    // One slider pushes the others. Only first logins are still affected.
    stage.fill("Lowest score for Low", "99")?;
    stage.see("Save thresholds")?;
    ensure!(totals(stage)? == ["24", "3", "1", "4"]);
    ensure!(stage.value("Lowest score for High")? == "99");
    ensure!(stage.texts("#picker-bars .picker-refused")?.len() == 1);
    ensure!(stored(stage)?[1] != 99);
    stage.click("Save thresholds")?;
    stage.see("Saved.")?;
    ensure!(stored(stage)? == json!(["observe", 99, 99, 99]));

    stage.fill("Lowest score for Low", "20")?;
    stage.see("Save thresholds")?;
    stage.choose(
        "The user has no token for the extra factor",
        "Allow without the extra factor",
    )?;
    stage.click("Preview impact")?;
    stage.see("if enforced")?;
    ensure!(totals(stage)? == ["19", "9", "0", "3"]);

    let auditor = stage.second("auditor")?;
    auditor.open(&format!("{PAGE}?low=0&high=x&days=99999999999999"))?;
    auditor.see("Most affected users")?;
    auditor.lacks("Save thresholds")?;
    auditor.finish()?;

    stage.scripts_off()?;
    stage.open(PAGE)?;
    stage.script("document.querySelector('.picker-low input').focus()", json!([]))?;
    stage.press(ARROW_LEFT)?;
    stage.click("Update chart")?;
    stage.click_and_confirm("Enforce these thresholds")?;
    stage.click("Lock out these users")?;
    stage.see("This policy is enforced")?;
    ensure!(stored(stage)? == json!(["enforce", 98, 99, 99]));
    Ok(())
}

fn create(stage: &Stage) -> Result<()> {
    stage.open_as("admin", "/risk-policies/new")?;
    stage.fill("Name", "everyday")?;
    stage.click("Add")?;
    stage.see("No application uses this policy.")?;
    let api = stage.api()?;
    api.post(
        "/api/v1/applications",
        &json!({"name": "handbook", "factors": [["password"]]}),
    )?;
    let rule = json!({"name": "handbook", "position": 1, "application": "handbook", "when": {"user": "*.valdemar"}});
    api.post("/api/v1/rules", &rule)?;
    stage.cluster.converged()?;
    stage.open("/applications/handbook")?;
    stage.click("Risk analysis")?;
    stage.choose("Risk policy", "everyday")?;
    stage.click("Save")?;
    stage.see("No login needs an extra factor.")?;
    stage.lacks("Require step 3")?;
    stage.click("Require step 1 in unusual logins")?;
    stage.pick("Extra factor 1", "any", "Any code")?;
    stage.click("Save")?;
    stage.gone("No login needs an extra factor.")?;
    stage.cluster.converged()?;
    ensure!(api.get("/api/v1/applications/handbook")?["risk_factors"] == json!([["password"], ["code"]]));
    stage.inspect("application-risk")
}

/// Each user logs in five times from home, once from elsewhere in Germany, and once from France. The first has no token.
fn log_in(stage: &Stage) -> Result<()> {
    let (api, mut gateway) = (stage.api()?, stage.cluster.gateway());
    api.post("/api/v1/users", &json!({"name": USERS[0], "password": users::PASSWORD}))?;
    users::import_all(&api, &USERS.map(Person::new)[1..])?;
    stage.cluster.converged()?;
    let leader = stage.cluster.leader()?;
    for (number, user) in (0..).zip(USERS) {
        let away = [[84, 128 + number, 0, 1], [90, number / 2, number, 1]];
        for address in [[80, 128, number, 1]; 5].into_iter().chain(away).map(IpAddr::from) {
            let request = Request::calling_from(gateway.secret(), number, user, users::PASSWORD.as_bytes(), address);
            ensure!(stage.cluster.reply(&mut gateway, leader, request)?.is_accept());
        }
    }
    stage.cluster.converged()
}

/// Unchanged, stepped-up and refused logins, and affected users.
fn totals(stage: &Stage) -> Result<Vec<String>> {
    stage.texts(".picker-totals strong")
}

fn stored(stage: &Stage) -> Result<Value> {
    stage.cluster.converged()?;
    let policy = stage.api()?.get(&format!("/api/v1{PAGE}"))?;
    Ok(json!(["mode", "low", "moderate", "high"].map(|name| &policy[name])))
}
