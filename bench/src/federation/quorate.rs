//! Gives a cluster its clients, and gets refresh tokens by signing users in at the portal.

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Person, http::Browser, users};
use quorate_oauth::discovery::{AUTHORIZE, KEYS, TOKEN};
use serde_json::{Value, json};

use super::load::{Endpoint, Provider, Tokens, Workload};
use super::{ALGORITHMS, USERS_PER_CONNECTION};
use crate::site::{HOST, Site, create_portal, sign_in};
use crate::usage::pids;

/// Never visited: the code is read from the response that leads here.
const REDIRECT_URI: &str = "https://app.localhost/callback";

pub fn prepare(cluster: &Cluster, connections: usize) -> Result<Provider> {
    let (api, site) = (cluster.api()?, Site::of(cluster)?);
    let at_portal = Endpoint {
        site: site.clone(),
        host: HOST,
        path: TOKEN,
        pids: pids(cluster)?,
    };
    create_portal(cluster)?;
    let agent = json!({"name": "agent", "role": "auditor", "requests_per_second": 0});
    let (_, agent) = credentials(&api.post("/api/v1/oauth-clients", &agent)?)?;
    let people = cluster.add_users("web", connections * USERS_PER_CONNECTION)?;
    let mut people = Vec::from_iter(people.into_iter().map(|person| (site.browser(0), person)));
    let mut refreshes = Vec::new();
    for algorithm in ALGORITHMS {
        let client = Client::create(cluster, algorithm)?;
        let held = people
            .iter_mut()
            .map(|(browser, person)| client.sign_in(browser, person))
            .collect::<Result<_>>()?;
        let key_set = site.client(0).get(KEYS)?.text()?;
        refreshes.push(Workload::refreshes(
            at_portal.clone(),
            &client.credentials,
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

/// A client that uses OpenID Connect.
#[derive(Clone)]
pub struct Client {
    id: String,
    credentials: String,
}

impl Client {
    pub fn create(cluster: &Cluster, algorithm: &str) -> Result<Self> {
        let oidc = json!({"redirect_uris": [REDIRECT_URI], "algorithm": algorithm});
        let client = json!({"name": algorithm, "application": users::APPLICATION, "oidc": oidc});
        let (id, credentials) = credentials(&cluster.api()?.post("/api/v1/clients", &client)?)?;
        cluster.converged()?;
        Ok(Self { id, credentials })
    }

    pub fn sign_in(&self, browser: &mut Browser, person: &mut Person) -> Result<Tokens> {
        let Self { id, credentials } = self;
        let mut page = browser.get(&format!(
            "{AUTHORIZE}?client_id={id}&response_type=code&scope=openid&redirect_uri={REDIRECT_URI}"
        ))?;
        // At the second client, single sign-on answers at once.
        if page.is_question() {
            page = sign_in(browser, &page, person)?;
        }
        let callback = page.sent_to(REDIRECT_URI)?;
        let code = callback["code"].as_str().context("no code")?;
        let form = format!("{credentials}&grant_type=authorization_code&code={code}&redirect_uri={REDIRECT_URI}");
        Ok(serde_json::from_str(&browser.visit("POST", TOKEN, &form)?.text()?)?)
    }

    pub fn refresh(&self, browser: &mut Browser, tokens: &mut Tokens) -> Result<()> {
        let (credentials, token) = (&self.credentials, &tokens.refresh_token);
        let form = format!("{credentials}&grant_type=refresh_token&refresh_token={token}");
        tokens.replace_with(&browser.visit("POST", TOKEN, &form)?.text()?)
    }
}
