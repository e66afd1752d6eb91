//! The pages that configure logins: clients, applications, rules, directories, gateways, texts and access.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::Request;
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::{Person, limits, users, wait};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::mail_server;
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn a_client_and_its_first_login() {
    play_on_three_nodes(|stage| first_login(stage, "office-firewall", "127.0.0.41"));
}

#[test]
fn a_client_by_keyboard() {
    play_on_three_nodes(|stage| {
        stage.keyboard_only();
        first_login(stage, "branch-vpn", "127.0.0.42")
    });
}

#[test]
fn a_rule_is_tried_applied_and_undone() {
    play(|stage| rule(stage, "contractor"));
}

#[test]
fn a_rule_by_keyboard() {
    play(|stage| {
        stage.keyboard_only();
        rule(stage, "intern")
    });
}

#[test]
fn a_rule_without_scripts_undoes_itself() {
    play(rule_without_scripts);
}

#[test]
fn a_directory_is_tested_step_by_step() {
    play(directory);
}

#[test]
fn a_gateway_is_tested_step_by_step() {
    play(gateway);
}

#[test]
fn a_gateway_from_a_preset() {
    play(preset);
}

#[test]
fn many_clients_one_gets_a_new_secret_and_is_disabled_on_trial() {
    play(many_clients);
}

#[test]
fn an_applied_configuration_file_is_undone() {
    play(applied_file);
}

#[test]
fn a_text_has_a_preview() {
    play(text);
}

#[test]
fn an_api_token_is_shown_once_and_revoked() {
    play(api_token);
}

fn factors(person: &mut Person) -> String {
    format!("{}{}", users::PASSWORD, person.code())
}

/// A login at another node than the browser's.
fn from_device(stage: &Stage, address: &str, habits: Habits<'_>, user: &str, field: &str) -> Result<Option<Reply>> {
    let attributes = format!(
        "User-Name = \"{user}\"\nUser-Password = \"{field}\"\nMessage-Authenticator = 0x00\n\
         Packet-Src-IP-Address = {address}\n"
    );
    radclient::send(stage.cluster.nodes[2].radius, habits, &attributes)
}

fn first_login(stage: &Stage, name: &str, address: &str) -> Result<()> {
    let mut user = stage.person(&format!("tester-of-{name}"))?;
    stage.sign_in("admin")?;
    stage.click("Add a client")?;
    stage.click("Fortinet FortiGate")?;
    stage.fill("Name", name)?;
    stage.fill("Addresses", address)?;
    stage.click("Add")?;
    stage.see("config user radius")?;
    stage.see(&format!("Waiting for the first request from {address}"))?;
    let secret = stage.texts(".shown code")?.remove(0);
    stage.cluster.converged()?;

    let mistyped = Habits {
        secret: "not-the-secret",
        tries: 1,
        timeout_s: 1,
    };
    ensure!(from_device(stage, address, mistyped, &user.name, "x")?.is_none());
    stage.see("A request arrived, but the shared secret is wrong.")?;
    stage.picture("client-live-test")?;

    let right = Habits {
        secret: &secret,
        ..Habits::default()
    };
    let field = factors(&mut user);
    let reply = from_device(stage, address, right, &user.name, &field)?.context("no reply")?;
    ensure!(reply.code == 2, "{reply:?}");
    stage.see(&format!("It works: {} logged in.", user.name))?;
    ensure!(stage.steps() == 5);
    stage.inspect("client-connect")
}

fn rule(stage: &Stage, name: &str) -> Result<()> {
    let api = stage.api()?;
    let (mut user, application) = (stage.person(name)?, format!("{name}-wifi"));
    api.add_application(&application, &["code"])?;
    ensure!(stage.radius(name, &factors(&mut user))?);
    stage.sign_in("admin")?;
    stage.click("Add a rule")?;
    stage.fill("User name pattern", &format!("{name}*"))?;
    stage.choose("Application", &application)?;
    // Unlike a user's click on an option, WebDriver's sends no input event.
    stage.script(
        "document.control.dispatchEvent(new Event('input', {bubbles: true}))",
        json!([]),
    )?;
    stage.see("would be handled differently: 1 of")?;
    stage.see(&format!("{application}: Any code"))?;
    stage.picture("rule-trial")?;
    // This rule removes the password.
    stage.click("Allow these weaker logins and save")?;
    stage.see("The change is in effect.")?;
    ensure!(stage.radius(name, &user.code())?, "the rule is not in force");
    stage.inspect("pending-change")?;
    stage.click("Confirm")?;
    stage.see("was confirmed.")?;
    ensure!(stage.steps() == 5);

    stage.open(&format!("/rules?filter={name}"))?;
    stage.click("rule-")?;
    stage.choose("Application", users::APPLICATION)?;
    stage.click("Apply")?;
    stage.click("Undo")?;
    stage.see("No pending changes")?;
    let login = json!({"client": "gateway", "user": name});
    ensure!(stage.cluster.nodes[0].api().post("/api/v1/explain", &login)?["application"] == application);
    Ok(())
}

fn applied_file(stage: &mut Stage) -> Result<()> {
    let (node, file) = (&stage.cluster.nodes[0], stage.cluster.folder().join("applied.toml"));
    std::fs::write(&file, "[[application]]\nname = 'from-file'\nfactors = [['code']]")?;
    node.cli(&format!("config apply {} --yes --confirm-within 1m", file.display()))?;
    stage.open_as("admin", "/pending")?;
    stage.see("Configuration file applied")?;
    stage.click("Undo")?;
    stage.see("No pending changes")?;
    ensure!(stage.api()?.status("GET", "/api/v1/applications/from-file")? == 404);
    Ok(())
}

fn rule_without_scripts(stage: &mut Stage) -> Result<()> {
    let mut user = stage.person("leaver")?;
    ensure!(stage.radius("leaver", &factors(&mut user))?);
    stage.scripts_off()?;
    stage.open_as("admin", "/rules/new")?;
    stage.fill("Name", "leavers")?;
    stage.click("Apply")?;
    stage.see("This rule has no conditions")?;
    stage.fill("User name pattern", "leaver")?;
    stage.choose("Application", "Reject the login")?;
    stage.fill("Undo after", "1")?;
    stage.choose("Unit for", "seconds")?;
    stage.click("Preview impact")?;
    stage.see("would be handled differently: 1 of")?;
    stage.click("Apply")?;
    stage.see("This would lock out 1 user.")?;
    stage.click("Lock out these users")?;
    stage.click("Apply")?;
    stage.see("The change is in effect.")?;
    wait::until_true("the rule to be undone", limits::PAGE, || {
        Ok(stage.api()?.status("GET", "/api/v1/rules/leavers")? == 404)
    })
}

fn directory(stage: &mut Stage) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add_people("p", 3)?;
    stage.open_as("admin", "/directories/new")?;
    stage.fill("Name", "head-office")?;
    stage.fill("Domain", "head.example")?;
    stage.fill("Servers", &format!("ldaps://{}", slapd.tls_address()))?;
    stage.fill("Base DN", SUFFIX)?;
    stage.fill("Service account", SERVICE)?;
    stage.fill("Service account password", SERVICE_PASSWORD)?;
    if !stage.texts("[name=is_default]:checked")?.is_empty() {
        stage.click("Use this directory for names without a domain")?;
    }
    stage.click("Add")?;
    stage.click("Save anyway")?;
    stage.open("/")?;
    stage.see("Without a factor (incomplete)")?;
    stage.see("head-office has not been synchronised")?;
    stage.open("/directories/head-office")?;
    stage.click("Run the test")?;
    stage.see("The test failed.")?;
    stage.see("certificate")?;

    // A new CA needs the password again. Other changes keep it.
    stage.click("head-office")?;
    stage.click("Trusted certificates")?;
    stage.fill("CA certificates", &authority.pem)?;
    stage.click("Save")?;
    stage.see("is required because settings.ca_pem has changed")?;
    let wrong = stage.texts(".field:has([aria-invalid]) > label")?;
    ensure!(wrong == ["Service account password"], "{wrong:?}");
    stage.fill("Service account password", SERVICE_PASSWORD)?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    stage.fill("Base DN", &SUFFIX.to_uppercase())?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    stage.fill("Test user", "p1")?;
    stage.fill("Test user’s password", PASSWORD)?;
    stage.click("Run the test")?;
    stage.see("The test passed")?;
    stage.picture("directory-test")?;
    stage.inspect("directory-test")?;

    stage.click("head-office")?;
    stage.click("Preview synchronisation")?;
    stage.see("What would change")?;
    let api = stage.cluster.nodes[0].api();
    let status = || api.status("GET", "/api/v1/users/p2@head.example");
    ensure!(status()? == 404, "the preview has changed something");
    stage.click("Synchronise now")?;
    stage.see("What was changed")?;
    ensure!(status()? == 200);
    groups_follow_their_settings(stage, &slapd)?;

    for name in ["p1", "p2"] {
        slapd.modify(&format!("dn: uid={name},ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        slapd.add(&quorate_directories::person(name, ""))?;
    }
    stage.click("Find recreated accounts")?;
    stage.see("Only a super admin can relink users.")?;
    stage.open_as("super_admin", "/directories")?;
    stage.click("head-office")?;
    stage.click("Find recreated accounts")?;
    stage.inspect("directory-relink")?;
    stage.click_in("p1@head.example", "Exclude")?;
    stage.click_and_confirm("Link these users")?;
    stage.see("Users relinked: 1.")?;
    let left = api.post("/api/v1/directories/head-office/relink", &serde_json::json!({}))?;
    ensure!(
        left["users"][0]["name"] == "p1@head.example" && left["users"][1].is_null(),
        "{left}"
    );
    stage.click("head-office")?;
    disable(stage)
}

/// Ends on the directory's page.
fn groups_follow_their_settings(stage: &Stage, slapd: &Slapd) -> Result<()> {
    let api = stage.api()?;
    let members = format!("objectClass: groupOfNames\nmember: uid=p2,ou=people,{SUFFIX}\n");
    slapd.add(&format!("dn: cn=porters,ou=groups,{SUFFIX}\n{members}"))?;
    let rule = json!({"name": "porters", "application": users::APPLICATION, "when": {"groups": ["porters"]}});
    api.post("/api/v1/rules", &rule)?;
    let change = |patch| api.patch("/api/v1/directories/head-office", &json!({"settings_patch": patch}));
    let becomes_member = |expected| {
        wait::until_true("the synchronisation", limits::PAGE, || {
            let login = json!({"client": "gateway", "user": "p2@head.example"});
            let is_member = api.post("/api/v1/explain", &login)?["groups"] == json!(["porters"]);
            let directory = api.get("/api/v1/directories/head-office")?.to_string();
            Ok(is_member == expected && !directory.contains("groups_not_read_yet"))
        })
    };
    change(json!({"groups": {"nested": false}}))?;
    becomes_member(true)?;

    stage.open("/directories/head-office")?;
    stage.click("Users and groups")?;
    stage.click("Look up groups")?;
    stage.click("Save")?;
    stage.see("these rules use groups: porters")?;
    stage.inspect("directory-groups-off")?;
    stage.click("Save anyway")?;
    stage.see("Saved.")?;
    ensure!(api.get("/api/v1/directories/head-office")?["warnings"][0]["code"] == "groups_off_for_rules");
    becomes_member(false)?;

    // Without a schedule, nothing is synchronised unasked.
    change(json!({"groups": {}, "sync_every_s": 0}))?;
    stage.open("/rules/porters")?;
    stage.click("Preview impact")?;
    stage.see("groups in head-office are not fully known")?;
    api.ask("DELETE", "/api/v1/rules/porters", None)?;
    stage.open("/directories/head-office")
}

/// The server behind the object ends with its scenario.
fn disable(stage: &Stage) -> Result<()> {
    stage.click_and_confirm("Disable")?;
    // Whether anyone depends on the object varies with the other scenarios on this cluster.
    if stage
        .texts("button")?
        .iter()
        .any(|label| label == "Lock out these users")
    {
        stage.click("Lock out these users")?;
    }
    stage.see("was disabled.")
}

fn gateway(stage: &mut Stage) -> Result<()> {
    let mailbox = mail_server(&[], None);
    stage.open_as("admin", "/gateways/new")?;
    stage.fill("Name", "post-room")?;
    stage.fill("Host", "127.0.0.1")?;
    stage.fill("Port", &mailbox.port("port").to_string())?;
    stage.choose("Encryption", "None")?;
    stage.fill("Sender address", "quorate@example.org")?;
    stage.click("Add")?;
    stage.fill("Send to", "someone@example.org")?;
    stage.click("Run the test")?;
    stage.see("The test passed.")?;
    ensure!(mailbox.wait_for(1)[0].to_string().contains("someone@example.org"));
    stage.click("post-room")?;
    disable(stage)
}

fn preset(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/gateways/new")?;
    stage.fill("Name", "modem")?;
    stage.click("Kannel")?;
    for (field, value) in [
        ("URL", "http://127.0.0.1:1"),
        ("User name", "sms"),
        ("Password", "box"),
        ("Sender address", "Clinic"),
    ] {
        stage.fill(field, value)?;
    }
    stage.click("Add")?;
    stage.see("Saved.")?;
    ensure!(stage.value("URL")?.contains("sendsms"));
    disable(stage)
}

fn many_clients(stage: &mut Stage) -> Result<()> {
    let api = stage.cluster.nodes[0].api();
    for number in 1..=51 {
        let (name, networks) = (format!("ward-{number}"), [format!("198.51.100.{number}")]);
        api.post(
            "/api/v1/clients",
            &json!({"name": name, "networks": networks, "application": users::APPLICATION, "note": "=1+1"}),
        )?;
    }
    stage.sign_in("admin")?;
    stage.open("/clients?filter=WARD-&sort=0")?;
    let file = stage.get(&stage.href("Export as CSV")?)?.body;
    ensure!(
        file.lines().count() == 52 && file.matches("\"'=1+1\"").count() == 51,
        "{file}"
    );
    stage.click("Next")?;
    ensure!(stage.texts("td > a")? == ["ward-51"]);
    stage.click("ward-51")?;
    stage.click_and_confirm("Replace the secret")?;
    stage.see("shown only once")?;
    stage.click("ward-51")?;
    stage.see("Two secrets are valid.")?;
    stage.click("Disable")?;
    stage.click("Try it for 10 minutes")?;
    stage.see("The change is in effect.")?;
    ensure!(api.get("/api/v1/clients/ward-51")?["enabled"] == false);
    stage.click("Undo")?;
    stage.see("was undone.")?;
    ensure!(api.get("/api/v1/clients/ward-51")?["enabled"] == true);
    Ok(())
}

fn text(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/texts")?;
    stage.click("Use a language that is not listed")?;
    stage.fill("Language tag", "pt-BR")?;
    stage.click("Add a template")?;
    stage.see("· pt-BR")?;
    stage.open("/texts")?;
    stage.choose("Language", "Nederlands")?;
    stage.click("Add a template")?;
    stage.fill("Text", "<b>Uw code</b> is {code}")?;
    wait::until_ok("the preview", limits::PAGE, || {
        let preview = stage.texts(".bubble")?.concat();
        ensure!(
            preview.contains("<b>Uw code</b> is") && preview.ends_with(char::is_numeric),
            "{preview}"
        );
        Ok(())
    })?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    ensure!(stage.cluster.nodes[0].api().get("/api/v1/texts/sms/nl")?["text"] == "<b>Uw code</b> is {code}");
    stage.click_and_confirm("Delete")?;
    stage.see("Your template was deleted.")
}

fn api_token(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/access")?;
    stage.click("Create an API token")?;
    stage.fill("Name", "monitoring")?;
    stage.choose("Permissions", "Auditor")?;
    stage.click("Create")?;
    stage.see("shown only once")?;
    let request = Request::get("/api/v1/cluster").bearer(&stage.texts(".shown code")?.concat());
    ensure!(stage.http(request.clone())?.status == 200);
    stage.open("/access")?;
    stage.click_in("monitoring", "Revoke")?;
    stage.click("Yes, continue")?;
    stage.see("was revoked.")?;
    ensure!(stage.http(request)?.status == 401);
    Ok(())
}
