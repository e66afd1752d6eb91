//! Whom the holders of a role can reach.

use std::collections::BTreeSet;

use quorate_core::{Role, RoleMapping, RoleMappingId, ScopeId, State, User};

/// The scopes of one holder; none for no limit.
pub(super) type Limit<'a> = Option<&'a [ScopeId]>;

/// The users, API tokens and OAuth agents that have a role, and the mappings that give it.
pub(super) struct Holders<'a> {
    state: &'a State,
    role: Role,
    /// No limit comes first.
    limits: BTreeSet<Limit<'a>>,
    mappings: Vec<&'a RoleMapping>,
}

impl<'a> Holders<'a> {
    /// A role that no one has counts as one without scopes, because that is how it is assigned by default.
    pub fn of(state: &'a State, role: Role) -> Self {
        let mappings = Vec::from_iter(state.role_mappings_in_force().filter(|it| it.role == role));
        let users = state.administrators().filter(|it| it.role == role);
        let tokens = state
            .api_tokens()
            .filter(|it| it.works_at(state.stamp().ms) && it.role == role);
        let agents = state.oauth_clients().filter(|it| it.enabled && it.role == Some(role));
        let mut limits = BTreeSet::from_iter(users.map(|it| it.scopes.as_deref()));
        limits.extend(tokens.map(|it| it.scopes.as_deref()));
        limits.extend(agents.map(|it| it.scopes.as_deref()));
        limits.extend(mappings.iter().copied().map(|it| it.scopes.as_deref()));
        if limits.is_empty() {
            limits.insert(None);
        }
        Holders {
            state,
            role,
            limits,
            mappings,
        }
    }

    /// The scopes of a holder who reaches this user, if there is one.
    pub fn reaching(&self, user: &User) -> Option<Limit<'a>> {
        self.limits.iter().copied().find(|limit| self.reaches(*limit, user))
    }

    /// A mapping whose members reach this user.
    pub fn mapping_reaching(&self, user: &User) -> Option<RoleMappingId> {
        let found = self.mappings.iter().find(|it| self.reaches(it.scopes.as_deref(), user));
        found.map(|mapping| mapping.id)
    }

    /// Whether some holder has no scopes. Only such an admin changes the configuration.
    pub fn has_unlimited(&self) -> bool {
        self.limits.contains(&None)
    }

    /// A mapping without scopes.
    pub fn unlimited_mapping(&self) -> Option<RoleMappingId> {
        self.mappings.iter().find(|it| it.scopes.is_none()).map(|it| it.id)
    }

    fn reaches(&self, limit: Limit<'_>, user: &User) -> bool {
        self.state.may_manage(self.role, limit, user) && !self.state.policy().protects(user.role)
    }
}
