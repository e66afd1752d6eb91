//! Values are picked from lists: the steps of an application, groups, and the options of long lists.

use anyhow::{Result, ensure};
use cluster_tests::users::APPLICATION;
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::{Value, json};

use crate::harness::{ENTER, Stage, play, play_on_three_nodes};

#[test]
fn the_steps_of_an_application() {
    play(|stage| steps(stage, "intranet"));
}

#[test]
fn steps_by_keyboard() {
    play(|stage| {
        stage.keyboard_only();
        steps(stage, "extranet")
    });
}

#[test]
fn pickers_without_scripts() {
    play(without_scripts);
}

#[test]
fn groups_of_a_large_directory() {
    play_on_three_nodes(groups);
}

#[test]
fn a_users_groups_and_language() {
    play(user);
}

#[test]
fn a_click_opens_the_search_of_a_long_list() {
    play(long_list);
}

#[test]
fn the_presets_of_message_gateways_are_searched() {
    play(gateway_presets);
}

fn stored(stage: &Stage, path: &str) -> Result<Value> {
    stage.see("Saved.")?;
    stage.cluster.converged()?;
    stage.api()?.get(&format!("/api/v1{path}"))
}

fn steps(stage: &Stage, name: &str) -> Result<()> {
    stage.open_as("admin", "/applications/new")?;
    stage.fill("Name", name)?;
    stage.click("Password and push")?;
    ensure!(stage.texts(".pick")? == ["Password", "Push approval"]);
    stage.pick("Step 2", "code by", "Code by email")?;
    stage.pick("Step 2", "totp", "Authenticator (TOTP)")?;
    stage.click("Push approval")?;
    stage.inspect("application-new")?;
    stage.click("Add")?;
    let factors = &stored(stage, &format!("/applications/{name}"))?["factors"];
    ensure!(*factors == json!([["password"], ["totp", "email"]]), "{factors}");
    ensure!(stage.texts(".card > .chain .chain-step")? == ["Password", "Authenticator (TOTP) or Code by email"]);
    stage.inspect("application")?;
    stage.open("/applications")?;
    stage.see("Password → Authenticator (TOTP) or Code by email")?;
    stage
        .api()?
        .ask("DELETE", &format!("/api/v1/applications/{name}"), None)
        .map(drop)
}

fn without_scripts(stage: &mut Stage) -> Result<()> {
    stage.scripts_off()?;
    stage.open_as("admin", "/applications/new")?;
    stage.fill("Name", "yard")?;
    stage.click("Passwordless")?;
    stage.click("Add")?;
    ensure!(stored(stage, "/applications/yard")?["factors"] == json!([["passkey"]]));
    stage.click("Custom")?;
    stage.click("Passkey")?;
    stage.fill("Step 2", "YubiKey")?;
    stage.fill("Step 2: another entry", "Pigeon")?;
    stage.fill("Step 3", "Password")?;
    stage.click("Approval by other users")?;
    stage.fill("Approver group", "foremen")?;
    stage.click("Save")?;
    stage.see("“Pigeon”, which is not in the list")?;
    stage.see("The group “foremen”")?;
    stage.click("Pigeon")?;
    stage.click("Save")?;
    ensure!(stored(stage, "/applications/yard")?["factors"] == json!([["yubikey"], ["password"]]));
    Ok(())
}

/// Has more groups than the server returns for one search. None of them has a member in the cluster.
fn large_directory(stage: &Stage) -> Result<Slapd> {
    let (authority, mut slapd) = Slapd::with_authority()?;
    let group = |n| {
        format!("dn: cn=team-{n},ou=groups,{SUFFIX}\nobjectClass: groupOfNames\ncn: team-{n}\nmember: {SERVICE}\n\n")
    };
    slapd.load(&String::from_iter((0..2_000).map(group)))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "groups": {}, "sync_every_s": 0,
    });
    let directory = json!({"name": "plant", "domain": "plant.example", "is_default": false, "settings": settings});
    stage.api()?.post("/api/v1/directories", &directory)?;
    Ok(slapd)
}

fn groups(stage: &mut Stage) -> Result<()> {
    let mut slapd = large_directory(stage)?;
    let spellings = [
        "TEAM-7",
        "plant.example\\team-8",
        &format!("cn=team-9,ou=groups,{SUFFIX}"),
    ];
    let client =
        json!({"name": "gate", "networks": ["192.0.2.56"], "application": APPLICATION, "required_groups": spellings});
    stage.api()?.post("/api/v1/clients", &client)?;
    stage.open_as("admin", "/clients/gate")?;
    stage.click("User and network restrictions")?;
    stage.fill("Required groups", "team")?;
    stage.see("There are more groups.")?;
    stage.pick("Required groups", "m-199", "team-1999")?;
    stage.fill("Required groups", "team-*")?;
    stage.press(ENTER)?;
    let missing = "The group “team-*” does not exist.";
    stage.see(missing)?;
    stage.click("Save")?;
    ensure!(stored(stage, "/clients/gate")?["required_groups"][3] == "team-1999");
    ensure!(stage.texts(".flag")? == [missing] && stage.texts(".notice")?.concat().contains(missing));
    stage.inspect("group-missing")?;
    stage.open("/groups?q=1998")?;
    stage.see("No matches")?;
    stage.click("Also search the directories")?;
    ensure!(stage.texts("td")? == ["team-1998", "0 users", "0", "–", "–"]);
    stage.open_as("helpdesk", "/groups?q=1998&directories=1")?;
    stage.see("No matches")?;

    slapd.kill();
    stage.open_as("admin", "/clients/gate")?;
    stage.see("“team-1999” could not be checked, because the directory plant is unavailable.")?;
    stage.lacks("does not exist")?;
    // The page polls its client, so leave it before the client is deleted.
    stage.open("/clients")?;
    stage.api()?.ask("DELETE", "/api/v1/clients/gate", None)?;
    stage
        .api()?
        .ask("POST", "/api/v1/directories/plant/disable", None)
        .map(drop)
}

fn user(stage: &mut Stage) -> Result<()> {
    let user = stage.api()?.post("/api/v1/users", &json!({"name": "wim"}))?;
    stage.keyboard_only();
    stage.open_as(
        "admin",
        &format!("/people/{}/edit", user["id"].as_str().unwrap_or_default()),
    )?;
    stage.fill("Groups", "night shift")?;
    stage.press(ENTER)?;
    stage.choose("Message language", "Deutsch")?;
    stage.press("erland")?;
    ensure!(stage.texts(":popover-open [role=option]")? == ["Nederlands (nl)"]);
    stage.press(ENTER)?;
    stage.click("Save")?;
    stage.see("The account was saved.")?;
    ensure!(stage.api()?.get("/api/v1/users/wim")?["language"] == "nl");
    stage.open("/people")?;
    stage.pick("Group", "shift", "night shift")?;
    stage.click("Filter")?;
    ensure!(stage.texts("#count")? == ["1 user"]);
    stage.open("/people?group=day+shift")?;
    stage.see("The group “day shift”")
}

fn long_list(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/clients/new")?;
    let place = "return document.querySelector('[name=\"radius.preset\"]').getBoundingClientRect().toJSON()";
    let place = stage.script(place, json!([]))?;
    let [x, y] = ["x", "y"].map(|axis| place[axis].as_f64().unwrap_or_default() + 10.0);
    for kind in ["mousePressed", "mouseReleased"] {
        let event = json!({"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1});
        stage.devtools("Input.dispatchMouseEvent", event)?;
    }
    stage.pick("Search the list", "gate forti", "Fortinet FortiGate")?;
    ensure!(stage.value("Device preset")? == "fortigate" && stage.texts(":popover-open")?.is_empty());
    Ok(())
}

fn gateway_presets(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/gateways/new")?;
    stage.fill("Search the list", "pigeon")?;
    stage.see("No matches")?;
    stage.fill("Search the list", "sms twil")?;
    ensure!(stage.texts(".way:not([hidden]) > label:has([name='settings.kind'])")? == ["Twilio · SMS"]);
    stage.click("Twilio")?;
    stage.see("account SID")?;
    stage.screenshot("gateway-search")
}
