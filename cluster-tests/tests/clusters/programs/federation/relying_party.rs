//! An OpenID Connect client.

use anyhow::{Context, Result, ensure};
use cluster_tests::Expect;
use cluster_tests::http::{Browser, Pairs, Response, changed, encode};
use data_encoding::{BASE64, BASE64URL_NOPAD};
use quorate_oauth::jwt::{self, Jwt};
use serde_json::{Value, json};

use super::site::{ISSUER, Site, User};
use super::text;

pub const CALLBACK: &str = "https://app.test/callback";

/// The example of RFC 7636, appendix B.
pub const VERIFIER: Pairs<'static> = &[("code_verifier", "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk")];
pub const CHALLENGE: Pairs<'static> = &[
    ("code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"),
    ("code_challenge_method", "S256"),
];

pub struct RelyingParty {
    pub id: String,
    pub secret: String,
    /// For the requests of its server.
    pub http: Browser,
}

impl RelyingParty {
    pub fn create(site: &Site<'_>, name: &str, options: &str) -> Result<Self> {
        let created = site.client(name, &format!("--redirect-uri {CALLBACK} {options}"))?;
        let [id, secret] = [&created["client"]["id"], &created["secret"]].map(|it| text(it).to_owned());
        Ok(Self {
            id,
            secret,
            http: site.browser(),
        })
    }

    pub fn parameters(&self) -> [(&str, &str); 5] {
        [
            ("client_id", &self.id),
            ("redirect_uri", CALLBACK),
            ("response_type", "code"),
            ("scope", "openid"),
            ("state", "a b&c"),
        ]
    }

    pub fn authorize(&self, browser: &mut Browser, changes: Pairs<'_>) -> Result<Response> {
        browser.get(&format!(
            "/oidc/authorize?{}",
            encode(&changed(&self.parameters(), changes))
        ))
    }

    /// The response to an authorization request that needs no interaction.
    pub fn callback(&self, browser: &mut Browser, changes: Pairs<'_>) -> Result<Value> {
        let response = self.authorize(browser, changes)?.sent_to(CALLBACK)?;
        response.must_have(json!({"state": "a b&c", "iss": ISSUER}))?;
        Ok(response)
    }

    /// The tokens for a browser that is signed in.
    pub fn tokens(&self, browser: &mut Browser, changes: Pairs<'_>) -> Result<Value> {
        self.redeem(&self.callback(browser, changes)?, &[])?.json(200)
    }

    /// The tokens for a browser that has to sign in.
    pub fn sign_in(&self, browser: &mut Browser, user: &User, changes: Pairs<'_>) -> Result<Value> {
        let page = self.authorize(browser, changes)?;
        self.redeem(&user.sign_in(browser, &page)?.sent_to(CALLBACK)?, &[])?
            .json(200)
    }

    pub fn redeem(&self, callback: &Value, changes: Pairs<'_>) -> Result<Response> {
        let code = callback["code"]
            .as_str()
            .with_context(|| format!("no code in {callback}"))?;
        let usual = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", CALLBACK),
        ];
        self.call("token", &changed(&usual, changes))
    }

    pub fn refresh(&self, tokens: &Value) -> Result<Response> {
        self.call(
            "token",
            &[
                ("grant_type", "refresh_token"),
                ("refresh_token", text(&tokens["refresh_token"])),
            ],
        )
    }

    pub fn introspect(&self, token: &Value) -> Result<Value> {
        self.call("introspect", &[("token", text(token))])?.json(200)
    }

    pub fn userinfo(&self, tokens: &Value) -> Result<Response> {
        self.http
            .send("GET", "/oidc/userinfo", &[("authorization", &bearer(tokens))], "")
    }

    /// Checks that no endpoint accepts these tokens.
    pub fn has_lost(&self, tokens: &Value) -> Result<()> {
        for kind in ["access_token", "refresh_token"] {
            ensure!(self.introspect(&tokens[kind])? == json!({"active": false}));
        }
        self.userinfo(tokens)?.fails(401, "invalid_token")?;
        self.refresh(tokens)?.fails(400, "invalid_grant")
    }

    /// Posts to an endpoint, with the secret in the header if the client has one.
    pub fn call(&self, endpoint: &str, form: Pairs<'_>) -> Result<Response> {
        let (path, basic) = (format!("/oidc/{endpoint}"), basic(&self.id, &self.secret));
        match self.secret.is_empty() {
            true => self
                .http
                .send("POST", &path, &[], &encode(&changed(&[("client_id", &self.id)], form))),
            false => self
                .http
                .send("POST", &path, &[("authorization", &basic)], &encode(form)),
        }
    }

    /// The claims of the ID token in a token response.
    pub fn claims(&self, tokens: &Value) -> Result<Value> {
        self.verify(&tokens["id_token"])
    }

    /// The claims of a token for this client, verified with the published key that the token names.
    pub fn verify(&self, token: &Value) -> Result<Value> {
        let id = header(token)?["kid"].take();
        let key = self
            .keys()?
            .into_iter()
            .find(|key| key["kid"] == id)
            .context("the key is not published")?;
        let keys = jwt::read_key_set(json!({"keys": [key]}).to_string().as_bytes()).context("unusable key")?;
        let claims = Jwt::parse(text(token))?.verify(&keys)?.clone();
        claims.must_have(json!({"iss": ISSUER, "aud": self.id}))?;
        Ok(claims)
    }

    pub fn keys(&self) -> Result<Vec<Value>> {
        let mut set = self.http.send("GET", "/oidc/keys", &[], "")?.json(200)?;
        Ok(serde_json::from_value(set["keys"].take())?)
    }
}

pub fn header(token: &Value) -> Result<Value> {
    let (header, _) = text(token).split_once('.').context("not a JWT")?;
    Ok(serde_json::from_slice(&BASE64URL_NOPAD.decode(header.as_bytes())?)?)
}

pub fn basic(id: &str, secret: &str) -> String {
    format!("Basic {}", BASE64.encode(format!("{id}:{secret}").as_bytes()))
}

pub fn bearer(tokens: &Value) -> String {
    format!("Bearer {}", text(&tokens["access_token"]))
}
