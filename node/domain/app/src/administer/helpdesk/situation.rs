//! Gathers what is known about callers now: their last logins, what each node has seen, and the state of directories.

use std::collections::BTreeMap;

use quorate_analysis::diagnosis::{Diagnosis, Evidence, ResetProblem};
use quorate_core::login::UnfinishedLogin;
use quorate_core::{Actor, Channel, DirectoryId, Permission, Standing, State, User};
use tokio::task::JoinSet;

use super::resets::RecentResets;
use super::{Helpdesk, LoginStory, StoryError};
use crate::AdminError;
use crate::administer::directories::probe::probe;
use crate::administer::nodes::{Health, Nodes};

/// Why a user can or cannot log in now.
#[derive(Debug, Clone)]
pub struct Situation {
    pub diagnosis: Diagnosis,
    /// The last login with a verdict.
    pub last: Option<LoginStory>,
    /// A later login without one.
    pub unfinished: Option<UnfinishedLogin>,
    /// Whether every node has reported its unfinished logins.
    pub is_complete: bool,
}

/// A user with the `last`, `unfinished` and `reset` of their [`Evidence`].
type Attempts<'a> = (
    &'a User,
    Option<LoginStory>,
    Option<UnfinishedLogin>,
    Option<ResetProblem>,
);

/// How to reach a user.
#[derive(Debug, Clone, Default)]
pub struct Contacts {
    pub phones: Vec<String>,
    pub emails: Vec<String>,
}

impl Helpdesk {
    /// The situation of each user; none for users whose logins the actor may not see.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn situations(
        &self,
        actor: Actor,
        nodes: &Nodes,
        users: &[&User],
    ) -> Result<Vec<Option<Situation>>, StoryError> {
        self.submitter.permit(actor, Permission::ReadUsers)?;
        let (state, ids) = (self.submitter.state(), Vec::from_iter(users.iter().map(|user| user.id)));
        let (answers, directories) = tokio::join!(nodes.observations(&ids), self.probe_directories(&state, users));
        let gateways = Vec::from_iter(answers.iter().flatten().flat_map(|it| it.gateways.iter().copied()));
        let logins = Vec::from_iter(answers.iter().flatten().flat_map(|it| it.logins.iter().copied()));
        // The nodes' own reader is not limited to the actor's scopes.
        let audit = nodes.audit.on(self.submitter.replica.clone());
        let resets = RecentResets::read(&state, &audit, self.submitter.clock.now_ms()).await?;
        let mut attempts = Vec::new();
        for user in users {
            if actor.may_read_logins(&state, user.id).is_err() {
                attempts.push(None);
                continue;
            }
            let last = self.recent_logins(actor, &audit, user.id, None, 1).await?.stories.pop();
            let own = logins.iter().filter(|(id, _)| *id == user.id).map(|(_, login)| *login);
            let later = own.filter(|login| last.as_ref().is_none_or(|last| last.seq < login.next_seq));
            let unfinished = later.max_by_key(|login| login.at_ms);
            let reset = resets.problem(user, last.as_ref().map_or(0, |last| last.seq)).await?;
            let reset = reset.filter(|(_, at_ms)| unfinished.is_none_or(|login| login.at_ms < *at_ms));
            let unfinished = unfinished.filter(|_| reset.is_none());
            attempts.push(Some((*user, last, unfinished, reset.map(|(problem, _)| problem))));
        }
        let assessor = self.submitter.assessor(&state);
        let situation = |(user, last, unfinished, reset): Attempts<'_>| {
            let health = user.origin.as_ref().and_then(|it| directories.get(&it.directory));
            let evidence = Evidence {
                reset,
                state: &state,
                user,
                now_ms: self.submitter.clock.now_ms(),
                last: last.as_ref().map(LoginStory::as_past),
                unfinished,
                is_directory_up: health.filter(|it| **it != Health::Untried).map(|it| *it == Health::Up),
                gateways: &gateways,
            };
            Situation {
                diagnosis: evidence.diagnosis(&assessor),
                last,
                unfinished,
                is_complete: answers.iter().all(Option::is_some),
            }
        };
        Ok(Vec::from_iter(attempts.into_iter().map(|it| it.map(situation))))
    }

    /// The addresses from the user's directory and tokens. Agents call these back, so an address is left out if it may
    /// be someone else's: a session has only typed it, it is in its waiting period, or it is reported lost.
    ///
    /// # Errors
    /// [`AdminError`], if the actor may not identify this user as a caller.
    pub fn contacts(&self, actor: Actor, user: &User) -> Result<Contacts, AdminError> {
        let (state, mut contacts) = (self.submitter.state(), Contacts::default());
        actor.may_help(&state, Permission::IdentifyCallers, user.id)?;
        let now_ms = self.submitter.clock.now_ms();
        let lost = state.tokens_of(user.id).filter(|it| it.standing == Standing::Lost);
        let lost = Vec::from_iter(lost.filter_map(|it| it.kind.channel()));
        for channel in [Channel::Sms, Channel::Email] {
            // A lost address is probably still in the directory.
            let is_lost = lost.contains(&channel) || (channel == Channel::Sms && lost.contains(&Channel::Voice));
            if let Some(address) = user.listed_address(channel, now_ms).filter(|_| !is_lost) {
                contacts.add(channel, address);
            }
        }
        for token in state
            .tokens_of(user.id)
            .filter(|it| !it.is_awaited() && it.standing != Standing::Lost)
        {
            if let Some(channel) = token.kind.channel().filter(|_| !token.of_directory) {
                contacts.add(channel, &String::from_utf8_lossy(&self.tokens.open_secret(token)?));
            }
        }
        Ok(contacts)
    }

    /// Looks up one of the users in each directory, because this node's last request may be long ago.
    async fn probe_directories(&self, state: &State, users: &[&User]) -> BTreeMap<DirectoryId, Health> {
        let mut probes = JoinSet::new();
        for directory in state.directories().filter(|directory| directory.enabled) {
            let is_member = |user: &User| user.origin.as_ref().is_some_and(|it| it.directory == directory.id);
            if let Some(user) = users.iter().find(|user| is_member(user)) {
                probes.spawn(probe(
                    self.directories.clone(),
                    directory.clone(),
                    user.directory_name().to_owned(),
                ));
            }
        }
        probes.join_all().await.into_iter().collect()
    }
}

impl Contacts {
    fn add(&mut self, channel: Channel, address: &str) {
        let list = match channel {
            Channel::Email => &mut self.emails,
            Channel::Sms | Channel::Voice => &mut self.phones,
        };
        if !address.is_empty() && !list.iter().any(|known| known.eq_ignore_ascii_case(address)) {
            list.push(address.to_owned());
        }
    }
}
