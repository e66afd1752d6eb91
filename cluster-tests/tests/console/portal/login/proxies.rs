//! What has to hold behind every proxy.

use anyhow::{Context, Result, ensure};
use cluster_tests::people::PASSWORD;
use serde_json::json;

use super::wiki::{Proxy, Wiki};
use super::{arrives, only_a_password, way_back};
use crate::portal::Portal;
use crate::sign_in::enter;

pub fn guards(portal: &mut Portal, proxy: Proxy, name: &str) -> Result<()> {
    let (wiki, user) = (
        Wiki::behind(proxy, portal, name, only_a_password())?,
        format!("{name}.reader"),
    );
    portal.newcomer(&user)?;
    ensure!(
        portal
            .http(&wiki.url, &["-H", "Remote-User: boss", "-d", "a=b"])?
            .status
            == 303
    );
    ensure!(portal.http(&wiki.url, &["-H", "Sec-Fetch-Mode: cors"])?.status == 401);
    // The verifier of this one stays with curl.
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

    portal.kill_a_node()?;
    headers(portal, &wiki, &user)?;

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
        "Remote-User: boss",
        "remote-groups: boss",
        "Remote-Name: boss",
        "Remote_User: boss",
        "Connection: Remote-User",
        "X-Forwarded-Host: boss.localhost",
    ] {
        let page = portal.http(&wiki.url, &["--http1.1", "-H", header, "-H", header])?;
        let is_true = page.body.contains(&format!("[remote-user: {user}]")) && !page.body.contains("boss");
        let is_refused = page.status == 403 && header.contains('_');
        ensure!(is_true && !page.body.contains('{') || is_refused, "{header}: {page:?}");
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

pub fn location(portal: &Portal, url: &str) -> Result<String> {
    let response = portal.get(url)?;
    let location = response.header("location");
    Ok(location.with_context(|| format!("{response:?}"))?.to_owned())
}
