//! What users come for, with every step counted from their email or from being signed out.

use anyhow::{Result, ensure};
use cluster_tests::users::PASSWORD;
use serde_json::json;

use super::enrol::{accepts, code, confirm, key};
use super::{Portal, play, play_on_three_nodes, reset, sign_in::is_signed_in};
use crate::sign_in::answer;

#[test]
fn enrol_an_app_in_five_steps() {
    play(enrol_an_app);
}

#[test]
fn a_new_phone_in_six_steps() {
    play_on_three_nodes(new_phone);
}

#[test]
fn reset_a_password_in_six_steps() {
    play(reset_password);
}

fn enrol_an_app(portal: &mut Portal) -> Result<()> {
    let (name, address, api) = ("jola.witt", "jola.witt@example.org", portal.api()?);
    portal.newcomer(name)?;
    api.patch(&format!("/api/v1/users/{name}"), &json!({"groups": ["joiners"]}))?;
    api.add_token(name, &json!({"kind": "email", "address": address}))?;
    portal.cli("invitation send --group joiners")?;
    let tokens = || portal.api()?.get(&format!("/api/v1/users/{name}/tokens"));
    let before = tokens()?;

    portal.follow(&portal.inbox.next(address)?.link()?)?;
    ensure!(
        !is_signed_in(portal)? && tokens()? == before,
        "the mailbox alone was enough"
    );
    answer(portal, "Password", PASSWORD)?;
    portal.see("Google Authenticator")?;
    portal.see("Passkey or security key")?;
    portal.lacks("Recommended")?;
    let is_link_first = "const top = (selector) => document.querySelector(selector).getBoundingClientRect().top;
        return top('#open-in-app') < top('.qr-code')";
    ensure!(portal.script(is_link_first, json!([]))? == true);
    let seed = key(portal)?;
    confirm(portal, &code(&seed, 0))?;
    portal.see("Setup complete")?;
    portal.took(5)?;
    ensure!(accepts(portal, name, &code(&seed, 1))?);
    Ok(())
}

fn new_phone(portal: &mut Portal) -> Result<()> {
    let moves = || {
        let seed = key(portal)?;
        confirm(portal, &code(&seed, 0))?;
        portal.see("Setup complete").map(|()| seed)
    };
    portal.authenticator()?;
    let mut user = portal.person("joris.bak")?;
    let give_password = || {
        portal.fill("User name", "joris.bak")?;
        portal.fill("Password", PASSWORD)
    };
    portal.open("/")?;
    portal.lacks("old phone")?;
    portal.click("I have a new phone")?;
    portal.see("Sign in with your old phone")?;
    portal.lacks("The sign-in failed")?;
    give_password()?;
    // The form of release 0.4 had this field.
    let add_field = "document.getElementById('sign-in').append(Object.assign(document.createElement('input'),
        {type: 'hidden', name: 'early_code', value: arguments[0]}))";
    portal.script(add_field, json!([user.wrong_code(0)]))?;
    portal.click("Sign in")?;
    portal.see("The code was not accepted")?;
    ensure!(!is_signed_in(portal)?, "a wrong code was enough");

    portal.open("/")?;
    portal.look("new-phone")?;
    portal.steps();
    give_password()?;
    portal.click("I have a new phone")?;
    portal.see("Enter your code")?;
    ensure!(!is_signed_in(portal)?, "the password alone was enough");
    portal.fill("Code", &user.code())?;
    portal.see("keeps working until you finish")?;
    let old = moves()?;
    portal.took(6)?;

    portal.click("Add a passkey")?;
    portal.see("The passkey was saved")?;
    portal.click("Sign out")?;
    portal.steps();
    portal.click("Use a passkey")?;
    portal.click("Move to a new phone")?;
    let new = moves()?;
    portal.took(5)?;
    ensure!(!accepts(portal, "joris.bak", &code(&old, 1))? && accepts(portal, "joris.bak", &code(&new, 1))?);
    Ok(())
}

fn reset_password(portal: &mut Portal) -> Result<()> {
    let (mut user, address) = (portal.person("juna.holm")?, "juna.holm@example.org");
    portal.reach_at(&user.name, address)?;
    reset::offer(portal, "reset-six", &[])?;
    portal.open("/")?;
    portal.click("Forgot your password?")?;
    reset::answer(portal, "User name or email address", &user.name)?;
    reset::pin_from(portal, address)?;
    portal.look("reset-with-code")?;
    portal.fill("New password", reset::NEW)?;
    portal.fill("Code from your authenticator app", &user.code())?;
    portal.see(reset::DONE)?;
    portal.took(6)?;

    // Typing the name first saves a step, which a wrong code then takes.
    portal.open("/")?;
    portal.fill("User name", &user.name)?;
    portal.click("Forgot your password?")?;
    reset::pin_from(portal, address)?;
    portal.fill("New password", "9 Herons over the quay!")?;
    portal.fill("Code from your authenticator app", &user.wrong_code(0))?;
    portal.see("Attempts left: 2")?;
    portal.fill("Code", &user.code())?;
    portal.see(reset::DONE)?;
    portal.took(6)
}
