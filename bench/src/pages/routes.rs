//! The pages to visit. They come from the console's route table, so a new page is measured without a change here.

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::api::Api;

use super::population::{CLIENT, OF_DIRECTORY};

/// A test of the console keeps this file equal to its routes.
const ROUTES: &str = include_str!("../../../node/pages/console/routes.txt");

/// Pages about users, with searches, filters and orders. Admins with scopes visit these too.
pub const ABOUT_USERS: [&str; 39] = [
    "/",
    "/search?q=u000001",
    "/search?q=example",
    "/search?q=nobody",
    "/people/{id}",
    "/audit",
    "/audit?user=u000001",
    "/audit?actor=u000001",
    "/audit?result=accepted",
    "/reports",
    "/people",
    "/people?page=500",
    "/people?q=123",
    "/people?state=locked",
    "/people?factor=none",
    "/people?kind=hotp",
    "/people?role=privileged",
    "/people?directory=office",
    "/people?group=team-1",
    "/people?sort=state",
    "/people?sort=-factors",
    "/people?sort=-role",
    "/people?sort=-login",
    "/people/invite",
    "/rollout",
    "/rollout?show=unreachable",
    "/groups",
    "/groups?q=team-1",
    "/tokens",
    "/tokens?page=500",
    "/tokens?q=123",
    "/tokens?kind=totp",
    "/tokens?state=disabled",
    "/tokens?owner=stock",
    "/tokens?unused=90",
    "/tokens?sort=name",
    "/tokens?sort=kind",
    "/tokens?sort=state",
    "/tokens?sort=-used",
];

/// Every route that a browser can open, followed by the variants in [`ABOUT_USERS`].
pub fn all() -> impl Iterator<Item = &'static str> {
    let routes = ROUTES
        .lines()
        .filter_map(|line| line.strip_prefix("GET")?.split_whitespace().next());
    routes.chain(ABOUT_USERS.into_iter().filter(|page| page.contains('?')))
}

/// The route with its parameters filled in. An error says why it cannot be visited.
pub fn address(api: &Api, route: &str) -> Result<String> {
    ensure!(!route.contains('.'), "a download");
    let list = route.split('/').nth(1).unwrap_or_default();
    let parts = route.split('/').map(|part| fill(api, list, part));
    Ok(parts.collect::<Result<Vec<_>>>()?.join("/"))
}

fn fill(api: &Api, list: &str, part: &str) -> Result<String> {
    let (path, pointer) = match (part, list) {
        ("{role}", _) => return Ok("admin".to_owned()),
        ("{node}", _) => return Ok("1".to_owned()),
        ("{seq}", _) => ("audit?last=1&result=accepted".to_owned(), "/items/0/seq"),
        ("{id}", "people") => (format!("users/{OF_DIRECTORY}"), "/id"),
        ("{id}", "clients") => (format!("clients/{CLIENT}"), "/id"),
        ("{id}", "tokens") => (format!("users/{OF_DIRECTORY}/tokens"), "/items/0/id"),
        ("{id}", _) => (list.to_owned(), "/items/0/id"),
        _ if part.starts_with('{') => bail!("no value for {part}"),
        _ => return Ok(part.to_owned()),
    };
    let answer = api.ask("GET", &format!("/api/v1/{path}"), None)?;
    let value = answer.body.pointer(pointer).context("the site has no such object")?;
    Ok(value.as_str().map_or_else(|| value.to_string(), str::to_owned))
}
