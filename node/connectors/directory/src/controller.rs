//! One controller of a directory: its health, with the time and reason of a failure, and its idle connections.
//!
//! After a failure the controller is skipped for a while ([`quorate_pacing::Health`]). Then a single operation probes
//! it, and all others continue to skip it until the result is known.

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
    time::Duration,
};

use parking_lot::Mutex;
use quorate_outbound::{Account, Leaf};
use tokio::time::Instant;

use crate::{
    connection::Connection,
    expiry::CertificateExpiry,
    failure::Failure,
    limits::{CERTIFICATE_READ_INTERVAL, IDLE_CONNECTIONS_MAX},
    settings::Controller,
};

pub(crate) struct Endpoint {
    pub(crate) at: Controller,
    /// Decides when the service account may log in.
    pub(crate) account: Arc<Account>,
    /// The name under which an account records this server.
    pub(crate) account_key: String,
    health: Mutex<quorate_pacing::Health<Failure>>,
    certificate: Mutex<SeenCertificate>,
    /// Indexed by [`Purpose`].
    idle: Mutex<[Vec<Connection>; 2]>,
}

/// What a connection is kept for; this never changes. On one kind, the service account is logged in. On the other, it
/// is the user whose password was checked last; that connection is used for nothing but the next bind, which first ends
/// the former login (RFC 4511 §4.2.1).
#[derive(Clone, Copy)]
pub(crate) enum Purpose {
    Service,
    UserBind,
}

#[derive(Default)]
struct SeenCertificate {
    expiry: Option<CertificateExpiry>,
    /// When a recheck last tried to read it.
    read: Option<Instant>,
}

/// Health of a controller.
#[derive(Debug, Clone)]
pub enum Health {
    /// It has not been asked yet.
    Untried,
    /// It answered the last time it was asked.
    Up,
    /// It answers, but takes this long, so faster controllers are preferred.
    Slow(Duration),
    /// It failed.
    Down {
        /// The latest failure.
        reason: Failure,
        /// How long ago the outage began.
        since: Duration,
        /// Failures since then.
        failures: u32,
        /// When the next operation may try it again, at the latest.
        again_in: Duration,
    },
}

/// Status of one controller, for operators.
#[derive(Debug, Clone)]
pub struct ControllerStatus {
    /// Its address.
    pub controller: Controller,
    /// Whether it answered the most recent operation.
    pub is_active: bool,
    /// Its health.
    pub health: Health,
    /// Idle connections that are kept open.
    pub idle_connections: usize,
    /// When the certificate that it last presented expires.
    pub certificate: Option<CertificateExpiry>,
}

impl Endpoint {
    pub(crate) fn new(at: Controller, account: Arc<Account>) -> Self {
        Self {
            account_key: at.to_string(),
            at,
            account,
            health: Mutex::default(),
            certificate: Mutex::default(),
            idle: Mutex::default(),
        }
    }

    /// Starts an operation that ends by `until`. `alone`: no controller is known to be healthy.
    ///
    /// # Errors
    /// The failure because of which the controller is skipped.
    pub(crate) fn start(&self, until: Instant, alone: bool) -> Result<(), Failure> {
        let (mut health, now) = (self.health.lock(), Instant::now().into_std());
        if let Some(outage) = health.outage().filter(|_| health.is_paused(now, alone)) {
            return Err(outage.reason.clone());
        }
        health.started(now, until.into_std());
        Ok(())
    }

    /// Whether it is slow, or down and past its pause.
    pub(crate) fn needs_recheck(&self) -> bool {
        let health = self.health.lock();
        (health.outage().is_some() || health.slowness().is_some())
            && !health.is_paused(Instant::now().into_std(), false)
    }

    /// Whether no failure is on record.
    pub(crate) fn is_well(&self) -> bool {
        self.health.lock().outage().is_none()
    }

    pub(crate) fn has_answered_since(&self, since: Instant) -> bool {
        self.health.lock().last_success() >= Some(since.into_std())
    }

    /// See [`quorate_pacing::Health::slowness`].
    pub(crate) fn slowness(&self) -> Option<Duration> {
        self.health.lock().slowness()
    }

    /// Records an operation whose failure is not the controller's.
    pub(crate) fn inconclusive(&self) {
        self.health.lock().inconclusive();
    }

    /// Records the success of an operation. True if the controller was down before.
    pub(crate) fn succeeded(&self, began: Instant) -> bool {
        self.health
            .lock()
            .succeeded(began.into_std(), Instant::now().into_std())
    }

    /// Records the failure of an operation. True if the controller was healthy before.
    pub(crate) fn failed(&self, reason: Failure, began: Instant) -> bool {
        self.forget_idle();
        let (fault, now) = (reason.fault(), Instant::now().into_std());
        self.health.lock().failed(reason, fault, began.into_std(), now)
    }

    pub(crate) fn end_pause(&self) {
        self.health.lock().end_pause();
    }

    /// Records the certificate of a new connection.
    pub(crate) fn presented(&self, leaf: Option<&Leaf>) {
        self.certificate.lock().expiry = leaf.map(CertificateExpiry::of);
    }

    /// Whether it is time to connect only to read the certificate. True once in each interval.
    pub(crate) fn claim_certificate_read(&self) -> bool {
        let read = &mut self.certificate.lock().read;
        let is_due = read.is_none_or(|at| at.elapsed() >= CERTIFICATE_READ_INTERVAL);
        if is_due {
            *read = Some(Instant::now());
        }
        is_due
    }

    pub(crate) fn status(&self, is_active: bool, alone: bool, now: Instant) -> ControllerStatus {
        let (state, now) = (self.health.lock(), now.into_std());
        let health = match state.outage() {
            None if state.last_success().is_none() => Health::Untried,
            None => state.slowness().map_or(Health::Up, Health::Slow),
            Some(outage) => Health::Down {
                reason: outage.reason.clone(),
                since: now.saturating_duration_since(outage.since),
                failures: outage.failures,
                again_in: state
                    .pause_left(now, alone)
                    .max(self.account.pause_left(&self.account_key)),
            },
        };
        ControllerStatus {
            controller: self.at.clone(),
            is_active,
            health,
            idle_connections: self.idle.lock().iter().map(Vec::len).sum(),
            certificate: self.certificate.lock().expiry,
        }
    }

    /// The connection that was used last, if one is still usable.
    pub(crate) fn idle(self: &Arc<Self>, wanted: Purpose, now: Instant) -> Option<Lease> {
        let idle = &mut self.idle.lock()[wanted as usize];
        while let Some(place) = idle.iter().rposition(Connection::is_on_this_runtime) {
            let mut connection = idle.remove(place);
            if connection.is_fresh(now) && connection.is_quiet() {
                return Some(self.lease(connection, wanted));
            }
        }
        None
    }

    pub(crate) fn lease(self: &Arc<Self>, connection: Connection, purpose: Purpose) -> Lease {
        Lease {
            connection: Some(connection),
            purpose,
            endpoint: Arc::clone(self),
        }
    }

    pub(crate) fn forget_idle(&self) {
        let forgotten = std::mem::take(&mut *self.idle.lock());
        drop(forgotten);
    }

    fn keep(&self, connection: Connection, purpose: Purpose) {
        if !connection.is_fit() {
            return;
        }
        let now = Instant::now();
        let idle = &mut self.idle.lock()[purpose as usize];
        // Removes what a burst of operations left behind.
        idle.retain(|kept| kept.is_fresh(now));
        if idle.len() < IDLE_CONNECTIONS_MAX {
            idle.push(connection);
        }
    }
}

/// A connection in use. When dropped, it is kept for the next operation if it is still usable.
pub(crate) struct Lease {
    connection: Option<Connection>,
    purpose: Purpose,
    endpoint: Arc<Endpoint>,
}

impl Deref for Lease {
    type Target = Connection;

    fn deref(&self) -> &Connection {
        self.connection.as_ref().expect("invariant: present until dropped")
    }
}

impl DerefMut for Lease {
    fn deref_mut(&mut self) -> &mut Connection {
        self.connection.as_mut().expect("invariant: present until dropped")
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if let Some(connection) = self.connection.take() {
            self.endpoint.keep(connection, self.purpose);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_account_that_is_locked_or_expired_is_told_from_a_wrong_password() {
        let is_wrong = |text| {
            let (account, answer) = ("quorate".to_owned(), crate::failure::Diagnostic::new(49, text));
            Failure::ServiceAccount { account, answer }.is_wrong_password()
        };
        assert_eq!(["", "data 52e,"].map(is_wrong), [true; 2]);
        assert_eq!(["data 775,", "data 532,", "data 533,"].map(is_wrong), [false; 3]);
    }
}
