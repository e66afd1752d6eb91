//! Puts a phone into use: its public key replaces the enrolment secret. Issued by the node that received the request,
//! which has checked that the phone had the secret and holds the private key.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    command::{Actor, Owner},
    commands::decide::Decided,
    limits,
    stored::{
        event::Event,
        records::{Standing, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, Revision, Sealed, TokenId},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// A phone has presented its enrolment secret, which works once.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EnrolPhone {
    /// Random: a repeated proposal gets the same answer.
    #[n(0)]
    pub request: Fingerprint,
    /// The token that was created for it.
    #[n(1)]
    pub token: TokenId,
    /// The revision of the token whose secret the phone presented.
    #[n(2)]
    pub token_revision: Revision,
    /// The sealed public key.
    #[n(3)]
    pub key: Sealed,
    /// The node that received the request.
    #[n(4)]
    pub node: NodeId,
}

impl EnrolPhone {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        let token = state.token(self.token).ok_or(Refusal::NotFound)?;
        Refusal::Stale.unless(token.revision == self.token_revision)?;
        if token.kind != TokenKind::Push || token.standing != Standing::Unverified || token.expired_at(now_ms) {
            return Err(Refusal::NotAllowed);
        }
        require(is_sealed(&self.key), Field::Seed)?;
        // Half of the remembered answers are reserved for administrators.
        Refusal::LimitReached.unless(state.memory().answers.len() < limits::ANSWERS / 2)?;
        let user = state.user(token.user).ok_or(Refusal::NotFound)?;
        let revision = state.next_revision();
        if let Some(awaited) = &token.awaited {
            let begun = state.session(user.id, awaited.session).ok_or(Refusal::NotAllowed)?;
            let (user, session, source) = (user.id, begun.id, begun.source);
            let owner = Owner::of(state, Actor::Session { user, session, source }, self.node, now_ms)?;
            let mut token = owner.awaited(token.id)?.clone();
            token.secret = self.key.clone();
            let mut events = owner.put_into_use(token)?;
            events.push(Event::answered(self.request, revision));
            return Ok(Decided::done(revision, events));
        }
        Ok(Decided::done(revision, self.enrolled(state, token, user, revision)))
    }

    fn enrolled(&self, state: &State, token: &Token, user: &User, revision: Revision) -> Vec<Event> {
        let (actor, object) = (Actor::Owner { user: user.id }, Object::Token(token.id));
        let entry = ChangeEntry::new(actor, self.node, ChangeKind::EnrolPhone, object, &*token.name);
        let mut token = Token {
            secret: self.key.clone(),
            standing: Standing::Enabled,
            ..token.revised(revision)
        };
        token.expires_ms = None;
        vec![
            Event::user_saved(user.revised(revision)),
            Event::token_saved(token),
            Event::recorded(entry.with_owner(state, user)),
            Event::answered(self.request, revision),
        ]
    }
}
