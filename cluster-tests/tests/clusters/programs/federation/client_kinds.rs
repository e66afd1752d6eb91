//! OpenID Connect clients with a secret, with a key, with neither, and without a browser.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, limits, otp, wait, with_cluster};
use quorate_signing::KeyType;
use serde_json::{Value, json};

use super::peer::{Key, Peer, unsigned};
use super::relying_party::{CALLBACK, CHALLENGE, RelyingParty, VERIFIER};
use super::site::{ISSUER, Site};
use super::text;

#[test]
fn each_kind_of_client_gets_tokens_only_in_its_own_way() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(&site, [secrets, private_key_jwt, public_client, device_flow])
    });
}

fn secrets(site: &Site<'_>) -> Result<()> {
    let (mut app, browser) = (RelyingParty::create(site, "wiki", "")?, &mut site.browser());
    app.sign_in(browser, &site.user("alice")?, &[])?;
    let old = app.secret.clone();
    let mut redeem = |in_header: &str, in_body: &str| {
        app.secret = in_header.to_owned();
        app.redeem(&app.callback(browser, &[])?, &[("client_secret", in_body)])
    };
    redeem("", &old)?.json(200)?;
    redeem(&old, &old)?.json(200)?;
    redeem(&old.replace('q', "%71"), "")?.json(200)?;
    redeem(&old, "wrong")?.fails(400, "invalid_request")?;
    for (in_header, in_body) in [("wrong", ""), ("", "wrong"), ("", "")] {
        redeem(in_header, in_body)?.fails(401, "invalid_client")?;
    }
    site.explained("client_authentication", "expected method: secret")?;

    let rotated = site.node.cli_json("client rotate-secret wiki --keep-current")?;
    redeem(&old, "")?.json(200)?;
    site.node.cli("client change wiki --retire-previous-secrets")?;
    redeem(&old, "")?.fails(401, "invalid_client")?;
    redeem(text(&rotated["secret"]), "")?.json(200)?;
    app.call("token", &[("grant_type", "password")])?
        .fails(400, "unsupported_grant_type")
}

fn private_key_jwt(site: &Site<'_>) -> Result<()> {
    let (key, other) = (Key::generate(KeyType::P256)?, Key::generate(KeyType::P256)?);
    let options = format!(
        "--authentication private_key_jwt --jwks {}",
        site.file("keys.json", &key.key_set())?
    );
    let (app, browser) = (RelyingParty::create(site, "bank", &options)?, &mut site.browser());
    let page = app.authorize(browser, &[])?;
    site.user("bob")?.sign_in(browser, &page)?;
    let claims = |name: &str, value: Value| {
        let mut claims = json!({"iss": app.id, "sub": app.id, "aud": ISSUER, "exp": otp::now_s() + 60, "jti": "0"});
        claims[name] = value;
        claims
    };
    let mut redeem = |assertion: &str| {
        let kind = (
            "client_assertion_type",
            "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
        );
        app.redeem(&app.callback(browser, &[])?, &[kind, ("client_assertion", assertion)])
    };
    let (used, fresh) = (key.sign(&claims("jti", json!("1"))), claims("jti", json!("2")));
    redeem(&used)?.json(200)?;
    site.node
        .cli(&format!("client change {} --reusable-assertions true", app.id))?;
    redeem(&used)?.json(200)?;
    site.node
        .cli(&format!("client change {} --reusable-assertions false", app.id))?;
    for (assertion, reason, words) in [
        (used, "reused", "--reusable-assertions"),
        (unsigned(&fresh), "signature", "unsigned"),
        (other.sign(&fresh), "signature", "no registered key"),
        (
            key.sign(&claims("aud", json!(format!("{ISSUER}.test")))),
            "malformed",
            "claim aud",
        ),
        (
            key.sign(&claims("exp", json!(otp::now_s() - 3_600))),
            "malformed",
            "claim exp",
        ),
        (key.sign(&claims("jti", Value::Null)), "malformed", "claim jti"),
        (String::new(), "client_authentication", "private_key_jwt"),
    ] {
        redeem(&assertion)?.fails(401, "invalid_client")?;
        site.explained(reason, words)?;
    }

    let peer = Peer::start()?;
    peer.serve("/keys", &other.key_set());
    let options = format!("--jwks {} {}", site.file("empty", "")?, peer.trust);
    let publish = |path| {
        site.node
            .cli(&format!("client change bank --jwks-uri {}/{path} {options}", peer.url))
    };
    publish("down")?;
    redeem(&other.sign(&fresh))?.fails(503, "temporarily_unavailable")?;
    site.explained("unreachable", "503")?;
    publish("keys")?;
    redeem(&key.sign(&fresh))?.fails(401, "invalid_client")?;
    redeem(&other.sign(&fresh))?.json(200)?;

    // Saving the client makes every node fetch the keys again, and an empty set withdraws them.
    peer.serve("/keys", r#"{"keys": []}"#);
    publish("keys")?;
    redeem(&other.sign(&claims("jti", json!("3"))))?.fails(401, "invalid_client")?;
    site.explained("signature", "no registered key")
}

fn public_client(site: &Site<'_>) -> Result<()> {
    let options = "--authentication none --redirect-uri http://127.0.0.1/done --redirect-uri test.app:/done";
    let (app, browser) = (RelyingParty::create(site, "native", options)?, &mut site.browser());
    ensure!(app.secret.is_empty());
    ensure!(app.callback(browser, &[])?["error"] == "invalid_request");
    site.explained("malformed", "PKCE")?;
    let page = app.authorize(browser, CHALLENGE)?;
    let code = site.user("carol")?.sign_in(browser, &page)?.sent_to(CALLBACK)?;
    let tokens = app.refresh(&app.redeem(&code, VERIFIER)?.json(200)?)?.json(200)?;
    for uri in ["http://127.0.0.1:49152/done", "test.app:/done"] {
        let code = app
            .authorize(browser, &[CHALLENGE, &[("redirect_uri", uri)]].concat())?
            .sent_to(uri)?;
        app.redeem(&code, &[VERIFIER[0], ("redirect_uri", uri)])?.json(200)?;
    }
    let form = [("token", text(&tokens["refresh_token"]))];
    app.call("introspect", &form)?.fails(401, "invalid_client")?;
    app.call("revoke", &form)?.json(200)?;
    app.refresh(&tokens)?.fails(400, "invalid_grant")
}

fn device_flow(site: &Site<'_>) -> Result<()> {
    let (app, browser) = (
        RelyingParty::create(site, "tv", "--authentication none")?,
        &mut site.browser(),
    );
    let start = || app.call("device", &[("scope", "openid")]);
    let poll = |device: &Value| {
        let grant = ("grant_type", "urn:ietf:params:oauth:grant-type:device_code");
        app.call("token", &[grant, ("device_code", text(&device["device_code"]))])
    };
    start()?.fails(400, "unauthorized_client")?;
    site.node.cli("client change tv --device-flow true")?;
    let (allowed, denied, user) = (start()?.json(200)?, start()?.json(200)?, site.user("dave")?);
    wait::until_ok("slow_down", limits::READY, || poll(&denied)?.fails(400, "slow_down"))?;

    let entry = browser.get(text(&allowed["verification_uri_complete"]).trim_start_matches(ISSUER))?;
    let code = text(&allowed["user_code"]);
    browser
        .submit(&entry, code, &[("code", "AAAA-AAAA")])?
        .body
        .must_have(["incorrect or has expired"])?;
    let page = browser.submit(&entry, code, &[("code", &code.to_lowercase())])?;
    let question = user.sign_in(browser, &page)?;
    poll(&allowed)?.fails(400, "authorization_pending")?;
    browser
        .submit(&question, "Allow", &[])?
        .body
        .must_have(["Device connected"])?;
    app.claims(&poll(&allowed)?.json(200)?)?
        .must_have(json!({"sub": user.id, "acr": "mfa"}))?;
    poll(&allowed)?.fails(400, "invalid_grant")?;

    // A user who is signed in already is still asked.
    let question = browser.submit(&entry, code, &[("code", text(&denied["user_code"]))])?;
    browser.submit(&question, "Deny", &[])?;
    site.audited("device_denied", json!({"user": "dave", "client": "tv"}), "")?;
    poll(&denied)?.fails(400, "access_denied")?;

    ensure!(
        (0..500).any(|_| start().is_ok_and(|response| response.status == 429)),
        "one address can start any number of devices"
    );
    Ok(())
}
