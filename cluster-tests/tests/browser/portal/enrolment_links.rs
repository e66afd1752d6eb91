//! The helpdesk sends an enrolment link to a newcomer, or to a user who has lost their phone.

use anyhow::{Context, Result, ensure};
use cluster_tests::{otp, users::PASSWORD};
use serde_json::json;

use super::callers::{as_helpdesk, says};
use super::{Portal, play};
use crate::helpdesk::job;
use crate::sign_in::answer;

#[test]
fn a_lost_phone_in_three_steps() {
    play(lost_phone);
}

#[test]
fn survives_a_temporary_code() {
    play(newcomer);
}

#[test]
fn a_short_code_without_an_email_address() {
    play(read_out);
}

const DEAD: &str = "This link no longer works";

fn give_address(portal: &Portal, name: &str) -> Result<String> {
    let address = format!("{name}@example.org");
    portal
        .api()?
        .add_token(name, &json!({"kind": "email", "address": address}))?;
    Ok(address)
}

/// Enrols the app whose key the page shows, and logs in to the VPN with it.
fn enrol_and_log_in(portal: &Portal, name: &str) -> Result<()> {
    let link = portal.href("Open in app")?;
    let key = link.split(['?', '&']).find_map(|part| part.strip_prefix("secret="));
    let (seed, now) = (key.and_then(otp::seed_from_base32).context("no key")?, otp::timestep());
    portal.fill("Code", &otp::code(&seed, now))?;
    portal.gone("Open in app")?;
    portal.cluster.converged()?;
    ensure!(portal.radius(name, &format!("{PASSWORD}{}", otp::code(&seed, now + 1)))?);
    Ok(())
}

fn lost_phone(portal: &mut Portal) -> Result<()> {
    let name = "lotte.lost";
    let (mut user, address) = (portal.person(name)?, give_address(portal, name)?);
    as_helpdesk(portal)?;
    job(portal, name, 3, || portal.click_and_confirm("Block and send a link"))?;
    portal.see("The invitation was sent to")?;
    portal.reload()?;
    portal.inspect("link-sent")?;
    ensure!(!portal.html()?.contains("/welcome/"), "the agent can see the link");
    ensure!(!portal.radius(name, &format!("{PASSWORD}{}", user.code()))?);
    let link = portal.inbox.next(&address)?.link()?;
    let (bare, code) = link.split_once("?code=").context("no code")?;
    ensure!(!portal.radius(name, &format!("{PASSWORD}{code}"))?);

    // Neither the mailbox nor the password is enough alone.
    portal.open(&link)?;
    answer(portal, "Password", "a guess")?;
    portal.see("failed")?;
    portal.open(bare)?;
    answer(portal, "Password", PASSWORD)?;
    portal.open(&format!("{}/enrol", portal.url))?;
    ensure!(portal.path()?.starts_with("/sign-in"));

    // The link works again in another browser, where the first setup cannot continue.
    portal.open(&link)?;
    answer(portal, "Password", PASSWORD)?;
    portal.see("Open in app")?;
    let abandoned = portal.path()?;
    portal.forget_cookies()?;
    portal.open(&link)?;
    answer(portal, "Password", PASSWORD)?;
    portal.see("Open in app")?;
    portal.open(&format!("{}{abandoned}", portal.url))?;
    portal.see("delete that entry from your app")?;
    portal.look("enrol-abandoned")?;
    portal.click("Finish setting up")?;
    enrol_and_log_in(portal, name)?;
    portal.forget_cookies()?;
    portal.open(&link)?;
    portal.see(DEAD)
}

fn newcomer(portal: &mut Portal) -> Result<()> {
    let name = "nuno.new";
    portal.newcomer(name)?;
    let address = give_address(portal, name)?;
    as_helpdesk(portal)?;
    says(portal, name, "has no usable token")?;
    portal.inspect("caller-new")?;
    let send = || {
        job(portal, name, 2, || portal.click("Send an enrolment link"))?;
        portal.inbox.next(&address)?.link()
    };
    let (first, second) = (send()?, send()?);
    ensure!(portal.get(&first)?.body.contains(DEAD));
    job(portal, name, 2, || portal.click("Issue a temporary code"))?;
    portal.cluster.converged()?;
    ensure!(portal.radius(name, &format!("{PASSWORD}{}", portal.texts(".shown code")?.concat()))?);
    ensure!(portal.cli("invitation list")?.contains(name));
    portal.open(&second)?;
    answer(portal, "Password", PASSWORD)?;
    enrol_and_log_in(portal, name)
}

fn read_out(portal: &mut Portal) -> Result<()> {
    let name = "rolf.readout";
    portal.person(name)?;
    as_helpdesk(portal)?;
    job(portal, name, 3, || portal.click_and_confirm("Block and send a link"))?;
    portal.see("no email address")?;
    portal.inspect("link-code")?;
    let code = portal.texts(".token-code code")?.concat();
    portal.enter_as_newcomer(name)?;
    answer(portal, "Code", &code)?;
    portal.click("Authenticator app")?;
    enrol_and_log_in(portal, name)
}
