//! Clients that request a stronger login than their application usually asks for.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, Client, Pairs, between};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Expect, otp, with_cluster};
use serde_json::{Value, json};

use super::passkey::Passkey;
use super::relying_party::{CALLBACK, RelyingParty};
use super::service_provider::{ServiceProvider, redirect};
use super::site::{Site, User};
use super::{gate, text};

const ON_REQUEST: &str = "--application on-request";
const REFEDS: &str = "https://refeds.org/profile/mfa";
const CLASS: &str = "AuthnContextClassRef";
const MFA: (&str, &str) = ("acr_values", "mfa");
const PASSIVE: (&str, &str) = ("prompt", "none");

#[test]
fn a_client_gets_a_second_factor_on_request() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        site.node
            .cli("application create on-request --factor password --on-request code+passkey")?;
        cases!(
            &site,
            [
                only_the_missing_factor,
                without_single_sign_on,
                alternatives,
                code_before_password,
                passkeys,
                device_flow,
                saml_contexts,
                self_enrolled
            ]
        )
    });
}

fn only_the_missing_factor(site: &Site<'_>) -> Result<()> {
    let (app, user) = (RelyingParty::create(site, "wiki", ON_REQUEST)?, site.user("alice")?);
    let browser = &mut site.browser();
    let weak = app.sign_in(browser, &user, &[])?;
    ensure!(app.callback(browser, &[MFA, PASSIVE])?["error"] == "login_required");

    let page = app.authorize(browser, &[MFA])?;
    let again = browser.enter(&page, &user.name, "000000")?;
    let callback = browser.enter(&again, &user.name, &user.code())?.sent_to(CALLBACK)?;
    let strong = app.redeem(&callback, &[])?.json(200)?;
    let auth_time = app.claims(&weak)?["auth_time"].take();
    states(
        &app,
        &strong,
        &json!({"acr": "mfa", "amr": ["mfa", "otp", "pwd"], "auth_time": auth_time}),
    )?;
    states(&app, &weak, &json!({"acr": "sfa", "amr": ["pwd"]}))?;
    let later = app.tokens(browser, &[("acr_values", REFEDS), PASSIVE])?;
    states(&app, &later, &json!({"acr": REFEDS}))
}

fn without_single_sign_on(site: &Site<'_>) -> Result<()> {
    let app = RelyingParty::create(site, "vault", &format!("{ON_REQUEST} --single-sign-on=false"))?;
    let (user, browser) = (site.user("fiona")?, &mut site.browser());
    let auth_time = app.claims(&app.sign_in(browser, &user, &[])?)?["auth_time"].take();
    ensure!(app.callback(browser, &[MFA, PASSIVE])?["error"] == "login_required");
    let forced = app.authorize(browser, &[MFA, ("prompt", "login")])?;
    forced.body.must_have(["current-password"])?;
    let tokens = enter_code(&app, browser, &user, &[MFA])?;
    states(&app, &tokens, &json!({"acr": "mfa", "auth_time": auth_time}))
}

/// The user has a code, but no passkey.
fn alternatives(site: &Site<'_>) -> Result<()> {
    let (app, user) = (RelyingParty::create(site, "shop", ON_REQUEST)?, site.user("bob")?);
    let essential = r#"{"id_token":{"acr":{"essential":true,"values":["phr","mfa"]}}}"#;
    for (parameter, acr) in [
        (("claims", essential), "mfa"),
        (("acr_values", "unknown mfa sfa"), "mfa"),
        (("acr_values", "phr sfa mfa"), "sfa"),
    ] {
        let tokens = app.sign_in(&mut site.browser(), &user, &[parameter])?;
        states(&app, &tokens, &json!({"acr": acr})).context(parameter.1)?;
    }
    let browser = &mut site.browser();
    app.sign_in(browser, &user, &[("acr_values", "sfa mfa")])?;
    let tokens = app.tokens(browser, &[("acr_values", "mfa sfa"), PASSIVE])?;
    states(&app, &tokens, &json!({"acr": "sfa"}))?;

    let page = app.authorize(browser, &[("acr_values", "phr")])?;
    page.body
        .must_have(["you have no sign-in method for that", "callback?code="])?;
    helpdesk_page(site, &user)?.must_have(["The client requested a stronger login"])?;
    let page = app.authorize(browser, &[("claims", &essential.replace(r#","mfa""#, ""))])?;
    page.body
        .must_have(["callback?error=unmet_authentication_requirements"])?;
    site.explained("weak_login", "the user has no token for phr")?;
    let tokens = enter_code(&app, browser, &user, &[("acr_values", "phr mfa")])?;
    states(&app, &tokens, &json!({"acr": "mfa"}))
}

/// The application alone needs only the password, so its tokens would leave an older code out.
fn code_before_password(site: &Site<'_>) -> Result<()> {
    site.node.cli("application create code-only --factor code")?;
    let kiosk = RelyingParty::create(site, "kiosk", "--application code-only")?;
    let (app, user) = (RelyingParty::create(site, "bank", ON_REQUEST)?, site.user("carol")?);
    let browser = &mut site.browser();
    let auth_time = kiosk.claims(&enter_code(&kiosk, browser, &user, &[])?)?["auth_time"].take();
    let tokens = app.sign_in(browser, &user, &[MFA])?;
    states(&app, &tokens, &json!({"acr": "mfa", "auth_time": auth_time}))
}

fn passkeys(site: &Site<'_>) -> Result<()> {
    let (app, user) = (RelyingParty::create(site, "lab", ON_REQUEST)?, site.user("hana")?);
    let mut weak = Passkey::enrol(site, &user, &user.code(), 1)?;
    let temporary = site.node.api().add_token(&user.name, &json!({"kind": "temporary"}))?;
    let mut strong = Passkey::enrol(site, &user, text(&temporary["codes"][0]), 2)?;
    let (browser, phr) = (&mut site.browser(), [("acr_values", "phr")]);
    app.sign_in(browser, &user, &[])?;
    let page = app.authorize(browser, &phr)?;
    let callback = strong.sign_in(browser, &page)?.sent_to(CALLBACK)?;
    let tokens = app.redeem(&callback, &[])?.json(200)?;
    states(&app, &tokens, &json!({"acr": "phr", "amr": ["fido", "mfa", "pwd"]}))?;

    // The first form accepts any passkey alone, before the user is known.
    site.node
        .cli("application create keys --factor password --factor code+passkey --on-request passkey")?;
    let app = RelyingParty::create(site, "safe", "--application keys")?;
    let browser = &mut site.browser();
    let page = app.authorize(browser, &phr)?;
    let page = weak.sign_in(browser, &page)?;
    page.stays(400)?;
    page.body.must_have(["sign in with another method"])?;
    site.explained("weak_factor", "")?;
    let page = app.authorize(browser, &phr)?;
    let callback = strong.sign_in(browser, &page)?.sent_to(CALLBACK)?;
    states(&app, &app.redeem(&callback, &[])?.json(200)?, &json!({"acr": "phr"}))
}

fn device_flow(site: &Site<'_>) -> Result<()> {
    let app = RelyingParty::create(site, "tv", &format!("{ON_REQUEST} --device-flow=true"))?;
    let (user, browser) = (site.user("gwen")?, &mut site.browser());
    app.sign_in(browser, &user, &[])?;
    let device = app
        .call("device", &[("scope", "openid"), ("acr_values", "phr mfa")])?
        .json(200)?;
    let code = text(&device["user_code"]);
    let entry = browser.get(&format!("/device?code={code}"))?;
    let page = browser.submit(&entry, code, &[("code", code)])?;
    let question = browser.enter(&page, &user.name, &user.code())?;
    browser.submit(&question, "Allow", &[])?;
    states(&app, &gate::poll(&app, &device)?.json(200)?, &json!({"acr": "mfa"}))
}

fn saml_contexts(site: &Site<'_>) -> Result<()> {
    let (crm, user) = (ServiceProvider::create(site, "crm", ON_REQUEST)?, site.user("dave")?);
    for demand in [
        requested("exact", REFEDS),
        requested("better", "https://refeds.org/profile/sfa"),
    ] {
        let browser = &mut site.browser();
        let weak = crm.sign_in(browser, &user, "")?.text(CLASS);
        ensure!(crm.response(browser, "", &requested("maximum", REFEDS))?.text(CLASS) == weak);
        ensure!(crm.response(browser, "IsPassive='true'", &demand)?.status() == "NoPassive");
        let page = redirect(browser, &crm.request("", &demand))?;
        let strong = crm.receive(&browser.enter(&page, &user.name, &user.code())?)?;
        ensure!(strong.text(CLASS) == REFEDS, "{demand}");
    }
    Ok(())
}

fn self_enrolled(site: &Site<'_>) -> Result<()> {
    site.node.api().add_user("erin")?;
    site.node
        .cli("application create open --factor password --factor code --enrol password --on-request code")?;
    let app = RelyingParty::create(site, "forum", "--application open")?;
    let crm = ServiceProvider::create(site, "payroll", "--application open")?;
    let browser = &mut site.browser();
    let page = app.authorize(browser, &[])?;
    let page = browser.enter(&page, "erin", PASSWORD)?;
    let seed = between(&page.body, "secret=", "&").and_then(otp::seed_from_base32);
    let seed = seed.context("no key")?;
    browser.enter(&page, "erin", &otp::code(&seed, otp::timestep()))?;
    states(&app, &app.tokens(browser, &[])?, &json!({"acr": "sfa", "amr": ["pwd"]}))?;

    let page = redirect(browser, &crm.request("", &requested("exact", REFEDS)))?;
    page.body.must_have(["you added it after a weaker sign-in"])?;
    ensure!(crm.receive(&page)?.status() == "NoAuthnContext");
    site.explained("weak_login", "enrolled in a session weaker than")?;

    site.node.cli("application change open --accept-self-enrolled true")?;
    states(&app, &app.tokens(browser, &[MFA])?, &json!({"acr": "mfa"}))?;

    site.node.cli("user access erin --mfa required --allow-lockout")?;
    let browser = &mut site.browser();
    let page = RelyingParty::create(site, "canteen", ON_REQUEST)?.authorize(browser, &[])?;
    let page = browser.enter(&page, "erin", PASSWORD)?;
    let page = browser.enter(&page, "erin", &otp::code(&seed, otp::timestep() + 1))?;
    page.body.must_have(["This sign-in method is not enough here"])?;
    exports_keep_the_ceiling(site, "erin")
}

/// Replaces the user's only token with its own export, in each format.
fn exports_keep_the_ceiling(site: &Site<'_>, user: &str) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let path = |name: &str| folder.path().join(name).display().to_string();
    let key = path("key");
    std::fs::write(&key, "0f".repeat(32))?;
    let token = || anyhow::Ok(site.node.cli_json(&format!("token list {user}"))?[0].take());
    for (format, protection) in [
        ("pskc", format!("--key-file {key}")),
        ("csv", String::new()),
        ("otpauth", String::new()),
    ] {
        let file = path(format);
        let export = format!("token export --user {user} --format {format} {protection} --output {file}");
        let export = Vec::from_iter(export.split_whitespace());
        site.node.exits_with(0, &export, "enrolled with only a password")?;
        let id = token()?["id"].as_str().context("no token")?.to_owned();
        site.node.cli(&format!("token delete {id} --yes"))?;
        site.node.cli(&format!("import {file} {protection}"))?;
        let imported = token()?;
        ensure!(
            imported["id"] != id && imported["ceiling"] == "sfa",
            "{format}: {imported}"
        );
    }
    Ok(())
}

fn helpdesk_page(site: &Site<'_>, user: &User) -> Result<String> {
    let agent = site.user("agent")?;
    site.node
        .api()
        .patch("/api/v1/users/agent/access", &json!({"role": "helpdesk"}))?;
    let console = &mut Browser::with_nodes(Client::of(site.node), vec![site.node.https]);
    let page = console.get("/sign-in")?;
    agent.sign_in(console, &page)?;
    Ok(console.get(&format!("/people/{}", user.id))?.body)
}

/// The tokens for a browser that is asked for nothing but a code.
fn enter_code(app: &RelyingParty, browser: &mut Browser, user: &User, changes: Pairs<'_>) -> Result<Value> {
    let page = app.authorize(browser, changes)?;
    let callback = browser.enter(&page, &user.name, &user.code())?.sent_to(CALLBACK)?;
    app.redeem(&callback, &[])?.json(200)
}

/// Checks that the ID token, introspection and a refreshed ID token all have these claims.
fn states(app: &RelyingParty, tokens: &Value, claims: &Value) -> Result<()> {
    app.claims(tokens)?.must_have(claims.clone())?;
    app.introspect(&tokens["access_token"])?.must_have(claims.clone())?;
    app.claims(&app.refresh(tokens)?.json(200)?)?.must_have(claims.clone())
}

fn requested(comparison: &str, class: &str) -> String {
    format!("<RequestedAuthnContext Comparison='{comparison}'><a:{CLASS}>{class}</a:{CLASS}></RequestedAuthnContext>")
}
