//! People register factors. Each one is then tried over RADIUS, where it has to work.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use cluster_tests::{otp, users::PASSWORD, wait};
use serde_json::json;

use super::{Portal, play_on_three_nodes};

#[test]
fn a_first_factor_and_a_second_way_in() {
    play_on_three_nodes(first_factor);
}

#[test]
fn a_new_phone_without_scripts() {
    play_on_three_nodes(new_phone);
}

#[test]
fn a_passkey_and_a_phone_whose_clock_is_off() {
    play_on_three_nodes(clock_off);
}

#[test]
fn the_wrong_phone_scans_the_code() {
    play_on_three_nodes(wrong_phone);
}

#[test]
fn own_addresses_and_a_number_that_receives_nothing() {
    play_on_three_nodes(addresses);
}

fn first_factor(portal: &mut Portal) -> Result<()> {
    portal.newcomer("ines")?;
    portal.enter_as_newcomer("ines")?;
    portal.look("enrol-choose")?;
    portal.picture("enrol-choose")?;
    portal.click("Authenticator app")?;
    portal.look("enrol-key")?;
    portal.picture("enrol-key")?;
    let (seed, page) = (key(portal)?, portal.path()?);
    ensure!(
        !accepts(portal, "ines", &code(&seed, 0))?,
        "the key works before it is confirmed"
    );
    portal.kill_a_node()?;
    portal.reload()?;
    ensure!(key(portal)? == seed, "a reload has changed the key");
    let first = code(&seed, 0);
    confirm(portal, &first)?;
    portal.see("Setup complete")?;
    portal.look("enrol-registered")?;
    portal.picture("enrol-registered")?;
    ensure!(!accepts(portal, "ines", &first)? && accepts(portal, "ines", &code(&seed, 1))?);
    portal.open(&page)?;
    ensure!(
        !portal.html()?.contains("otpauth"),
        "the key of a token in use is shown"
    );
    recovery_codes(portal, "ines")
}

fn recovery_codes(portal: &Portal, name: &str) -> Result<()> {
    portal.click("Create recovery codes")?;
    portal.look("enrol-recovery-codes")?;
    let old = portal.texts(".recovery-sheet code")?;
    for code in &old[..6] {
        ensure!(accepts(portal, name, code)?);
    }
    portal.click("Go to my account")?;
    portal.lacks("before you run out")?;
    ensure!(accepts(portal, name, &old[6])?);
    portal.reload()?;
    portal.see("You have 3 recovery codes left. Get new codes")?;
    portal.look("my-few-codes")?;
    portal.click_and_confirm("Create new codes")?;
    let new = portal.texts(".recovery-sheet code")?;
    ensure!(!accepts(portal, name, &old[7])? && accepts(portal, name, &new[7])?);
    Ok(())
}

fn new_phone(portal: &mut Portal) -> Result<()> {
    let mut person = portal.person("jonas")?;
    portal.scripts_off()?;
    portal.enter(&mut person)?;
    portal.click("Move to a new phone")?;
    portal.see("keeps working until you finish")?;
    let seed = key(portal)?;
    portal.kill_a_node()?;
    // The code arrives, but the browser never gets the answer, and sends it again.
    let (first, form) = (
        code(&seed, 0),
        portal.script("return document.forms[0].form_token.value", json!([]))?,
    );
    let fields = [("code", &*first), ("form_token", form.as_str().context("no form")?)];
    ensure!(portal.post(&portal.path()?, &fields)?.status == 303);
    portal.fill("Code", &first)?;
    portal.click("Confirm")?;
    portal.see("Setup complete")?;
    ensure!(!accepts(portal, "jonas", &person.code())? && accepts(portal, "jonas", &code(&seed, 1))?);
    Ok(())
}

fn clock_off(portal: &mut Portal) -> Result<()> {
    portal.newcomer("kemal")?;
    portal.authenticator()?;
    portal.enter_as_newcomer("kemal")?;
    portal.click("Authenticator app")?;
    portal.click("Add a passkey")?;
    portal.see("One more step")?;
    portal.click("Set up an authenticator app")?;
    let seed = key(portal)?;
    portal.fill("Code", "12345")?;
    portal.click("Confirm")?;
    portal.see("Incorrect code")?;
    confirm(portal, &code(&seed, 20))?;
    portal.see("clock is about 10 minutes ahead")?;
    two_codes(portal, &seed, [20, 19])?;
    portal.see("not two new, consecutive codes")?;
    portal.look("enrol-clock")?;
    portal.kill_a_node()?;
    two_codes(portal, &seed, [19, 20])?;
    portal.see("Setup complete")?;
    portal.lacks("backup method")?;
    // The clock jumps again, and a login fails for it.
    ensure!(!accepts(portal, "kemal", &code(&seed, 60))?);
    portal.click("Go to my account")?;
    portal.see("clock is about 30 minutes ahead")?;
    portal.click("My codes do not work")?;
    portal.look("my-clock")?;
    let last = two_codes(portal, &seed, [59, 60])?;
    portal.see("Your codes work again")?;
    ensure!(accepts(portal, "kemal", &otp::code(&seed, last + 1))?);
    Ok(())
}

fn wrong_phone(portal: &mut Portal) -> Result<()> {
    portal.newcomer("lucia")?;
    portal.enter_as_newcomer("lucia")?;
    portal.click("Approve on your phone")?;
    portal.look("enrol-phone")?;
    let first = portal.href("Open in app")?;
    scan(portal, "stranger", &first)?;
    portal.see("Setup complete")?;
    ensure!(scan(portal, "late", &first).is_err(), "a link works twice");
    portal.click("That was not my phone")?;
    portal.see("The other phone no longer works")?;
    portal.kill_a_node()?;
    let second = portal.href("Open in app")?;
    scan(portal, "own", &second)?;
    portal.see("Setup complete")?;
    let tokens = portal.api()?.get("/api/v1/users/lucia/tokens")?;
    let id = tokens["items"][0]["id"].as_str().context("no token")?;
    ensure!(second.contains(id) && tokens["items"][1].is_null(), "{tokens}");
    Ok(())
}

fn addresses(portal: &mut Portal) -> Result<()> {
    // The count of today's messages starts again at midnight.
    let seconds_left = || 86_400 - otp::timestep() * otp::PERIOD_S % 86_400;
    wait::until_true(
        "midnight to pass",
        Duration::from_secs(180),
        || Ok(seconds_left() > 150),
    )?;
    let (number, mailbox) = ("+491715550142", "marta@example.org");
    portal.enter(&mut portal.person("marta")?)?;
    portal.open("/enrol/address?method=sms")?;
    send_to(portal, number)?;
    portal.see("You cannot change this here")?;
    portal.quorate(&["portal", "change", "register", "--own-addresses", "sms,email"])?;
    portal.open("/enrol")?;
    portal.click("Code by SMS")?;
    send_to(portal, "0171 5550142")?;
    portal.see("Start with +")?;
    portal.look("enrol-number")?;
    // No gateway serves this country.
    send_to(portal, "0044 (0)7700 900123")?;
    portal.see("We could not reach +447700900123")?;
    portal.look("enrol-nothing-arrives")?;
    portal.click("Use another number")?;
    send_to(portal, number)?;
    let replaced = portal.inbox.next(number)?.code()?;
    portal.see("on its way to +491715550142")?;
    portal.kill_a_node()?;
    portal.click("Send a new code")?;
    confirm(portal, &replaced)?;
    portal.see("most recent message")?;
    confirm(portal, &portal.inbox.next(number)?.code()?)?;
    portal.see("Setup complete")?;

    portal.click("Go to my account")?;
    portal.choose("Used for messages", "Deutsch")?;
    portal.click("Save")?;
    portal.see("Wir schreiben Ihnen")?;
    portal.language("en")?;
    portal.open("/enrol")?;
    portal.click("Code by email")?;
    portal.fill("Your email address", mailbox)?;
    portal.click("Send me a code")?;
    let mail = portal.inbox.next(mailbox)?;
    ensure!(mail.text.contains("Minuten"), "{mail:?}");
    portal.see("on its way")?;
    portal.click("Send a new code")?;
    portal.see("on its way")?;
    portal.click("Send a new code")?;
    portal.see("No more messages can be sent today")?;
    portal.open("/enrol")?;
    portal.click("Finish setting up")?;
    confirm(portal, &portal.inbox.next(mailbox)?.code()?)?;
    portal.see("Setup complete")
}

/// Scans the key on the page, which is also the one in its link.
pub fn key(portal: &Portal) -> Result<Vec<u8>> {
    let link = portal.scan()?;
    let text = portal.texts(".shown code")?.concat().replace(' ', "");
    ensure!(
        link.starts_with("otpauth://totp/") && link.contains(&format!("secret={text}")),
        "{link}"
    );
    otp::seed_from_base32(&text).context("no key")
}

pub fn code(seed: &[u8], steps_ahead: u64) -> String {
    otp::code(seed, otp::timestep() + steps_ahead)
}

/// A complete code submits itself.
pub fn confirm(portal: &Portal, code: &str) -> Result<()> {
    portal.fill("Code", code)
}

pub fn accepts(portal: &Portal, name: &str, code: &str) -> Result<bool> {
    portal.cluster.converged()?;
    portal.radius(name, &format!("{PASSWORD}{code}"))
}

/// Returns the timestep of the second one.
fn two_codes(portal: &Portal, seed: &[u8], steps_ahead: [u64; 2]) -> Result<u64> {
    let now = otp::timestep();
    let [first, second] = steps_ahead.map(|steps| now + steps);
    portal.fill("Current code", &otp::code(seed, first))?;
    portal.fill("Next code", &otp::code(seed, second))?;
    portal.click("Confirm").map(|()| second)
}

fn send_to(portal: &Portal, number: &str) -> Result<()> {
    portal.fill("Your phone number", number)?;
    portal.click("Send me a code")
}

/// The command line stands in for the phone.
fn scan(portal: &Portal, phone: &str, link: &str) -> Result<String> {
    let uri = link
        .strip_prefix(&format!("{}/app#", portal.url))
        .context("not a link to the app")?;
    let key_file = portal.cluster.folder().join(format!("{phone}.phone"));
    portal.quorate(&["phone", "enrol", uri, "--key-file", &key_file.display().to_string()])
}
