//! OAuth clients of Quorate's own API.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, Pairs, Response, between, changed, encode};
use cluster_tests::{Environment, Expect, limits, otp, users::PASSWORD, wait, with_cluster_on};
use serde_json::{Value, json};

use super::relying_party::{RelyingParty, basic, bearer};
use super::site::{Site, User};
use super::text;

pub struct ApiClient {
    id: String,
    secret: String,
    pub http: Browser,
}

#[test]
fn access_tokens_reach_only_what_their_client_allows() {
    // By default, loopback can read the metrics without a token.
    with_cluster_on(Environment::with_sections("[metrics]\nnetworks = []"), 1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(
            &site,
            [
                roles_endpoints_and_scopes,
                networks_and_rates,
                rotation_and_disable,
                logins,
                password_grant,
                own_factors,
                a_users_token_reaches_nothing_else
            ]
        )
    });
}

fn roles_endpoints_and_scopes(site: &Site<'_>) -> Result<()> {
    let agent = ApiClient::create(site, "hr", "--role admin --token-lifetime-s 300")?;
    let token = agent.token(&[])?.json(200)?;
    token.must_have(json!({"token_type": "Bearer", "expires_in": 300, "refresh_token": null}))?;
    site.audited("tokens_issued", json!({}), r#""oauth_client":"hr""#)?;
    agent.post(&token, "users", &json!({"name": "hired"}))?.json(201)?;
    let record = site.audited("create_user", json!({"actor_name": "hr"}), "")?;
    text(&record["actor"]).must_have([&agent.id])?;
    agent
        .post(
            &token,
            "oauth-clients",
            &json!({"name": "higher", "role": "super_admin"}),
        )?
        .json(403)?;
    agent.get(&token, "me/tokens")?.json(403)?;
    agent
        .token(&[("grant_type", "password")])?
        .fails(400, "unauthorized_client")?;

    let narrow = agent.token(&[("scope", "listUsers")])?.json(200)?;
    agent.get(&narrow, "users")?.json(200)?;
    agent.get(&narrow, "clients")?.json(403)?;
    agent.call(&narrow, "GET", "/metrics", "")?.json(403)?;
    agent.get(&token, "clients")?.json(200)?;

    // Changes apply to the tokens that were issued before them.
    site.node
        .cli("oauth-client change hr --role auditor --endpoint createUser --endpoint metrics")?;
    agent.post(&token, "users", &json!({"name": "another"}))?.json(403)?;
    agent.get(&token, "users")?.json(403)?;
    agent.token(&[("scope", "listUsers")])?.fails(400, "invalid_scope")?;
    agent.call(&token, "GET", "/metrics", "")?.body.must_have([
        "quorate_federation_events_total{kind=\"tokens_issued\",reason=\"\"} 2\n",
        "quorate_federation_events_total{kind=\"federation_rejected\",reason=\"not_allowed\"} 2\n",
    ])
}

fn networks_and_rates(site: &Site<'_>) -> Result<()> {
    let agent = ApiClient::create(site, "limited", "--role auditor --network 127.0.0.0/8")?;
    let token = agent.token(&[])?.json(200)?;
    site.node.cli("oauth-client change limited --network 192.0.2.0/24")?;
    agent.get(&token, "users")?.json(401)?;
    agent.token(&[])?.fails(400, "unauthorized_client")?;
    site.explained("not_allowed", "127.0.0.1 is not in its networks")?;

    site.node
        .cli("oauth-client change limited --network= --requests-per-second 1")?;
    let requests: [&dyn Fn() -> Result<Response>; 2] = [&|| agent.get(&token, "users"), &|| agent.token(&[])];
    for request in requests {
        let limited = wait::until("429", limits::READY, || request().ok().filter(|it| it.status == 429))?;
        limited.head.must_have(["retry-after: 1\r"])?;
    }
    wait::until_ok("the limit to pass", limits::READY, || {
        agent.get(&token, "users")?.json(200)
    })
    .map(drop)
}

fn rotation_and_disable(site: &Site<'_>) -> Result<()> {
    let old = ApiClient::create(site, "rotated", "--role auditor")?;
    ensure!(!site.node.cli("oauth-client show rotated --json")?.contains(&old.secret));
    let new = ApiClient::shown_by(site, "oauth-client rotate-secret rotated --keep-current")?;
    let (old_token, new_token) = (old.token(&[])?.json(200)?, new.token(&[])?.json(200)?);
    site.node.cli("oauth-client change rotated --retire-previous-secrets")?;
    old.token(&[])?.fails(401, "invalid_client")?;
    site.explained("client_authentication", "rotated")?;
    old.get(&old_token, "users")?.json(401)?;
    new.get(&new_token, "users")?.json(200)?;

    site.node.cli("oauth-client disable rotated")?;
    new.token(&[])?.fails(401, "invalid_client")?;
    new.get(&new_token, "users")?.json(401)?;
    site.node.cli("oauth-client enable rotated")?;
    new.get(&new_token, "users")?.json(401)?;
    new.get(&new.token(&[])?.json(200)?, "users")?.json(200).map(drop)
}

fn logins(site: &Site<'_>) -> Result<()> {
    site.client("shop", "--api")?;
    let (agent, user) = (ApiClient::create(site, "shop", "--client shop")?, site.user("alice")?);
    let token = agent.token(&[])?.json(200)?;
    let challenge = agent
        .post(&token, "logins", &json!({"user": "alice", "typed": PASSWORD}))?
        .json(200)?;
    let answer = json!({"user": "alice", "typed": user.code(), "state": challenge["state"]});
    agent
        .post(&token, "logins", &answer)?
        .json(200)?
        .must_have(json!({"result": "accepted"}))?;
    site.audited("login_accepted", json!({"user": "alice", "client": "shop"}), "")?;
    agent.get(&token, "users")?.json(403).map(drop)
}

fn password_grant(site: &Site<'_>) -> Result<()> {
    let (client, user) = (
        ApiClient::create(site, "intranet", "--portal staff")?,
        site.user("bob")?,
    );
    client.token(&[])?.fails(400, "unauthorized_client")?;
    client.password("bob", "wrong")?.fails(400, "invalid_grant")?;
    let (challenge, code) = (client.password("bob", PASSWORD)?.json(400)?, user.code());
    challenge.must_have(json!({"error": "mfa_required", "access_token": null}))?;
    ApiClient::create(site, "other", "--portal staff")?
        .follow_up(&challenge, &code)?
        .fails(400, "invalid_grant")?;
    let token = client.follow_up(&challenge, &code)?.json(200)?;
    for used_or_missing in [&*code, ""] {
        client
            .follow_up(&client.password("bob", PASSWORD)?.json(400)?, used_or_missing)?
            .json(400)?;
    }
    client.get(&token, "me/tokens")?.json(200)?;
    site.node.cli("user disable bob")?;
    client.get(&token, "me/tokens")?.json(401).map(drop)
}

fn own_factors(site: &Site<'_>) -> Result<()> {
    let client = ApiClient::create(site, "phone", "--portal staff")?;
    let token = client.sign_in(&site.user("carol")?)?;
    let count = || {
        client.get(&token, "me/tokens")?.json(200)?["items"]
            .as_array()
            .map(Vec::len)
            .context("no items")
    };
    let delete = |id: &Value| client.call(&token, "DELETE", &format!("/api/v1/me/tokens/{}", text(id)), "");
    client
        .post(&token, "me/tokens", &json!({"secret_base32": "A".repeat(32)}))?
        .json(422)?;
    let created = client.post(&token, "me/tokens", &json!({"kind": "totp"}))?;
    let id = created.json(201)?["token"]["id"].take();
    let seed = between(&created.body, "secret=", "&")
        .and_then(otp::seed_from_base32)
        .context("no secret")?;
    let verify = |code| {
        client.post(
            &token,
            &format!("me/tokens/{}/verify", text(&id)),
            &json!({"code": code}),
        )
    };
    verify(otp::wrong_code(&seed, 1))?.json(422)?;
    verify(otp::code(&seed, otp::timestep()))?.json(204)?;
    ensure!(count()? == 2);
    delete(&id)?.json(204)?;
    ensure!(count()? == 1);

    site.user("dave")?;
    let foreign = site.node.cli_json("token list dave")?;
    ensure!(foreign[0]["id"].is_string());
    delete(&foreign[0]["id"])?.json(404)?;
    ensure!(site.node.cli_json("token list dave")? == foreign);
    Ok(())
}

/// Tries every operation of the API, with the token of a super admin.
fn a_users_token_reaches_nothing_else(site: &Site<'_>) -> Result<()> {
    let (client, user) = (
        ApiClient::create(site, "desk", "--portal staff --requests-per-second 0")?,
        site.user("erin")?,
    );
    site.node.api().set_role("erin", "super_admin")?;
    let (token, document) = (client.sign_in(&user)?, site.node.api().get("/api/v1/openapi.json")?);
    let mut tried = 0;
    for (pattern, operations) in document["paths"].as_object().context("no paths")? {
        let path = pattern.replace("{user}", "erin").replace(['{', '}'], "");
        for (method, operation) in operations.as_object().context("no operations")? {
            if !path.contains("/me/") && operation["security"].is_null() {
                client
                    .call(&token, &method.to_uppercase(), &path, "")?
                    .json(403)
                    .context(path.clone())?;
                tried += 1;
            }
        }
    }
    ensure!(tried > 100);
    client.call(&token, "GET", "/metrics", "")?.json(403)?;

    let app = RelyingParty::create(site, "wiki", "")?;
    app.userinfo(&token)?.fails(401, "invalid_token")?;
    client
        .get(&app.sign_in(&mut site.browser(), &user, &[])?, "me/tokens")?
        .json(401)
        .map(drop)
}

impl ApiClient {
    pub fn create(site: &Site<'_>, name: &str, options: &str) -> Result<Self> {
        Self::shown_by(site, &format!("oauth-client create {name} {options}"))
    }

    fn shown_by(site: &Site<'_>, command: &str) -> Result<Self> {
        let shown = site.node.cli_json(command)?;
        let [id, secret] = [&shown["client"]["id"], &shown["secret"]].map(|it| text(it).to_owned());
        Ok(Self {
            id,
            secret,
            http: Browser::new(site.node, "127.0.0.1"),
        })
    }

    pub fn token(&self, changes: Pairs<'_>) -> Result<Response> {
        let form = encode(&changed(&[("grant_type", "client_credentials")], changes));
        self.http.send(
            "POST",
            "/api/v1/oauth/token",
            &[("authorization", &basic(&self.id, &self.secret))],
            &form,
        )
    }

    fn password(&self, user: &str, password: &str) -> Result<Response> {
        self.token(&[("grant_type", "password"), ("username", user), ("password", password)])
    }

    fn follow_up(&self, challenge: &Value, code: &str) -> Result<Response> {
        self.token(&[
            ("grant_type", "password"),
            ("mfa_token", text(&challenge["mfa_token"])),
            ("otp", code),
        ])
    }

    fn sign_in(&self, user: &User) -> Result<Value> {
        self.follow_up(&self.password(&user.name, PASSWORD)?.json(400)?, &user.code())?
            .json(200)
    }

    pub fn get(&self, token: &Value, path: &str) -> Result<Response> {
        self.call(token, "GET", &format!("/api/v1/{path}"), "")
    }

    pub fn post(&self, token: &Value, path: &str, body: &Value) -> Result<Response> {
        self.call(token, "POST", &format!("/api/v1/{path}"), &body.to_string())
    }

    fn call(&self, token: &Value, method: &str, path: &str, body: &str) -> Result<Response> {
        self.http.send(method, path, &[("authorization", &bearer(token))], body)
    }
}
