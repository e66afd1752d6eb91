//! Inviting everybody who has no factor, with a real mail server.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::{limits, users, wait, wire::Reply};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use quorate_gateways::{Server, mail_server};
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};
use crate::lists::{download, hidden};

#[test]
fn everybody_in_two_steps() {
    play_on_three_nodes(|stage| with_mail(stage, &[], everybody));
}

#[test]
fn none_is_sent_that_cannot_work() {
    play_on_three_nodes(|stage| with_mail(stage, &[], nowhere));
}

#[test]
fn a_rollout_from_one_page() {
    play(|stage| with_mail(stage, &[], rollout));
}

#[test]
fn invitations_by_keyboard() {
    play_on_three_nodes(by_keyboard);
}

#[test]
fn new_users_of_a_directory() {
    play(new_users);
}

#[test]
fn each_step_at_another_node() {
    play_on_three_nodes(|stage| with_mail(stage, &["--mode", "silent-after-mail"], in_steps));
}

/// Plays a scenario with a mail gateway, and an application that takes registration codes.
fn with_mail(stage: &Stage, options: &[&str], scenario: fn(&Stage, &Server) -> Result<()>) -> Result<()> {
    let (api, server) = (stage.api()?, mail_server(options, None));
    let servers = [json!({"host": "127.0.0.1", "port": server.port("port"), "tls": "none"})];
    let mut settings = json!({"kind": {"smtp": {"servers": servers, "from": "quorate@example.org"}}});
    if !options.is_empty() {
        settings["timeout_ms"] = json!(1_000);
    }
    api.post(
        "/api/v1/gateways",
        &json!({"name": "invitations", "priority": 0, "settings": settings}),
    )?;
    let application = format!("/api/v1/applications/{}?allow_lockout=1", users::APPLICATION);
    api.patch(&application, &json!({"enrolment": "registration_code"}))?;
    let result = scenario(stage, &server);
    api.patch(&application, &json!({"enrolment": "off"}))?;
    api.ask("DELETE", "/api/v1/gateways/invitations", None)?;
    result
}

/// Somebody with a password, and perhaps an address that is not verified.
fn newcomer(stage: &Stage, name: &str, address: Option<&str>) -> Result<()> {
    let api = stage.api()?;
    let user = api.add_user(name)?;
    let path = format!("/api/v1/users/{}", user["id"].as_str().context("no ID")?);
    api.patch(&path, &json!({"language": "de"}))?;
    if let Some(address) = address {
        api.post(&format!("{path}/tokens"), &json!({"kind": "email", "address": address}))?;
    }
    Ok(())
}

/// The last reply of a RADIUS login in which these inputs follow each other.
pub fn log_in(stage: &Stage, user: &str, inputs: &[&str]) -> Result<Reply> {
    let mut reply = None;
    for input in inputs {
        let state = reply.as_ref().and_then(Reply::state);
        reply = Some(stage.cluster.gateway_login(0, user, input, state)?);
    }
    reply.context("no reply")
}

fn code_in(text: &str) -> Result<&str> {
    text.split(|c: char| !c.is_ascii_digit())
        .find(|digits| digits.len() == 8)
        .context("no code")
}

fn invite_from_the_dashboard(stage: &Stage) -> Result<()> {
    stage.sign_in("admin")?;
    stage.click("Invite all users without a factor")?;
    stage.see("Preview: nothing has changed yet")?;
    stage.click("Invite:")?;
    stage.see("Finished")?;
    ensure!(stage.steps() == 2);
    Ok(())
}

fn rollout(stage: &Stage, server: &Server) -> Result<()> {
    let (api, node) = (stage.api()?, &stage.cluster.nodes[0]);
    // First, because the role would lock its holder out of an application that asks only for a password.
    stage.user("admin")?;
    api.add_application("remote", &["password"])?;
    let client = json!({"name": "remote", "networks": ["192.0.2.83"], "application": "remote"});
    api.post("/api/v1/clients", &client)?;
    for (name, address) in [("pia.lund", Some("pia@example.org")), ("olaf.berg", None)] {
        newcomer(stage, name, address)?;
        api.patch(&format!("/api/v1/users/{name}"), &json!({"groups": ["pilot"]}))?;
    }
    newcomer(stage, "lena.holm", Some("lena@example.org"))?;
    let date = Command::new("date").args(["-d", "4 days", "+%FT12:00"]).output()?;

    stage.sign_in("admin")?;
    stage.menu("Users", "Roll-out")?;
    stage.choose("Application", "remote")?;
    stage.fill("Group", "pilot")?;
    stage.fill("Enrolment deadline", String::from_utf8(date.stdout)?.trim())?;
    stage.click("Set the deadline")?;
    stage.see("0 of 2 enrolled")?;
    stage.took(5)?;
    stage.see("No date yet")?;
    let application = api.get("/api/v1/applications/remote")?;
    ensure!(
        application["id"] == stage.value("Application")?,
        "the form offers another application for the next group"
    );
    node.wait_for_log(r#"rule="enrolment_deadline" phase="begun""#)?;
    wait::until_true("the automatic invitation", limits::READY, || {
        Ok(api.get("/api/v1/rollout/users")?.to_string().contains("warned_ms"))
    })?;

    stage.open("/")?;
    stage.see("unreachable by email")?;
    stage.menu("Users", "Roll-out")?;
    stage.click("Due within a week")?;
    stage.see("No email address")?;
    stage.lacks("lena.holm")?;
    stage.inspect("rollout")?;
    stage.click("Send reminders")?;
    stage.click("Remind:")?;
    stage.see("Finished")?;
    stage.took(4)?;
    let recipients = Vec::from_iter(server.recorded().into_iter().map(|mail| mail["to"][0].clone()));
    ensure!(
        recipients.iter().filter(|to| **to == "pia@example.org").count() == 2,
        "{recipients:?}"
    );
    ensure!(!recipients.contains(&json!("lena@example.org")));

    stage.open("/rollout?show=week")?;
    stage.click_in("olaf.berg", "Extend by a week")?;
    stage.see("The deadline was extended")?;
    stage.lacks("olaf.berg")
}

fn everybody(stage: &Stage, server: &Server) -> Result<()> {
    let odd = "zoe<b>{code}";
    newcomer(stage, odd, Some("odd@example.org"))?;
    newcomer(stage, "greta.vogel", Some("greta@example.org"))?;
    newcomer(stage, "ivo.novak", None)?;
    invite_from_the_dashboard(stage)?;
    stage.inspect("invited")?;

    let mut mails = server.recorded();
    mails.retain(|mail| mail["to"] == json!(["odd@example.org"]));
    ensure!(mails.len() == 1, "{mails:?}");
    let (head, body) = mails[0]["content"]
        .as_str()
        .and_then(|mail| mail.split_once("\r\n\r\n"))
        .context("no mail")?;
    ensure!(
        head.contains("multipart/alternative") && body.contains(&format!("Ihr Konto {odd} braucht")),
        "{head}\n{body}"
    );
    let (mailed, file) = (code_in(body)?, download(stage, "Export as CSV")?);
    ensure!(!file.contains(mailed), "a mailed code is for its recipient only");
    let handed = code_in(file.lines().find(|line| line.contains("ivo.novak")).context("no row")?)?;
    for (user, code) in [(odd, mailed), ("ivo.novak", handed)] {
        let reply = log_in(stage, user, &[users::PASSWORD, code])?;
        ensure!(reply.message.contains("Add this key"), "{}", reply.message);
        ensure!(log_in(stage, user, &[code])?.is_reject());
    }
    stage.open("/people/invite")?;
    stage.see("Nothing to do")
}

fn nowhere(stage: &Stage, server: &Server) -> Result<()> {
    newcomer(stage, "nils.nowhere", Some("nils@example.org"))?;
    let (api, application) = (
        stage.api()?,
        format!("/api/v1/applications/{}?allow_lockout=1", users::APPLICATION),
    );
    api.patch(&application, &json!({"enrolment": "off"}))?;
    let invited = api.post("/api/v1/invitations", &json!({"users": ["nils.nowhere"]}))?;
    ensure!(invited["items"][0]["result"] == "nowhere_to_enrol", "{invited}");
    let refused = api.ask("POST", "/api/v1/users/nils.nowhere/enrolment-link", Some(&json!({})))?;
    ensure!(refused.invalid_fields() == ["user"]);
    stage.open_as("admin", "/people/invite?q=nils.nowhere")?;
    stage.see("Nothing to do")?;
    stage.see("Add a portal")?;
    stage.open("/people/nils.nowhere")?;
    stage.see("No link can be sent")?;
    ensure!(server.recorded().iter().all(|mail| mail["to"][0] != "nils@example.org"));
    Ok(())
}

fn by_keyboard(stage: &mut Stage) -> Result<()> {
    newcomer(stage, "abel.tamm", None)?;
    stage.keyboard_only();
    invite_from_the_dashboard(stage)?;
    let rows = stage.texts("tbody tr")?;
    code_in(rows.iter().find(|row| row.contains("abel.tamm")).context("no row")?).map(drop)
}

/// The mail server never confirms, so each batch of mails fills a step.
fn in_steps(stage: &Stage, _: &Server) -> Result<()> {
    for number in 1..=9 {
        newcomer(stage, &format!("trainee{number}"), Some("trainees@example.org"))?;
    }
    stage.sign_in("admin")?;
    stage.open("/people/invite?q=trainee")?;
    let (job, token) = (hidden(stage, "job")?, hidden(stage, "form_token")?);
    let fields = [("job", &*job), ("form_token", &token), ("do", "apply")];
    let first = stage.post(&(stage.origin_of(1) + "/people/job"), &fields)?;
    ensure!(first.body.contains("4 of 9 done"), "{}", first.body);

    // The browser never got that answer. It sends the step again, to another node, and goes on by itself.
    stage.click("Invite: 9 users")?;
    stage.see("Finished")?;
    stage.see("no message gateway confirmed the email")?;
    stage.picture("invitations")?;
    let codes = stage.texts("td code")?;
    ensure!(codes.len() == 9, "{codes:?}");
    ensure!(
        log_in(stage, "trainee1", &[users::PASSWORD, &codes[0]])?
            .message
            .contains("Add this key")
    );
    stage.open_at(2, "/tokens?q=trainee&kind=registration")?;
    ensure!(stage.texts("#count")? == ["9 tokens"]);
    Ok(())
}

fn new_users(stage: &mut Stage) -> Result<()> {
    let ((authority, slapd), api) = (Slapd::with_authority()?, stage.api()?);
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
    });
    api.add_directory("harbour", "harbour.example", &settings)?;
    let sync = || api.post("/api/v1/directories/harbour/sync", &json!({}));
    sync()?;
    stage.open_as("admin", "/directories/harbour")?;
    stage.lacks("New users to invite")?;
    stage.click("Invite new users automatically")?;
    stage.click("Save")?;
    stage.see("New users to invite")?;

    slapd.add(&person("noor", "").replace("mail: noor@example.org\n", ""))?;
    sync()?;
    stage.cluster.converged()?;
    stage.reload()?;
    stage.see("noor@harbour.example")?;
    stage.see("no email address")?;
    stage.inspect("directory-uninvited")?;
    stage.click("Invite users without a factor")?;
    stage.click("Invite: 1 user")?;
    stage.see("Finished")?;
    stage.open("/directories/harbour")?;
    stage.lacks("noor@harbour.example")?;

    let (api, user) = (stage.api()?, "/api/v1/users/noor@harbour.example");
    api.ask("DELETE", &format!("{user}/sessions"), None)?;
    stage.cluster.converged()?;
    stage.open("/people?q=noor")?;
    stage.see("Invitation no longer valid")?;
    api.ask("DELETE", user, None)?;
    ensure!(api.ask("DELETE", "/api/v1/directories/harbour", None)?.status < 300);
    Ok(())
}
