//! With local reads, a follower checks passes and access tokens by itself, and still misses no acknowledged revocation.

use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::relay::{Conditions, with_relay};
use cluster_tests::{Cluster, Expect, Node, limits, wait};
use serde_json::json;

use super::relying_party::RelyingParty;
use super::site::{HOST, PASSWORD_ONLY, Site};
use super::text;
use super::web_passes::{RETURN_URL, check, sign_in};

const HITS: &str = "quorate_read_lease_hits_total";

/// A node that uses its lease answers within this time. Any other waits longer for a quorum.
const LOCAL_ANSWER: Duration = Duration::from_secs(1);

#[test]
fn a_lease_holder_answers_alone_and_misses_no_acknowledged_revocation() {
    with_relay(3, |cluster| {
        let holder = cluster.follower()?;
        let (node, other) = (&cluster.nodes[holder], &cluster.nodes[(holder + 1) % 3]);
        let (site, elsewhere) = (Site::create(node)?, Site { node: other });
        let options = format!("{PASSWORD_ONLY} --portal staff");
        let wiki = site.client("wiki", &format!("{options} --return-url {RETURN_URL}"))?;
        let (wiki, shop) = (
            text(&wiki["client"]["id"]),
            RelyingParty::create(&site, "shop", &options)?,
        );
        let (alice, bob, carol) = (site.user("alice")?, site.user("bob")?, site.user("carol")?);
        turn_on(cluster, node)?;

        // Each check uses the lease.
        let pass = sign_in(&elsewhere, wiki, &alice)?;
        let tokens = shop.sign_in(&mut site.browser(), &bob, &[])?;
        wait::until_true("three checks by lease", limits::READY, || {
            let hits = node.metric(HITS)?;
            let is_valid = check(&site.browser(), &pass)? == 200
                && shop.userinfo(&tokens)?.status == 200
                && shop.introspect(&tokens["access_token"])?["active"] == true;
            Ok(is_valid.then(|| node.metric(HITS)).transpose()? == Some(hits + 3.0))
        })?;

        // A pass works at once at a holder that has not heard of its login.
        let leader = cluster.leader()?;
        let relay = cluster.relay()?;
        relay.set(leader, holder, Conditions::with_round_trip_ms(600));
        let new_pass = sign_in(
            &Site {
                node: &cluster.nodes[leader],
            },
            wiki,
            &carol,
        )?;
        ensure!(check(&site.browser(), &new_pass)? == 200);
        relay.clear();

        let proxy = Client::of(node).with_host(HOST).with_timeout(LOCAL_ANSWER);
        let accepts = |request: Request| proxy.send(&request).is_ok_and(|response| response.status == 200);
        let accepts_pass = |pass: &str| {
            let headers = [("x-forwarded-host", "wiki.localhost"), ("cookie", pass)];
            accepts(Request::get("/login/wiki/check").headers(&headers))
        };
        while_cut_off(
            cluster,
            holder,
            || accepts_pass(&pass),
            || other.cli("user disable alice").map(drop),
        )?;
        ensure!(check(&site.browser(), &pass)? == 401);

        // The second revocation finds nothing to revoke, and must wait like the first.
        let shop_elsewhere = RelyingParty {
            id: shop.id.clone(),
            secret: shop.secret.clone(),
            http: elsewhere.browser(),
        };
        let token = text(&tokens["access_token"]);
        let revoke = || shop_elsewhere.call("revoke", &[("token", token)])?.json(200).map(drop);
        thread::scope(|scope| {
            let accepts_token = || accepts(Request::get("/oidc/userinfo").bearer(token));
            while_cut_off(cluster, holder, accepts_token, || {
                scope.spawn(revoke);
                wait::until_true("the first revocation to be committed", limits::READY, || {
                    Ok(shop_elsewhere.userinfo(&tokens)?.status == 401)
                })?;
                revoke()
            })
        })?;
        shop.has_lost(&tokens)?;

        node.cli("settings sites --local-reads false")?;
        ensure!(check(&site.browser(), &new_pass)? == 200);
        node.cli_json("settings sites")?
            .must_have(json!({"local_reads": false}))
    });
}

/// Follows the advice of `doctor`.
fn turn_on(cluster: &Cluster, node: &Node) -> Result<()> {
    let advice = "quorate settings sites --local-reads";
    cluster.relay()?.set_all(Conditions::with_round_trip_ms(40));
    wait::for_command("doctor to suggest local reads", limits::READY, || {
        String::from_utf8(node.try_quorate(&["doctor", "--json"])?.stdout)?.must_have([advice])
    })?;
    cluster.relay()?.clear();
    node.cli(advice.strip_prefix("quorate ").context("not a command")?)?;
    node.cli("config export")?.must_have(["local_reads = true"])
}

/// Revokes something that a holder accepts, while that holder is cut off. It must not accept it afterwards.
fn while_cut_off(
    cluster: &Cluster,
    holder: usize,
    is_accepted: impl Fn() -> bool,
    revoke: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let (node, relay) = (&cluster.nodes[holder], cluster.relay()?);
    wait::until_true("the holder to accept by its lease", limits::READY, || {
        Ok(node.metric("quorate_read_lease_held")? == 1.0 && is_accepted())
    })?;
    relay.set_around(holder, cluster.nodes.len(), Conditions::DEAD);
    revoke()?;
    ensure!(!is_accepted(), "the holder has missed an acknowledged revocation");
    relay.clear();
    node.ready()
}
