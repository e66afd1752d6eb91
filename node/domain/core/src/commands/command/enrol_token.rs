//! Accepts a login in which a user enrolled a first token, and creates the token. Issued by the node that judged the
//! login.
//!
//! One log entry does both: there is no token without a code from it, and no accept without the token. The same answer
//! to the same challenge is remembered like any other verdict, so it creates one token, whichever nodes receive it.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    command::{
        Actor, ConsumeCode,
        consume_code::moment_of_use,
        verdict::{Subject, conclude, decide_verdict},
    },
    commands::decide::Decided,
    limits,
    method::{self, Use},
    stored::{
        event::{AdminEvent, Event, UserEvent},
        records::{Token, User},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, TokenId},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Everything that is required was proven, and a code of the new token was entered.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EnrolToken {
    /// What was proven before: a registration code, or no code. Its `judged.conversation` is set.
    #[n(0)]
    pub proven: ConsumeCode,
    /// Random: the token's ID.
    #[n(1)]
    pub token: TokenId,
    /// The sealed key.
    #[n(2)]
    pub secret: Sealed,
    /// What the first code uses up.
    #[n(3)]
    pub used: Use,
}

impl EnrolToken {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        require(is_sealed(&self.secret), Field::Seed)?;
        decide_verdict(state, &self.proven.judged, now_ms, |subject| self.judge(subject))
    }

    fn judge(&self, subject: &Subject<'_>) -> Result<Decided, Refusal> {
        let (judged, codes) = (&self.proven.judged, &self.proven.codes);
        let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let proven = self.proven.tokens(subject, user)?;
        // A password that was only checked against a remembered one must not lead to a permanent token.
        let was_shown = subject.plan.enrols() && judged.conversation.is_some() && judged.recalled_ms.is_none();
        require(was_shown && self.proven.proves_all(subject, &proven), Field::Judgement)?;
        Refusal::IdTaken.unless(self.token != TokenId(0) && subject.state.token(self.token).is_none())?;
        let mut token = Token::first(self.token, user.id, self.secret.clone());
        let at = moment_of_use(subject, &token, self.used, None);
        let method = method::of_token(&token);
        let admitted = subject.admit(user, &proven);
        let refused = admitted.as_ref().err().copied();
        if let Some(reason) = refused
            .or_else(|| self.proven.refuse_codes(subject, user, &proven))
            .or_else(|| method.refuse(&token, self.used, at))
        {
            return Ok(conclude(judged, codes, Err(reason), Vec::new()));
        }
        let revision = subject.state.next_revision();
        token.used = method.after(&token, self.used, at);
        token.revision = revision;
        let owner = owner(user, &proven, token.id, revision)?;
        let mut events = vec![Event::user_saved(owner)];
        events.extend(proven.iter().map(|it| Event::User(UserEvent::TokenDeleted(it.id))));
        let (actor, object) = (Actor::Owner { user: user.id }, Object::Token(token.id));
        let name = user.name.to_string();
        let entry = ChangeEntry::new(actor, judged.facts.node, ChangeKind::EnrolToken, object, name);
        events.push(Event::recorded(entry.with_owner(subject.state, user)));
        events.push(Event::token_saved(token));
        events.push(Event::Admin(AdminEvent::RevisionSpent(revision)));
        events.extend(subject.events_on_accept(user));
        Ok(conclude(judged, codes, admitted, events))
    }
}

/// The user with the new token, and without the registration code that led to it.
fn owner(user: &User, spent: &[&std::sync::Arc<Token>], token: TokenId, revision: Revision) -> Result<User, Refusal> {
    let is_kept = |id: &TokenId| spent.iter().all(|spent| spent.id != *id);
    let mut user = user.revised(revision);
    user.tokens = user.tokens.iter().copied().filter(is_kept).chain([token]).collect();
    Refusal::LimitReached.unless(user.tokens.len() <= limits::TOKENS_PER_USER)?;
    Ok(user)
}
