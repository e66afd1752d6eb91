//! The login page of web applications.

mod answers;
mod conversations;
mod isolated;
mod large_requests;
mod nodes;
mod proxies;
mod retries;
mod sso;
mod wanted_pages;
pub mod wiki;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use self::wiki::Proxy;
use super::{Portal, Scenario};
use crate::harness::Browser;

pub const SCENARIOS: &[Scenario] = &[
    ("login: password and code, in ten tabs", |portal| {
        alone(portal, conversations::ten_tabs)
    }),
    ("login: a due password and a first token", |portal| {
        alone(portal, conversations::newcomer)
    }),
    ("login: a choice, a sent code and the phone", |portal| {
        alone(portal, conversations::choice)
    }),
    ("login: a mail link, then an approval", |portal| {
        alone(portal, conversations::answered_elsewhere)
    }),
    ("login: a mail link for a long page", |portal| {
        alone(portal, wanted_pages::mail_link)
    }),
    ("login: a wrong code after a push request", |portal| {
        alone(portal, retries::after_push)
    }),
    ("login: a wrong code after a QR code, without scripts", |portal| {
        alone(portal, retries::after_scan)
    }),
    ("login: a wrong code after an email link", |portal| {
        alone(portal, retries::after_link)
    }),
    ("login: a wrong code before the password", |portal| {
        alone(portal, retries::before_password)
    }),
    ("login: a passkey", |portal| alone(portal, conversations::passkey)),
    ("login: a passkey after a code", |portal| {
        alone(portal, conversations::passkey_after_code)
    }),
    ("login: an answer is signed, bound and redeemed once", |portal| {
        alone(portal, answers::once)
    }),
    ("login: bad links and lost access", |portal| {
        alone(portal, answers::refusals)
    }),
    ("login: set up in the console", |portal| alone(portal, answers::console)),
    ("login: an address counts once it is confirmed", |portal| {
        alone(portal, proxies::own_address)
    }),
    ("login: single sign-on, while a node dies", |portal| {
        alone(portal, sso::only_what_is_missing)
    }),
    ("login: single sign-on sessions are listed and ended", |portal| {
        alone(portal, sso::sessions)
    }),
    ("login: behind nginx", |portal| {
        alone(portal, |portal| proxies::guards(portal, Proxy::Nginx, "nginx"))
    }),
    ("login: behind Traefik", |portal| {
        if !Proxy::Traefik.is_installed() {
            return Ok(());
        }
        alone(portal, |portal| proxies::guards(portal, Proxy::Traefik, "traefik"))
    }),
    ("login: behind Caddy", |portal| {
        alone(portal, |portal| proxies::guards(portal, Proxy::Caddy, "caddy"))
    }),
    ("login: behind HAProxy", |portal| {
        alone(portal, |portal| proxies::guards(portal, Proxy::Haproxy, "haproxy"))
    }),
];

/// Deletes the web applications afterwards: the changes of other scenarios would lock users out of them.
pub fn alone(portal: &mut Portal, scenario: fn(&mut Portal) -> Result<()>) -> Result<()> {
    let played = scenario(portal);
    let api = portal.api()?;
    for client in api.get("/api/v1/clients")?["items"].as_array().context("no clients")? {
        let is_web = client["return_urls"].is_array() || client["identity_provider"].is_object();
        if let Some(id) = client["id"].as_str().filter(|_| is_web) {
            portal.quorate(&["client", "delete", id, "--yes"])?;
        }
    }
    played
}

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
