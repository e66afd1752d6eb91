//! What users receive: branded emails, notifications, and codes sent in advance.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, limits, wait};
use data_encoding::{BASE64, HEXLOWER};
use serde_json::{Value, json};

use super::enrol::{code, confirm, key};
use super::{Portal, play, play_on_three_nodes, reset, sign_in::is_signed_in};
use crate::harness::Browser;
use crate::sign_in::answer;

#[test]
fn branded_edited_and_previewed() {
    play(branded);
}

#[test]
fn a_new_phone_and_a_reset_are_notified() {
    play_on_three_nodes(notified);
}

#[test]
fn a_code_sent_in_advance_signs_in() {
    play(in_advance);
}

const LOGO: &[u8] = include_bytes!("../logo.png");

fn branded(portal: &mut Portal) -> Result<()> {
    portal.open_at(0, "/sign-in")?;
    let (console, logo) = (portal.second("super_admin")?, portal.cluster.folder().join("logo.png"));
    std::fs::write(&logo, LOGO)?;
    console.open("/appearance")?;
    console.upload("Logo", &logo)?;
    brand(&console, "Lake & Hill Bank", "help@bank.example, +44 20 7946 0000")?;
    let result = edit_invitation(&console).and_then(|()| read_invitation(portal));
    console.open("/appearance")?;
    console.click("Remove the logo")?;
    brand(&console, "", "")?;
    result?;
    portal.cli("text remove email.invitation en --yes")?;
    console.finish()
}

fn brand(console: &Browser, name: &str, contact: &str) -> Result<()> {
    console.fill("Name", name)?;
    console.fill("Helpdesk contact", contact)?;
    console.click("Save")?;
    console.see("The appearance was saved.")
}

fn edit_invitation(console: &Browser) -> Result<()> {
    console.open("/texts")?;
    console.inspect("templates")?;
    console.click_in("Invitation with a link", "English")?;
    console.fill(
        "Text",
        "Welcome, {user}!\n\n{code}\n\nSee <b>our guide</b> at https://bank.example/mfa.",
    )?;
    let look = "const email = document.querySelector('email-preview').shadowRoot, find = it => email.querySelector(it);
        return [email.textContent.includes('example/mfa.'), find('img').naturalWidth,
            getComputedStyle(find('h1')).fontSize]";
    wait::until_ok("the preview", limits::PAGE, || {
        let seen = console.script(look, json!([]))?;
        ensure!(seen == json!([true, 64, "22px"]), "{seen}");
        Ok(())
    })?;
    console.inspect("template-preview")?;
    console.click("Save")?;
    console.see("Saved.")
}

fn read_invitation(portal: &Portal) -> Result<()> {
    let (api, address) = (portal.api()?, "newcomer@bank.example");
    let user = api.add_user("<i>eve www.evil.example")?;
    let user = user["id"].as_str().context("no ID")?;
    api.add_token(user, &json!({"kind": "email", "address": address}))?;
    api.post(&format!("/api/v1/users/{user}/enrolment-link"), &json!({}))?;
    let text = portal.inbox.next(address)?;
    text.text
        .must_have(["\r\nLake & Hill Bank\r\n", "helpdesk: help@bank.example"])?;

    let mail = portal.inbox.email(address, "Set up your second factor")?;
    let parts = [
        "multipart/alternative",
        "text/plain",
        "multipart/related",
        "text/html",
        "image/png",
    ];
    ensure!(mail["parts"] == json!(parts) && mail["images"]["<logo@quorate>"] == HEXLOWER.encode(LOGO));
    show(portal, &mail, "email-invitation")?;
    let look = "return [[...document.links].map(it => it.href), document.querySelectorAll('b, i').length,
        [...document.images].map(it => it.naturalWidth), document.documentElement.scrollWidth <= innerWidth]";
    let (seen, link) = (portal.script(look, json!([]))?, text.link()?);
    let links = [&link, &link, "https://bank.example/mfa", "mailto:help@bank.example"];
    ensure!(seen == json!([links, 0, [64], true]), "{seen}");
    Ok(())
}

/// Opens the HTML part in the browser, with the logo where an email program would put it.
fn show(portal: &Portal, mail: &Value, name: &str) -> Result<()> {
    let logo = format!("data:image/png;base64,{}", BASE64.encode(LOGO));
    let html = mail["html"]
        .as_str()
        .context("no HTML")?
        .replace("cid:logo@quorate", &logo);
    portal.open(&format!("data:text/html;base64,{}", BASE64.encode(html.as_bytes())))?;
    portal.screenshot(name)
}

fn notified(portal: &mut Portal) -> Result<()> {
    let (mut user, address) = (portal.person("edda.lind")?, "edda.lind@example.org");
    portal.enter(&mut user)?;
    portal.reach_at(&user.name, address)?;
    portal.click("Move to a new phone")?;
    let seed = key(portal)?;
    confirm(portal, &code(&seed, 0))?;
    let mail = portal.inbox.email(address, "A sign-in method was replaced")?;
    show(portal, &mail, "email-notice")?;

    reset::offer(portal, "reset-notice", &[])?;
    reset::ask(portal, &user.name)?;
    reset::pin_from(portal, address)?;
    reset::answer(portal, "New password", reset::NEW)?;
    portal.fill("Code", &code(&seed, 1))?;
    portal.inbox.email(address, "Your password was reset").map(drop)
}

fn in_advance(portal: &mut Portal) -> Result<()> {
    portal.cli("policy change --advance-code-s 86400")?;
    let result = sign_in_twice(portal, "ebba.falk", "ebba.falk@example.org");
    portal.cli("policy change --advance-code-s 0")?;
    result
}

fn sign_in_twice(portal: &Portal, name: &str, address: &str) -> Result<()> {
    portal.newcomer(name)?;
    portal.reach_at(name, address)?;
    portal.enter_as_newcomer(name)?;
    answer(portal, "Code", &portal.inbox.next(address)?.code()?)?;
    let next = portal.inbox.next(address)?.code()?;
    portal.cluster.converged()?;
    portal.forget_cookies()?;

    portal.enter_as_newcomer(name)?;
    portal.see("after your last sign-in")?;
    portal.see("Send a code to")?;
    portal.look("sign-in-advance")?;
    answer(portal, "Code", &next)?;
    ensure!(is_signed_in(portal)?);
    portal
        .inbox
        .next(address)?
        .headers
        .must_have(["Your next login code"])?;
    show(
        portal,
        &portal.inbox.email(address, "Your next login code")?,
        "email-code",
    )
}
