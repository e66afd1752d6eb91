//! Which events staff with scopes may cause, and which fields of a user they may change.
//!
//! No pattern here has a wildcard for variants or for a record's fields. A new event or field therefore does not
//! compile until someone has decided whether it can reach beyond the scopes.

use std::collections::BTreeSet;

use super::ScopeGuard;
use crate::{
    rules::departures,
    stored::{
        configured::Origin,
        event::{Event, LoginEvent, SessionEvent, UserEvent},
        permissions::Permission,
        records::{Local, RareUserFields, Role, User},
        state::State,
    },
    values::{
        ids::UserId,
        outcome::{Refusal, ScopeLimit},
    },
};

impl ScopeGuard {
    /// Checks one event against the state before its change.
    pub(super) fn check_event(&self, draft: &State, event: &Event) -> Result<(), Refusal> {
        match event {
            Event::User(event) => self.check_user_event(draft, event),
            Event::Login(event) => self.check_login_event(draft, event),
            Event::Session(event) => self.check_session_event(draft, event),
            Event::Saved(_)
            | Event::Deleted(_)
            | Event::Admin(_)
            | Event::Message(_)
            | Event::Federation(_)
            | Event::Cluster(_)
            | Event::Machine(_) => Err(Refusal::NotAllowed),
        }
    }

    fn check_user_event(&self, draft: &State, event: &UserEvent) -> Result<(), Refusal> {
        match event {
            UserEvent::UserSaved(user) => self.check_user(draft, user),
            UserEvent::TokenSaved(token) => self.reach_owner(draft, token.user),
            UserEvent::TokenDeleted(id) => self.reach_owner(draft, draft.token(*id).ok_or(Refusal::NotFound)?.user),
            UserEvent::UserDeleted(user) => self.check_deletion(draft, *user),
            UserEvent::RestrictionsKept(kept) => self.reach(draft, kept.user),
            UserEvent::CredentialsConfirmed(user) => self.reach(draft, *user),
            UserEvent::RiskCleared(user) | UserEvent::TripSet(user, _) => self.reach(draft, *user),
            UserEvent::WakeUpSet(..)
            | UserEvent::RestrictionsDropped(..)
            | UserEvent::PreferenceNoted { .. }
            | UserEvent::OwnActCounted(..)
            | UserEvent::PasswordRemembered { .. }
            | UserEvent::RecentPasswordKept(..)
            | UserEvent::PasswordForgotten { .. }
            | UserEvent::PasswordRehashed { .. }
            | UserEvent::ResetSaved(..) => Err(Refusal::NotAllowed),
        }
    }

    fn check_login_event(&self, draft: &State, event: &LoginEvent) -> Result<(), Refusal> {
        match event {
            LoginEvent::CodeConsumed { token, .. } => {
                self.reach_owner(draft, draft.token(*token).ok_or(Refusal::NotFound)?.user)
            }
            LoginEvent::WrongCodeCounted { user, .. }
            | LoginEvent::UserLocked { user, .. }
            | LoginEvent::PasswordDelaysForgotten { user } => self.reach(draft, *user),
            LoginEvent::LoginJudged { .. }
            | LoginEvent::PasskeySyncNoted { .. }
            | LoginEvent::CodeFailuresForgotten { .. }
            | LoginEvent::WrongCodeRemembered(..)
            | LoginEvent::GuessesCounted(..)
            | LoginEvent::MachineGuessesCounted(..)
            | LoginEvent::ClockNoticed { .. }
            | LoginEvent::WrongPasswordCounted { .. }
            | LoginEvent::WrongPasswordCountedForName { .. }
            | LoginEvent::PasswordDelayForgotten { .. }
            | LoginEvent::RejectsSummarized(..)
            | LoginEvent::RelayedLoginRecorded(..)
            | LoginEvent::TicketSpent(..)
            | LoginEvent::LoginHeldBack(..)
            | LoginEvent::RenewalBegun(..)
            | LoginEvent::WaitingLoginSaved(..)
            | LoginEvent::ApprovalRecorded(..) => Err(Refusal::NotAllowed),
        }
    }

    fn check_session_event(&self, draft: &State, event: &SessionEvent) -> Result<(), Refusal> {
        match event {
            SessionEvent::SessionEnded(user, _)
            | SessionEvent::SsoSessionEnded(user, _)
            | SessionEvent::GrantEnded(user, _)
            | SessionEvent::ListedEnded(user, ..)
            | SessionEvent::SignedOut(user, _)
            | SessionEvent::DeviceRevoked { user, .. } => self.reach(draft, *user),
            SessionEvent::DisconnectRequested(id) => {
                let user = draft.radius_session(*id).and_then(|session| session.facts.user);
                self.reach(draft, user.ok_or(Refusal::NotFound)?)
            }
            SessionEvent::SessionOffered(..)
            | SessionEvent::SessionSaved(..)
            | SessionEvent::SsoSessionSaved(..)
            | SessionEvent::NetworkSessionSaved(..)
            | SessionEvent::NetworkSessionEnded(..)
            | SessionEvent::AllSessionsEnded
            | SessionEvent::TrustOffered { .. }
            | SessionEvent::DeviceTrusted { .. }
            | SessionEvent::DeviceUsed(..)
            | SessionEvent::DeviceForgotten(..)
            | SessionEvent::AllTrustEnded
            | SessionEvent::AccountingReported(..) => Err(Refusal::NotAllowed),
        }
    }

    /// A directory creates its user again, so the actor must be allowed to remove whatever does not return.
    fn check_deletion(&self, draft: &State, id: UserId) -> Result<(), Refusal> {
        self.reach(draft, id)?;
        let Some(user) = draft.user(id).filter(|user| draft.keeps_restrictions_of(user)) else {
            return Ok(());
        };
        if draft.reply_rules_of(id).next().is_some() || departures::would_be_lifted(draft, user, draft.stamp().ms) {
            self.actor.permit(draft, Permission::ManageApplications)?;
        }
        self.check_user(draft, &draft.without_unkept_settings(user))
    }

    fn reach_owner(&self, draft: &State, owner: UserId) -> Result<(), Refusal> {
        ScopeLimit::Stock.unless(owner != UserId(0))?;
        self.reach(draft, owner)
    }

    /// A field that is bound to `_` concerns only the user's own account, and may change.
    fn check_user(&self, draft: &State, user: &User) -> Result<(), Refusal> {
        let User {
            id,
            name,
            origin,
            role,
            mfa,
            trust,
            password_issuer,
            display_name: _,
            password: _,
            password_revision: _,
            enabled: _,
            tokens: _,
            code_failures: _,
            revision: _,
            epoch: _,
            password_changed_ms: _,
            must_change_password: _,
            foreign_password: _,
            had_factor: _,
            rare: _,
        } = user;
        let RareUserFields {
            local,
            scopes,
            mapped_role,
            password_details,
            address_confirmed_for,
            address_wait_until_ms,
            locked_until_ms: _,
            preferred: _,
            former_passwords: _,
            pin: _,
            remembered: _,
            views: _,
            ends_ms: _,
            announced_end_ms: _,
            idle_since_ms: _,
            announced_idle_end_ms: _,
            guesses: _,
            machine_guesses: _,
            guesses_by_machine: _,
            password_reset_by: _,
            chooses_password: _,
            ldap_guesses: _,
            uninvited_since_ms: _,
            deadline_notes: _,
            departures: _,
        } = &**user;
        self.reach(draft, *id)?;
        let previous = draft.user(*id).map(|previous| &**previous);
        if previous.is_none_or(|previous| previous.name != *name) {
            self.filter
                .check_name(draft, previous.map(|it| &it.name), name)
                .map_err(Refusal::BeyondScope)?;
            Refusal::NameTaken.unless(draft.users_also_named(name).next().is_none())?;
        }
        let blank = User {
            mfa: draft.policy().default_mfa(Role::User),
            ..User::new(*id, name.clone(), Box::default(), user.revision, 0)
        };
        let before = previous.unwrap_or(&blank);
        // Staff may record that a user has left the directory.
        let left = |origin: &Origin| {
            Box::new(Origin {
                active: false,
                ..origin.clone()
            })
        };
        let kept = [
            *origin == before.origin || *origin == before.origin.as_deref().map(left),
            *role == before.role,
            *password_issuer == before.password_issuer,
            *password_details == before.password_details,
            *address_confirmed_for == before.address_confirmed_for,
            *mfa == before.mfa,
            *trust == before.trust,
            *scopes == before.scopes,
            *mapped_role == before.mapped_role,
            *address_wait_until_ms == before.address_wait_until_ms,
        ];
        Refusal::NotAllowed.unless(!kept.contains(&false))?;
        self.protect_approving_groups(draft, before, user)?;
        let none = Local::default();
        let [before, after] = [&before.local, local].map(|local| local.as_deref().unwrap_or(&none));
        self.check_local(draft, before, after)
    }

    fn check_local(&self, draft: &State, before: &Local, after: &Local) -> Result<(), Refusal> {
        let Local {
            groups,
            manager,
            attributes,
            enrol_by_ms: _,
            enrol_by_extends: _,
            language: _,
        } = after;
        let [old, new] = [&before.groups, groups].map(|groups| BTreeSet::from_iter(groups.iter()));
        ScopeLimit::Group.unless(old.symmetric_difference(&new).all(|group| self.filter.lists(group)))?;
        ScopeLimit::Attributes.unless(*attributes == before.attributes)?;
        let manager = manager.filter(|_| *manager != before.manager);
        manager.map_or(Ok(()), |manager| self.actor.see(draft, manager))
    }
}
