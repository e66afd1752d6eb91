//! The kinds of load, with their rates per second. Each has its own users, so that none uses up the codes of another.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, http::Request};
use quorate_core::limits::NETWORK_SESSIONS_PER_USER;
use serde_json::json;

use super::{accounting, load::Load};
use crate::federation::quorate::Client;
use crate::radius::access_point::{AccessPoint, Goal};
use crate::radius::servers::{Certificate, Key, add_wifi};
use crate::radius::supplicant::tls_config;
use crate::site::{Site, create_portal, load_assets, sign_in};
use crate::{forward_auth::Proxy, pages};

// A user gets a new code every 30 seconds. At the highest scale, it takes longer than that to go through the users.
const PASSCODE_USERS: usize = 10_000;
const USERS: usize = 1_000;

/// Nodes remember a wrong code for a week, so these users repeat theirs. Each has enough of them to be locked out.
const WRONG_USERS: usize = 100;
const WRONG_CODES_PER_USER: usize = 10;

/// Creating each one takes an Argon2id hash.
const WIFI_USERS: usize = 16;

/// Nodes remember a device for 30 days, so the set is fixed. Each user has more devices than sessions for
/// re-authentication, so every login is a full one.
const WIFI_DEVICES: usize = WIFI_USERS * 2 * NETWORK_SESSIONS_PER_USER;

/// With the default of several hours, sessions would accumulate for the whole run.
const SESSION_MS: u64 = 600_000;

const CONSOLE_PAGES: [&str; 6] = ["/", "/people", "/tokens", "/audit", "/reports", "/search?q=vpn0001"];

pub fn prepare<'a>(cluster: &'a Cluster, site: &'a Site) -> Result<Vec<Load<'a>>> {
    create_portal(cluster)?;
    let lifetimes = json!({"idle_ms": SESSION_MS, "absolute_ms": SESSION_MS});
    cluster.api()?.patch("/api/v1/console", &lifetimes)?;
    let loads = vec![
        accepts(cluster)?,
        rejects(cluster)?,
        reports(cluster)?,
        peap(cluster)?,
        sign_ins(cluster, site)?,
        refreshes(cluster, site)?,
        pass_checks(cluster, site)?,
        portal_pages(cluster, site)?,
        console_pages(cluster)?,
    ];
    cluster.converged()?;
    Ok(loads)
}

fn accepts(cluster: &Cluster) -> Result<Load<'_>> {
    let mut users = cluster.add_users("vpn", PASSCODE_USERS)?;
    Ok(Load::new("RADIUS accepts", 30.0, move |number| {
        cluster.accepts(number % cluster.nodes.len(), &mut users[number % PASSCODE_USERS])
    }))
}

/// Wrong codes, which eventually lock their users out, alternate with unknown names that never repeat.
fn rejects(cluster: &Cluster) -> Result<Load<'_>> {
    let users = cluster.add_users("wrong", WRONG_USERS)?;
    Ok(Load::new("RADIUS rejects", 5.0, move |number| {
        let (user, unknown) = (&users[number / 2 % WRONG_USERS], format!("unknown{number}"));
        let name = [&user.name, &unknown][number % 2];
        let code = user.wrong_code((number / 2 / WRONG_USERS % WRONG_CODES_PER_USER) as u32);
        let reply = cluster.passcode_login(number % cluster.nodes.len(), name, &code)?;
        ensure!(reply.is_reject(), "{name} was not rejected: {reply:?}");
        Ok(())
    }))
}

fn reports(cluster: &Cluster) -> Result<Load<'_>> {
    let users = cluster.add_users("online", USERS)?;
    Ok(Load::new("RADIUS accounting", 10.0, move |number| {
        accounting::report(cluster, &users, number)
    }))
}

fn peap(cluster: &Cluster) -> Result<Load<'_>> {
    let certificate = Certificate::generate(Key::Rsa)?;
    let users = Vec::from_iter((0..WIFI_USERS).map(|number| format!("wifi{number}")));
    add_wifi(cluster, &certificate, &users)?;
    let (tls, servers) = (tls_config(&certificate.ca_pem)?, cluster.servers());
    Ok(Load::new("PEAP logins", 3.0, move |number| {
        let [.., high, low] = (number % WIFI_DEVICES).to_be_bytes();
        let access_point = AccessPoint {
            tls: tls.clone(),
            users: &users[number % WIFI_USERS..],
            device: Some([2, 0, 0, 0, high, low]),
        };
        access_point
            .drive(servers[number % servers.len()], 1, Goal::LogIn(Duration::ZERO))
            .map(drop)
    }))
}

fn sign_ins<'a>(cluster: &Cluster, site: &'a Site) -> Result<Load<'a>> {
    let (client, mut users) = (Client::create(cluster, "RS256")?, cluster.add_users("oidc", USERS)?);
    Ok(Load::new("OpenID Connect sign-ins", 0.5, move |number| {
        client
            .sign_in(&mut site.browser(number), &mut users[number % USERS])
            .map(drop)
    }))
}

fn refreshes<'a>(cluster: &Cluster, site: &'a Site) -> Result<Load<'a>> {
    let (client, mut users) = (Client::create(cluster, "ES256")?, cluster.add_users("refresh", USERS)?);
    let same_client = client.clone();
    Ok(Load::with_session(
        "OpenID Connect refreshes",
        2.5,
        move |number| client.sign_in(&mut site.browser(number), &mut users[number % USERS]),
        move |tokens, number| same_client.refresh(&mut site.browser(number), tokens),
    ))
}

fn pass_checks<'a>(cluster: &Cluster, site: &'a Site) -> Result<Load<'a>> {
    let (proxy, mut users) = (Proxy::create(cluster)?, cluster.add_users("wiki", USERS)?);
    Ok(Load::with_session(
        "web pass checks",
        3.0,
        move |number| proxy.sign_in(&mut site.browser(number), &mut users[number % USERS]),
        move |check: &mut Request, number| {
            let head = site.client(number).send(check)?.head;
            ensure!(
                head.contains("\nremote-user: wiki"),
                "the pass was not accepted: {head}"
            );
            Ok(())
        },
    ))
}

fn portal_pages<'a>(cluster: &Cluster, site: &'a Site) -> Result<Load<'a>> {
    let mut users = cluster.add_users("portal", USERS)?;
    let start = move |number: usize| {
        let mut browser = site.browser(number);
        let page = browser.get("/")?;
        load_assets(&mut browser, &page)?;
        sign_in(&mut browser, &page, &mut users[number % USERS])?.text()?;
        anyhow::Ok(browser)
    };
    Ok(Load::with_session("portal pages", 1.0, start, |browser, _| {
        ensure!(
            browser.get("/")?.text()?.contains("/factors/"),
            "the page lists no token"
        );
        Ok(())
    }))
}

fn console_pages(cluster: &Cluster) -> Result<Load<'_>> {
    let administrator = cluster.add_users("admin", 1)?.remove(0).name;
    cluster.api()?.force_role(&administrator, "super_admin")?;
    Ok(Load::with_session(
        "console pages",
        0.3,
        move |_| pages::visitor::Visitor::sign_in(cluster, &administrator),
        |visitor, number| visitor.fetch(CONSOLE_PAGES[number % CONSOLE_PAGES.len()]).map(drop),
    ))
}
