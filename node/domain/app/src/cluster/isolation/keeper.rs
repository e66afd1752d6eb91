//! Starts an isolation, stops and resumes it, and ends it once its journal is recorded.
//!
//! A node that can commit again keeps serving from its fork until its link has been good for a while (`outages.rs`),
//! and the cluster has the whole journal. Meanwhile, the fork follows the state that arrives.

use std::sync::Arc;
use std::time::Duration;

use quorate_core::audit::IsolationAct;
use quorate_core::isolation::{Fork, IsolationId, Start};
use quorate_core::{Command, Outcome};
use tokio::time::Instant;

use super::journal::OpenJournal;
use super::renewal::Renewals;
use super::replay::Replay;
use super::{Current, Isolator, Stop};
use crate::cluster::jobs::{self, Job};
use crate::ports::{ClusterStatus, Member, MemberKind, Role, random_id};
use crate::{limits, propose_until_known};

/// The last time that the fork was rebuilt.
#[derive(Clone, Copy)]
struct Rebuilt {
    applied: u64,
    ended: Instant,
    took: Duration,
}

impl Isolator {
    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.watch_link(), Job::Isolation.watch(self.keep()));
    }

    /// Apart from [`Self::keep`], which waits for the cluster at times.
    async fn watch_link(&self) {
        let mut lost = None;
        loop {
            let (status, now) = (self.deps.cluster.commit_status(), Instant::now());
            lost = (!status.has_quorum).then(|| lost.unwrap_or(now));
            {
                let mut view = self.view.write();
                view.is_long_without_quorum = lost.is_some_and(|at| now - at >= limits::ISOLATION_AFTER);
                view.outages.note(now, status.can_commit());
            }
            jobs::pause(limits::ISOLATION_TICK).await;
        }
    }

    async fn keep(&self) {
        let (mut renewals, mut rebuilt) = (Renewals::default(), None);
        let mut part_bytes = *limits::JOURNAL_PART_BYTES.start();
        loop {
            let cluster = &self.deps.cluster;
            let (can_commit, revision) = (cluster.commit_status().can_commit(), cluster.state().revision());
            let current = self.view.read().isolation.clone();
            let mut not_started = None;
            match current {
                Some(current) => {
                    let status = cluster.status();
                    self.review(&status, &mut rebuilt).await;
                    let is_good = self.return_in(&status, current.start) == Some(Duration::ZERO);
                    let returns = status.can_commit() && (is_good || !self.is_serving());
                    if returns && self.record(current.start, &mut part_bytes).await {
                        jobs::next_round().await;
                        continue;
                    }
                }
                None if !can_commit => not_started = self.begin(&cluster.status()).await.err(),
                None if self.make_journal_usable().await => {
                    self.renew(&mut renewals).await;
                    self.lift_needless_bars().await;
                }
                None => {}
            }
            self.view.write().not_started = not_started;
            jobs::idle(self.until_next_look(revision)).await;
        }
    }

    /// How much longer the link has to stay good. After repeated outages of the whole cluster, every voter may be
    /// isolated. The leader then does not keep the other clients waiting.
    pub(super) fn return_in(&self, status: &ClusterStatus, start: Start) -> Option<Duration> {
        let state = self.deps.cluster.state();
        let serves_all = |it: &Member| {
            let has_no_journal = state.allowance(it.id).is_none_or(|it| it.renewed_ms > start.began_ms);
            it.id != status.node
                && it.kind == MemberKind::Voter
                && !it.witness
                && it.release.is_some()
                && has_no_journal
        };
        let is_needed = status.role == Role::Leader && !status.members.iter().any(serves_all);
        self.view.read().outages.return_in(is_needed)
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

    /// Starts an isolation if that is due.
    async fn begin(&self, status: &ClusterStatus) -> Result<(), Stop> {
        let mut journal = self.journal.lock().await;
        let (start, fork) = self.new_fork(&journal).ok_or(Stop::NotAllowed)?;
        self.hindrance(status, &journal, Some(&fork)).map_or(Ok(()), Err)?;
        if !self.view.read().outages.call_for_isolation() {
            return Err(Stop::Waiting);
        }
        tracing::warn!(isolation = %start.id, "this node cannot commit, and starts to serve clients in isolation");
        self.open(&mut journal, start, fork, None).await
    }

    /// Keeps an isolation from starting, until the node has returned.
    pub(super) async fn begin_ended(&self, uid: u32) {
        let mut journal = self.journal.lock().await;
        if let Some((start, fork)) = self.new_fork(&journal) {
            let _ = self.open(&mut journal, start, fork, Some(uid)).await;
        }
    }

    /// None if there is an isolation already, or the node has no allowance.
    fn new_fork(&self, journal: &OpenJournal) -> Option<(Start, Fork)> {
        let state = self.deps.cluster.state();
        state.allowance(self.deps.node).filter(|_| journal.entries() == 0)?;
        let start = Start {
            id: IsolationId(random_id(&*self.deps.entropy)),
            node: self.deps.node,
            began_ms: self.deps.clock.now_ms().max(state.stamp().ms),
        };
        Some((start, Fork::new(&state, start)?))
    }

    /// Writes the first entries.
    async fn open(
        &self,
        journal: &mut OpenJournal,
        start: Start,
        fork: Fork,
        ended_by: Option<u32>,
    ) -> Result<(), Stop> {
        let begun = fork.begin(start.began_ms);
        let ended = ended_by.map(|uid| begun.next.act(IsolationAct::Ended { uid }, start.began_ms));
        let mut fork = fork;
        for step in [begun].into_iter().chain(ended) {
            if let Some(entry) = step.entry
                && journal.append(entry, None, step.premise).await
            {
                fork = step.next;
            }
        }
        if journal.entries() == 0 {
            return Err(Stop::JournalDamaged);
        }
        self.add_bars(journal, &mut fork).await;
        self.switch(Some(Current {
            start,
            fork: Some(fork),
            stopped: journal
                .is_damaged
                .then_some(Stop::JournalDamaged)
                .or(ended_by.map(|_| Stop::Ended)),
            entries: journal.entries(),
            bytes: journal.bytes,
        }));
        Ok(())
    }

    /// Stops serving if something stands in the way, and continues when it no longer does.
    async fn review(&self, status: &ClusterStatus, rebuilt: &mut Option<Rebuilt>) {
        let Some(before) = self.view.read().isolation.clone() else {
            return;
        };
        let (began, is_due) = (Instant::now(), self.is_outdated(&before, status, *rebuilt));
        let state = is_due.then(|| self.deps.cluster.state());
        let mut replay = state.and_then(|state| Replay::begin(&state, before.start, before.fork.as_ref()));
        // Logins continue while the bulk is replayed.
        if let Some(begun) = replay {
            let records = begun.missing(&*self.journal.lock().await);
            replay = begun.add(records).await;
        }

        let mut journal = self.journal.lock().await;
        let Some(mut current) = self.view.read().isolation.clone() else {
            return;
        };
        if let Some(begun) = replay {
            let records = begun.missing(&journal);
            replay = begun.add(records).await;
        }
        if is_due {
            current.fork = replay.map(|replay| replay.finish(random_id(&*self.deps.entropy)));
            *rebuilt = Some(Rebuilt {
                applied: status.applied,
                ended: Instant::now(),
                took: began.elapsed(),
            });
        }
        if let Some(fork) = &mut current.fork {
            self.add_bars(&mut journal, fork).await;
            (current.entries, current.bytes) = (journal.entries(), journal.bytes);
        }

        let was_stopped = current.stopped;
        let is_waiting = was_stopped.is_some() && (status.can_commit() || !self.view.read().outages.is_lasting());
        current.stopped = match self.hindrance(status, &journal, current.fork.as_ref()) {
            None | Some(Stop::NotAllowed) if is_waiting => Some(Stop::Waiting),
            hindrance => hindrance,
        };
        if status.clock.in_time {
            journal.note_time(self.deps.clock.now_ms()).await;
        }
        match (was_stopped, current.stopped) {
            (Some(_), None) => tracing::warn!("this node cannot commit, and continues to serve clients in isolation"),
            (None, Some(why)) => {
                tracing::warn!(why = %why.message(), "this node has stopped serving clients in isolation")
            }
            _ => {}
        }
        self.switch(Some(current));
    }

    /// Whether the fork has to be rebuilt now, because it may lack a revocation.
    fn is_outdated(&self, current: &Current, status: &ClusterStatus, rebuilt: Option<Rebuilt>) -> bool {
        let is_needed = current.stopped.is_none() || !status.can_commit();
        // An administrator's change does not wait, and neither does a node that is about to continue.
        let lacks_change = |fork: &Fork| fork.heard() < self.deps.cluster.state().revision();
        let is_urgent = current.stopped.is_some() || current.fork.as_ref().is_some_and(lacks_change);
        let has_rested = |it: Rebuilt| it.ended.elapsed() >= it.took * limits::REBUILD_REST;
        is_needed && rebuilt.is_none_or(|it| it.applied != status.applied && (is_urgent || has_rested(it)))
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
            (journal.are_bars_lost && journal.entries() == 0, Stop::BarsLost),
            (journal.bytes >= limits::JOURNAL_BYTES, Stop::JournalFull),
            (status.disk.short, Stop::DiskFull),
        ];
        causes.into_iter().find_map(|(holds, stop)| holds.then_some(stop))
    }

    /// Commits the next part of the journal, and ends the isolation after the last. Returns whether that has worked.
    async fn record(&self, start: Start, part_bytes: &mut usize) -> bool {
        let began = Instant::now();
        let is_recorded = self.record_part(start, *part_bytes).await;
        let is_quick =
            is_recorded && began.elapsed() < limits::ISOLATION_COMMIT / 4 + 2 * self.deps.cluster.round_trip();
        let (least, most) = limits::JOURNAL_PART_BYTES.into_inner();
        *part_bytes = if is_quick { *part_bytes * 2 } else { *part_bytes / 2 }.clamp(least, most);
        is_recorded
    }

    async fn record_part(&self, start: Start, most_bytes: usize) -> bool {
        let mut journal = self.journal.lock().await;
        let part = journal.next_part(start, &self.deps.cluster.state(), most_bytes);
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
