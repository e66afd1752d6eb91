//! The life of a factor that its user registers.
//!
//! ```text
//!  Add ──► awaited ── first code, two codes, or the phone's key ──► in use; what it replaces is deleted
//!             └── the next Add, its time, or the end of its session ──► nothing has changed
//! ```

use minicbor::{Decode, Encode};

use super::owner::Owner;
use crate::{
    audit::{ChangeKind, Difference, Object, Value},
    change::{ChangeToken, DeleteToken, ResyncToken, check_kind, check_resync},
    gate::Trigger,
    limits,
    method::{self, Moment, Use},
    names,
    plan::is_newcomer,
    stored::{
        event::{AdminEvent, Event, SessionEvent, UserEvent},
        records::{Awaited, ClientKind, CodeKind, PasskeyFacts, SessionRecord, Standing, Token, TokenKind, Used, User},
        state::SendCount,
    },
    values::{
        ids::{Fingerprint, Sealed, TokenId},
        level::LevelRule,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// An app, a phone, an address or a sheet of recovery codes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NewFactor {
    /// Random.
    #[n(0)]
    pub token: TokenId,
    /// What the user calls it.
    #[n(1)]
    pub name: Box<str>,
    /// What kind of codes it has.
    #[n(2)]
    pub kind: TokenKind,
    /// The sealed secret.
    #[n(3)]
    pub secret: Sealed,
    /// The masked address; empty if codes are not sent.
    #[n(4)]
    pub hint: Box<str>,
    /// The token of the same kind whose place it takes.
    #[n(5)]
    pub replaces: Option<TokenId>,
}

/// A passkey whose answer the node has checked.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NewPasskey {
    /// A digest of the credential's ID.
    #[n(0)]
    pub token: TokenId,
    /// What the user calls it.
    #[n(1)]
    pub name: Box<str>,
    /// The sealed credential.
    #[n(2)]
    pub secret: Sealed,
    /// Its signature counter.
    #[n(3)]
    pub counter: u32,
    /// The challenge of the ceremony.
    #[n(4)]
    pub ceremony: Fingerprint,
    /// The end of the ceremony's time, in ms since 1970.
    #[n(5)]
    pub expires_ms: u64,
    /// The host name that it is bound to, from the fourth level on.
    #[n(6)]
    pub relying_party: Option<Box<str>>,
    /// What its authenticator has said and proven, from the fourth level on.
    #[n(7)]
    pub facts: Option<PasskeyFacts>,
}

impl Owner<'_> {
    /// A ceremony ends once, and does not outlive the memory of its end.
    pub(super) fn add_passkey(&self, new: &NewPasskey) -> Result<Vec<Event>, Refusal> {
        if !(self.now_ms..=self.now_ms.saturating_add(limits::CHALLENGE_MS_MAX)).contains(&new.expires_ms) {
            return Err(Refusal::TooOld);
        }
        Refusal::Conflict.unless(self.state.memory().answers.find(&new.ceremony).is_none())?;
        let mut token = Token {
            name: new.name.clone(),
            kind: TokenKind::Passkey,
            used: Used::Counter {
                last: Some(new.counter.into()),
            },
            ..Token::first(new.token, self.user.id, new.secret.clone())
        };
        if let Some(host) = &new.relying_party {
            require(host.len() <= limits::HOST_BYTES, Field::Urls)?;
            token.relying_party = Some(host.clone());
        }
        if let Some(facts) = &new.facts {
            let is_bounded = (facts.attested.iter()).all(|it| it.anchors.len() <= limits::ATTESTATION_CHAIN);
            require(is_bounded, Field::Certificate)?;
            token.passkey = Some(Box::new(facts.clone()));
        }
        self.check_new(&token)?;
        let mut events = self.put_into_use(token)?;
        events.push(Event::Admin(AdminEvent::AnswerKept {
            request: new.ceremony,
            revision: self.state.next_revision(),
        }));
        Ok(events)
    }

    pub(super) fn add(&self, new: &NewFactor) -> Result<Vec<Event>, Refusal> {
        let kind = new.kind.code_kind();
        if let Some(old) = new.replaces {
            let old = self.token(old)?;
            Refusal::NotAllowed.unless(self.manages(old) && old.kind.code_kind() == kind)?;
        }
        let mut token = Token {
            name: new.name.clone(),
            kind: new.kind,
            used: Used::nothing(kind),
            standing: Standing::Unverified,
            awaited: Some(Box::new(Awaited {
                session: self.session.id,
                replaces: new.replaces,
            })),
            ..Token::first(new.token, self.user.id, new.secret.clone())
        };
        token.hint = new.hint.clone();
        token.expires_ms = Some(self.now_ms.saturating_add(limits::AWAITED_MS));
        self.check_new(&token)?;
        match kind {
            CodeKind::Passkey => Err(Refusal::NotAllowed),
            CodeKind::Recovery if self.daily_factors().next().is_none() => Err(Refusal::NotAllowed),
            CodeKind::Recovery => self.put_into_use(token),
            _ => self.save(ChangeKind::CreateToken, token, &[]),
        }
    }

    /// The old token expires. Deleting it could make its user a newcomer, and blocking it would end this session too.
    pub(super) fn disown_replaced(&self, new: TokenId) -> Result<Vec<Event>, Refusal> {
        let replaces = self.awaited(new)?.awaited.as_ref().and_then(|awaited| awaited.replaces);
        let old = self.token(replaces.ok_or(Refusal::NotFound)?)?;
        let revision = self.state.next_revision();
        let (mut user, mut expired) = (self.user.revised(revision), old.revised(revision));
        user.void_accepts();
        expired.expires_ms = Some(self.now_ms);
        Ok(vec![
            Event::user_saved(user),
            Event::token_saved(expired),
            Event::Session(SessionEvent::SignedOut(self.user.id, Trigger::Compromise)),
            Event::Session(SessionEvent::SessionSaved(self.session.clone())),
            self.recorded(ChangeKind::LoseToken, old),
        ])
    }

    /// Guessing a code that was sent would register a stranger's address, so the tries are counted.
    pub(super) fn confirm(&self, id: TokenId, used: Option<Use>) -> Result<Vec<Event>, Refusal> {
        let token = self.awaited(id)?;
        let sent = self.state.sent_code(id).map(|sent| &**sent);
        let guesses = sent.map(|sent| SendCount::of_guesses(sent.id));
        if guesses.is_some_and(|count| self.state.memory().sends(count) >= limits::GUESSES_PER_FIRST_CODE) {
            return Err(Refusal::NoTriesLeft);
        }
        let Some(used) = used else {
            return Ok(vec![Event::counted(guesses)]);
        };
        let method = method::of_token(token);
        let at = Moment::new(self.now_ms, self.state.policy()).after(sent);
        Refusal::TooOld.unless(method.refuse(token, used, at).is_none())?;
        let used = method.after(token, used, at);
        self.put_into_use(Token { used, ..token.clone() })
    }

    /// Two codes prove the token, so the session need not have.
    pub(super) fn resync(&self, token: TokenId, used: Used) -> Result<Vec<Event>, Refusal> {
        if matches!(self.token(token)?.standing, Standing::Enabled | Standing::Suspended) {
            let expected = None;
            return self.make(ChangeKind::ResyncToken, &ResyncToken { token, expected, used });
        }
        let token = self.awaited(token)?;
        check_resync(self.state, token, used)?;
        self.put_into_use(Token { used, ..token.clone() })
    }

    pub(super) fn rename(&self, token: TokenId, name: &str) -> Result<Vec<Event>, Refusal> {
        let own = self.token(token)?;
        Refusal::NotAllowed.unless(self.may_change_factors() && self.may_rename(own))?;
        let change = ChangeToken {
            token,
            expected: None,
            name: name.into(),
            expires_ms: own.expires_ms,
            valid_from_ms: own.valid_from_ms,
        };
        self.make(ChangeKind::ChangeToken, &change)
    }

    /// At the console, the node has looked whether the user could still sign in.
    pub(super) fn remove(&self, token: TokenId) -> Result<Vec<Event>, Refusal> {
        let own = self.token(token)?;
        Refusal::NotAllowed.unless(self.may_change_factors() && self.manages(own))?;
        Refusal::InUse.unless(self.is_at_console() || !self.depends_on(own))?;
        self.make(ChangeKind::DeleteToken, &DeleteToken { token, expected: None })
    }

    /// The token has proven itself. The session rests on it from now on if it rested on no factor, or on the old one.
    pub(crate) fn put_into_use(&self, mut token: Token) -> Result<Vec<Event>, Refusal> {
        let (id, kind) = (token.id, token.kind.code_kind());
        let replaces = token.awaited.take().and_then(|awaited| awaited.replaces);
        let gives_way = |old: &&Token| match old.kind {
            // The console offers only passkeys, so the invitation is still needed for a token that RADIUS can use.
            TokenKind::Registration => !self.is_at_console(),
            TokenKind::Recovery { .. } => kind == CodeKind::Recovery && self.manages(old),
            _ => replaces == Some(old.id) && old.standing == Standing::Enabled,
        };
        let old: Vec<&Token> = self.tokens().filter(gives_way).collect();
        let mut token = Token {
            standing: Standing::Enabled,
            ..token
        };
        token.expires_ms = None;
        // From now on the user is asked for this token, and it has just shown a code. Recovery codes show none.
        let proof = self.session.proof.as_ref().filter(|_| kind != CodeKind::Recovery);
        let proof = proof.map(|proof| proof.with(self.state, &token));
        let mut events = self.save(ChangeKind::EnrolToken, token, &old)?;
        if is_newcomer(self.state, self.user) {
            // They were begun with less than the user has to prove from now on.
            let is_other = |other: &&SessionRecord| {
                other.id != self.session.id && self.state.client_kind(other.client) == Some(ClientKind::Portal)
            };
            let others = self.state.sessions_of(self.user.id).filter(is_other);
            events.extend(others.map(|other| Event::Session(SessionEvent::SessionEnded(other.user, other.id))));
        }
        let mut tokens = self.session.tokens.to_vec();
        tokens.retain(|id| old.iter().all(|old| old.id != *id));
        let rests_on_it =
            !self.is_at_console() && (tokens.len() < self.session.tokens.len() || !self.has_proven_factor());
        if rests_on_it || proof.is_some() {
            tokens.extend(rests_on_it.then_some(id));
            events.push(Event::Session(SessionEvent::SessionSaved(SessionRecord {
                tokens: tokens.into(),
                proof: proof.or_else(|| self.session.proof.clone()),
                ..self.session.clone()
            })));
        }
        Ok(events)
    }

    /// Saves a token in place of the `old` ones, and of any other that the user began and did not finish.
    fn save(&self, kind: ChangeKind, token: Token, old: &[&Token]) -> Result<Vec<Event>, Refusal> {
        let is_gone = |other: &&Token| other.is_awaited() || old.iter().any(|old| old.id == other.id);
        let (gone, kept): (Vec<_>, Vec<_>) = self.tokens().filter(|other| other.id != token.id).partition(is_gone);
        Refusal::LimitReached.unless(kept.len() < limits::TOKENS_PER_USER)?;
        let revision = self.state.next_revision();
        let user = User {
            tokens: kept.iter().map(|kept| kept.id).chain([token.id]).collect(),
            // Browsers that were trusted, and accepts that are remembered, may rest on an old one.
            epoch: self.user.epoch.wrapping_add((!old.is_empty()).into()),
            revision,
            ..self.user.clone()
        };
        let mut events = vec![Event::user_saved(user)];
        for gone in gone {
            events.push(Event::User(UserEvent::TokenDeleted(gone.id)));
            events.push(self.recorded(ChangeKind::DeleteToken, gone));
        }
        events.push(self.recorded(kind, &token));
        events.push(Event::token_saved(Token { revision, ..token }));
        Ok(events)
    }

    fn recorded(&self, kind: ChangeKind, token: &Token) -> Event {
        let mut entry = self.entry(kind, Object::Token(token.id), &token.name);
        let ends_invitation = kind == ChangeKind::DeleteToken && token.kind == TokenKind::Registration;
        if ends_invitation && self.state.level().has(LevelRule::AuditedInvitations) {
            let difference = Difference {
                setting: "kind".into(),
                old: Some(Value::Labels(CodeKind::Registration.into_str().into())),
                new: None,
            };
            entry.differences = Some([difference].into());
        }
        Event::recorded(entry)
    }

    fn check_new(&self, token: &Token) -> Result<(), Refusal> {
        self.permit(token.kind)?;
        check_kind(token.kind)?;
        require(names::is_name(&token.name), Field::Name)?;
        require(is_sealed(&token.secret), Field::Seed)?;
        let is_hint = names::is_label(&token.hint) && token.hint.len() <= limits::HINT_BYTES;
        require(is_hint, Field::Hint)?;
        Refusal::IdTaken.unless(token.id != TokenId(0) && self.state.token(token.id).is_none())
    }
}
