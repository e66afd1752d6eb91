//! Makes a code the only valid code of a token, to be sent. Issued by the node that judged a login which requires one,
//! or that received an administrator's request. A phone is asked in the same way: its question takes the place of the
//! code, and nothing is sent.
//!
//! This is the only place that prevents a code from being sent twice: a request has one code, whichever node queued it
//! first. That node finds its own code in the outcome and sends it; the others do not. If it dies before sending, no
//! one knows the code, and the user has to request another.

use minicbor::{Decode, Encode};

use crate::{
    audit::SendEntry,
    command::{
        Actor, Evaluation, Owner,
        verdict::{Subject, decide_verdict, reject},
    },
    commands::decide::Decided,
    limits,
    login::QrOffer,
    method,
    stored::{
        configured::ClientId,
        event::{Event, MessageEvent, UserEvent},
        permissions::Permission,
        records::{Dispatch, PhoneQuestion, SentCode, Standing, StartedLogin, Token, TokenKind, User},
        state::{SendCount, State},
    },
    values::{
        ids::{CodeId, ConversationId, Fingerprint, NodeId, Revision, Sealed, TokenId, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Outcome, Reason, Refusal},
        require::{is_sealed, require},
    },
};

/// Makes this code the only valid one for the token. A repeated request gets its first code again, and nothing more is
/// queued.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct QueueCode {
    /// What asks for the code. For a login: derived from its conversation and the number of codes sent in it before.
    /// For an administrator: random.
    #[n(0)]
    pub request: Fingerprint,
    /// On whose behalf.
    #[n(1)]
    pub asker: CodeRequester,
    /// The token whose address the code is sent to.
    #[n(2)]
    pub token: TokenId,
    /// The revision of the token when its address was read.
    #[n(3)]
    pub token_revision: Revision,
    /// Random: the code's ID.
    #[n(4)]
    pub code: CodeId,
    /// The sealed verifier of the code.
    #[n(5)]
    pub verifier: Sealed,
    /// Keyed digest of the first digits of a telephone number; messages are counted per region by it.
    #[cbor(n(6), with = "minicbor::bytes")]
    pub prefix: Option<[u8; 16]>,
    /// Whether the user chose this token among others. It will then be offered first.
    #[n(7)]
    pub chosen: bool,
    /// The node that sends it.
    #[n(8)]
    pub node: NodeId,
    /// The user's other phones, which a login asks the same question.
    #[n(9)]
    pub other_phones: Option<Box<[TokenId]>>,
}

/// On whose behalf a code is sent.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
#[expect(
    clippy::large_enum_variant,
    reason = "nearly all are logins, and one lives as long as its command"
)]
pub enum CodeRequester {
    /// A login that has proven the factors before the code.
    #[n(0)]
    Login {
        /// What it was judged by; `user` is set.
        #[n(0)]
        judged: Evaluation,
        /// The login's conversation, even if this is its first packet.
        #[n(1)]
        conversation: ConversationId,
    },
    /// An administrator who wants to test the token.
    #[n(1)]
    Administrator(#[n(0)] Actor),
    /// An agent who wants to know who is calling.
    #[n(13)]
    Helpdesk(#[n(0)] Actor),
    /// The phone itself, which has scanned the QR code of this login.
    #[n(45)]
    Scan(#[n(0)] QrOffer),
    /// The session of a user who is registering the address.
    #[n(23)]
    Owner(#[n(0)] Actor),
    /// A login at this client has used up the token's previous code, and this one is for the next login.
    #[n(46)]
    Advance(#[n(0)] ClientId),
}

impl CodeRequester {
    fn required_level(&self) -> Level {
        match self {
            CodeRequester::Login { judged, .. } => judged.required_level(),
            CodeRequester::Administrator(_) => Level::FIRST,
            CodeRequester::Helpdesk(_) | CodeRequester::Owner(_) | CodeRequester::Scan(_) => Level::SECOND,
            CodeRequester::Advance(_) => Level::THIRD,
        }
    }
}

impl QueueCode {
    /// See [`crate::Command::required_level`].
    pub(super) fn required_level(&self) -> Level {
        match self.other_phones {
            Some(_) => LevelRule::AllPhones.level().max(self.asker.required_level()),
            None => self.asker.required_level(),
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(dispatch) = state.memory().dispatches.find(&self.request) {
            return Ok(queued(dispatch.code, Vec::new()));
        }
        require(is_sealed(&self.verifier), Field::Verifier)?;
        match &self.asker {
            CodeRequester::Login { judged, .. } => {
                decide_verdict(state, judged, now_ms, |subject| self.for_login(subject, judged))
            }
            CodeRequester::Helpdesk(actor) => self.for_helpdesk(state, actor, now_ms),
            CodeRequester::Scan(offer) => self.for_scan(state, offer, now_ms),
            CodeRequester::Advance(client) => self.in_advance(state, *client, now_ms),
            CodeRequester::Owner(actor) => self.for_owner(state, *actor, now_ms),
            CodeRequester::Administrator(actor) => {
                let owner = state.token(self.token).map(|token| token.user);
                actor.may_help(state, Permission::SendCodes, owner.unwrap_or_default())?;
                self.for_administrator(state, now_ms)
            }
        }
    }

    fn for_login(&self, subject: &Subject<'_>, judged: &Evaluation) -> Result<Decided, Refusal> {
        let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let token = self.token(subject.state)?;
        if token.user != user.id || !subject.plan.takes(token.kind.code_kind()) || !subject.password_settled() {
            return Err(Refusal::Invalid(Field::Judgement));
        }
        let is_question = subject.plan.questions(token);
        let question = is_question.then(|| question(subject, user)).transpose()?;
        let is_deferred = |reason| {
            subject.state.level() >= Level::FOURTH && subject.plan.defers(reason, subject.client, user, subject.now_ms)
        };
        if let Some(reason) = subject.barred(user).filter(|reason| !is_deferred(*reason)) {
            return Ok(reject(judged, reason, Vec::new()));
        }
        if is_question && subject.state.isolation().is_some() {
            return Ok(reject(judged, Reason::FactorNotInIsolation, Vec::new()));
        }
        let usable = method::usable(subject.state.tokens_of(user.id), subject.now_ms);
        if !usable.iter().any(|usable| usable.id == token.id) {
            let reason = match token.waits_at(subject.now_ms) {
                true => Reason::NotValidYet,
                false => Reason::NoToken,
            };
            return Ok(reject(judged, reason, Vec::new()));
        }
        let (state, machine) = (subject.state, subject.plan.machine());
        if token.kind == TokenKind::Push && state.are_phones_quiet(user.id, judged.client, machine, subject.now_ms) {
            return Err(Refusal::SendLimit);
        }
        let mut events = vec![self.queue(subject.state, token, question, subject.now_ms)?];
        if let Some(others) = &self.other_phones {
            let is_phone = |id: &TokenId| usable.iter().any(|it| it.id == *id && it.kind == TokenKind::Push);
            require(
                others.len() < limits::TOKENS_PER_USER && is_phone(&token.id),
                Field::Judgement,
            )?;
            // A phone may have gone out of use since the login was evaluated.
            let (asked, others) = (token.id, others.iter().copied().filter(is_phone).collect());
            events.push(Event::Message(MessageEvent::QuestionShared { asked, others }));
        }
        // A machine has proven nothing yet, and a client without challenges may be unable to use its choice.
        if self.chosen && user.preferred != Some(token.id) && !subject.state.is_machine_client(judged.client) {
            events.push(Event::User(UserEvent::PreferenceNoted {
                user: user.id,
                preferred: Some(token.id),
            }));
        }
        Ok(queued(self.code, events))
    }

    /// Never replaces a code that its user may already have: only a login makes room for the next one.
    fn in_advance(&self, state: &State, client: ClientId, now_ms: u64) -> Result<Decided, Refusal> {
        let token = self.token(state)?;
        let is_due = state.takes_advance_codes(client) && state.advance_code(token.id).is_none();
        Refusal::NotAllowed.unless(is_due && token.keeps_messages() && token.active_at(now_ms))?;
        Ok(queued(self.code, vec![self.queue(state, token, None, now_ms)?]))
    }

    /// An unverified token is allowed too: its first code has to be sent before anyone can enter it.
    fn for_administrator(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let token = self.token(state)?;
        require(token.kind.channel().is_some(), Field::Judgement)?;
        if !matches!(token.standing, Standing::Unverified | Standing::Enabled) || token.expired_at(now_ms) {
            return Err(Refusal::NotAllowed);
        }
        Ok(queued(self.code, vec![self.queue(state, token, None, now_ms)?]))
    }

    fn for_helpdesk(&self, state: &State, actor: &Actor, now_ms: u64) -> Result<Decided, Refusal> {
        let token = self.token(state)?;
        actor.may_help(state, Permission::IdentifyCallers, token.user)?;
        if !state.identifies_caller(token, now_ms) {
            return Err(Refusal::NotAllowed);
        }
        let user = state.user(token.user).ok_or(Refusal::NotAllowed)?;
        let question = (token.kind == TokenKind::Push).then(|| PhoneQuestion::about_call(user, now_ms));
        Ok(queued(self.code, vec![self.queue(state, token, question, now_ms)?]))
    }

    /// Whether the user may log in is left to the verdict. A login has one request, so only its first scan counts.
    fn for_scan(&self, state: &State, offer: &QrOffer, now_ms: u64) -> Result<Decided, Refusal> {
        let token = self.token(state)?;
        if self.request != QrOffer::request(offer.conversation) || offer.station.len() > limits::FACT_BYTES {
            return Err(Refusal::Invalid(Field::Judgement));
        }
        let is_phone = token.kind == TokenKind::Push && token.active_at(now_ms);
        Refusal::NotAllowed.unless(is_phone && state.user(token.user).is_some_and(|user| offer.is_for(user)))?;
        // A code that would outlive the memory of its scan comes from a clock that was ahead.
        let is_open = (now_ms..now_ms.saturating_add(limits::DISPATCH_MEMORY_MS)).contains(&offer.expires_ms);
        let epochs = state.epochs(offer.client, token.user);
        let epochs = epochs.filter(|_| is_open && !state.is_spent(offer.conversation));
        let question = PhoneQuestion::about_scan(offer, epochs.ok_or(Refusal::NotFound)?, now_ms);
        let event = self.queue(state, token, Some(question), now_ms)?;
        Ok(queued(self.code, vec![event]))
    }

    /// The user has typed the address, and it may be anyone's. So there are tighter limits besides the usual ones.
    fn for_owner(&self, state: &State, actor: Actor, now_ms: u64) -> Result<Decided, Refusal> {
        let user = Owner::of(state, actor, self.node, now_ms)?.awaited(self.token)?.user;
        let share = state.policy().sends_per_prefix.div_ceil(limits::UNCONFIRMED_SHARE);
        let mut bounds = vec![(SendCount::of_user(user, now_ms), limits::UNCONFIRMED_SENDS_PER_DAY)];
        bounds.extend(self.prefix.map(|prefix| (SendCount::of_prefix(&prefix, now_ms), share)));
        for (count, most) in &bounds {
            Refusal::SendLimit.unless(state.memory().sends(count.unconfirmed()) < *most)?;
        }
        let mut decided = self.for_administrator(state, now_ms)?;
        let counts = bounds.iter().map(|(count, _)| count.unconfirmed());
        decided.events.push(Event::counted(counts));
        Ok(decided)
    }

    fn token<'a>(&self, state: &'a State) -> Result<&'a Token, Refusal> {
        let token = state.token(self.token).ok_or(Refusal::Stale)?;
        Refusal::Stale.unless(token.revision == self.token_revision)?;
        require(token.kind.is_on_request(), Field::Judgement)?;
        Ok(token)
    }

    /// The message, if it is within all limits. Questions to phones count as messages: someone who knows the password
    /// must not be able to wear the user down with them.
    fn queue(
        &self,
        state: &State,
        token: &Token,
        question: Option<PhoneQuestion>,
        now_ms: u64,
    ) -> Result<Event, Refusal> {
        let (memory, policy) = (state.memory(), state.policy());
        Refusal::LimitReached.unless(memory.has_room_to_send())?;
        let entry = self.entry(token, question.is_some());
        let nas_identifier = entry.facts.as_ref().and_then(|it| it.nas_identifier.as_deref());
        let own = |count: SendCount, most| match entry.client {
            Some(client) => count.budgets(state, client, state.machine_of(client, nas_identifier), most),
            None => vec![(count, most)],
        };
        let mut budgets = own(SendCount::of_user(token.user, now_ms), policy.sends_per_user);
        if let Some(prefix) = &self.prefix {
            budgets.extend(own(SendCount::of_prefix(prefix, now_ms), policy.sends_per_prefix));
        }
        Refusal::SendLimit.unless(memory.is_within(&budgets))?;
        let lasts_ms = match token.kind.channel() {
            None => limits::QUESTION_MS,
            Some(_) => policy
                .advance_code_ms
                .filter(|_| entry.is_advance)
                .unwrap_or(policy.sent_code_ms),
        };
        Ok(Event::Message(MessageEvent::CodeQueued {
            code: SentCode {
                id: self.code,
                verifier: self.verifier.clone(),
                request: self.request,
                conversation: self.conversation(),
                node: self.node,
                expires_ms: now_ms.saturating_add(lasts_ms),
                question,
                login: self.login(state, now_ms),
            },
            dispatch: self.dispatch(token.user),
            counts: budgets.into_iter().map(|(count, _)| count).collect(),
            entry,
        }))
    }

    fn login(&self, state: &State, now_ms: u64) -> Option<StartedLogin> {
        let CodeRequester::Login { judged, .. } = &self.asker else {
            return None;
        };
        let client = state.client(judged.client)?;
        Some(StartedLogin {
            digest: judged.login?,
            until_ms: now_ms.saturating_add(client.same_login_ms()),
        })
    }

    fn conversation(&self) -> Option<ConversationId> {
        match &self.asker {
            CodeRequester::Login { conversation, .. } => Some(*conversation),
            CodeRequester::Scan(offer) => Some(offer.conversation),
            CodeRequester::Administrator(_)
            | CodeRequester::Helpdesk(_)
            | CodeRequester::Owner(_)
            | CodeRequester::Advance(_) => None,
        }
    }

    fn dispatch(&self, user: UserId) -> Dispatch {
        Dispatch {
            code: self.code,
            token: self.token,
            user,
            node: self.node,
            report: None,
        }
    }

    fn entry(&self, token: &Token, is_question: bool) -> SendEntry {
        let (actor, client, facts) = match &self.asker {
            CodeRequester::Login { judged, .. } => (None, Some(judged.client), Some(judged.facts.clone())),
            CodeRequester::Scan(offer) => (None, Some(offer.client), None),
            CodeRequester::Advance(client) => (None, Some(*client), None),
            CodeRequester::Administrator(actor) | CodeRequester::Helpdesk(actor) | CodeRequester::Owner(actor) => {
                (Some(*actor), None, None)
            }
        };
        SendEntry {
            code: self.code,
            token: token.id,
            user: token.user,
            channel: token.kind.channel(),
            is_advance: matches!(self.asker, CodeRequester::Advance(_)),
            is_link: is_question && token.kind.channel().is_some(),
            node: self.node,
            actor,
            client,
            facts,
        }
    }
}

/// The question for the phone. It is asked only after the password, so that strangers cannot bother the user, and not
/// where codes require a PIN, because a PIN cannot be entered there.
fn question(subject: &Subject<'_>, user: &User) -> Result<PhoneQuestion, Refusal> {
    if !subject.plan.may_ask_phone(subject.client, user, &subject.policy) {
        return Err(Refusal::Invalid(Field::Judgement));
    }
    let epochs = subject.state.epochs(subject.client.id, user.id).ok_or(Refusal::Stale)?;
    let is_numbered = subject.plan.has_prompts();
    let (now_ms, level) = (subject.now_ms, subject.state.level());
    Ok(PhoneQuestion {
        machine: subject.plan.machine(),
        ..PhoneQuestion::of(subject.judged, epochs, is_numbered, now_ms, level)
    })
}

fn queued(code: CodeId, events: Vec<Event>) -> Decided {
    Decided::new(Outcome::Queued { code }, events)
}
