//! Logins with a QR code, which a second browser reads from a picture of the first.

use anyhow::{Context, Result, ensure};
use cluster_tests::application::{Application, answer};
use serde_json::json;

use super::{Portal, play_on_three_nodes};
use crate::harness::Phone;

#[test]
fn signs_in_without_a_name_and_over_the_api() {
    play_on_three_nodes(without_a_name);
}

#[test]
fn after_the_password_only_the_users_own_phone_counts() {
    play_on_three_nodes(after_the_password);
}

/// Opens the sign-in of a new portal with these factors.
fn open(portal: &Portal, name: &str, factors: &[&str]) -> Result<()> {
    let url = portal.url_for(name);
    portal.quorate(&[&["application", "create", name], factors].concat())?;
    portal.quorate(&["portal", "create", name, "--url", &url, "--application", name])?;
    portal.open(&format!("{url}/sign-in"))
}

/// One phone with two accounts stands for two people's phones.
fn phone_of_both(portal: &Portal, first: &str, second: &str) -> Result<Phone> {
    portal.person(first)?;
    portal.newcomer(second)?;
    let phone = portal.phone_of(first)?;
    phone.paste(&portal.phone_link(second)?)?;
    phone.see(&format!("{second} Ready"))?;
    phone.tolerate("status of 409");
    Ok(phone)
}

fn without_a_name(portal: &mut Portal) -> Result<()> {
    let phone = phone_of_both(portal, "kira", "passer")?;
    open(portal, "terminal", &["--factor", "qr"])?;
    portal.look("qr-first")?;
    portal.click("Use a QR code")?;
    portal.look("qr-code")?;

    // Somebody else is faster.
    phone.scan(portal)?;
    phone.see("Choose an account")?;
    phone.look("qr-accounts")?;
    let link = portal.href("Open on this device")?;
    phone.click("passer")?;
    phone.see("Never approve a QR code sent to you")?;
    phone.look("qr-question")?;
    phone.approve(None)?;
    portal.see("Is this you?")?;
    portal.see("passer")?;
    portal.look("qr-scanned")?;
    phone.paste(&link)?;
    phone.click("kira")?;
    phone.see("another phone has scanned it")?;
    portal.click("No, start again")?;

    portal.steps();
    portal.click("Use a QR code")?;
    portal.picture("qr-login")?;
    phone.scan(portal)?;
    phone.click("kira")?;
    phone.see("Are you signing in?")?;
    portal.kill_a_node()?;
    phone.approve(None)?;
    portal.click("Yes, sign in")?;
    portal.see("kira Sign out")?;
    ensure!(portal.steps() == 2);

    portal.revive()?;
    over_the_api(portal, &phone)?;
    phone.finish()
}

/// One approval, presented at three nodes at once, is one accept.
fn over_the_api(portal: &Portal, phone: &Phone) -> Result<()> {
    let (till, nodes) = (Application::create(&portal.cluster, "qr-till")?, &portal.cluster.nodes);
    portal.cli("client change qr-till --application terminal --allow-lockout")?;
    let shown = till.judge(&nodes[0], &json!({"user": "", "typed": "qr", "address": "192.0.2.7"}))?;
    let mut login = json!({"user": "", "typed": "qr", "state": shown["state"]});
    ensure!(till.judge(&nodes[1], &login)?["qr"].is_string());
    phone.paste(shown["qr"].as_str().context("no QR code")?)?;
    phone.click("kira")?;
    phone.see("192.0.2.7 Different network from this device")?;
    phone.approve(None)?;
    login["user"] = till.judge(&nodes[2], &login)?["scanned_by"].take();
    let mut results = Vec::new();
    for racing in Vec::from_iter(nodes.iter().map(|node| till.begin(node, &login))) {
        results.push(answer(racing?)?.body["result"].take());
    }
    ensure!(
        results.iter().filter(|it| **it == "accepted").count() == 1,
        "{results:?}"
    );
    // Otherwise the users of later scenarios would be asked to add a phone for it.
    portal.cli("client disable qr-till --allow-lockout").map(drop)
}

fn after_the_password(portal: &mut Portal) -> Result<()> {
    let phone = phone_of_both(portal, "sina", "neighbour")?;
    open(portal, "scanned", &["--factor", "password", "--factor", "qr+totp"])?;
    portal.lacks("Use a QR code")?;
    crate::sign_in::enter(portal, "sina", cluster_tests::users::PASSWORD)?;
    portal.click("Use a QR code")?;
    // As the phone's own camera would, with a link to the portal that the app is from.
    let link = portal.href("Open on this device")?.replace("//scanned.", "//register.");
    phone.open(&link)?;
    phone.click("neighbour")?;
    phone.see("This QR code is for someone else")?;
    phone.open(&link)?;
    phone.click("sina")?;
    phone.see("Never approve a QR code sent to you")?;
    phone.approve(None)?;
    portal.see("sina Sign out")?;

    phone.tolerate("status of 404");
    phone.paste(&link)?;
    phone.click("sina")?;
    phone.see("no longer valid")?;
    phone.finish()
}
