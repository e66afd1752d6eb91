//! Steps: what only the shell can do. Answering a step consumes it.

use std::sync::Arc;

use zeroize::Zeroizing;

use crate::{
    command::{CodeProof, CodeRequester, Command, Failure, QueueCode},
    gate::Admission,
    login::{
        AwaitApprovers, AwaitPhone, ChallengeKind, CheckNewPassword, Conversation, EnrolToken, MakeKey, Proven,
        SetNewPassword, ShowNumber,
        attempt::Attempt,
        conversation::TypedInput,
        factor,
        machine::Machine,
        qr::{self, QrOffer},
        renewal,
        sending::{self, Sent},
    },
    method::{self, Code, Use, verifier},
    stored::{
        configured::{Directory, Factor, Portal, RememberedPassword},
        records::{CodeKind, CodeKinds, Evaluation, Pin, SentCode, Token, TokenKind},
        state::State,
    },
    values::{
        ids::{CodeId, Sealed, TokenId, UserId},
        level::LevelRule,
        outcome::{Outcome, Reason, Refusal},
    },
};

/// What the shell has to do next.
#[must_use]
pub enum Step {
    /// Check a password against its verifier.
    CheckPassword(CheckPassword),
    /// Compare a code with those of the user's tokens.
    MatchCode(MatchCode),
    /// Generate a code and have it queued. Send it if it is the one that was queued.
    SendCode(SendCode),
    /// Unseal the number of a question; it is shown to the user.
    ShowNumber(ShowNumber),
    /// Wait for the phone's answer.
    HearPhone(AwaitPhone),
    /// Tell the approvers, unless another node has, and wait for their answers.
    HearApprovers(AwaitApprovers),
    /// Generate the key of a first token; it is shown to the user.
    MakeKey(MakeKey),
    /// Create a first token, if its code is right.
    EnrolToken(EnrolToken),
    /// Check a new password.
    CheckNewPassword(CheckNewPassword),
    /// Set a new password.
    RenewPassword(SetNewPassword),
    /// Write a command to the log.
    Propose(Propose),
    /// Seal the State attribute that the next packet must return.
    SealState(Box<SealState>),
    /// The state has changed: wait for it, then start over with the same request.
    JudgeAgain,
    /// Reply.
    Finish(Decision),
}

impl Step {
    pub(super) fn propose(command: Command) -> Step {
        Step::Propose(Propose {
            command: Box::new(command),
            skipped_checks: 0,
            challenge: None,
            missing_token: None,
        })
    }

    pub(super) fn challenge(conversation: Conversation, prompt: Prompt) -> Step {
        Step::SealState(Box::new(SealState::new(conversation, prompt)))
    }
}

/// The reply.
#[derive(Debug, PartialEq, Eq)]
pub enum Decision {
    /// Access-Accept.
    Accept(Admission),
    /// Access-Reject with [`Reason::reply_text`].
    Reject {
        /// The reason, for metrics and logs; never for the wire.
        reason: Reason,
    },
    /// Access-Challenge.
    Challenge {
        /// The State attribute.
        state: Vec<u8>,
        /// Reply-Message: at most [`crate::limits::PROMPT_BYTES`].
        message: Box<str>,
        /// Whether the answer must not be shown while it is typed.
        is_secret: bool,
        /// The same as the message, for a page.
        asks: ChallengeKind,
    },
    /// No reply at all, so that the client tries another node.
    Silent,
}

/// Check a password against its verifier.
pub struct CheckPassword {
    pub(super) machine: Machine,
}

impl CheckPassword {
    /// The user whose password it is; none if no user has the name.
    pub fn user(&self) -> Option<UserId> {
        self.machine.attempt.user().map(|user| user.id)
    }

    /// The directory to ask; none if the password is kept here. A name that is unknown here may exist there: then
    /// create the user ([`crate::change::SyncPerson`]) and start the login again.
    pub fn directory(&self) -> Option<&Arc<Directory>> {
        self.machine.attempt.directory.as_ref()
    }

    /// The name to ask the directory about.
    pub fn name(&self) -> &str {
        let attempt = &self.machine.attempt;
        match (&attempt.account, &attempt.request.user) {
            (Some(account), _) => account.user.directory_name(),
            (None, name) => name.as_ref().map_or("", |name| &name.name),
        }
    }

    /// The sealed verifier. If there is none, do the same work against a stand-in.
    pub fn verifier(&self) -> Option<&Sealed> {
        self.machine.attempt.user()?.password.as_ref()
    }

    /// What the user typed.
    pub fn candidate(&self) -> &[u8] {
        self.machine.typed()
    }

    /// Whether the source has to wait after wrong passwords. The right one must then cost the same work as a wrong one.
    pub fn is_delayed(&self) -> bool {
        self.machine.attempt.password_delayed
    }

    /// Continues with the result of the comparison. Without a verifier, the password is always wrong.
    pub fn answer(self, right: bool) -> Step {
        let right = right && self.verifier().is_some() && self.directory().is_none();
        self.machine.settle_password(right)
    }

    /// The remembered password. Use it if no controller of the directory answers, and only then.
    pub fn recalled(&self) -> Option<&RememberedPassword> {
        self.machine.attempt.recalled()
    }

    /// Continues with the directory's answer. For an unknown name, the password is always wrong.
    pub fn answer_of_directory(mut self, said: DirectoryVerdict) -> Step {
        let right = matches!(said, DirectoryVerdict::Right | DirectoryVerdict::Due)
            && self.user().is_some()
            && self.directory().is_some();
        if right && said == DirectoryVerdict::Due {
            self.machine.attempt.due_there = Some(TypedInput::new(self.machine.typed()));
            if let Some(conversation) = self.machine.attempt.renewing {
                return renewal::begin_after_factors(self.machine.attempt, conversation);
            }
        }
        match said {
            DirectoryVerdict::Refuses(failure) => self.machine.attempt.fail(failure),
            DirectoryVerdict::Recalled => {
                let at_ms = self.recalled().map(|remembered| remembered.at_ms);
                self.machine.attempt.recalled_ms = at_ms;
                self.machine.settle(at_ms.map(Proven::Recalled))
            }
            DirectoryVerdict::Right | DirectoryVerdict::Due | DirectoryVerdict::Wrong => {
                self.machine.settle(right.then_some(Proven::Password))
            }
        }
    }
}

/// A directory's answer about a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DirectoryVerdict {
    /// It is right, and the account may log in.
    Right,
    /// It is right but must be changed before the user can log in. The change can be made from here.
    Due,
    /// It is wrong, or no one has the name.
    Wrong,
    /// The account may not log in.
    Refuses(Failure),
    /// None of the directory's controllers answers, and the password matches the remembered one.
    Recalled,
}

/// Compare a code with those of the user's tokens.
pub struct MatchCode {
    pub(super) machine: Machine,
}

impl MatchCode {
    /// The user's tokens whose codes are accepted, without those already used in this login; empty if no user has the
    /// name.
    pub fn candidates(&self) -> impl DoubleEndedIterator<Item = &Arc<Token>> {
        let Machine { attempt, proofs, .. } = &self.machine;
        let part = self.machine.part().into_iter();
        part.flat_map(move |part| sending::unproven(attempt, part.factor, proofs))
    }

    /// The user's input as typed, including the PIN.
    pub fn code(&self) -> &[u8] {
        self.machine.typed()
    }

    /// Finds the token that has this code, and what the code uses up; an unused code is preferred. `open` unseals a
    /// secret; what it cannot unseal matches nothing.
    pub fn matching(&self, mut open: impl FnMut(Opening<'_>) -> Option<Zeroizing<Vec<u8>>>) -> Option<(TokenId, Use)> {
        let attempt = &self.machine.attempt;
        let account = attempt.account.as_ref();
        let (first, next) = self.machine.codes();
        let typed = Code::read(first);
        let (pin, typed) = typed.behind_pin(account.map_or(0, factor::pin_digits))?;
        if self.candidates().next().is_none() {
            let (secret, at) = (open(Opening::StandIn).unwrap_or_default(), attempt.moment(TokenId(0)));
            let _same_work = method::of(CodeKind::Totp).find(&Token::stand_in(), &secret, &typed, at);
            return None;
        }
        let (mut fresh, mut spent) = (None, None);
        for (token, sent) in self.candidates().flat_map(|token| sending::sources(attempt, token)) {
            let opening = sent.map_or(Opening::Token(token), Opening::Sent);
            let Some(secret) = open(opening) else { continue };
            let (method, at) = (method::of_token(token), attempt.moment(token.id).after(sent));
            let used = match next {
                None => method.find(token, &secret, &typed, at),
                Some(next) => attempt.in_step(token, &secret, [&typed, next]),
            };
            if let Some(used) = used {
                let found = match method.refuse(token, used, at) {
                    None => &mut fresh,
                    Some(_) => &mut spent,
                };
                found.get_or_insert((token.id, used));
            }
        }
        // Checked after the codes, so that a wrong PIN takes as long as a right one.
        let right = self.is_pin_right(pin, &mut open);
        fresh.or(spent).filter(|_| right)
    }

    /// Whether this match is an unused code that follows a password which must be changed.
    pub fn follows_due_password(&self, (id, used): (TokenId, Use)) -> bool {
        let attempt = &self.machine.attempt;
        let is_unused = |token: &Arc<Token>| {
            method::of_token(token)
                .refuse(token, used, attempt.moment(id))
                .is_none()
        };
        attempt.is_password_due(&self.machine.proofs) && self.candidates().any(|it| it.id == id && is_unused(it))
    }

    /// Whether this is the PIN that the user needs in front of the code, if any.
    pub(super) fn is_pin_right(
        &self,
        pin: &[u8],
        open: &mut impl FnMut(Opening<'_>) -> Option<Zeroizing<Vec<u8>>>,
    ) -> bool {
        let account = self.machine.attempt.account.as_ref();
        account.is_none_or(|account| match &account.pin {
            None => true,
            Some(known) => open(Opening::Pin(account.user.id, known))
                .is_some_and(|verifier| verifier::place(&verifier, pin).is_some()),
        })
    }

    /// Continues with the result: the token that has this code, and what the code uses up.
    pub fn answer(self, matched: Option<(TokenId, Use)>) -> Step {
        let proof = matched.and_then(|(id, used)| {
            let token = self.candidates().find(|token| token.id == id)?;
            Some(Proven::Code(CodeProof {
                token: id,
                revision: token.revision,
                used,
            }))
        });
        self.machine.settle(proof)
    }
}

/// A sealed value that a code is compared with.
#[derive(Debug, Clone, Copy)]
pub enum Opening<'a> {
    /// The secret of a token.
    Token(&'a Token),
    /// The verifier of a code that was sent.
    Sent(&'a SentCode),
    /// The verifier of a user's PIN.
    Pin(UserId, &'a Pin),
    /// A stand-in secret, for the same work if the user has no token.
    StandIn,
}

/// Generate a code and have it queued. Send it if it is the one that was queued. For a phone, the code is the number
/// that the user enters there, and nothing is sent.
pub struct SendCode {
    pub(super) attempt: Box<Attempt>,
    /// What this packet has proven.
    pub(super) proofs: Vec<Proven>,
    /// The factor that the code is for.
    pub(super) factor: Factor,
    pub(super) token: Arc<Token>,
    /// The phones that are asked together with that one.
    other_phones: Vec<Arc<Token>>,
    /// Whether the user asked for the code, rather than getting it by default.
    chosen: bool,
    /// Whether the challenge says that no code can be sent.
    pub(super) is_undeliverable: bool,
}

/// A code that the shell has generated, and what it knows about the address.
#[derive(Debug, Clone)]
pub struct NewCode {
    /// Random.
    pub id: CodeId,
    /// The sealed verifier of the code.
    pub verifier: Sealed,
    /// Keyed digest of the first digits of a telephone number; none if sending is free of charge.
    pub prefix: Option<[u8; 16]>,
}

impl SendCode {
    pub(super) fn new(
        attempt: Box<Attempt>,
        proofs: Vec<Proven>,
        factor: Factor,
        token: Arc<Token>,
        chosen: bool,
    ) -> Self {
        SendCode {
            attempt,
            proofs,
            factor,
            token,
            other_phones: Vec::new(),
            chosen,
            is_undeliverable: false,
        }
    }

    /// For a token that the user has not picked from a menu. If it is a phone, the user may be holding another.
    pub(super) fn with_all_phones(mut self) -> Self {
        if self.token.kind == TokenKind::Push && self.attempt.level.has(LevelRule::AllPhones) {
            self.other_phones = sending::phones(&self.attempt, self.factor, &self.proofs);
            self.other_phones.retain(|phone| phone.id != self.token.id);
        }
        self
    }

    /// Leaves out the phones whose approval the verdict would not accept, unless that leaves none.
    pub fn check_phones(&mut self, state: &State) {
        let plan = &self.attempt.plan;
        let counts = |phone: &Arc<Token>| {
            let is_too_weak = plan.needs_unlimited_token() && phone.ceiling == Some(crate::Strength::SingleFactor);
            plan.accepts_origin(state, phone) && plan.accepts_enrolment(phone) && !is_too_weak
        };
        self.other_phones.retain(counts);
        if !counts(&self.token) && !self.other_phones.is_empty() {
            self.token = self.other_phones.remove(0);
        }
    }

    /// The phones that are asked; none if a message is sent.
    pub fn phones(&self) -> impl Iterator<Item = &Arc<Token>> {
        let all = [&self.token].into_iter().chain(&self.other_phones);
        all.filter(|token| token.kind == TokenKind::Push)
    }

    /// Has the challenge say so if no message gateway serves the user.
    pub fn check_gateways(&mut self, state: &State) {
        let recipient = self.attempt.user().zip(self.token.kind.channel());
        self.is_undeliverable =
            recipient.is_some_and(|(user, channel)| state.gateways_for(user, channel).next().is_none());
    }

    /// The same if the message gateways do not take the message.
    pub fn note_undeliverable(&mut self) {
        self.is_undeliverable = true;
    }

    /// Whether a challenge follows, which says what was sent.
    pub fn has_prompt(&self) -> bool {
        self.attempt.plan.has_prompts()
    }

    /// Whether the token is asked a question: a phone, or an email address by a link.
    pub fn is_question(&self) -> bool {
        self.attempt.plan.questions(&self.token)
    }

    /// Where the link leads, if one is sent: to the portal at which the login waits, or else to the first.
    pub fn link_portal<'a>(&self, state: &'a State) -> Option<&'a Portal> {
        let Attempt { client, plan, .. } = &*self.attempt;
        if plan.kind_of(&self.token) != CodeKind::Link {
            return None;
        }
        let own = state.portal_of(client.id).or_else(|| state.login_portal(client));
        Some(own.or_else(|| state.first_portal())?)
    }

    /// The token whose address the code is sent to.
    pub fn token(&self) -> &Token {
        &self.token
    }

    /// The command to propose. While the outcome is unknown, propose the same again: it is queued only once. Send the
    /// code if [`Outcome::Queued`] names it; otherwise discard it.
    pub fn command(&self, code: NewCode) -> Command {
        let conversation = self.attempt.conversation_id();
        Command::QueueCode(QueueCode {
            request: Conversation::send_request(conversation, self.attempt.sends()),
            asker: CodeRequester::Login {
                judged: self.attempt.judged(),
                conversation,
            },
            token: self.token.id,
            token_revision: self.token.revision,
            code: code.id,
            verifier: code.verifier,
            prefix: code.prefix,
            chosen: self.chosen,
            other_phones: (!self.other_phones.is_empty()).then(|| self.other_phones.iter().map(|it| it.id).collect()),
            node: self.attempt.request.node,
        })
    }

    /// Continues with the outcome.
    pub fn answer(self, outcome: &Outcome) -> Step {
        match outcome {
            Outcome::Queued { code } if self.is_question() => match self.attempt.plan.has_prompts() {
                true => Step::ShowNumber(ShowNumber::new(self, *code)),
                false => Step::HearPhone(AwaitPhone::new(self, *code)),
            },
            Outcome::Queued { .. } => self.challenge(),
            Outcome::Refused(Refusal::SendLimit) => self.over_limit(),
            outcome => after_outcome(outcome, &self.attempt.judged()),
        }
    }

    fn challenge(self) -> Step {
        let Some(user) = self.attempt.user().filter(|_| self.attempt.plan.has_prompts()) else {
            return self.attempt.fail(Failure::CodeSent);
        };
        let sent = match self.is_undeliverable {
            true => Sent::Undeliverable(&self.token),
            false => Sent::Code(&self.token),
        };
        let prompt = sending::prompt(&self.attempt, self.factor, &self.proofs, sent);
        let conversation = self.attempt.conversation_after_send(user, &self.proofs);
        Step::challenge(conversation, prompt)
    }

    /// A user who did not ask for the message can still use another code.
    fn over_limit(self) -> Step {
        let another = sending::others(&self.attempt, self.factor, &self.proofs)
            || self.attempt.takes_passkey(self.factor)
            || qr::is_offered(&self.attempt, self.factor, &self.proofs);
        let may_continue = another && !self.chosen && self.attempt.plan.has_prompts();
        let Some(user) = self.attempt.user().filter(|_| may_continue) else {
            let is_quiet = self.attempt.account.as_ref().is_some_and(|account| account.is_quiet);
            return self.attempt.fail(match is_quiet && self.token.kind == TokenKind::Push {
                true => Failure::PhoneQuiet,
                false => Failure::SendLimit,
            });
        };
        let prompt = sending::prompt(&self.attempt, self.factor, &self.proofs, Sent::Nothing);
        let conversation = self.attempt.conversation_after(user, &self.proofs);
        Step::challenge(conversation, prompt)
    }
}

/// Write a command to the log.
pub struct Propose {
    command: Box<Command>,
    skipped_checks: usize,
    challenge: Option<Box<SealState>>,
    missing_token: Option<MissingToken>,
}

/// A user has proven the earlier factors, and has no token for the next. A page may say so, because a challenge would
/// have revealed as much.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingToken {
    /// The user.
    pub user: UserId,
    /// The kinds of code of which one would do.
    pub kinds: CodeKinds,
}

impl Propose {
    pub(super) fn skipping(self, skipped_checks: usize) -> Self {
        Propose { skipped_checks, ..self }
    }

    pub(super) fn followed_by(self, challenge: Option<SealState>) -> Self {
        let challenge = challenge.map(Box::new);
        Propose { challenge, ..self }
    }

    pub(super) fn for_lack_of(self, missing_token: Option<MissingToken>) -> Self {
        Propose { missing_token, ..self }
    }

    /// What the user may be told, if the verdict is [`Reason::NoToken`].
    pub fn missing_token(&self) -> Option<MissingToken> {
        self.missing_token
    }

    /// The challenge to send in place of the reject, once the failure has been counted.
    pub fn take_challenge(&mut self) -> Option<Box<SealState>> {
        self.challenge.take()
    }

    /// How many password checks a wrong password would have caused, if the login failed without any.
    pub fn skipped_checks(&self) -> usize {
        self.skipped_checks
    }

    /// The command to propose. While the outcome is unknown, propose the same again: it is judged only once.
    pub fn command(&self) -> &Command {
        &self.command
    }

    /// Continues with the outcome.
    pub fn answer(self, outcome: &Outcome) -> Step {
        match outcome {
            // The accept is held back for approval, or for a new password.
            Outcome::Queued { .. } => Step::JudgeAgain,
            outcome => {
                let judged = self.command.evaluation();
                after_outcome(outcome, judged.expect("invariant: a login proposes only verdicts"))
            }
        }
    }
}

/// What the outcome of a command means for the login.
pub(super) fn after_outcome(outcome: &Outcome, judged: &Evaluation) -> Step {
    match outcome {
        #[expect(clippy::disallowed_methods, reason = "the verdict comes from the log")]
        Outcome::Verdict { verdict, .. } => Step::Finish(match verdict.admission(judged.grantee()) {
            Ok(admission) => Decision::Accept(admission),
            Err(reason) => Decision::Reject { reason },
        }),
        Outcome::Refused(Refusal::Stale) => Step::JudgeAgain,
        // Too late, a clock that is off, or no room: another node may do better, so do not reply.
        Outcome::Refused(_)
        | Outcome::Done { .. }
        | Outcome::ChangeRefused { .. }
        | Outcome::Node(_)
        | Outcome::Queued { .. } => Step::Finish(Decision::Silent),
    }
}

/// What a challenge asks for.
pub(super) struct Prompt {
    pub text: Box<str>,
    is_secret: bool,
    pub asks: ChallengeKind,
    /// What its QR code says.
    pub offer: Option<Box<QrOffer>>,
}

impl Prompt {
    /// Something that no one else may see: a password, a PIN, or a code that works more than once.
    pub fn secret(asks: ChallengeKind, text: impl Into<Box<str>>) -> Self {
        Prompt {
            is_secret: true,
            ..Prompt::plain(asks, text)
        }
    }

    /// Something that is worth nothing once it is typed.
    pub fn plain(asks: ChallengeKind, text: impl Into<Box<str>>) -> Self {
        Prompt {
            text: text.into(),
            is_secret: false,
            asks,
            offer: None,
        }
    }
}

/// Seal the State attribute that the next packet must return.
pub struct SealState {
    conversation: Conversation,
    pub(super) prompt: Prompt,
}

impl SealState {
    pub(super) fn new(conversation: Conversation, prompt: Prompt) -> Self {
        let conversation = conversation.fitted();
        SealState { conversation, prompt }
    }

    /// What to seal: the bytes of [`Conversation::to_bytes`].
    pub fn conversation(&self) -> &Conversation {
        &self.conversation
    }

    /// If the challenge names a portal, replaces its address by a link for this user.
    #[must_use]
    pub fn with_link(mut self, link: impl FnOnce(&str, UserId) -> String) -> Self {
        if let ChallengeKind::Portal(url) = &mut self.prompt.asks
            && !url.is_empty()
        {
            let link = link(url, self.conversation.user);
            self.prompt.text = self.prompt.text.replacen(&**url, &link, 1).into();
            *url = link.into();
        }
        self
    }

    /// Continues with the sealed State attribute.
    pub fn answer(self, sealed: Vec<u8>) -> Step {
        Step::Finish(Decision::Challenge {
            state: sealed,
            message: self.prompt.text,
            is_secret: self.prompt.is_secret,
            asks: self.prompt.asks,
        })
    }
}
