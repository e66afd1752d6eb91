//! The background job that keeps a node's address data current.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_core::{AddressSourceId, Revision};
use quorate_message::msg;
use quorate_pacing::Backoff;
use tokio::time::Instant;

use crate::administer::nodes::{Nodes, ServiceKind};
use crate::cluster::jobs;
use crate::{AddressStore, CopyVersion, Role, limits};

/// The settings and the newest version at the time of an attempt. If either changes, the next attempt need not wait.
type Situation = (Revision, Option<CopyVersion>);

/// When each source may be tried again.
#[derive(Default)]
struct Retries(BTreeMap<AddressSourceId, (Situation, Instant, Duration)>);

impl Retries {
    /// Whether to make an attempt now. The pause doubles with each attempt that changes nothing, and is at least
    /// `shortest`.
    fn admit(&mut self, id: AddressSourceId, situation: Situation, shortest: Duration) -> bool {
        let previous = match self.0.get(&id).filter(|(tried, ..)| *tried == situation) {
            Some((_, at, pause)) if at.elapsed() < shortest.max(*pause) => return false,
            Some((_, _, pause)) => shortest.max(*pause),
            None => Duration::ZERO,
        };
        let pause = Backoff::new(*limits::ADDRESS_RETRY.start(), *limits::ADDRESS_RETRY.end()).after(previous);
        self.0.insert(id, (situation, Instant::now(), pause));
        true
    }

    fn next_at(&self, id: AddressSourceId, shortest: Duration) -> Option<Instant> {
        self.0.get(&id).map(|(_, at, pause)| *at + shortest.max(*pause))
    }

    /// Keeps the pause short, because the last attempt has not reached the server.
    fn shorten(&mut self, id: AddressSourceId) {
        if let Some((.., pause)) = self.0.get_mut(&id) {
            *pause = limits::ADDRESS_RETRY_UNANSWERED;
        }
    }
}

impl Nodes {
    /// Loads the saved copies, and then follows the other nodes. On the leader, it also runs the schedules.
    pub async fn keep_address_data(self: Arc<Self>, store: Arc<AddressStore>) {
        store.load().await;
        let (mut copies, mut refreshes) = Default::default();
        loop {
            self.check_address_data(&store, &mut copies, &mut refreshes).await;
            store.remove_unused().await;
            let stale = store.geography().stale_sources(store.now_ms());
            if !stale.is_empty() {
                let names = Vec::from_iter(stale.into_iter().map(|(name, _)| name));
                jobs::fail(msg::address_data_not_current(names.join(", ")));
            }
            jobs::pause(limits::ADDRESS_CHECK_INTERVAL).await;
        }
    }

    async fn check_address_data(&self, store: &Arc<AddressStore>, copies: &mut Retries, refreshes: &mut Retries) {
        let mut sources = Vec::from_iter(self.replica.state().address_sources().cloned());
        sources.retain(|source| source.enabled && source.is_fetched());
        for retries in [&mut *copies, &mut *refreshes] {
            retries.0.retain(|id, _| sources.iter().any(|source| source.id == *id));
        }
        if sources.is_empty() {
            return;
        }
        let (survey, status) = (self.address_survey().await, self.replica.status());
        for source in sources {
            let (id, newest) = (source.id, survey.newest(source.id));
            let situation = (source.revision, newest);
            if survey.newer_than(status.node, id).is_some() && copies.admit(id, situation, Duration::ZERO) {
                self.start_catch_up(store, source.clone());
            }
            let is_due = newest.is_none_or(|version| version.is_due(&source, store.now_ms()));
            let pause = match source.url.is_some() && survey.reports(id).any(|(_, it)| it.has_rejected_file()) {
                true => limits::ADDRESS_RETRY_REJECTED,
                false => Duration::ZERO,
            };
            let may_refresh = is_due && status.role == Role::Leader && !survey.is_updating(id);
            if may_refresh && survey.reports(id).all(|(_, it)| it.was_unanswered == Some(true)) {
                refreshes.shorten(id);
            }
            if may_refresh && let (Some(url), Some(at)) = (&source.url, refreshes.next_at(id, pause)) {
                jobs::plan(ServiceKind::AddressSource, &url.host, at);
            }
            if may_refresh && refreshes.admit(id, situation, pause) {
                tokio::spawn(self.clone().coordinate(store.clone(), source));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn failures_are_retried_less_and_less_often_until_the_settings_change() {
        let mut retries = Retries::default();
        let mut admit = |revision| retries.admit(AddressSourceId(1), (Revision(revision), None), Duration::ZERO);
        let mut attempts = Vec::new();
        for minute in 0..10 {
            attempts.extend(admit(1).then_some(minute));
            tokio::time::advance(Duration::from_secs(60)).await;
        }
        assert_eq!(attempts, [0, 1, 3, 7]);
        assert!(admit(2));
    }

    #[tokio::test(start_paused = true)]
    async fn a_server_that_does_not_answer_is_tried_every_minute() {
        let (mut retries, id) = (Retries::default(), AddressSourceId(1));
        for _ in 0..10 {
            assert!(retries.admit(id, (Revision(1), None), Duration::ZERO));
            retries.shorten(id);
            tokio::time::advance(Duration::from_secs(60)).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_rejected_file_is_downloaded_a_few_times_a_day() {
        let (mut retries, mut hours) = (Retries::default(), Vec::new());
        for minute in 0..24 * 60 {
            let is_admitted = retries.admit(AddressSourceId(1), (Revision(1), None), limits::ADDRESS_RETRY_REJECTED);
            hours.extend(is_admitted.then_some(minute / 60));
            tokio::time::advance(Duration::from_secs(60)).await;
        }
        assert_eq!(hours, [0, 1, 3, 7, 11, 15, 19, 23]);
    }
}
