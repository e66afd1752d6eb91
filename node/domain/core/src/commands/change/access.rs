//! Changes to what users may do, and to what the policy requires of them for it.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{
        Decide, Effect, Terms, expect,
        user::{revised_user, saved},
    },
    limits,
    rules::promotion::{self, Promoter},
    stored::{
        configured::ScopeId,
        event::{AdminEvent, Event, UserEvent},
        permissions::Permission,
        records::{Mfa, Role, RoleRule, Trust},
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Changes a user's role or the user's exceptions from the policy. What is `None` stays as it is.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetUserAccess {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The new role.
    #[n(2)]
    pub role: Option<Role>,
    /// Whether the user needs more than one factor. If this is `None` and the user's role rises, the user gets
    /// [`crate::Policy::default_mfa`], but keeps [`Mfa::Required`].
    #[n(3)]
    pub mfa: Option<Mfa>,
    /// Whether the user may trust devices.
    #[n(4)]
    pub trust: Option<Trust>,
    /// Whom the role is for. A user who becomes a super admin loses all limits.
    #[n(5)]
    pub scopes: Option<AssignedScopes>,
}

/// The new value of [`crate::RareUserFields::scopes`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AssignedScopes(#[n(0)] pub Option<Box<[ScopeId]>>);

/// Lets all present credentials of a user open the role and the scopes that the user has now.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConfirmCredentials {
    #[n(0)]
    pub user: UserId,
    /// The revision at which the credentials were reviewed; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Changes the policy's rule for a role; see [`RoleRule`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetRoleRule {
    /// The expected revision of the policy; none accepts any.
    #[n(0)]
    pub expected: Option<Revision>,
    #[n(1)]
    pub role: Role,
    /// The new rule.
    #[n(2)]
    pub rule: RoleRule,
}

impl Decide for SetUserAccess {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetUserAccess, Permission::AssignRoles)
            .of(self.user)
            .with_role(self.role)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        let role = self.role.unwrap_or(user.role);
        if user.mapped_role.is_some() && role == Role::SuperAdmin {
            user.mapped_role = None;
        }
        let is_same = role == user.role && self.scopes.as_ref().is_none_or(|new| new.0 == user.scopes);
        Refusal::RoleIsMapped.unless(is_same || user.mapped_role.is_none())?;
        user.set_role(role, state.policy());
        if let Some(mfa) = self.mfa {
            user.set_own_mfa(mfa);
        }
        user.trust = self.trust.unwrap_or(user.trust);
        if let Some(AssignedScopes(scopes)) = &self.scopes {
            state.check_scopes(scopes.as_deref(), role).refuse()?;
            user.scopes = scopes.clone();
        } else if role == Role::SuperAdmin {
            user.scopes = None;
        }
        Ok(Effect::of_user(&user, Vec::new()).with(promotion::save(state, user, Promoter::Staff)))
    }

    fn required_level(&self) -> Level {
        self.scopes.as_ref().map_or(Level::FIRST, |_| Level::FOURTH)
    }
}

impl Decide for ConfirmCredentials {
    /// Anyone who may do this could also give the user a new token.
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ConfirmCredentials, Permission::ManageTokens).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let user = revised_user(state, self.user, self.expected, revision)?;
        Refusal::NotAllowed.unless(user.role != Role::User)?;
        Ok(saved(user).with([Event::User(UserEvent::CredentialsConfirmed(self.user))]))
    }

    fn required_level(&self) -> Level {
        LevelRule::CredentialOrigins.level()
    }
}

impl Decide for SetRoleRule {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetRoleRule, Permission::ManagePolicy)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.policy().revision, self.expected)?;
        require(limits::TRUST_MS.contains(&self.rule.trust_ms), Field::Trust)?;
        let mut policy = state.policy().clone();
        policy.revision = revision;
        policy.roles[self.role as usize] = self.rule;
        let event = AdminEvent::PolicySet(policy);
        Ok(Effect::admin(Object::Policy, self.role.into_str(), event))
    }

    fn required_level(&self) -> Level {
        self.rule.mfa_by_default.map_or(Level::FIRST, |_| Level::FOURTH)
    }
}
