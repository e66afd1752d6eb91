//! Accepts a login with one or more codes, and uses them up. Issued by the node that judged the login.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    command::{
        Actor, Evaluation, LoginFacts, Method,
        verdict::{Subject, conclude, decide_verdict},
    },
    commands::decide::Decided,
    gate::Admission,
    limits,
    login::Conversation,
    method::{self, Moment, Use},
    plan::{PerFactor, is_newcomer},
    stored::{
        event::{Event, LoginEvent, MessageEvent, UserEvent, evolve},
        records::{ClientKind, CodeKind, PhoneVerdict, SentCode, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::{Revision, TokenId},
        level::Level,
        outcome::{Field, Reason, Refusal},
        require::require,
        short_list::ShortList,
    },
};

/// These codes were right, and every other factor of the login's plan was proven.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConsumeCode {
    /// What it was judged by; `user` is set.
    #[n(0)]
    pub judged: Evaluation,
    /// One for each code that must be proven, in the order of the plan, each from a different token.
    #[n(1)]
    pub codes: ShortList<CodeProof, 1>,
    /// Whether the passkey among them can be synced, if its signature says something that is not stored yet.
    #[n(2)]
    pub is_synced: Option<bool>,
}

/// A code that was right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct CodeProof {
    #[n(0)]
    pub token: TokenId,
    /// The revision of the token when the code was judged.
    #[n(1)]
    pub revision: Revision,
    /// What the code uses up.
    #[n(2)]
    pub used: Use,
}

impl ConsumeCode {
    pub(crate) fn required_level(&self) -> Level {
        match self.codes.iter().any(|code| matches!(code.used, Use::InStep(_))) {
            _ if self.is_synced.is_some() => Level::FOURTH,
            true => Level::SECOND.max(self.judged.required_level()),
            false => self.judged.required_level(),
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let mut decided = decide_verdict(state, &self.judged, now_ms, |subject| self.judge(subject))?;
        if let Some(grounds) = decided.grounds_of_reject(&[Reason::CodeUsed]) {
            let mut tokens = self.codes.iter().filter_map(|code| state.token(code.token));
            grounds.after_restore = tokens.any(|token| token.waits_after_restore());
        }
        Ok(decided)
    }

    fn judge(&self, subject: &Subject<'_>) -> Result<Decided, Refusal> {
        let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let tokens = self.tokens(subject, user)?;
        let asks = subject.asks_for_code() && !subject.plan.enrols();
        require(asks && self.proves_all(subject, &tokens), Field::Judgement)?;
        let (noted, admitted) = self.admit(subject, user, &tokens);
        let refused = admitted.as_ref().err().copied();
        if let Some(reason) = refused.or_else(|| self.refuse_codes(subject, user, &tokens)) {
            return Ok(conclude(&self.judged, &self.codes, Err(reason), Vec::from_iter(noted)));
        }
        let is_kept = |token: &Token| keeps_invitation(subject, token);
        let used = tokens.iter().zip(&self.codes).filter(|(token, _)| !is_kept(token));
        let consumed = used.map(|(token, code)| {
            Event::Login(LoginEvent::CodeConsumed {
                token: token.id,
                used: method::of_token(token).after(token, code.used, moment(subject, token, code.used)),
            })
        });
        // With room for the verdict.
        let mut events = Vec::with_capacity(tokens.len() + 1);
        events.extend(consumed);
        events.extend(noted);
        let spent = tokens.iter().filter(|token| advance_code(subject, token).is_some());
        events.extend(spent.map(|token| Event::Message(MessageEvent::AdvanceCodeSpent(token.id))));
        let proofs = tokens.iter().zip(&self.codes);
        let moved = proofs.filter(|(_, code)| matches!(code.used, Use::InStep(_)));
        events.extend(moved.map(|(token, _)| self.resynchronised(subject.state, user, token)));
        events.extend(subject.events_on_accept(user));
        // A code that can be repeated must not give unlimited guesses at the user's other tokens.
        if tokens.iter().all(|token| is_kept(token)) && !is_newcomer(subject.state, user) {
            events.retain(|event| !matches!(event, Event::Login(LoginEvent::CodeFailuresForgotten { .. })));
        }
        events.extend(self.preference(subject.state, user, &tokens));
        events.extend(self.offer(subject, user, &tokens));
        Ok(conclude(&self.judged, &self.codes, admitted, events))
    }

    /// Asks the gate, which must already see what a passkey has just said about itself. The event stores that.
    fn admit(
        &self,
        subject: &Subject<'_>,
        user: &User,
        tokens: &[&Arc<Token>],
    ) -> (Option<Event>, Result<Admission, Reason>) {
        let passkey = tokens.iter().find(|token| token.kind == TokenKind::Passkey);
        let Some((token, is_synced)) = passkey.map(|it| it.id).zip(self.is_synced) else {
            return (None, subject.admit(user, tokens));
        };
        let noted = Event::Login(LoginEvent::PasskeySyncNoted { token, is_synced });
        let mut state = subject.state.clone();
        evolve(&mut state, &noted);
        let informed = Subject {
            state: &state,
            ..subject.clone()
        };
        let admitted = informed.admit(user, tokens);
        (Some(noted), admitted)
    }

    /// By this record, a restore knows that codes far ahead of the backup's window may be used.
    fn resynchronised(&self, state: &State, user: &User, token: &Token) -> Event {
        let LoginFacts { source, node, .. } = self.judged.facts;
        let (actor, object) = (Actor::Visitor { source }, Object::Token(token.id));
        let entry = ChangeEntry::new(actor, node, ChangeKind::ResyncToken, object, &*token.name);
        Event::recorded(entry.with_owner(state, user))
    }

    /// The tokens, if each belongs to the user, is unchanged since it was judged, and occurs only once.
    pub(super) fn tokens<'a>(&self, subject: &Subject<'a>, user: &User) -> Result<PerFactor<&'a Arc<Token>>, Refusal> {
        let distinct = |at: usize, code: &CodeProof| self.codes[..at].iter().all(|other| other.token != code.token);
        require(self.codes.len() <= limits::FACTORS_PER_APPLICATION, Field::Judgement)?;
        let are_distinct = self.codes.iter().enumerate().all(|(at, code)| distinct(at, code));
        require(are_distinct, Field::Judgement)?;
        let token_of = |code: &CodeProof| {
            let token = subject.state.token(code.token).ok_or(Refusal::Stale)?;
            Refusal::Stale.unless(token.revision == code.revision)?;
            require(token.user == user.id, Field::Judgement).map(|()| token)
        };
        self.codes.iter().map(token_of).collect()
    }

    /// Whether the password was proven, and exactly the required codes are there.
    pub(super) fn proves_all(&self, subject: &Subject<'_>, tokens: &[&Arc<Token>]) -> bool {
        let factors = subject.plan.factors();
        let asked = factors.iter().filter_map(|factor| factor.code_kinds());
        let proves = |(kinds, token): (crate::CodeKinds, &&Arc<Token>)| kinds.suit(token.kind.code_kind());
        let is_alone = self.judged.facts.method == Method::Passkey;
        let fits = |token: &&Arc<Token>| match token.kind.code_kind() {
            // Only its ceremony, or the challenge that it answers, makes the answer of a passkey single-use.
            CodeKind::Passkey => self.judged.conversation.is_some() && (is_alone || subject.plan.may_ask_passkey()),
            _ => !is_alone,
        };
        subject.password_settled()
            && tokens.iter().all(fits)
            && !tokens.iter().any(|token| subject.plan.inherits_token(token.id))
            && subject.plan.code_count() == tokens.len()
            && asked.zip(tokens).all(proves)
    }

    /// A code that is used or expired, or whose token is suspended by a temporary code, was right all the same. It
    /// therefore does not count towards a lock.
    pub(super) fn refuse_codes(&self, subject: &Subject<'_>, user: &User, tokens: &[&Arc<Token>]) -> Option<Reason> {
        let usable = method::usable(subject.state.tokens_of(user.id), subject.now_ms);
        tokens.iter().zip(&self.codes).find_map(|(token, code)| {
            if !subject.state.takes_code(subject.client, token, code.used) {
                return Some(Reason::FactorNotInIsolation);
            }
            if token.expired_at(subject.now_ms) {
                return Some(Reason::CodeExpired);
            }
            if token.waits_at(subject.now_ms) {
                return Some(Reason::NotValidYet);
            }
            match usable.iter().any(|other| other.id == token.id) {
                true => {
                    method::of(subject.plan.kind_of(token)).refuse(token, code.used, moment(subject, token, code.used))
                }
                false => Some(Reason::NoToken),
            }
        })
    }

    /// Offers to trust the browser after this login, unless the password was checked against a remembered one.
    fn offer(&self, subject: &Subject<'_>, user: &User, tokens: &[&Arc<Token>]) -> Option<Event> {
        let may = self.judged.browser.is_some()
            && self.judged.recalled_ms.is_none()
            && subject.plan.accepts_trust()
            && subject.state.isolation().is_none()
            && tokens.iter().all(|token| token.kind.code_kind().earns_trust());
        may.then(|| subject.trust_offer(user, &Vec::from_iter(tokens.iter().map(|token| token.id))))?
    }

    /// A user who chose to have a code sent and then uses another kind no longer prefers it. A choice at a machine
    /// counts only now that it is proven.
    fn preference(&self, state: &State, user: &User, tokens: &[&Arc<Token>]) -> Option<Event> {
        let other = tokens
            .iter()
            .any(|token| !token.kind.is_on_request() && token.kind.code_kind() != CodeKind::Recovery);
        let preferred = match tokens.last().filter(|token| token.kind.is_on_request()) {
            _ if other => None,
            Some(token) if state.is_machine_client(self.judged.client) => Some(token.id),
            _ => user.preferred,
        };
        (preferred != user.preferred).then_some(Event::User(UserEvent::PreferenceNoted {
            user: user.id,
            preferred,
        }))
    }
}

/// A portal's sign-in does not use up an invitation, so that an interrupted enrolment can start again.
fn keeps_invitation(subject: &Subject<'_>, token: &Token) -> bool {
    token.kind == TokenKind::Registration
        && subject.plan.kind() == ClientKind::Portal
        && subject.state.level() >= Level::FOURTH
}

/// The code that was sent to the token in advance, if it counts in this login.
fn advance_code<'a>(subject: &Subject<'a>, token: &Token) -> Option<&'a Arc<SentCode>> {
    let code = subject.state.advance_code(token.id)?;
    (subject.state.takes_advance_codes(subject.client.id) && !subject.plan.questions(token)).then_some(code)
}

fn moment(subject: &Subject<'_>, token: &Token, used: Use) -> Moment {
    let (state, judged) = (subject.state, subject.judged);
    let advance = advance_code(subject, token).filter(|code| used == Use::Pending(code.id));
    let sent = advance.or(state.sent_code(token.id)).map(|sent| &**sent);
    let at = moment_of_use(subject, token, used, sent);
    let says = |sent: &SentCode| state.phone_says(token.id, sent.id, at.now_ms);
    // The approval is for this login, and not for another one with the same password.
    let leads_here = |asker| Conversation::is_continued_by(state, asker, Conversation::id_in(judged));
    let is_its_own = |sent: &&SentCode| sent.conversation.is_some_and(leads_here);
    Moment {
        is_approved: sent.filter(is_its_own).and_then(says) == Some(PhoneVerdict::Yes)
            && is_asked_so(subject, token, sent),
        ..at
    }
}

/// The log's time, or the time of receipt for a code or an approval that has expired while the login waited. The receipt
/// is at most [`limits::JUDGEMENT_MS`] earlier, or the verdict would have been refused. A later time of receipt never
/// counts, so a node whose clock is ahead cannot use up future timesteps.
pub(super) fn moment_of_use(subject: &Subject<'_>, token: &Token, used: Use, sent: Option<&SentCode>) -> Moment {
    let at = |ms| Moment::new(ms, &subject.policy).after(sent);
    let now = at(subject.now_ms);
    let has_expired = || method::of_token(token).refuse(token, used, now) == Some(Reason::CodeExpired);
    match subject.state.level() >= Level::FOURTH && has_expired() {
        true => at(subject.judged.received_ms.min(subject.now_ms)),
        false => now,
    }
}

/// Whether the plan accepts the way in which a phone came by its question: asked, or by a scan.
fn is_asked_so(subject: &Subject<'_>, token: &Token, sent: Option<&SentCode>) -> bool {
    match sent.and_then(|sent| sent.question.as_ref()) {
        Some(question) if question.is_scanned => {
            subject.plan.takes(CodeKind::Qr) && subject.user.is_some_and(|user| user.pin_by(&subject.policy).is_none())
        }
        _ => token.kind.code_kind() != CodeKind::Push || subject.plan.takes(CodeKind::Push),
    }
}
