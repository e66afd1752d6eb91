//! Requests tokens from one thread, over TLS connections that are opened before the clock starts.
//!
//! One wrong response fails the run. Every response must have a new access token and, for a refresh, a new refresh
//! token and an ID token. Verifying each signature would take processor time from the servers, so only the last ID
//! token of each connection is verified, after the round.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use cluster_tests::limits;
use data_encoding::BASE64URL_NOPAD;
use futures_util::{TryStreamExt, stream::FuturesUnordered};
use quorate_oauth::jwt::{Jwt, read_key_set};
use serde::Deserialize;
use tokio::{runtime, time};

use super::USERS_PER_CONNECTION;
use crate::connection::Connection;
use crate::generator::Outcome;
use crate::site::Site;
use crate::usage::{Used, Watch};

pub struct Provider {
    pub credentials: Workload,
    /// One for each of [`super::ALGORITHMS`].
    pub refreshes: Vec<Workload>,
}

#[derive(Clone)]
pub struct Endpoint {
    pub site: Site,
    pub host: &'static str,
    pub path: &'static str,
    pub pids: Vec<u32>,
}

pub struct Workload {
    endpoint: Endpoint,
    /// A refresh token is appended to it.
    form: String,
    /// The algorithm of ID tokens, and the key set that verifies them.
    signing: Option<(&'static str, String)>,
    /// The latest response for each user.
    held: Vec<Tokens>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub struct Tokens {
    token_type: String,
    access_token: String,
    pub refresh_token: String,
    id_token: String,
}

/// A workload whose connections are open.
pub struct Round<'a> {
    workload: &'a mut Workload,
    connections: Vec<Connection>,
    runtime: runtime::Runtime,
}

impl Workload {
    /// `client` is the part of a form that authenticates the client.
    pub fn credentials(endpoint: Endpoint, client: &str, connections: usize) -> Self {
        Self {
            endpoint,
            form: format!("{client}&grant_type=client_credentials"),
            signing: None,
            held: vec![Tokens::default(); connections * USERS_PER_CONNECTION],
        }
    }

    pub fn refreshes(endpoint: Endpoint, client: &str, signing: (&'static str, String), held: Vec<Tokens>) -> Self {
        Self {
            endpoint,
            form: format!("{client}&grant_type=refresh_token&refresh_token="),
            signing: Some(signing),
            held,
        }
    }

    pub fn connect(&mut self) -> Result<Round<'_>> {
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        // Rate limits apply at each node, so users move to the next one in every round.
        self.endpoint.site.nodes.rotate_left(1);
        let site = &self.endpoint.site;
        let nodes = site.nodes.iter().cycle().take(self.held.len() / USERS_PER_CONNECTION);
        let connections = nodes
            .map(|node| runtime.block_on(Connection::open(site, *node)))
            .collect::<Result<_>>()?;
        Ok(Round {
            workload: self,
            connections,
            runtime,
        })
    }

    fn verify_id_tokens(&self) -> Result<()> {
        let Some((algorithm, key_set)) = &self.signing else {
            return Ok(());
        };
        let keys = read_key_set(key_set.as_bytes()).context("no usable keys")?;
        for Tokens { id_token, .. } in self.held.iter().step_by(USERS_PER_CONNECTION) {
            Jwt::parse(id_token)?.verify(&keys)?;
            let header = BASE64URL_NOPAD.decode(id_token.split('.').next().unwrap_or_default().as_bytes())?;
            let header: serde_json::Value = serde_json::from_slice(&header)?;
            ensure!(header["alg"] == *algorithm, "expected {algorithm}, not {header}");
        }
        Ok(())
    }
}

impl Round<'_> {
    /// Sends requests at an even rate, or else as fast as they are answered.
    pub fn run(mut self, per_second: Option<f64>, lasts: Duration) -> Result<(Outcome, Used)> {
        let Workload {
            endpoint, form, held, ..
        } = &mut *self.workload;
        let (endpoint, form, count) = (&*endpoint, &*form, self.connections.len());
        let (watch, begun) = (Watch::start(endpoint.pids.clone())?, Instant::now());
        let loops = self
            .connections
            .iter_mut()
            .zip(held.chunks_mut(USERS_PER_CONNECTION))
            .enumerate()
            .map(|(first, (connection, held))| async move {
                let mut latencies = Vec::new();
                for number in (first..).step_by(count) {
                    let due = per_second.map(|rate| Duration::from_secs_f64(number as f64 / rate));
                    if begun.elapsed() >= lasts || due >= Some(lasts) {
                        break;
                    }
                    if let Some(due) = due {
                        time::sleep_until((begun + due).into()).await;
                    }
                    held.rotate_left(1);
                    let (held, sent) = (&mut held[0], Instant::now());
                    let request = endpoint.request(form, &held.refresh_token);
                    held.replace_with(connection.exchange(request.as_bytes()).await?)?;
                    latencies.push(sent.elapsed());
                }
                anyhow::Ok(latencies)
            });
        let all = FuturesUnordered::from_iter(loops).try_concat();
        let mut latencies = self
            .runtime
            .block_on(async { time::timeout(lasts + limits::PAGE, all).await })??;
        let (elapsed, used) = (begun.elapsed(), watch.stop()?);
        latencies.sort_unstable();
        self.workload.verify_id_tokens()?;
        Ok((
            Outcome {
                accepted: latencies.len(),
                elapsed,
                latencies,
                ..Outcome::default()
            },
            used,
        ))
    }
}

impl Tokens {
    pub fn replace_with(&mut self, body: &str) -> Result<()> {
        let next: Self = serde_json::from_str(body)?;
        let is_new = |next: &str, previous: &str| !next.is_empty() && next != previous;
        ensure!(
            next.token_type == "Bearer" && is_new(&next.access_token, &self.access_token),
            "no new access token in {body}"
        );
        if !self.refresh_token.is_empty() {
            ensure!(
                is_new(&next.refresh_token, &self.refresh_token),
                "no rotation in {body}"
            );
            ensure!(next.id_token.split('.').count() == 3, "no ID token in {body}");
        }
        *self = next;
        Ok(())
    }
}

impl Endpoint {
    fn request(&self, form: &str, token: &str) -> String {
        let Self { host, path, .. } = self;
        format!(
            "POST {path} HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/x-www-form-urlencoded\r\n\
             content-length: {}\r\n\r\n{form}{token}",
            form.len() + token.len()
        )
    }
}
