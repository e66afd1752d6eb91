//! After signing in, a visitor is on the page that they asked for, and never on another site.

use anyhow::{Result, ensure};
use cluster_tests::users::PASSWORD;
use serde_json::json;

use super::proxies::location;
use super::wiki::{Proxy, Wiki};
use super::{arrives, way_back};
use crate::portal::Portal;
use crate::sign_in::enter;

/// Leaves the user signed in.
pub fn returns_to_each(portal: &Portal, wiki: &Wiki, user: &str) -> Result<()> {
    // Percent-encoding this once more would triple much of it.
    let dashboard = format!("/explore?{}#panel-2", "q=%7B%22a%22:%22b%22%7D&".repeat(320));
    for page in [
        "/guide?v=2#/setup?step=3",
        "/archive/https://example.org//a",
        "//elsewhere.invalid/a",
        &dashboard,
        &format!("/sso?request={}", noise(6_000)),
    ] {
        portal.forget_cookies()?;
        portal.open(&wiki.at(page))?;
        enter(portal, user, PASSWORD)?;
        is_at(portal, user, &wiki.at(page))?;
    }

    // The login page still knows the user, and asks nothing.
    portal.devtools(
        "Network.deleteCookies",
        json!({"name": pass_cookie(portal)?, "url": wiki.url}),
    )?;
    ensure!(portal.get(&wiki.url)?.status == 303);
    portal.open(&wiki.at("/guide#faq"))?;
    is_at(portal, user, &wiki.at("/guide#faq"))?;

    for (state, page) in [
        ("//elsewhere.invalid", "//elsewhere.invalid"),
        ("https://elsewhere.invalid", "/"),
        (".elsewhere.invalid", "/"),
        ("/%0D%0Alocation:%20https://elsewhere.invalid", "/"),
        ("z.damaged", "/"),
    ] {
        let found = location(portal, &wiki.at(&format!("/.quorate/return?state={state}")))?;
        ensure!(found == wiki.at(page), "{state}: {found}");
    }

    // The way back from this one would not fit through nginx.
    let too_long = portal.other_browser()?.get(&wiki.at(&format!("/{}", noise(8_000))))?;
    let back = way_back(portal, too_long.header("location").unwrap_or_default())?;
    ensure!(back.ends_with("&state=%2F"), "{back}");
    Ok(())
}

/// The link's page takes the sign-in from a cookie, which has no room for a long page.
pub fn mail_link(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["link"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "reports", application)?;
    portal.newcomer("wilma")?;
    portal.reach_at("wilma", "wilma@example.org")?;
    let (page, first) = (wiki.at(&format!("/{}#total", noise(6_000))), portal.tab()?);
    portal.open(&page)?;
    enter(portal, "wilma", PASSWORD)?;
    portal.new_tab()?;
    portal.open(&portal.inbox.next("wilma@example.org")?.link()?)?;
    portal.click("Yes, sign in")?;
    is_at(portal, "wilma", &wiki.at("/"))?;
    portal.switch_to(&first)?;
    is_at(portal, "wilma", &page)
}

fn is_at(portal: &Portal, user: &str, url: &str) -> Result<()> {
    arrives(portal, user)?;
    let found = portal.script("return location.href", json!([]))?;
    ensure!(found == url, "{url:.100} has led to {:.100}", found.to_string());
    Ok(())
}

/// The name of the cookie with the pass, at the application that is open.
fn pass_cookie(portal: &Portal) -> Result<String> {
    let jar = portal.devtools("Network.getCookies", json!({}))?;
    let cookies = jar["cookies"].as_array().into_iter().flatten();
    let mut names = cookies.filter_map(|cookie| cookie["name"].as_str());
    Ok(names.find(|name| !name.ends_with("verifier")).unwrap_or("").to_owned())
}

/// Characters of base64url that do not compress.
pub fn noise(length: usize) -> String {
    const ALPHABET: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let next = |state: &u64| Some(state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1));
    let states = std::iter::successors(Some(1), next).take(length);
    states
        .map(|state| char::from(ALPHABET[(state >> 58) as usize]))
        .collect()
}
