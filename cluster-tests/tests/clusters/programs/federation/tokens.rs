//! The life of a grant: refreshes, repetitions, revocation, and the keys that sign its ID tokens.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::{Environment, Expect, faketime::Clocks, limits, wait, with_cluster_on};
use serde_json::json;

use super::relying_party::{RelyingParty, header};
use super::site::{PASSWORD_ONLY, Site};
use super::text;

#[test]
fn tokens_rotate_and_end_with_their_grant() {
    with_cluster_on(Environment::with_clocks(Clocks::All), 1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(
            &site,
            [
                introspection_and_revocation,
                rules_apply_at_each_refresh,
                offline_access,
                signing_key_rotation,
                only_late_reuse_revokes,
                expired_hint_and_device_code
            ]
        )
    });
}

fn introspection_and_revocation(site: &Site<'_>) -> Result<()> {
    let (app, other) = (
        RelyingParty::create(site, "wiki", "")?,
        RelyingParty::create(site, "other", "")?,
    );
    let (user, browser) = (site.user("alice")?, &mut site.browser());
    let untouched = app.sign_in(browser, &user, &[])?;
    for kind in ["access_token", "refresh_token"] {
        let tokens = app.tokens(browser, &[])?;
        let form = [("token", text(&tokens[kind]))];
        other.refresh(&tokens)?.fails(400, "invalid_grant")?;
        ensure!(other.introspect(&tokens[kind])? == json!({"active": false}));
        other.call("revoke", &form)?.json(200)?;
        let expected = json!({"active": true, "sub": user.id, "client_id": app.id, "scope": "openid"});
        app.introspect(&tokens[kind])?.must_have(expected)?;
        app.call("revoke", &form)?.json(200)?;
        app.has_lost(&tokens)?;
    }
    let tokens = app.tokens(browser, &[("scope", "openid profile")])?;
    let claims = app.userinfo(&tokens)?.json(200)?;
    ensure!(claims["preferred_username"] == "alice");
    app.introspect(&tokens["access_token"])?.must_have(claims)?;
    app.call("revoke", &[("token", "unknown")])?.json(200)?;
    site.audited("tokens_revoked", json!({"user": "alice", "client": "wiki"}), "")?;
    app.userinfo(&untouched)?.json(200)?;

    site.node.cli("client disable wiki --allow-lockout")?;
    app.refresh(&untouched)?.fails(401, "invalid_client")?;
    site.node.cli("client enable wiki")?;
    app.has_lost(&untouched)
}

fn rules_apply_at_each_refresh(site: &Site<'_>) -> Result<()> {
    let options = format!("{PASSWORD_ONLY} --required-group staff --attribute groups=groups:*");
    let app = RelyingParty::create(site, "ruled", &options)?;
    for (name, change) in [
        ("moved", "user change moved --group guests --allow-lockout"),
        ("disabled", "user disable disabled"),
        ("refused", "rule create refusal --user refused --refuse --allow-lockout"),
        ("weak", "client change ruled --application gateway"),
    ] {
        let user = site.user(name)?;
        let set_groups = |groups| {
            site.node
                .api()
                .patch(&format!("/api/v1/users/{name}"), &json!({"groups": groups}))
        };
        set_groups(json!(["staff"]))?;
        let first = app.sign_in(&mut site.browser(), &user, &[])?;
        set_groups(json!(["sales", "staff"]))?;
        let tokens = app.refresh(&first)?.json(200)?;
        app.claims(&tokens)?.must_have(json!({"groups": ["sales", "staff"]}))?;
        site.node.cli(change)?;
        app.has_lost(&tokens).map_err(|error| error.context(change))?;
    }
    Ok(())
}

fn offline_access(site: &Site<'_>) -> Result<()> {
    let (app, browser) = (RelyingParty::create(site, "mail", "")?, &mut site.browser());
    let scope = [("scope", "openid offline_access")];
    let online = app.sign_in(browser, &site.user("carol")?, &scope)?;
    ensure!(online["scope"] == "openid");
    site.node.cli("client change mail --offline-days 30")?;
    let offline = app.tokens(browser, &scope)?;
    browser.get(&format!("/oidc/logout?id_token_hint={}", text(&online["id_token"])))?;
    app.has_lost(&online)?;
    let offline = app.refresh(&offline)?.json(200)?;
    site.node
        .cli("user sessions carol")?
        .must_have(["offline access", "mail"])?;
    site.node.cli("user sign-out carol")?;
    app.has_lost(&offline)
}

fn signing_key_rotation(site: &Site<'_>) -> Result<()> {
    let (app, browser) = (RelyingParty::create(site, "keys", "")?, &mut site.browser());
    let old = app.sign_in(browser, &site.user("dave")?, &[])?;
    let mut signer = || {
        let tokens = app.tokens(browser, &[])?;
        app.claims(&tokens).and(header(&tokens["id_token"]))
    };
    let next = site.node.cli_json("signing-key create next")?;
    ensure!(app.keys()?.iter().any(|key| key["kid"] == next["id"]));
    ensure!(signer()? == header(&old["id_token"])?);
    site.node.cli("signing-key change next --active-from 0s")?;
    ensure!(signer()?["kid"] == next["id"]);
    app.claims(&old)?;
    site.node.cli("signing-key disable oidc-1")?;
    ensure!(app.keys()?.len() == 1);
    app.claims(&app.refresh(&old)?.json(200)?)?;
    site.node.cli("client change keys --algorithm ES256")?;
    signer()?.must_have(json!({"alg": "ES256"}))
}

/// This case and the next move the clock, so they come last.
fn only_late_reuse_revokes(site: &Site<'_>) -> Result<()> {
    let (app, browser) = (RelyingParty::create(site, "shop", "")?, &mut site.browser());
    let first = app.sign_in(browser, &site.user("erin")?, &[("nonce", "n")])?;
    let second = app.refresh(&first)?.json(200)?;
    ensure!(second["refresh_token"] != first["refresh_token"]);
    ensure!(app.refresh(&first)?.json(200)?["refresh_token"] == second["refresh_token"]);
    ensure!(app.introspect(&first["refresh_token"])?["active"] == false);
    let original = app.claims(&first)?;
    app.claims(&second)?
        .must_have(json!({"sub": original["sub"], "auth_time": original["auth_time"], "nonce": null}))?;

    let (code, unused) = (app.callback(browser, &[])?, app.callback(browser, &[])?);
    let redeemed = app.redeem(&code, &[])?.json(200)?;
    app.redeem(&code, &[])?.fails(400, "invalid_grant")?;
    site.explained("reused", "")?;

    site.node.cli("client change shop --token-lifetime-s 150")?;
    let brief = app.tokens(browser, &[])?;
    site.node.clock()?.ahead(Duration::from_secs(160))?;
    wait::until_ok("the access token to expire", limits::READY, || {
        app.userinfo(&brief)?.fails(401, "invalid_token")
    })?;
    app.redeem(&unused, &[])?.fails(400, "invalid_grant")?;
    site.explained("invalid_grant", "the code has expired")?;

    app.userinfo(&second)?.json(200)?;
    app.refresh(&first)?.fails(400, "invalid_grant")?;
    site.audited("tokens_revoked", json!({"user": "erin", "reason": "reused"}), "")?;
    app.has_lost(&second)?;
    app.userinfo(&redeemed)?.json(200)?;
    app.redeem(&code, &[])?.fails(400, "invalid_grant")?;
    app.has_lost(&redeemed)?;
    app.refresh(&brief)?.json(200).map(drop)
}

fn expired_hint_and_device_code(site: &Site<'_>) -> Result<()> {
    let app = RelyingParty::create(site, "tv", &format!("{PASSWORD_ONLY} --device-flow true"))?;
    let (device, browser) = (
        app.call("device", &[("scope", "openid")])?.json(200)?,
        &mut site.browser(),
    );
    let expired = app.sign_in(browser, &site.user("frank")?, &[])?;
    site.node.clock()?.ahead(Duration::from_secs(900))?;
    let poll = [
        ("grant_type", "urn:ietf:params:oauth:grant-type:device_code"),
        ("device_code", text(&device["device_code"])),
    ];
    wait::until_ok("the device code to expire", limits::READY, || {
        app.call("token", &poll)?.fails(400, "expired_token")
    })?;
    app.userinfo(&expired)?.fails(401, "invalid_token")?;
    let tokens = app.refresh(&expired)?.json(200)?;
    browser.get(&format!("/oidc/logout?id_token_hint={}", text(&expired["id_token"])))?;
    app.has_lost(&tokens)
}
