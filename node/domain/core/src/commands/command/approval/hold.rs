//! Holds back an accept that needs approval. Every verdict passes here, so no way of logging in leads around it.

use crate::{
    audit::{ApprovalAct, ApprovalEntry},
    command::verdict::Subject,
    commands::decide::Decided,
    limits,
    plan::can_be_asked,
    stored::{
        event::{Event, LoginEvent, SessionEvent},
        records::{Approval, Approver, Channel, CodeKind, PhoneQuestion, Proven, User, WaitingLogin},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{CodeId, TokenId},
        level::Level,
        outcome::{Field, Outcome, Reason, Refusal, Verdict},
    },
};

/// The same decision, unless it is such an accept: then its codes are used up, and the login waits.
pub(in crate::commands::command) fn hold(subject: &Subject<'_>, decided: Decided) -> Result<Decided, Refusal> {
    let is_accept = decided.outcome.verdict() == Some(Verdict::Accept);
    // A session is resumed only if its login was approved.
    let is_held = is_accept && !subject.plan.is_resumed();
    let Some(approval) = subject.plan.application().approval.as_ref().filter(|_| is_held) else {
        return Ok(decided);
    };
    let (state, judged, mut events) = (subject.state, subject.judged, decided.events);
    let (Some(user), Some(Event::Login(LoginEvent::LoginJudged { tokens, grounds, .. }))) =
        (subject.user, events.pop())
    else {
        return Err(Refusal::Invalid(Field::Judgement));
    };
    if state.memory().waiting.len() >= limits::WAITING_LOGINS || !state.memory().has_room_to_send() {
        return Err(Refusal::LimitReached);
    }
    let is_offer = |event: &mut Event| matches!(event, Event::Session(SessionEvent::TrustOffered { .. }));
    let offers_trust = events.extract_if(.., is_offer).count() > 0;
    let approvers = match approvers(subject, approval, user) {
        Ok(approvers) => approvers,
        Err(reason) => {
            let (judged, verdict) = (judged.clone(), Verdict::Reject(reason));
            events.push(Event::Login(LoginEvent::LoginJudged {
                judged,
                tokens,
                verdict,
                grounds,
            }));
            return Ok(Decided::judged(verdict, events));
        }
    };
    let epochs = state.epochs(judged.client, user.id).ok_or(Refusal::Stale)?;
    let at = subject.now_ms.to_be_bytes();
    let digest = digest_16(b"waiting login", &[&judged.fingerprint.0, &at]);
    let mut question = PhoneQuestion::of(judged, epochs, false, subject.now_ms, state.level());
    // The device gets the tokens, and the user may not know where it is.
    if let Some(device) = judged.browser.and_then(|browser| browser.for_device) {
        question.station = device.to_canonical().to_string().into();
    }
    let waiting = WaitingLogin {
        id: CodeId(u128::from_be_bytes(digest) as u64),
        user: user.id,
        question,
        approvers,
        needed: approval.needed,
        expires_ms: subject.now_ms.saturating_add(approval.within_ms),
        announced: None,
        accepted: None,
        proven: proven(subject, user, &tokens, offers_trust),
    };
    let outcome = Outcome::Queued { code: waiting.id };
    let asked = waiting.approvers.iter().map(|one| one.user);
    let entry = ApprovalEntry::new(state, &waiting, judged.facts.node, ApprovalAct::Asked, asked);
    events.extend([
        Event::Login(LoginEvent::LoginHeldBack(judged.clone(), user.id)),
        Event::Login(LoginEvent::ApprovalRecorded(entry)),
        Event::Login(LoginEvent::WaitingLoginSaved(Box::new(waiting))),
    ]);
    Ok(Decided { outcome, events })
}

fn proven(subject: &Subject<'_>, user: &User, tokens: &[TokenId], offers_trust: bool) -> Proven {
    let (judged, grounds) = (subject.judged, subject.plan.grounds());
    Proven {
        request: judged.fingerprint,
        resent: subject.state.resent_as(judged),
        user_revision: user.revision,
        application_revision: judged.application_revision,
        method: judged.facts.method,
        methods: match subject.state.level() >= Level::FOURTH {
            true => tokens.iter().map(|token| subject.method_of(*token)).collect(),
            false => None,
        },
        tokens: tokens.into(),
        waiver: grounds.waiver,
        device: grounds.device,
        sso: grounds.sso,
        rating: judged.facts.rating.clone(),
        risk: grounds.risk,
        asked_password: grounds.asked_password,
        recalled_ms: judged.recalled_ms,
        offers_trust,
        needs_renewal: judged.needs_renewal,
        for_device: judged.browser.and_then(|browser| browser.for_device),
    }
}

fn approvers(subject: &Subject<'_>, approval: &Approval, user: &User) -> Result<Box<[Approver]>, Reason> {
    let (state, now_ms) = (subject.state, subject.now_ms);
    if !state
        .memory()
        .is_within(&state.approval_budgets(subject.judged, user.id, now_ms))
    {
        return Err(Reason::SendLimit);
    }
    approval.approvers(state, user, now_ms).ok_or(Reason::NoApprover)
}

impl Approval {
    /// Who is asked about a login of this user, the manager first; none if they are too few.
    pub fn approvers(&self, state: &State, user: &User, now_ms: u64) -> Option<Box<[Approver]>> {
        let manager = self.manager.then(|| user.manager(state)).flatten();
        let mut ids = self.group.as_ref().map_or_else(Vec::new, |group| {
            // Until the directory is read again, several users can have the manager's entry.
            [state.candidates_in_group(group), state.candidate_managers(user)].concat()
        });
        ids.sort();
        ids.dedup();
        let candidates = ids.into_iter().filter_map(|id| state.user(id)).map(|one| &**one);
        let others = candidates.filter(|one| manager.is_none_or(|manager| manager.id != one.id));
        let approvers: Box<[Approver]> = (manager.into_iter().chain(others))
            .filter(|one| self.admits(state, one, user, now_ms) && can_be_asked(state, one, now_ms))
            .take(limits::APPROVERS)
            .map(|one| Approver {
                user: one.id,
                epoch: one.epoch,
                approves: None,
            })
            .collect();
        (approvers.len() >= usize::from(self.needed)).then_some(approvers)
    }
}

impl User {
    /// The directory's email address, unless a token says better: one that is disabled bars the mailbox.
    pub fn listed_mail(&self, state: &State) -> Option<&str> {
        let has_token = state
            .tokens_of(self.id)
            .any(|it| it.kind.code_kind() == CodeKind::Email);
        let address = self.listed_address(Channel::Email, state.stamp().ms);
        address.filter(|_| !has_token)
    }
}
