//! What a session may do to its user's factors. Pages ask the same questions, to offer only what will work.

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    change::{Decide, Effect},
    command::Actor,
    event::Event,
    ids::{ClientId, NodeId, TokenId},
    outcome::Refusal,
    plan::is_newcomer,
    records::{CodeKind, Role, SessionRecord, Standing, Token, TokenKind, User},
    state::State,
};

/// A user who is signed in at a portal or the console.
pub struct Owner<'a> {
    pub(super) state: &'a State,
    pub(super) user: &'a User,
    pub(super) session: &'a SessionRecord,
    pub(super) now_ms: u64,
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
        allow(state.portal_of(session.client).is_none_or(|portal| portal.enabled))?;
        let user = actor.owner(state)?;
        Ok(Owner {
            state,
            user,
            session,
            now_ms,
            actor,
            node,
        })
    }

    /// Whether the session has proven enough to change factors. Whatever a portal asks for at its door, a password
    /// leads only to the first factor, and to none for an administrator. A lost or disabled token is a factor too.
    pub fn may_change_factors(&self) -> bool {
        let is_new = is_newcomer(self.state, self.user);
        let may_begin = self.user.role == Role::User || self.proven().next().is_some();
        let is_enough = self.is_at_console() || self.has_proven_factor() || (is_new && may_begin);
        is_enough && self.actor.proven_owner(self.state).is_ok()
    }

    /// Whether users register tokens of this kind here.
    pub fn is_offered(&self, kind: CodeKind) -> bool {
        match self.state.portal_of(self.session.client) {
            Some(portal) => portal.offers(kind),
            None => kind == CodeKind::Passkey,
        }
    }

    /// Whether the user may replace or remove this token. What an administrator has blocked or limited in time stays
    /// as it is.
    pub fn manages(&self, token: &Token) -> bool {
        let is_limited = token.expires_ms.is_some() || token.waits_at(self.now_ms);
        let is_free = token.standing == Standing::Enabled && !token.of_directory && !is_limited;
        token.user == self.user.id && is_free && self.is_offered(token.kind.code_kind())
    }

    /// Whether removing this token would leave the user without a factor, to whom a password is enough again. A passkey
    /// stands in only for another one, because it is of no use over RADIUS.
    pub fn depends_on(&self, token: &Token) -> bool {
        let stands_in = |other: &Token| other.kind != TokenKind::Passkey || token.kind == TokenKind::Passkey;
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
        let is_ours = token
            .awaited
            .as_ref()
            .is_some_and(|awaited| awaited.session == self.session.id);
        if !is_ours || token.standing != Standing::Unverified || token.expired_at(self.now_ms) {
            return Err(Refusal::NotFound);
        }
        self.permit(token.kind).map(|()| token)
    }

    /// One of the user's tokens.
    ///
    /// # Errors
    /// [`Refusal::NotFound`], also for somebody else's.
    pub fn token(&self, id: TokenId) -> Result<&'a Token, Refusal> {
        self.tokens().find(|token| token.id == id).ok_or(Refusal::NotFound)
    }

    /// All tokens of the user, oldest first.
    pub fn tokens(&self) -> impl Iterator<Item = &'a Token> {
        self.state.tokens_of(self.user.id).map(|token| &**token)
    }

    pub(super) fn permit(&self, kind: TokenKind) -> Result<(), Refusal> {
        allow(self.may_change_factors() && self.is_offered(kind.code_kind()))
    }

    pub(super) fn is_at_console(&self) -> bool {
        self.session.client == ClientId::CONSOLE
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
        let Effect {
            mut events,
            object,
            name,
        } = change.decide(self.state, self.state.next_revision())?;
        let mut entry = self.entry(kind, object, name);
        entry.differences = evolve_and_compare(&mut self.state.clone(), object, &events);
        events.push(Event::ChangeRecorded(entry));
        Ok(events)
    }

    pub(super) fn entry(&self, kind: ChangeKind, object: Object, name: Box<str>) -> ChangeEntry {
        ChangeEntry {
            actor: self.actor,
            node: self.node,
            kind,
            object,
            name,
            owner: ChangeEntry::owned_by(self.state, self.user).filter(|_| matches!(object, Object::Token(_))),
            actor_name: None,
            differences: None,
        }
    }
}

pub(super) fn allow(is_allowed: bool) -> Result<(), Refusal> {
    is_allowed.then_some(()).ok_or(Refusal::NotAllowed)
}
