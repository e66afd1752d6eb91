//! Step-up and refusal through RADIUS, the API, the login page and OpenID Connect, with a node killed between the steps.

use anyhow::{Context, Result, ensure};
use cluster_tests::application::Application;
use cluster_tests::http::{Browser, Response, encode};
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::users::{APPLICATION, PASSWORD};
use cluster_tests::{Expect, Node, cluster, process, wire, with_cluster};
use serde_json::{Value, json};

use super::relying_party::{CALLBACK, CHALLENGE, RelyingParty};
use super::site::{Site, User};

const HOME: &str = "129.132.0.1";
/// On loopback, so that browsers can connect from it.
const SPRAYER: &str = "127.99.0.1";
const BACK: &str = "https://wiki.test/back";

#[test]
fn every_kind_of_client_steps_up_and_refuses_although_a_node_dies() {
    with_cluster(3, |cluster| {
        let (leader, follower) = (cluster.leader()?, cluster.follower()?);
        let shop = Application::create(cluster, "shop")?;
        let site = with_policy(&cluster.nodes[leader])?;
        let [ann, ben, cat, dan] = [
            site.user("ann")?,
            site.user("ben")?,
            site.user("cat")?,
            site.user("dan")?,
        ];
        let (mut app, mut at_page, mut at_app) =
            (RelyingParty::create(&site, "app", "")?, site.browser(), site.browser());

        let radius_asks = by_radius(site.node, "ann", PASSWORD, HOME, None)?;
        let api_asks = shop.judge(site.node, &by_api(PASSWORD, HOME, "laptop"))?;
        let page = login_page(&mut at_page)?;
        let page_asks = at_page.enter(&page, "cat", PASSWORD)?;
        let page = app.authorize(&mut at_app, &[])?;
        let app_asks = at_app.enter(&page, "dan", PASSWORD)?;

        cluster.nodes[leader].kill()?;
        cluster.converged()?;
        let node = &cluster.nodes[follower];
        for browser in [&mut at_page, &mut at_app, &mut app.http] {
            browser.nodes = vec![node.https];
        }
        ensure!(by_radius(node, "ann", &ann.code(), HOME, Some(radius_asks.state()?))?.code == wire::ACCESS_ACCEPT);
        let mut answer = by_api(&ben.code(), HOME, "laptop");
        answer["state"] = api_asks["state"].clone();
        ensure!(shop.judge(node, &answer)?["result"] == "accepted");
        at_page.enter(&page_asks, "cat", &cat.code())?.sent_to(BACK)?;
        app.redeem(&at_app.enter(&app_asks, "dan", &dan.code())?.sent_to(CALLBACK)?, &[])?
            .json(200)?;
        let users = [ann, ben, cat, dan];
        all_are(node, &users, json!({"level": "low", "action": "stepped_up"}))?;

        for number in 0..10 {
            by_radius(node, &format!("guess{number}"), "Winter2026", SPRAYER, None)?;
        }
        cluster.converged()?;
        ensure!(by_radius(node, "ann", PASSWORD, SPRAYER, None)?.code == wire::ACCESS_REJECT);
        ensure!(shop.judge(node, &by_api(PASSWORD, SPRAYER, "other"))? == json!({"result": "rejected"}));
        let mut intruder = Site { node }.browser();
        intruder.source = SPRAYER.parse()?;
        for (page, name) in [
            (login_page(&mut intruder)?, "cat"),
            (app.authorize(&mut intruder, &[])?, "dan"),
        ] {
            let expected = intruder.enter(&page, name, "wrong")?.to_string();
            ensure!(intruder.enter(&page, name, PASSWORD)?.to_string() == expected);
        }
        all_are(node, &users, json!({"level": "high", "action": "refused"}))?;

        // The restarted node has the history too: on their own devices, the users need only the password.
        cluster.restart(leader)?;
        cluster.converged()?;
        let node = &cluster.nodes[leader];
        ensure!(by_radius(node, "ann", PASSWORD, HOME, None)?.code == wire::ACCESS_ACCEPT);
        ensure!(shop.judge(node, &by_api(PASSWORD, HOME, "laptop"))?["result"] == "accepted");
        for browser in [&mut at_page, &mut at_app] {
            browser.nodes = vec![node.https];
            browser.cookies.retain(|name, _| name == "__Host-device");
        }
        let page = login_page(&mut at_page)?;
        at_page.enter(&page, "cat", PASSWORD)?.sent_to(BACK)?;
        let page = app.authorize(&mut at_app, &[])?;
        at_app.enter(&page, "dan", PASSWORD)?.sent_to(CALLBACK)?;
        all_are(node, &users, json!({"level": "safe", "score": 0}))
    });
}

#[test]
fn sessions_and_missing_data() {
    with_cluster(1, |cluster| {
        let site = with_policy(&cluster.nodes[0])?;
        cases!(
            &site,
            [
                stolen_session_cookies_lead_to_a_step_up,
                a_mac_address_stops_no_login,
                rules_see_the_country
            ]
        )
    });
}

fn stolen_session_cookies_lead_to_a_step_up(site: &Site<'_>) -> Result<()> {
    let (app, user, mut browser) = (
        RelyingParty::create(site, "app", "")?,
        site.user("eve")?,
        site.browser(),
    );
    app.sign_in(&mut browser, &user, &[])?;
    login_page(&mut browser)?.sent_to(BACK)?;
    // The user's own browser can change its address without a prompt.
    browser.source = "127.0.9.9".parse()?;
    app.tokens(&mut browser, &[("prompt", "none")])?;

    browser.cookies.remove("__Host-device").context("no device cookie")?;
    browser.source = SPRAYER.parse()?;
    ensure!(app.callback(&mut browser, &[("prompt", "none")])?["error"] == "login_required");
    ensure!(login_page(&mut browser)?.is_question());
    let page = app.authorize(&mut browser, &[])?;
    app.redeem(&browser.enter(&page, "eve", &user.code())?.sent_to(CALLBACK)?, &[])?
        .json(200)?;
    Ok(())
}

fn a_mac_address_stops_no_login(site: &Site<'_>) -> Result<()> {
    const MAC: &str = "00-11-22-33-44-55";
    site.user("fay")?;
    by_radius(site.node, "fay", PASSWORD, MAC, None)?.state()?;
    site.node
        .api()
        .post("/api/v1/users", &json!({"name": "gus", "password": PASSWORD}))?;
    ensure!(by_radius(site.node, "gus", PASSWORD, MAC, None)?.code == wire::ACCESS_ACCEPT);
    process::text(&site.node.try_quorate(&["doctor", "--json"])?).must_have(["not a MAC address"])?;
    ensure!(by_radius(site.node, "gus", PASSWORD, HOME, None)?.code == wire::ACCESS_REJECT);
    site.audited("login_rejected", json!({"reason": "no_step_up_token"}), "")
        .map(drop)
}

fn rules_see_the_country(site: &Site<'_>) -> Result<()> {
    site.user("hal")?;
    site.node
        .cli("rule create swiss --place CH --application password-only")?;
    ensure!(by_radius(site.node, "hal", PASSWORD, HOME, None)?.code == wire::ACCESS_ACCEPT);
    by_radius(site.node, "hal", PASSWORD, "129.133.0.1", None)?
        .state()
        .map(drop)
}

/// Every client asks for a password, and in a step-up for a code.
fn with_policy(node: &Node) -> Result<Site<'_>> {
    let site = Site::create(node)?;
    node.cli("risk-policy create staff")?;
    node.cli("risk-policy change staff --mode enforce")?;
    node.cli(&format!(
        "application change {APPLICATION} --factor password --risk-policy staff --risk-factor code"
    ))?;
    site.client("wiki", &format!("--portal staff --return-url {BACK}"))?;
    Ok(site)
}

fn by_radius(node: &Node, user: &str, typed: &str, station: &str, state: Option<&str>) -> Result<Reply> {
    let state = state.map(|it| format!("State = {it}\n")).unwrap_or_default();
    let attributes = format!(
        "User-Name = \"{user}\"\nUser-Password = \"{typed}\"\nCalling-Station-Id = \"{station}\"\n\
         Message-Authenticator = 0x00\n{state}"
    );
    radclient::send(node.radius, Habits::default(), &attributes)?.context("no reply")
}

fn by_api(typed: &str, address: &str, device: &str) -> Value {
    let browser = json!({"user_agent": "Firefox/140.0", "cookie": device.repeat(4)});
    json!({"user": "ben", "typed": typed, "address": address, "browser": browser})
}

fn login_page(browser: &mut Browser) -> Result<Response> {
    browser.get(&format!(
        "/login/wiki?{}",
        encode(&[("redirect_uri", BACK), CHALLENGE[0]])
    ))
}

/// Checks the audited rating of each user's last login.
fn all_are(node: &Node, users: &[User], expected: Value) -> Result<()> {
    users.iter().try_for_each(|user| {
        let records = cluster::audit(&node.api(), &user.name)?;
        let last = records.iter().rfind(|it| it["risk"].is_object());
        last.context("no rated login")?["risk"].must_have(expected.clone())?;
        Ok(())
    })
}
