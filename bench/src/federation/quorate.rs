//! Gives a cluster its clients, and gets refresh tokens by signing users in at the portal.

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Person, users};
use quorate_oauth::discovery::{AUTHORIZE, KEYS, TOKEN};
use serde_json::{Value, json};

use super::load::{Endpoint, Provider, Tokens, Workload};
use super::{ALGORITHMS, USERS_PER_CONNECTION};
use crate::usage::pids;
use crate::visitor::{HOST, Site, Visitor};

/// Never visited: the code is read from the link that leads here.
const REDIRECT_URI: &str = "https://app.localhost/callback";

pub fn prepare(cluster: &Cluster, connections: usize) -> Result<Provider> {
    let (api, site) = (cluster.api()?, Site::of(cluster)?);
    let at_portal = Endpoint {
        site: site.clone(),
        host: HOST,
        path: TOKEN,
        pids: pids(cluster)?,
    };
    api.post(
        "/api/v1/portals",
        &json!({"name": "portal", "url": format!("https://{HOST}")}),
    )?;
    let agent = json!({"name": "agent", "role": "auditor", "requests_per_second": 0});
    let (_, agent) = credentials(&api.post("/api/v1/oauth-clients", &agent)?)?;
    let people = cluster.add_users("web", connections * USERS_PER_CONNECTION)?;
    let mut people = Vec::from_iter(people.into_iter().map(|person| (Visitor::new(&site, 0), person)));
    let mut refreshes = Vec::new();
    for algorithm in ALGORITHMS {
        let oidc = json!({"redirect_uris": [REDIRECT_URI], "algorithm": algorithm});
        let client = json!({"name": algorithm, "application": users::APPLICATION, "oidc": oidc});
        let (id, client) = credentials(&api.post("/api/v1/clients", &client)?)?;
        cluster.converged()?;
        let held = people
            .iter_mut()
            .map(|(visitor, person)| sign_in(visitor, person, &id, &client))
            .collect::<Result<_>>()?;
        let key_set = Visitor::new(&site, 0).open(KEYS)?;
        refreshes.push(Workload::refreshes(
            at_portal.clone(),
            &client,
            (algorithm, key_set),
            held,
        ));
    }
    let at_api = Endpoint {
        host: "localhost",
        path: "/api/v1/oauth/token",
        ..at_portal
    };
    Ok(Provider {
        credentials: Workload::credentials(at_api, &agent, connections),
        refreshes,
    })
}

/// The ID of a new client, and the part of a form that authenticates it.
fn credentials(created: &Value) -> Result<(String, String)> {
    let (id, secret) = created["client"]["id"]
        .as_str()
        .zip(created["secret"].as_str())
        .context("no ID or no secret")?;
    Ok((id.to_owned(), format!("client_id={id}&client_secret={secret}")))
}

fn sign_in(visitor: &mut Visitor<'_>, person: &mut Person, id: &str, client: &str) -> Result<Tokens> {
    let mut page = visitor.open(&format!(
        "{AUTHORIZE}?client_id={id}&response_type=code&scope=openid&redirect_uri={REDIRECT_URI}"
    ))?;
    // At the second client, single sign-on answers at once.
    if !page.starts_with(REDIRECT_URI) {
        page = visitor.send(&page, &[("typed", users::PASSWORD), ("user", &person.name)])?;
        page = visitor.send(&page, &[("typed", &person.code()), ("user", &person.name)])?;
    }
    let code = page
        .split_once("code=")
        .and_then(|(_, rest)| rest.split(['&', '"']).next());
    let code = code.with_context(|| format!("no authorization code in {page}"))?;
    let form = format!("{client}&grant_type=authorization_code&code={code}&redirect_uri={REDIRECT_URI}");
    Ok(serde_json::from_str(&visitor.ask("POST", TOKEN, &form)?)?)
}
