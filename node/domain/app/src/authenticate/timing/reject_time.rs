//! Gives all rejects of a client that has an upstream the same duration.
//!
//! RADIUS servers usually hold a reject back for a second. During a migration, the upstream is asked about some users
//! only, so the response time would show who exists and who has enrolled.
//!
//! Caveat: a node learns the duration from the upstream's rejects, so the first one after its start stands out.

use std::collections::HashMap;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_core::ClientId;
use tokio::time::sleep_until;

use crate::authenticate::Login;
use crate::limits;

/// For each client, about the longest of its recent logins that the upstream rejected.
#[derive(Default)]
pub(in crate::authenticate) struct RejectTimes(Mutex<HashMap<ClientId, Duration>>);

impl RejectTimes {
    /// Returns when the reject of this login may be sent.
    pub(in crate::authenticate) async fn wait(&self, login: &Login) {
        let options = login.client.radius();
        if options.password_upstream.or(options.migration_upstream).is_none() {
            return;
        }
        let time = {
            let mut times = self.0.lock();
            let time = times.entry(login.client.id).or_default();
            let previous = *time;
            if login.was_rejected_upstream() {
                let took = login.received.elapsed().min(limits::REJECT_TIME_MAX);
                *time = took.max(previous - previous / 16);
            }
            previous
        };
        sleep_until(login.received + time).await;
    }
}
