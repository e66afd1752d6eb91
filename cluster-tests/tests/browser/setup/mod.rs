//! The first start, on machines of its own.

mod first_clients;
mod first_user;
mod new_clients;
mod services;

use std::fs::{self, File, Permissions};
use std::{net::Ipv4Addr, os::unix::fs::PermissionsExt};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, cluster::Sources, limits, node::Node, otp, process, released, users, wait};

use crate::harness::{Browser, Stage, play, servers};
use crate::https::certificates::{awaited, pebble};

#[test]
fn the_first_hour_from_an_empty_machine_to_an_invited_users_logins() {
    play(|stage| on_machines(stage, whole));
}

#[test]
fn after_init_without_scripts_a_directory_or_email() {
    play(|stage| on_machines(stage, after_init));
}

mod extended {
    use super::*;

    #[test]
    fn client_forms_create_what_they_need_and_wifi_takes_six_steps() {
        play(|stage| on_machines(stage, new_clients::after_init));
    }
}

#[test]
fn a_certificate_from_acme() {
    play(|stage| on_machines(stage, acme));
}

#[test]
fn setup_restore() {
    play(|stage| on_machines(stage, restore));
}

#[test]
fn closed_by_an_administrator_and_not_opened_by_damage() {
    play(|stage| on_machines(stage, closed));
}

mod releases {
    use super::*;

    #[test]
    fn resumed_after_release_0_2() {
        play(|stage| on_machines(stage, resumed));
    }
}

const ADMINISTRATOR: &str = "ada.keller";
const OWN_PASSWORD: &str = "7 green Lanterns at noon!";
const PASSPHRASE: &str = "seven green lanterns at noon";

fn whole(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let node = switch_on(machines)?;
    ensure!(stage.get(&at(node, "/readyz"))?.status == 503 && stage.get(&at(node, "/livez"))?.status == 200);
    stage.post(&at(node, "/setup"), &[("new", "1")])?;
    ensure!(
        !node.data_dir().join("identity").exists(),
        "a cluster was created without the code"
    );
    stage.open(&at(node, "/any/address"))?;
    inspect(stage, "setup-code")?;
    stage.fill("One-time code", "AAAA-BBBB-CCCC-DDDD")?;
    stage.click("Continue")?;
    stage.see("This code is wrong")?;
    let used = code(node)?;
    stage.forget_cookies()?;
    stage.fill("One-time code", &used)?;
    stage.click("Continue")?;
    stage.inspect("setup-language")?;
    stage.click_in("Choose your language", "English")?;
    restart(stage, node)?;
    inspect(stage, "setup-start")?;
    stage.picture("setup-start")?;
    stage.click("Create a new cluster")?;
    inspect(stage, "setup-name")?;
    stage.fill("Console host name", "not a name")?;
    stage.click("Continue")?;
    stage.see("Nothing was changed")?;
    let name = format!("localhost:{}", node.https.port());
    stage.fill("Console host name", &name)?;
    stage.click("Test the name")?;
    stage.see("The name points to this cluster.")?;
    let certificates = node.data_dir().join("certificates");
    ensure!(stage.get("/setup/ca.pem")?.body == fs::read_to_string(certificates.join("ca.pem"))?);
    let mut sum = std::process::Command::new("sha256sum");
    sum.arg(certificates.join("node.der"));
    node.wait_for_log(&process::succeed(sum)?[..64])
        .context("the node has another certificate than the setup")?;
    upload_certificate(stage, node)?;
    let page = stage.post(&format!("https://{name}/setup"), &[("code", &used)])?;
    page.body.must_have(["already used"])?;
    stage.click("Continue at localhost")?;
    stage.click("Continue")?;
    inspect(stage, "setup-administrator")?;
    stage.see("A passphrase of several words and at least 20 characters")?;
    create_administrator(stage, PASSPHRASE)?;
    ensure!(
        node.cli("policy show")?
            .contains("only super admins change other admins")
    );
    stage.inspect("setup-sheet")?;
    stage.authenticator()?;
    stage.click("I have saved the sheet")?;
    inspect(stage, "setup-factor")?;
    stage.click("Add a passkey")?;
    prove_key(stage, node)?;
    restart(stage, node)?;
    services::organisation(stage, node)?;
    let _slapd = services::directory(stage, node)?;
    let mailbox = services::email(stage, node)?;
    inspect(stage, "setup-portal")?;
    services::portal(stage, node)?;
    more_nodes(stage, machines)?;
    first_user::by_email(stage, machines, &mailbox)?;
    ensure!(
        machines
            .nodes
            .iter()
            .all(|node| !node.data_dir().join("setup").exists())
    );
    Ok(())
}

fn upload_certificate(stage: &Stage, node: &Node) -> Result<()> {
    // The second name is that of the portal.
    servers::self_signed_for(&node.home, "own", "localhost,DNS:register.localhost")?;
    stage.click("Upload a certificate")?;
    stage.fill("Certificate", "not a certificate")?;
    stage.click("Continue")?;
    stage.see("Nothing was changed")?;
    ensure!(node.api().get("/api/v1/console")?["urls"][0].is_null());
    stage.fill("Certificate", " ")?;
    for (field, file) in [("Certificate", "own.pem"), ("Private key", "own.pem.key")] {
        stage.upload(&format!("Load from files: {field}"), &node.home.join(file))?;
        wait::until_true(file, limits::PAGE, || Ok(stage.value(field)?.contains("-----END")))?;
    }
    stage.click("Continue")?;
    stage.see("Create the administrator")?;
    awaited(&node.home, node.https, "localhost", "own.pem").map(drop)
}

fn acme(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let node = switch_on(machines)?;
    let (_authority, settings) = pebble(&node.home, node.https, 3_600)?;
    let directory = settings
        .split('\'')
        .find(|part| part.ends_with("/dir"))
        .context("no directory")?;
    stage.open(&at(node, "/"))?;
    enter(stage, node)?;
    stage.click("Create a new cluster")?;
    stage.fill("Console host name", "mfa.test")?;
    stage.click("ACME, such as")?;
    stage.fill("ACME directory URL", directory)?;
    ensure!(stage.value("ACME directory URL")? == directory);
    stage.click("I accept")?;
    stage.click("External account and proxy")?;
    stage.fill("External account key ID", "bank")?;
    for (field, file) in [("External account key", "eab.key"), ("Trusted CAs", "pebble.pem")] {
        stage.fill(field, fs::read_to_string(node.home.join(file))?.trim())?;
    }
    stage.click("Continue")?;
    stage.see("Continue at mfa.test")?;
    awaited(&node.home, node.https, "mfa.test", "root.pem").map(drop)
}

fn prove_key(stage: &Stage, node: &Node) -> Result<()> {
    stage.see("Show the key")?;
    inspect(stage, "setup-key")?;
    stage.click("Show the key")?;
    let key = shown(stage)?;
    ensure!(fs::read_to_string(node.key_file())?.contains(&key));
    stage.click("I have saved the key")?;
    stage.fill("Your copy", &fs::read_to_string(stage.cluster.nodes[0].key_file())?)?;
    stage.click("Check the copy")?;
    stage.see("This is not the key of this cluster")?;
    stage.fill("Your copy", &key)?;
    stage.click("Check the copy")?;
    stage.see("Your organisation")
}

fn more_nodes(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    stage.click("Show the join commands")?;
    stage.inspect("setup-nodes")?;
    stage.picture("setup-nodes")?;
    let (lines, first_tab) = (stage.texts(".shown code")?, stage.tab()?);
    switch_on(machines)?.quorate(&Vec::from_iter(lines[0].split(' ').skip(1)))?;
    machines.until_voter(1)?;
    stage.new_tab()?;
    let third = switch_on(machines)?;
    stage.open(&at(third, "/"))?;
    stage.fill("One-time code", &code(third)?)?;
    stage.click("Continue")?;
    stage.click("Join a cluster")?;
    inspect(stage, "setup-join")?;
    for (line, answer) in [
        (&lines[1][..60], "incomplete or mistyped"),
        (&lines[0], "did not admit this machine"),
        (&lines[1], "has joined the cluster"),
    ] {
        stage.fill("Join command", line)?;
        stage.click("Join")?;
        stage.see(answer)?;
    }
    machines.until_voter(2)?;
    // A load balancer can send the browser to a node that has joined.
    for path in ["/setup", "/setup/next", "/setup/invitation"] {
        let page = stage.get(&format!("https://localhost:{}{path}", machines.nodes[1].https.port()))?;
        page.body.must_have(["The setup is not running on this node"])?;
    }
    stage.switch_to(&first_tab)?;
    stage.gone("Not joined yet")?;
    stage.gone("Copying data")?;
    stage.click("Continue")
}

fn after_init(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let node = switch_on(machines)?;
    node.quorate(&["init"])?;
    node.ready()?;
    node.quorate(&["console", "change", "--url", &at(node, "")])?;
    node.cli("policy change --password-min-chars 12")?;
    stage.scripts_off()?;
    stage.open(&at(node, "/people"))?;
    enter(stage, node)?;
    // A policy that an operator has changed keeps its rules.
    stage.see("At least 12 characters")?;
    stage.lacks("passphrase")?;
    let sheet = create_administrator(stage, OWN_PASSWORD)?;
    // The browser closes before there is a factor: the sheet is the way in.
    stage.forget_cookies()?;
    stage.open("/setup")?;
    stage.fill("User name", ADMINISTRATOR)?;
    stage.fill("Password", OWN_PASSWORD)?;
    stage.click("Sign in")?;
    stage.fill("Code", sheet.split_whitespace().next().context("the sheet is empty")?)?;
    stage.click("Continue")?;
    stage.click("Use an authenticator app")?;
    let seed = otp::seed_from_base32(&shown(stage)?.replace(' ', "")).context("the key is not Base32")?;
    for code in [otp::wrong_code(&seed, 0), otp::code(&seed, otp::timestep())] {
        stage.fill("Code from the app", &code)?;
        stage.click("Continue")?;
    }
    stage.see("Copy the key from the machine")?;
    let token = stage.script(
        "return document.querySelector('[name=form_token]').value",
        serde_json::json!([]),
    )?;
    let answer = stage.post(
        "/setup/key",
        &[("form_token", token.as_str().context("no form token")?)],
    )?;
    ensure!(
        answer.header("location") == Some("/setup/next"),
        "a session alone must not see the key"
    );
    stage.fill("Your copy", &fs::read_to_string(node.key_file())?)?;
    stage.click("Check the copy")?;
    stage.click("Skip for now")?;
    first_user::by_hand(stage, node)
}

fn resumed(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let mut node = machines.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    node.program = Some(released::V0_2.program()?);
    node.quorate(&["init"])?;
    let progress = r#"{"pass":null,"closed":true,"passed":["name","administrator","key","people","mail","client"]}"#;
    fs::write(node.data_dir().join("setup/progress.json"), progress)?;
    node.start_and_wait()?;
    users::create(&node.api(), ADMINISTRATOR)?;
    node.api().force_role(ADMINISTRATOR, "super_admin")?;
    node.stop()?;
    node.program = None;
    node.start_and_wait()?;
    stage.open(
        node.json(&["console", "link", ADMINISTRATOR, "--json"])?["url"]
            .as_str()
            .context("no link")?,
    )?;
    stage.click("Continue setup")?;
    for step in ["Your organisation", "Where will users enrol?", "Add two more nodes"] {
        stage.see(step)?;
        stage.click("Skip for now")?;
    }
    stage.click_and_confirm("Finish without a login")?;
    stage.see("0 of 9 tasks done")?;
    stage.inspect("setup-checklist")?;
    stage.click("Hide in this browser")?;
    machines.nodes.push(node);
    stage.lacks("Setup checklist")?;
    // The upgrade is not finalised.
    stage.click("Sign out")?;
    is_kept(stage, "You are signed out")
}

/// Checks that the result of a form came through a redirect, and that a reload shows it again.
fn is_kept(stage: &Stage, words: &str) -> Result<()> {
    stage.see(words)?;
    ensure!(stage.path()?.contains("kept="), "a reload would send the form again");
    stage.reload()?;
    stage.see(words)
}

fn restore(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let (former, backup) = (&stage.cluster.nodes[0], machines.folder().join("quorate.backup"));
    let user = stage.user("super_admin")?;
    former.cli("client set gateway --isolation-nodes n1")?;
    former.quorate(&["backup", "create", &backup.to_string_lossy()])?;
    let key = fs::read_to_string(former.key_file())?;
    let node = switch_on(machines)?;
    stage.open(&at(node, "/"))?;
    stage.fill("One-time code", "AAAA-BBBB-CCCC-DDDD")?;
    stage.click("Continue")?;
    is_kept(stage, "This code is wrong")?;
    enter(stage, node)?;
    let key_file = node.key_file();
    fs::write(&key_file, &key)?;
    stage.click("Create a new cluster")?;
    // Sending the form again would now create a cluster.
    fs::remove_file(key_file)?;
    is_kept(stage, "This machine has a key but no data.")?;
    stage.click("Restore a backup")?;
    inspect(stage, "setup-restore")?;
    for (file, key, answer) in [
        (&backup, "", "Enter the application key of the cluster"),
        (&node.config_file(), &key, "cannot be read as a backup"),
        (&backup, &key, "The backup was restored"),
    ] {
        stage.upload("Backup file", file)?;
        stage.fill("Application key", key)?;
        stage.click("Restore")?;
        stage.see(answer)?;
    }
    stage.see("may still serve in isolation")?;
    stage.inspect("setup-restored")?;
    node.ready()?;
    node.quorate(&["user", "show", &user])?;
    stage.click("Open the console")?;
    stage.see("Sign in")
}

fn closed(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let mut node = machines.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    File::create(node.log_file())?.set_permissions(Permissions::from_mode(0o644))?;
    node.quorate(&["init"])?;
    node.start_and_wait()?;
    node.wait_for_log("setup/code")?;
    let code = fs::read_to_string(node.data_dir().join("setup/code"))?;
    ensure!(
        !node.has_logged(code.trim()),
        "the code is in a log that everyone can read"
    );
    node.quorate(&["console", "change", "--url", &at(&node, "")])?;
    let intruder = [
        ("name", ADMINISTRATOR),
        ("password", OWN_PASSWORD),
        ("again", OWN_PASSWORD),
    ];
    stage.post(&at(&node, "/setup"), &intruder)?;
    stage.open(&at(&node, &format!("/setup?language=en&code={}", code.trim())))?;
    stage.click("Continue")?;
    stage.see("Create the administrator")?;
    node.quorate(&["user", "create", "carol", "--role", "admin", "--no-password"])?;
    stage.post("/setup", &intruder)?;
    ensure!(!node.try_quorate(&["user", "show", ADMINISTRATOR])?.status.success());
    node.quorate(&["user", "delete", "carol", "--yes"])?;
    restart(stage, &mut node)?;
    stage.see("Sign in")?;
    node.kill()?;
    fs::remove_file(node.data_dir().join("identity"))?;
    ensure!(node.try_quorate(&["run"])?.status.code() == Some(3));
    Ok(())
}

/// What the tour does with the other pages. No link leads it to these.
fn inspect(stage: &Stage, name: &str) -> Result<()> {
    for language in ["de", "ar-XB"] {
        stage.language(language)?;
        stage.reload()?;
        stage.inspect_layout(&format!("{name}-{language}"))?;
    }
    stage.language("en")?;
    stage.reload()?;
    stage.inspect(name)
}

fn on_machines(stage: &Stage, scenario: fn(&Stage, &mut Cluster) -> Result<()>) -> Result<()> {
    let mut machines = Cluster::empty(Sources::LOOPBACK)?;
    scenario(stage, &mut machines).inspect_err(|_| machines.explain())?;
    // A page that updates itself must not outlive its node.
    stage.open_at(0, "/livez")
}

/// Runs `quorate run` on an empty machine, with a log that only its owner reads.
fn switch_on(machines: &mut Cluster) -> Result<&mut Node> {
    let mut node = machines.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    File::create(node.log_file())?.set_permissions(Permissions::from_mode(0o600))?;
    node.start()?;
    wait::until_ok("the code", limits::READY, || code(&node))?;
    machines.nodes.push(node);
    machines.nodes.last_mut().context("there is no node")
}

/// The newest code that the machine has shown.
fn code(node: &Node) -> Result<String> {
    let log = fs::read_to_string(node.log_file())?;
    let (_, rest) = log.rsplit_once("one-time code ").context("no code was shown")?;
    Ok(rest.lines().next().unwrap_or_default().to_owned())
}

fn at(node: &Node, path: &str) -> String {
    format!("https://{}{path}", node.https)
}

fn enter(browser: &Browser, node: &Node) -> Result<()> {
    browser.fill("One-time code", &code(node)?)?;
    browser.click("Continue")?;
    browser.click_in("Choose your language", "English")
}

fn restart(browser: &Browser, node: &mut Node) -> Result<()> {
    node.kill()?;
    node.start()?;
    wait::until_ok("the listener", limits::READY, || browser.get("/livez"))?;
    browser.reload()
}

/// Returns the recovery codes.
fn create_administrator(browser: &Browser, password: &str) -> Result<String> {
    browser.fill("User name", ADMINISTRATOR)?;
    browser.fill("Password", password)?;
    browser.fill("Repeat the password", password)?;
    ensure!(browser.value("Allow enrolling a first factor with only a password")? == "false");
    browser.click("Create the administrator")?;
    browser.see("Your recovery sheet")?;
    shown(browser)
}

fn shown(browser: &Browser) -> Result<String> {
    browser
        .texts(".shown code")?
        .into_iter()
        .next()
        .context("nothing is shown to copy")
}
