//! One controller of a directory: its health, with the time and reason of a failure, and its idle connections.
//!
//! After a failure the controller is skipped for a while, twice as long after each further one. Then a single operation
//! probes it, and all others continue to skip it until the result is known.

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
    time::Duration,
};

use parking_lot::Mutex;
use quorate_pacing::Backoff;
use tokio::time::Instant;

use crate::{
    connection::Connection,
    failure::Failure,
    limits::{
        BACKOFF_ALONE_MAX, BACKOFF_CREDENTIALS, BACKOFF_CREDENTIALS_MAX, BACKOFF_FIRST, BACKOFF_MAX,
        IDLE_CONNECTIONS_MAX, LOGIN_RECHECK_MAX, LOGIN_RECHECK_MIN,
    },
    settings::Controller,
    transport::Resolver,
};

pub(crate) struct Endpoint {
    pub(crate) at: Controller,
    pub(crate) resolver: Arc<Resolver>,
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
    was_tried: bool,
    down: Option<Down>,
}

struct Down {
    reason: Failure,
    since: Instant,
    last: Instant,
    failures: u32,
    /// The failures in which it refused the service account. Only these can lock the account.
    refusals: u32,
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
}

/// Permission to try a controller. Returned when dropped.
pub(crate) struct TryPermit<'a> {
    endpoint: &'a Endpoint,
    is_probe: bool,
}

impl Endpoint {
    pub(crate) fn new(at: Controller) -> Self {
        let resolver = Arc::new(Resolver::new(&at.host, at.port));
        Self {
            at,
            resolver,
            state: Mutex::default(),
            idle: Mutex::default(),
        }
    }

    /// Permission to try it now. `alone`: no controller is known to be healthy.
    pub(crate) fn try_permit(&self, now: Instant, alone: bool) -> Option<TryPermit<'_>> {
        let mut state = self.state.lock();
        let is_probe = match &mut state.down {
            None => false,
            Some(down) if down.is_probed || now < down.again(alone) => return None,
            Some(down) => {
                down.is_probed = true;
                true
            }
        };
        Some(TryPermit {
            endpoint: self,
            is_probe,
        })
    }

    /// Whether no failure is on record.
    pub(crate) fn is_well(&self) -> bool {
        self.state.lock().down.is_none()
    }

    /// Why it was skipped.
    pub(crate) fn reason(&self) -> Option<Failure> {
        self.state.lock().down.as_ref().map(|down| down.reason.clone())
    }

    /// If it has rejected an account: the time until which no recheck may log in.
    pub(crate) fn login_pause_end(&self) -> Option<Instant> {
        let state = self.state.lock();
        let down = state.down.as_ref().filter(|down| down.reason.is_rejected_account())?;
        Some(down.last + (down.last - down.since).clamp(LOGIN_RECHECK_MIN, LOGIN_RECHECK_MAX))
    }

    /// Records a success. True if the controller was down before.
    pub(crate) fn succeeded(&self) -> bool {
        let mut state = self.state.lock();
        state.was_tried = true;
        state.down.take().is_some()
    }

    /// Records a failure. True if the controller was healthy before.
    pub(crate) fn failed(&self, reason: Failure, now: Instant) -> bool {
        self.forget_idle();
        let mut state = self.state.lock();
        state.was_tried = true;
        let former = state.down.take();
        let was_well = former.is_none();
        let is_refusal = matches!(reason, Failure::ServiceAccount { .. });
        let refusals = former.as_ref().map_or(0, |former| former.refusals);
        state.down = Some(Down {
            reason,
            since: former.as_ref().map_or(now, |former| former.since),
            last: now,
            failures: former.as_ref().map_or(0, |former| former.failures).saturating_add(1),
            refusals: refusals.saturating_add(u32::from(is_refusal)),
            is_probed: false,
        });
        was_well
    }

    pub(crate) fn status(&self, is_active: bool, alone: bool, now: Instant) -> ControllerStatus {
        let state = self.state.lock();
        let health = match &state.down {
            None if state.was_tried => Health::Up,
            None => Health::Untried,
            Some(down) => Health::Down {
                reason: down.reason.clone(),
                since: now.saturating_duration_since(down.since),
                failures: down.failures,
                again_in: down.again(alone).saturating_duration_since(now),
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

impl Down {
    /// When it may be tried again.
    fn again(&self, alone: bool) -> Instant {
        let doubled = |count: u32, longest| Backoff::new(BACKOFF_FIRST, longest).nth(count.saturating_sub(1));
        let most = if alone { BACKOFF_ALONE_MAX } else { BACKOFF_MAX };
        let pause = match self.reason {
            Failure::ServiceAccount { .. } => doubled(self.refusals, BACKOFF_CREDENTIALS_MAX).max(BACKOFF_CREDENTIALS),
            _ => doubled(self.failures, most),
        };
        self.last + pause
    }
}

/// A probe that was cancelled has no result, so another operation may probe.
impl Drop for TryPermit<'_> {
    fn drop(&mut self) {
        if self.is_probe
            && let Some(down) = &mut self.endpoint.state.lock().down
        {
            down.is_probed = false;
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
    async fn a_failing_controller_is_skipped_twice_as_long_each_time() {
        let (endpoint, begun) = (endpoint(), Instant::now());
        assert!(endpoint.failed(dead(), begun));
        assert!(endpoint.try_permit(begun, false).is_none());
        let mut now = begun;
        for pause in [1, 2, 4, 8, 16, 30, 30] {
            let due = now + Duration::from_secs(pause);
            assert!(
                endpoint.try_permit(due - Duration::from_millis(1), false).is_none(),
                "{pause}"
            );
            assert!(endpoint.try_permit(due, false).is_some(), "{pause}");
            assert!(!endpoint.failed(dead(), due));
            now = due;
        }
        assert!(
            endpoint.try_permit(now + BACKOFF_ALONE_MAX, true).is_some(),
            "no other controller is healthy"
        );
        assert!(endpoint.succeeded());
        assert!(endpoint.try_permit(now, false).is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn one_operation_probes_and_all_others_skip() {
        let (endpoint, begun) = (endpoint(), Instant::now());
        endpoint.failed(dead(), begun);
        let due = begun + BACKOFF_FIRST;
        let permit = endpoint.try_permit(due, false);
        assert!(permit.is_some() && endpoint.try_permit(due, false).is_none());
        drop(permit);
        assert!(
            endpoint.try_permit(due, false).is_some(),
            "the first probe was cancelled"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_refused_password_is_not_tried_again_soon() {
        let (endpoint, begun) = (endpoint(), Instant::now());
        let answer = crate::failure::Diagnostic::new(49, "");
        let account = "cn=quorate".to_owned();
        endpoint.failed(Failure::ServiceAccount { account, answer }, begun);
        assert!(endpoint.try_permit(begun + BACKOFF_MAX, true).is_none());
        assert!(endpoint.try_permit(begun + BACKOFF_CREDENTIALS, true).is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn only_refusals_lengthen_the_pause_after_a_refused_password() {
        let (endpoint, now) = (endpoint(), Instant::now());
        let refused = || Failure::ServiceAccount {
            account: "cn=quorate".to_owned(),
            answer: crate::failure::Diagnostic::new(49, ""),
        };
        for _ in 0..100 {
            endpoint.failed(dead(), now);
        }
        endpoint.failed(refused(), now);
        assert!(endpoint.try_permit(now + BACKOFF_CREDENTIALS, true).is_some());
        for _ in 0..20 {
            endpoint.failed(dead(), now);
            endpoint.failed(refused(), now);
        }
        assert!(endpoint.try_permit(now + BACKOFF_CREDENTIALS_MAX / 2, true).is_none());
    }
}
