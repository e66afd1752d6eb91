//! Audits the logins that have no verdict in the log: exempt binds, proxied logins, computers and listed devices.
//!
//! Each gets its own record while its client and source have budget, and the others are counted in summaries. Some
//! applications bind their service account for every request, so its repeated accepts are always summarised.
//!
//! Caveat: a login whose record was not confirmed in time is also counted in a summary, and so can appear twice.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};

use quorate_core::audit::{RelayedEntry, RelayedKind};
use quorate_core::command::RecordRelayedLogin;
use quorate_core::{ClientId, Command, Fingerprint, Level, NodeId, Outcome, Reason, Verdict};
use tokio::time::Instant;

use crate::authenticate::{Authenticator, Silence};
use crate::clients::budget::Budgets;
use crate::limits;

/// The budgets, and what the next summaries will say.
#[derive(Default)]
pub(in crate::authenticate) struct RelayedLogins {
    budgets: Budgets,
    /// Accepted and rejected logins have separate budgets, so that strangers cannot hide the accepts.
    accept_budgets: Budgets,
    summaries: BTreeMap<Key, RelayedEntry>,
}

type Key = (RelayedKind, ClientId, IpAddr, Box<str>, Option<Reason>);

impl Authenticator {
    /// The node for a [`RelayedEntry`].
    #[must_use]
    pub fn node(&self) -> NodeId {
        self.deps.node
    }

    /// Audits a relayed login. Returns whether it is within its budget. Below the fourth level, nothing is recorded.
    ///
    /// # Errors
    /// The login must get no answer: an isolated node could not write it to its journal.
    pub async fn record_relayed(&self, entry: RelayedEntry) -> Result<bool, Silence> {
        let (changes_delay, level) = {
            let state = self.deps.state();
            (entry.changes_delay(&state), state.level())
        };
        let has_budget = self.relayed.lock().take(&entry, self.deps.now_ms());
        let is_isolated = self.deps.replica.is_cut_off();
        let is_due = has_budget || changes_delay || (is_isolated && entry.verdict == Verdict::Accept);
        let is_recorded = match level >= Level::FOURTH {
            true => is_due && self.commit_relayed(entry.clone(), changes_delay).await,
            false => has_budget,
        };
        if is_isolated && is_due && !is_recorded {
            return Err(Silence::NoQuorum);
        }
        if !is_recorded {
            self.relayed.lock().count(&entry, 1);
        }
        Ok(has_budget)
    }

    /// The next bind at this node has to see a changed delay.
    async fn commit_relayed(&self, entry: RelayedEntry, changes_delay: bool) -> bool {
        let deadline = Instant::now() + limits::RELAYED_RECORD;
        let Ok(proposed) = self.deps.propose(&self.relayed_command(entry), deadline).await else {
            return false;
        };
        if changes_delay {
            _ = self.deps.replica.wait_applied(proposed.index, deadline).await;
        }
        matches!(proposed.outcome, Outcome::Done { .. })
    }

    pub(in crate::authenticate) fn relayed_summaries(&self) -> Vec<Command> {
        let summaries = self.relayed.lock().take_summaries();
        if self.deps.state().level() >= Level::FOURTH {
            return Vec::from_iter(summaries.into_iter().map(|entry| self.relayed_command(entry)));
        }
        if !summaries.is_empty() {
            let logins: u64 = summaries.iter().filter_map(|entry| entry.logins).sum();
            tracing::info!(logins, "further RADIUS logins proxied");
        }
        Vec::new()
    }

    fn relayed_command(&self, entry: RelayedEntry) -> Command {
        let request = Fingerprint(self.deps.random());
        Command::RecordRelayedLogin(RecordRelayedLogin { request, entry })
    }
}

impl RelayedLogins {
    /// Whether the login gets a record of its own.
    fn take(&mut self, entry: &RelayedEntry, now_ms: u64) -> bool {
        let key = (entry.client, entry.source);
        match (entry.verdict, entry.kind) {
            (Verdict::Reject(_), _) => self.budgets.take(key, now_ms),
            (Verdict::Accept, RelayedKind::Proxied(_) | RelayedKind::Computer | RelayedKind::MacBypass) => {
                self.accept_budgets.take(key, now_ms)
            }
            (Verdict::Accept, RelayedKind::ExemptBind) => self.count(entry, 0),
        }
    }

    /// Adds logins to their summary, and returns whether that is new. If there are too many sources, further ones are
    /// counted together under the unspecified address.
    fn count(&mut self, entry: &RelayedEntry, logins: u64) -> bool {
        let reason = match entry.verdict {
            Verdict::Accept => None,
            Verdict::Reject(reason) => Some(reason),
        };
        let name = match entry.kind {
            RelayedKind::ExemptBind => entry.name.clone(),
            RelayedKind::Proxied(_) | RelayedKind::Computer | RelayedKind::MacBypass => Box::default(),
        };
        let mut key = (entry.kind, entry.client, entry.source, name, reason);
        if self.summaries.len() >= limits::SUMMARIES && !self.summaries.contains_key(&key) {
            key.2 = Ipv6Addr::UNSPECIFIED.into();
        }
        let is_new = !self.summaries.contains_key(&key);
        let summary = self.summaries.entry(key).or_insert_with_key(|key| RelayedEntry {
            source: key.2,
            name: key.3.clone(),
            station: None,
            ..entry.clone()
        });
        *summary.logins.get_or_insert(0) += logins;
        is_new
    }

    /// A summary that had logins stays for another round, so that a busy service account has one record in each.
    fn take_summaries(&mut self) -> Vec<RelayedEntry> {
        self.summaries.retain(|_, summary| summary.logins > Some(0));
        let taken = Vec::from_iter(self.summaries.values().cloned());
        self.summaries.values_mut().for_each(|summary| summary.logins = Some(0));
        taken
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::UpstreamId;

    use super::*;
    use crate::testing::World;

    #[tokio::test]
    async fn a_flood_is_summarised_and_hides_no_accept() {
        let world = World::current();
        let node = world.authenticator();
        let entry = |kind, verdict, name: &str| RelayedEntry {
            kind,
            verdict,
            node: node.node(),
            client: ClientId(1),
            source: Ipv6Addr::LOCALHOST.into(),
            name: name.into(),
            user: None,
            station: None,
            logins: None,
        };
        let (proxied, reject) = (
            RelayedKind::Proxied(UpstreamId(1)),
            Verdict::Reject(Reason::RejectedByUpstream),
        );
        for number in 0..limits::REJECT_BURST + 100 {
            node.record_relayed(entry(proxied, reject, &number.to_string()))
                .await
                .unwrap();
            node.record_relayed(entry(RelayedKind::ExemptBind, Verdict::Accept, "cn=wiki"))
                .await
                .unwrap();
        }
        assert!(
            node.record_relayed(entry(proxied, Verdict::Accept, "guest"))
                .await
                .unwrap()
        );
        node.summarize_rejects_now().await;

        let entries = world.replica.entries();
        let logins = |label| {
            Vec::from_iter(entries.iter().filter_map(|entry| match entry {
                quorate_core::audit::Entry::Relayed(relayed) if entry.label() == label => Some(relayed.logins),
                _ => None,
            }))
        };
        let burst = limits::REJECT_BURST as usize;
        assert_eq!(logins("exempt_bind_accepted"), [None, Some(burst as u64 + 99)]);
        assert_eq!(logins("proxied_login_accepted"), [None]);
        assert_eq!(logins("proxied_login_rejected")[burst - 1..], [None, Some(100)]);
    }
}
