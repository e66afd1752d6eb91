//! Which groups exist. The cluster knows only the groups that its users are in, so directories are asked for the rest.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use quorate_core::{Directory, Group, State, plan};
use quorate_credentials::fold_text;
use quorate_message::{Message, msg};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};

use super::UserDirectories;
use crate::limits;
use crate::ports::{FoundGroups, GroupQuery};
use crate::users::groups::{listed_group, read_group, spellings};

/// The groups whose name contains a text.
#[derive(Debug, Default)]
pub struct GroupSearch {
    /// Names that start with the text come first.
    pub names: Vec<String>,
    /// Whether further groups match.
    pub is_cut: bool,
    /// The directories that could not be asked.
    pub unavailable: Vec<String>,
}

/// Why a group was not found.
#[derive(Debug, PartialEq, Eq)]
pub enum GroupProblem {
    /// No user is in it, and no enabled directory has it.
    Missing,
    /// It may be in this directory, which could not be asked.
    Unavailable(String),
    /// It may be in this directory, whose groups are not looked up.
    NotLookedUp(String),
}

type Answer = (Arc<Directory>, Option<FoundGroups>);

impl UserDirectories {
    /// Searches the groups that users are in, without asking a directory.
    pub async fn search_known_groups(&self, text: &str) -> GroupSearch {
        let (state, folded) = (self.submitter.state(), fold_text(text));
        let search = crate::run_blocking(move || {
            let names: HashSet<&str> = state.users_by_id().flat_map(|user| plan::groups_of(user)).collect();
            let matching = names.into_iter().filter(|name| fold_text(name).contains(&folded));
            let names = matching.map(str::to_owned).collect();
            GroupSearch {
                names,
                ..GroupSearch::default()
            }
            .ranked(&folded)
        });
        search.await.unwrap_or_default()
    }

    /// Searches the groups that users are in, and those of all directories.
    pub async fn search_groups(&self, text: &str) -> GroupSearch {
        let (state, mut search) = (self.submitter.state(), self.search_known_groups(text).await);
        for (directory, found) in self.ask_all(&state, GroupQuery::Containing(text.to_owned())).await {
            let Some(found) = found else {
                search.unavailable.push(directory.name.to_string());
                continue;
            };
            search.is_cut |= found.is_cut;
            search.names.extend(found.groups.into_iter().map(|group| group.name));
        }
        search.ranked(&fold_text(text))
    }

    /// Those of these groups that cannot be found. Names are compared as in a login.
    pub async fn check_groups(&self, names: &[String]) -> Vec<(String, GroupProblem)> {
        let state = self.submitter.state();
        let groups = names.iter().map(|name| read_group(&state, name)).collect();
        let groups = without_members(Arc::clone(&state), groups).await;
        if groups.is_empty() {
            return Vec::new();
        }
        let spellings = groups
            .iter()
            .flat_map(|group| spellings(group))
            .map(str::to_owned)
            .collect();
        let answers = self.ask_all(&state, GroupQuery::Named(spellings)).await;
        let problem = |group: &Group| Some((str::to_owned(group), self.problem(&state, group, &answers)?));
        groups.iter().filter_map(problem).collect()
    }

    /// The group of a directory that has this name, by its distinguished name. A distinguished name is not looked up.
    ///
    /// # Errors
    /// What is wrong with the name: no group has it, several do, or the directory cannot tell.
    pub async fn resolve_group(&self, directory: &Directory, name: &str) -> Result<Group, Message> {
        let state = self.submitter.state();
        let typed = read_group(&state, name);
        if typed.entry_in(directory.id).is_some() {
            return Ok(typed);
        }
        if !self.directories.reads_groups(directory) {
            return Err(msg::needs_group_lookup());
        }
        let (query, deadline) = (
            GroupQuery::Named(vec![name.to_owned()]),
            Instant::now() + limits::OPTIONAL_LOOKUP,
        );
        let found = self.directories.search_groups(directory, &query, deadline).await;
        let found = found.ok_or_else(msg::could_not_be_looked_up)?;
        match &found.groups[..] {
            [only] if !found.is_cut => Ok(read_group(&state, &only.dn)),
            _ => Err(msg::is_not_one_group()),
        }
    }

    fn problem(&self, state: &State, group: &Group, answers: &[Answer]) -> Option<GroupProblem> {
        let mut problem = GroupProblem::Missing;
        for (directory, found) in answers {
            let listed = found.iter().flat_map(|found| &found.groups);
            let mut listed = listed.map(|it| listed_group(state.level(), &it.name, &it.dn, it.id_in(state)));
            if listed.any(|it| group.means(&it, Some(directory.id))) {
                return None;
            }
            if found.as_ref().is_none_or(|found| found.is_cut) {
                problem = GroupProblem::Unavailable(directory.name.to_string());
            } else if problem == GroupProblem::Missing && !self.directories.reads_groups(directory) {
                problem = GroupProblem::NotLookedUp(directory.name.to_string());
            }
        }
        Some(problem)
    }

    /// Asks all enabled directories at the same time, so that one that hangs does not hide the others.
    async fn ask_all(&self, state: &State, query: GroupQuery) -> Vec<Answer> {
        let enabled = Vec::from_iter(state.directories().filter(|it| it.enabled).cloned());
        let deadline = Instant::now() + limits::OPTIONAL_LOOKUP;
        let Ok(_turn) = timeout_at(deadline, self.group_searches.acquire()).await else {
            return enabled.into_iter().map(|directory| (directory, None)).collect();
        };
        let mut searches = JoinSet::new();
        for directory in enabled {
            let (port, query) = (Arc::clone(&self.directories), query.clone());
            searches.spawn(async move {
                let found = port.search_groups(&directory, &query, deadline).await;
                (directory, found)
            });
        }
        searches.join_all().await
    }
}

impl GroupSearch {
    fn ranked(mut self, folded: &str) -> Self {
        let ranked = BTreeSet::from_iter(self.names.into_iter().map(|name| {
            let key = fold_text(&name);
            (!key.starts_with(folded), key, name)
        }));
        self.is_cut |= ranked.len() > limits::GROUPS_PER_SEARCH;
        self.names = ranked
            .into_iter()
            .take(limits::GROUPS_PER_SEARCH)
            .map(|it| it.2)
            .collect();
        self
    }
}

/// Reads every user, so it runs outside the threads that answer logins.
async fn without_members(state: Arc<State>, mut groups: Vec<Group>) -> Vec<Group> {
    let rest = crate::run_blocking(move || {
        groups.retain(|group| {
            !state
                .users_by_id()
                .any(|user| plan::is_in_any(user, std::slice::from_ref(group)))
        });
        groups
    });
    rest.await.unwrap_or_default()
}
