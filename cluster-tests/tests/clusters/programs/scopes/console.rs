//! Opens every page of the console, and submits every form.

use anyhow::{Context, Result, ensure};
use cluster_tests::Expect;
use cluster_tests::http::{Browser, Response, encode};

use super::site::{INSIDE, Site, Target, form_token};

const ROUTES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../node/pages/console/routes.txt");

/// What the pages show of the outside: a mark, or another status than for something that does not exist.
pub fn traces(site: &Site<'_>, browser: &mut Browser, may_change: bool) -> Result<Vec<String>> {
    let mut traces = Vec::new();
    for line in std::fs::read_to_string(ROUTES)?.lines() {
        let mut words = line.split_whitespace();
        let (method, route) = words.next().zip(words.next()).context("not a route")?;
        // This one would end the session.
        if method == "POST" && (!may_change || route == "/account/end-sessions") {
            continue;
        }
        let mut visit = |address: &str, target: &Target| -> Result<Response> {
            let form = match method {
                "GET" => String::new(),
                _ => form(&form_token(browser)?, target)?,
            };
            let response = browser.visit(method, address, &form)?;
            let mark = site.mark_in(&format!("{address} {form}"), &response.body);
            traces.extend(mark.map(|it| format!("{method} {address} shows {it}")));
            Ok(response)
        };
        let mut differences = Vec::new();
        let [outside, missing] = [&site.outside, &site.missing].map(|it| addresses(method, route, it));
        for (outside, missing) in outside.iter().zip(&missing) {
            let statuses = [visit(outside, &site.outside)?, visit(missing, &site.missing)?].map(|it| it.status);
            if statuses[0] != statuses[1] {
                differences.push(format!("{method} {outside} and {missing} answer {statuses:?}"));
            } else if statuses[0] == 403 {
                break;
            }
        }
        if method == "GET" && route.contains('{') {
            for address in site.inside.addresses(route) {
                visit(&address, &site.inside)?;
            }
        }
        traces.extend(differences);
    }
    // Each record has a page with more than the list shows.
    let records = site.root.get("/api/v1/audit?last=1")?["next"].as_u64();
    for address in (0..=records.context("no records")?.min(60)).map(|seq| format!("/audit/{seq}")) {
        let mark = site.mark_in("", &browser.get(&address)?.body);
        traces.extend(mark.map(|it| format!("{address} shows {it}")));
    }
    browser.get("/people")?.text()?.must_have([INSIDE])?;
    Ok(traces)
}

/// Staff see the user inside, and themselves.
pub fn counts_only_the_inside(site: &Site<'_>, browser: &mut Browser) -> Result<()> {
    browser.get("/people")?.text()?.must_have([">2 users<"])?;
    browser.get("/tokens")?.text()?.must_have([">3 tokens<"])?;
    let mut read = || -> Result<Vec<String>> {
        let pages = [
            "/",
            "/people",
            "/tokens",
            "/groups",
            "/rollout",
            "/reports",
            "/audit",
            "/radius-sessions",
        ];
        pages.iter().map(|page| Ok(words(browser.get(page)?.main()))).collect()
    };
    let before = read()?;
    site.grow_outside()?;
    for (before, after) in before.iter().zip(read()?) {
        ensure!(*before == after, "a page has changed from {before} to {after}");
    }
    Ok(())
}

fn addresses(method: &str, route: &str, target: &Target) -> Vec<String> {
    let mut addresses = target.addresses(route);
    if method == "GET" && !route.contains('{') {
        addresses.extend(target.queries().map(|query| format!("{route}{query}")));
    }
    addresses
}

/// The fields by which forms name a user or a row.
fn form(form_token: &str, target: &Target) -> Result<String> {
    let row = |id: &str| -> Result<String> {
        let (_, digits) = id.rsplit_once('-').context("not an ID")?;
        Ok(u64::from_str_radix(digits, 16)?.to_string())
    };
    Ok(encode(&[
        ("form_token", form_token),
        ("user", &target.name),
        ("client", "gateway"),
        ("do", "disable"),
        ("row", &row(&target.user)?),
        ("row", &row(&target.token)?),
    ]))
}

/// The text of a page without its times, which are relative.
fn words(html: &str) -> String {
    let parts = html.split('<').filter(|part| !part.starts_with("time"));
    parts.filter_map(|part| Some(part.split_once('>')?.1)).collect()
}
