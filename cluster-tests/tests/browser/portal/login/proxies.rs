//! What has to hold behind every proxy.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::Request;
use cluster_tests::users::PASSWORD;
use serde_json::json;

use super::wiki::{Proxy, Wiki};
use super::{arrives, large_requests, only_a_password, wanted_pages, way_back};
use crate::portal::{Portal, enrol::confirm};
use crate::sign_in::enter;

pub fn guards(portal: &mut Portal, proxy: Proxy, name: &str) -> Result<()> {
    let wiki = Wiki::behind(proxy, portal, name, only_a_password())?;
    let user = format!("{name}.reader");
    portal.newcomer(&user)?;
    let post = Request::post(&wiki.url).header("Remote-User", "boss").form("a=b");
    ensure!(portal.http(post)?.status == 303);
    ensure!(
        portal
            .http(Request::get(&wiki.url).header("Sec-Fetch-Mode", "cors"))?
            .status
            == 401
    );
    // Chromium never gets the verifier of this one.
    let foreign = location(portal, &wiki.url)?;
    portal.open(&wiki.at("/a%2Fb?c=d&e=%26"))?;
    enter(portal, &user, PASSWORD)?;
    arrives(portal, &user)?;
    ensure!(portal.path()? == "/a%2Fb?c=d&e=%26");
    let returned = portal.get(&way_back(portal, &foreign)?)?;
    ensure!(
        returned.status == 303 && returned.header("set-cookie").is_none(),
        "{returned:?}"
    );
    ensure!(location(portal, &wiki.at("/.quorate/return?state=@elsewhere.invalid"))? == wiki.at("/"));

    wanted_pages::returns_to_each(portal, &wiki, &user)?;
    large_requests::pass(portal, &wiki, &user)?;

    portal.kill_a_node()?;
    headers(portal, &wiki, &user)?;
    email(portal, &wiki, &user)?;

    // A link ends nothing. The browser keeps its pass, so it is the nodes that refuse it afterwards.
    let sign_out = location(portal, &wiki.at("/.quorate/sign-out"))?;
    ensure!(portal.get(&sign_out)?.status == 200 && portal.get(&wiki.url)?.status == 200);
    ensure!(portal.post(&sign_out, &[])?.body.contains("You are signed out."));
    ensure!(portal.get(&wiki.url)?.status == 303);
    portal.open(&wiki.url)?;
    enter(portal, &user, PASSWORD)?;
    arrives(portal, &user)?;
    // The other nodes get no time to learn of it.
    portal.cluster.nodes[portal.cluster.leader()?].quorate(&["user", "disable", &user])?;
    for _ in &portal.cluster.nodes {
        ensure!(portal.get(&wiki.url)?.status == 303);
    }
    portal.quorate(&["client", "change", name, "--return-url", "https://moved.localhost/"])?;
    ensure!(portal.get(&wiki.url)?.status == 403);
    Ok(())
}

/// The application gets what the cluster says about the user now, and nothing that the visitor says.
fn headers(portal: &Portal, wiki: &Wiki, user: &str) -> Result<()> {
    for header in [
        ("Remote-User", "boss"),
        ("remote-groups", "boss"),
        ("Remote-Name", "boss"),
        ("Remote-Email", "boss@example.org"),
        ("Remote_User", "boss"),
        ("Remote_Email", "boss@example.org"),
        ("Connection", "Remote-User"),
        ("X-Forwarded-Host", "boss.localhost"),
    ] {
        let page = portal.http(Request::get(&wiki.url).headers(&[header, header]))?;
        let is_true = page.body.contains(&format!("[remote-user: {user}]")) && !page.body.contains("boss");
        let is_refused = page.status == 403 && header.0.contains('_');
        ensure!(
            is_true && !page.body.contains('{') || is_refused,
            "{header:?}: {page:?}"
        );
    }
    let mut groups = Vec::from_iter((0..200).map(|number| format!("readers of the wiki of department {number}")));
    groups.push("a,admins".to_owned());
    let change = json!({"groups": groups, "display_name": "Zoë"});
    portal.api()?.patch(&format!("/api/v1/users/{user}"), &change)?;
    let page = portal.post(&wiki.at("/edit"), &[("text", "hello")])?;
    for part in [
        "[post /edit",
        "text=hello]",
        "name: zo%c3%ab]",
        "groups: a%2cadmins,readers",
        "department 99]",
    ] {
        ensure!(page.body.contains(part), "{part}: {page:?}");
    }
    Ok(())
}

/// The application gets an address only while it is confirmed and in use.
fn email(portal: &Portal, wiki: &Wiki, user: &str) -> Result<()> {
    let shown = || -> Result<String> {
        let page = portal.http(Request::get(&wiki.url).header("Remote-Email", "boss@example.org"))?;
        ensure!(page.status == 200 && !page.body.contains("boss"), "{page:?}");
        Ok(page.body)
    };
    let tokens = format!("/api/v1/users/{user}/tokens");
    let unconfirmed = json!({"kind": "email", "address": "boss@example.org"});
    portal.api()?.post(&tokens, &unconfirmed)?;
    ensure!(!shown()?.contains('@'));
    let address = format!("{user}@example.org");
    let confirmed = json!({"kind": "email", "address": address, "verified": true});
    let created = portal.api()?.post(&tokens, &confirmed)?;
    ensure!(shown()?.contains(&format!("[remote-email: {address}]")));
    portal.quorate(&["token", "disable", created["token"]["id"].as_str().context("no ID")?])?;
    ensure!(!shown()?.contains('@'));
    Ok(())
}

/// Users can type any address at a portal. Only the code that is sent there makes it theirs.
pub fn own_address(portal: &mut Portal) -> Result<()> {
    let url = portal.url_for("typed");
    portal.quorate(&["portal", "create", "typed", "--url", &url, "--own-addresses", "email"])?;
    let wiki = Wiki::behind(Proxy::Nginx, portal, "tracker", only_a_password())?;
    portal.newcomer("wim")?;
    portal.open(&wiki.url)?;
    enter(portal, "wim", PASSWORD)?;
    arrives(portal, "wim")?;
    let has_no_address = || -> Result<()> {
        let page = portal.get(&wiki.url)?;
        ensure!(page.status == 200 && !page.body.contains('@'), "{page:?}");
        Ok(())
    };
    let claim = |address: &str| {
        portal.open(&format!("{url}/enrol"))?;
        portal.click("Code by email")?;
        portal.fill("Your email address", address)?;
        portal.click("Send me a code")?;
        portal.inbox.next(address)?.code()
    };
    portal.open(&format!("{url}/sign-in"))?;
    enter(portal, "wim", PASSWORD)?;

    claim("boss@example.org")?;
    has_no_address()?;
    let tokens = portal.api()?.get("/api/v1/users/wim/tokens")?;
    let token = tokens["items"][0]["id"].as_str().context("no token")?;
    for action in ["disable", "enable"] {
        portal.quorate(&["token", action, token])?;
    }
    has_no_address()?;
    portal.quorate(&["token", "delete", token, "--yes"])?;

    confirm(portal, &claim("wim@example.org")?)?;
    portal.see("Setup complete")?;
    portal.open(&wiki.url)?;
    portal.see("[remote-email: wim@example.org]")?;
    portal.quorate(&["portal", "delete", "typed"]).map(drop)
}

pub fn location(portal: &Portal, url: &str) -> Result<String> {
    let response = portal.get(url)?;
    let location = response.header("location");
    Ok(location.with_context(|| format!("{response:?}"))?.to_owned())
}
