//! A wrong code leaves the user on its page, whichever factors come before and after it.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Person, users::PASSWORD};
use serde_json::{Value, json};

use super::arrives;
use super::wiki::{Proxy, Wiki};
use crate::portal::Portal;
use crate::portal::history::{WRONG, challenge, revisit, wrong_codes};
use crate::sign_in::{answer, enter};

fn open(portal: &Portal, name: &str, factors: Value) -> Result<Wiki> {
    let wiki = Wiki::behind(Proxy::Nginx, portal, name, json!({"factors": factors}))?;
    portal.open(&wiki.url)?;
    Ok(wiki)
}

/// Signs in at the third try. Afterwards, none of the three challenges can use the approval again.
fn mistype_twice(portal: &Portal, user: &mut Person) -> Result<()> {
    portal.see("Enter your code")?;
    let (page, mut challenges) = (portal.path()?, vec![challenge(portal)?]);
    for _ in 0..2 {
        answer(portal, "Code", &user.wrong_code(0))?;
        revisit(portal, WRONG)?;
        challenges.push(challenge(portal)?);
    }
    answer(portal, "Code", &user.code())?;
    arrives(portal, &user.name)?;
    ensure!(wrong_codes(portal, &user.name)? == 2);
    portal.forget_cookies()?;
    let (url, unused) = (format!("{}{page}", portal.url), user.code());
    for spent in challenges {
        let page = portal.post(&url, &[("user", &user.name), ("challenge", &spent), ("typed", &unused)])?;
        page.body.must_have(["This sign-in has expired"])?;
    }
    Ok(())
}

pub fn after_push(portal: &mut Portal) -> Result<()> {
    let mut user = portal.person("pia.roth")?;
    let phone = portal.phone_of(&user.name)?;
    let _wiki = open(portal, "retry-push", json!([["password"], ["push"], ["totp"]]))?;
    enter(portal, &user.name, PASSWORD)?;
    phone.approve(Some(&portal.texts(".phone-number")?.concat()))?;
    mistype_twice(portal, &mut user)
}

pub fn after_scan(portal: &mut Portal) -> Result<()> {
    let mut user = portal.person("quinn.roth")?;
    let phone = portal.phone_of(&user.name)?;
    portal.scripts_off()?;
    let _wiki = open(portal, "retry-qr", json!([["qr"], ["totp"]]))?;
    portal.click("Use a QR code")?;
    let link = portal.href("Open on this device")?;
    revisit(portal, "Scan with your phone")?;
    ensure!(portal.href("Open on this device")? == link);
    phone.paste(&link)?;
    phone.approve(None)?;
    portal.cluster.converged()?;
    portal.click("Continue")?;
    portal.click("Yes, sign in")?;
    mistype_twice(portal, &mut user)
}

pub fn after_link(portal: &mut Portal) -> Result<()> {
    let (mut user, address) = (portal.person("lina.roth")?, "lina.roth@example.org");
    portal.reach_at(&user.name, address)?;
    let _wiki = open(portal, "retry-link", json!([["password"], ["link"], ["totp"]]))?;
    enter(portal, &user.name, PASSWORD)?;
    portal.open(&portal.inbox.next(address)?.link()?)?;
    portal.click("Yes, sign in")?;
    mistype_twice(portal, &mut user)
}

pub fn before_password(portal: &mut Portal) -> Result<()> {
    let mut user = portal.person("bela.roth")?;
    let wiki = open(portal, "retry-early", json!([["totp"], ["password"]]))?;
    let submit = |code: &str, password| {
        portal.fill("Code", code)?;
        portal.fill("Password", password)?;
        portal.click("Sign in")
    };
    portal.fill("User name", &user.name)?;
    submit(&user.wrong_code(0), PASSWORD)?;
    revisit(portal, "Check your name, code and password")?;
    portal.look("login-code-first")?;
    let (after_wrong_code, code) = (portal.text()?, user.code());
    submit(&code, "mistyped")?;
    ensure!(portal.text()? == after_wrong_code, "the page tells which was wrong");
    submit(&code, PASSWORD)?;
    arrives(portal, &user.name)?;
    ensure!(wrong_codes(portal, &user.name)? == 1);

    // The same form works if a rule chooses an application with the password first.
    let (api, name) = (portal.cluster.api()?, "retry-usual");
    api.post(
        "/api/v1/applications",
        &json!({"name": name, "factors": [["password"], ["totp"]]}),
    )?;
    api.post(
        "/api/v1/rules",
        &json!({"name": name, "application": name, "when": {"user": user.name}}),
    )?;
    portal.cluster.converged()?;
    portal.forget_cookies()?;
    portal.open(&wiki.url)?;
    portal.fill("User name", &user.name)?;
    submit(&user.code(), PASSWORD)?;
    arrives(portal, &user.name)
}
