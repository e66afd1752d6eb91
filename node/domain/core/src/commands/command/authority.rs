//! Whether an actor may make a change. This is judged by the state that the change finds in the log, so every node
//! reaches the same answer, whatever the node that received the request believed.

use std::sync::Arc;

use crate::{
    change::{Change, SetUserAccess},
    command::Actor,
    stored::{
        configured::{Client, ClientId, ScopeId},
        event::{AdminEvent, Event, UserEvent},
        permissions::Permission,
        records::{ClientKind, Mfa, Role, SessionRecord, Trust, User},
        state::State,
    },
    values::{ids::UserId, outcome::Refusal},
};

impl Actor {
    /// Checks that the actor's authority has not changed since the node checked it.
    ///
    /// # Errors
    /// [`Refusal::NotAllowed`]: the actor's session has ended, or its token is gone, disabled or changed.
    pub(crate) fn authorize(&self, state: &State) -> Result<(), Refusal> {
        match self {
            Actor::Session { .. } => self.session(state).map(|_| ()),
            Actor::Root { .. } | Actor::ApiToken { .. } | Actor::Agent { .. } => {
                self.role(state).map(|_| ()).ok_or(Refusal::NotAllowed)
            }
            Actor::Directory { id } => Refusal::NotAllowed.unless(state.directory(*id).is_some_and(|it| it.enabled)),
            Actor::Owner { .. } | Actor::Visitor { .. } | Actor::Nas { .. } => Err(Refusal::NotAllowed),
        }
    }

    fn session<'a>(&self, state: &'a State) -> Result<&'a SessionRecord, Refusal> {
        let Actor::Session { user, session, .. } = *self else {
            return Err(Refusal::NotAllowed);
        };
        state.session(user, session).ok_or(Refusal::NotAllowed)
    }

    /// The user who may change what is their own: one with a session at the console or a portal.
    ///
    /// # Errors
    /// [`Refusal::NotAllowed`].
    pub fn owner<'a>(&self, state: &'a State) -> Result<&'a Arc<User>, Refusal> {
        let session = self.session(state)?;
        let kind = state.client_kind(session.client);
        let is_ours = kind.is_some_and(ClientKind::controls_accounts);
        state.user(session.user).filter(|_| is_ours).ok_or(Refusal::NotAllowed)
    }

    /// The same, if the session's login is enough to change factors.
    ///
    /// # Errors
    /// [`Refusal::NotAllowed`].
    pub fn proven_owner<'a>(&self, state: &'a State) -> Result<&'a Arc<User>, Refusal> {
        Refusal::NotAllowed.unless(self.session(state)?.is_proven)?;
        self.owner(state)
    }

    /// The actor's current role; none if it is not, or no longer, an administrator.
    pub fn role(&self, state: &State) -> Option<Role> {
        match self {
            Actor::Root { .. } => Some(Role::SuperAdmin),
            Actor::ApiToken { id, revision, .. } => state
                .api_token(*id)
                .filter(|token| {
                    token.works_at(state.stamp().ms) && token.revision == *revision && token.client.is_none()
                })
                .map(|token| token.role),
            Actor::Agent { id, revision, .. } => {
                state
                    .oauth_client(*id)
                    .filter(|it| it.enabled && it.revision == *revision)?
                    .role
            }
            Actor::Session { user, session, .. } => state
                .session(*user, *session)
                .filter(|session| session.client == ClientId::CONSOLE)
                .and(state.user(*user))
                .filter(|user| user.may_use_console() && !state.has_account_ended(user, state.stamp().ms))
                .map(|user| user.role),
            Actor::Directory { .. } | Actor::Owner { .. } | Actor::Visitor { .. } | Actor::Nas { .. } => None,
        }
    }

    /// The scopes that limit the actor's role; none if there is no limit. A user, API token or agent that no longer
    /// exists is limited to no one.
    pub fn scopes<'a>(&self, state: &'a State) -> Option<&'a [ScopeId]> {
        let held = match self {
            Actor::ApiToken { id, .. } => state.api_token(*id).map(|token| token.scopes.as_deref()),
            Actor::Agent { id, .. } => state.oauth_client(*id).map(|agent| agent.scopes.as_deref()),
            Actor::Session { user, .. } => state.user(*user).map(|user| user.scopes.as_deref()),
            Actor::Root { .. }
            | Actor::Directory { .. }
            | Actor::Owner { .. }
            | Actor::Visitor { .. }
            | Actor::Nas { .. } => return None,
        };
        held.unwrap_or(Some(&[]))
    }

    /// The API client whose logins the actor may currently have judged, from its source address; none for
    /// administrators.
    pub fn client<'a>(&self, state: &'a State) -> Option<&'a Arc<Client>> {
        let (client, source) = match *self {
            Actor::ApiToken { id, revision, source } => (
                state
                    .api_token(id)
                    .filter(|it| it.works_at(state.stamp().ms) && it.revision == revision)?
                    .client,
                source,
            ),
            Actor::Agent { id, revision, source } => {
                let client = state
                    .oauth_client(id)
                    .filter(|it| it.enabled && it.revision == revision)?
                    .client;
                (
                    client.filter(|id| state.client_kind(*id).is_some_and(ClientKind::takes_api_tokens)),
                    source,
                )
            }
            _ => return None,
        };
        state.client(client?).filter(|client| client.asks_from(source))
    }

    /// Checks that the actor has this permission.
    ///
    /// # Errors
    /// [`Refusal::Missing`], or [`Refusal::NotAllowed`] if the actor is not an administrator at all.
    pub fn permit(&self, state: &State, permission: Permission) -> Result<(), Refusal> {
        let has = match self.client(state) {
            Some(_) => permission == Permission::JudgeLogins,
            None => {
                let role = self.role(state).ok_or(Refusal::NotAllowed)?;
                role.has_with(self.scopes(state), permission)
                    || (permission == Permission::ReadMetrics && self.is_for_metrics(state))
            }
        };
        Refusal::Missing(permission).unless(has)
    }

    fn is_for_metrics(&self, state: &State) -> bool {
        matches!(self, Actor::ApiToken { id, .. } if state.api_token(*id).is_some_and(|token| token.metrics))
    }

    /// Checks that the actor may change an account or API token with this role.
    ///
    /// # Errors
    /// [`Refusal::AboveRole`], or [`Refusal::NotAllowed`] if the actor is not an administrator at all.
    pub fn reach(&self, state: &State, affected_role: Option<Role>) -> Result<(), Refusal> {
        let own = self.role(state).ok_or(Refusal::NotAllowed)?;
        Refusal::AboveRole.unless(affected_role.is_none_or(|role| role <= own))
    }

    /// Checks that the actor may use a permission on this user. Replacing a token and identifying a caller show the
    /// actor a secret of that user. They reach the actor's own role only if the actor could create any token anyway.
    ///
    /// # Errors
    /// As [`Actor::permit`] and [`Actor::reach`]. For staff with scopes, also [`Refusal::NotFound`] and
    /// [`Refusal::BeyondScope`].
    pub fn may_help(&self, state: &State, permission: Permission, user: UserId) -> Result<(), Refusal> {
        self.permit(state, permission)?;
        self.check_scope(state, user)?;
        self.may_help_by_role(state, permission, user)
    }

    fn may_help_by_role(&self, state: &State, permission: Permission, user: UserId) -> Result<(), Refusal> {
        let role = state.user(user).map(|user| user.role);
        self.reach(state, role)?;
        self.respect_protection(state, permission, user)?;
        self.protect_approver(state, permission, user)?;
        let shows_secret = match permission {
            Permission::ReplaceTokens | Permission::IdentifyCallers => true,
            // Scripts could always give a code to their own role, and may rely on it.
            Permission::GiveTemporaryCodes => matches!(self, Actor::Session { .. } | Actor::Agent { .. }),
            _ => false,
        };
        match shows_secret && role == self.role(state) {
            true => self.permit(state, Permission::ManageTokens),
            false => Ok(()),
        }
    }

    /// Checks [`crate::Policy::protects_admins`]. It leaves an admin only what cannot lead into another admin's
    /// account: reading, disabling the account and ending its sessions. Unlocking would allow unlimited guesses.
    fn respect_protection(&self, state: &State, permission: Permission, user: UserId) -> Result<(), Refusal> {
        let is_harmless =
            permission.is_reading() || matches!(permission, Permission::DisableUsers | Permission::RevokeDevices);
        let is_own = matches!(self, Actor::Session { user: own, .. } if *own == user);
        if is_harmless || is_own {
            return Ok(());
        }
        let is_protected = state.user(user).is_some_and(|user| state.policy().protects(user.role));
        Refusal::ProtectedAdmin.unless(!is_protected || self.is_super_admin(state))?;
        self.reach_dormant_role(state, user)
    }

    /// Checks that the actor may give this role to a user who does not have it. An admin who could make admins could
    /// choose their passwords and factors beforehand.
    ///
    /// # Errors
    /// As [`Actor::reach`], or [`Refusal::ProtectedAdmin`].
    pub fn may_give(&self, state: &State, role: Role) -> Result<(), Refusal> {
        self.reach(state, Some(role))?;
        Refusal::ProtectedAdmin.unless(!state.policy().protects(role) || self.is_super_admin(state))
    }

    fn is_super_admin(&self, state: &State) -> bool {
        self.role(state) == Some(Role::SuperAdmin)
    }

    /// What a change of access needs besides its permission.
    fn may_set_access(&self, state: &State, change: &SetUserAccess) -> Result<(), Refusal> {
        if change.scopes.is_some() {
            self.permit(state, Permission::ManageScopes)?;
        }
        let user = state.user(change.user);
        let current = user.map(|user| user.role);
        let given = change.role.filter(|role| Some(*role) != current);
        // Taking away a role that was set by hand can reveal a higher one from a group.
        let given = given.map(|role| user.map_or(role, |user| state.role_in_force(user, role)));
        given.map_or(Ok(()), |role| self.may_give(state, role))
    }

    /// Checks that the actor may see the logins of this user. Those of higher roles are for readers of the audit.
    ///
    /// # Errors
    /// As [`Actor::permit`] and [`Actor::reach`].
    pub fn may_read_logins(&self, state: &State, user: UserId) -> Result<(), Refusal> {
        match self.permit(state, Permission::ReadAudit) {
            Ok(()) => self.see(state, user),
            Err(_) => self.may_help(state, Permission::ReadLogins, user),
        }
    }

    /// Checks that the actor may make this change. Administrators may make every change that their role permits, except
    /// those that only a directory can know; a directory changes only its own users. Scopes are checked for a command
    /// as a whole, in `scoped`.
    ///
    /// # Errors
    /// As [`Actor::permit`] and [`Actor::reach`].
    pub fn may(&self, state: &State, change: &Change) -> Result<(), Refusal> {
        match self {
            Actor::Root { .. } | Actor::ApiToken { .. } | Actor::Agent { .. } | Actor::Session { .. } => {
                if matches!(change, Change::SyncPerson(_)) {
                    return Err(Refusal::NotAllowed);
                }
                let terms = change.terms(state);
                self.permit(state, terms.permission)?;
                if departs_from_policy(state, change) {
                    self.permit(state, Permission::OverridePolicy)?;
                }
                for user in &terms.users {
                    self.may_help_by_role(state, terms.permission, *user)?;
                }
                match change {
                    Change::SetLocal(set) => self.may_set_manager(state, set.user, set.local.manager)?,
                    Change::SetUserAccess(change) => self.may_set_access(state, change)?,
                    // Also for the actor's own account, which the next login would create again.
                    Change::DeleteUser(delete) => {
                        self.reach_dormant_role(state, delete.user)?;
                        if state.user(delete.user).is_some_and(|user| user.origin.is_some()) {
                            self.may_set_manager(state, delete.user, None)?;
                        }
                    }
                    _ => {}
                }
                self.respect_own_end(state, change)?;
                self.reach(state, terms.role)
            }
            Actor::Directory { id } => Refusal::NotAllowed.unless(directory_of(state, change) == Some(*id)),
            Actor::Owner { .. } | Actor::Visitor { .. } | Actor::Nas { .. } => Err(Refusal::NotAllowed),
        }
    }
}

/// The directory whose user a change is about.
fn directory_of(state: &State, change: &Change) -> Option<crate::DirectoryId> {
    match change {
        Change::SyncPerson(sync) => Some(sync.origin.directory),
        Change::LeaveDirectory(leave) => Some(state.user(leave.user)?.origin.as_ref()?.directory),
        _ => None,
    }
}

/// Whether a change makes an exception from what the policy says for a role.
fn departs_from_policy(state: &State, change: &Change) -> bool {
    let Change::SetUserAccess(change) = change else {
        return false;
    };
    let former = state.user(change.user);
    let role = change.role.or(former.map(|user| user.role)).unwrap_or_default();
    let trusted = change.trust == Some(Trust::Allowed) && !state.policy().role(role).may_trust;
    change.mfa == Some(Mfa::Exempt) || trusted
}

/// Whether these events would remove the last super admin. Root on a node always has every permission, but someone who
/// has only the API must not lock themselves out.
pub(super) fn removes_last_super_admin(state: &State, events: &[Event]) -> bool {
    let taken = events.iter().filter(|event| removes_super_admin(state, event)).count();
    taken > 0 && taken >= state.super_admin_count()
}

fn removes_super_admin(state: &State, event: &Event) -> bool {
    let stands = |id: &UserId| state.user(*id).is_some_and(|user| user.is_active_super_admin());
    match event {
        Event::User(UserEvent::UserSaved(user)) => stands(&user.id) && !user.is_active_super_admin(),
        Event::User(UserEvent::UserDeleted(id)) => stands(id),
        Event::Admin(AdminEvent::ApiTokenDeleted(id)) => {
            state.api_token(*id).is_some_and(|token| token.is_active_super_admin())
        }
        _ => false,
    }
}
