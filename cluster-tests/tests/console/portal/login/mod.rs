//! The login page of web applications.

mod answers;
mod conversations;
mod proxies;
mod wiki;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use self::wiki::Proxy;
use super::Scenario;
use crate::harness::Browser;

pub const SCENARIOS: &[Scenario] = &[
    ("login: password and code, in ten tabs", conversations::ten_tabs),
    ("login: a due password and a first token", conversations::newcomer),
    ("login: a choice, a sent code and the phone", conversations::choice),
    ("login: a passkey", conversations::passkey),
    ("login: an answer is signed, bound and redeemed once", answers::once),
    ("login: bad links and lost access", answers::refusals),
    ("login: set up in the console", answers::console),
    ("login: behind nginx", |portal| {
        proxies::guards(portal, Proxy::Nginx, "nginx")
    }),
    ("login: behind Traefik", |portal| {
        proxies::guards(portal, Proxy::Traefik, "traefik")
    }),
    ("login: behind Caddy", |portal| {
        proxies::guards(portal, Proxy::Caddy, "caddy")
    }),
    ("login: behind HAProxy", |portal| {
        proxies::guards(portal, Proxy::Haproxy, "haproxy")
    }),
];

fn only_a_password() -> Value {
    json!({"factors": [["password"]]})
}

/// Waits until the application shows that it has this user.
fn arrives(browser: &Browser, user: &str) -> Result<()> {
    browser.see(&format!("[remote-user: {user}]"))
}

/// Where the login page sends a browser that is signed in.
fn way_back(browser: &Browser, login: &str) -> Result<String> {
    let page = browser.get(login)?;
    let url = page.header("refresh").and_then(|value| value.strip_prefix("0; url="));
    Ok(url.with_context(|| format!("no answer: {page:?}"))?.to_owned())
}
