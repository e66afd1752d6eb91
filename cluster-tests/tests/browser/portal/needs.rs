//! Enrolment asks for what the user's clients need, and a sign-in says what is missing.

use anyhow::{Result, ensure};
use cluster_tests::users::PASSWORD;
use serde_json::json;

use super::enrol::{accepts, code, confirm, key};
use super::login::wiki::{Proxy, Wiki};
use super::{Portal, play, play_on_three_nodes, sign_in::is_signed_in};
use crate::invitations::log_in;
use crate::sign_in::{answer, enter};

#[test]
fn a_passkey_is_not_enough() {
    play_on_three_nodes(only_a_passkey);
}

#[test]
fn a_keypad_and_recovery_codes() {
    play(keypad);
}

#[test]
fn a_sign_in_names_the_deadline_and_leads_to_an_invitation() {
    play_on_three_nodes(straggler);
}

fn straggler(portal: &mut Portal) -> Result<()> {
    let (name, address, api) = ("sven.late", "sven.late@example.org", portal.api()?);
    let grace = json!({"factors": [["password"], ["totp"]], "passthru_until_ms": 4_118_000_000_000u64});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "notes", grace)?;
    portal.newcomer(name)?;
    api.add_token(name, &json!({"kind": "email", "address": address}))?;
    let policy = json!({"password_enrolment": false, "invite_at_sign_in": true});
    api.patch("/api/v1/policy?allow_lockout=1", &policy)?;
    portal.cluster.converged()?;
    portal.open(&wiki.url)?;
    enter(portal, name, PASSWORD)?;
    portal.see("Set up your second factor by")?;
    portal.see("2100")?;
    portal.look("needs-deadline")?;
    portal.click("Set it up now")?;
    enter(portal, name, PASSWORD)?;
    portal.see("We have emailed you an invitation")?;
    let invitation = portal.inbox.next(address)?;
    ensure!(invitation.text.contains("2100-06-30"), "{invitation:?}");
    portal.open(&invitation.link()?)?;
    answer(portal, "Password", PASSWORD)?;
    portal.see("Set up an authenticator app")
}

fn only_a_passkey(portal: &mut Portal) -> Result<()> {
    let name = "nora.falk";
    let wiki = Wiki::behind(
        Proxy::Nginx,
        portal,
        "ledger",
        json!({"factors": [["password"], ["totp"]]}),
    )?;
    let fobs = json!({"factors": [["password"], ["hotp"]]});
    super::login::wiki::register(portal, "strongroom", fobs, &["https://strongroom.example.org/return"])?;
    portal.authenticator()?;
    portal.newcomer(name)?;
    portal.enter_as_newcomer(name)?;
    portal.see("Authenticator app Recommended")?;
    portal.see("It does not work for: gateway, ledger")?;
    portal.click("Add a passkey")?;
    portal.see("You need another sign-in method for: gateway, ledger")?;
    portal.see("Ask your helpdesk for a sign-in method for: strongroom")?;
    portal.lacks("Setup complete")?;
    portal.look("needs-one-more-step")?;

    portal.forget_cookies()?;
    ensure!(
        log_in(portal, name, &[PASSWORD])?
            .message
            .starts_with("Passkeys do not work here")
    );
    at_the_console(portal, name)?;
    portal.open(&wiki.url)?;
    enter(portal, name, "not her password")?;
    portal.see("Check your name and password")?;
    portal.lacks("Your passkey")?;
    enter(portal, name, PASSWORD)?;
    portal.see("Your passkey does not work here")?;
    portal.look("needs-web-app")?;
    portal.click("Add a sign-in method")?;
    portal.click("Use a passkey")?;
    portal.see("Authenticator app Recommended")?;

    portal.open(&portal.url)?;
    portal.see("Finish your setup")?;
    portal.see("Quorate console")?;
    portal.look("needs-my-account")?;
    portal.click("Set up an authenticator app")?;
    let seed = key(portal)?;
    confirm(portal, &code(&seed, 0))?;
    portal.see("Setup complete")?;
    ensure!(accepts(portal, name, &code(&seed, 1))?);
    Ok(())
}

fn at_the_console(portal: &Portal, name: &str) -> Result<()> {
    portal.api()?.force_role(name, "helpdesk")?;
    portal.cluster.converged()?;
    portal.open_at(0, "/sign-in")?;
    enter(portal, name, PASSWORD)?;
    portal.see("Your passkey does not work at the console")?;
    portal.inspect("needs-console")?;
    ensure!(portal.href("Add a sign-in method")? == format!("{}/enrol", portal.url));
    portal.as_phone_at(&portal.url)
}

fn keypad(portal: &mut Portal) -> Result<()> {
    let is_numeric = || Ok::<_, anyhow::Error>(portal.texts("#typed[inputmode=numeric]")?.len() == 1);
    let mut user = portal.person("nils.ek")?;
    portal.enter(&mut user)?;
    portal.click("Create recovery codes")?;
    let codes = portal.texts(".recovery-sheet code")?;
    portal.click("Sign out")?;
    ensure!(!is_numeric()?, "the password has a keypad");
    enter(portal, &user.name, PASSWORD)?;
    portal.look("needs-keypad")?;
    ensure!(is_numeric()?);
    portal.click("Enter a recovery code")?;
    answer(portal, "Code", "AAAA-AAAA-AAAA")?;
    portal.see("The code was not accepted")?;
    ensure!(!is_numeric()?, "a recovery code needs letters");
    answer(portal, "Code", &codes[0])?;
    ensure!(is_signed_in(portal)?);
    Ok(())
}
