//! Reports on the weakest ways in ([`quorate_analysis::weakest`]).

use std::{sync::Arc, time::Duration};

use parking_lot::Mutex;
use quorate_analysis::weakest::{Ways, weakest, weakest_extended};
use quorate_core::{Actor, Permission, Revision, State, UserId};
use tokio::time::Instant;

use super::Analysis;
use crate::administer::AdminError;
use crate::limits;

/// The newest report on all users.
#[derive(Default)]
pub(super) struct LatestReport(Mutex<Option<Report>>);

struct Report {
    revision: Revision,
    started: Instant,
    ways: Arc<Ways>,
}

impl Analysis {
    /// The weakest ways in, as any user or only as this one. Those with a single factor come first.
    ///
    /// # Errors
    /// The actor may not read the configuration, or the search takes longer than [`limits::WEAKEST_REPORT_WAIT`].
    pub async fn weakest_ways(
        &self,
        actor: Actor,
        user: Option<UserId>,
        is_extended: bool,
    ) -> Result<Arc<Ways>, AdminError> {
        self.submitter.permit(actor, Permission::ReadConfiguration)?;
        let patience = limits::WEAKEST_REPORT_WAIT;
        if user.is_some() {
            self.submitter.permit(actor, Permission::ReadUsers)?;
        }
        let found = match user {
            None if !is_extended => self.report(patience).await,
            _ => {
                let find = if is_extended { weakest_extended } else { weakest };
                let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
                let search = move || Arc::new(find(&state, user, now_ms));
                self.submitter.searches.run(patience, search).await
            }
        };
        found.ok_or(AdminError::Overloaded)
    }

    /// The weakest ways in, for a page that must not wait. If a new search is not done at once, this returns the
    /// previous result. It returns `None` if the actor may not read the configuration.
    pub async fn known_weakest_ways(&self, actor: Actor) -> Option<Arc<Ways>> {
        self.submitter.permit(actor, Permission::ReadConfiguration).ok()?;
        let current = self.report(limits::WEAKEST_DASHBOARD_WAIT).await;
        Some(current.unwrap_or_else(|| self.latest_report.previous(&self.submitter.state())))
    }

    async fn report(&self, patience: Duration) -> Option<Arc<Ways>> {
        if let Some(ways) = self.latest_report.current(&self.submitter.state()) {
            return Some(ways);
        }
        let this = self.clone();
        let search = move || {
            // The search that had the turn before this one may have found the answer.
            let (state, started) = (this.submitter.state(), Instant::now());
            this.latest_report.current(&state).unwrap_or_else(|| {
                let ways = Arc::new(weakest(&state, None, this.submitter.clock.now_ms()));
                *this.latest_report.0.lock() = Some(Report {
                    revision: state.revision(),
                    started,
                    ways: ways.clone(),
                });
                ways
            })
        };
        self.submitter.searches.run(patience, search).await
    }
}

impl LatestReport {
    /// The result of the last search, if it still describes this state.
    fn current(&self, state: &State) -> Option<Arc<Ways>> {
        let latest = self.0.lock();
        let report = latest.as_ref()?;
        let is_current = report.revision == state.revision() && report.started.elapsed() < limits::WEAKEST_REPORT_AGE;
        is_current.then(|| report.ways.clone())
    }

    /// The result of the last search, however old. Unless it is of this revision, all users count as unexamined.
    fn previous(&self, state: &State) -> Arc<Ways> {
        match self.0.lock().as_ref() {
            Some(report) if report.revision == state.revision() => report.ways.clone(),
            outdated => Arc::new(Ways {
                ways: outdated.map(|report| report.ways.ways.clone()).unwrap_or_default(),
                unexamined_users: state.user_count() as u64,
                ..Ways::default()
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_report_is_reused_only_for_its_revision_and_until_it_is_old() {
        let (latest, state) = (LatestReport::default(), State::default());
        let store = |revision| {
            *latest.0.lock() = Some(Report {
                revision,
                started: Instant::now(),
                ways: Arc::default(),
            });
        };
        store(Revision(state.revision().0 + 1));
        assert!(latest.current(&state).is_none());
        store(state.revision());
        assert!(latest.current(&state).is_some());
        tokio::time::advance(limits::WEAKEST_REPORT_AGE).await;
        assert!(latest.current(&state).is_none());
    }
}
