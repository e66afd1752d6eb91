//! What all verdicts have in common: the order in which a login is judged again, now by the replicated state.
//!
//! 1. remembered: the same request, the same answer to the same challenge, or an accepted login that its device sends
//!    again as another request gets the same verdict, and nothing is consumed. An accept is repeated only if the
//!    gate still admits it.
//! 2. spent: a different answer to a challenge that already has its verdict is rejected.
//! 3. too old, or from a clock too far ahead: refused, without a verdict.
//! 4. stale: refused if a revision that it was judged by is no longer current, or if the rules now choose another plan.
//!    The node then judges again.
//! 5. the verdict itself, which is specific to each command. An accept needs the gate's admission, and is held back if
//!    it needs approval, or a new password in a directory.
//! 6. room: every bounded table must have some, or there is no verdict.

use std::sync::Arc;

use crate::{
    command::{CodeProof, Evaluation, Method, approval, renewing_login},
    commands::decide::Decided,
    gate::{self, Admission, Basis, Remembered, Requester, admit},
    limits,
    plan::{LoginContext, Plan, PlanSummary, Waiver, plan},
    stored::{
        configured::Client,
        event::{Event, LoginEvent, SessionEvent},
        records::{ClientKind, Policy, Proof, ProvenCode, Token, TokenKind, User},
        state::{RememberedVerdict, State},
    },
    values::{
        outcome::{Field, Reason, Refusal, Verdict},
        require::require,
    },
};

/// Everything that a verdict depends on, as it is now.
#[derive(Clone)]
pub(super) struct Subject<'a> {
    pub state: &'a State,
    pub judged: &'a Evaluation,
    pub now_ms: u64,
    pub client: &'a Arc<Client>,
    pub plan: Plan,
    /// The policy, with the application's own values.
    pub policy: Policy,
    pub user: Option<&'a Arc<User>>,
}

/// Steps 1 to 4 and 6; `verdict` is step 5.
pub(super) fn decide_verdict(
    state: &State,
    judged: &Evaluation,
    now_ms: u64,
    verdict: impl FnOnce(&Subject<'_>) -> Result<Decided, Refusal>,
) -> Result<Decided, Refusal> {
    // Its codes are used up, and the node does not know yet that the login waits.
    Refusal::Stale.unless(state.waiting_since(judged, now_ms).is_none())?;
    decide_final_verdict(state, judged, now_ms, |subject| {
        let decided = renewing_login::require_full_login(subject, verdict(subject)?);
        approval::hold(subject, with_grounds(decided, subject.plan.grounds()))
    })
}

/// As [`decide_verdict`], but without a request for approval: only for a login that has passed that step.
pub(super) fn decide_final_verdict(
    state: &State,
    judged: &Evaluation,
    now_ms: u64,
    verdict: impl FnOnce(&Subject<'_>) -> Result<Decided, Refusal>,
) -> Result<Decided, Refusal> {
    check_shape(judged)?;
    // Its codes are used up, and the node does not know yet that it has to ask for a new password.
    Refusal::Stale.unless(!judged.needs_renewal || state.renewing_since(judged, now_ms).is_none())?;
    let decided = match remembered(state, judged, now_ms) {
        Some(decided) => decided,
        None => {
            check_age(judged, now_ms)?;
            let subject = current(state, judged, now_ms).ok_or(Refusal::Stale)?;
            let mut decided = renewing_login::hold(&subject, verdict(&subject)?)?;
            subject.note_strength(&mut decided.events);
            decided.events.extend(subject.session(&decided.events));
            decided
        }
    };
    Refusal::LimitReached.unless(decided.events.is_empty() || state.memory().has_room(state.level()))?;
    Ok(decided)
}

/// Adds to the audit by which plan a login was judged.
fn with_grounds(mut decided: Decided, by: PlanSummary) -> Decided {
    for event in &mut decided.events {
        if let Event::Login(LoginEvent::LoginJudged { grounds, .. }) = event {
            *grounds = by;
        }
    }
    decided
}

impl Decided {
    /// What the audit will say about the login, if it is rejected for one of these reasons.
    pub(super) fn grounds_of_reject(&mut self, reasons: &[Reason]) -> Option<&mut PlanSummary> {
        self.events.iter_mut().find_map(|event| match event {
            Event::Login(LoginEvent::LoginJudged {
                verdict: Verdict::Reject(reason),
                grounds,
                ..
            }) if reasons.contains(reason) => Some(grounds),
            _ => None,
        })
    }
}

fn check_shape(judged: &Evaluation) -> Result<(), Refusal> {
    require(judged.facts.is_bounded(), Field::Fact)?;
    let has_both_or_neither = judged.conversation.is_some() == judged.proof.is_some();
    require(has_both_or_neither, Field::Judgement)
}

fn check_age(judged: &Evaluation, now_ms: u64) -> Result<(), Refusal> {
    Refusal::TooOld.unless(judged.received_ms.saturating_add(limits::JUDGEMENT_MS) >= now_ms)?;
    Refusal::ClockAhead.unless(judged.received_ms <= now_ms.saturating_add(limits::JUDGEMENT_MS))?;
    Ok(())
}

fn remembered(state: &State, judged: &Evaluation, now_ms: u64) -> Option<Decided> {
    if let Some(former) = state.memory().verdicts.find(&judged.fingerprint) {
        return Some(repeat_verdict(state, judged, former, now_ms));
    }
    if let Some(accepted) = state.accepted_login(judged, now_ms)
        && may_repeat(state, judged, now_ms)
    {
        return Some(repeat_verdict(state, judged, accepted, now_ms));
    }
    let spent = state.memory().conversations.find(&judged.conversation?)?;
    // A NAS signs a packet again when it sends it to another node, so the same answer is a repetition. API clients name
    // their repetitions, which are then found by their fingerprint; the same answer under another name comes from
    // someone who has found it.
    let kind = state.client_kind(judged.client);
    let signs_anew = kind.is_some_and(ClientKind::signs_repetitions);
    let same_answer = signs_anew && Some(spent.proof) == judged.proof && spent.remembered.client == judged.client;
    Some(match same_answer {
        true => repeat_verdict(state, judged, &spent.remembered, now_ms),
        false => reject(judged, Reason::ConversationSpent, Vec::new()),
    })
}

/// A repeated LDAP bind is not a retransmission. Only its second factor is remembered, and all rules apply again.
fn may_repeat(state: &State, judged: &Evaluation, now_ms: u64) -> bool {
    let is_allowed = |it: Subject<'_>| {
        let login = it.user.map(|user| it.login(user));
        login.is_some_and(|it| {
            it.check_barred(state, now_ms)
                .and(it.check_password_due(now_ms))
                .is_ok()
        })
    };
    state.client_kind(judged.client) != Some(ClientKind::Ldap) || current(state, judged, now_ms).is_some_and(is_allowed)
}

fn repeat_verdict(state: &State, judged: &Evaluation, former: &RememberedVerdict, now_ms: u64) -> Decided {
    let basis = Basis::Remembered(Remembered::Accept(former), Requester::Repetition(&judged.facts));
    match former.verdict {
        Verdict::Accept if admit(state, basis, now_ms).is_err() => reject(judged, Reason::Voided, Vec::new()),
        verdict => Decided::replayed(verdict),
    }
}

/// Everything that the login was judged by, if none of it has changed.
pub(super) fn current<'a>(state: &'a State, judged: &'a Evaluation, now_ms: u64) -> Option<Subject<'a>> {
    let (client, policy) = (state.client(judged.client)?, state.policy());
    if client.revision != judged.client_revision || policy.revision != judged.policy_revision {
        return None;
    }
    let user = match judged.user {
        Some((id, revision)) => Some(state.user(id).filter(|user| user.revision == revision)?),
        None => None,
    };
    let still_absent = judged.absent.iter().all(|name| state.user_by_name(name).is_none());
    let checked = judged.password_revision.zip(user);
    let same_password = checked.is_none_or(|(revision, user)| user.password_revision == revision);
    let recalled_ms = || user.and_then(|user| state.recalled_ms(user, now_ms));
    let still_recalled = judged.recalled_ms.is_none() || judged.recalled_ms == recalled_ms();
    let question = LoginContext::of_verdict(client, user.map(|user| &**user), judged, now_ms);
    // The plan by the current rules, whatever the judging node took them to be.
    let mut plan = plan(state, &question).filter(|plan| {
        let application = plan.application();
        application.id == judged.application && application.revision == judged.application_revision
    })?;
    if judged.browser.is_some_and(|it| it.is_stepped_up) {
        plan = plan.after_step_up();
    }
    let plan = match judged.facts.method {
        Method::Passkey => plan.by_passkey(),
        _ => plan,
    };
    // If a device replaced the codes on the judging node but does not here, the codes are required after all.
    let device = judged.browser.and_then(|browser| browser.device);
    let same_device = device.map(|proof| proof.device) == plan.device();
    let same_sso = judged.browser.is_some_and(|browser| browser.sso.is_some()) == plan.sso().is_some();
    let network = judged.facts.network.as_deref();
    let same_station = network.is_some_and(|it| it.is_remembered) == plan.waives(Waiver::Station);
    let same_waivers = same_device && same_sso && same_station;
    let rated_by = judged.facts.rating.as_ref().map(|it| (it.policy, it.revision));
    let same_risk =
        user.is_none() || rated_by == state.risk_policy_of(plan.application()).map(|it| (it.id, it.revision));
    (same_risk && same_waivers && still_absent && same_password && still_recalled).then_some(Subject {
        state,
        judged,
        now_ms,
        client,
        policy: plan.own().over(policy),
        plan,
        user,
    })
}

/// A reject after these events; it is remembered and audited.
pub(super) fn reject(judged: &Evaluation, reason: Reason, events: Vec<Event>) -> Decided {
    conclude(judged, &[], Err(reason), events)
}

/// Only the gate's admission leads to an accept.
pub(super) fn verdict_of(admitted: Result<Admission, Reason>) -> Verdict {
    admitted.map_or_else(Verdict::Reject, |_| Verdict::Accept)
}

/// A verdict on these codes after these events; it is remembered and audited.
pub(super) fn conclude(
    judged: &Evaluation,
    codes: &[CodeProof],
    admitted: Result<Admission, Reason>,
    mut events: Vec<Event>,
) -> Decided {
    let verdict = verdict_of(admitted);
    events.push(Event::Login(LoginEvent::LoginJudged {
        judged: judged.clone(),
        tokens: codes.iter().map(|code| code.token).collect(),
        verdict,
        grounds: PlanSummary::default(),
    }));
    Decided::judged(verdict, events)
}

impl Subject<'_> {
    /// This login, as the gate sees it.
    pub fn login<'a>(&'a self, user: &'a User) -> gate::Login<'a> {
        gate::Login {
            client: self.client,
            user,
            plan: &self.plan,
            policy: &self.policy,
            judged: self.judged,
        }
    }

    /// Why this user cannot log in now, whatever was proven.
    pub fn barred(&self, user: &User) -> Option<Reason> {
        self.login(user).check_barred(self.state, self.now_ms).err()
    }

    /// Asks the gate about the password, if it was checked, and codes of these tokens.
    pub fn admit(&self, user: &User, tokens: &[&Arc<Token>]) -> Result<Admission, Reason> {
        // Whether each token can still be used is checked with its code, which has a more exact reason. Only a passkey
        // policy and the checks of origins and ceilings need to know the token.
        let is_named = |token: &Token| {
            (self.plan.passkeys().is_some() && token.kind == TokenKind::Passkey)
                || self.plan.checks_origin_of(token)
                || !self.plan.accepts_enrolment(token)
        };
        let code = |token: &&Arc<Token>| ProvenCode {
            token: is_named(token).then_some(token.id),
            ..ProvenCode::of(token)
        };
        let proof = Proof {
            has_password: self.judged.password_revision.is_some(),
            codes: tokens.iter().map(code).collect(),
            ..Proof::default()
        };
        admit(self.state, Basis::Login(self.login(user), &proof), self.now_ms)
    }

    /// Whether the login must prove a password.
    pub fn asks_for_password(&self) -> bool {
        self.plan.asks_for_password()
    }

    /// Whether the login must prove a code.
    pub fn asks_for_code(&self) -> bool {
        self.plan.asks_for_code()
    }

    /// Whether the password was proven, or is not required.
    pub fn password_settled(&self) -> bool {
        !self.asks_for_password() || self.judged.password_revision.is_some()
    }

    /// The side effects of an accept: the counts of wrong codes, and of wrong passwords from this source, end, and the
    /// use of a device is recorded.
    pub fn events_on_accept(&self, user: &User) -> Vec<Event> {
        let mut events = Vec::new();
        if self.asks_for_code() && (user.code_failures > 0 || user.locked_until_ms.is_some()) {
            events.push(Event::Login(LoginEvent::CodeFailuresForgotten { user: user.id }));
        }
        // A machine needs no code for some accepts, and must not gain guesses by them.
        if self.plan.is_open_to_guesses()
            && !self.plan.is_proven_by_client()
            && user.guesses_at(self.plan.kind()).is_some()
        {
            events.push(Event::Login(LoginEvent::GuessesCounted(
                user.id,
                self.plan.kind(),
                None,
            )));
        }
        if let Some(machine) = self.plan.machine().filter(|_| self.asks_for_code())
            && user.counts_at_machines().any(|it| it.machine == machine)
        {
            let others = user.counts_at_other_machines(machine);
            events.push(Event::Login(LoginEvent::MachineGuessesCounted(user.id, others)));
        }
        if self.asks_for_password()
            && let source = self.state.password_source(user.id, self.judged)
            && self.state.memory().delays.find(&(user.id, source)).is_some()
        {
            events.push(Event::Login(LoginEvent::PasswordDelayForgotten {
                user: user.id,
                source,
            }));
        }
        events.extend(self.plan.device().map(SessionEvent::DeviceUsed).map(Event::Session));
        events
    }
}
