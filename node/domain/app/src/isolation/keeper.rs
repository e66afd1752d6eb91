//! Starts an isolation, stops and resumes it, and ends it once its journal is recorded.
//!
//! A node that has a quorum again serves from its fork until the cluster has the whole journal. If the link fails again
//! meanwhile, the same isolation continues.

use std::sync::Arc;
use std::time::Duration;

use quorate_core::isolation::{Fork, IsolationId, Start};
use quorate_core::{Command, Outcome};
use tokio::time::{Instant, sleep};

use super::journal::OpenJournal;
use super::renewal::Renewals;
use super::{Current, Isolator, Stop};
use crate::ports::{ClusterStatus, Role, random_id};
use crate::{limits, propose_until_known};

impl Isolator {
    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        let (mut lost, mut renewals, mut forked_at) = (None, Renewals::default(), None);
        loop {
            let status = self.deps.cluster.status();
            #[cfg(feature = "mutants")]
            let earlier: Option<Instant> = lost;
            lost = (!status.has_quorum).then(|| lost.unwrap_or_else(Instant::now));
            #[cfg(feature = "mutants")]
            if quorate_mutants::is_planted(quorate_mutants::Mutant::OutagesAddUp) {
                lost = earlier.or(lost);
            }
            let lost_for = lost.map_or(Duration::ZERO, |at: Instant| at.elapsed());
            self.view.write().is_long_without_quorum = lost_for >= limits::ISOLATION_AFTER;
            let current = self.view.read().isolation.clone();
            match current {
                Some(current) => {
                    self.review(&status, lost_for, &mut forked_at).await;
                    if status.has_quorum && self.record(current.start).await {
                        continue;
                    }
                }
                None if status.has_quorum && self.make_journal_usable().await => self.renew(&mut renewals).await,
                None if status.has_quorum => {}
                None if lost_for >= limits::ISOLATION_AFTER => self.begin(&status).await,
                None => {}
            }
            sleep(limits::ISOLATION_TICK).await;
        }
    }

    /// Keeps this node from serving in isolation, also after a restart, until it has a quorum as a member again.
    pub async fn note_removal(&self) {
        if self.deps.cluster.state().allowance(self.deps.node).is_some() {
            self.journal.lock().await.note_removal().await;
        }
    }

    /// For a journal without records. Returns whether the next isolation can use it.
    async fn make_journal_usable(&self) -> bool {
        let mut journal = self.journal.lock().await;
        if journal.is_damaged || journal.is_removed {
            journal.clear().await;
        }
        !journal.is_damaged
    }

    async fn begin(&self, status: &ClusterStatus) {
        let (state, now_ms) = (self.deps.cluster.state(), self.deps.clock.now_ms());
        if state.allowance(self.deps.node).is_none_or(|it| it.until_ms() <= now_ms) {
            return;
        }
        let start = Start {
            id: IsolationId(random_id(&*self.deps.entropy)),
            node: self.deps.node,
            began_ms: now_ms.max(state.stamp().ms),
        };
        let mut journal = self.journal.lock().await;
        let fork = Fork::new(&state, start);
        let Some(fork) = fork.filter(|fork| self.hindrance(status, &journal, Some(fork)).is_none()) else {
            return;
        };
        let begun = fork.begin(start.began_ms);
        let Some(entry) = begun.entry else { return };
        if journal.append(entry, None).await {
            tracing::warn!(isolation = %start.id, "this node has no quorum, and starts to serve clients in isolation");
            self.switch(Some(Current {
                start,
                fork: Some(begun.next),
                stopped: None,
                entries: journal.entries(),
                bytes: journal.bytes,
            }));
        }
    }

    /// Stops serving if something stands in the way, and continues when it no longer does. `forked_at` is the log index
    /// from which the journal was last replayed.
    async fn review(&self, status: &ClusterStatus, lost_for: Duration, forked_at: &mut Option<u64>) {
        let mut journal = self.journal.lock().await;
        let Some(mut current) = self.view.read().isolation.clone() else {
            return;
        };
        let was_stopped = current.stopped;
        // A link that came back for a moment may have brought a change, such as a disabled user.
        let revision = self.deps.cluster.state().revision();
        let is_outdated = current.fork.as_ref().is_some_and(|fork| fork.heard() < revision);
        if (was_stopped.is_some() || is_outdated) && !status.has_quorum && *forked_at != Some(status.applied) {
            current.fork = journal
                .replay(self.deps.cluster.state(), current.start, random_id(&*self.deps.entropy))
                .await;
            *forked_at = Some(status.applied);
        }
        let is_waiting = was_stopped.is_some() && lost_for < limits::ISOLATION_RESUMES_AFTER;
        current.stopped = match self.hindrance(status, &journal, current.fork.as_ref()) {
            None | Some(Stop::NotAllowed) if is_waiting => Some(Stop::Waiting),
            hindrance => hindrance,
        };
        if status.clock.in_time {
            journal.note_time(self.deps.clock.now_ms()).await;
        }
        match (was_stopped, current.stopped) {
            (Some(_), None) => tracing::warn!("this node has no quorum, and continues to serve clients in isolation"),
            (None, Some(why)) => {
                tracing::warn!(why = %why.message(), "this node has stopped serving clients in isolation")
            }
            _ => {}
        }
        self.switch(Some(current));
    }

    /// Why this node must not serve the fork now.
    fn hindrance(&self, status: &ClusterStatus, journal: &OpenJournal, fork: Option<&Fork>) -> Option<Stop> {
        let Some(state) = fork.map(Fork::state) else {
            return Some(Stop::NotAllowed);
        };
        let now_ms = self.deps.clock.now_ms();
        let latest_ms = journal.latest_ms.max(self.deps.cluster.state().stamp().ms);
        let is_behind = now_ms.saturating_add(limits::ISOLATION_CLOCK_SLACK_MS) < latest_ms;
        let is_damaged = status.role == Role::Aside || status.network.in_conflict.contains(&status.node);
        let serves_any = state.clients().any(|it| state.serves(it.id, now_ms.max(latest_ms)));
        let causes = [
            (state.isolation().is_some_and(|it| it.is_ended), Stop::Ended),
            (journal.is_removed, Stop::Removed),
            (self.deps.keys.is_empty(), Stop::Sealed),
            (is_damaged, Stop::Damaged),
            // After a return, the node catches up while it serves.
            (status.applied < status.committed && !self.is_serving(), Stop::Waiting),
            (!status.clock.in_time || is_behind, Stop::Clock),
            (!serves_any, Stop::Expired),
            (journal.is_damaged, Stop::JournalDamaged),
            (journal.bytes >= limits::JOURNAL_BYTES, Stop::JournalFull),
            (status.disk.short, Stop::DiskFull),
        ];
        causes.into_iter().find_map(|(holds, stop)| holds.then_some(stop))
    }

    /// Commits the next part of the journal, and ends the isolation after the last. Returns whether that has worked.
    async fn record(&self, start: Start) -> bool {
        let mut journal = self.journal.lock().await;
        let part = journal.next_part(start, &self.deps.cluster.state());
        let is_complete = part.is_complete;
        let command = Command::RecordIsolation(part);
        if !is_complete {
            drop(journal);
            return self.commit_in_cluster(&command).await;
        }
        // Logins wait for the journal's lock meanwhile, so that no entry follows the last part.
        let is_recorded = self.commit_in_cluster(&command).await;
        if is_recorded {
            let entries = journal.entries();
            tracing::info!(isolation = %start.id, entries, "the cluster has recorded this node's isolation");
            journal.clear().await;
            self.switch(None);
        }
        is_recorded
    }

    /// Returns whether the command has succeeded, and this node has applied it.
    pub(super) async fn commit_in_cluster(&self, command: &Command) -> bool {
        let cluster = &*self.deps.cluster;
        let deadline = Instant::now() + limits::ISOLATION_COMMIT + 4 * cluster.round_trip();
        let Ok(proposed) = propose_until_known(cluster, command, deadline).await else {
            return false;
        };
        matches!(proposed.outcome, Outcome::Done { .. }) && cluster.wait_applied(proposed.index, deadline).await.is_ok()
    }

    pub(super) fn switch(&self, isolation: Option<Current>) {
        // Sign-in pages take the time of a request from the cluster's clock.
        let behind_ms = self.deps.cluster.clock().ahead_ms.unwrap_or(0).min(0).unsigned_abs();
        let mut view = self.view.write();
        let was_serving = view.serving().is_some();
        view.isolation = isolation;
        if view.serving().is_some() != was_serving {
            let behind_ms = behind_ms.min(limits::ISOLATION_CLOCK_SLACK_MS);
            view.switched = Some((Instant::now(), self.deps.clock.now_ms().saturating_add(behind_ms)));
        }
    }
}
