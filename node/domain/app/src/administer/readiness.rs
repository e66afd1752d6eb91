//! Reports on who can log in at each client ([`quorate_analysis::readiness`]).
//!
//! A report reads every user. In a large cluster, the previous one is therefore shown while the next is computed,
//! unless the configuration has changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_analysis::readiness::{self, ConfigurationVersion, Obstacle, Readiness, Reports};
use quorate_core::{Actor, Client, ClientId, Permission, User, UserId};
use tokio::time::Instant;

use super::submitter::Searches;
use super::{PreviewedChange, Submitter};
use crate::administer::AdminError;
use crate::limits;

/// Questions about readiness, which change nothing.
#[derive(Clone)]
pub struct ReadinessQueries {
    submitter: Arc<Submitter>,
    searches: Searches,
    latest: Arc<Mutex<Option<Latest>>>,
}

struct Latest {
    version: ConfigurationVersion,
    started: Instant,
    reports: Arc<Reports>,
}

impl ReadinessQueries {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            searches: Searches::default(),
            latest: Arc::default(),
        }
    }

    /// The reports of all enabled clients. The result is `None` if they take longer than [`limits::READINESS_WAIT`].
    ///
    /// # Errors
    /// The actor may not read the configuration.
    pub async fn of_clients(&self, actor: Actor) -> Result<Option<Arc<Reports>>, AdminError> {
        self.submitter.permit(actor, Permission::ReadConfiguration)?;
        let this = self.clone();
        if self.submitter.state().user_count() <= limits::READINESS_FRESH_USERS {
            return Ok(self.searches.run(limits::READINESS_WAIT, move || this.compute()).await);
        }
        let (known, patience) = match self.known() {
            Some((reports, true)) => return Ok(Some(reports)),
            Some((reports, false)) => (Some(reports), limits::READINESS_REFRESH_WAIT),
            None => (None, limits::READINESS_WAIT),
        };
        // The search that had the turn before this one may have found the answer.
        let search = move || match this.known() {
            Some((reports, true)) => reports,
            _ => this.compute(),
        };
        Ok(self.searches.run(patience, search).await.or(known))
    }

    /// The report of the client that a change would add or change.
    ///
    /// # Errors
    /// The actor may not read the configuration, or the report takes longer than [`limits::READINESS_WAIT`].
    pub async fn after(&self, actor: Actor, change: &PreviewedChange) -> Result<Reports, AdminError> {
        self.submitter.permit(actor, Permission::ReadConfiguration)?;
        let (this, PreviewedChange { before, after }) = (self.clone(), change.clone());
        let search = move || {
            let is_touched = |client: &&Arc<Client>| match before.client(client.id) {
                Some(previous) => previous != *client && client.id != ClientId::RESET,
                // A portal that is added with the client has a client of its own.
                None => !after.kind_of(client).controls_accounts(),
            };
            this.submitter
                .assessor(&after)
                .reports(after.clients().filter(is_touched))
        };
        let found = self.searches.run(limits::READINESS_WAIT, search).await;
        found.ok_or(AdminError::Overloaded)
    }

    /// The users whom a client's report counts under the obstacles that pass this test, by name.
    ///
    /// # Errors
    /// The actor may not read the configuration and the users, or the client does not exist.
    pub async fn users_with(
        &self,
        actor: Actor,
        client: ClientId,
        is_wanted: impl Fn(Obstacle) -> bool + Send + 'static,
    ) -> Result<Vec<UserId>, AdminError> {
        self.submitter.permit(actor, Permission::ReadConfiguration)?;
        self.submitter.permit(actor, Permission::ReadUsers)?;
        let (this, state) = (self.clone(), self.submitter.state());
        let client = state.client(client).cloned();
        let client = client.ok_or(AdminError::NotFound { what: "client" })?;
        let search = move || this.submitter.assessor(&state).users_with(&client, is_wanted);
        let found = self.searches.run(limits::READINESS_WAIT, search).await;
        found.ok_or(AdminError::Overloaded)
    }

    /// The enabled clients, grouped by whether this user can log in there.
    ///
    /// # Errors
    /// The actor may not see this user's logins.
    pub fn of_user(&self, actor: Actor, user: &User) -> Result<BTreeMap<Readiness, Vec<Arc<Client>>>, AdminError> {
        let state = self.submitter.state();
        actor.may_read_logins(&state, user.id)?;
        let assessor = self.submitter.assessor(&state);
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for client in readiness::clients(&state) {
            let group = groups.entry(assessor.of_login(client, user)).or_default();
            group.push(Arc::clone(client));
        }
        Ok(groups)
    }

    /// The latest reports, if they are for the current configuration, and whether they are recent.
    fn known(&self) -> Option<(Arc<Reports>, bool)> {
        let (version, latest) = (ConfigurationVersion::of(&self.submitter.state()), self.latest.lock());
        let latest = latest.as_ref().filter(|it| it.version == version)?;
        Some((latest.reports.clone(), latest.started.elapsed() < limits::READINESS_AGE))
    }

    fn compute(&self) -> Arc<Reports> {
        let (state, started) = (self.submitter.state(), Instant::now());
        let reports = Arc::new(self.submitter.assessor(&state).reports(readiness::clients(&state)));
        *self.latest.lock() = Some(Latest {
            version: ConfigurationVersion::of(&state),
            started,
            reports: reports.clone(),
        });
        reports
    }
}
