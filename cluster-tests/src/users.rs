//! Users with a password and a token, and unused codes for them.
//!
//! A code works once, and a token has one code per 30 seconds. So a test that needs many codes uses many users, and for
//! each of them the code of this timestep and then that of the next: both stay valid for 30 seconds.

use std::net::IpAddr;

use anyhow::{Context, Result, ensure};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};

use crate::{
    api::Api,
    otp,
    wire::{Request, Secret},
};

/// The password of all users created in bulk.
pub const PASSWORD: &str = "Correct horse, 9 battery staples";

/// Argon2id of [`PASSWORD`] by the reference implementation (argon2-cffi), with the same salt for all: one hash per
/// user would take minutes.
const HASH: &str = "2063e441de00a58059fe86619c8f30218797e589efb6e2ff55955317da320130";
const SALT: &[u8; 16] = b"one salt for all";

/// Rows per request, within what the API accepts.
const CHUNK: usize = 500;

/// With two rows each, within what a node takes in one import.
const PEOPLE_PER_IMPORT: usize = 100_000;

#[derive(Clone, Debug)]
pub struct Person {
    pub name: String,
    pub seed: [u8; 20],
    /// The last timestep whose code was handed out.
    given: u64,
    /// That code; empty if none was handed out.
    given_code: String,
}

impl Person {
    pub fn new(name: impl Into<String>) -> Self {
        let mut seed = [0; 20];
        getrandom::fill(&mut seed).expect("the kernel gives random bytes");
        Self::with_seed(&name.into(), seed)
    }

    /// A person that already exists (in the demo's users.csv).
    pub fn with_seed(name: &str, seed: [u8; 20]) -> Self {
        Self {
            name: name.to_owned(),
            seed,
            given: 0,
            given_code: String::new(),
        }
    }

    /// An unused code with its timestep; `None` if both codes that are certain to stay valid were handed out.
    pub fn fresh_code(&mut self) -> Option<(u64, String)> {
        self.fresh_code_at(otp::timestep())
    }

    fn fresh_code_at(&mut self, now: u64) -> Option<(u64, String)> {
        let (step, code) = self.next_code_at(now)?;
        self.given = step;
        self.given_code.clone_from(&code);
        Some((step, code))
    }

    /// Whether [`Person::fresh_code`] would return a code now.
    pub fn has_fresh_code(&self) -> bool {
        self.next_code_at(otp::timestep()).is_some()
    }

    fn next_code_at(&self, now: u64) -> Option<(u64, String)> {
        (now.max(self.given + 1)..=now + 1)
            .map(|step| (step, otp::code(&self.seed, step)))
            .find(|(step, code)| !self.may_be_used(*step, code))
    }

    /// One code in a million equals that of a given other timestep. The server then uses up the later timestep and all
    /// before it, and its window can reach two timesteps beyond the one that was handed out.
    fn may_be_used(&self, step: u64, code: &str) -> bool {
        code == self.given_code || (step == self.given + 1 && otp::code(&self.seed, step + 1) == self.given_code)
    }

    /// How many codes [`Person::fresh_code`] would return now at most: 0 to 2.
    pub fn fresh_codes(&self) -> usize {
        let now = otp::timestep();
        usize::from(self.given <= now) + usize::from(self.given < now)
    }

    /// Like [`Person::fresh_code`], for a test that never needs more than two codes of a person in 30 seconds.
    pub fn code(&mut self) -> String {
        self.fresh_code()
            .expect("the test uses a person at most twice in 30 seconds")
            .1
    }

    /// A passcode-only login with an unused code.
    pub fn login(&mut self, secret: &Secret) -> Request {
        let code = self.code();
        self.login_with(secret, &code)
    }

    /// A login whose whole password field is `field`.
    pub fn login_with(&self, secret: &Secret, field: &str) -> Request {
        Request::access(secret, &self.name, field.as_bytes(), None)
    }

    pub fn wrong_code(&self, attempt: u32) -> String {
        otp::wrong_code(&self.seed, attempt)
    }
}

/// Creates `count` users named `stem` plus a number, each with [`PASSWORD`] and a token.
pub fn import(api: &Api, stem: &str, count: usize) -> Result<Vec<Person>> {
    let people: Vec<Person> = (1..=count).map(|n| Person::new(format!("{stem}{n:06}"))).collect();
    import_all(api, &people)?;
    Ok(people)
}

/// Creates one user, with [`PASSWORD`] and a token.
pub fn create(api: &Api, name: &str) -> Result<Person> {
    let user = Person::new(name);
    import_all(api, std::slice::from_ref(&user))?;
    Ok(user)
}

pub fn import_all(api: &Api, people: &[Person]) -> Result<()> {
    import_with(api, people, "totp")
}

/// Creates these users, each with [`PASSWORD`] and a token of this kind.
pub fn import_with(api: &Api, people: &[Person], kind: &str) -> Result<()> {
    let hash = password_hash();
    let rows_of = |person: &Person| {
        let token = json!({"kind": kind, "secret_base32": otp::seed_to_base32(&person.seed)});
        [
            json!({"user": {"name": person.name, "password_hash": hash}}),
            json!({"token": {"owner": person.name, "token": token}}),
        ]
    };
    let mut parts = people.chunks(PEOPLE_PER_IMPORT);
    parts.try_for_each(|part| import_rows(api, part.iter().flat_map(rows_of)))
}

/// [`PASSWORD`] as an import takes it.
pub fn password_hash() -> Value {
    json!({"memory_kib": 19_456, "passes": 2, "lanes": 1, "salt": HEXLOWER.encode(SALT), "hash": HASH})
}

/// Imports users and tokens, given as the API's rows.
pub fn import_rows(api: &Api, rows: impl Iterator<Item = Value>) -> Result<()> {
    let begun = api.ask("POST", "/api/v1/imports", None)?.body;
    let id = begun["id"].as_str().context("the import has no ID")?;
    let path = format!("/api/v1/imports/{id}");
    let mut all = rows.peekable();
    while all.peek().is_some() {
        let rows = Vec::from_iter(all.by_ref().take(CHUNK));
        let gathered = api.post(&format!("{path}/rows"), &json!({"rows": rows}))?;
        ensure!(gathered["wrong"] == json!([]), "some rows are invalid: {gathered}");
    }
    loop {
        let made = api
            .post(&format!("{path}/commit"), &json!({}))
            .context("cannot import the users")?;
        ensure!(made["left_out"] == 0, "some users were left out: {made}");
        if made["waiting"] == 0 {
            break;
        }
    }
    // A node keeps only a few imports.
    api.ask("DELETE", &path, None).map(drop)
}

/// Creates a RADIUS client for one address: passcode-only, or two-step and one-step.
pub fn create_client(api: &Api, name: &str, address: IpAddr, secret: &str, passcode_only: bool) -> Result<()> {
    let body = json!({
        "name": name,
        "networks": [address.to_string()],
        "secret": secret,
        "modes": {"one_step": !passcode_only, "two_step": !passcode_only, "passcode_only": passcode_only},
        "application": APPLICATION,
        "retry_timeout_ms": 1000,
        "retry_tries": 4,
    });
    api.post("/api/v1/clients", &body).map(drop)
}

/// The application of all clients here: a local password, then a code.
pub const APPLICATION: &str = "gateway";

#[cfg(test)]
mod tests {
    use super::*;

    const SEED: [u8; 20] = *b"12345678901234567890";

    #[test]
    fn a_timestep_with_the_code_of_the_previous_one_is_skipped() {
        let (mut person, step) = (Person::with_seed("alice", SEED), 62_075_368);
        assert_eq!(otp::code(&SEED, step + 1), "235522");
        assert_eq!(person.fresh_code_at(step), Some((step, "235522".to_owned())));
        assert_eq!(person.fresh_code_at(step), None);
        assert_eq!(person.fresh_code_at(step + 1), Some((step + 2, "368665".to_owned())));
    }

    #[test]
    fn a_timestep_between_two_equal_codes_is_skipped_too() {
        let (mut person, step) = (Person::with_seed("alice", SEED), 61_331_809);
        assert_eq!(otp::code(&SEED, step + 2), "768734");
        assert_eq!(person.fresh_code_at(step), Some((step, "768734".to_owned())));
        assert_eq!(person.fresh_code_at(step + 1), None);
        assert_eq!(person.fresh_code_at(step + 2), Some((step + 3, "366456".to_owned())));
    }
}
