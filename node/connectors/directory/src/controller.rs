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
use quorate_pacing::Fault;
use tokio::time::Instant;

use crate::{
    connection::Connection,
    failure::Failure,
    limits::{ACCOUNT_PROVEN, IDLE_CONNECTIONS_MAX, LOGIN_RECHECK},
    settings::Controller,
};

pub(crate) struct Endpoint {
    pub(crate) at: Controller,
    /// The last login of the service account. It is locked by a login that may fail.
    last_login: tokio::sync::Mutex<Option<(Instant, Result<(), Failure>)>>,
    state: Mutex<HealthState>,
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
struct HealthState {
    health: quorate_pacing::Health<Failure>,
    /// An operation is checking whether it is healthy again.
    is_probed: bool,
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
        /// Whether it has refused the service account, which makes that pause long.
        is_account_refused: bool,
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
}

/// Permission to try a controller. Returned when dropped.
pub(crate) struct TryPermit<'a> {
    endpoint: &'a Endpoint,
    is_probe: bool,
}

impl Endpoint {
    pub(crate) fn new(at: Controller) -> Self {
        Self {
            at,
            last_login: tokio::sync::Mutex::default(),
            state: Mutex::default(),
            idle: Mutex::default(),
        }
    }

    /// Permission to try it now. `alone`: no controller is known to be healthy.
    pub(crate) fn try_permit(&self, now: Instant, alone: bool) -> Option<TryPermit<'_>> {
        let mut state = self.state.lock();
        let next_attempt = state.health.outage().map(|it| it.next_attempt(alone));
        if next_attempt.is_some_and(|at| state.is_probed || now.into_std() < at) {
            return None;
        }
        let is_probe = next_attempt.is_some();
        state.is_probed |= is_probe;
        Some(TryPermit {
            endpoint: self,
            is_probe,
        })
    }

    /// Whether no failure is on record.
    pub(crate) fn is_well(&self) -> bool {
        self.state.lock().health.outage().is_none()
    }

    /// See [`quorate_pacing::Health::slowness`].
    pub(crate) fn slowness(&self) -> Option<Duration> {
        self.state.lock().health.slowness()
    }

    /// Why it was skipped.
    pub(crate) fn reason(&self) -> Option<Failure> {
        Some(self.state.lock().health.outage()?.reason.clone())
    }

    /// If it has rejected an account: the time until which no recheck may log in.
    pub(crate) fn login_pause_end(&self) -> Option<Instant> {
        let state = self.state.lock();
        let outage = state.health.outage().filter(|it| it.reason.is_rejected_account())?;
        Some((outage.last + LOGIN_RECHECK).into())
    }

    /// Records the success of an operation. True if the controller was down before.
    pub(crate) fn succeeded(&self, began: Instant) -> bool {
        (self.state.lock().health).succeeded(began.into_std(), Instant::now().into_std())
    }

    /// Records the failure of an operation. True if the controller was healthy before.
    pub(crate) fn failed(&self, reason: Failure, began: Instant) -> bool {
        self.forget_idle();
        let (fault, now) = (reason.fault(), Instant::now().into_std());
        self.state.lock().health.failed(reason, fault, began.into_std(), now)
    }

    pub(crate) fn end_pause(&self) {
        self.state.lock().health.end_pause();
    }

    /// Runs a login of the service account, for an operation that `began` then. Unless one has just succeeded, logins
    /// take turns and share a refusal, so that a burst sends one wrong password instead of locking the account.
    pub(crate) async fn log_in(
        &self,
        began: Instant,
        login: impl Future<Output = Result<(), Failure>>,
    ) -> Result<(), Failure> {
        let mut last = self.last_login.lock().await;
        match &*last {
            Some((at, Err(refusal))) if *at >= began => return Err(refusal.clone()),
            Some((at, Ok(()))) if at.elapsed() < ACCOUNT_PROVEN => {
                drop(last);
                return login.await;
            }
            _ => {}
        }
        let result = login.await;
        if result.as_ref().err().is_none_or(Failure::is_rejected_account) {
            *last = Some((Instant::now(), result.clone()));
        }
        result
    }

    pub(crate) fn status(&self, is_active: bool, alone: bool, now: Instant) -> ControllerStatus {
        let (state, now) = (self.state.lock(), now.into_std());
        let health = match state.health.outage() {
            None if state.health.last_success().is_none() => Health::Untried,
            None => state.health.slowness().map_or(Health::Up, Health::Slow),
            Some(outage) => Health::Down {
                reason: outage.reason.clone(),
                since: now.saturating_duration_since(outage.since),
                failures: outage.failures,
                again_in: outage.next_attempt(alone).saturating_duration_since(now),
                is_account_refused: outage.fault != Fault::Server,
            },
        };
        ControllerStatus {
            controller: self.at.clone(),
            is_active,
            health,
            idle_connections: self.idle.lock().iter().map(Vec::len).sum(),
        }
    }

    /// The connection that was used last, if one is still usable.
    pub(crate) fn idle(self: &Arc<Self>, wanted: Purpose, now: Instant) -> Option<Lease> {
        let mut idle = self.idle.lock();
        while let Some(mut connection) = idle[wanted as usize].pop() {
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

/// A probe that was cancelled has no result, so another operation may probe.
impl Drop for TryPermit<'_> {
    fn drop(&mut self) {
        if self.is_probe {
            self.endpoint.state.lock().is_probed = false;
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
    use crate::settings::Security;

    fn endpoint() -> Endpoint {
        let host = "127.0.0.1".to_owned();
        let security = Security::Plain;
        Endpoint::new(Controller {
            host,
            port: 389,
            security,
        })
    }

    fn dead() -> Failure {
        Failure::Closed("dead".to_owned())
    }

    #[tokio::test(start_paused = true)]
    async fn one_operation_probes_and_all_others_skip() {
        let (endpoint, begun) = (endpoint(), Instant::now());
        endpoint.failed(dead(), begun);
        let due = begun + Duration::from_secs(1);
        let permit = endpoint.try_permit(due, false);
        assert!(permit.is_some() && endpoint.try_permit(due, false).is_none());
        drop(permit);
        assert!(
            endpoint.try_permit(due, false).is_some(),
            "the first probe was cancelled"
        );
    }

    #[test]
    fn an_account_that_is_locked_or_expired_is_told_from_a_wrong_password() {
        let fault = |text| {
            let (account, answer) = ("quorate".to_owned(), crate::failure::Diagnostic::new(49, text));
            Failure::ServiceAccount { account, answer }.fault()
        };
        assert_eq!(["", "data 52e,"].map(fault), [Fault::Password; 2]);
        assert_eq!(["data 775,", "data 532,", "data 533,"].map(fault), [Fault::Account; 3]);
    }
}
