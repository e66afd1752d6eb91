//! The health of the servers that get single requests, such as push services and download sites.
//!
//! It is only reported. No other server can stand in for these, so every request is sent, and a repaired server is in
//! use again at once. Connectors that choose among several servers keep a [`Health`] for each of them.

use std::collections::BTreeMap;
use std::time::Instant;

use hyper::StatusCode;
use parking_lot::Mutex;
use quorate_message::{Message, msg};
use quorate_pacing::{Fault, Health, ServiceKind};

use crate::limits::{ABANDONED, HEALTH_REPORTED, ONE_FAILURE_REPORTED, SERVERS_PER_KIND};
use crate::{BoxError, http::Response};

static KNOWN: Mutex<BTreeMap<ServiceKind, BTreeMap<String, Health<Message>>>> = Mutex::new(BTreeMap::new());

/// Whose health a request counts for, wherever it is redirected.
#[derive(Debug, Clone)]
pub struct Server {
    pub(crate) kind: ServiceKind,
    address: String,
}

/// A request that is under way. If its caller's deadline drops it, the server has failed.
pub struct Attempt<'a> {
    server: &'a Server,
    began: Instant,
    result: Option<Result<(), Message>>,
}

impl Server {
    /// The address is a URL or a host, exactly as in the settings.
    #[must_use]
    pub fn new(kind: ServiceKind, address: impl Into<String>) -> Self {
        let address = address.into();
        Self { kind, address }
    }

    /// The servers of a kind that were used recently, by address.
    #[must_use]
    pub fn recent(kind: ServiceKind, now: Instant) -> BTreeMap<String, Health<Message>> {
        let mut servers = KNOWN.lock().get(&kind).cloned().unwrap_or_default();
        servers.retain(|_, health| match health.outage() {
            Some(outage) if outage.failures == 1 => now - outage.last < ONE_FAILURE_REPORTED,
            Some(outage) => now - outage.last < HEALTH_REPORTED,
            None => health.last_success().is_some_and(|at| now - at < HEALTH_REPORTED),
        });
        servers
    }

    /// Starts a request.
    #[must_use]
    pub fn attempt(&self) -> Attempt<'_> {
        Attempt {
            server: self,
            began: Instant::now(),
            result: None,
        }
    }

    /// Records how an HTTP request ends.
    ///
    /// # Errors
    /// Those of the request.
    pub async fn observe(
        &self,
        request: impl Future<Output = Result<Response, BoxError>>,
    ) -> Result<Response, BoxError> {
        let attempt = self.attempt();
        let result = request.await;
        attempt.end(match result.as_ref().map(Response::status) {
            Ok(status) if self.is_failure(status) => Err(Message::verbatim(format!("HTTP {status}"))),
            Ok(_) => Ok(()),
            Err(error) => Err(Message::verbatim(error)),
        });
        result
    }

    /// Some services reject single requests in normal operation, or because of what a user has sent.
    fn is_failure(&self, status: StatusCode) -> bool {
        use ServiceKind::{Acme, BackupStorage, PushService, Recaptcha};
        let may_reject = matches!(self.kind, PushService | Recaptcha | BackupStorage | Acme);
        status.is_server_error() || (status.is_client_error() && !may_reject)
    }

    fn record(&self, result: Result<(), Message>, began: Instant, now: Instant) {
        let mut known = KNOWN.lock();
        let servers = known.entry(self.kind).or_default();
        if servers.len() >= SERVERS_PER_KIND && !servers.contains_key(&self.address) {
            let oldest = servers.iter().min_by_key(|(_, health)| health.last_success());
            let oldest = oldest.map(|(address, _)| address.clone()).unwrap_or_default();
            servers.remove(&oldest);
        }
        let health = servers.entry(self.address.clone()).or_default();
        match result {
            Ok(()) => health.succeeded(began, now),
            Err(reason) => health.failed(reason, Fault::Server, began, now),
        };
    }
}

impl Attempt<'_> {
    /// Records the result.
    pub fn end(mut self, result: Result<(), Message>) {
        self.result = Some(result);
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        let took = self.began.elapsed();
        let silence = || (took >= ABANDONED).then(|| Err(msg::server_silent(took.as_secs_f64().round())));
        if let Some(result) = self.result.take().or_else(silence) {
            self.server.record(result, self.began, self.began + took);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invented_hosts_do_not_displace_one_that_has_worked() {
        let kind = ServiceKind::PushService;
        Server::new(kind, "0").attempt().end(Ok(()));
        for host in 1..=SERVERS_PER_KIND {
            Server::new(kind, host.to_string())
                .attempt()
                .end(Err(msg::server_silent(1)));
        }
        let servers = Server::recent(kind, Instant::now());
        assert!(servers.len() == SERVERS_PER_KIND && servers.contains_key("0"));
    }

    #[test]
    fn a_cancelled_request_is_no_failure_and_failures_are_forgotten() {
        let (server, now) = (Server::new(ServiceKind::KeySet, "a"), Instant::now());
        let is_reported = |at| !Server::recent(server.kind, at).is_empty();
        drop(server.attempt());
        assert!(!is_reported(now));
        for time in [ONE_FAILURE_REPORTED, HEALTH_REPORTED] {
            server.record(Err(msg::server_silent(1)), now, now);
            assert!(is_reported(now + time / 2) && !is_reported(now + time));
        }
    }
}
