//! Tells the operator about devices that cannot log anyone in as they are set: at most one line per client and
//! interval.

use std::collections::HashMap;
use std::net::IpAddr;

use parking_lot::Mutex;
use quorate_core::{Client, ClientId, Reason};
use tokio::time::Instant;

use crate::limits::{ADVICE_INTERVAL, CLIENTS_ADVISED_MAX};

#[derive(Default)]
pub(crate) struct AdviceLog {
    /// When each client was last logged.
    logged: Mutex<HashMap<ClientId, Instant>>,
}

impl AdviceLog {
    /// Logs what to set on the device, if that is the reason.
    pub(crate) fn note(&self, client: &Client, source: IpAddr, reason: Reason) {
        let Some(advice) = reason.advice() else {
            return;
        };
        if self.is_due(client.id, Instant::now()) {
            let name = &*client.name;
            tracing::warn!(client = name, %source, "RADIUS login rejected: {reason}; {advice}");
        }
    }

    fn is_due(&self, client: ClientId, now: Instant) -> bool {
        let mut logged = self.logged.lock();
        let is_recent = |at: &Instant| now.saturating_duration_since(*at) < ADVICE_INTERVAL;
        if logged.get(&client).is_some_and(is_recent) {
            return false;
        }
        if logged.len() >= CLIENTS_ADVISED_MAX {
            logged.retain(|_, at| is_recent(at));
        }
        let has_room = logged.len() < CLIENTS_ADVISED_MAX;
        if has_room {
            logged.insert(client, now);
        }
        has_room
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_client_has_a_line_per_interval_and_their_number_is_limited() {
        let (log, now) = (AdviceLog::default(), Instant::now());
        assert!(log.is_due(ClientId(1), now));
        assert!(!log.is_due(ClientId(1), now + ADVICE_INTERVAL / 2));
        assert!(log.is_due(ClientId(2), now));
        assert!(log.is_due(ClientId(1), now + ADVICE_INTERVAL));
        let later = now + 3 * ADVICE_INTERVAL;
        let lines = (0..5_000).filter(|id| log.is_due(ClientId(*id), later)).count();
        assert_eq!(lines, CLIENTS_ADVISED_MAX);
    }
}
