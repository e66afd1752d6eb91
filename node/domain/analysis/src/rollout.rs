//! How far the roll-out of MFA has come: who has enrolled, and by when the others must (ADR 83).
//!
//! Only users who are meant to log in through an application with a grace period count. Their dates come from the
//! planner. Whether an enrolled user has the right kind of token is a question for [`crate::readiness`].

use std::{collections::BTreeMap, sync::Arc};

use quorate_core::{
    ApplicationId, Client, ClientId, Deadline, Group, State, User, UserId,
    plan::{GracePlanner, Plan, is_newcomer, needs_first_token},
};

use crate::{
    classes::{Census, Class, Places, alike},
    readiness,
};

/// The state of all roll-outs. `R` says how a user can be reached.
#[derive(Debug)]
pub struct Progress<R> {
    /// By application, and then by date.
    pub cohorts: Vec<Cohort>,
    /// By deadline, and then by name.
    pub missing: Vec<MissingUser<R>>,
}

/// The users who get their date in one application from the same wave, or from none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cohort {
    pub application: ApplicationId,
    /// None for everyone else.
    pub group: Option<Group>,
    pub deadline: Deadline,
    pub enrolled: usize,
    pub missing: usize,
}

/// A user who still has to enrol.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingUser<R> {
    pub user: UserId,
    /// The one that [`quorate_core::plan::deadline_ms`] chooses, or [`Deadline::IMMEDIATE`].
    pub deadline: Deadline,
    /// The application that has this deadline.
    pub application: ApplicationId,
    /// Whether an application in which the user's date is still ahead sends emails.
    pub gets_emails: bool,
    pub reach: R,
}

/// Counts all users. `reach` is asked about one of those users who are alike at every portal.
pub fn progress<R: Copy>(state: &State, now_ms: u64, reach: impl Fn(&User) -> R) -> Progress<R> {
    let mut survey = Survey::new(state, now_ms);
    let mut missing = Vec::new();
    if !survey.clients.is_empty() {
        let active = state
            .users_after(None)
            .map(Arc::as_ref)
            .filter(|it| state.may_log_in(it, now_ms));
        let (new, enrolled): (Vec<&User>, Vec<&User>) = active.partition(|user| needs_first_token(state, user));
        let enrolled = Census::of(&[state], enrolled.into_iter());
        survey.count(&enrolled, &by_admission(&enrolled));
        missing = survey.missing(&Census::of(&[state], new.into_iter()), reach);
    }
    Progress {
        cohorts: survey.cohorts,
        missing,
    }
}

/// The [`Progress::missing`] in the order of their IDs, starting after `after`. It looks at `batch` users at a time, so
/// its cost depends on how many are taken, and not on the size of the site.
pub fn missing_after<'a, R: Copy + 'a>(
    state: &'a State,
    now_ms: u64,
    (after, batch): (Option<UserId>, usize),
    reach: impl Fn(&User) -> R + 'a,
) -> impl Iterator<Item = MissingUser<R>> + 'a {
    let mut survey = Survey::new(state, now_ms);
    let users = state.users_after_id(after).map(Arc::as_ref);
    let mut new = users.filter(move |it| state.may_log_in(it, now_ms) && needs_first_token(state, it));
    let batches = std::iter::from_fn(move || {
        if survey.clients.is_empty() {
            return None;
        }
        let census = Census::of(&[state], new.by_ref().take(batch));
        let mut missing = survey.missing(&census, &reach);
        missing.sort_unstable_by_key(|it| it.user);
        (!census.users().is_empty()).then_some(missing)
    });
    batches.flatten()
}

/// Finds the dates for a series of emails, by planning at one client of each class. Keep it only for that series: it
/// follows changes of users and dates, but not of the classes.
pub struct Deadlines(Vec<ClientId>);

impl Deadlines {
    pub fn new(state: &State) -> Self {
        Self(distinct_clients(state).iter().map(|client| client.id).collect())
    }

    /// The result of [`quorate_core::plan::deadline_ms`].
    pub fn of(&self, state: &State, user: &User, now_ms: u64) -> Option<u64> {
        let clients = self.0.iter().filter_map(|id| state.client(*id));
        GracePlanner::new(state, now_ms).deadline_ms(clients, user)
    }
}

struct Survey<'a> {
    state: &'a State,
    now_ms: u64,
    planner: GracePlanner<'a>,
    clients: Vec<&'a Arc<Client>>,
    cohorts: Vec<Cohort>,
}

/// What the plans of one user have shown so far.
#[derive(Clone, Copy, Default)]
struct Dates {
    next: Option<(Deadline, ApplicationId)>,
    gets_emails: bool,
}

/// A passkey is enough at some clients only, so the last of these that any client finds counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Membership {
    Outside,
    Enrolled,
    Missing,
}

impl<'a> Survey<'a> {
    fn new(state: &'a State, now_ms: u64) -> Self {
        Survey {
            state,
            now_ms,
            planner: GracePlanner::new(state, now_ms),
            clients: distinct_clients(state),
            cohorts: cohorts(state),
        }
    }

    fn missing<R: Copy>(&mut self, census: &Census<'_>, reach: impl Fn(&User) -> R) -> Vec<MissingUser<R>> {
        let (state, now_ms) = (self.state, self.now_ms);
        let classes = census.classes(now_ms, |_, user| {
            let own_ms = user.local.as_ref().and_then(|local| local.enrol_by_ms);
            let has_typed_address = state.tokens_of(user.id).any(|token| token.is_awaited());
            (own_ms, has_typed_address, user.address_wait_at(now_ms).is_some())
        });
        let dates = self.count(census, &classes);
        let portals = census.splitter(state.portals().map(|portal| portal.client), Places::Any);
        let mut found = vec![None; dates.len()];
        for class in classes.iter().flat_map(|class| portals.split(class)) {
            let reach = reach(census.example(&class));
            for position in class.into_iter().map(|position| position as usize) {
                let Dates { next, gets_emails } = dates[position];
                found[position] = next.map(|(deadline, application)| MissingUser {
                    user: census.users()[position].id,
                    deadline,
                    application,
                    gets_emails,
                    reach,
                });
            }
        }
        let mut missing = Vec::from_iter(found.into_iter().flatten());
        missing.sort_by_key(|it| it.deadline);
        missing
    }

    /// Adds these users to their cohorts, and returns the dates of each.
    fn count(&mut self, census: &Census<'_>, classes: &[Class]) -> Vec<Dates> {
        let users = census.users().len();
        let mut dates = vec![Dates::default(); users];
        let mut members = vec![vec![Membership::Outside; users]; self.cohorts.len()];
        for client in &self.clients {
            let splitter = census.splitter([client.id], Places::UnknownOrBest);
            for class in classes.iter().flat_map(|class| splitter.split(class)) {
                let user = census.example(&class);
                for plan in self.planner.plans(client, user) {
                    self.note_dates(&plan, user, &class, &mut dates);
                    let Some((cohort, membership)) = self.membership(&plan, user) else {
                        continue;
                    };
                    for position in &class {
                        let known = &mut members[cohort][*position as usize];
                        *known = membership.max(*known);
                    }
                }
            }
        }
        for (cohort, members) in self.cohorts.iter_mut().zip(members) {
            cohort.enrolled += members.iter().filter(|it| **it == Membership::Enrolled).count();
            cohort.missing += members.iter().filter(|it| **it == Membership::Missing).count();
        }
        dates
    }

    /// Users who require MFA count only where they would otherwise have a grace period.
    fn deadline(&self, plan: &Plan, user: &User) -> Option<Deadline> {
        let is_immediate = user.needs_mfa(self.state.policy())
            && is_newcomer(self.state, user)
            && (plan.application().others_deadline().is_some() || plan.application().wave_of(user).is_some());
        is_immediate.then_some(Deadline::IMMEDIATE).or(plan.deadline())
    }

    fn note_dates(&self, plan: &Plan, user: &User, class: &[u32], dates: &mut [Dates]) {
        let Some(deadline) = self.deadline(plan, user) else {
            return;
        };
        let (application, now_ms) = (plan.application().id, self.now_ms);
        let rollout = self.state.application(application).and_then(|it| it.rollout.as_deref());
        let gets_emails = rollout.is_some_and(|it| it.sends_emails) && deadline.at_ms() > Some(now_ms);
        for position in class {
            let known = &mut dates[*position as usize];
            known.gets_emails |= gets_emails;
            if known
                .next
                .is_none_or(|(next, _)| deadline.relevance(now_ms) < next.relevance(now_ms))
            {
                known.next = Some((deadline, application));
            }
        }
    }

    /// The position of the user's cohort, and how the user counts there.
    fn membership(&self, plan: &Plan, user: &User) -> Option<(usize, Membership)> {
        let application = self.state.application(plan.application().id)?;
        let group = application.wave_of(user).map(|wave| &wave.group);
        let is_own = |it: &Cohort| it.application == application.id && it.group.as_ref() == group;
        let membership = match self.deadline(plan, user) {
            Some(_) => Membership::Missing,
            None if is_newcomer(self.state, user) => Membership::Outside,
            None => Membership::Enrolled,
        };
        Some((self.cohorts.iter().position(is_own)?, membership))
    }
}

/// One of each class of the clients that can have a grace period.
fn distinct_clients(state: &State) -> Vec<&Arc<Client>> {
    let clients =
        readiness::clients(state).filter(|client| state.applications_at(client).any(|it| it.has_grace_period()));
    let classes = alike(&[state], clients, |_, _| ());
    classes.iter().map(|class| class[0]).collect()
}

fn cohorts(state: &State) -> Vec<Cohort> {
    let mut all = Vec::new();
    for application in state.applications().filter(|it| it.enabled) {
        let waves = application.waves().iter();
        let mut dates = Vec::from_iter(waves.map(|wave| (Some(wave.group.clone()), Deadline::At(wave.until_ms))));
        dates.extend(application.others_deadline().map(|deadline| (None, deadline)));
        dates.sort_by_key(|(_, deadline)| *deadline);
        all.extend(dates.into_iter().map(|(group, deadline)| Cohort {
            application: application.id,
            group,
            deadline,
            enrolled: 0,
            missing: 0,
        }));
    }
    all
}

/// For users with a token, it only matters where they are meant to log in. That takes no look at their tokens.
fn by_admission(census: &Census<'_>) -> Vec<Class> {
    let mut classes = BTreeMap::<_, Class>::new();
    for (position, user) in (0..).zip(census.users()) {
        let origin = user.origin.as_ref();
        let directory = origin.map(|it| (it.directory, it.groups_known_until.map(|_| user.id)));
        classes.entry((user.role, directory)).or_default().push(position);
    }
    classes.into_values().collect()
}
