//! The list of users.

use std::sync::Arc;

use quorate_core::{CodeKind, DirectoryId, Role, State, Token, TokenKind, User, UserId, method, plan};

use super::{Listed, Needle, Window};

/// Which users are listed: those for whom everything holds.
#[derive(Debug, Clone, Default)]
pub struct UserFilter {
    /// Part of the name or display name, or of the directory's email address or mobile number.
    pub text: String,
    pub state: Option<UserState>,
    /// [`FactorState::Missing`] includes those who are invited, and [`FactorState::Present`] those with only passkeys.
    pub factor: Option<FactorState>,
    /// Compares `factor` with [`FactorState::ignoring_passkeys`], as the API has done since release 0.2.
    pub ignores_passkeys: bool,
    /// They can log in with a token of this kind.
    pub kind: Option<CodeKind>,
    pub roles: Option<Roles>,
    /// `Some(None)` for local users.
    pub directory: Option<Option<DirectoryId>>,
    pub group: Option<String>,
}

/// Whether someone may log in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserState {
    Active,
    Locked,
    /// Here or in the directory.
    Disabled,
    /// Only as a filter: active or locked users whose accounts end soon.
    Ending,
}

/// Whether someone has a token to log in with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactorState {
    Missing,
    /// Only a valid registration code.
    Invited,
    /// Invited, and has not come. As a filter it includes valid invitations; otherwise only those that are over.
    Awaited,
    /// Can sign in to web pages, but has nothing that a RADIUS client can ask for.
    PasskeyOnly,
    Present,
}

/// One role, or several.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Roles {
    Only(Role),
    /// All that have any permission.
    Privileged,
}

/// What users are sorted by. The name decides among equals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum UserOrder {
    #[default]
    Name,
    State,
    Factors,
    Role,
    LastLogin,
}

impl UserFilter {
    /// Users who are locked after wrong codes.
    #[must_use]
    pub fn locked() -> Self {
        Self {
            state: Some(UserState::Locked),
            ..Self::default()
        }
    }

    /// Users who are not disabled, and have no token that they could log in with.
    #[must_use]
    pub fn without_factor() -> Self {
        Self {
            factor: Some(FactorState::Missing),
            ..Self::default()
        }
    }

    /// How many rows the list has. Looks at every user.
    #[must_use]
    pub fn count(&self, state: &State, now_ms: u64) -> usize {
        self.matches(state, now_ms).count()
    }

    /// `login_ms` is asked only for [`UserOrder::LastLogin`].
    pub(crate) fn list(
        &self,
        state: &Arc<State>,
        now_ms: u64,
        window: Window<UserOrder>,
        login_ms: impl Fn(UserId) -> u64,
    ) -> Listed<Arc<User>> {
        let key = |user: &User| match window.order {
            UserOrder::Name => 0,
            UserOrder::State => UserState::of(state, user, now_ms) as u64,
            UserOrder::Factors => {
                factors_of(state, user, now_ms).count() as u64 + u64::from(has_passkey(state, user, now_ms))
            }
            UserOrder::Role => user.role as u64,
            UserOrder::LastLogin => login_ms(user.id),
        };
        let matches = self.matches(state, now_ms);
        let rows = matches.map(|user| ((key(user), &*user.name.name, &*user.name.domain), user));
        let (total, page, rows) = window.cut(rows, |one, other| one.0.cmp(&other.0));
        let rows = rows.iter().map(|(_, user)| Arc::clone(user)).collect();
        Listed {
            rows,
            total,
            page,
            state: state.clone(),
            now_ms,
        }
    }

    /// The users, by ID.
    pub(crate) fn matches<'a>(&'a self, state: &'a State, now_ms: u64) -> impl Iterator<Item = &'a Arc<User>> {
        self.among(state.users_by_id(), state, now_ms)
    }

    /// The same, starting after `after`.
    pub fn matches_after<'a>(
        &'a self,
        state: &'a State,
        now_ms: u64,
        after: Option<UserId>,
    ) -> impl Iterator<Item = &'a Arc<User>> {
        self.among(state.users_after_id(after), state, now_ms)
    }

    fn among<'a>(
        &'a self,
        users: impl Iterator<Item = &'a Arc<User>>,
        state: &'a State,
        now_ms: u64,
    ) -> impl Iterator<Item = &'a Arc<User>> {
        let needle = Needle::new(&self.text);
        let group = self
            .group
            .as_deref()
            .map(|typed| crate::users::groups::group_with_keys(state, typed));
        users.filter(move |user| {
            self.fits_account(state, user, now_ms)
                && (group.is_none() || plan::is_in_any(user, group.as_slice()))
                && needle.is_in_user(user)
                && self.fits_tokens(state, user, now_ms)
        })
    }

    fn fits_account(&self, state: &State, user: &User, now_ms: u64) -> bool {
        let has_role = |roles| match roles {
            Roles::Only(role) => user.role == role,
            Roles::Privileged => user.role != Role::User,
        };
        let is_from = |directory| user.origin.as_ref().map(|origin| origin.directory) == directory;

        let has_state = |wanted| match wanted {
            UserState::Ending => state.upcoming_end_ms(user, now_ms).is_some(),
            _ => UserState::of(state, user, now_ms) == wanted,
        };
        // Leavers need no factor. The API has always included them.
        let hides_disabled =
            self.state.is_none() && self.factor == Some(FactorState::Missing) && !self.ignores_passkeys;
        !(hides_disabled && has_state(UserState::Disabled))
            && self.state.is_none_or(has_state)
            && self.roles.is_none_or(has_role)
            && self.directory.is_none_or(is_from)
    }

    fn fits_tokens(&self, state: &State, user: &User, now_ms: u64) -> bool {
        let stands = |wanted| {
            let found = match self.ignores_passkeys {
                true => FactorState::ignoring_passkeys(state, user, now_ms),
                false => FactorState::of(state, user, now_ms),
            };
            let has_factor = matches!(found, FactorState::Present | FactorState::PasskeyOnly);
            match wanted {
                FactorState::Missing => !has_factor,
                FactorState::Present => has_factor,
                FactorState::Awaited => matches!(found, FactorState::Invited | FactorState::Awaited),
                FactorState::Invited | FactorState::PasskeyOnly => found == wanted,
            }
        };
        let has_kind = |kind| match kind {
            CodeKind::Passkey => has_passkey(state, user, now_ms),
            _ => factors_of(state, user, now_ms).any(|token| token.kind.code_kind() == kind),
        };
        self.factor.is_none_or(stands) && self.kind.is_none_or(has_kind)
    }
}

impl UserState {
    #[must_use]
    pub fn of(state: &State, user: &User, now_ms: u64) -> Self {
        if !state.may_log_in(user, now_ms) {
            UserState::Disabled
        } else if user.locked_at(now_ms) {
            UserState::Locked
        } else {
            UserState::Active
        }
    }
}

impl FactorState {
    #[must_use]
    pub fn of(state: &State, user: &User, now_ms: u64) -> Self {
        match Self::ignoring_passkeys(state, user, now_ms) {
            found if found == FactorState::Present || !has_passkey(state, user, now_ms) => found,
            _ => FactorState::PasskeyOnly,
        }
    }

    /// The state for invitations, which can also lead a user with a passkey to a token for RADIUS.
    #[must_use]
    pub fn ignoring_passkeys(state: &State, user: &User, now_ms: u64) -> Self {
        if factors_of(state, user, now_ms).next().is_some() && open_invitation(state, user, now_ms).is_none() {
            return FactorState::Present;
        }
        let ready = method::ready(state.tokens_of(user.id), now_ms);
        match ready.iter().any(|token| token.kind == TokenKind::Registration) {
            true => FactorState::Invited,
            false if open_invitation(state, user, now_ms).is_some() => FactorState::Awaited,
            false => FactorState::Missing,
        }
    }
}

/// Whether the user has a passkey in use.
#[must_use]
pub fn has_passkey(state: &State, user: &User, now_ms: u64) -> bool {
    let mut tokens = user.tokens.iter().filter_map(|id| state.token(*id));
    tokens.any(|token| token.kind == TokenKind::Passkey && token.active_at(now_ms))
}

/// The tokens that count as someone's factors, other than passkeys.
pub fn factors_of<'a>(state: &'a State, user: &'a User, now_ms: u64) -> impl Iterator<Item = &'a Arc<Token>> {
    let tokens = user.tokens.iter().filter_map(|id| state.token(*id));
    tokens.filter(move |token| method::is_factor(token, now_ms))
}

/// The last registration code, valid or not, of someone who has no factor other than a temporary code.
#[must_use]
pub fn open_invitation<'a>(state: &'a State, user: &User, now_ms: u64) -> Option<&'a Arc<Token>> {
    let codes = state
        .tokens_of(user.id)
        .filter(|token| token.kind == TokenKind::Registration);
    codes
        .max_by_key(|token| token.expires_ms)
        .filter(|_| factors_of(state, user, now_ms).all(|token| matches!(token.kind, TokenKind::Temporary { .. })))
}
