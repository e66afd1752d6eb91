//! Changes to users.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{Decide, Effect, Terms, account_end::overdue_sign_out, expect},
    limits, names,
    stored::{
        event::{Event, UserEvent},
        permissions::Permission,
        records::{Pin, Role, User, UserName},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::{is_sealed, require, require_free},
    },
};

/// Creates a user, enabled, without tokens.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CreateUser {
    /// Random.
    #[n(0)]
    pub id: UserId,
    /// The user name; canonical and unique.
    #[n(1)]
    pub name: UserName,
    /// The display name; may be empty.
    #[n(2)]
    pub display_name: Box<str>,
    /// The sealed verifier of the local password; none if there is no local password.
    #[n(3)]
    pub password: Option<Sealed>,
    /// Whether the password must be changed at the first login.
    #[n(4)]
    pub must_change_password: bool,
    /// Whether the verifier was made from another product's password hash.
    #[n(5)]
    pub foreign_password: bool,
    /// See [`User::awaits_password`]; none instead of false. No later change can turn this on.
    #[n(6)]
    pub chooses_password: Option<bool>,
}

/// Changes the name or display name of a user.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The user name; canonical and unique.
    #[n(2)]
    pub name: UserName,
    /// The display name; may be empty.
    #[n(3)]
    pub display_name: Box<str>,
}

/// Sets or removes the local password.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetPassword {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The sealed verifier; none removes the password.
    #[n(2)]
    pub password: Option<Sealed>,
    /// Whether the password must be changed at the next login.
    #[n(3)]
    pub must_change_password: bool,
}

/// Requires the user to change the local password at the next login, or stops requiring it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RequirePasswordChange {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// Whether it must be changed.
    #[n(2)]
    pub required: bool,
}

/// Disables a user: every node rejects the user's logins as soon as this is acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DisableUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Undoes a disable.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EnableUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Ends a lock of the second factor, and all delays after wrong passwords.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct UnlockUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Deletes a user and the user's tokens.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DeleteUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Sets or removes a PIN.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetPin {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The new PIN; none removes it.
    #[n(2)]
    pub pin: Option<Pin>,
}

/// Clears [`User::had_factor`] and missed waves, so that a user without tokens is a newcomer again.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AllowEnrolment {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl Decide for SetPin {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetPin, Permission::ManageTokens).of(self.user)
    }

    /// The new epoch voids every remembered accept, and every login that has proven a code with the previous PIN.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        let is_good = |pin: &Pin| is_sealed(&pin.verifier) && limits::PIN_DIGITS.contains(&pin.digits);
        require(self.pin.as_ref().is_none_or(is_good), Field::Pin)?;
        user.pin = self.pin.clone().map(Box::new);
        user.void_accepts();
        Ok(saved(user))
    }
}

impl Decide for CreateUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::CreateUser, Permission::ManageUsers)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        check_names(state, self.id, &self.name, &self.display_name)?;
        require(self.password.as_ref().is_none_or(is_sealed), Field::Password)?;
        let may_choose = |chooses: bool| chooses && self.password.is_none();
        require(self.chooses_password.is_none_or(may_choose), Field::Password)?;
        // ID 0 stands for no user in remembered verdicts.
        Refusal::IdTaken.unless(self.id != UserId(0) && state.user(self.id).is_none())?;
        let (name, display_name) = (self.name.clone(), self.display_name.clone());
        let mut user = User {
            password: self.password.clone(),
            must_change_password: self.must_change_password && self.password.is_some(),
            foreign_password: self.foreign_password && self.password.is_some(),
            mfa: state.policy().default_mfa(Role::User),
            ..User::new(self.id, name, display_name, revision, state.stamp().ms)
        };
        user.chooses_password = self.chooses_password;
        Ok(saved(user))
    }

    fn required_level(&self) -> Level {
        self.chooses_password
            .map_or(Level::FIRST, |_| LevelRule::FirstPassword.level())
    }
}

impl Decide for ChangeUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ChangeUser, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        check_names(state, self.user, &self.name, &self.display_name)?;
        Refusal::OfDirectory.unless(user.origin.is_none())?;
        (user.name, user.display_name) = (self.name.clone(), self.display_name.clone());
        Ok(saved(user))
    }
}

impl Decide for SetPassword {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetPassword, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let user = expected_user(state, self.user, self.expected)?;
        Refusal::OfDirectory.unless(user.origin.is_none())?;
        require(self.password.as_ref().is_none_or(is_sealed), Field::Password)?;
        let mut user = user.with_password(self.password.clone(), state.policy(), revision, state.stamp().ms);
        user.must_change_password = self.must_change_password && self.password.is_some();
        user.password_reset_by = None;
        // The delays were caused by guesses at the previous password.
        Ok(saved(user).with([Event::delays_forgotten(self.user)]))
    }
}

impl Decide for RequirePasswordChange {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RequirePasswordChange, Permission::ManageUsers).of(self.user)
    }

    /// Without a local password there is nothing to change.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        Refusal::OfDirectory.unless(user.origin.is_none())?;
        require(user.password.is_some() || !self.required, Field::Password)?;
        user.must_change_password = self.required;
        Ok(saved(user))
    }
}

impl Decide for DisableUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::DisableUser, Permission::DisableUsers).of(self.user)
    }

    /// The new epoch voids every remembered accept of the user.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        user.enabled = false;
        user.remembered = None;
        user.void_accepts();
        Ok(saved(user))
    }
}

impl Decide for EnableUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::EnableUser, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        let (sign_out, now_ms) = (overdue_sign_out(state, &user), state.stamp().ms);
        require(user.ends_ms.is_none_or(|ends_ms| now_ms < ends_ms), Field::Expiry)?;
        user.enabled = true;
        if state.policy().idle_limit_ms.is_some() {
            user.restart_idle_period(now_ms);
        }
        Ok(saved(user).with(sign_out))
    }
}

impl Decide for AllowEnrolment {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::AllowEnrolment, Permission::ManageTokens).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        user.had_factor = false;
        user.edit_departures(|it| it.waves.clear());
        Ok(saved(user))
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }
}

impl Decide for UnlockUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::UnlockUser, Permission::UnlockUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        user.unlock();
        Ok(saved(user).with([Event::delays_forgotten(self.user)]))
    }
}

impl Decide for DeleteUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::DeleteUser, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let user = expected_user(state, self.user, self.expected)?;
        let deleted = Event::User(UserEvent::UserDeleted(user.id));
        Ok(Effect::of_user(user, vec![deleted]).with(state.keep_restrictions(user)))
    }
}

pub(super) fn expected_user(state: &State, id: UserId, expected: Option<Revision>) -> Result<&User, Refusal> {
    let user = state.user(id).ok_or(Refusal::NotFound)?;
    expect(user.revision, expected)?;
    Ok(user)
}

/// A copy of the user to edit, with the new revision.
pub(super) fn revised_user(
    state: &State,
    id: UserId,
    expected: Option<Revision>,
    revision: Revision,
) -> Result<User, Refusal> {
    Ok(expected_user(state, id, expected)?.revised(revision))
}

fn check_names(state: &State, id: UserId, name: &UserName, display_name: &str) -> Result<(), Refusal> {
    // A user whose name has an alias of a directory's domain would never be found.
    let is_found = *name == state.in_own_domain(name);
    require(names::is_canonical(name) && is_found, Field::Name)?;
    require(names::is_label(display_name), Field::DisplayName)?;
    require_free(state.user_by_name(name).map(|user| user.id), id)
}

pub(super) fn saved(user: User) -> Effect {
    Effect::of_user(&user, Vec::new()).with([Event::user_saved(user)])
}
