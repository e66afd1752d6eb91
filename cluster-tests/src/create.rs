//! Shorthands for the objects that many tests create through the API.

use anyhow::Result;
use serde_json::{Value, json};

use crate::{api::Api, otp, users::PASSWORD};

impl Api {
    /// Creates a user with [`PASSWORD`] and no token.
    pub fn add_user(&self, name: &str) -> Result<Value> {
        self.post("/api/v1/users", &json!({"name": name, "password": PASSWORD}))
    }

    pub fn add_token(&self, user: &str, token: &Value) -> Result<Value> {
        self.post(&format!("/api/v1/users/{user}/tokens"), token)
    }

    /// Gives a user an authenticator app with this seed.
    pub fn add_totp(&self, user: &str, seed: &[u8]) -> Result<Value> {
        self.add_token(user, &json!({"secret_base32": otp::seed_to_base32(seed)}))
    }

    pub fn set_role(&self, user: &str, role: &str) -> Result<Value> {
        self.patch(&format!("/api/v1/users/{user}/access"), &json!({"role": role}))
    }

    /// The same, even if the user lacks the factors that the role requires.
    pub fn force_role(&self, user: &str, role: &str) -> Result<Value> {
        let path = format!("/api/v1/users/{user}/access?allow_lockout=1");
        self.patch(&path, &json!({"role": role}))
    }

    /// Creates an application that requires these factors in order, each of one kind.
    pub fn add_application(&self, name: &str, factors: &[&str]) -> Result<Value> {
        let factors = Vec::from_iter(factors.iter().map(|kind| [kind]));
        self.post("/api/v1/applications", &json!({"name": name, "factors": factors}))
    }

    pub fn add_directory(&self, name: &str, domain: &str, settings: &Value) -> Result<Value> {
        let directory = json!({"name": name, "domain": domain, "settings": settings});
        self.post("/api/v1/directories", &directory)
    }

    pub fn add_sms_gateway(&self, name: &str, settings: &Value) -> Result<Value> {
        let gateway = json!({"name": name, "channels": ["sms"], "settings": settings});
        self.post("/api/v1/gateways", &gateway)
    }

    /// Creates the message gateway `mail` for a mail server on this loopback port, without TLS.
    pub fn add_mail_gateway(&self, port: u16) -> Result<Value> {
        let servers = [json!({"host": "127.0.0.1", "port": port, "tls": "none"})];
        let settings = json!({"kind": {"smtp": {"servers": servers, "from": "quorate@example.org"}}});
        self.post("/api/v1/gateways", &json!({"name": "mail", "settings": settings}))
    }
}
