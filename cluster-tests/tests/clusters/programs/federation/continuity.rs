//! What clients can rely on across a rename, a key rotation, a restore and the loss of the quorum.

use std::{thread, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::http::Browser;
use cluster_tests::{
    Cluster, Environment, Expect, cluster::Sources, faketime::Clocks, limits, otp, wait, with_cluster, with_cluster_on,
};
use quorate_signing::KeyType;
use serde_json::json;

use super::duo_plugin::DuoPlugin;
use super::peer::Key;
use super::site::{ISSUER, PASSWORD_ONLY, Site};
use super::{api_clients::ApiClient, relying_party::RelyingParty, service_provider::ServiceProvider, text};
use crate::product::backup::new_machine;

#[test]
fn identifiers_and_signing_keys_survive_a_restore_and_grants_do_not() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let crm = ServiceProvider::create(&site, "crm", PASSWORD_ONLY)?;
        let mut app = RelyingParty::create(&site, "wiki", &format!("{PASSWORD_ONLY} --offline-days 30"))?;
        let mut user = site.user("alice")?;
        let identity = |site: &Site<'_>, app: &RelyingParty, user: &_| {
            let browser = &mut site.browser();
            let response = crm.sign_in(browser, user, "")?;
            let subject = app.claims(&app.tokens(browser, &[])?)?["sub"].take();
            anyhow::Ok((
                response.text("NameID"),
                response.text("X509Certificate"),
                subject,
                app.keys()?,
            ))
        };
        let original = identity(&site, &app, &user)?;
        site.node.cli("user change alice --name alicia")?;
        user.name = "alicia".to_owned();
        let tokens = app.sign_in(&mut site.browser(), &user, &[("scope", "openid offline_access")])?;
        site.node.cli("key rotate --grace 1")?;
        ensure!(identity(&site, &app, &user)? == original);
        let tokens = app.refresh(&tokens)?.json(200)?;
        let mut agent = ApiClient::create(&site, "hr", "--role auditor")?;
        let access = agent.token(&[])?.json(200)?;
        let key = Key::generate(KeyType::P256)?;
        let options = format!(
            "--authentication private_key_jwt --jwks {}",
            site.file("keys.json", &key.key_set())?
        );
        let mut bank = RelyingParty::create(&site, "bank", &options)?;
        let authenticate = |bank: &RelyingParty, at_s: u64| {
            let claims = json!({
                "iss": bank.id, "sub": bank.id, "aud": ISSUER, "iat": at_s, "exp": at_s + 600, "jti": at_s.to_string(),
            });
            let kind = (
                "client_assertion_type",
                "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
            );
            bank.call(
                "introspect",
                &[kind, ("client_assertion", &key.sign(&claims)), ("token", "any")],
            )
        };
        let used_s = otp::now_s() - 5;
        authenticate(&bank, used_s)?.json(200)?;
        let plugin = DuoPlugin::create(&site, "campus")?;

        let file = cluster.folder().join("backup").display().to_string();
        site.node.quorate(&["backup", "create", &file])?;
        // The backup does not know that this request was used. Its age follows from its expiry.
        let mut claims = plugin.request("alicia");
        claims["exp"] = json!(used_s + 300);
        let request = plugin.sign(&claims);
        ensure!(plugin.authorize(&mut site.browser(), &request)?.status == 200);
        let restored = Cluster::empty(Sources::LOOPBACK)?;
        let mut node = new_machine(&restored, site.node, None)?;
        node.quorate(&["restore", &file])?;
        node.start_and_wait()?;
        let site = Site { node: &node };
        app.http = site.browser();
        ensure!(identity(&site, &app, &user)? == original);
        plugin.authorize(&mut site.browser(), &request)?.stays(400)?;
        site.explained("request_expired", "before the cluster was restored")?;
        ensure!(plugin.ask(&mut site.browser(), "alicia")?.status == 200);
        (bank.http, agent.http) = (site.browser(), Browser::new(&node, "127.0.0.1"));
        authenticate(&bank, used_s)?.fails(401, "invalid_client")?;
        authenticate(&bank, otp::now_s())?.json(200)?;
        agent.get(&access, "users")?.json(401)?;
        agent.get(&agent.token(&[])?.json(200)?, "users")?.json(200)?;
        app.has_lost(&tokens)
    });
}

#[test]
fn without_a_quorum_tokens_are_neither_accepted_nor_called_invalid() {
    with_cluster(3, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let (mut app, browser) = (RelyingParty::create(&site, "wiki", "")?, &mut site.browser());
        let first = app.sign_in(browser, &site.user("alice")?, &[])?;
        let (code, tokens) = (app.callback(browser, &[])?, app.refresh(&first)?.json(200)?);
        let agent = ApiClient::create(&site, "hr", "--role auditor")?;
        let access = agent.token(&[])?.json(200)?;
        let plugin = DuoPlugin::create(&site, "idp")?;
        cluster.converged()?;
        app.http = Site {
            node: &cluster.nodes[1],
        }
        .browser();
        app.refresh(&first)?
            .json(200)?
            .must_have(json!({"refresh_token": tokens["refresh_token"]}))?;
        app.http = site.browser();

        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        let form = [("token", text(&tokens["access_token"]))];
        // Each request waits for its deadline.
        thread::scope(|scope| -> Result<()> {
            for request in [
                scope.spawn(|| app.redeem(&code, &[])),
                scope.spawn(|| app.refresh(&tokens)),
                scope.spawn(|| app.userinfo(&tokens)),
                scope.spawn(|| app.call("introspect", &form)),
                scope.spawn(|| app.call("revoke", &form)),
                scope.spawn(|| app.authorize(browser, &[("prompt", "none")])),
                scope.spawn(|| agent.token(&[])),
                scope.spawn(|| agent.get(&access, "users")),
            ] {
                request.join().expect("no panic")?.json(503)?;
            }
            Ok(())
        })?;
        browser.get("/.well-known/openid-configuration")?.json(200)?;
        app.claims(&tokens)?;
        // If this failed, the plugin might skip MFA.
        plugin.health_check()?.json(200)?;

        cluster.restart(1)?;
        cluster.nodes[0].ready()?;
        app.redeem(&code, &[])?.json(200)?;
        app.refresh(&tokens)?.json(200).map(drop)
    });
}

#[test]
fn a_retry_that_an_outage_has_delayed_is_not_theft() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let (app, browser) = (RelyingParty::create(&site, "wiki", "")?, &mut site.browser());
        let (retried, stolen) = (
            app.sign_in(browser, &site.user("alice")?, &[])?,
            app.tokens(browser, &[])?,
        );
        let lost = app.refresh(&retried)?.json(200)?;
        let owned = app.refresh(&app.refresh(&stolen)?.json(200)?)?.json(200)?;
        site.node.cli("client change wiki --token-lifetime-s 150")?;
        let brief = app.tokens(browser, &[])?;

        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        app.refresh(&retried)?.json(503)?;
        for node in &cluster.nodes {
            node.clock()?.ahead(Duration::from_secs(160))?;
        }
        app.refresh(&retried)?.json(503)?;
        cluster.restart(1)?;
        wait::until_ok("the cluster to return at the later time", limits::READY, || {
            app.userinfo(&brief)?.fails(401, "invalid_token")
        })?;
        app.refresh(&stolen)?.fails(400, "invalid_grant")?;
        app.has_lost(&owned)?;
        app.refresh(&retried)?
            .json(200)?
            .must_have(json!({"refresh_token": lost["refresh_token"]}))
    });
}

#[test]
fn refreshing_in_a_loop_is_limited_for_that_user_and_does_not_hold_off_a_revocation() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let app = RelyingParty::create(&site, "wiki", PASSWORD_ONLY)?;
        let first = app.sign_in(&mut site.browser(), &site.user("alice")?, &[])?;
        let mut response = app.refresh(&first)?;
        let mut latest = response.json(200)?;
        for _ in 0..3_000 {
            response = app.refresh(&latest)?;
            let Ok(tokens) = response.json(200) else { break };
            latest = tokens;
        }
        ensure!(response.status == 429 && response.header("retry-after").is_some());
        app.refresh(&first)?.fails(400, "invalid_grant")?;
        app.has_lost(&latest)?;
        app.sign_in(&mut site.browser(), &site.user("bob")?, &[]).map(drop)
    });
}
