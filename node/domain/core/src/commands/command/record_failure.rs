//! Rejects a login, and counts wrong codes and passwords. Issued by the node that judged the login.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    command::{
        Evaluation,
        verdict::{Subject, decide_verdict, reject},
    },
    commands::decide::Decided,
    limits,
    machine::MachineId,
    method::ClockOff,
    stored::{
        configured::DirectoryId,
        event::{Event, LoginEvent, SessionEvent, UserEvent},
        records::{ClientKind, Guesses, Policy, Token, TokenKind, User},
        state::{Delay, SourceDigest, State},
    },
    values::{
        ids::LoginDigest,
        level::Level,
        outcome::{Failure, Field, Outcome, Reason, Refusal, Verdict},
        require::require,
    },
};

/// A login failed.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordFailure {
    /// What it was judged by.
    #[n(0)]
    pub judged: Evaluation,
    /// How it failed.
    #[n(1)]
    pub failure: Failure,
    /// The phone whose clock explains a wrong code, if one does.
    #[n(2)]
    pub clock: Option<ClockOff>,
    /// The directory that refused the password, if no user has the name. The name may belong to someone who has never
    /// logged in, so the wrong password counts for the name.
    #[n(3)]
    pub refused_by: Option<DirectoryId>,
    /// A keyed digest of a wrong code that a device may have saved. The same code is counted only once.
    #[n(4)]
    pub wrong_code: Option<LoginDigest>,
}

impl RecordFailure {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        let levels = [self.judged.required_level(), self.failure.required_level()];
        let clock = self.clock.map_or(Level::FIRST, |_| Level::SECOND);
        let refused_by = self.refused_by.map_or(Level::FIRST, |_| Level::THIRD);
        let wrong_code = self.wrong_code.map_or(Level::FIRST, |_| Level::FOURTH);
        levels
            .into_iter()
            .fold(clock.max(refused_by).max(wrong_code), Level::max)
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let decided = decide_verdict(state, &self.judged, now_ms, |subject| self.judge(subject))?;
        let is_spent = decided.outcome
            == Outcome::Verdict {
                verdict: Verdict::Reject(Reason::ConversationSpent),
                replayed: false,
            };
        match is_spent {
            true => Ok(self.count_late(state, now_ms, decided)),
            false => Ok(self.with_clock(state, decided)),
        }
    }

    /// Whether a lock keeps this wrong code from being counted.
    pub fn meets_lock(&self, state: &State, user: &User, now_ms: u64) -> bool {
        let is_locked = |kind| user.guess_lock_at(kind, now_ms).is_some();
        let machine = state.machine_of_login(&self.judged);
        let is_locked_here = machine.is_some_and(|it| user.lock_at_machine(it, now_ms).is_some());
        is_locked_here || user.locked_at(now_ms) || self.open_kind(state).is_some_and(is_locked)
    }

    /// Whether this wrong code was counted before.
    pub fn repeats_code(&self, state: &State) -> bool {
        self.wrong_code.is_some_and(|code| state.knows_wrong_code(code))
    }

    /// Whether the source has to wait for longer than a verdict can take. The right password would then be rejected
    /// too, so this wrong one need not be counted.
    pub fn meets_delay(&self, state: &State, user: &User, now_ms: u64) -> bool {
        state.password_delayed(user.id, &self.judged, now_ms.saturating_add(limits::JUDGEMENT_MS))
    }

    /// The kind of client, if [`crate::plan::Plan::is_open_to_guesses`]. For use where the plan is not at hand.
    fn open_kind(&self, state: &State) -> Option<ClientKind> {
        let kind = state.client_kind(self.judged.client)?;
        let is_open = kind.is_open_to_strangers(state.level()) && self.judged.password_revision.is_none();
        (is_open && state.level() >= Level::THIRD).then_some(kind)
    }

    /// Adds to the audit how far the phone's clock is off, if that is why the login failed.
    fn with_clock(&self, state: &State, mut decided: Decided) -> Decided {
        let Some(ClockOff { token, steps }) = self.clock else {
            return decided;
        };
        let kind = state.token(token).map_or(TokenKind::DEFAULT, |token| token.kind);
        if let Some(grounds) = decided.grounds_of_reject(&[Reason::ClockOff, Reason::NotEnrolled]) {
            grounds.clock_s = kind.seconds(steps);
        }
        decided
    }

    /// Only the first of several answers to a challenge is judged. The others were guesses all the same, so they count
    /// too.
    fn count_late(&self, state: &State, now_ms: u64, mut decided: Decided) -> Decided {
        let user = self.judged.user.and_then(|(id, _)| state.user(id));
        let policy = |user: &User| state.policy_in(self.judged.client, self.judged.application, user);
        let event = match self.failure {
            Failure::WrongCode => user
                .filter(|user| user.enabled && !self.meets_lock(state, user, now_ms))
                .map(|user| match self.open_kind(state) {
                    Some(kind) => guessed(user, kind, state.machine_of_login(&self.judged), &policy(user), now_ms),
                    None => counted(user, &policy(user), now_ms),
                }),
            Failure::WrongPassword => user.map(|user| wrong_password(state, user, &self.judged, now_ms)),
            Failure::UnknownUser => self.count_for_name(state, now_ms),
            _ => None,
        };
        decided.events.splice(..0, event);
        decided
    }

    fn judge(&self, subject: &Subject<'_>) -> Result<Decided, Refusal> {
        match (self.failure, subject.user) {
            (Failure::WrongCode, Some(user)) => self.count_code(subject, user),
            (Failure::WrongPassword, Some(user)) => Ok(self.count_password(subject, user)),
            (Failure::WrongCode | Failure::WrongPassword, None) => Err(Refusal::Invalid(Field::Judgement)),
            (Failure::UnknownUser, None) => {
                let counted = self.count_for_name(subject.state, subject.now_ms);
                Ok(reject(&self.judged, Reason::UnknownUser, Vec::from_iter(counted)))
            }
            // This reject can tell that the code was right, so the limit on guesses applies to it.
            (Failure::PasswordExpired, Some(user))
                if subject.state.level() >= Level::FOURTH && subject.plan.is_locked(user, subject.now_ms) =>
            {
                Ok(reject(&self.judged, Reason::Locked, Vec::new()))
            }
            (failure, Some(user)) if failure.voids_remembered_password() && user.remembered.is_some() => {
                let forgotten = Event::User(UserEvent::PasswordForgotten { user: user.id });
                Ok(reject(&self.judged, failure.reason(), vec![forgotten]))
            }
            // The device would otherwise keep resuming the session that rests on the previous password.
            (Failure::PasswordChanged, _) => {
                let tls = self.judged.facts.network.as_ref().and_then(|it| it.session);
                let resumed = tls.and_then(|tls| subject.state.network_session_by_tls(tls));
                let ended = resumed.map(|(key, _)| Event::Session(SessionEvent::NetworkSessionEnded(key)));
                Ok(reject(&self.judged, Reason::PasswordChanged, Vec::from_iter(ended)))
            }
            (Failure::NoToken | Failure::NoPushToken, Some(user)) if has_unreachable_phone(subject, user) => {
                Ok(reject(&self.judged, Reason::FactorNotInIsolation, Vec::new()))
            }
            (Failure::NoToken, Some(user)) if has_future_token(subject, user) => {
                Ok(reject(&self.judged, Reason::NotValidYet, Vec::new()))
            }
            (failure, _) => Ok(reject(&self.judged, failure.reason(), Vec::new())),
        }
    }

    /// While the second factor is locked or the user is barred, guesses are not judged, so they do not count either.
    fn count_code(&self, subject: &Subject<'_>, user: &User) -> Result<Decided, Refusal> {
        require(subject.asks_for_code() && subject.password_settled(), Field::Judgement)?;
        if let Some(reason) = subject.barred(user) {
            // A refusal for risk tells the helpdesk that someone has proven a factor.
            let is_stranger = !subject.plan.follows_password() && subject.plan.risk().is_some_and(|it| it.is_refusal());
            let reason = if is_stranger { Reason::WrongCode } else { reason };
            return Ok(reject(&self.judged, reason, Vec::new()));
        }
        let mut events = Vec::from_iter(self.wrong_code.map(LoginEvent::WrongCodeRemembered).map(Event::Login));
        if self.repeats_code(subject.state) {
            return Ok(reject(&self.judged, Reason::CodeRepeated, events));
        }
        events.push(match subject.plan.is_open_to_guesses() {
            true => guessed(
                user,
                subject.plan.kind(),
                subject.plan.machine(),
                &subject.policy,
                subject.now_ms,
            ),
            false => counted(user, &subject.policy, subject.now_ms),
        });
        let Some(ClockOff { token, steps }) = self.clock else {
            return Ok(reject(&self.judged, Reason::WrongCode, events));
        };
        let is_theirs = |token: &Arc<Token>| token.user == user.id && matches!(token.kind, TokenKind::Totp { .. });
        let is_in_reach = steps.unsigned_abs() <= limits::CLOCK_OFF_MAX.unsigned_abs();
        let is_own_clock = subject.state.token(token).is_some_and(is_theirs);
        require(is_in_reach && is_own_clock, Field::Judgement)?;
        events.push(Event::Login(LoginEvent::ClockNoticed { token, steps }));
        Ok(reject(&self.judged, Reason::ClockOff, events))
    }

    /// Wrong passwords delay their own source only, and never count towards the lock of the second factor.
    fn count_password(&self, subject: &Subject<'_>, user: &User) -> Decided {
        let counted = wrong_password(subject.state, user, &self.judged, subject.now_ms);
        reject(&self.judged, Reason::WrongPassword, vec![counted])
    }

    /// Counts a password that a directory refused for a name that no user has. It makes no difference whether the name
    /// exists in the directory, so the delay does not reveal that.
    fn count_for_name(&self, state: &State, now_ms: u64) -> Option<Event> {
        let name = self.refused_by.and(self.judged.absent.as_ref())?;
        let source = SourceDigest::of(&self.judged, state.level()).with_name(name);
        let previous = state.memory().name_delays.find_at(&source, state.expiry_time_ms());
        let delay = Delay::after(previous, now_ms);
        Some(Event::Login(LoginEvent::WrongPasswordCountedForName { source, delay }))
    }
}

/// Whether the user has a phone that is not asked, because the node is isolated.
fn has_unreachable_phone(subject: &Subject<'_>, user: &User) -> bool {
    let mut tokens = subject.state.tokens_of(user.id);
    subject.state.isolation().is_some() && tokens.any(|it| it.kind == TokenKind::Push && it.active_at(subject.now_ms))
}

/// Whether the user has a suitable token that is not valid yet.
fn has_future_token(subject: &Subject<'_>, user: &User) -> bool {
    let mut tokens = subject.state.tokens_of(user.id);
    tokens.any(|token| token.waits_at(subject.now_ms) && subject.plan.takes(token.kind.code_kind()))
}

/// Counts another wrong password from its source.
fn wrong_password(state: &State, user: &User, judged: &Evaluation, now_ms: u64) -> Event {
    let (user, source) = (user.id, state.password_source(user.id, judged));
    let previous = state.memory().delays.find_at(&(user, source), state.expiry_time_ms());
    let delay = Delay::after(previous, now_ms);
    Event::Login(LoginEvent::WrongPasswordCounted { user, source, delay })
}

/// Counts a wrong code that anyone could have entered. It locks only logins without a password, and voids nothing.
pub(super) fn guessed(
    user: &User,
    kind: ClientKind,
    machine: Option<MachineId>,
    policy: &Policy,
    now_ms: u64,
) -> Event {
    if let Some(counts) = machine.and_then(|it| user.after_guess_at(it, policy, now_ms)) {
        return Event::Login(LoginEvent::MachineGuessesCounted(user.id, counts));
    }
    let failures = user.guesses_at(kind).map_or(0, |it| it.failures).saturating_add(1);
    let is_locked = failures >= policy.max_code_failures;
    let guesses = Guesses {
        failures: if is_locked { 0 } else { failures },
        locked_until_ms: is_locked.then(|| policy.lock_end_ms(now_ms)),
    };
    Event::Login(LoginEvent::GuessesCounted(user.id, kind, Some(guesses)))
}

/// Counts another wrong code, or locks the user if it was one too many.
pub(crate) fn counted(user: &User, policy: &Policy, now_ms: u64) -> Event {
    let (user, failures) = (user.id, user.code_failures.saturating_add(1));
    let until_ms = policy.lock_end_ms(now_ms);
    match failures >= policy.max_code_failures {
        true => Event::Login(LoginEvent::UserLocked { user, until_ms }),
        false => Event::Login(LoginEvent::WrongCodeCounted { user, failures }),
    }
}
