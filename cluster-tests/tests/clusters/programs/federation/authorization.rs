//! Our own tests for the cases of the OpenID Foundation's basic plan. Passing them is not a certification. The cases
//! about reused codes and refresh tokens are in `tokens`.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, encode};
use cluster_tests::{Expect, limits, otp, users::PASSWORD, wait, with_cluster};
use data_encoding::BASE64URL_NOPAD;
use serde_json::json;
use sha2::{Digest, Sha256};

use super::relying_party::{CALLBACK, CHALLENGE, RelyingParty, VERIFIER, bearer, header};
use super::site::{ISSUER, PASSWORD_ONLY, Site, User};
use super::text;

/// A client, and a browser in which its user is signed in.
struct SignedIn<'a> {
    site: Site<'a>,
    app: RelyingParty,
    alice: User,
    browser: Browser,
}

#[test]
fn the_code_flow_follows_openid_connect_core() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let (app, alice, mut browser) = (
            RelyingParty::create(&site, "wiki", "")?,
            site.user("alice")?,
            site.browser(),
        );
        app.sign_in(&mut browser, &alice, &[])?;
        let mut all = SignedIn {
            site,
            app,
            alice,
            browser,
        };
        cases!(
            &mut all,
            [
                discovery,
                id_token,
                optional_parameters,
                errors_go_to_the_client,
                unregistered_addresses_get_nothing,
                a_code_is_bound_to_its_request,
                scopes_and_userinfo,
                passive_requests,
                contexts,
                cross_origin_requests,
                fresh_sign_ins,
                a_forced_sign_in_inherits_nothing
            ]
        )
    });
}

fn discovery(SignedIn { app, browser, .. }: &mut SignedIn<'_>) -> Result<()> {
    let document = browser.get("/.well-known/openid-configuration")?.json(200)?;
    document.must_have(json!({"issuer": ISSUER, "jwks_uri": format!("{ISSUER}/oidc/keys")}))?;
    for (name, path) in [
        ("authorization", "authorize"),
        ("token", "token"),
        ("userinfo", "userinfo"),
        ("introspection", "introspect"),
        ("revocation", "revoke"),
        ("device_authorization", "device"),
        ("end_session", "logout"),
    ] {
        ensure!(document[format!("{name}_endpoint")] == format!("{ISSUER}/oidc/{path}"));
    }
    let key = app.keys()?.pop().context("no key")?;
    ensure!(key["x5c"][0].is_string(), "{key}");
    key.must_have(json!({"kty": "RSA", "use": "sig", "alg": "RS256", "d": null}))
}

fn id_token(
    SignedIn {
        site,
        app,
        alice,
        browser,
    }: &mut SignedIn<'_>,
) -> Result<()> {
    let response = app.redeem(&app.callback(browser, &[("nonce", "n-1")])?, &[])?;
    ensure!(response.header("cache-control") == Some("no-store"));
    let tokens = response.json(200)?;
    tokens.must_have(json!({"token_type": "Bearer", "expires_in": 600, "scope": "openid"}))?;
    header(&tokens["id_token"])?.must_have(json!({"alg": "RS256"}))?;
    let (claims, hash) = (app.claims(&tokens)?, Sha256::digest(text(&tokens["access_token"])));
    claims.must_have(json!({"sub": alice.id, "nonce": "n-1", "at_hash": BASE64URL_NOPAD.encode(&hash[..16])}))?;
    ensure!(claims["exp"] == claims["iat"].as_u64().context("no iat")? + 600);
    app.claims(&app.tokens(browser, &[])?)?
        .must_have(json!({"nonce": null}))?;
    site.audited("tokens_issued", json!({"user": "alice", "client": "wiki"}), "openid")
        .map(drop)
}

fn optional_parameters(SignedIn { site, app, browser, .. }: &mut SignedIn<'_>) -> Result<()> {
    for parameter in [
        ("extra", "foobar"),
        ("display", "page"),
        ("display", "popup"),
        ("ui_locales", "se"),
        ("claims_locales", "se"),
        ("acr_values", "1 2"),
        ("response_mode", "form_post"),
        ("response_mode", "fragment"),
    ] {
        app.tokens(browser, &[parameter]).context(parameter.0)?;
    }
    let posted = browser.post("/oidc/authorize", &app.parameters())?;
    app.redeem(&posted.sent_to(CALLBACK)?, &[])?.json(200)?;
    let page = app.authorize(&mut site.browser(), &[("login_hint", "buffy")])?;
    ensure!(page.header("cross-origin-opener-policy") == Some("unsafe-none"));
    page.body.must_have([r#"value="buffy""#])
}

fn errors_go_to_the_client(SignedIn { app, browser, .. }: &mut SignedIn<'_>) -> Result<()> {
    for (parameter, error) in [
        (("response_type", ""), "invalid_request"),
        (("response_type", "token"), "unsupported_response_type"),
        (("response_type", "id_token"), "unsupported_response_type"),
        (("request", "e30.e30."), "request_not_supported"),
        (("request_uri", "urn:example:request"), "request_uri_not_supported"),
        (("prompt", "none login"), "invalid_request"),
        (("max_age", "soon"), "invalid_request"),
        (CHALLENGE[0], "invalid_request"),
    ] {
        app.callback(browser, &[parameter])?
            .must_have(json!({"error": error, "code": null}))?;
    }
    Ok(())
}

fn unregistered_addresses_get_nothing(SignedIn { site, app, browser, .. }: &mut SignedIn<'_>) -> Result<()> {
    for uri in [
        "https://other.test/callback",
        &format!("{CALLBACK}/more"),
        &format!("{CALLBACK}?a=b"),
    ] {
        for response_type in ["code", "token"] {
            app.authorize(browser, &[("redirect_uri", uri), ("response_type", response_type)])?
                .stays(400)?;
        }
        site.explained("unregistered_url", uri)?;
    }
    app.authorize(browser, &[("redirect_uri", "")])?.stays(400)?;
    app.authorize(browser, &[("client_id", "stranger")])?.stays(400)?;
    site.explained("unknown_client", "stranger")
}

fn a_code_is_bound_to_its_request(SignedIn { site, app, browser, .. }: &mut SignedIn<'_>) -> Result<()> {
    let code = app.callback(browser, CHALLENGE)?;
    for response in [
        app.redeem(&code, &[])?,
        app.redeem(&code, &[("code_verifier", &"x".repeat(43))])?,
        app.redeem(&code, &[VERIFIER[0], ("redirect_uri", "https://other.test/")])?,
        RelyingParty::create(site, "other", "")?.redeem(&code, VERIFIER)?,
        app.redeem(&app.callback(browser, &[])?, VERIFIER)?,
    ] {
        response.fails(400, "invalid_grant")?;
    }
    site.explained("invalid_grant", "code_verifier")?;
    app.redeem(&code, VERIFIER)?.json(200).map(drop)
}

fn scopes_and_userinfo(
    SignedIn {
        site,
        app,
        alice,
        browser,
    }: &mut SignedIn<'_>,
) -> Result<()> {
    site.node
        .cli("user change alice --display-name Alice --attribute email=a@app.test --attribute mobile=+15550100")?;
    site.node.cli("client change wiki --default-scope=")?;
    let profile = json!({"name": "Alice", "preferred_username": "alice"});
    for (parameter, mut expected) in [
        (("scope", "openid address"), json!({})),
        (("scope", "profile openid"), profile.clone()),
        (
            ("scope", "openid email"),
            json!({"email": "a@app.test", "email_verified": true}),
        ),
        (("scope", "openid phone"), json!({"phone_number": "+15550100"})),
        (("claims", r#"{"userinfo":{"name":{"essential":true}}}"#), profile),
    ] {
        expected["sub"] = json!(alice.id);
        let tokens = app.tokens(browser, &[parameter])?;
        let in_body = encode(&[("access_token", text(&tokens["access_token"]))]);
        for response in [
            app.userinfo(&tokens)?,
            app.http
                .send("POST", "/oidc/userinfo", &[("authorization", &bearer(&tokens))], "")?,
            app.http.send("POST", "/oidc/userinfo", &[], &in_body)?,
        ] {
            ensure!(response.json(200)? == expected, "{parameter:?}: {response}");
        }
        app.claims(&tokens)?.must_have(expected)?;
    }
    let plain = app.tokens(browser, &[("scope", "profile")])?;
    plain.must_have(json!({"id_token": null}))?;
    app.userinfo(&plain)?.fails(403, "insufficient_scope")
}

fn passive_requests(
    SignedIn {
        site,
        app,
        alice,
        browser,
    }: &mut SignedIn<'_>,
) -> Result<()> {
    let (passive, mut other) = (("prompt", "none"), site.browser());
    ensure!(app.callback(&mut other, &[passive])?["error"] == "login_required");
    let tokens = app.tokens(browser, &[passive])?;
    let hinted = [passive, ("id_token_hint", text(&tokens["id_token"]))];
    ensure!(app.claims(&app.tokens(browser, &hinted)?)?["sub"] == alice.id);
    app.sign_in(&mut other, &site.user("bob")?, &[])?;
    ensure!(app.callback(&mut other, &hinted)?["error"] == "login_required");

    RelyingParty::create(site, "shared", "")?.tokens(browser, &[passive])?;
    let apart = RelyingParty::create(site, "apart", "--single-sign-on false")?;
    apart
        .callback(browser, &[passive])?
        .must_have(json!({"error": "login_required"}))
}

fn contexts(SignedIn { site, app, alice, .. }: &mut SignedIn<'_>) -> Result<()> {
    let (weak, browser) = (RelyingParty::create(site, "weak", PASSWORD_ONLY)?, &mut site.browser());
    let tokens = weak.sign_in(browser, alice, &[("acr_values", "mfa")])?;
    weak.claims(&tokens)?.must_have(json!({"acr": "sfa", "amr": ["pwd"]}))?;
    let essential = [(
        "claims",
        r#"{"id_token":{"acr":{"essential":true,"values":["phr","mfa"]}}}"#,
    )];
    ensure!(weak.callback(browser, &essential)?["error"] == "unmet_authentication_requirements");
    site.explained("weak_login", "phr mfa")?;
    let amr = json!({"id_token": {"amr": {"essential": true, "values": ["otp"]}}});
    let unreadable = json!({"id_token": {"acr": {"essential": true, "values": "mfa"}}});
    for (claims, error) in [
        // OpenID Connect Core, section 5.5.1, allows no error for it.
        (amr, None),
        (unreadable, Some("invalid_request")),
        (json!({"id_token": {"sub": {"values": ["other", alice.id]}}}), None),
        (
            json!({"id_token": {"sub": {"values": ["other"]}}}),
            Some("login_required"),
        ),
        (json!({"userinfo": {"sub": {"value": "other"}}}), Some("login_required")),
    ] {
        let response = weak.callback(browser, &[("prompt", "none"), ("claims", &claims.to_string())])?;
        ensure!(response["error"].as_str() == error, "{claims}: {response}");
    }

    // The stricter client asks only for the missing factor.
    ensure!(app.callback(browser, &[("prompt", "none")])?["error"] == "login_required");
    let page = app.authorize(browser, &essential)?;
    let code = browser.enter(&page, "alice", &alice.code())?.sent_to(CALLBACK)?;
    app.claims(&app.redeem(&code, &[])?.json(200)?)?
        .must_have(json!({"acr": "mfa", "amr": ["mfa", "otp", "pwd"]}))
}

fn cross_origin_requests(SignedIn { app, .. }: &mut SignedIn<'_>) -> Result<()> {
    let origin = [("origin", "https://app.test")];
    for (method, path, status) in [
        ("GET", "/.well-known/openid-configuration", 200),
        ("GET", "/oidc/keys", 200),
        ("GET", "/oidc/userinfo", 401),
        ("POST", "/oidc/token", 401),
        ("POST", "/oidc/revoke", 401),
    ] {
        for (method, status) in [("OPTIONS", 204), (method, status)] {
            let response = app.http.send(method, path, &origin, "")?;
            response.json(status).context(path)?;
            response
                .head
                .must_have(["allow-origin: *", "allow-headers: authorization"])?;
            ensure!(
                response
                    .header("access-control-allow-credentials")
                    .or(response.header("set-cookie"))
                    .is_none()
            );
        }
    }
    let page = app.http.send("GET", "/continue", &origin, "")?;
    ensure!(page.header("access-control-allow-origin").is_none());
    Ok(())
}

fn fresh_sign_ins(
    SignedIn {
        app, alice, browser, ..
    }: &mut SignedIn<'_>,
) -> Result<()> {
    let auth_time = |tokens| app.claims(&tokens)?["auth_time"].as_u64().context("no auth_time");
    let mut previous = auth_time(app.tokens(browser, &[])?)?;
    for (parameter, age_s) in [(("max_age", "1"), 1), (("prompt", "login"), 0)] {
        wait::until_true("the sign-in to age", limits::READY, || {
            Ok(otp::now_s() > previous + age_s)
        })?;
        ensure!(auth_time(app.tokens(browser, &[("max_age", "10000")])?)? == previous);
        let renewed = auth_time(app.sign_in(browser, alice, &[parameter])?)?;
        ensure!(renewed > previous);
        previous = renewed;
    }
    Ok(())
}

fn a_forced_sign_in_inherits_nothing(SignedIn { site, app, alice, .. }: &mut SignedIn<'_>) -> Result<()> {
    site.node.cli("role change user --may-trust true --trust-days 14")?;
    let (forced, browser) = ([("prompt", "login")], &mut site.browser());
    let page = app.authorize(browser, &[])?;
    let page = browser.enter(&page, "alice", PASSWORD)?;
    browser.submit(
        &page,
        "typed",
        &[("user", "alice"), ("typed", &alice.code()), ("trust", "1")],
    )?;
    let alone = RelyingParty::create(site, "alone", "--single-sign-on false")?;
    let page = alone.authorize(browser, &[])?;
    browser
        .enter(&page, "alice", PASSWORD)?
        .sent_to(CALLBACK)
        .context("the browser is not trusted")?;

    app.claims(&app.sign_in(browser, alice, &forced)?)?
        .must_have(json!({"amr": ["mfa", "otp", "pwd"]}))?;
    let lax = RelyingParty::create(site, "lax", PASSWORD_ONLY)?;
    lax.claims(&lax.sign_in(browser, alice, &forced)?)?
        .must_have(json!({"acr": "sfa", "amr": ["pwd"]}))
}
