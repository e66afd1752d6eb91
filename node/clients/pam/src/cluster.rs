//! Asks the nodes in turn until one has a verdict.
//!
//! A request keeps its idempotency key, so repeating it uses no second code and asks no phone twice. That is also how a
//! phone is waited for: a node holds the request for some seconds, answers 503, and the next one continues.

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::{Duration, Instant};

use quorate_agent_client::{Authorities, Client, FailureKind, Pace, Response, Trust};
use quorate_api::{JudgeLogin, JudgedLogin};
use zeroize::Zeroizing;

use crate::options::Options;
use crate::{Denial, limits};

pub struct Cluster {
    client: Client,
    token: Zeroizing<String>,
    wait: Duration,
    /// Whether a trusted node has taken any request of this login.
    was_reached: bool,
}

impl Cluster {
    pub fn of(options: &Options) -> Result<Self, String> {
        let token = read_roots(&options.token, 0o600)?;
        let token = str::from_utf8(&token).map_err(|_| format!("{} is not UTF-8", options.token.display()))?;
        let token = token.trim_start_matches('\u{feff}').trim();
        if token.contains(char::is_control) {
            return Err(format!("{} must contain only the API token", options.token.display()));
        }
        let authorities = Authorities::from_pem(&read_roots(&options.ca, 0o644)?);
        let authorities = authorities.map_err(|why| format!("{} {why}", options.ca.display()))?;
        let client = Client::new(options.servers.clone(), Trust::Authorities(authorities), Pace::InTurn);
        Ok(Cluster {
            client: client.map_err(|error| error.to_string())?,
            token: Zeroizing::new(token.to_owned()),
            wait: options.wait,
            was_reached: false,
        })
    }

    pub fn judge(&mut self, login: &JudgeLogin) -> Result<JudgedLogin, Denial> {
        let deadline = Instant::now() + self.wait;
        loop {
            let outcome = self.client.post("/api/v1/logins", Some(&self.token), login);
            let failure = outcome.as_ref().err();
            self.was_reached |= failure.is_none_or(|failure| failure.kind == FailureKind::NoResponse);
            let is_late = Instant::now() >= deadline;
            match outcome {
                Ok(response) if is_late || !response.is_server_error() => return verdict(&response),
                Err(failure) if !self.was_reached => return Err(Denial::Unreachable(failure.detail)),
                Err(failure) if is_late => return Err(Denial::NoVerdict(failure.detail)),
                _ => std::thread::sleep(limits::PAUSE),
            }
        }
    }
}

fn verdict(response: &Response) -> Result<JudgedLogin, Denial> {
    match response.status {
        200 => response.json().map_err(|error| Denial::NoVerdict(error.to_string())),
        401 | 403 => Err(Denial::Setup(
            "the cluster rejected the API token; see the node's log for the reason".to_owned(),
        )),
        other => Err(Denial::NoVerdict(format!("the node returned {other}"))),
    }
}

/// Reads a file that belongs to root, and allows no more than `mode`.
fn read_roots(path: &Path, mode: u32) -> Result<Zeroizing<Vec<u8>>, String> {
    let read = || {
        let mut file = File::open(path)?;
        let found = file.metadata()?;
        if found.uid() != 0 || found.mode() & 0o066 & !mode != 0 {
            return Err(io::Error::other(format!(
                "the file must belong to root and have mode {mode:o}"
            )));
        }
        let mut content = Zeroizing::new(Vec::new());
        file.read_to_end(&mut content)?;
        Ok(content)
    };
    read().map_err(|error| format!("cannot use {}: {error}", path.display()))
}
