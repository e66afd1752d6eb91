//! Passkeys, with Chromium's virtual authenticator.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, cluster::audit_of, limits, users, wait};
use serde_json::{Value, json};

use crate::harness::{Stage, play_on_three_nodes};

#[test]
fn add_sign_in_rename_remove() {
    play_on_three_nodes(|stage| with_addresses(stage, life));
}

#[test]
fn a_password_manager_in_an_older_browser() {
    play_on_three_nodes(|stage| with_addresses(stage, password_manager));
}

#[test]
fn a_signature_replaces_the_captcha() {
    play_on_three_nodes(|stage| with_addresses(stage, captcha));
}

#[test]
fn a_ceremony_outlives_its_node_and_ends_once() {
    play_on_three_nodes(|stage| with_addresses(stage, ceremonies));
}

#[test]
fn step_up_and_recovery_codes() {
    play_on_three_nodes(|stage| with_addresses(stage, step_up));
}

const SETTINGS: &str = "/api/v1/console";
const PAGE: &str = "/account/passkeys";

fn life(stage: &mut Stage) -> Result<()> {
    let laptop = newcomer(stage, "paula.keller", "helpdesk")?;
    stage.click("Add a passkey")?;
    stage.see("This passkey is your only sign-in method.")?;
    stage.click("Add a passkey")?;
    stage.see("You already have a passkey on this device.")?;
    remove_first(stage)?;
    stage.see("you could not sign in without it")?;
    stage.inspect("passkeys-last")?;
    ensure!(!stage.radius("paula.keller", users::PASSWORD)?);
    counts_as_a_factor(stage, "paula.keller")?;

    stage.forget_cookies()?;
    stage.open_at(1, PAGE)?;
    stage.inspect("passkeys-sign-in")?;
    stage.steps();
    stage.click("Use a passkey")?;
    stage.see("Your passkeys")?;
    stage.took(2)?;

    stage.fill("Name", "Laptop")?;
    stage.click("Rename")?;
    stage.see("The passkey was renamed.")?;
    ensure!(stage.value("Name")? == "Laptop");
    stage.remove_authenticator(&laptop)?;
    stage.authenticator()?;
    stage.click("Add a passkey")?;
    stage.see("The passkey was saved.")?;
    stage.lacks("your only sign-in method")?;
    wait::until_ok("the last use", limits::PAGE, || {
        stage.reload()?;
        let used = stage.texts("td:nth-child(2)")?;
        ensure!(used[0] != "–" && used[1] == "–", "{used:?}");
        Ok(())
    })?;
    stage.picture("passkeys")?;

    // The session began with the first passkey, and ends with it.
    remove_first(stage)?;
    stage.click("Use a passkey")?;
    stage.see("Your passkeys")?;
    ensure!(stage.texts("tbody tr")?.len() == 1);
    Ok(())
}

/// The API still selects such a user for an invitation, which leads to a token for RADIUS.
fn counts_as_a_factor(stage: &Stage, name: &str) -> Result<()> {
    for (factor, rows) in [("none", 0), ("passkey", 1), ("some", 1)] {
        stage.open(&format!("/people?q={name}&factor={factor}"))?;
        ensure!(stage.texts("tbody a[href^='/people/']")?.len() == rows, "{factor}");
    }
    let (api, mut request) = (stage.api()?, json!({"everybody": true, "dry_run": true}));
    loop {
        let round = api.post("/api/v1/invitations", &request)?;
        if round.to_string().contains(name) {
            return Ok(());
        }
        ensure!(!round["next"].is_null(), "{name} would not be invited");
        request["after"] = round["next"].clone();
    }
}

fn password_manager(stage: &mut Stage) -> Result<()> {
    let source = include_str!("password_manager.js");
    stage.devtools("Page.addScriptToEvaluateOnNewDocument", json!({"source": source}))?;
    newcomer(stage, "paolo.conti", "auditor")?;
    let parser = stage.script(
        "return typeof PublicKeyCredential.parseRequestOptionsFromJSON",
        json!([]),
    )?;
    ensure!(parser == "undefined");
    stage.click("Add a passkey")?;
    stage.see("The passkey was saved.")?;
    stage.click("Add a passkey")?;
    stage.see("You already have a passkey on this device.")?;
    stage.forget_cookies()?;
    stage.open(PAGE)?;
    stage.click("Use a passkey")?;
    stage.see("Your passkeys")
}

fn captcha(stage: &mut Stage) -> Result<()> {
    newcomer(stage, "paula.berg", "auditor")?;
    stage.click("Add a passkey")?;
    stage.see("The passkey was saved.")?;
    let api = stage.api()?;
    api.post("/api/v1/captchas", &json!({"name": "passkeys"}))?;
    api.patch("/api/v1/console", &json!({"captcha": "passkeys"}))?;
    stage.cluster.converged()?;
    stage.forget_cookies()?;
    stage.open(PAGE)?;
    stage.click("Use a passkey")?;
    stage.see("Your passkeys")
}

fn ceremonies(stage: &mut Stage) -> Result<()> {
    newcomer(stage, "pavel.novak", "auditor")?;
    let made = held_back(stage, "Add a passkey")?;
    stage.cluster.nodes[0].kill()?;
    send(stage, 1, PAGE, &made)?;
    stage.see("The passkey was saved.")?;
    stage.cluster.restart(0)?;

    stage.forget_cookies()?;
    stage.open_at(1, PAGE)?;
    let signed = held_back(stage, "Use a passkey")?;
    stage.cluster.nodes[1].kill()?;
    stage.cluster.leader()?;
    send(stage, 2, "/sign-in", &signed)?;
    stage.see("Your passkeys")?;
    stage.click("Sign out")?;
    send(stage, 0, "/sign-in", &signed)?;
    stage.see("The passkey was not accepted.")?;
    wait::until_ok("both verdicts in the audit", limits::PAGE, || {
        let records = audit_of(&stage.api()?, "user=pavel.novak")?;
        let logins = records.iter().filter(|record| record["details"]["method"] == "passkey");
        let reasons: Value = logins.map(|record| record["reason"].clone()).collect();
        ensure!(reasons == json!([null, "conversation_spent"]), "{records:?}");
        Ok(())
    })
}

fn step_up(stage: &mut Stage) -> Result<()> {
    newcomer(stage, "petra.lind", "admin")?;
    stage.click("Add a passkey")?;
    stage.see("Create recovery codes")?;
    let api = stage.api()?;
    api.add_token("petra.lind", &json!({"kind": "recovery", "count": 3}))?;
    api.patch(SETTINGS, &json!({"step_up_ms": 2_000}))?;
    stage.reload()?;
    stage.see("You have 3 recovery codes left.")?;
    wait::until_ok("the session to be no longer fresh", limits::PAGE, || {
        let page = stage.post("/account/recovery-codes", &[])?;
        page.body.must_have(["Confirm your identity"])?;
        Ok(())
    })?;
    stage.click("Create recovery codes")?;
    stage.see("Confirm your identity")?;
    // However long the ceremony takes, its proof is still fresh when the form follows.
    api.patch(SETTINGS, &json!({"step_up_ms": 300_000}))?;
    stage.click("Use a passkey")?;
    stage.see("The codes are shown only once.")?;
    stage.inspect("passkeys-recovery")?;
    stage.lacks("recovery codes left")
}

pub fn with_addresses(stage: &mut Stage, scenario: fn(&mut Stage) -> Result<()>) -> Result<()> {
    let urls = [0, 1, 2].map(|node| stage.origin_of(node));
    stage.api()?.patch(SETTINGS, &json!({"urls": urls}))?;
    scenario(stage)
}

/// Shows the account of a new user who has only a password. Returns the ID of the user's authenticator.
pub fn newcomer(stage: &Stage, name: &str, role: &str) -> Result<String> {
    let api = stage.api()?;
    api.add_user(name)?;
    api.force_role(name, role)?;
    stage.sign_in_as(name)?;
    stage.open("/account")?;
    stage.authenticator()
}

fn remove_first(stage: &Stage) -> Result<()> {
    stage.click_and_confirm("Remove")
}

/// The fields that a passkey's button would have sent.
fn held_back(stage: &Stage, button: &str) -> Result<Value> {
    let hold = "const form = document.querySelector('form.passkey');
        window.held = new Promise(resolve => form.submit = () => resolve([...new FormData(form)]));";
    stage.script(hold, json!([]))?;
    stage.click(button)?;
    stage.script("return window.held", json!([]))
}

/// Sends them to another node, as a balancer would.
fn send(stage: &Stage, node: usize, path: &str, fields: &Value) -> Result<()> {
    let send = "const make = (tag, values) => Object.assign(document.createElement(tag), values);
        const form = document.body.appendChild(make('form', {method: 'post', action: arguments[0]}));
        for (const [name, value] of arguments[1]) form.append(make('input', {name, value}));
        form.submit();";
    stage.open_at(node, "/account")?;
    stage.script(send, json!([path, fields])).map(drop)
}
