//! The readiness of all users at a client, counted by cause.

use std::{cmp::Reverse, collections::BTreeMap, sync::Arc};

use quorate_core::{Client, ClientId, ConfiguredRecord, Revision, Role, State, User, UserId};

use super::{Assessor, ClientProfile, Obstacle, Readiness, transport};
use crate::limits;

/// The report of each client.
pub type Reports = BTreeMap<ClientId, Arc<ClientReadiness>>;

/// Changes whenever a configured object or the policy does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConfigurationVersion {
    newest: Revision,
    objects: usize,
}

impl ConfigurationVersion {
    pub fn of(state: &State) -> Self {
        let all = ConfiguredRecord::all(state);
        ConfigurationVersion {
            newest: all
                .iter()
                .map(|it| it.revision())
                .fold(state.policy().revision, Ord::max),
            objects: all.len(),
        }
    }
}

/// Who can log in at one client.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClientReadiness {
    /// What stops every login, even if there are no users yet.
    pub defect: Option<Obstacle>,
    /// The users who can log in now, including those who can only provisionally.
    pub can_log_in: u64,
    /// The users who are meant to log in, and cannot.
    pub blocked: u64,
    /// The users who are not meant to log in.
    pub excluded: u64,
    /// The most frequent cause comes first.
    pub causes: Vec<Cause>,
}

/// The users who meet one obstacle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    pub obstacle: Obstacle,
    pub users: u64,
    /// How many of them can still log in for now.
    pub provisional: u64,
    /// The first of them by name.
    pub first: Vec<UserId>,
}

impl Assessor<'_> {
    /// The reports of these clients. Clients with the same plans share one pass over all users.
    pub fn reports<'c>(&self, clients: impl IntoIterator<Item = &'c Arc<Client>>) -> Reports {
        let mut known = BTreeMap::new();
        let report = |client: &Arc<Client>| {
            let entry = known.entry(ClientProfile::of(self.state, client));
            (
                client.id,
                entry.or_insert_with(|| Arc::new(self.report(client))).clone(),
            )
        };
        clients.into_iter().map(report).collect()
    }

    /// The users whom a report counts under an obstacle that passes this test, by name.
    pub fn users_with(&self, client: &Client, is_wanted: impl Fn(Obstacle) -> bool) -> Vec<UserId> {
        let is_listed = |user: &&Arc<User>| {
            let obstacle = self.counted(client, user).and_then(Readiness::obstacle);
            obstacle.is_some_and(&is_wanted)
        };
        let users = self.state.users_after(None);
        users.filter(is_listed).map(|user| user.id).collect()
    }

    fn report(&self, client: &Client) -> ClientReadiness {
        let mut report = ClientReadiness {
            defect: transport::common_defect(self.state, client),
            ..ClientReadiness::default()
        };
        for user in self.state.users_after(None) {
            report.add(user.id, self.counted(client, user));
        }
        report.causes.sort_by_key(|cause| Reverse(cause.users));
        report
    }

    /// Beside a directory, local accounts with a role exist to administer Quorate. If they cannot use another client,
    /// that is not worth a warning.
    fn counted(&self, client: &Client, user: &User) -> Option<Readiness> {
        let found = self.of_login(client, user);
        let only_administers = || {
            user.role != Role::User
                && user.origin.is_none()
                && client.id != ClientId::CONSOLE
                && self.state.directories().next().is_some()
        };
        Some(found).filter(|found| found.obstacle().is_none() || !only_administers())
    }
}

impl ClientReadiness {
    fn add(&mut self, user: UserId, found: Option<Readiness>) {
        *match found {
            Some(Readiness::Ready | Readiness::Provisional(_)) => &mut self.can_log_in,
            Some(Readiness::Blocked(_)) => &mut self.blocked,
            Some(Readiness::Excluded(_)) | None => &mut self.excluded,
        } += 1;
        let Some(obstacle) = found.and_then(Readiness::obstacle) else {
            return;
        };
        let place = self.causes.iter().position(|cause| cause.obstacle == obstacle);
        let place = place.unwrap_or_else(|| {
            self.causes.push(Cause {
                obstacle,
                users: 0,
                provisional: 0,
                first: Vec::new(),
            });
            self.causes.len() - 1
        });
        let cause = &mut self.causes[place];
        cause.users += 1;
        cause.provisional += u64::from(matches!(found, Some(Readiness::Provisional(_))));
        if cause.first.len() < limits::READINESS_USERS_NAMED {
            cause.first.push(user);
        }
    }
}
