//! Adds, renames or removes a passkey of the user whose session it is. This needs no permission. Issued by the node
//! that has checked that the session is fresh, and has checked the answer of a new passkey.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{ChangeToken, Decide, DeleteToken, Effect, Terms, assign, is_sealed},
    command::{
        Actor, Administer,
        administer::{Request, answer_again_or_next},
    },
    decide::Decided,
    event::Event,
    ids::{Fingerprint, NodeId, Revision, Sealed, TokenId, UserId},
    limits, names,
    outcome::{Field, Refusal},
    permissions::Permission,
    records::{Standing, Token, TokenKind, Used},
    state::State,
};

/// A user's change to one of the user's own passkeys.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeOwnPasskey {
    /// Random: a repeated proposal is answered as before.
    #[n(0)]
    pub request: Fingerprint,
    /// A session.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// The passkey.
    #[n(3)]
    pub token: TokenId,
    /// What happens to it.
    #[n(4)]
    pub change: OwnPasskey,
}

/// What an owner can do with a passkey.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum OwnPasskey {
    /// Registers it, and ends its ceremony.
    #[n(0)]
    Add {
        /// The challenge of the ceremony.
        #[n(0)]
        ceremony: Fingerprint,
        /// The end of the ceremony's time, in ms since 1970.
        #[n(1)]
        expires_ms: u64,
        /// What the user calls it.
        #[n(2)]
        name: Box<str>,
        /// The sealed credential.
        #[n(3)]
        secret: Sealed,
        /// Its signature counter.
        #[n(4)]
        counter: u32,
    },
    /// Gives it this name.
    #[n(1)]
    Rename(#[n(0)] Box<str>),
    /// Deletes it.
    #[n(2)]
    Remove,
}

impl ChangeOwnPasskey {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let Self {
            request, actor, node, ..
        } = *self;
        let revision = match answer_again_or_next(state, request, &actor)? {
            Request::Answered(decided) => return Ok(decided),
            Request::New(revision) => revision,
        };
        let Actor::Session { user, .. } = actor else {
            return Err(Refusal::NotAllowed);
        };
        let (kind, effect) = self.effect(state, user, revision, now_ms)?;
        let audited = Administer {
            request,
            actor,
            node,
            changes: Vec::new(),
        };
        let entry = audited.entry(state, &Terms::new(kind, Permission::ManageTokens).of(user), &effect);
        let mut events = effect.events;
        events.extend([
            Event::ChangeRecorded(entry),
            Event::RequestAnswered { request, revision },
        ]);
        Ok(Decided::done(revision, events))
    }

    fn effect(
        &self,
        state: &State,
        user: UserId,
        revision: Revision,
        now_ms: u64,
    ) -> Result<(ChangeKind, Effect), Refusal> {
        let (token, expected) = (self.token, None);
        let own = state
            .token(token)
            .filter(|own| own.user == user && own.kind == TokenKind::Passkey);
        match (&self.change, own) {
            (
                OwnPasskey::Add {
                    ceremony,
                    expires_ms,
                    name,
                    secret,
                    counter,
                },
                _,
            ) => {
                check_ceremony(state, ceremony, *expires_ms, now_ms)?;
                let new = Token {
                    name: name.clone(),
                    kind: TokenKind::Passkey,
                    used: Used::Counter {
                        last: Some((*counter).into()),
                    },
                    revision,
                    ..Token::first(token, user, secret.clone())
                };
                check_new(state, &new)?;
                let mut effect = assign(state, new, user, revision)?;
                effect.events.push(Event::AnswerKept {
                    request: *ceremony,
                    revision,
                });
                Ok((ChangeKind::EnrolToken, effect))
            }
            (_, None) => Err(Refusal::NotFound),
            // What an administrator has blocked stays as it is, for them to see.
            (_, Some(own)) if own.standing != Standing::Enabled => Err(Refusal::NotAllowed),
            (OwnPasskey::Rename(name), Some(own)) => {
                let change = ChangeToken {
                    token,
                    expected,
                    name: name.clone(),
                    expires_ms: own.expires_ms,
                    valid_from_ms: own.valid_from_ms,
                };
                Ok((ChangeKind::ChangeToken, change.decide(state, revision)?))
            }
            (OwnPasskey::Remove, Some(_)) => Ok((
                ChangeKind::DeleteToken,
                DeleteToken { token, expected }.decide(state, revision)?,
            )),
        }
    }
}

/// A ceremony ends once, and does not outlive the memory of its end.
fn check_ceremony(state: &State, ceremony: &Fingerprint, expires_ms: u64, now_ms: u64) -> Result<(), Refusal> {
    if !(now_ms..=now_ms.saturating_add(limits::CHALLENGE_MS_MAX)).contains(&expires_ms) {
        return Err(Refusal::TooOld);
    }
    state
        .memory()
        .answers
        .find(ceremony)
        .map_or(Ok(()), |_| Err(Refusal::Conflict))
}

fn check_new(state: &State, token: &Token) -> Result<(), Refusal> {
    if !names::is_name(&token.name) {
        Err(Refusal::Invalid(Field::Name))
    } else if !is_sealed(&token.secret) {
        Err(Refusal::Invalid(Field::Seed))
    } else if token.id == TokenId(0) || state.token(token.id).is_some() {
        Err(Refusal::IdTaken)
    } else {
        Ok(())
    }
}
