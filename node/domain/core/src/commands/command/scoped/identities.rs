//! The names and email addresses that staff with scopes may choose. Clients and rules identify users by them.
//!
//! No answer depends on which users exist, because a directory may have users whom Quorate has not read yet.

use std::sync::Arc;

use crate::{
    plan::is_named_like,
    stored::{
        configured::{Rule, RuleAction},
        event::{Event, UserEvent},
        records::{Group, MacAddress, UserName},
        state::{ScopeFilter, State},
    },
    values::{level::LevelRule, outcome::ScopeLimit},
};

impl ScopeFilter {
    /// Checks that the actor may create a local user with this name and these groups.
    ///
    /// # Errors
    /// The limit that is in the way.
    pub fn check_new_user(&self, state: &State, name: &UserName, groups: &[Group]) -> Result<(), ScopeLimit> {
        self.check_name(state, None, name)?;
        let limits = [
            (groups.iter().all(|group| self.lists(group)), ScopeLimit::Group),
            (!groups.is_empty(), ScopeLimit::LeavesScope),
        ];
        limits.iter().find(|(holds, _)| !holds).map_or(Ok(()), |it| Err(it.1))
    }

    /// Whether the scopes allow any name for a local user.
    pub fn allows_some_name(&self, state: &State) -> bool {
        self.may_name_in(state, "") || self.domains().iter().any(|domain| self.may_name_in(state, domain))
    }

    /// Whether the actor may write this email address to a directory. The node checks it: the log never sees it.
    pub fn may_write_address(&self, state: &State, address: &str) -> bool {
        let is_own = |domain: &str| {
            self.domains().contains(domain)
                || state
                    .directory_of_domain(domain)
                    .is_some_and(|it| self.lists_directory(it.id))
        };
        !state.level().has(LevelRule::ScopedIdentities)
            || address.is_empty()
            || address
                .split_once('@')
                .is_some_and(|(_, domain)| !domain.is_empty() && is_own(&domain.to_ascii_lowercase()))
    }

    /// Limits the new email tokens that are in use without having received a code.
    pub(super) fn limit_addresses(&self, state: &State, events: &mut [Event]) {
        for event in events {
            if let Event::User(UserEvent::TokenSaved(token)) = event
                && state.level().has(LevelRule::ScopedIdentities)
                && token.is_confirmed_address()
                && state.token(token.id).is_none()
            {
                Arc::make_mut(token).asserted_domains = Some(self.domains().iter().cloned().collect());
            }
        }
    }

    pub(super) fn check_name(
        &self,
        state: &State,
        previous: Option<&UserName>,
        name: &UserName,
    ) -> Result<(), ScopeLimit> {
        if !self.may_name_in(state, &name.domain) {
            return Err(ScopeLimit::Name);
        }
        let is_reserved = state.level().has(LevelRule::ScopedIdentities)
            && (is_listed_device(state, name) || state.rules().any(|rule| self.gains_by(rule, previous, name)));
        match is_reserved {
            true => Err(ScopeLimit::ReservedName),
            false => Ok(()),
        }
    }

    fn may_name_in(&self, state: &State, domain: &str) -> bool {
        match domain.is_empty() {
            // Clients may know a directory's users by their short names, or by any attribute.
            true if state.level().has(LevelRule::ScopedIdentities) => state.directories().next().is_none(),
            true => {
                !state.directories().any(|directory| directory.is_default())
                    && state.clients().all(|client| client.entrance.default_domain.is_none())
            }
            false => self.domains().contains(domain) && state.directory_of_domain(domain).is_none(),
        }
    }

    /// Whether the name escapes the rule, or passes one that was not written for the scopes' domains. A disabled rule
    /// counts, because it may be enabled again.
    fn gains_by(&self, rule: &Rule, previous: Option<&UserName>, name: &UserName) -> bool {
        let Some(pattern) = rule.when.user.as_deref() else {
            return false;
        };
        let (short, domain) = pattern.rsplit_once('@').unwrap_or((pattern, ""));
        let is_intended = short == "*" || self.domains().contains(domain.to_ascii_lowercase().as_str());
        let matched = previous.is_some_and(|previous| is_named_like(previous, pattern));
        match is_named_like(name, pattern) {
            true => !matched && !is_intended && rule.then != RuleAction::Refuse,
            false => matched,
        }
    }
}

/// A device is not accepted by its MAC address while a user has that name.
fn is_listed_device(state: &State, name: &UserName) -> bool {
    let address = MacAddress::read(name.name.as_bytes()).filter(|_| name.domain.is_empty());
    address.is_some_and(|address| {
        state
            .clients()
            .any(|client| client.radius().bypass_of(address).is_some())
    })
}
