//! Checks whether a row can be imported: its fields, existing objects, and the rows before it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_core::change::{CreateUser, DisableToken, DisableUser, SetEndDate, SetLocal, SetPassword, SetUserAccess};
use quorate_core::{
    Actor, Change, Channel, LevelRule, Local, Mfa, Permission, Refusal, ScopeLimit, State, Strength, Token, TokenKind,
    User, UserId, UserName, limits as core_limits,
};
use quorate_credentials::in_normal_form;
use quorate_message::msg;
use quorate_queue::Lane;
use quorate_seal::Field;
use tokio::time::Instant;

use super::{
    ImportRow, ImportedPassword, ImportedToken, ImportedUser, Imports, Planned, PlannedObject, RowVerdict, differences,
};
use crate::administer::AdminError;
use crate::administer::users::local_attributes::{check_own_groups, check_own_language, check_scope};
use crate::administer::{Material, TokenSpec};
use crate::clients::fields::FieldErrors;
use crate::ports::nt_hash_to_keep;
use crate::users::address;

/// What the rows so far will create.
#[derive(Default)]
pub(super) struct CheckedRows {
    users: BTreeMap<UserName, UserId>,
    /// Tokens by owner, for every owner with a gathered token; 0 stands for unassigned tokens.
    tokens: BTreeMap<UserId, OwnedTokens>,
}

/// The tokens that an owner will have.
#[derive(Default)]
struct OwnedTokens {
    count: usize,
    /// The tokens with each name that existed before the import, and how many rows were matched with them. Names are
    /// not unique: if an import has two tokens called "phone", one of them may exist already.
    there: BTreeMap<Box<str>, (Vec<Arc<Token>>, usize)>,
    /// Whether an earlier row has given the owner a password.
    has_new_password: bool,
}

impl OwnedTokens {
    fn of<'a>(tokens: impl Iterator<Item = &'a Arc<Token>>) -> Self {
        let mut held = OwnedTokens::default();
        for token in tokens {
            held.count += 1;
            held.there.entry(token.name.clone()).or_default().0.push(token.clone());
        }
        held
    }
}

impl CheckedRows {
    fn held(&mut self, state: &State, owner: UserId) -> &mut OwnedTokens {
        self.tokens.entry(owner).or_insert_with(|| match owner {
            UserId(0) => OwnedTokens::of(state.stock_after(None)),
            owner => OwnedTokens::of(state.tokens_of(owner)),
        })
    }
}

impl Imports {
    /// Gives the phone numbers of a row their country code.
    pub(super) fn complete_row(&self, row: &mut ImportRow) {
        match row {
            ImportRow::User(user) => {
                for (channel, typed) in &mut user.addresses {
                    self.tokens.complete_address(None, *channel, typed);
                }
            }
            ImportRow::Token(token) if token.spec.kind.channel().is_some() => {
                let owner = token.owner.as_ref().and_then(|name| self.users.find_user(name).ok());
                self.tokens.complete_token(owner.as_deref(), &mut token.spec);
            }
            ImportRow::Token(_) => {}
        }
    }

    /// Checks a row. If it will be created, later rows are checked as if it existed. Removes a PIN that cannot
    /// become a password.
    pub(super) fn judge_row(
        &self,
        actor: Actor,
        state: &State,
        judged: &mut CheckedRows,
        row: &mut ImportRow,
    ) -> RowVerdict {
        match row {
            ImportRow::User(user) => self.judge_user(actor, state, judged, user),
            ImportRow::Token(token) => self.judge_token(actor, state, judged, token),
        }
    }

    fn judge_user(&self, actor: Actor, state: &State, judged: &mut CheckedRows, user: &ImportedUser) -> RowVerdict {
        let mut errors = FieldErrors::default();
        let name = self.users.check_user_name(&mut errors, "name", &user.name);
        if let Some(existing) = name.as_ref().and_then(|name| state.user_by_name(name)) {
            return differences::of_user(existing, user, self.submitter.clock.now_ms());
        }
        errors.check_label("display_name", &user.display_name, true);
        let groups = check_own_groups(state, &mut errors, &user.groups);
        check_own_language(&mut errors, &user.language);
        if let Some(name) = &name {
            check_scope(state, &mut errors, name, &groups);
        }
        if let (Some(name), Some(ImportedPassword::Clear(password))) = (&name, &user.password) {
            self.users.check_password(&mut errors, "password", name, password);
        }
        if user.ends_ms.is_some() && !state.level().has(LevelRule::AccountEnds) {
            errors.add("ends_ms", msg::is_not_supported(), msg::level_too_low());
        }
        if user.mfa_required && actor.permit(state, Permission::AssignRoles).is_err() {
            errors.add("mfa_required", msg::needs_admin_without_scopes(), None);
        }
        if user.mail_self_enrolled && user.invitation_email.is_some() && !state.level().has(LevelRule::StepUpOnRequest)
        {
            errors.add("invitation_email", msg::is_not_supported(), msg::level_too_low());
        }
        let mut self_enrolled = user
            .addresses
            .iter()
            .filter(|(channel, _)| user.is_self_enrolled(*channel));
        if !state.level().has(LevelRule::StepUpOnRequest)
            && let Some((channel, _)) = self_enrolled.next()
        {
            errors.add(channel.into_str(), msg::is_not_supported(), msg::level_too_low());
        }
        let mut channels = BTreeSet::new();
        let invited_at = user.invitation_email.iter().map(|typed| (&Channel::Email, typed));
        for (channel, typed) in user
            .addresses
            .iter()
            .map(|(channel, typed)| (channel, typed))
            .chain(invited_at)
        {
            let form = address::form(*channel);
            let right = address::normal(*channel, typed, "").is_some();
            errors.require(right, channel.into_str(), msg::has_invalid_format(), form);
            if !channels.insert(*channel) {
                errors.add(channel.into_str(), msg::is_given_twice(), msg::specify_once());
            }
        }
        if name.as_ref().is_some_and(|name| judged.users.contains_key(name)) {
            errors.add("name", msg::duplicates_earlier_row(), msg::remove_one_row());
        }
        match errors.finish_with(name) {
            Ok(name) => {
                let id = UserId(self.submitter.random_id());
                judged.users.insert(name, id);
                let held = OwnedTokens {
                    count: channels.len(),
                    ..OwnedTokens::default()
                };
                judged.tokens.insert(id, held);
                RowVerdict::New
            }
            Err(errors) => RowVerdict::Wrong(errors),
        }
    }

    fn judge_token(
        &self,
        actor: Actor,
        state: &State,
        judged: &mut CheckedRows,
        token: &mut ImportedToken,
    ) -> RowVerdict {
        let mut errors = FieldErrors::default();
        token.spec.check(&mut errors);
        let now_ms = self.submitter.clock.now_ms();
        let past = token.spec.expires_ms.is_some_and(|end_ms| end_ms <= now_ms);
        errors.require(!past, "expires_ms", msg::is_in_the_past(), msg::omit_token());
        if token.self_enrolled && !state.level().has(LevelRule::StepUpOnRequest) {
            errors.add("self_enrolled", msg::is_not_supported(), msg::level_too_low());
        }
        let owner = match &token.owner {
            None => Some(UserId(0)),
            Some(typed) => self.owner(actor, state, judged, typed, &mut errors),
        };
        let owner = match errors.finish_with(owner) {
            Ok(owner) => owner,
            Err(errors) => return RowVerdict::Wrong(errors),
        };
        let mut errors = FieldErrors::default();
        let held = judged.held(state, owner);
        if let Some((namesakes, matched)) = held.there.get_mut(&*token.spec.name)
            && *matched < namesakes.len()
        {
            *matched += 1;
            return match (differences::of_token(namesakes, token), &token.owner_password) {
                (RowVerdict::There, Some(_)) if state.user(owner).is_some_and(|it| takes_password(it)) => {
                    RowVerdict::ThereBut(vec![msg::pin_not_imported()])
                }
                (verdict, _) => verdict,
            };
        }
        let room = match owner {
            UserId(0) => core_limits::STOCK,
            _ => core_limits::TOKENS_PER_USER,
        };
        if held.count >= room {
            errors.add("owner", msg::has_reached_token_limit(), msg::omit_some_tokens());
        }
        if owner == UserId(0) && state.filter().is_some() {
            errors.add("owner", msg::is_missing(), None);
        } else if owner == UserId(0) && !token.spec.kind.is_device() {
            errors.add("owner", msg::is_missing(), msg::only_devices_can_be_unassigned());
        }
        if let Err(errors) = errors.finish() {
            return RowVerdict::Wrong(errors);
        }
        held.count += 1;
        if token.owner_password.is_none() {
            return RowVerdict::New;
        }
        if held.has_new_password || !state.user(owner).is_some_and(|it| takes_password(it)) {
            token.owner_password = None;
            return RowVerdict::NewBut(msg::pin_not_used_as_password());
        }
        held.has_new_password = true;
        RowVerdict::New
    }

    fn owner(
        &self,
        actor: Actor,
        state: &State,
        judged: &CheckedRows,
        typed: &str,
        errors: &mut FieldErrors,
    ) -> Option<UserId> {
        let name = self.users.check_user_name(errors, "owner", typed)?;
        let found = owner_of(state, judged, &name);
        let hint = msg::create_owner_first();
        errors.require(found.is_some(), "owner", msg::does_not_exist(), hint);
        let (id, _) = found?;
        match actor.may_help(state, Permission::ManageTokens, id) {
            Err(Refusal::BeyondScope(ScopeLimit::OwnApprover)) => errors.add("owner", msg::is_own_approver(), None),
            Err(Refusal::AboveRole | Refusal::BeyondScope(_)) => errors.add("owner", msg::has_higher_role(), None),
            Err(Refusal::ProtectedAdmin) => errors.add("owner", msg::is_protected_admin(), None),
            // An owner from an earlier row is not found yet.
            _ => {}
        }
        Some(id)
    }

    /// Seals a row that was found valid and prepares its changes.
    pub(super) async fn plan_row(
        &self,
        judged: &CheckedRows,
        row: ImportRow,
        deadline: Instant,
    ) -> Result<Planned, AdminError> {
        match row {
            ImportRow::User(user) => self.plan_imported_user(judged, user, deadline).await,
            ImportRow::Token(token) => self.plan_imported_token(judged, token),
        }
    }

    async fn plan_imported_user(
        &self,
        judged: &CheckedRows,
        mut user: ImportedUser,
        deadline: Instant,
    ) -> Result<Planned, AdminError> {
        let mut errors = FieldErrors::default();
        let name = self.users.check_user_name(&mut errors, "name", &user.name);
        let local = Local {
            attributes: None,
            groups: check_own_groups(&self.submitter.state(), &mut errors, &user.groups),
            enrol_by_ms: None,
            enrol_by_extends: false,
            manager: None,
            language: check_own_language(&mut errors, &user.language),
        };
        let name = errors.finish_with(name)?;
        let id = *judged.users.get(&name).ok_or(AdminError::Conflict)?;
        let mut addresses = Vec::from_iter(user.addresses.drain(..).map(|(channel, typed)| (channel, typed, true)));
        addresses.extend(user.invitation_email.take().map(|typed| (Channel::Email, typed, false)));
        let is_self_enrolled = Vec::from_iter(addresses.iter().map(|it| user.is_self_enrolled(it.0)));
        let foreign_password = matches!(user.password, Some(ImportedPassword::Foreign(_)));
        let lane = Lane::ADMINISTRATION;
        let verifier = match user.password {
            None => None,
            Some(ImportedPassword::Verifier(verifier)) => Some(verifier),
            Some(ImportedPassword::Clear(password)) => {
                let nt_hash = nt_hash_to_keep(&self.submitter.state(), password.as_bytes());
                let (password, salt) = (in_normal_form(password.as_bytes()), self.submitter.random());
                let verifier = self.hashes.compute(lane, password, salt, deadline).await?;
                Some(verifier.with_nt_hash(nt_hash))
            }
            Some(ImportedPassword::Foreign(hash)) => {
                Some(self.hashes.wrap(lane, hash, self.submitter.random(), deadline).await?)
            }
        };
        let mut changes = vec![Change::CreateUser(CreateUser {
            id,
            name: name.clone(),
            display_name: user.display_name.into(),
            password: verifier.map(|verifier| self.submitter.seal(Field::UserPassword, id.0, &verifier.encode())),
            must_change_password: false,
            foreign_password,
            chooses_password: None,
        })];
        if local != Local::default() {
            changes.push(Change::SetLocal(SetLocal {
                user: id,
                expected: None,
                local,
            }));
        }
        for ((channel, typed, is_factor), is_self_enrolled) in addresses.into_iter().zip(is_self_enrolled) {
            let spec = TokenSpec {
                name: channel.into_str().to_owned(),
                kind: TokenKind::Sent { channel },
                material: Material::Address(typed),
                verified: Some(is_factor),
                ..TokenSpec::default()
            };
            let (mut create, _) = self.tokens.draft_token(id, Some(&name), spec);
            create.ceiling = is_self_enrolled.then_some(Strength::SingleFactor);
            changes.push(Change::CreateToken(create));
        }
        if user.mfa_required {
            changes.push(Change::SetUserAccess(SetUserAccess {
                user: id,
                expected: None,
                role: None,
                mfa: Some(Mfa::Required),
                trust: None,
                scopes: None,
            }));
        }
        let has_ended = user
            .ends_ms
            .is_some_and(|ends_ms| ends_ms <= self.submitter.clock.now_ms());
        if user.ends_ms.is_some() && !has_ended {
            changes.push(Change::SetEndDate(SetEndDate {
                user: id,
                expected: None,
                ends_ms: user.ends_ms,
            }));
        }
        if user.disabled || has_ended {
            changes.push(Change::DisableUser(DisableUser {
                user: id,
                expected: None,
            }));
        }
        Ok(Planned {
            subject: name.to_string(),
            what: PlannedObject::User { id, name },
            changes,
        })
    }

    fn plan_imported_token(&self, judged: &CheckedRows, token: ImportedToken) -> Result<Planned, AdminError> {
        let (owner, name) = match &token.owner {
            None => (UserId(0), None),
            Some(typed) => {
                let mut errors = FieldErrors::default();
                let name = self.users.check_user_name(&mut errors, "owner", typed);
                let name = errors.finish_with(name)?;
                let (owner, name) = owner_of(&self.submitter.state(), judged, &name).ok_or(AdminError::Conflict)?;
                (owner, Some(name))
            }
        };
        let expires_ms = token.spec.expires_ms;
        let subject = match &name {
            Some(name) => format!("{} of {name}", token.spec.name),
            None => token.spec.name.clone(),
        };
        let (mut create, _) = self.tokens.draft_token(owner, name.as_ref(), token.spec);
        create.ceiling = token.self_enrolled.then_some(Strength::SingleFactor);
        let (id, expected) = (create.id, None);
        let mut changes = vec![Change::CreateToken(create)];
        if token.disabled {
            changes.push(Change::DisableToken(DisableToken { token: id, expected }));
        }
        if let Some(verifier) = &token.owner_password {
            changes.push(Change::SetPassword(SetPassword {
                user: owner,
                expected,
                password: Some(self.submitter.seal(Field::UserPassword, owner.0, &verifier.encode())),
                must_change_password: false,
            }));
        }
        let sets_password = token.owner_password.is_some();
        Ok(Planned {
            subject,
            what: PlannedObject::Token {
                id,
                owner,
                expires_ms,
                sets_password,
            },
            changes,
        })
    }
}

/// A PIN never replaces a password, here or in a directory. Staff and invited users may lack one on purpose.
pub(super) fn takes_password(user: &User) -> bool {
    user.password.is_none() && user.origin.is_none() && user.role == quorate_core::Role::User && !user.awaits_password()
}

/// The user that a name refers to: first an existing user or one from this import with exactly this name, then a user
/// of the default directory.
fn owner_of(state: &State, judged: &CheckedRows, name: &UserName) -> Option<(UserId, UserName)> {
    let there = |name: &UserName| state.user_by_name(name).map(|user| (user.id, user.name.clone()));
    let coming = || judged.users.get(name).map(|id| (*id, name.clone()));
    there(name).or_else(coming).or_else(|| there(&state.meant(name)))
}
