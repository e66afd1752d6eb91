//! Resetting a forgotten password. Each scenario has a portal and a profile of its own, with the same name.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, limits, users, wait};
use quorate_directories::{PASSWORD_ADMINISTRATOR, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::json;

use super::{Portal, play, play_on_three_nodes};
use crate::harness::ENTER;

#[test]
fn with_a_captcha_while_a_node_dies() {
    play_on_three_nodes(with_captcha);
}

#[test]
fn slips_lead_somewhere() {
    play(slips);
}

#[test]
fn strangers_learn_nothing_and_are_limited() {
    play(strangers);
}

#[test]
fn a_pin_goes_to_a_national_number_in_a_directory() {
    play(national_number);
}

#[test]
fn the_form_serves_a_directory_and_the_helpdesk_sees_failures() {
    play(from_the_form);
}

#[test]
fn with_nothing_but_a_passkey() {
    play(by_passkey);
}

#[test]
fn with_nothing_but_a_phone_that_approves() {
    play_on_three_nodes(by_phone);
}

pub const NEW: &str = "Seven otters, 2 canoes";
pub const DONE: &str = "Password changed";

pub fn offer(portal: &Portal, name: &str, options: &[&str]) -> Result<()> {
    let url = portal.url_for(name);
    portal.quorate(&["portal", "create", name, "--url", &url])?;
    portal.quorate(&[&["reset-profile", "create", name, "--portal", name][..], options].concat())?;
    portal.as_phone_at(&url)
}

pub fn answer(portal: &Portal, label: &str, text: &str) -> Result<()> {
    portal.fill(label, text)?;
    portal.press(ENTER)
}

pub fn ask(portal: &Portal, name: &str) -> Result<()> {
    portal.open("/reset")?;
    answer(portal, "User name or email address", name)
}

/// Enters the PIN that arrives there. The page sends it.
pub fn pin_from(portal: &Portal, address: &str) -> Result<()> {
    portal.see("Enter your PIN")?;
    portal.fill("PIN", &portal.inbox.next(address)?.code()?)?;
    portal.see("Choose a new password")
}

/// Waits for a record of this kind that mentions a name.
pub fn audited(portal: &Portal, kind: &str, name: &str) -> Result<()> {
    wait::until_ok(kind, limits::PAGE, || {
        let records = portal.api()?.get(&format!("/api/v1/audit?kind={kind}"))?;
        ensure!(records.to_string().contains(name), "nothing about {name}: {records}");
        Ok(())
    })
}

fn with_captcha(portal: &mut Portal) -> Result<()> {
    let mut rosa = portal.person("rosalind")?;
    portal.enter(&mut rosa)?;
    portal.reach_at("rosalind", "r.franklin@example.org")?;
    portal.quorate(&["captcha", "create", "reset-work"])?;
    offer(portal, "reset-job", &["--captcha", "reset-work"])?;
    let my_page = format!("{}/", portal.url);
    ensure!(portal.get(&my_page)?.status == 200, "she is not signed in");
    let unsolved = portal.post("/reset", &[("user", "rosalind")])?;
    ensure!(
        unsolved.header("location").is_none(),
        "a reset began without the CAPTCHA"
    );
    audited(portal, "reset_captcha_failed", "rosalind")?;

    portal.open("/sign-in")?;
    portal.look("reset-link")?;
    portal.click("Forgot your password?")?;
    portal.look("reset-name")?;
    answer(portal, "User name or email address", "R.Franklin@example.org")?;
    portal.see("valid for 3 minutes")?;
    portal.look("reset-pin")?;
    pin_from(portal, "r.franklin@example.org")?;
    answer(portal, "New password", NEW)?;
    portal.look("reset-factor")?;
    portal.lacks("Send a code")?;
    portal.kill_a_node()?;
    portal.fill("Code", &rosa.code())?;
    portal.see(DONE)?;
    portal.look("reset-done")?;

    ensure!(portal.get(&my_page)?.status == 303, "her session goes on");
    ensure!(portal.get("/")?.status == 303, "the reset has given a session");
    portal.click("Sign in")?;
    crate::sign_in::enter(portal, "rosalind", users::PASSWORD)?;
    portal.lacks("Enter your code")?;
    crate::sign_in::enter(portal, "rosalind", NEW)?;
    portal.see("Enter your code")?;
    audited(portal, "reset_done", "rosalind")
}

fn slips(portal: &mut Portal) -> Result<()> {
    let (mut rui, number) = (portal.person("ruiz")?, "+491715550152");
    portal.reach_at("ruiz", number)?;
    let message = "Bank PIN <%TOKEN%>";
    let options = ["--channel", "sms", "--gateway", "sms", "--message", message];
    offer(portal, "reset-sms", &options)?;
    ask(portal, "ruiz")?;
    let former = portal.inbox.next(number)?;
    ensure!(former.text.starts_with("Bank PIN "), "{former:?}");
    portal.forget_cookies()?;
    portal.reload()?;
    portal.see("the browser in which you started the reset")?;
    ask(portal, "ruiz")?;
    portal.fill("PIN", &former.code()?)?;
    portal.see("Attempts left: 2")?;
    portal.click("I did not get a code")?;
    portal.look("reset-wrong-pin")?;
    pin_from(portal, number)?;

    portal.fill("New password", "Ruiz7")?;
    let met = portal.texts(".password-rules .met")?;
    ensure!(
        met.iter()
            .map(|it| it.trim())
            .eq(["An upper-case letter", "A lower-case letter", "A digit"]),
        "{met:?}"
    );
    portal.look("reset-rules")?;
    answer(portal, "New password", "P@ssw0rd1!")?;
    portal.see("The password is too common")?;
    // That this is his password is told only to someone who has his factor.
    answer(portal, "New password", users::PASSWORD)?;
    portal.fill("Code", &rui.wrong_code(1))?;
    portal.see("Attempts left: 2")?;
    portal.open("/reset/next")?;
    portal.look("reset-resumed")?;
    portal.click("Continue")?;
    portal.fill("Code", &rui.code())?;
    portal.see("Do not reuse any of your last 5 passwords")?;
    answer(portal, "New password", NEW)?;
    portal.see(DONE)
}

fn national_number(portal: &mut Portal) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add(&quorate_directories::person("nadia", "").replace("+49 170 5", "(0171) 555 0177"))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "account": SERVICE,
        "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem, "reset_passwords": true,
        "default_country": "49",
    });
    portal.api()?.add_directory("national", "national.test", &settings)?;
    offer(
        portal,
        "reset-national",
        &["--channel", "sms", "--directory", "national"],
    )?;
    ask(portal, "nadia@national.test")?;
    portal.inbox.next("+491715550177")?.code().map(drop)
}

fn strangers(portal: &mut Portal) -> Result<()> {
    portal.newcomer("rhea")?;
    portal.reach_at("rhea", "rhea@example.org")?;
    offer(
        portal,
        "reset-limits",
        &["--per-address", "1", "--subject", "From the bank"],
    )?;
    portal.scripts_off()?;
    let mut pages = Vec::new();
    for (name, address) in [("no-such-rhea", "198.19.52.1"), ("rhea", "198.19.52.2")] {
        portal.come_from(address)?;
        ask(portal, name)?;
        pages.push([
            portal.get("/reset/next")?.body,
            portal.post("/reset/next", &[("pin", "1")])?.body,
        ]);
    }
    ensure!(
        pages[0] == pages[1] && pages[0][1].contains("Attempts left: 2"),
        "{pages:#?}"
    );
    audited(portal, "reset_unknown_name", "no-such-rhea")?;

    // Her only factor is the mailbox that the PIN goes to.
    let mail = portal.inbox.next("rhea@example.org")?;
    ensure!(mail.headers.contains("Subject: From the bank"), "{mail:?}");
    answer(portal, "PIN", &mail.code()?)?;
    portal.see("Ask your helpdesk for a temporary code")?;
    let page = portal.post("/reset/next", &[("password", NEW)])?;
    page.body.must_have(["temporary code"])?;

    // Counts begin anew at midnight, which can come once.
    ask(portal, "anybody")?;
    ask(portal, "anybody")?;
    if portal.path()? == "/reset/next" {
        ask(portal, "anybody")?;
    }
    portal.see("too many attempts from your network")?;
    audited(portal, "reset_limited", "198.19.52.2")
}

fn by_passkey(portal: &mut Portal) -> Result<()> {
    portal.newcomer("remy")?;
    offer(portal, "reset-key", &[])?;
    portal.quorate(&["reset-profile", "create", "Partners", "--portal", "reset-key"])?;
    portal.authenticator()?;
    portal.open("/sign-in")?;
    crate::sign_in::enter(portal, "remy", users::PASSWORD)?;
    portal.click("Add a passkey")?;
    portal.see("The passkey was saved")?;
    portal.reach_at("remy", "remy@example.org")?;

    portal.open("/reset")?;
    portal.look("reset-profiles")?;
    portal.click("Partners")?;
    answer(portal, "User name or email address", "remy")?;
    pin_from(portal, "remy@example.org")?;
    answer(portal, "New password", NEW)?;
    portal.look("reset-passkey")?;
    portal.click("Use a passkey or security key")?;
    portal.see(DONE)?;

    portal.quorate(&["reset-profile", "disable", "Partners"])?;
    portal.open("/reset/next")?;
    portal.see("no longer valid")?;
    portal.look("reset-ended")
}

fn by_phone(portal: &mut Portal) -> Result<()> {
    portal.newcomer("runa")?;
    portal.reach_at("runa", "runa@example.org")?;
    let phone = portal.phone_of("runa")?;
    offer(portal, "reset-phone", &[])?;
    ask(portal, "runa")?;
    pin_from(portal, "runa@example.org")?;
    answer(portal, "New password", NEW)?;
    portal.see("Approve on your phone")?;
    portal.look("reset-phone")?;
    phone.see("password-reset")?;
    phone.approve(Some(&portal.texts(".phone-number")?.concat()))?;
    portal.see(DONE)?;
    phone.finish()
}

fn from_the_form(portal: &mut Portal) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add(&quorate_directories::person("odile", ""))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "account": PASSWORD_ADMINISTRATOR,
        "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem,
    });
    let api = portal.api()?;
    api.add_directory("wards", "wards.test", &settings)?;
    portal.cli("directory sync wards")?;
    let user = api.get("/api/v1/users/odile@wards.test")?;
    portal.open_at(0, "/sign-in")?;
    let console = portal.second("super_admin")?;
    let helpdesk_reads = |sentence: &str| {
        wait::until_ok(sentence, limits::PAGE, || {
            console.open(&format!("/people/{}", user["id"].as_str().unwrap_or_default()))?;
            console.text()?.must_have([sentence]).map(drop)
        })
    };

    offer(portal, "reset-locals", &[])?;
    ask(portal, "odile")?;
    portal.see("Enter your PIN")?;
    helpdesk_reads("the reset profile reset-locals does not include this user")?;
    console.inspect("helpdesk-reset")?;
    console.open("/reset-profiles/reset-locals")?;
    console.see("Users of wards get no PIN")?;
    console.inspect("reset-profile-gap")?;
    portal.cli("reset-profile disable reset-locals")?;

    console.open("/reset-profiles/new")?;
    console.fill("Name", "reset-form")?;
    console.inspect("reset-profile-new")?;
    console.click("Add")?;
    console.see("Saved.")?;
    portal.cluster.converged()?;
    let profile = api.get("/api/v1/reset-profiles/reset-form")?;
    ensure!(profile["require_factor"] == true, "{profile}");
    // The servers of other scenarios' directories are gone, and their portals must not offer this profile.
    ensure!(profile["directories"].to_string().contains("wards"), "{profile}");
    portal.cli("reset-profile change reset-form --directory wards --portal reset-locals")?;

    portal.forget_cookies()?;
    ask(portal, "odile")?;
    let pin = portal.inbox.next("odile@example.org")?.code()?;
    helpdesk_reads("A PIN was sent for a password reset")?;
    portal.fill("PIN", if pin == "000000" { "111111" } else { "000000" })?;
    portal.see("Attempts left: 2")?;
    helpdesk_reads("Wrong PINs or codes entered in the password reset: 1.")?;
    portal.fill("PIN", &pin)?;
    helpdesk_reads("no other factor to confirm the password reset")?;
    portal.cli("directory disable wards")?;
    console.finish()
}
