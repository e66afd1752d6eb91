//! Every kind of conversation, from a page behind nginx and back to it. A node dies in the middle of each.

use anyhow::{Context, Result, ensure};
use cluster_tests::{otp, users::PASSWORD};
use serde_json::json;

use super::arrives;
use super::wiki::{Proxy, Wiki};
use crate::portal::Portal;
use crate::sign_in::{NEW_PASSWORD, answer, enter};

pub fn ten_tabs(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["totp"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "wiki", application)?;
    let (mut wanda, first) = (portal.person("wanda.krol")?, portal.tab()?);
    let mut tabs = Vec::new();
    for number in 0..10 {
        let (tab, path) = (portal.new_tab()?, format!("/pages/a%20b?tab={number}&q=x%26y"));
        match number {
            0 | 1 => portal.scripts_off()?,
            // As after a restart of the browser: the tabs so far have lost their verifier.
            4 => portal.forget_cookies()?,
            _ => {}
        }
        portal.open(&wiki.at(&path))?;
        tabs.push((tab, path));
    }
    // The last one is left in the middle of its conversation.
    enter(portal, &wanda.name, PASSWORD)?;
    portal.switch_to(&first)?;
    portal.open(&wiki.url)?;
    portal.see("you will return to wiki.localhost")?;
    ensure!(portal.href("Manage my sign-in methods")?.ends_with('/'));
    portal.look("login")?;
    portal.steps();
    enter(portal, &wanda.name, PASSWORD)?;
    portal.see("Manage my sign-in methods")?;
    portal.look("login-code")?;
    portal.kill_a_node()?;
    answer(portal, "Code", &wanda.code())?;
    arrives(portal, &wanda.name)?;
    ensure!(portal.steps() == 5);
    for (number, (tab, path)) in tabs.iter().enumerate() {
        portal.switch_to(tab)?;
        match number {
            0 => portal.click("Sign in")?,
            1 => portal.reload()?,
            _ => {}
        }
        arrives(portal, &wanda.name)?;
        ensure!(portal.path()? == *path);
    }
    portal.switch_to(&first)?;
    portal.open(&wiki.at("/.quorate/sign-out"))?;
    portal.look("login-sign-out")?;
    portal.click("Sign out")?;
    portal.see("You are signed out.")?;
    portal.look("login-signed-out")?;
    portal.click("Back to the application")?;
    portal.see("User name")
}

pub fn newcomer(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["totp"]], "enrolment": "password"});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "handbook", application)?;
    let user = json!({"name": "wim.claes", "password": PASSWORD, "must_change_password": true});
    portal.api()?.post("/api/v1/users", &user)?;
    portal.open(&wiki.url)?;
    enter(portal, "wim.claes", PASSWORD)?;
    portal.look("login-due")?;
    answer(portal, "New password", NEW_PASSWORD)?;
    answer(portal, "Repeat the new password", NEW_PASSWORD)?;
    let key = portal.texts(".shown code")?.concat().replace(' ', "");
    let seed = otp::seed_from_base32(&key).context("no key is shown")?;
    portal.look("login-enrol")?;
    portal.kill_a_node()?;
    answer(portal, "Code", &otp::code(&seed, otp::timestep()))?;
    arrives(portal, "wim.claes")
}

pub fn choice(portal: &mut Portal) -> Result<()> {
    let (name, number) = ("walid.nasser", "+491715550855");
    let application = json!({"factors": [["password"], ["sms", "push"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "tickets", application)?;
    portal.newcomer(name)?;
    portal.reach_at(name, number)?;
    let made = portal.api()?.add_token(name, &json!({"kind": "push"}))?;
    portal.cluster.converged()?;
    let key_file = portal.cluster.folder().join("walid.phone").display().to_string();
    let uri = made["phone_uri"].as_str().context("no URI")?;
    portal.quorate(&["phone", "enrol", uri, "--key-file", &key_file])?;

    portal.open(&wiki.url)?;
    enter(portal, name, PASSWORD)?;
    portal.look("login-choice")?;
    portal.click("Send a push request")?;
    portal.look("login-phone")?;
    portal.kill_a_node()?;
    let shown = portal.texts(".phone-number")?.concat();
    portal.quorate(&["phone", "approve", &shown, "--key-file", &key_file])?;
    arrives(portal, name)?;

    portal.forget_cookies()?;
    portal.open(&wiki.url)?;
    enter(portal, name, PASSWORD)?;
    portal.click("Use another method")?;
    portal.click("Send a code to")?;
    answer(portal, "Code", &portal.inbox.next(number)?.code()?)?;
    arrives(portal, name)
}

pub fn passkey(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["totp", "passkey"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "payroll", application)?;
    portal.authenticator()?;
    portal.newcomer("willa.berg")?;
    portal.enter_as_newcomer("willa.berg")?;
    portal.click("Add a passkey")?;
    portal.see("The passkey was saved")?;
    // The portal's session opens no application.
    portal.open(&wiki.url)?;
    portal.look("login-passkey")?;
    portal.kill_a_node()?;
    portal.steps();
    portal.click("Use a passkey")?;
    arrives(portal, "willa.berg")?;
    portal.took(2)?;
    Ok(())
}

pub fn passkey_after_code(portal: &mut Portal) -> Result<()> {
    let factors = json!({"factors": [["password"], ["totp"]]});
    let daybook = Wiki::behind(Proxy::Nginx, portal, "daybook", factors)?;
    let factors = json!({"factors": [["password"], ["totp"], ["passkey"]]});
    let bullion = Wiki::behind(Proxy::Nginx, portal, "bullion", factors)?;
    portal.authenticator()?;
    // Single sign-on proves the password and the code of the second user.
    for (name, first) in [("wera.lind", &bullion), ("wout.smit", &daybook)] {
        portal.newcomer(name)?;
        portal.enter_as_newcomer(name)?;
        portal.click("Add a passkey")?;
        portal.see("The passkey was saved")?;
        let seed = name.repeat(3).into_bytes();
        let token = json!({"secret_base32": otp::seed_to_base32(&seed), "verified": true});
        portal.api()?.add_token(name, &token)?;
        portal.cluster.converged()?;
        portal.forget_cookies()?;
        portal.open(&first.url)?;
        enter(portal, name, PASSWORD)?;
        answer(portal, "Code", &otp::code(&seed, otp::timestep()))?;
        if first.url != bullion.url {
            arrives(portal, name)?;
            portal.open(&bullion.url)?;
        }
        portal.look("login-passkey-after-code")?;
        portal.click("Use a passkey or security key")?;
        arrives(portal, name)?;
        portal.forget_cookies()?;
    }
    Ok(())
}

pub fn answered_elsewhere(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["link"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "vault", application)?;
    portal.quorate(&["application", "change", "vault", "--manager-approves", "true"])?;
    for name in ["wren", "wulf"] {
        portal.newcomer(name)?;
        portal.reach_at(name, &format!("{name}@example.org"))?;
    }
    portal.quorate(&["user", "change", "wren", "--manager", "wulf"])?;
    portal.open(&wiki.url)?;
    enter(portal, "wren", PASSWORD)?;
    portal.open(&portal.inbox.next("wren@example.org")?.link()?)?;
    portal.click("Yes, sign in")?;
    portal.see("Waiting for approval")?;
    let manager = portal.other_browser()?;
    manager.open(&portal.inbox.next("wulf@example.org")?.link()?)?;
    portal.kill_a_node()?;
    manager.click("Approve")?;
    arrives(portal, "wren")
}
