//! Signing in to a portal: each turn of the conversation, trusted browsers, and what goes wrong on the way.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, Person, limits, otp, users::PASSWORD, wait};
use serde_json::json;

use super::{Portal, play, play_on_three_nodes};
use crate::harness::Browser;
use crate::sign_in::{NEW_PASSWORD, answer, enter, person};

#[test]
fn a_due_password_and_a_clock_that_is_off() {
    play_on_three_nodes(password_and_clock);
}

#[test]
fn a_number_that_receives_nothing() {
    play_on_three_nodes(silent_number);
}

#[test]
fn the_phone_is_awaited_without_a_connection() {
    play_on_three_nodes(phone);
}

#[test]
fn a_browser_is_trusted_by_one_user() {
    play(trust);
}

#[test]
fn an_administrator_is_a_user_here() {
    play(administrator);
}

const TRUST: &str = "Trust this browser for 30 days";

pub fn is_signed_in(browser: &Browser) -> Result<bool> {
    Ok(browser.get("/sign-in")?.status == 303)
}

fn password_and_clock(portal: &mut Portal) -> Result<()> {
    let (api, name, seed) = (portal.api()?, "selma.aydin", b"a phone that is fast");
    api.post(
        "/api/v1/users",
        &json!({"name": name, "password": PASSWORD, "must_change_password": true}),
    )?;
    let token = json!({"secret_base32": otp::seed_to_base32(seed), "verified": true});
    api.add_token(name, &token)?;
    portal.open("/")?;
    portal.look("portal-sign-in")?;
    portal.picture("portal-sign-in")?;
    enter(portal, name, PASSWORD)?;
    portal.look("portal-sign-in-due")?;
    answer(portal, "New password", NEW_PASSWORD)?;
    answer(portal, "Repeat the new password", NEW_PASSWORD)?;
    let ahead = otp::timestep() + 20;
    answer(portal, "Code", &otp::code(seed, ahead))?;
    portal.see("If your phone shows a different time")?;
    portal.look("portal-sign-in-refused")?;
    portal.fill("Code", &otp::code(seed, ahead))?;
    portal.click("My codes do not work")?;
    portal.look("portal-sign-in-clock")?;
    portal.kill_a_node()?;
    answer(portal, "Next code", &otp::code(seed, ahead + 1))?;
    portal.see("minutes fast")?;
    portal.click("Sign out")?;
    enter(portal, name, NEW_PASSWORD)?;
    answer(portal, "Code", &otp::code(seed, ahead + 2))?;
    ensure!(is_signed_in(portal)?);
    Ok(())
}

fn silent_number(portal: &mut Portal) -> Result<()> {
    let (name, mailbox) = ("sven.roos", "sven.roos@example.org");
    portal.newcomer(name)?;
    // No gateway serves this country.
    portal.reach_at(name, "+46701740605")?;
    portal.reach_at(name, mailbox)?;
    portal.enter_as_newcomer(name)?;
    portal.look("portal-sign-in-choice")?;
    let choices = portal.texts("button[name=choice]")?;
    portal.click(&choices[0])?;
    portal.see("could not be sent")?;
    portal.click("I did not get a code")?;
    portal.look("portal-sign-in-unsent")?;
    portal.click(&choices[1])?;
    let code = portal.inbox.next(mailbox)?.code()?;
    portal.see("We sent it to")?;
    portal.lacks("could not be sent")?;
    portal.kill_a_node()?;
    answer(portal, "Code", &code)?;
    ensure!(is_signed_in(portal)?);
    Ok(())
}

fn phone(portal: &mut Portal) -> Result<()> {
    let name = "sara.conti";
    let key_file = portal.cluster.folder().join("sara.phone").display().to_string();
    portal.newcomer(name)?;
    let made = portal.api()?.add_token(name, &json!({"kind": "push"}))?;
    let uri = made["phone_uri"].as_str().context("no URI")?;
    portal.quorate(&["phone", "enrol", uri, "--key-file", &key_file])?;
    portal.enter_as_newcomer(name)?;
    portal.look("portal-sign-in-phone")?;
    let number = portal.texts(".phone-number")?.concat();
    portal.tolerate("net::ERR_");
    portal.disconnect();
    portal.see("No connection")?;
    portal.kill_a_node()?;
    portal.quorate(&["phone", "approve", &number, "--key-file", &key_file])?;
    portal.come_from("198.19.0.7")?;
    wait::until_true("the page to go on", limits::PAGE, || Ok(portal.path()? == "/"))
}

fn trust(portal: &mut Portal) -> Result<()> {
    let (mut tara, mut timo) = (portal.person("tara.singh")?, portal.person("timo.laine")?);
    let devices = |person: &Person| -> Result<usize> {
        let listed = portal.api()?.get(&format!("/api/v1/users/{}/devices", person.name))?;
        Ok(listed["items"].as_array().context("no list")?.len())
    };
    let trusts = |person: &mut Person| {
        portal.enter_as_newcomer(&person.name)?;
        portal.click(TRUST)?;
        answer(portal, "Code", &person.code())?;
        portal.click("Sign out")
    };
    // Another browser of hers, and then this one.
    trusts(&mut tara)?;
    portal.forget_cookies()?;
    trusts(&mut tara)?;
    let days = portal.cookie("__Host-trust")?["expiry"]
        .as_u64()
        .map(|end_s| (end_s - otp::now_s() + 3_600) / 86_400);
    ensure!(days == Some(30), "{days:?}");

    // Neither someone without a second factor disturbs it, nor someone who does not trust it.
    portal.newcomer("theo.marin")?;
    portal.enter_as_newcomer("theo.marin")?;
    portal.click("Sign out")?;
    portal.enter(&mut timo)?;
    portal.click("Sign out")?;
    portal.enter_as_newcomer(&tara.name)?;
    ensure!(is_signed_in(portal)?);

    // A change of factors asks for the code all the same.
    let page = portal.post("/account/passkeys", &[])?;
    page.body.must_have(["Confirm your identity"])?;
    let step_up = portal
        .post("/sign-in", &[("step_up", &tara.name), ("typed", PASSWORD)])?
        .body;
    ensure!(step_up.contains("Enter your code") && !step_up.contains("Trust this"));
    portal.click("Sign out")?;

    ensure!(devices(&tara)? == 2);
    trusts(&mut timo)?;
    ensure!((devices(&tara)?, devices(&timo)?) == (1, 1));
    portal.enter_as_newcomer(&tara.name)?;
    portal.see("Enter your code")?;
    portal.look("portal-sign-in-code")
}

fn administrator(portal: &mut Portal) -> Result<()> {
    let mut ada = person(portal, "ada.reyes", "super_admin")?;
    portal.enter_as_newcomer(&ada.name)?;
    portal.lacks("Trust this")?;
    answer(portal, "Code", &ada.code())?;
    let client = portal.api()?.get("/api/v1/clients/register")?;
    let cookie = portal.cookie(&format!("__Host-session-{}", client["id"].as_str().context("no ID")?))?;
    portal.open_at(0, "/sign-in")?;
    portal.set_cookie("__Host-session", cookie["value"].as_str().context("no session")?)?;
    ensure!(!is_signed_in(portal)? && portal.get("/account")?.status == 303);
    Ok(())
}
