//! Wrong codes, Back and reload. Each request goes to another node.

use std::fs;

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, cluster::audit, limits, wait};
use serde_json::json;

use super::{Portal, enrol, play, reset, sign_in::is_signed_in};
use crate::sign_in::answer;

#[test]
fn one_sms_and_one_failure_in_two_tabs() {
    play(sent_code);
}

#[test]
fn further_tries_end_at_the_lock() {
    play(lock);
}

#[test]
fn an_enrolment_and_one_set_of_recovery_codes() {
    play(enrolment);
}

#[test]
fn a_page_that_is_too_large_for_a_cookie() {
    play(too_large);
}

#[test]
fn a_reset_loses_no_attempts() {
    play(password_reset);
}

#[test]
fn nothing_is_left_for_the_next_user() {
    play(shared_computer);
}

pub const WRONG: &str = "The code was not accepted";

/// Reloads the page, then leaves it and comes back.
pub fn revisit(portal: &Portal, words: &str) -> Result<()> {
    portal.see(words)?;
    portal.reload()?;
    portal.see(words)?;
    portal.open("/logins/reported")?;
    portal.back()?;
    portal.see(words)
}

pub fn wrong_codes(portal: &Portal, name: &str) -> Result<usize> {
    let records = audit(&portal.api()?, name)?;
    Ok(records.iter().filter(|record| record["reason"] == "wrong_code").count())
}

fn other_than(code: &str) -> &'static str {
    if code == "000000" { "111111" } else { "000000" }
}

pub fn challenge(portal: &Portal) -> Result<String> {
    let value = portal.script("return document.forms['sign-in'].challenge.value", json!([]))?;
    Ok(value.as_str().context("no challenge")?.to_owned())
}

fn sent_code(portal: &mut Portal) -> Result<()> {
    let (name, number) = ("hedda.lund", "+491715550191");
    portal.newcomer(name)?;
    portal.reach_at(name, number)?;
    portal.scripts_off()?;
    portal.enter_as_newcomer(name)?;
    let (code, first_tab) = (portal.inbox.next(number)?.code()?, portal.tab()?);
    revisit(portal, "We sent it to")?;

    portal.new_tab()?;
    portal.enter_as_newcomer("no.such.hedda")?;
    revisit(portal, "The sign-in failed")?;
    portal.switch_to(&first_tab)?;
    portal.reload()?;
    answer(portal, "Code", other_than(&code))?;
    revisit(portal, WRONG)?;
    let code_page = portal.path()?;
    answer(portal, "Code", &code)?;
    portal.back()?;
    portal.see("My account")?;
    ensure!(wrong_codes(portal, name)? == 1 && portal.inbox.all(number)?.len() == 1);
    portal.click("Sign out")?;
    revisit(portal, "You are signed out")?;
    portal.open(&code_page)?;
    portal.see("User name")
}

fn lock(portal: &mut Portal) -> Result<()> {
    let (name, mut user) = ("henk.vos", portal.person("henk.vos")?);
    portal.enter_as_newcomer(name)?;
    let rejected = challenge(portal)?;
    answer(portal, "Code", &user.wrong_code(0))?;
    let accepted = challenge(portal)?;
    answer(portal, "Code", &user.code())?;
    portal.click("Sign out")?;
    let unused = user.code();
    for spent in [rejected, accepted] {
        let page = portal.post("/sign-in", &[("user", name), ("challenge", &spent), ("typed", &unused)])?;
        page.body.must_have(["This sign-in has expired"])?;
    }

    let policy = portal.api()?.get("/api/v1/policy")?;
    let allowed = policy["max_code_failures"].as_u64().context("no limit")?;
    portal.enter_as_newcomer(name)?;
    for _ in 0..allowed {
        answer(portal, "Code", &user.wrong_code(0))?;
        portal.see(WRONG)?;
    }
    portal.see("After too many incorrect codes")?;
    ensure!(wrong_codes(portal, name)? as u64 == 1 + allowed);
    ensure!(!is_signed_in(portal)? && !enrol::accepts(portal, name, &unused)?);
    Ok(())
}

fn enrolment(portal: &mut Portal) -> Result<()> {
    let name = "hilde.aas";
    portal.newcomer(name)?;
    portal.scripts_off()?;
    portal.enter_as_newcomer(name)?;
    portal.click("Authenticator app")?;
    let right = enrol::code(&enrol::key(portal)?, 0);
    for (code, result) in [("12345", "Incorrect code"), (&right, "Setup complete")] {
        reset::answer(portal, "Code", code)?;
        revisit(portal, result)?;
    }
    portal.click("Create recovery codes")?;
    let (codes, sheet) = (portal.texts(".recovery-sheet code")?, portal.path()?);
    revisit(portal, &codes[0])?;

    let folder = portal.cluster.folder();
    portal.devtools(
        "Browser.setDownloadBehavior",
        json!({"behavior": "allow", "downloadPath": folder}),
    )?;
    portal.click("Download the codes")?;
    wait::until_ok("the file", limits::PAGE, || {
        let file = fs::read_to_string(folder.join("recovery-codes.txt"))?;
        ensure!(file.contains(name) && file.contains(&codes.join("\r\n")));
        Ok(())
    })?;

    // A copy of the page's cookie is useless in the next session.
    let cookie = format!("__Host-page-{}", sheet.split_once("kept=").context("not kept")?.1);
    let copy = portal.cookie(&cookie)?;
    portal.click("Sign out")?;
    portal.enter_as_newcomer(name)?;
    answer(portal, "Code", &codes[0])?;
    portal.set_cookie(&cookie, copy["value"].as_str().context("no value")?)?;
    portal.open(&sheet)?;
    portal.see("Add a sign-in method")?;
    portal.lacks(&codes[1])
}

fn password_reset(portal: &mut Portal) -> Result<()> {
    let (name, mailbox, number) = ("hugo.stein", "hugo.stein@example.org", "+491715550192");
    portal.newcomer(name)?;
    portal.reach_at(name, mailbox)?;
    portal.reach_at(name, number)?;
    reset::offer(portal, "reset-history", &[])?;
    portal.scripts_off()?;
    let mistypes_once = |label, address| {
        let code = portal.inbox.next(address)?.code()?;
        answer(portal, label, other_than(&code))?;
        revisit(portal, "Attempts left: 2")?;
        ensure!(portal.inbox.all(address)?.len() == 1);
        answer(portal, label, &code)
    };
    reset::ask(portal, name)?;
    mistypes_once("PIN", mailbox)?;
    answer(portal, "New password", reset::NEW)?;
    revisit(portal, "We sent it to")?;
    mistypes_once("Code", number)?;
    revisit(portal, reset::DONE)
}

fn too_large(portal: &mut Portal) -> Result<()> {
    let name = portal.person("hanne.dam")?.name;
    portal.scripts_off()?;
    portal.open(&format!(
        "/sign-in?next=/{}",
        String::from_iter((0..2_000).map(|n| n.to_string()))
    ))?;
    crate::sign_in::enter(portal, &name, "mistyped")?;
    revisit(portal, "The sign-in failed")?;
    portal.forget_cookies()?;
    portal.reload()?;
    portal.see("User name")?;
    portal.lacks("The sign-in failed")
}

fn shared_computer(portal: &mut Portal) -> Result<()> {
    let name = "helga.moe";
    portal.newcomer(name)?;
    portal.enter_as_newcomer("no.such.helga")?;
    portal.see("The sign-in failed")?;
    let failed = portal.path()?;
    portal.open("/sign-out/apps")?;
    portal.see("You are signed out")?;
    portal.open(&failed)?;
    portal.lacks("The sign-in failed")?;

    // The sign-in pages carry a form that was submitted after its session had ended.
    portal.scripts_off()?;
    portal.enter_as_newcomer(name)?;
    portal.see("Authenticator app")?;
    portal.forget_cookies()?;
    portal.set_cookie("__Host-probe", "1")?;
    portal.click("Authenticator app")?;
    portal.see("Your session has ended")?;
    ensure!(portal.path()?.contains("kept="));
    crate::sign_in::enter(portal, name, "mistyped")?;
    portal.see("The sign-in failed")?;
    ensure!(portal.html()?.contains("held_at"));
    portal.reload()?;
    portal.see("User name")?;
    ensure!(!portal.html()?.contains("held_at"));
    Ok(())
}
