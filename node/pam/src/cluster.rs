//! Asks the nodes in turn until one has a verdict.
//!
//! A request keeps its idempotency key, so repeating it uses no second code and asks no phone twice. That is also how a
//! phone is waited for: a node holds the request for some seconds, answers 503, and the next one continues.

use std::error::Error;
use std::fs::File;
use std::io::{self, Read};
use std::net::ToSocketAddrs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use bytes::Bytes;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST};
use hyper::{Request, StatusCode};
use quorate_api::{JudgeLogin, JudgedLogin};
use quorate_outbound::{Authorities, ConnectTimeout, Tls, Trust, authority, connect, http};
use tokio::runtime::{Builder, Runtime};
use tokio::time::{Instant, timeout, timeout_at};
use zeroize::Zeroizing;

use crate::options::Options;
use crate::{Denial, limits};

pub struct Cluster<'a> {
    options: &'a Options,
    authorization: Zeroizing<String>,
    tls: Tls,
    runtime: Runtime,
    /// The server to ask next: the same for as long as it has verdicts.
    next: usize,
    was_reached: bool,
}

impl<'a> Cluster<'a> {
    pub fn of(options: &'a Options) -> Result<Self, String> {
        let token = read_roots(&options.token, 0o600)?;
        let authorities = Authorities::from_pem(read_roots(&options.ca, 0o644)?.as_bytes());
        let authorities = authorities.map_err(|why| format!("{} {why}", options.ca.display()))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        Ok(Cluster {
            options,
            authorization: Zeroizing::new(["Bearer ", token.trim_start_matches('\u{feff}').trim()].concat()),
            tls: Tls::new(Trust::Authorities(authorities)).for_http(),
            runtime: runtime.map_err(|error| error.to_string())?,
            next: 0,
            was_reached: false,
        })
    }

    pub fn judge(&mut self, login: &JudgeLogin) -> Result<JudgedLogin, Denial> {
        let (servers, deadline) = (&self.options.servers, Instant::now() + self.options.wait);
        loop {
            let mut failures = Vec::new();
            for _ in servers {
                let (host, port) = &servers[self.next];
                let mut was_reached = self.was_reached;
                let response = self.runtime.block_on(self.send(host, *port, login, &mut was_reached));
                self.was_reached = was_reached;
                match response {
                    Ok((status, body)) if !status.is_server_error() => return verdict(status, &body),
                    Ok((status, _)) => failures.push(format!("{host}: {status}")),
                    Err(error) => failures.push(format!("{host}: {error}")),
                }
                self.next = (self.next + 1) % servers.len();
            }
            if !self.was_reached {
                return Err(Denial::Unreachable(failures.join("; ")));
            }
            if Instant::now() >= deadline {
                return Err(Denial::NoVerdict(failures.join("; ")));
            }
            std::thread::sleep(limits::PAUSE);
        }
    }

    async fn send(
        &self,
        host: &str,
        port: u16,
        login: &JudgeLogin,
        was_reached: &mut bool,
    ) -> Result<(StatusCode, Vec<u8>), Box<dyn Error>> {
        // Blocks, because the runtime would resolve it on a thread that may outlive this module.
        let addresses: Vec<_> = (host, port).to_socket_addrs()?.collect();
        let deadline = Instant::now() + limits::CONNECT;
        let stream = connect(&addresses, ConnectTimeout::Until(deadline)).await?;
        let stream = timeout_at(deadline, self.tls.connect(stream, host)).await??;
        *was_reached = true;
        let mut body = Zeroizing::new(Vec::with_capacity(limits::BODY_BYTES));
        serde_json::to_writer(&mut *body, login)?;
        let request = Request::post("/api/v1/logins")
            .header(HOST, authority(host, port))
            .header(AUTHORIZATION, self.authorization.as_str())
            .header(CONTENT_TYPE, "application/json")
            .body(Bytes::from_owner(body))?;
        let exchange = async {
            let response = http::exchange(stream, request).await?;
            let (status, body) = (response.status(), response.read(limits::BODY_BYTES).await);
            body.cut.map_or(Ok((status, body.bytes)), |why| Err(why.into()))
        };
        timeout(limits::RESPONSE, exchange).await?
    }
}

fn verdict(status: StatusCode, body: &[u8]) -> Result<JudgedLogin, Denial> {
    match status {
        StatusCode::OK => serde_json::from_slice(body).map_err(|error| Denial::NoVerdict(error.to_string())),
        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => Err(Denial::Setup(
            "the cluster rejected the API token; see the node's log for the reason".to_owned(),
        )),
        other => Err(Denial::NoVerdict(format!("the node returned {other}"))),
    }
}

/// Reads a file that belongs to root, and allows no more than `mode`.
fn read_roots(path: &Path, mode: u32) -> Result<Zeroizing<String>, String> {
    let read = || {
        let mut file = File::open(path)?;
        let found = file.metadata()?;
        if found.uid() != 0 || found.mode() & 0o066 & !mode != 0 {
            return Err(io::Error::other(format!(
                "the file must belong to root and have mode {mode:o}"
            )));
        }
        let mut text = Zeroizing::new(String::new());
        file.read_to_string(&mut text)?;
        Ok(text)
    };
    read().map_err(|error| format!("cannot use {}: {error}", path.display()))
}
