//! The readiness of all users at a client, counted by cause.

use std::{cell::OnceCell, cmp::Reverse, collections::BTreeMap, sync::Arc};

use quorate_core::{Client, ClientId, ConfiguredRecord, Revision, Role, State, User, UserId};

use super::{Assessor, Obstacle, Readiness, transport};
use crate::{
    classes::{Census, Class, Places, alike},
    limits,
};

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
    /// The reports of these clients.
    pub fn reports<'c>(&self, clients: impl IntoIterator<Item = &'c Arc<Client>>) -> Reports {
        let (everyone, mut reports) = (OnceCell::new(), Reports::new());
        for clients in alike(&[self.state], clients, |_, _| ()) {
            let (census, classes) = everyone.get_or_init(|| self.everyone());
            let mut report = ClientReadiness::of(census, self.answers(census, classes, clients[0]));
            report.defect = transport::common_defect(self.state, clients[0]);
            let report = Arc::new(report);
            reports.extend(clients.iter().map(|client| (client.id, report.clone())));
        }
        reports
    }

    /// The users whom a report counts under an obstacle that passes this test, by name.
    pub fn users_with(&self, client: &Client, is_wanted: impl Fn(Obstacle) -> bool) -> Vec<UserId> {
        let (census, classes) = self.everyone();
        let mut answers = self.answers(&census, &classes, client);
        answers.retain(|(found, _)| found.and_then(Readiness::obstacle).is_some_and(&is_wanted));
        by_name(&census, answers.into_iter().flat_map(|(_, class)| class).collect()).collect()
    }

    fn everyone(&self) -> (Census<'_>, Vec<Class>) {
        let census = Census::of(&[self.state], self.state.users_after(None).map(Arc::as_ref));
        let circumstances = self.circumstances();
        let classes = census.classes(self.now_ms, |_, user| circumstances(user));
        (census, classes)
    }

    fn answers(&self, census: &Census<'_>, classes: &[Class], client: &Client) -> Vec<(Option<Readiness>, Class)> {
        let splitter = census.splitter([client.id], Places::UnknownOrBest);
        let classes = classes.iter().flat_map(|class| splitter.split(class));
        classes
            .map(|class| (self.counted(client, census.example(&class)), class))
            .collect()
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
    fn of(census: &Census<'_>, answers: Vec<(Option<Readiness>, Class)>) -> Self {
        let (mut report, mut causes) = (Self::default(), BTreeMap::<_, (u64, u64, Vec<u32>)>::new());
        for (found, class) in answers {
            let count = class.len() as u64;
            *match found {
                Some(Readiness::Ready | Readiness::Provisional(_)) => &mut report.can_log_in,
                Some(Readiness::Blocked(_)) => &mut report.blocked,
                Some(Readiness::Excluded(_)) | None => &mut report.excluded,
            } += count;
            if let Some(obstacle) = found.and_then(Readiness::obstacle) {
                let (users, provisional, first) = causes.entry(obstacle).or_default();
                *users += count;
                *provisional += count * u64::from(found.is_some_and(Readiness::can_log_in));
                first.extend(class.iter().take(limits::READINESS_USERS_NAMED));
            }
        }
        report
            .causes
            .extend(causes.into_iter().map(|(obstacle, (users, provisional, first))| Cause {
                obstacle,
                users,
                provisional,
                first: by_name(census, first).take(limits::READINESS_USERS_NAMED).collect(),
            }));
        report.causes.sort_by_key(|cause| Reverse(cause.users));
        report
    }
}

fn by_name(census: &Census<'_>, mut positions: Vec<u32>) -> impl Iterator<Item = UserId> {
    positions.sort_unstable();
    positions
        .into_iter()
        .map(|position| census.users()[position as usize].id)
}
