//! Users: create, change, password, disable, enable, unlock, delete.

use std::sync::Arc;

use quorate_core::change::{
    AllowEnrolment, ChangeUser, CreateUser, DeleteUser, DisableUser, EnableUser, LiftRestrictions,
    RequirePasswordChange, SetEndDate, SetLocal, SetPassword, UnlockUser,
};
use quorate_core::{Actor, Change, Local, Revision, Sealed, State, TokenId, User, UserId, UserName};
use quorate_credentials::{broken_rules, fold_name, in_normal_form};
use quorate_message::msg;
use quorate_queue::Lane;
use quorate_seal::Field;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Users;
use super::invitation_address;
use super::local_attributes::{LocalAttributes, check_own_groups, check_scope};
use crate::administer::AdminError;
use crate::administer::{AccessChange, Enrolment, TokenSpec};
use crate::clients::fields::FieldErrors;
use crate::limits;
use crate::ports::Contact;
use crate::ports::nt_hash_to_keep;
use crate::users::names::{user_by_own_name, user_named};
use crate::users::passwords::{History, add_broken};

/// A new user, optionally with a first token, created as one atomic change.
#[derive(Default)]
pub struct NewUser {
    /// As typed: `name`, `DOMAIN\name` or `name@domain`.
    pub name: String,
    pub display_name: String,
    /// Without a password, no local password is accepted.
    pub password: Option<Zeroizing<String>>,
    /// Where invitations are sent. It becomes an unverified email token.
    pub email: Option<String>,
    /// Whether the user chooses the password at an emailed invitation.
    pub chooses_password: bool,
    /// Whether the password has to be changed at the first login.
    pub must_change_password: bool,
    /// The names of local groups.
    pub groups: Vec<String>,
    pub token: Option<TokenSpec>,
    /// The end date, in ms since 1970.
    pub ends_ms: Option<u64>,
    /// The role, and exceptions from the policy for it.
    pub access: AccessChange,
}

impl NewUser {
    /// The token for the email address, if there is one.
    fn mailbox(&self, errors: &mut FieldErrors) -> Option<TokenSpec> {
        if self.chooses_password && self.password.is_some() {
            errors.add("password", msg::is_chosen_by_user(), msg::omit_field());
        }
        if self.email.is_none() && !self.chooses_password {
            return None;
        }
        invitation_address::token(errors, "email", self.email.as_deref().unwrap_or_default())
    }
}

/// Changes to a user; `None` leaves a setting unchanged.
#[derive(Debug, Clone, Default)]
pub struct UserChange {
    /// As typed.
    pub name: Option<String>,
    pub display_name: Option<String>,
    /// Whether the local password has to be changed at the next login.
    pub must_change_password: Option<bool>,
    /// All groups that are set here, as opposed to those from a directory.
    pub groups: Option<Vec<String>>,
    /// Until when the user may log in without a token, in ms since 1970; `Some(None)` for as long as the application
    /// allows.
    pub enrol_by_ms: Option<Option<u64>>,
    /// The language for messages, if no directory sets one; empty for none.
    pub language: Option<String>,
    /// The ID or name of the user's manager, in place of the directory's; empty for none.
    pub manager: Option<String>,
    /// Replaces the local attributes with these names. An empty list removes one.
    pub attributes: std::collections::BTreeMap<String, Vec<String>>,
    /// The end date, in ms since 1970; `Some(None)` removes it.
    pub ends_ms: Option<Option<u64>>,
    /// Contact details to write to the user's directory.
    pub contact: Contact,
}

impl Users {
    /// Creates a user. The second value is the enrolment data of the token, if there is one; it is shown only this
    /// once.
    ///
    /// # Errors
    /// [`AdminError`]; a name that is taken is [`AdminError::NameTaken`].
    pub async fn create_user(
        &self,
        actor: Actor,
        mut new: NewUser,
    ) -> Result<(Arc<User>, Option<Enrolment>), AdminError> {
        let mut errors = FieldErrors::default();
        let name = self.check_user_name(&mut errors, "name", &new.name);
        errors.check_end_date(new.ends_ms, self.submitter.clock.now_ms());
        errors.check_label("display_name", &new.display_name, true);
        match &new.password {
            // If the name is invalid, the password is checked without a name.
            Some(password) => {
                let nobody = UserName::new("", "");
                self.check_password(&mut errors, "password", name.as_ref().unwrap_or(&nobody), password);
            }
            None => {
                let (problem, hint) = (msg::requires_password(), msg::set_password_or_omit());
                errors.require(!new.must_change_password, "must_change_password", problem, hint);
            }
        }
        let mailbox = new.mailbox(&mut errors);
        if let Some(token) = &mut new.token {
            self.tokens.complete_token(None, token);
            let mut of_token = FieldErrors::default();
            token.check(&mut of_token);
            errors.extend_under("token.", of_token.finish().err().unwrap_or_default());
        }
        let state = self.submitter.state();
        let groups = check_own_groups(&state, &mut errors, &new.groups);
        if let Some(name) = &name {
            check_scope(&state, &mut errors, name, &groups);
        }
        new.access
            .check(&self.submitter.state(), quorate_core::Role::User, &mut errors);
        let name = errors.finish_with(name)?;

        let id = UserId(self.submitter.random_id());
        let password = self.seal_password(id, new.password.as_ref()).await?;
        let token = new.token.map(|spec| self.tokens.draft_token(id, Some(&name), spec));
        let mut changes = vec![Change::CreateUser(CreateUser {
            id,
            name,
            display_name: new.display_name.into(),
            password,
            must_change_password: new.must_change_password,
            foreign_password: false,
            chooses_password: new.chooses_password.then_some(true),
        })];
        if !groups.is_empty() {
            changes.push(Change::SetLocal(SetLocal {
                user: id,
                expected: None,
                local: Local {
                    groups,
                    ..Local::default()
                },
            }));
        }
        if new.ends_ms.is_some() {
            changes.push(Change::SetEndDate(SetEndDate {
                user: id,
                expected: None,
                ends_ms: new.ends_ms,
            }));
        }
        if new.access != AccessChange::default() {
            // Otherwise the default of the role `user`, with which every user is created, could remain.
            let default_mfa = new.access.role.map(|role| state.policy().default_mfa(role));
            new.access.mfa = new.access.mfa.or(default_mfa);
            changes.push(new.access.of(id, None));
        }
        changes.extend(mailbox.map(|spec| Change::CreateToken(self.tokens.draft_token(id, None, spec).0)));
        let enrolment = token.map(|(create, enrolment)| {
            changes.push(Change::CreateToken(create));
            enrolment
        });
        self.submitter.administer(actor, changes).await?;
        Ok((self.submitter.read_user(id)?, enrolment))
    }

    /// Changes a user's name, display name, local groups, enrolment deadline, language, required password change or
    /// contact details.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn change_user(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        mut change: UserChange,
    ) -> Result<Arc<User>, AdminError> {
        let former = self.submitter.read_user(user)?;
        let mut errors = FieldErrors::default();
        let mut of_address = Vec::new();
        if former.origin.is_none()
            && let Some(typed) = change.contact.mail.take()
        {
            let new = match typed.is_empty() {
                true => None,
                false => invitation_address::token(&mut errors, "mail", &typed),
            };
            of_address = invitation_address::replace(&self.submitter.state(), &self.tokens, user, new);
        }
        let name = match &change.name {
            Some(typed) => self.check_user_name(&mut errors, "name", typed),
            None => Some(former.name.clone()),
        };
        let display_name = change
            .display_name
            .map_or_else(|| former.display_name.clone(), Into::into);
        errors.check_label("display_name", &display_name, true);
        if change.must_change_password == Some(true) && former.password.is_none() {
            let hint = msg::set_local_password_first();
            errors.add("must_change_password", msg::requires_local_password(), hint);
        }
        errors.check_end_date(change.ends_ms.flatten(), self.submitter.clock.now_ms());
        let is_renamed = change.name.is_some() || *display_name != *former.display_name;
        let manager = change.manager.map(|typed| {
            let found = self.find_user(&typed).ok().map(|manager| manager.id);
            let found = found.filter(|id| *id != user);
            if found.is_none() && !typed.is_empty() {
                errors.add("manager", msg::is_not_another_user(), msg::enter_manager());
            }
            found
        });
        let local = LocalAttributes {
            groups: change.groups,
            enrol_by_ms: change.enrol_by_ms,
            manager,
            attributes: change.attributes,
            language: change.language,
        };
        let local = local.of(&self.submitter.state(), &mut errors, &former);
        let contact =
            (change.contact != Contact::default()).then(|| self.tokens.repair_contact(&former, change.contact));
        check_contact(&self.submitter.state(), &mut errors, &former, contact.as_ref());
        let name = errors.finish_with(name)?;
        // Unchanged values were read here, so without a revision from the caller, the one read here is expected. Only
        // the first change expects it: the changes after it in the same command see the new revision.
        let mut expected = expected.or(Some(former.revision));
        let mut changes = Vec::new();
        if let Some(required) = change.must_change_password {
            changes.push(Change::RequirePasswordChange(RequirePasswordChange {
                user,
                expected: expected.take(),
                required,
            }));
        }
        if let Some(ends_ms) = change.ends_ms {
            let expected = expected.take();
            changes.push(Change::SetEndDate(SetEndDate {
                user,
                expected,
                ends_ms,
            }));
        }
        if is_renamed || (local.is_none() && changes.is_empty() && contact.is_none()) {
            changes.push(Change::ChangeUser(ChangeUser {
                user,
                expected: expected.take(),
                name,
                display_name,
            }));
        }
        if let Some(local) = local {
            let expected = expected.take();
            changes.push(Change::SetLocal(SetLocal { user, expected, local }));
        }
        changes.extend(of_address);
        if !changes.is_empty() {
            self.submitter.administer(actor, changes).await?;
        }
        if let Some(contact) = contact {
            self.write_contact(actor, &former, expected, contact).await?;
        }
        self.submitter.read_user(user)
    }

    /// Sets a user's password, or removes it with `None`. With `must_change`, it has to be changed at the next login.
    /// Challenges that began with the old password become invalid.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_password(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        password: Option<Zeroizing<String>>,
        must_change: bool,
    ) -> Result<Arc<User>, AdminError> {
        let former = self.submitter.read_user(user)?;
        if former.origin.is_some() {
            return self
                .reset_in_directory(actor, &former, expected, password, must_change)
                .await;
        }
        if let Some(password) = &password {
            let lane = Lane::ADMINISTRATION;
            self.check_new_password("password", &former, password, lane).await?;
        }
        let judged_by = password.is_some().then_some(former.revision);
        let password = self.seal_password(user, password.as_ref()).await?;
        let change = Change::SetPassword(SetPassword {
            user,
            // The new password was compared with earlier ones, so without a revision from the caller, the one read here
            // is expected.
            expected: expected.or(judged_by),
            password,
            must_change_password: must_change,
        });
        self.change_one_user(actor, user, change).await
    }

    /// Disables a user. Once this returns, every node rejects the user's logins.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn disable_user(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<Arc<User>, AdminError> {
        let change = Change::DisableUser(DisableUser { user, expected });
        self.change_one_user(actor, user, change).await
    }

    /// Enables a disabled user.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn enable_user(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<Arc<User>, AdminError> {
        let mut errors = FieldErrors::default();
        errors.check_end_date(self.submitter.read_user(user)?.ends_ms, self.submitter.clock.now_ms());
        errors.finish()?;
        let change = Change::EnableUser(EnableUser { user, expected });
        self.change_one_user(actor, user, change).await
    }

    /// Ends the lockout of a user's codes and the delays after wrong passwords.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn unlock_user(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<Arc<User>, AdminError> {
        let change = Change::UnlockUser(UnlockUser { user, expected });
        self.change_one_user(actor, user, change).await
    }

    /// Lets a user enrol as a newcomer again after a directory has removed the user's factor.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn allow_enrolment(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<Arc<User>, AdminError> {
        let change = Change::AllowEnrolment(AllowEnrolment { user, expected });
        self.change_one_user(actor, user, change).await
    }

    /// Deletes a user and the user's tokens.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn delete_user(&self, actor: Actor, user: UserId, expected: Option<Revision>) -> Result<(), AdminError> {
        self.submitter.read_user(user)?;
        let change = Change::DeleteUser(DeleteUser { user, expected });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Lifts the restrictions that are kept of the deleted user who had this ID.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn lift_restrictions(&self, actor: Actor, user: UserId) -> Result<(), AdminError> {
        let state = self.submitter.state();
        state
            .kept_restrictions(user)
            .ok_or(AdminError::NotFound { what: "user" })?;
        let change = Change::LiftRestrictions(LiftRestrictions { user });
        self.submitter.administer(actor, vec![change]).await
    }

    /// As [`Self::find_user`], but also by a user principal name or email address. For reading only.
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find_user_by_any_name(&self, text: &str) -> Result<Arc<User>, AdminError> {
        self.find_user(text)
            .or_else(|error| user_named(&self.submitter.state(), text).cloned().ok_or(error))
    }

    /// Finds a user by ID (`u-…`) or by name as typed.
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find_user(&self, text: &str) -> Result<Arc<User>, AdminError> {
        let state = self.submitter.state();
        let by_id = text.parse().ok().and_then(|id| state.user(id));
        by_id
            .or_else(|| user_by_own_name(&state, text))
            .cloned()
            .ok_or(AdminError::NotFound { what: "user" })
    }

    pub(super) async fn change_one_user(
        &self,
        actor: Actor,
        user: UserId,
        change: Change,
    ) -> Result<Arc<User>, AdminError> {
        self.submitter.read_user(user)?;
        self.submitter.administer(actor, vec![change]).await?;
        self.submitter.read_user(user)
    }

    pub(crate) fn check_user_name(&self, errors: &mut FieldErrors, field: &str, typed: &str) -> Option<UserName> {
        match fold_name(typed) {
            // A name that normalises to the spelling of an ID could not be told from that ID.
            Ok(name) if name.to_string().parse::<UserId>().is_ok() || name.to_string().parse::<TokenId>().is_ok() => {
                errors.add(field, msg::looks_like_id(), msg::choose_name_unlike_id());
                None
            }
            Ok(name) => Some(self.submitter.state().in_own_domain(&name)),
            Err(problem) => {
                errors.add(field, problem.message(), msg::use_user_name());
                None
            }
        }
    }

    async fn seal_password(
        &self,
        user: UserId,
        password: Option<&Zeroizing<String>>,
    ) -> Result<Option<Sealed>, AdminError> {
        let Some(password) = password else { return Ok(None) };
        let verifier = self.hash_password(password.as_bytes()).await?;
        Ok(Some(self.submitter.seal(Field::UserPassword, user.0, &verifier)))
    }

    /// Adds the password rules that are broken for a user with this name, except for reused passwords.
    pub(crate) fn check_password(&self, errors: &mut FieldErrors, field: &str, name: &UserName, password: &str) {
        let rules = self.submitter.state().policy().passwords;
        add_broken(errors, field, &broken_rules(&rules, name, password));
    }

    /// Checks a new password of a user against all rules, including reused passwords.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] with every broken rule.
    pub(super) async fn check_new_password(
        &self,
        field: &str,
        user: &User,
        password: &str,
        lane: Lane,
    ) -> Result<(), AdminError> {
        if user.origin.is_some() {
            return Err(AdminError::OfDirectory);
        }
        let rules = self.submitter.state().policy().passwords;
        let mut broken = broken_rules(&rules, &user.name, password);
        // If another rule is broken already, skip the Argon2id computation for each earlier password.
        if broken.is_empty() {
            let history = History::open(&self.submitter.keys, &rules, user)?;
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            let typed = in_normal_form(password.as_bytes());
            let used = history.check(&self.hashes, lane, &typed, deadline);
            broken.extend(used.await?);
        }
        let mut errors = FieldErrors::default();
        add_broken(&mut errors, field, &broken);
        Ok(errors.finish()?)
    }

    /// The encoded verifier of a new password, ready to be sealed.
    pub(super) async fn hash_password(&self, password: &[u8]) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        let nt_hash = nt_hash_to_keep(&self.submitter.state(), password);
        let password = in_normal_form(password);
        let (lane, salt) = (Lane::ADMINISTRATION, self.submitter.random());
        let verifier = self.hashes.compute(lane, password, salt, deadline).await?;
        Ok(verifier.with_nt_hash(nt_hash).encode())
    }
}

/// Contact details can only be set for directory users; for local users they are part of their tokens.
fn check_contact(state: &State, errors: &mut FieldErrors, user: &User, contact: Option<&Contact>) {
    let Some(Contact { mobile, mail }) = contact else {
        return;
    };
    if let Some((filter, mail)) = state.filter().zip(mail.as_deref())
        && user.origin.as_ref().is_some_and(|origin| *origin.mail != *mail)
        && !filter.may_write_address(state, mail)
    {
        errors.add("mail", msg::is_outside_your_scopes(), msg::scope_excludes_address());
    }
    for (field, text) in [("mobile", mobile), ("mail", mail)] {
        let Some(text) = text else { continue };
        errors.check_label(field, text, true);
        let hint = msg::add_token_with_address();
        errors.require(user.origin.is_some(), field, msg::is_only_for_directory_users(), hint);
    }
}
