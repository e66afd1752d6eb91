//! What a directory says about its users. Issued by a node that asked the directory, on behalf of
//! [`crate::Actor::Directory`].

use std::sync::Arc;

use minicbor::{Decode, Encode};
use strum::IntoEnumIterator;

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        user::{revised_user, saved},
    },
    limits, names,
    plan::is_newcomer,
    rules::renamed_users::{may_rename, may_return},
    stored::{
        configured::{Origin, PasswordStamp},
        event::{Event, UserEvent},
        permissions::Permission,
        records::{Channel, Role, Standing, Token, TokenKind, Used, User, UserName},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, TokenId, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require, require_free},
    },
};

/// Creates a user from a directory entry, or updates the user.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SyncPerson {
    /// Random: the user's ID, if the user does not exist yet.
    #[n(0)]
    pub id: UserId,
    /// The user name; canonical, and in the directory's domain unless the login name has a domain of its own.
    #[n(1)]
    pub name: UserName,
    /// The display name; may be empty.
    #[n(2)]
    pub display_name: Box<str>,
    /// Everything else that the directory says about the user.
    #[n(3)]
    pub origin: Origin,
    /// The addresses that codes are sent to, according to the directory; at most one per channel.
    #[n(4)]
    pub addresses: Box<[SyncedAddress]>,
}

/// An address from a directory that codes are sent to. It becomes a token whose address belongs to the directory.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SyncedAddress {
    #[n(0)]
    pub channel: Channel,
    /// Random: the token's ID, if the token does not exist yet.
    #[n(1)]
    pub id: TokenId,
    /// The address, sealed for this ID.
    #[n(2)]
    pub address: Sealed,
    /// The address, mostly masked.
    #[n(3)]
    pub hint: Box<str>,
}

/// Marks a user whom the directory no longer has, or no longer lists as a member.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LeaveDirectory {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl Decide for SyncPerson {
    fn required_level(&self) -> Level {
        self.origin.required_level()
    }

    fn terms(&self, state: &State) -> Terms {
        let kind = match self.changes_address(state) {
            true => ChangeKind::AddressChanged,
            false => ChangeKind::SyncPerson,
        };
        Terms::new(kind, Permission::ManageDirectories)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        self.check(state)?;
        match self.user(state) {
            None => self.create(state, revision),
            Some(user) => self.update(state, user, revision),
        }
    }
}

impl SyncPerson {
    /// The user whom it updates, if there is one.
    pub fn user<'a>(&self, state: &'a State) -> Option<&'a Arc<User>> {
        let known = state.person(self.origin.directory, &self.origin.unique_id);
        known.or_else(|| state.user_by_name(&self.name))
    }

    /// Whether it changes or removes an address, or adds one for a user who has a factor or awaits an invitation. Codes
    /// then reach someone new, so the audit has a kind of its own for it, and the policy can make the address wait.
    pub fn changes_address(&self, state: &State) -> bool {
        let Some((user, former)) = self.user(state).and_then(|user| Some((user, user.origin.as_ref()?))) else {
            return false;
        };
        let differs = |channel| {
            let was = former.address(channel);
            let is_harmless = || was.is_empty() && is_newcomer(state, user) && user.uninvited_since_ms.is_none();
            was != self.origin.address(channel) && !is_harmless()
        };
        state.level() >= Level::THIRD && Channel::iter().any(differs)
    }

    /// Whether the user already is as the directory says.
    pub fn changes_nothing(&self, state: &State, user: &User) -> bool {
        user.name == self.name
            && user.display_name == self.display_name
            && user.origin.as_deref() == Some(&self.origin)
            && Channel::iter().all(|channel| {
                let held = directory_token(state, user, channel).is_some();
                let said = self.address_on(channel).is_some();
                held == said || (said && user.tokens.len() >= limits::TOKENS_PER_USER)
            })
    }

    fn address_on(&self, channel: Channel) -> Option<&SyncedAddress> {
        self.addresses.iter().find(|address| address.channel == channel)
    }

    fn check(&self, state: &State) -> Result<(), Refusal> {
        let directory = state.directory(self.origin.directory).ok_or(Refusal::NotFound)?;
        let login_name = self.origin.login_name.as_deref();
        let has_own_domain = login_name.is_some()
            && !directory.is_called(&self.name.domain)
            && state.may_name(directory.id, &self.name.domain);
        let other_names = self.origin.other_names.as_deref().unwrap_or_default();
        require(
            names::is_canonical(&self.name)
                && (self.name.domain == directory.domain || has_own_domain)
                && login_name.is_none_or(names::is_name)
                && other_names.len() <= limits::OTHER_NAMES
                && other_names.iter().all(names::is_canonical),
            Field::Name,
        )?;
        require(names::is_label(&self.display_name), Field::DisplayName)?;
        let (origin, groups) = (&self.origin, &self.origin.groups);
        let texts = [&origin.unique_id, &origin.mail, &origin.mobile, &origin.language];
        let are_labels = texts.iter().all(|text| names::is_label(text)) && groups.iter().all(|it| names::is_label(it));
        let is_bounded = groups.len() <= limits::directory_groups(state.level());
        let is_sorted = groups.is_sorted_by(|previous, next| previous < next);
        require(are_labels && is_bounded && is_sorted, Field::Attributes)?;
        require(origin.sid.as_deref().is_none_or(names::is_label), Field::Attributes)?;
        origin.attributes.iter().try_for_each(|all| all.check().refuse())?;
        for (place, address) in self.addresses.iter().enumerate() {
            let hint = &address.hint;
            require(names::is_label(hint) && hint.len() <= limits::HINT_BYTES, Field::Hint)?;
            require(is_sealed(&address.address), Field::Seed)?;
            let once = self.addresses[..place].iter().all(|it| it.channel != address.channel);
            require(once && address.id != TokenId(0), Field::Attributes)?;
        }
        Ok(())
    }

    fn create(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        Refusal::IdTaken.unless(self.id != UserId(0) && state.user(self.id).is_none())?;
        let (name, display_name) = (self.name.clone(), self.display_name.clone());
        let mut user = User {
            origin: Some(Box::new(self.origin.clone())),
            mfa: state.policy().default_mfa(Role::User),
            ..User::new(self.id, name, display_name, revision, state.stamp().ms)
        };
        if state.invites_new_users_of(self.origin.directory) {
            user.uninvited_since_ms = Some(state.stamp().ms);
        }
        Refusal::LimitReached.unless(may_return(state, &user))?;
        let resumed = state.resume_restrictions(&mut user);
        Ok(self.with_addresses(state, user, None)?.with(resumed))
    }

    /// A local user with that name, or one of another directory, is never taken over. A user who can no longer log in
    /// loses the remembered accepts, and one with a new password loses whatever the previous one has proven. The first
    /// stamp of a password shows a change only if a remembered login is older.
    fn update(&self, state: &State, user: &User, revision: Revision) -> Result<Effect, Refusal> {
        let former = user.origin.as_ref().filter(|it| it.directory == self.origin.directory);
        let former = former.ok_or(Refusal::NameTaken)?;
        // A new user with the name of someone who left or was renamed must not get that user's tokens.
        Refusal::NameTaken.unless(former.unique_id.is_empty() || former.unique_id == self.origin.unique_id)?;
        require_free(state.user_by_name(&self.name).map(|holder| holder.id), user.id)?;
        if self.changes_nothing(state, user) {
            return Ok(Effect::of_user(user, Vec::new()));
        }
        Refusal::LimitReached.unless(may_rename(state, user, &self.name))?;
        // An expired account leaves even after a jump of the clocks. Administrators revoke access by expiring accounts,
        // and disabling an inactive one changes nothing here, so sessions that were kept could outlast a revocation.
        let leaves = former.active && !self.origin.active;
        let origin = Origin {
            password: former.password.max(self.origin.password),
            ..self.origin.clone()
        };
        let has_earlier_login = |stamp: PasswordStamp| {
            let mut begun = state
                .active_sessions(user.id, 0)
                .into_iter()
                .filter_map(|it| it.begun_ms)
                .chain(state.retained_logins_ms(user.id));
            begun.any(|begun_ms| begun_ms < stamp.set_ms)
        };
        let is_new = match former.password {
            Some(_) => origin.password != former.password,
            None => origin.password.is_some_and(has_earlier_login),
        };
        let kept = match is_new {
            true => user.without_password_proofs(revision),
            false => user.revised(revision),
        };
        let mut changed = User {
            name: self.name.clone(),
            display_name: self.display_name.clone(),
            origin: Some(Box::new(origin)),
            epoch: user.epoch.wrapping_add(u32::from(leaves)),
            ..kept
        };
        changed.remembered = changed.remembered.clone().filter(|_| !leaves);
        let wait_ms = state.policy().address_wait_ms.filter(|_| self.changes_address(state));
        let until_ms = wait_ms.map(|wait_ms| state.stamp().ms.saturating_add(wait_ms));
        changed.address_wait_until_ms = until_ms.or(user.address_wait_until_ms);
        // Someone who has only the password of a dormant account must not get its invitation by editing the address.
        let is_late = |since_ms: u64| state.stamp().ms.saturating_sub(since_ms) > limits::NEW_USER_ADDRESS_MS;
        if former.mail != self.origin.mail && user.uninvited_since_ms.is_some_and(is_late) {
            changed.uninvited_since_ms = None;
        }
        // A new name or a first unique ID can show that this is a user who was deleted.
        let resumed = state.resume_restrictions(&mut changed);
        Ok(self.with_addresses(state, changed, Some(former))?.with(resumed))
    }

    /// Saves the user and the tokens whose addresses belong to the directory: they are created, replaced or deleted. A
    /// user who already has the maximum number of tokens gets no more, but is not refused for it.
    fn with_addresses(&self, state: &State, mut user: User, former: Option<&Origin>) -> Result<Effect, Refusal> {
        let mut events = Vec::new();
        for channel in Channel::iter() {
            match (directory_token(state, &user, channel), self.address_on(channel)) {
                (None, None) => {}
                (Some(held), None) => {
                    user.had_factor |= remembers_factors(state);
                    events.push(remove_token(&mut user, held));
                }
                (Some(held), Some(said)) => {
                    if former.is_none_or(|former| former.address(channel) != self.origin.address(channel)) {
                        // The address is sealed for the ID that it came with, so this is a new token.
                        events.push(remove_token(&mut user, held));
                        events.push(said.token(state, &mut user, held.standing)?);
                        let preferred = user.preferred.filter(|id| *id != held.id);
                        user.preferred = preferred.or(user.preferred.map(|_| said.id));
                    }
                }
                (None, Some(said)) if user.tokens.len() < limits::TOKENS_PER_USER => {
                    events.push(said.token(state, &mut user, Standing::Enabled)?);
                }
                (None, Some(_)) => {}
            }
        }
        Ok(saved(user).with(events))
    }
}

impl SyncedAddress {
    fn token(&self, state: &State, user: &mut User, standing: Standing) -> Result<Event, Refusal> {
        Refusal::IdTaken.unless(state.token(self.id).is_none())?;
        user.tokens = user.tokens.iter().copied().chain([self.id]).collect();
        let kind = TokenKind::Sent { channel: self.channel };
        let mut token = Token {
            name: self.channel.into_str().into(),
            kind,
            standing,
            used: Used::nothing(kind.code_kind()),
            revision: user.revision,
            of_directory: true,
            ..Token::first(self.id, user.id, self.address.clone())
        };
        token.hint = self.hint.clone();
        token.valid_from_ms = user.address_wait_at(state.stamp().ms);
        Ok(Event::token_saved(token))
    }
}

fn remembers_factors(state: &State) -> bool {
    state.level() >= Level::THIRD
}

/// Removes a token from the user, which voids the remembered accepts.
fn remove_token(user: &mut User, token: &Token) -> Event {
    user.tokens = user.tokens.iter().copied().filter(|id| *id != token.id).collect();
    user.void_accepts();
    Event::User(UserEvent::TokenDeleted(token.id))
}

/// The user's token on a channel whose address belongs to the directory.
fn directory_token<'a>(state: &'a State, user: &User, channel: Channel) -> Option<&'a Arc<Token>> {
    let mut tokens = user.tokens.iter().filter_map(|id| state.token(*id));
    tokens.find(|token| token.of_directory && token.kind.channel() == Some(channel))
}

impl Decide for LeaveDirectory {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::LeaveDirectory, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        user.origin.as_mut().ok_or(Refusal::NotFound)?.active = false;
        user.remembered = None;
        user.void_accepts();
        Ok(saved(user))
    }
}
