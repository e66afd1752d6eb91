//! Clients that have checked the password, and name the user in a signed request.
//!
//! Neighbouring rejections differ in their explanations, so that each needs an audit record of its own.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, Response};
use cluster_tests::{Expect, cluster::audit, otp, process};
use quorate_signing::KeyType;
use serde_json::{Value, json};

use super::duo_plugin::{DuoPlugin, Library};
use super::peer::{Key, unsigned};
use super::relying_party::{CALLBACK, RelyingParty};
use super::service_provider::{ServiceProvider, post};
use super::site::{ISSUER, PASSWORD_ONLY, Site};

/// No case that reads the audit log can follow, because the last one here uses up the records of rejections.
pub fn second_factor_only(site: &Site<'_>) -> Result<()> {
    cases!(
        site,
        [
            saml_with_a_subject,
            each_library_of_duo,
            bad_duo_requests,
            a_request_and_its_code_work_once,
            another_users_factor,
            a_trusted_browser_proves_no_password,
            preauth_never_waives_the_login,
            strangers_cannot_fail_the_health_check
        ]
    )
}

fn saml_with_a_subject(site: &Site<'_>) -> Result<()> {
    let (key, user, browser) = (Key::generate(KeyType::Rsa)?, site.user("ivan")?, &mut site.browser());
    let certificate = site.file("hub.pem", &key.certificate_pem())?;
    let options = format!("--second-factor-only true --certificates {certificate}");
    let hub = ServiceProvider::create(site, "hub", &options)?;
    let destination = format!("Destination='{ISSUER}/saml/sso'");
    let subject = "<a:Subject><a:NameID>Ivan</a:NameID></a:Subject>";
    let old = hub.request(&destination, subject);
    let mut date = Command::new("date");
    date.args(["-u", "+%FT%TZ"]);
    let request = old.replace("2026-01-01T00:00:00Z", process::succeed(date)?.trim());
    let signed = key.sign_xml(&request)?;
    let with = |from: &str, to: &str| key.sign_xml(&request.replace(from, to));
    for (bad, reason, words) in [
        (request.clone(), "signature", "not signed"),
        (
            signed.replace(">Ivan<", ">judy<"),
            "signature",
            "changed after it was signed",
        ),
        (key.sign_xml(&old)?, "request_expired", "IssueInstant"),
        (with(subject, "")?, "malformed", "Subject is missing"),
        (with(&destination, "")?, "malformed", "Destination is missing"),
        (with("Ivan", "stranger")?, "unknown_user", "stranger"),
    ] {
        is_rejected(site, &post(browser, &bad)?, reason, words).context(words)?;
    }

    let page = post(browser, &signed)?;
    let response = hub.receive(&browser.enter(&page, "ivan", &user.code())?)?;
    ensure!(response.text("NameID") == "Ivan");
    ensure!(response.text("AuthnContextClassRef") == "https://refeds.org/profile/mfa");
    is_rejected(site, &post(browser, &signed)?, "request_reused", "")?;
    ensure!(post(browser, &with("'_1'", "'_2'")?)?.is_question());

    // A request for MFA takes back the waiver of a trusted network.
    site.node
        .cli("application create hub --factor password --factor code --on-request code")?;
    site.node
        .cli("client set hub --application hub --trusted-network 127.0.0.0/8=code")?;
    let class = "<a:AuthnContextClassRef>https://refeds.org/profile/mfa</a:AuthnContextClassRef>";
    let context = format!("{subject}<RequestedAuthnContext>{class}</RequestedAuthnContext>");
    let asks_for_mfa = key.sign_xml(&request.replace("'_1'", "'_3'").replace(subject, &context))?;
    let page = post(browser, &asks_for_mfa)?;
    let response = hub.receive(&browser.enter(&page, "ivan", &user.code())?)?;
    ensure!(response.text("AuthnContextClassRef") == "https://refeds.org/profile/mfa");
    Ok(())
}

fn each_library_of_duo(site: &Site<'_>) -> Result<()> {
    use Library::*;
    let (mut plugin, user) = (DuoPlugin::create(site, "libraries")?, site.user("lena")?);
    plugin.renew(site, "libraries")?;
    for library in [Java, CSharp, Go, Node, Php, Vaultwarden] {
        let enter = |browser: &mut Browser, page: &Response| browser.enter(page, "lena", &user.code());
        let done = plugin.log_in_like(library, &mut site.browser(), "lena", enter);
        done.with_context(|| format!("{library:?}"))?;
    }
    Ok(())
}

fn bad_duo_requests(site: &Site<'_>) -> Result<()> {
    let (plugin, browser) = (DuoPlugin::create(site, "cas")?, &mut site.browser());
    site.user("judy")?;
    site.node.cli("user change judy --attribute email=j@cas.test")?;
    let claims = plugin.request("judy");
    let with = |claim: &str, value: Value| {
        let mut changed = claims.clone();
        changed[claim] = value;
        plugin.sign(&changed)
    };
    let (good, other) = (plugin.sign(&claims), with("duo_uname", json!("stranger")));
    let (content, _) = good.rsplit_once('.').context("no signature")?;
    let (_, signature) = other.rsplit_once('.').context("no signature")?;
    for (bad, reason, words) in [
        (
            plugin.without_secret(site).sign(&claims),
            "signature",
            "no registered key",
        ),
        (unsigned(&claims), "signature", "unsigned"),
        (format!("{content}.{signature}"), "signature", "no registered key"),
        (with("exp", json!(otp::now_s() - 600)), "request_expired", "clock"),
        (
            with("redirect_uri", json!("https://other.test/")),
            "unregistered_url",
            "other.test",
        ),
        (other.clone(), "unknown_user", "stranger"),
        (with("duo_uname", json!("j@cas.test")), "unknown_user", "j@cas.test"),
    ] {
        is_rejected(site, &plugin.authorize(browser, &bad)?, reason, words).context(words)?;
    }
    ensure!(plugin.authorize(browser, &good)?.is_question());
    Ok(())
}

fn a_request_and_its_code_work_once(site: &Site<'_>) -> Result<()> {
    let (plugin, user) = (DuoPlugin::create(site, "campus")?, site.user("kim")?);
    let (request, browser) = (plugin.sign(&plugin.request("kim")), &mut site.browser());
    let page = plugin.authorize(browser, &request)?;
    is_rejected(
        site,
        &plugin.authorize(&mut site.browser(), &request)?,
        "request_reused",
        "",
    )?;

    let done = browser.enter(&page, "kim", &user.code())?;
    plugin
        .without_secret(site)
        .redeem(&done)?
        .fails(401, "invalid_client")?;
    site.explained("client_authentication", "no registered key")?;
    DuoPlugin::create(site, "clinic")?
        .redeem(&done)?
        .fails(400, "invalid_grant")?;
    plugin
        .claims(&done)?
        .must_have(json!({"preferred_username": "kim", "amr": ["otp"]}))?;
    plugin.redeem(&done)?.fails(400, "invalid_grant")?;
    site.explained("reused", "")?;

    is_rejected(site, &browser.enter(&page, "kim", &user.code())?, "request_reused", "")?;
    ensure!(plugin.ask(browser, "kim")?.is_question());
    Ok(())
}

fn another_users_factor(site: &Site<'_>) -> Result<()> {
    let (plugin, browser) = (DuoPlugin::create(site, "library")?, &mut site.browser());
    let (named, other) = (site.user("leo")?, site.user("mia")?);
    let (_, own) = plugin.ask(browser, "mia")?.form("challenge")?;
    let code = other.code();
    for fields in [
        &[("user", "mia"), ("typed", &code)][..],
        &[("user", "mia"), ("typed", &code), ("challenge", &own["challenge"])],
    ] {
        let page = plugin.ask(browser, "leo")?;
        let next = browser.submit(&page, "challenge", fields)?;
        ensure!(next.status < 500, "{next}");
        ensure!(next.location().is_none() && !next.body.contains(CALLBACK), "{next}");
    }
    let records = audit(&site.node.api(), "leo")?;
    ensure!(records.iter().any(|it| it["reason"] == "wrong_code"), "{records:?}");
    let page = plugin.ask(browser, "leo")?;
    let done = browser.enter(&page, "leo", &named.code())?;
    plugin.claims(&done)?.must_have(json!({"preferred_username": "leo"}))
}

fn a_trusted_browser_proves_no_password(site: &Site<'_>) -> Result<()> {
    site.node.cli("role change user --may-trust true --trust-days 14")?;
    let (plugin, browser) = (DuoPlugin::create(site, "ward")?, &mut site.browser());
    let (user, other) = (site.user("nora")?, site.user("omar")?);
    let page = plugin.ask(browser, "nora")?;
    browser.submit(
        &page,
        "typed",
        &[("user", "nora"), ("typed", &user.code()), ("trust", "1")],
    )?;
    let claims = plugin.claims(&plugin.ask(browser, "nora")?)?;
    claims["auth_context"].must_have(json!({"factor": "remembered_device"}))?;
    ensure!(plugin.ask(browser, &other.name)?.is_question());

    let wiki = RelyingParty::create(site, "wiki", PASSWORD_ONLY)?;
    for page in [wiki.authorize(browser, &[])?, browser.get("/sign-in")?] {
        page.body.must_have(["current-password"])?;
    }
    Ok(())
}

fn preauth_never_waives_the_login(site: &Site<'_>) -> Result<()> {
    let answer = site
        .browser()
        .send("POST", "/auth/v2/preauth", &[], "username=unknown")?;
    answer.json(200)?["response"].must_have(json!({"result": "auth"}))
}

fn strangers_cannot_fail_the_health_check(site: &Site<'_>) -> Result<()> {
    let plugin = DuoPlugin::create(site, "lab")?;
    let stranger = plugin.without_secret(site);
    // More than one address may cause of anything, and from the plugin's own address.
    for _ in 0..70 {
        stranger.health_check()?.json(400)?.must_have(json!({"stat": "FAIL"}))?;
    }
    plugin.health_check()?.json(200)?.must_have(json!({"stat": "OK"}))?;
    site.node.cli("client disable lab")?;
    plugin.health_check()?.json(200).map(drop)
}

/// Checks that the client hears nothing, and that the page gives the same explanation as the audit log.
fn is_rejected(site: &Site<'_>, page: &Response, reason: &str, words: &str) -> Result<()> {
    page.stays(400)?;
    let record = site.audited("federation_rejected", json!({"reason": reason}), words)?;
    let explanation = record["details"]["explanation"].as_str().context("no explanation")?;
    page.to_string().must_have([explanation])
}
