//! Signing in, with every challenge that a login can have.

use anyhow::{Context, Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Expect, Person, cluster::audit, limits, otp, wait};
use serde_json::{Value, json};

use crate::harness::{Browser, Stage, play, play_on_three_nodes};

#[test]
fn sign_in_password_and_code() {
    play_on_three_nodes(password_and_code);
}

#[test]
fn refusals_look_alike() {
    play(refusals);
}

#[test]
fn ten_stale_tabs() {
    play_on_three_nodes(stale_tabs);
}

#[test]
fn new_password_and_first_token() {
    play(newcomer);
}

#[test]
fn phone_and_sent_code() {
    play(phone_and_message);
}

#[test]
fn a_link_works_once_and_needs_cookies() {
    play_on_three_nodes(link);
}

pub const NEW_PASSWORD: &str = "Seven blue lanterns, 4";

/// A new user with a password, a token and this role.
pub fn person(stage: &Stage, name: &str, role: &str) -> Result<Person> {
    let api = stage.api()?;
    let person = users::create(&api, name)?;
    api.force_role(name, role)?;
    Ok(person)
}

pub fn enter(browser: &Browser, name: &str, password: &str) -> Result<()> {
    browser.fill("User name", name)?;
    browser.fill("Password", password)?;
    browser.click("Sign in")
}

pub fn answer(browser: &Browser, label: &str, text: &str) -> Result<()> {
    browser.fill(label, text)?;
    browser.click("Continue")
}

fn last_record(stage: &Stage, user: &str) -> Result<Value> {
    stage.cluster.converged()?;
    audit(&stage.api()?, user)?.pop().context("no record")
}

fn password_and_code(stage: &mut Stage) -> Result<()> {
    let mut ines = person(stage, "ines.duarte", "admin")?;
    stage.open("/account")?;
    stage.inspect("sign-in")?;
    let fields = stage.texts("[autocomplete=username], [autocomplete=current-password]")?;
    ensure!(fields.len() == 2);
    for hidden in [0, 1] {
        stage.click("Show password")?;
        ensure!(stage.texts("[type=password]")?.len() == hidden);
    }
    stage.keyboard_only();
    enter(stage, &ines.name, PASSWORD)?;
    ensure!(stage.texts("[autocomplete=one-time-code]")?.len() == 1);
    ensure!(!stage.html()?.contains(PASSWORD) && stage.get("/account")?.status == 303);
    stage.inspect("sign-in-code")?;
    let code = ines.code();
    answer(stage, "Code", &code)?;
    stage.see("Signed in as ines.duarte")?;
    let record = last_record(stage, &ines.name)?;
    record.must_have(json!({"kind": "login_accepted", "client": "console"}))?;
    stage.click("Sign out")?;
    stage.open_at(1, "/account")?;
    enter(stage, &ines.name, PASSWORD)?;
    answer(stage, "Code", &code)?;
    stage.see("Each code works only once")?;
    stage.inspect_layout("sign-in-refused")?;
    stage.reload()?;
    answer(stage, "Code", &ines.code())?;
    stage.see("Signed in as ines.duarte")
}

fn refusals(stage: &mut Stage) -> Result<()> {
    // Without an administrator, the console would show the setup.
    stage.user("super_admin")?;
    let plain = person(stage, "piet.smit", "user")?;
    stage.open("/sign-in")?;
    enter(stage, "no.such.person", PASSWORD)?;
    stage.see("The sign-in failed")?;
    let for_strangers = stage.text()?;
    for (password, reason) in [("mistyped", "wrong_password"), (PASSWORD, "no_console_role")] {
        enter(stage, &plain.name, password)?;
        ensure!(stage.text()? == for_strangers);
        ensure!(last_record(stage, &plain.name)?["reason"] == reason);
    }
    Ok(())
}

fn stale_tabs(stage: &mut Stage) -> Result<()> {
    let mut tomas = person(stage, "tomas.novak", "helpdesk")?;
    let mut tabs = Vec::new();
    for number in 0..10 {
        let path = format!("/account?tab={number}");
        let tab = stage.new_tab()?;
        stage.open_at(number % 3, &path)?;
        tabs.push((tab, path));
    }
    for (number, (tab, path)) in tabs.iter().enumerate() {
        stage.switch_to(tab)?;
        match number {
            0 => enter(stage, &tomas.name, PASSWORD).and_then(|()| answer(stage, "Code", &tomas.code()))?,
            1 => enter(stage, &tomas.name, PASSWORD)?,
            2 => stage.click("Sign in")?,
            _ => stage.reload()?,
        }
        ensure!(stage.path()? == *path);
    }
    ensure!(stage.get("/sign-in?next=//elsewhere.invalid")?.header("location") == Some("/"));
    Ok(())
}

fn newcomer(stage: &mut Stage) -> Result<()> {
    let (api, application) = (stage.api()?, "/api/v1/applications/console?allow_lockout=1");
    let user = json!({"name": "nora.lind", "password": PASSWORD, "role": "auditor", "must_change_password": true});
    api.post("/api/v1/users", &user)?;
    stage.open("/account")?;
    enter(stage, "nora.lind", PASSWORD)?;
    stage.see("You have no sign-in method that works here")?;
    api.patch(application, &json!({"enrolment": "password"}))?;
    enter(stage, "nora.lind", PASSWORD)?;
    answer(stage, "New password", "Brief, without a number")?;
    stage.see("Add a digit.")?;
    answer(stage, "New password", NEW_PASSWORD)?;
    answer(stage, "Repeat the new password", NEW_PASSWORD)?;
    let key = stage.texts(".shown code")?.concat().replace(' ', "");
    let seed = otp::seed_from_base32(&key).context("no key is shown")?;
    answer(stage, "Code", &otp::wrong_code(&seed, 0))?;
    ensure!(stage.href("Open in app")?.contains(&key));
    stage.inspect("sign-in-enrol")?;
    answer(stage, "Code", &otp::code(&seed, otp::timestep()))?;
    api.patch(application, &json!({"enrolment": "off"}))?;
    stage.see("Signed in as nora.lind")
}

fn phone_and_message(stage: &mut Stage) -> Result<()> {
    let (name, node) = (person(stage, "omar.haddad", "admin")?.name, &stage.cluster.nodes[0]);
    node.cli_json(&format!(
        "token create {name} --kind sms --address +491712345667 --verified"
    ))?;
    let made = node.json(&["token", "create", &name, "--kind", "push", "--json"])?;
    let key_file = stage.cluster.folder().join("omar.phone").display().to_string();
    let phone = |words: &[&str]| node.json(&[&["phone"], words, &["--key-file", &key_file, "--json"]].concat());
    phone(&["enrol", made["phone_uri"].as_str().context("no URI")?])?;
    stage.open("/account")?;
    enter(stage, &name, PASSWORD)?;
    stage.click("Send a push request")?;
    wait::until_ok("the question", limits::PAGE, || phone(&["deny"]))?;
    stage.see("not approved on your phone")?;
    stage.scripts_off()?;
    stage.open("/account")?;
    enter(stage, &name, PASSWORD)?;
    // The phone was chosen last, so it is asked at once.
    stage.click("Use another method")?;
    stage.click("Send a code to")?;
    // There is no message gateway.
    stage.see("The message could not be sent")?;
    stage.inspect_layout("sign-in-unsent")?;
    stage.click("Send a push request")?;
    stage.inspect_layout("sign-in-phone")?;
    phone(&["approve", &stage.texts(".phone-number")?.concat()])?;
    stage.click("Continue")?;
    stage.see("Signed in as omar.haddad")
}

fn link(stage: &mut Stage) -> Result<()> {
    let user = stage.user("admin")?;
    let (link, strict) = (stage.link(&user)?, Browser::without_cookies()?);
    strict.open(&(stage.origin_of(0) + &link))?;
    strict.see("The console needs cookies")?;
    strict.open("/sign-in")?;
    enter(&strict, &user, PASSWORD)?;
    strict.see("The console needs cookies")?;
    strict.finish()?;
    stage.open_at(1, &link)?;
    stage.see(&user)?;
    stage.forget_cookies()?;
    stage.open_at(2, &link)?;
    stage.see("This link has expired or was already used")
}
