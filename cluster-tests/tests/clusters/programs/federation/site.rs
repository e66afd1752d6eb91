//! A node with a portal, its users, and its audit log.

use std::{cell::Cell, fs};

use anyhow::{Context, Result};
use cluster_tests::http::{Browser, Response};
use cluster_tests::users::{self, APPLICATION, PASSWORD};
use cluster_tests::{Expect, Node, Person, cluster::audit_of, limits, otp, wait};
use serde_json::{Value, json};

use super::text;

pub const HOST: &str = "sso.localhost";
pub const ISSUER: &str = "https://sso.localhost";

/// The option for a client that requires only a password.
pub const PASSWORD_ONLY: &str = "--application password-only";

pub struct Site<'a> {
    pub node: &'a Node,
}

/// A user with a password and a counter-based token, which never has to wait for its next code.
pub struct User {
    pub name: String,
    pub id: String,
    seed: [u8; 20],
    counter: Cell<u64>,
}

impl User {
    pub fn code(&self) -> String {
        otp::code(&self.seed, self.counter.replace(self.counter.get() + 1))
    }

    /// Enters the password on a sign-in page, and then a code if one is required.
    pub fn sign_in(&self, browser: &mut Browser, page: &Response) -> Result<Response> {
        let next = browser.enter(page, &self.name, PASSWORD)?;
        match next.is_question() {
            true => browser.enter(&next, &self.name, &self.code()),
            false => Ok(next),
        }
    }
}

impl<'a> Site<'a> {
    pub fn create(node: &'a Node) -> Result<Self> {
        node.cli(&format!("portal create staff --url {ISSUER}"))?;
        node.api().add_application("password-only", &["password"])?;
        Ok(Self { node })
    }

    pub fn browser(&self) -> Browser {
        Browser::new(self.node, HOST)
    }

    pub fn user(&self, name: &str) -> Result<User> {
        let (person, api) = (Person::new(name), self.node.api());
        users::import_with(&api, std::slice::from_ref(&person), "hotp")?;
        let id = text(&api.get(&format!("/api/v1/users/{name}"))?["id"]).to_owned();
        Ok(User {
            name: person.name,
            id,
            seed: person.seed,
            counter: Cell::new(0),
        })
    }

    /// Creates a client that requires a password and a code, unless the options name another application.
    pub fn client(&self, name: &str, options: &str) -> Result<Value> {
        self.node.cli_json(&match options.contains("--application") {
            true => format!("client create {name} {options}"),
            false => format!("client create {name} {options} --application {APPLICATION}"),
        })
    }

    /// Writes a file for the command line, and returns its path.
    pub fn file(&self, name: &str, content: &str) -> Result<String> {
        let path = self.node.home.join(name);
        fs::write(&path, content)?;
        Ok(path.display().to_string())
    }

    /// Waits until the newest audit record of a kind has these fields, and these words in its details.
    pub fn audited(&self, kind: &str, fields: Value, words: &str) -> Result<Value> {
        wait::until_ok(kind, limits::READY, || {
            let record = audit_of(&self.node.api(), &format!("kind={kind}"))?
                .pop()
                .context("no record")?;
            record.must_have(fields.clone())?;
            record["details"].to_string().must_have([words])?;
            Ok(record)
        })
    }

    /// Checks how the audit log explains the latest rejection.
    pub fn explained(&self, reason: &str, words: &str) -> Result<()> {
        let record = self.audited("federation_rejected", json!({"reason": reason}), words)?;
        record["details"]["explanation"]
            .as_str()
            .map(drop)
            .context("no explanation")
    }
}
