//! The NAS behind a login that waits: in a queue, or for its user's phone.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::WaitingNas;
use tokio::time::Instant;

use crate::intake::{DuplicateKey, Intake};
use crate::port::Logins;

/// One login's NAS: what its copies of the request tell, and until when the login may take.
pub(crate) struct Held<L: Logins> {
    intake: Arc<Intake<L>>,
    key: DuplicateKey,
    until: Mutex<Option<Instant>>,
}

impl<L: Logins> Held<L> {
    pub(crate) fn new(intake: Arc<Intake<L>>, key: DuplicateKey) -> Self {
        Self {
            intake,
            key,
            until: Mutex::new(None),
        }
    }

    /// The address that the packet came from.
    pub(crate) fn source(&self) -> IpAddr {
        self.key.0.ip()
    }

    /// When the login has to be answered, if it may take longer than others.
    pub(crate) fn until(&self) -> Option<Instant> {
        *self.until.lock()
    }
}

impl<L: Logins> WaitingNas for Held<L> {
    fn longest_gap(&self) -> Duration {
        let now = Instant::now().into_std();
        self.intake.duplicates.lock().longest_gap(&self.key, now)
    }

    fn last_copy(&self) -> Option<Instant> {
        self.intake
            .duplicates
            .lock()
            .last_copy(&self.key)
            .map(Instant::from_std)
    }

    fn hold_until(&self, until: Instant) {
        *self.until.lock() = Some(until);
    }
}
