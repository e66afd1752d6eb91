//! The state as staff with scopes see it (ADR 74).
//!
//! A filtered state answers as if the users outside the scopes did not exist, nor their tokens and RADIUS sessions.
//! Lists, searches, counts and lookups are all built on the few accessors that apply the filter, so they need no rules
//! of their own.
//!
//! Caveat: a filtered state is only for reading. The log decides every command on the whole state, where
//! `command/scoped` enforces the scopes.

use std::{
    borrow::Cow,
    collections::BTreeSet,
    sync::{Arc, OnceLock},
};

use crate::{
    stored::{
        configured::{DirectoryId, ScopeId},
        records::{Actor, Group, GroupSet, Token, User, memberships},
        state::State,
    },
    values::ids::{Revision, UserId},
};

/// Whom one actor with scopes may see.
#[derive(Debug)]
pub struct ScopeFilter {
    actor: Actor,
    // What the actor's enabled scopes list between them.
    directories: BTreeSet<DirectoryId>,
    groups: GroupSet,
    domains: BTreeSet<Box<str>>,
    stock: bool,
    /// The users that it shows at one revision, sorted. A page reads all users and tokens several times, and testing
    /// a user's groups takes much longer than a search here.
    shown: OnceLock<(Revision, Vec<UserId>)>,
}

impl ScopeFilter {
    pub fn new(state: &State, actor: Actor, scopes: &[ScopeId]) -> Self {
        let enabled = || scopes.iter().filter_map(|id| state.scope(*id)).filter(|it| it.enabled);
        Self {
            actor,
            directories: enabled().flat_map(|it| it.directories.iter().copied()).collect(),
            groups: GroupSet::new(enabled().flat_map(|it| it.groups.iter())),
            domains: enabled().flat_map(|it| it.domains.iter().cloned()).collect(),
            stock: enabled().any(|it| it.stock),
            shown: OnceLock::new(),
        }
    }

    /// None if the actor has no scopes, and so sees everyone.
    pub fn of(state: &State, actor: Actor) -> Option<Self> {
        Some(Self::new(state, actor, actor.scopes(state)?))
    }

    /// Whether this is the filter's own user, API token or agent, in any session and from any address.
    pub fn is_own(&self, other: Actor) -> bool {
        match (self.actor, other) {
            (Actor::Session { user, .. }, Actor::Session { user: other, .. }) => user == other,
            (Actor::ApiToken { id, .. }, Actor::ApiToken { id: other, .. }) => id == other,
            (Actor::Agent { id, .. }, Actor::Agent { id: other, .. }) => id == other,
            _ => false,
        }
    }

    /// Staff always see their own account.
    pub fn shows(&self, user: &User) -> bool {
        matches!(self.actor, Actor::Session { user: own, .. } if own == user.id)
            || (user.origin.as_ref()).is_some_and(|origin| self.directories.contains(&origin.directory))
            || memberships(user).any(|(group, directory)| self.groups.has(group, directory))
    }

    pub(crate) fn shows_stock(&self) -> bool {
        self.stock
    }

    pub(crate) fn domains(&self) -> &BTreeSet<Box<str>> {
        &self.domains
    }

    pub(crate) fn lists_directory(&self, directory: DirectoryId) -> bool {
        self.directories.contains(&directory)
    }

    /// Whether a scope lists this local group.
    pub(crate) fn lists(&self, group: &Group) -> bool {
        self.groups.has(group, None)
    }
}

impl State {
    /// The same state without what the filter hides.
    #[must_use]
    pub fn filtered(&self, filter: Arc<ScopeFilter>) -> State {
        State {
            filter: Some(filter),
            ..self.clone()
        }
    }

    /// The state with all users, for a fact about a shown user that depends on hidden ones. Do not show what it finds.
    pub fn unfiltered(&self) -> Cow<'_, State> {
        match self.filter {
            Some(_) => Cow::Owned(State {
                filter: None,
                ..self.clone()
            }),
            None => Cow::Borrowed(self),
        }
    }

    /// Set if this state is filtered.
    pub fn filter(&self) -> Option<&ScopeFilter> {
        self.filter.as_deref()
    }

    /// Whether one of these scopes is enabled and covers the user.
    pub fn covers(&self, scopes: &[ScopeId], user: &User) -> bool {
        let mut scopes = scopes.iter().filter_map(|id| self.scope(*id));
        scopes.any(|scope| scope.enabled && scope.covers(user))
    }

    /// Finds the users that the filter shows, before all users or tokens are read.
    pub(super) fn prepare_scan(&self) {
        let Some(filter) = self.filter() else { return };
        filter.shown.get_or_init(|| {
            let shown = self.users.values().filter(|user| filter.shows(user));
            (self.revision, shown.map(|user| user.id).collect())
        });
    }

    pub(super) fn shows_user(&self, id: UserId) -> bool {
        self.filter().is_none_or(|filter| match filter.shown.get() {
            // Every new user and every change of groups has a new revision.
            Some((revision, shown)) if *revision == self.revision => shown.binary_search(&id).is_ok(),
            _ => self.users.get(&id).is_some_and(|user| filter.shows(user)),
        })
    }

    pub(super) fn shows_token(&self, token: &Token) -> bool {
        self.filter().is_none_or(|filter| match token.user {
            UserId(0) => filter.stock,
            owner => self.shows_user(owner),
        })
    }

    /// For something that may belong to no user at all, which is outside every scope.
    pub(super) fn shows_owner(&self, owner: Option<UserId>) -> bool {
        self.filter.is_none() || owner.is_some_and(|id| self.shows_user(id))
    }
}
