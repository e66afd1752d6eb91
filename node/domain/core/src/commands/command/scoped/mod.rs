//! What staff with scopes may change (ADR 74).
//!
//! A user outside the scopes is *not found*, exactly like one who does not exist. Inside them, a change must not reach
//! further than the scopes do: to staff with wider scopes, to another user's name, or to what a group or an attribute
//! grants elsewhere.

mod approvers;
mod events;
mod identities;

use std::collections::BTreeSet;

use crate::{
    audit::Object,
    change::{Effect, Terms},
    command::Actor,
    stored::{
        configured::ScopeId,
        event::{Event, UserEvent},
        permissions::Permission,
        records::{Role, User},
        state::{ScopeFilter, State},
    },
    values::{
        ids::UserId,
        outcome::{Refusal, ScopeLimit},
    },
};

impl State {
    /// Whether staff with this role and these scopes reach a user.
    pub fn may_manage(&self, role: Role, scopes: Option<&[ScopeId]>, target: &User) -> bool {
        target.role <= role && scopes.is_none_or(|scopes| self.covers(scopes, target) && is_within(target, scopes))
    }
}

/// Whether taking over this user would give nothing beyond these scopes.
fn is_within(target: &User, scopes: &[ScopeId]) -> bool {
    target.role == Role::User || is_subset(target.scopes.as_deref(), scopes)
}

fn is_subset(held: Option<&[ScopeId]>, scopes: &[ScopeId]) -> bool {
    held.is_some_and(|held| held.iter().all(|id| scopes.contains(id)))
}

impl Actor {
    /// Checks that the actor also reaches the role that the user's groups will give once nothing is in its way: a role
    /// that was set by hand, which ends with the user's deletion, or an account that is disabled in the directory.
    pub(super) fn reach_dormant_role(&self, state: &State, user: UserId) -> Result<(), Refusal> {
        let Some((role, held)) = state.user(user).and_then(|user| state.dormant_role(user)) else {
            return Ok(());
        };
        self.may_give(state, role)?;
        ScopeLimit::WiderStaff.unless(self.scopes(state).is_none_or(|own| is_subset(held.as_deref(), own)))
    }

    /// Checks that a user is in the actor's scopes.
    pub(super) fn see(&self, state: &State, user: UserId) -> Result<(), Refusal> {
        let Some(scopes) = self.scopes(state) else {
            return Ok(());
        };
        let is_own = matches!(self, Actor::Session { user: own, .. } if *own == user);
        Refusal::NotFound.unless(is_own || state.user(user).is_some_and(|user| state.covers(scopes, user)))
    }

    /// Checks that the actor's scopes reach this user. ID 0 stands for the stock.
    pub(super) fn check_scope(&self, state: &State, user: UserId) -> Result<(), Refusal> {
        let Some(scopes) = self.scopes(state) else {
            return Ok(());
        };
        if user == UserId(0) {
            return Refusal::NotFound.unless(ScopeFilter::new(state, *self, scopes).shows_stock());
        }
        self.see(state, user)?;
        ScopeLimit::WiderStaff.unless(state.user(user).is_some_and(|user| is_within(user, scopes)))
    }
}

/// Checks the changes of one command by an actor with scopes.
pub(super) struct ScopeGuard {
    actor: Actor,
    filter: ScopeFilter,
    /// They join a scope only in a later change of the command.
    created: BTreeSet<UserId>,
    /// The position of each change to a user.
    changed: Vec<(usize, UserId)>,
}

impl ScopeGuard {
    /// None if the actor has no scopes.
    pub fn of(state: &State, actor: Actor) -> Option<Self> {
        Some(Self {
            actor,
            filter: ScopeFilter::of(state, actor)?,
            created: BTreeSet::new(),
            changed: Vec::new(),
        })
    }

    /// Decides the change at this position. Its users are checked first, so that no other refusal describes a user
    /// outside the scopes.
    pub fn check(
        &mut self,
        draft: &State,
        index: usize,
        terms: &Terms,
        decide: impl FnOnce() -> Result<Effect, Refusal>,
    ) -> Result<Effect, Refusal> {
        self.check_terms(draft, terms)?;
        let mut effect = decide()?;
        self.filter.limit_addresses(draft, &mut effect.events);
        self.check_effect(draft, index, &effect)?;
        Ok(effect)
    }

    fn check_terms(&self, draft: &State, terms: &Terms) -> Result<(), Refusal> {
        self.actor.permit(draft, terms.permission)?;
        for user in &terms.users {
            match *user {
                UserId(0) if terms.permission != Permission::ManageTokens => Err(Refusal::NotFound),
                user => self.reach(draft, user),
            }?;
        }
        Ok(())
    }

    fn reach(&self, draft: &State, user: UserId) -> Result<(), Refusal> {
        match self.created.contains(&user) {
            true => Ok(()),
            false => self.actor.check_scope(draft, user),
        }
    }

    fn check_effect(&mut self, draft: &State, index: usize, effect: &Effect) -> Result<(), Refusal> {
        for event in &effect.events {
            if let Event::User(UserEvent::UserSaved(user)) = event {
                self.created.extend(draft.user(user.id).is_none().then_some(user.id));
                self.changed.push((index, user.id));
            }
            self.check_event(draft, event)?;
        }
        // An export names its user only here.
        match effect.object {
            Object::User(user) if !self.created.contains(&user) => self.actor.see(draft, user),
            _ => Ok(()),
        }
    }

    /// After the last change. Returns the position of the change that leaves a user outside the scopes.
    pub fn finish(&self, draft: &State) -> Result<(), (usize, Refusal)> {
        let is_outside = |id| draft.user(id).is_some_and(|user| !self.filter.shows(user));
        let outside = self.changed.iter().rev().find(|(_, id)| is_outside(*id));
        outside.map_or(Ok(()), |(index, _)| {
            Err((*index, Refusal::BeyondScope(ScopeLimit::LeavesScope)))
        })
    }
}
