//! Changes to tokens. Each also renews the revision of the token's user, by which logins are judged.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{Decide, Effect, Terms, expect},
    limits,
    method::{self, Moment, Use},
    names,
    stored::{
        event::{Event, UserEvent},
        permissions::Permission,
        records::{CodeKind, Invitation, Standing, Strength, Token, TokenKind, Used, User},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, TokenId, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Creates a token.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CreateToken {
    /// Random.
    #[n(0)]
    pub id: TokenId,
    /// The owner; 0 for stock.
    #[n(1)]
    pub user: UserId,
    /// The user's name for it; may be empty.
    #[n(2)]
    pub name: Box<str>,
    /// What kind of codes it has.
    #[n(3)]
    pub kind: TokenKind,
    /// The sealed secret.
    #[n(4)]
    pub secret: Sealed,
    /// Whether it is in use at once, instead of after its first right code.
    #[n(5)]
    pub verified: bool,
    /// The first unused counter or timestep; 0 except for a token that was in use in another product.
    #[n(6)]
    pub counter: u64,
    /// End of its validity, in ms since 1970: no code matches from then on. Required for temporary codes.
    #[n(7)]
    pub expires_ms: Option<u64>,
    /// The address, mostly masked; empty if codes are not sent.
    #[n(8)]
    pub hint: Box<str>,
    /// Start of its validity, in ms since 1970: no code matches before.
    #[n(9)]
    pub valid_from_ms: Option<u64>,
    /// TOTP: how many timesteps the token's clock is ahead, as another product found. Not 0.
    #[n(10)]
    pub drift: Option<i8>,
    /// The ceiling that an imported token had in the cluster where its user enrolled it (ADR 85).
    #[n(11)]
    pub ceiling: Option<Strength>,
}

/// Changes the name or validity of a token.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The user's name for it; may be empty.
    #[n(2)]
    pub name: Box<str>,
    /// End of its validity, in ms since 1970: no code matches from then on.
    #[n(3)]
    pub expires_ms: Option<u64>,
    /// Start of its validity, in ms since 1970: no code matches before.
    #[n(4)]
    pub valid_from_ms: Option<u64>,
}

/// Disables a token: its codes are refused.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DisableToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Undoes a disable or a loss.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EnableToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Deletes a token.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DeleteToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Puts a token into use after its first right code.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct VerifyToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// What the code uses up.
    #[n(2)]
    pub used: Use,
}

/// Resynchronises a token by two consecutive codes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ResyncToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// What the token has used from now on; never less than before.
    #[n(2)]
    pub used: Used,
}

/// Reports a token lost: someone else may have it. Its codes are refused until it is enabled again.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LoseToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Assigns a token to another user, or returns it to stock.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AssignToken {
    #[n(0)]
    pub token: TokenId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The new owner; 0 for stock.
    #[n(2)]
    pub user: UserId,
}

impl Decide for CreateToken {
    fn terms(&self, _: &State) -> Terms {
        let permission = match self.kind {
            TokenKind::Temporary { .. } | TokenKind::Registration => Permission::GiveTemporaryCodes,
            TokenKind::Totp { .. }
            | TokenKind::Hotp { .. }
            | TokenKind::Yubikey { .. }
            | TokenKind::Recovery { .. }
            | TokenKind::Static
            | TokenKind::Push
            | TokenKind::Passkey
            | TokenKind::Sent { .. } => Permission::ManageTokens,
        };
        Terms::new(ChangeKind::CreateToken, permission).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let is_mailed = self.kind == TokenKind::Registration && !self.hint.is_empty();
        let invitation = (is_mailed && state.level() >= Level::THIRD).then_some(Invitation::Mailed { reminders: 0 });
        self.create(state, revision, invitation)
    }

    fn required_level(&self) -> Level {
        match self.drift.is_some() || self.kind == TokenKind::Passkey {
            _ if self.ceiling.is_some() => LevelRule::StepUpOnRequest.level(),
            false => Level::FIRST,
            true => Level::SECOND,
        }
    }
}

impl CreateToken {
    pub(super) fn create(
        &self,
        state: &State,
        revision: Revision,
        invitation: Option<Invitation>,
    ) -> Result<Effect, Refusal> {
        require(names::is_label(&self.name), Field::Name)?;
        require(is_sealed(&self.secret), Field::Seed)?;
        check_kind(self.kind)?;
        // Only its owner can register a passkey.
        require(self.kind != TokenKind::Passkey, Field::Seed)?;
        // Only the phone itself can put its token into use.
        require(self.kind != TokenKind::Push || !self.verified, Field::Seed)?;
        self.check_hint(state.level())?;
        self.check_end(state.stamp().ms)?;
        check_start(self.valid_from_ms, self.expires_ms)?;
        self.check_drift()?;
        // ID 0 stands for no token.
        Refusal::IdTaken.unless(self.id != TokenId(0) && state.token(self.id).is_none())?;
        let mut token = Token {
            name: self.name.clone(),
            kind: self.kind,
            standing: match self.verified {
                true => Standing::Enabled,
                false => Standing::Unverified,
            },
            used: self.used()?,
            revision,
            invitation,
            ..Token::first(self.id, UserId(0), self.secret.clone())
        };
        token.expires_ms = self.expires_ms;
        token.hint = self.hint.clone();
        token.valid_from_ms = self.valid_from_ms;
        token.ceiling = self.ceiling;
        // The node has chosen the channel before the reset.
        let sent = token.invitation_channel().zip(state.user(self.user));
        Refusal::Conflict.unless(!sent.is_some_and(|(channel, user)| user.may_know_password(channel)))?;
        assign(state, token, self.user, revision)
    }

    fn used(&self) -> Result<Used, Refusal> {
        let last = self.counter.checked_sub(1);
        match Used::nothing(self.kind.code_kind()) {
            Used::Counter { .. } => Ok(Used::Counter { last }),
            Used::Time { .. } => Ok(Used::time(last, self.drift.unwrap_or(0), 0)),
            nothing => require(self.counter == 0, Field::Counter).map(|()| nothing),
        }
    }

    fn check_drift(&self) -> Result<(), Refusal> {
        let is_time_based = self.kind.code_kind() == CodeKind::Totp;
        let bounded = |drift: i8| drift.unsigned_abs() <= limits::DRIFT_MAX.unsigned_abs();
        let fits = |drift| is_time_based && drift != 0 && bounded(drift);
        require(self.drift.is_none_or(fits), Field::Counter)
    }

    fn check_hint(&self, level: Level) -> Result<(), Refusal> {
        let bounded = names::is_label(&self.hint) && self.hint.len() <= limits::HINT_BYTES;
        let may_be_mailed = self.kind == TokenKind::Registration && level >= Level::SECOND;
        let fits = self.hint.is_empty() || self.kind.channel().is_some() || may_be_mailed;
        require(bounded && fits, Field::Hint)
    }

    fn check_end(&self, now_ms: u64) -> Result<(), Refusal> {
        let end = self.expires_ms.map(|expires_ms| expires_ms.saturating_sub(now_ms));
        match self.kind {
            TokenKind::Temporary { .. } | TokenKind::Registration | TokenKind::Push => require(
                end.is_some_and(|left_ms| (1..=limits::TEMPORARY_MS_MAX).contains(&left_ms)),
                Field::Expiry,
            ),
            _ => require(end != Some(0), Field::Expiry),
        }
    }
}

impl Decide for ChangeToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::ChangeToken, Permission::ManageTokens).of(owner(state, self.token))
    }

    /// The end of a temporary code cannot change: a longer validity needs a new code.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut token = revised_token(state, self.token, self.expected, revision)?;
        require(names::is_label(&self.name), Field::Name)?;
        let same_end = self.expires_ms == token.expires_ms;
        require(same_end || !token.is_short_lived(), Field::Expiry)?;
        let future = self.expires_ms.is_none_or(|expires_ms| expires_ms > state.stamp().ms);
        require(same_end || future, Field::Expiry)?;
        check_start(self.valid_from_ms, self.expires_ms)?;
        token.name = self.name.clone();
        (token.valid_from_ms, token.expires_ms) = (self.valid_from_ms, self.expires_ms);
        Ok(saved(state, token))
    }
}

impl Decide for VerifyToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::VerifyToken, Permission::VerifyTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let token = expected_token(state, self.token, self.expected)?;
        require(token.awaited.is_none(), Field::Owner)?;
        let sent = state.sent_code(token.id).map(|sent| &**sent);
        let at = Moment::new(state.stamp().ms, state.policy()).after(sent);
        let method = method::of_token(token);
        let right = token.standing.waits_for_code() && method.refuse(token, self.used, at).is_none();
        require(right, Field::Counter)?;
        let mut verified = token.revised(revision);
        verified.standing = Standing::Enabled;
        verified.used = method.after(token, self.used, at);
        Ok(saved(state, verified))
    }
}

impl Decide for ResyncToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::ResyncToken, Permission::VerifyTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let token = expected_token(state, self.token, self.expected)?;
        require(token.awaited.is_none(), Field::Owner)?;
        check_resync(state, token, self.used)?;
        let mut synced = token.revised(revision);
        synced.used = self.used;
        // Two consecutive codes prove more than the single code that would otherwise be required.
        synced.standing = match token.standing {
            Standing::Suspended => Standing::Enabled,
            Standing::Unverified if state.level() >= Level::SECOND => Standing::Enabled,
            standing => standing,
        };
        Ok(saved(state, synced))
    }
}

/// A resynchronisation moves a token only forward, and its clock only so far.
pub(crate) fn check_resync(state: &State, token: &Token, used: Used) -> Result<(), Refusal> {
    let most = method::most_steps(state.level()).unsigned_abs();
    let bounded = match (used, token.used) {
        (Used::Time { off: Some(_), .. } | Used::Time { by_restore: true, .. }, _) => false,
        (Used::Time { drift, .. }, Used::Time { .. }) => drift.unsigned_abs() <= most,
        (Used::Counter { .. }, Used::Counter { .. }) => token.kind != TokenKind::Passkey,
        _ => false,
    };
    let last = used.last();
    let is_unused = last > token.used.last() && !last.is_some_and(|last| token.was_used_ahead(last));
    require(bounded && is_unused, Field::Counter)
}

impl Decide for DisableToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::DisableToken, Permission::WithdrawTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        withdraw(state, self.token, self.expected, Standing::Disabled, revision)
    }
}

impl Decide for LoseToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::LoseToken, Permission::WithdrawTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        withdraw(state, self.token, self.expected, Standing::Lost, revision)
    }
}

impl Decide for EnableToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::EnableToken, Permission::ManageTokens).of(owner(state, self.token))
    }

    /// A token that waits for a code must be verified, not enabled. In a restored cluster, a counter-based token only
    /// becomes suspended here: it may have been disabled before the restore, and then no one knows how far it was used.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut token = revised_token(state, self.token, self.expected, revision)?;
        require(!token.standing.waits_for_code(), Field::Counter)?;
        let restored = state.cluster().is_some_and(|cluster| cluster.restored_ms.is_some());
        token.standing = match (token.returns_to.take(), token.used) {
            (Some(standing), _) => standing,
            (None, Used::Counter { .. }) if restored && token.kind != TokenKind::Passkey => Standing::Suspended,
            _ => Standing::Enabled,
        };
        Ok(saved(state, token))
    }
}

impl Decide for AssignToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::AssignToken, Permission::ManageTokens)
            .of(owner(state, self.token))
            .of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut token = revised_token(state, self.token, self.expected, revision)?;
        let can_move = token.kind != TokenKind::Passkey && token.awaited.is_none();
        let previous = previous_owner(state, &token, revision);
        let is_same_owner = previous.as_ref().is_some_and(|previous| previous.id == self.user);
        require(can_move && !is_same_owner, Field::Owner)?;
        token.user = UserId(0);
        let mut effect = assign(state, token, self.user, revision)?;
        effect.events.splice(0..0, previous.map(Event::user_saved));
        Ok(effect)
    }
}

impl Decide for DeleteToken {
    fn terms(&self, state: &State) -> Terms {
        let permission = match state.token(self.token) {
            Some(token) if token.is_left_over(state.level(), state.stamp().ms) => Permission::GiveTemporaryCodes,
            // A new invitation replaces the previous one.
            Some(token) if token.kind == TokenKind::Registration && state.level() >= Level::THIRD => {
                Permission::GiveTemporaryCodes
            }
            _ => Permission::ManageTokens,
        };
        Terms::new(ChangeKind::DeleteToken, permission).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let token = expected_token(state, self.token, self.expected)?;
        let events = Vec::from_iter(previous_owner(state, token, revision).map(Event::user_saved));
        Ok(Effect::of_token(token, events).with([Event::User(UserEvent::TokenDeleted(token.id))]))
    }
}

/// A token that ends before it begins would never match anything.
fn check_start(valid_from_ms: Option<u64>, expires_ms: Option<u64>) -> Result<(), Refusal> {
    let in_order = |(from_ms, end_ms)| from_ms < end_ms;
    require(valid_from_ms.zip(expires_ms).is_none_or(in_order), Field::ValidFrom)
}

/// The user whose token it is; 0 if it is in stock or gone.
pub(super) fn owner(state: &State, token: TokenId) -> UserId {
    state.token(token).map_or(UserId(0), |token| token.user)
}

fn expected_token(state: &State, id: TokenId, expected: Option<Revision>) -> Result<&Token, Refusal> {
    let token = state.token(id).ok_or(Refusal::NotFound)?;
    expect(token.revision, expected)?;
    Ok(token)
}

/// A copy of the token to edit, with the new revision.
pub(super) fn revised_token(
    state: &State,
    id: TokenId,
    expected: Option<Revision>,
    revision: Revision,
) -> Result<Token, Refusal> {
    Ok(expected_token(state, id, expected)?.revised(revision))
}

pub(crate) fn check_kind(kind: TokenKind) -> Result<(), Refusal> {
    let check_digits = |digits| require(limits::CODE_DIGITS.contains(&digits), Field::Digits);
    match kind {
        TokenKind::Totp { digits, period_s, .. } => {
            check_digits(digits)?;
            require(limits::TOTP_PERIOD_S.contains(&period_s), Field::Period)
        }
        TokenKind::Hotp { algorithm: _, digits } => check_digits(digits),
        TokenKind::Recovery { codes } => require((1..=limits::CODES_PER_SHEET).contains(&codes), Field::Uses),
        TokenKind::Temporary { uses, suspends: _ } => {
            require((1..=limits::TEMPORARY_USES_MAX).contains(&uses), Field::Uses)
        }
        TokenKind::Yubikey { public_id: _ }
        | TokenKind::Static
        | TokenKind::Sent { channel: _ }
        | TokenKind::Push
        | TokenKind::Passkey
        | TokenKind::Registration => Ok(()),
    }
}

/// Voids the remembered accepts of the token's user.
fn withdraw(
    state: &State,
    id: TokenId,
    expected: Option<Revision>,
    standing: Standing,
    revision: Revision,
) -> Result<Effect, Refusal> {
    let mut token = revised_token(state, id, expected, revision)?;
    // Re-enabling it could not enrol a phone any more. Such a token is deleted instead.
    Refusal::NotAllowed.unless(token.kind != TokenKind::Push || token.standing != Standing::Unverified)?;
    if token.standing == Standing::Unverified && state.level() >= Level::FOURTH {
        token.returns_to = Some(Standing::Unverified);
    }
    token.standing = standing;
    let mut user = state.user(token.user).map(|user| user.revised(revision));
    user.iter_mut().for_each(User::void_accepts);
    Ok(saved_with(user, token))
}

/// Saves the token, and its user, if it has one, with the same revision.
pub(super) fn saved(state: &State, token: Token) -> Effect {
    saved_with(state.user(token.user).map(|user| user.revised(token.revision)), token)
}

/// The owner without the token. The user's remembered accepts are void.
fn previous_owner(state: &State, token: &Token, revision: Revision) -> Option<User> {
    let mut user = state.user(token.user)?.revised(revision);
    user.tokens = user.tokens.iter().copied().filter(|id| *id != token.id).collect();
    user.void_accepts();
    // Otherwise the password would be enough again: in a grace period, and to enrol a token.
    if state.level().has(LevelRule::GracePeriodEnds) && is_last_factor(state, token) {
        user.had_factor = true;
    }
    Some(user)
}

/// Whether the token has ended a grace period that its user's other tokens do not end.
fn is_last_factor(state: &State, token: &Token) -> bool {
    let mut others = state.tokens_of(token.user).filter(|other| other.id != token.id);
    match token.kind {
        TokenKind::Passkey => !others.any(|other| other.kind == TokenKind::Passkey || other.ends_grace_period()),
        _ => token.ends_grace_period() && !others.any(|other| other.ends_grace_period()),
    }
}

/// Gives the token to this user or returns it to stock.
fn assign(state: &State, token: Token, user: UserId, revision: Revision) -> Result<Effect, Refusal> {
    if user == UserId(0) {
        require(token.kind.is_device(), Field::Owner)?;
        let room = state.stock_count() < limits::STOCK;
        return room.then(|| saved_with(None, token)).ok_or(Refusal::LimitReached);
    }
    let mut owner = state.user(user).ok_or(Refusal::NotFound)?.revised(revision);
    Refusal::LimitReached.unless(owner.tokens.len() < limits::TOKENS_PER_USER)?;
    owner.tokens = owner.tokens.iter().copied().chain([token.id]).collect();
    Ok(saved_with(Some(owner), Token { user, ..token }))
}

fn saved_with(user: Option<User>, token: Token) -> Effect {
    Effect::of_token(&token, Vec::from_iter(user.map(Event::user_saved))).with([Event::token_saved(token)])
}
