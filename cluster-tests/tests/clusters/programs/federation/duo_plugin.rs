//! A plugin for Duo's Universal Prompt.

use anyhow::{Result, ensure};
use cluster_tests::http::{Browser, Response, encode};
use cluster_tests::otp;
use quorate_oauth::jwt::{self, Jwt};
use quorate_signing::SharedKey;
use serde_json::{Value, json};

use super::site::{ISSUER, Site};
use super::{relying_party::CALLBACK, text};

pub struct DuoPlugin {
    id: String,
    secret: String,
    /// For the requests of its server.
    http: Browser,
}

impl DuoPlugin {
    pub fn create(site: &Site<'_>, name: &str) -> Result<Self> {
        let created = site.client(name, &format!("--duo --redirect-uri {CALLBACK}"))?;
        Ok(Self {
            id: text(&created["client"]["identity_provider"]["client_id"]).to_owned(),
            secret: text(&created["secret"]).to_owned(),
            http: site.browser(),
        })
    }

    /// What anyone can make of the client ID, which is in every request.
    pub fn without_secret(&self, site: &Site<'_>) -> Self {
        Self {
            id: self.id.clone(),
            secret: "x".repeat(self.secret.len()),
            http: site.browser(),
        }
    }

    /// The claims of a new request.
    pub fn request(&self, user: &str) -> Value {
        json!({
            "response_type": "code", "client_id": self.id, "redirect_uri": CALLBACK, "duo_uname": user,
            "state": unique(), "exp": otp::now_s() + 300,
        })
    }

    pub fn sign(&self, claims: &Value) -> String {
        jwt::sign_shared(SharedKey(self.secret.as_bytes()), claims)
    }

    pub fn authorize(&self, browser: &mut Browser, request: &str) -> Result<Response> {
        browser.get(&self.address(request))
    }

    pub fn address(&self, request: &str) -> String {
        let query = encode(&[("response_type", "code"), ("client_id", &self.id), ("request", request)]);
        format!("/oauth/v1/authorize?{query}")
    }

    /// Sends a new, valid request.
    pub fn ask(&self, browser: &mut Browser, user: &str) -> Result<Response> {
        self.authorize(browser, &self.sign(&self.request(user)))
    }

    pub fn health_check(&self) -> Result<Response> {
        self.call("health_check", &encode(&[("client_id", &self.id)]))
    }

    /// Redeems the code on the last page of a login. Like Duo's library for Java, it sends no `client_id`.
    pub fn redeem(&self, page: &Response) -> Result<Response> {
        let callback = page.sent_to(CALLBACK)?;
        let form = [
            ("grant_type", "authorization_code"),
            ("code", text(&callback["code"])),
            ("redirect_uri", CALLBACK),
        ];
        self.call("token", &encode(&form))
    }

    /// Redeems that code, and returns the verified claims.
    pub fn claims(&self, page: &Response) -> Result<Value> {
        let token = Jwt::parse(text(&self.redeem(page)?.json(200)?["id_token"]))?;
        Ok(token.verify_shared(SharedKey(self.secret.as_bytes()))?.clone())
    }

    fn call(&self, endpoint: &str, form: &str) -> Result<Response> {
        let path = format!("/oauth/v1/{endpoint}");
        let assertion = self.sign(&json!({
            "iss": self.id, "sub": self.id, "aud": format!("{ISSUER}{path}"), "exp": otp::now_s() + 300,
            "jti": unique(),
        }));
        self.http
            .send("POST", &path, &[], &format!("{form}&client_assertion={assertion}"))
    }
}

fn unique() -> String {
    format!("{:016x}", getrandom::u64().expect("random bytes"))
}

/// How one of Duo's libraries writes its requests, according to its source.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Library {
    Java,
    CSharp,
    Go,
    Node,
    Php,
    Vaultwarden,
}

impl DuoPlugin {
    /// Checks the health, sends a request, and redeems the code that `enter` gets, as this library would.
    pub fn log_in_like(
        &self,
        library: Library,
        browser: &mut Browser,
        user: &str,
        enter: impl FnOnce(&mut Browser, &Response) -> Result<Response>,
    ) -> Result<()> {
        use Library::*;
        ensure!(self.id.starts_with("DI") && self.id.len() == 20 && self.secret.len() == 40);
        let sign = |mut claims: Value| {
            claims["exp"] = match library {
                Java => json!(otp::now_s() + 3_600),
                CSharp => json!((otp::now_s() + 300).to_string()),
                _ => json!(otp::now_s() + 300),
            };
            match library {
                Node | Php | Vaultwarden => claims["iat"] = otp::now_s().into(),
                Go => claims["aud"] = json!([claims["aud"]]),
                Java | CSharp => {}
            }
            self.sign(&claims)
        };
        let post = |endpoint: &str, fields: &[(&str, &str)]| {
            let path = format!("/oauth/v1/{endpoint}");
            let assertion =
                sign(json!({"iss": self.id, "sub": self.id, "aud": format!("{ISSUER}{path}"), "jti": unique()}));
            let mut fields = [fields, &[("client_assertion", &assertion)]].concat();
            if endpoint == "health_check" || !matches!(library, Java | Vaultwarden) {
                fields.push(("client_id", &self.id));
            }
            if library != Php {
                return self.http.send("POST", &path, &[], &encode(&fields))?.json(200);
            }
            let part = |(name, value): &(&str, &str)| {
                format!("--b\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
            };
            let body = String::from_iter(fields.iter().map(part)) + "--b--\r\n";
            let headers = [("Content-Type", "multipart/form-data; boundary=b")];
            self.http.send("POST", &path, &headers, &body)?.json(200)
        };
        ensure!(post("health_check", &[])?["stat"] == "OK");

        let mut request = self.request(user);
        request["scope"] = "openid".into();
        if library != Java {
            (request["iss"], request["aud"]) = (json!(self.id), json!(ISSUER));
        }
        match library {
            CSharp => {
                request["aud"] = format!("{ISSUER}/oauth/v1/authorize").into();
                request["use_duo_code_attribute"] = "true".into();
            }
            Vaultwarden => request["nonce"] = unique().into(),
            Java | Go | Node | Php => request["use_duo_code_attribute"] = true.into(),
        }
        let mut address = self.address(&sign(request));
        if matches!(library, Java | Node | Php) {
            address += &format!("&scope=openid&redirect_uri={CALLBACK}");
        }
        let page = browser.get(&address)?;
        let callback = enter(browser, &page)?.sent_to(CALLBACK)?;
        let code = text(&callback[if library == Vaultwarden { "code" } else { "duo_code" }]);
        let form = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", CALLBACK),
            (
                "client_assertion_type",
                "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
            ),
        ];
        let response = post("token", &form)?;
        // The library for Java fails on any further field.
        ensure!(
            response.as_object().is_some_and(|fields| fields.len() == 4),
            "{response}"
        );
        let token = Jwt::parse(text(&response["id_token"]))?;
        ensure!(token.verify_shared(SharedKey(self.secret.as_bytes()))?["preferred_username"] == user);
        Ok(())
    }

    /// Replaces the secret and the client ID.
    pub fn renew(&mut self, site: &Site<'_>, name: &str) -> Result<()> {
        let renewed = site
            .node
            .cli_json(&format!("client rotate-secret {name} --new-client-id"))?;
        let id = text(&renewed["client"]["identity_provider"]["client_id"]);
        ensure!(id != self.id);
        (self.id, self.secret) = (id.to_owned(), text(&renewed["secret"]).to_owned());
        Ok(())
    }
}
