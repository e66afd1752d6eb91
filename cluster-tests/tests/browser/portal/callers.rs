//! The helpdesk's sentence in common calls. The console is at the first node, and logins go to the others.

use anyhow::{Result, ensure};
use cluster_tests::{limits, users::PASSWORD, wait};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::json;

use super::{Portal, play, play_on_three_nodes};
use crate::helpdesk::job;

#[test]
fn stuck_at_a_challenge_then_without_a_token_then_disabled() {
    play_on_three_nodes(challenge);
}

#[test]
fn during_a_directory_outage() {
    play_on_three_nodes(directory_outage);
}

#[test]
fn no_gateway_sends_the_code() {
    play_on_three_nodes(gateway_down);
}

#[test]
fn a_login_to_a_portal_is_explained() {
    play(explained);
}

pub fn as_helpdesk(portal: &Portal) -> Result<()> {
    portal.as_phone_at(&portal.origin_of(0))?;
    portal.sign_in("helpdesk").map(drop)
}

/// Searches for the user, in one step, and checks the main sentence.
pub fn says(portal: &Portal, user: &str, expected: &str) -> Result<()> {
    portal.cluster.converged()?;
    job(portal, user, 1, || {
        let sentence = portal.texts(".told p:first-child")?.concat();
        ensure!(sentence.contains(expected), "{sentence:?} does not say {expected:?}");
        Ok(())
    })
}

fn challenge(portal: &mut Portal) -> Result<()> {
    let name = "stella.stuck";
    let mut user = portal.person(name)?;
    as_helpdesk(portal)?;
    says(portal, name, "No login has arrived")?;
    ensure!(portal.radius(name, &format!("{PASSWORD}{}", user.code()))?);
    says(portal, name, "accepted")?;
    let challenge = portal.cluster.gateway_login(1, name, PASSWORD, None)?;
    says(portal, name, "was asked for a code and has not entered it")?;
    portal.inspect("caller-stuck")?;
    ensure!(
        portal
            .cluster
            .gateway_login(2, name, &user.code(), challenge.state())?
            .is_accept()
    );
    says(portal, name, "accepted")?;
    portal.cli("invitation link stella.stuck --lost-phone")?;
    says(portal, name, "has not enrolled yet")?;
    portal.cli("user disable stella.stuck")?;
    says(portal, name, "The account is disabled")
}

fn directory_outage(portal: &mut Portal) -> Result<()> {
    let ((authority, mut slapd), api, name) = (Slapd::with_authority()?, portal.api()?, "odile@outage.test");
    slapd.add(&quorate_directories::person("odile", "").replace("+49 170 5", "+491715550188"))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "account": SERVICE,
        "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem,
    });
    api.add_directory("outage", "outage.test", &settings)?;
    api.post("/api/v1/directories/outage/sync", &json!({}))?;
    api.add_totp(name, &[7; 20])?;
    as_helpdesk(portal)?;
    let wrong = cluster_tests::Person::with_seed(name, [7; 20]).wrong_code(0);
    ensure!(!portal.radius(name, &format!("{}{wrong}", quorate_directories::PASSWORD))?);
    says(portal, name, "The code was wrong")?;
    ensure!(portal.texts(".desk-contacts li")? == ["+491715550188", "odile@example.org"]);
    slapd.kill();
    wait::until_ok("the outage", limits::PAGE, || says(portal, name, "directory is down"))?;
    portal.inspect("caller-outage")?;
    slapd.start_again()?;
    wait::until_ok("the recovery", limits::READY, || {
        says(portal, name, "The code was wrong")
    })
}

fn gateway_down(portal: &mut Portal) -> Result<()> {
    let (api, name) = (portal.api()?, "gustav.gateway");
    portal.newcomer(name)?;
    portal.reach_at(name, "+491715550189")?;
    as_helpdesk(portal)?;
    portal.cluster.gateway_login(1, name, PASSWORD, None)?;
    says(portal, name, "A message was sent")?;
    portal.see("+491715550189")?;

    // The only gateway for this user's country rejects every message.
    let (server, name) = (quorate_gateways::http_server(&[], None), "greet.gateway");
    let url = format!("http://127.0.0.1:{}/status/500", server.port("port"));
    let kind = json!({"http": {"url": url, "body": {"json": r#"{"to": "{to}", "text": "{text}"}"#}}});
    api.add_sms_gateway("broken", &json!({"country_codes": ["31"], "kind": kind}))?;
    portal.newcomer(name)?;
    portal.reach_at(name, "+31612345678")?;
    portal.cluster.gateway_login(2, name, PASSWORD, None)?;
    let told = wait::until_ok("the failure", limits::PAGE, || {
        says(portal, name, "No message gateway can send")
    });
    api.ask("DELETE", "/api/v1/gateways/broken", None)?;
    told
}

/// The portal's application lists only the password.
fn explained(portal: &mut Portal) -> Result<()> {
    portal.person("erik.explain")?;
    as_helpdesk(portal)?;
    portal.open("/people/erik.explain/explain")?;
    portal.choose("Client", "register")?;
    portal.click("Explain")?;
    portal.see("This login would be accepted")?;
    let factors = portal.texts("main tbody tr")?;
    ensure!(
        factors
            .iter()
            .any(|row| row.contains("Temporary code") && row.contains("has this factor")),
        "{factors:?}"
    );
    portal.inspect("explain-portal")
}
