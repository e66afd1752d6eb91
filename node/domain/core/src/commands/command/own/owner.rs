//! What a session may do to its user's factors. Pages ask the same questions, to offer only what will work.

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    change::Decide,
    command::Actor,
    plan::passkey_policies,
    plan::{is_invited_again, is_newcomer},
    stored::{
        event::Event,
        records::{ClientKind, CodeKind, Purpose, Role, SessionRecord, Standing, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::{NodeId, TokenId},
        outcome::Refusal,
    },
};

/// A user who is signed in at a portal or the console.
pub struct Owner<'a> {
    pub(super) state: &'a State,
    pub(super) user: &'a User,
    pub(super) session: &'a SessionRecord,
    pub(super) now_ms: u64,
    kind: ClientKind,
    actor: Actor,
    node: NodeId,
}

impl<'a> Owner<'a> {
    /// The user behind a request that `node` has received.
    ///
    /// # Errors
    /// [`Refusal::NotAllowed`]: the session has ended, or is a web application's.
    pub fn of(state: &'a State, actor: Actor, node: NodeId, now_ms: u64) -> Result<Self, Refusal> {
        let Actor::Session { user, session, .. } = actor else {
            return Err(Refusal::NotAllowed);
        };
        let session = state.session(user, session).ok_or(Refusal::NotAllowed)?;
        Refusal::NotAllowed.unless(state.portal_of(session.client).is_none_or(|portal| portal.enabled))?;
        let user = actor.owner(state)?;
        Ok(Owner {
            state,
            user,
            session,
            now_ms,
            kind: state.client_kind(session.client).ok_or(Refusal::NotAllowed)?,
            actor,
            node,
        })
    }

    /// Whether the session has proven enough to change factors.
    pub fn may_change_factors(&self) -> bool {
        // Either a sign-in link has started it, or the level does not store what it has proven.
        let is_unchecked = self.is_at_console() && self.session.proof.is_none();
        let is_enough = is_unchecked || is_enough_to_enrol(self.state, self.kind, self.user, self.proven());
        is_enough && self.actor.proven_owner(self.state).is_ok()
    }

    /// Whether users register tokens of this kind here.
    pub fn is_offered(&self, kind: CodeKind) -> bool {
        self.state.offers_at(self.session.client, self.user, kind)
    }

    /// Whether the user may replace or remove this token. What an administrator has blocked or limited in time stays
    /// as it is.
    pub fn manages(&self, token: &Token) -> bool {
        let is_limited = token.expires_ms.is_some() || token.waits_at(self.now_ms);
        let is_free = token.standing == Standing::Enabled && !token.of_directory && !is_limited;
        token.user == self.user.id && is_free && self.is_offered(token.kind.code_kind()) && self.reaches(token)
    }

    /// Whether the user may give this token another name.
    pub fn may_rename(&self, token: &Token) -> bool {
        token.standing == Standing::Enabled && !token.of_directory && self.reaches(token)
    }

    /// A session that rests on an unconfirmed token must not change one that opens the user's role (ADR 81).
    fn reaches(&self, token: &Token) -> bool {
        let opens_role = |token: &Token| token.counts_for(Purpose::Role(self.user, self.state.policy()));
        !opens_role(token) || self.proven().all(opens_role)
    }

    /// Whether removing this token would leave the user without a factor, to whom a password is enough again. A passkey
    /// stands in only for another one, because it is of no use over RADIUS, and only if it can sign in here.
    pub fn depends_on(&self, token: &Token) -> bool {
        let client = self.state.client(self.session.client);
        let policies = client.map(|it| passkey_policies(self.state, it, self.user, self.now_ms));
        let is_accepted = |key: &Token| (policies.iter().flatten()).all(|it| it.check_token(self.state, key).is_ok());
        let stands_in = |other: &Token| {
            other.kind != TokenKind::Passkey
                || (token.kind == TokenKind::Passkey && (is_accepted(other) || !is_accepted(token)))
        };
        !self
            .daily_factors()
            .any(|other| other.id != token.id && stands_in(other))
    }

    /// The tokens that the user can log in with every day.
    pub fn daily_factors(&self) -> impl Iterator<Item = &'a Token> {
        let is_daily =
            |token: &&Token| token.identifies_at(self.now_ms) && token.kind.code_kind() != CodeKind::Recovery;
        self.tokens().filter(is_daily)
    }

    /// A token that this session has begun to register, and may still finish.
    ///
    /// # Errors
    /// [`Refusal::NotFound`] if there is none, [`Refusal::NotAllowed`] if the session could not begin it now.
    pub fn awaited(&self, id: TokenId) -> Result<&'a Token, Refusal> {
        let token = self.token(id)?;
        let is_ours = token.awaited.as_ref().is_some_and(|it| it.session == self.session.id);
        let is_open = token.standing == Standing::Unverified && !token.expired_at(self.now_ms);
        Refusal::NotFound.unless(is_ours && is_open)?;
        let replaced = token.awaited.as_ref().and_then(|it| self.token(it.replaces?).ok());
        Refusal::NotAllowed.unless(replaced.is_none_or(|old| self.reaches(old)))?;
        self.permit(token.kind).map(|()| token)
    }

    /// One of the user's tokens.
    ///
    /// # Errors
    /// [`Refusal::NotFound`], also for someone else's.
    pub fn token(&self, id: TokenId) -> Result<&'a Token, Refusal> {
        self.tokens().find(|token| token.id == id).ok_or(Refusal::NotFound)
    }

    /// All tokens of the user, oldest first.
    pub fn tokens(&self) -> impl Iterator<Item = &'a Token> {
        self.state.tokens_of(self.user.id).map(|token| &**token)
    }

    /// Whether the session has begun with a registration code, and has not enrolled a token yet.
    pub fn has_proven_invitation(&self) -> bool {
        self.proven().any(|token| token.kind == TokenKind::Registration)
    }

    pub(super) fn permit(&self, kind: TokenKind) -> Result<(), Refusal> {
        Refusal::NotAllowed.unless(self.may_change_factors() && self.is_offered(kind.code_kind()))
    }

    pub(super) fn is_at_console(&self) -> bool {
        self.kind == ClientKind::Console
    }

    pub(super) fn has_proven_factor(&self) -> bool {
        self.proven().any(|token| token.kind != TokenKind::Registration)
    }

    fn proven(&self) -> impl Iterator<Item = &'a Token> {
        self.tokens()
            .filter(|token| token.standing == Standing::Enabled && self.session.tokens.contains(&token.id))
    }

    /// Makes a change as an administrator would, and records it under the user's name.
    pub(super) fn make(&self, kind: ChangeKind, change: &impl Decide) -> Result<Vec<Event>, Refusal> {
        let mut effect = change.decide(self.state, self.state.next_revision())?;
        let mut entry = self.entry(kind, effect.object, &effect.name);
        entry.differences = evolve_and_compare(&mut self.state.clone(), effect.object, &effect.events);
        effect.events.push(Event::recorded(entry));
        Ok(effect.events)
    }

    pub(super) fn entry(&self, kind: ChangeKind, object: Object, name: &str) -> ChangeEntry {
        ChangeEntry::new(self.actor, self.node, kind, object, name).with_owner(self.state, self.user)
    }
}

/// Whether a login with these tokens is enough to change factors. Whatever the login asked for, a password leads only
/// to the first factor, and for staff only at the console and with a role that was set by hand. A lost or disabled
/// token is a factor too.
pub fn is_enough_to_enrol<'a>(
    state: &State,
    kind: ClientKind,
    user: &User,
    proven: impl Iterator<Item = &'a Token>,
) -> bool {
    let (invitations, factors): (Vec<_>, Vec<_>) = proven.partition(|token| token.kind == TokenKind::Registration);
    let is_password_enough = user.role == Role::User || (kind == ClientKind::Console && user.mapped_role.is_none());
    let is_password_enough = is_password_enough && state.lets_password_enrol();
    !factors.is_empty()
        || (is_newcomer(state, user) && (is_password_enough || !invitations.is_empty()))
        || (!invitations.is_empty() && is_invited_again(state, user))
}
