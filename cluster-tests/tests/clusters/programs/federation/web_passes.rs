//! Checks of web passes share their confirmations by the quorum. That must not delay a revocation.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, encode};
use cluster_tests::{api::Api, with_cluster};
use quorate_oauth::code_challenge;
use serde_json::json;

use super::site::{PASSWORD_ONLY, Site, User};
use super::text;

pub const RETURN_URL: &str = "https://wiki.localhost/.quorate/return";

#[test]
fn a_revocation_is_immediate_at_a_follower_that_is_busy_with_checks() {
    with_cluster(3, |cluster| {
        let site = Site::create(&cluster.nodes[cluster.follower()?])?;
        let created = site.client(
            "wiki",
            &format!("{PASSWORD_ONLY} --portal staff --return-url {RETURN_URL}"),
        )?;
        let client = created["client"]["id"].as_str().context("no ID")?;
        let (alice, leader) = (site.user("alice")?, cluster.nodes[cluster.leader()?].api());
        let (proxy, bystander) = (site.browser(), sign_in(&site, client, &site.user("bob")?)?);
        let is_over = AtomicBool::new(false);
        let keep_checking = || {
            while !is_over.load(Ordering::Relaxed) {
                ensure!(check(&proxy, &bystander)? == 200);
            }
            Ok(())
        };
        thread::scope(|scope| {
            let others = Vec::from_iter((0..8).map(|_| scope.spawn(keep_checking)));
            let revoked = (0..10).try_for_each(|_| revoke(&proxy, &leader, &sign_in(&site, client, &alice)?));
            is_over.store(true, Ordering::Relaxed);
            others
                .into_iter()
                .try_for_each(|it| it.join().expect("no panic"))
                .and(revoked)
        })?;

        // The same holds when an address turns out to be another user's.
        site.node.cli("user change alice --attribute email=alice@example.org")?;
        site.node.cli("user change bob --attribute email=alice@example.org")?;
        ensure!(check(&proxy, &bystander)? == 403);
        let record = json!({"reason": "shared_identity", "user": "bob", "client": "wiki"});
        site.audited("federation_rejected", record, "email").map(drop)
    });
}

fn revoke(proxy: &Browser, leader: &Api, cookie: &str) -> Result<()> {
    ensure!(check(proxy, cookie)? == 200);
    ensure!(leader.status("DELETE", "/api/v1/users/alice/sessions")? == 204);
    ensure!(check(proxy, cookie)? == 401);
    Ok(())
}

/// Returns the cookie with the pass.
pub fn sign_in(site: &Site<'_>, client: &str, user: &User) -> Result<String> {
    let (mut browser, verifier, back) = (site.browser(), "v".repeat(43), ("redirect_uri", RETURN_URL));
    let query = encode(&[back, ("code_challenge", &code_challenge(&verifier))]);
    let page = browser.get(&format!("/login/wiki?{query}"))?;
    let sent = user.sign_in(&mut browser, &page)?.sent_to(RETURN_URL)?;
    let form = [back, ("answer", text(&sent["answer"])), ("code_verifier", &verifier)];
    let redeemed = browser.post("/login/wiki/redeem", &form)?.json(200)?;
    Ok(format!("__Host-quorate-{client}={}", text(&redeemed["pass"])))
}

pub fn check(proxy: &Browser, cookie: &str) -> Result<u16> {
    let headers = [("x-forwarded-host", "wiki.localhost"), ("cookie", cookie)];
    Ok(proxy.send("GET", "/login/wiki/check", &headers, "")?.status)
}
