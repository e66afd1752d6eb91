//! What happens to a login that waits for approval: its approvers are told, they answer, and it gets its verdict.

mod hold;

use std::net::IpAddr;

use minicbor::{Decode, Encode};

pub(super) use self::hold::hold;
use crate::{
    audit::{ApprovalAct, ApprovalEntry},
    command::{
        Evaluation,
        verdict::{Subject, decide_final_verdict, reject, verdict_of},
    },
    commands::decide::Decided,
    gate::{Basis, admit},
    method,
    plan::PlanSummary,
    stored::{
        configured::ClientId,
        event::{Event, LoginEvent},
        records::{ApprovalStage, TokenKind, User, WaitingLogin},
        state::State,
    },
    values::{
        ids::{CodeId, NodeId, Revision, TokenId, UserId},
        outcome::{Field, Outcome, Reason, Refusal, Verdict},
    },
};

/// Takes a step in the approval of a login. Issued by the node that holds the login or has received the answer.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceApproval {
    /// Who wants to log in.
    #[n(0)]
    pub user: UserId,
    /// Through which client.
    #[n(1)]
    pub client: ClientId,
    /// The waiting login.
    #[n(2)]
    pub login: CodeId,
    #[n(3)]
    pub node: NodeId,
    #[n(4)]
    pub step: ApprovalStep,
}

/// A step in the approval of a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum ApprovalStep {
    /// Claims, by a random number, the right to tell the approvers. The outcome names the first claim.
    #[n(0)]
    Announce(#[n(0)] CodeId),
    /// The email to this approver was not sent.
    #[n(1)]
    Unsent(#[n(0)] UserId),
    /// An approver answers. Repeating the same answer changes nothing.
    #[n(2)]
    Answer {
        /// Who answers.
        #[n(0)]
        approver: UserId,
        /// The answer.
        #[n(1)]
        approves: bool,
        /// The phone that has signed it; none if it came by the link.
        #[n(2)]
        phone: Option<(TokenId, Revision)>,
        /// Where it came from.
        #[n(3)]
        source: IpAddr,
    },
}

impl AdvanceApproval {
    /// A step for this login.
    pub fn new(waiting: &WaitingLogin, node: NodeId, step: ApprovalStep) -> Self {
        AdvanceApproval {
            user: waiting.user,
            client: waiting.question.client,
            login: waiting.id,
            node,
            step,
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let waiting = state.waiting_login(self.user, self.client);
        let waiting = waiting.filter(|it| it.id == self.login).ok_or(Refusal::NotFound)?;
        let recorded = |act, approver| {
            let entry = ApprovalEntry::new(state, waiting, self.node, act, [approver]);
            Event::Login(LoginEvent::ApprovalRecorded(entry))
        };
        let mut next = Box::new(waiting.clone());
        let events = match self.step {
            ApprovalStep::Announce(claim) => {
                let code = *next.announced.get_or_insert(claim);
                let saved = Event::Login(LoginEvent::WaitingLoginSaved(next));
                return Ok(Decided::new(Outcome::Queued { code }, vec![saved]));
            }
            ApprovalStep::Unsent(approver) => vec![recorded(ApprovalAct::Unsent, approver)],
            ApprovalStep::Answer {
                approver,
                approves,
                phone,
                source,
            } => {
                let asked = next.approvers.iter_mut().find(|one| one.user == approver);
                if asked.ok_or(Refusal::NotAllowed)?.approves.replace(approves) == Some(approves) {
                    return Ok(Decided::done(state.revision(), Vec::new()));
                }
                let is_signed = phone.is_none_or(|phone| is_phone_of(state, approver, phone, now_ms));
                Refusal::NotAllowed.unless(is_signed && waiting.asks(state, approver, now_ms))?;
                let act = ApprovalAct::Answered {
                    approves,
                    phone: phone.map(|(phone, _)| phone),
                    source,
                };
                let saved = Event::Login(LoginEvent::WaitingLoginSaved(next));
                vec![recorded(act, approver), saved]
            }
        };
        Ok(Decided::done(state.revision(), events))
    }
}

fn is_phone_of(state: &State, user: UserId, phone: (TokenId, Revision), now_ms: u64) -> bool {
    let mut usable = method::usable(state.tokens_of(user), now_ms).into_iter();
    usable.any(|token| (token.id, token.revision) == phone && token.kind == TokenKind::Push)
}

/// Gives a login that has waited for approval its verdict. Issued by the node that holds the login.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConcludeApproval {
    /// What it was judged by; its conversation is that of the waiting login.
    #[n(0)]
    pub judged: Evaluation,
    /// Whether its device can wait no longer.
    #[n(1)]
    pub gives_up: bool,
}

impl ConcludeApproval {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        decide_final_verdict(state, &self.judged, now_ms, |subject| {
            let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
            let is_ours =
                |it: &&WaitingLogin| it.accepted.is_none() && Some(it.conversation()) == self.judged.conversation;
            match state.waiting_login(user.id, self.judged.client).filter(is_ours) {
                Some(waiting) => Ok(self.conclude(subject, waiting, self.verdict(subject, user, waiting)?)),
                None => Ok(reject(&self.judged, Reason::ApprovalExpired, Vec::new())),
            }
        })
    }

    fn verdict(&self, subject: &Subject<'_>, user: &User, waiting: &WaitingLogin) -> Result<Verdict, Refusal> {
        // The node did not know the waiting login yet.
        Refusal::Stale.unless(self.judged.facts.method == waiting.proven.method)?;
        Refusal::Stale.unless(self.judged.needs_renewal || !waiting.proven.needs_renewal)?;
        let is_open = waiting.stage(subject.state, subject.now_ms) == ApprovalStage::Open;
        Refusal::Stale.unless(self.gives_up || !is_open)?;
        let basis = Basis::Approved(subject.login(user), waiting);
        Ok(verdict_of(admit(subject.state, basis, subject.now_ms)))
    }

    fn conclude(&self, subject: &Subject<'_>, waiting: &WaitingLogin, verdict: Verdict) -> Decided {
        let (proven, is_accept) = (&waiting.proven, verdict == Verdict::Accept);
        let concluded = WaitingLogin {
            accepted: Some(is_accept),
            ..waiting.clone()
        };
        let mut events = vec![Event::Login(LoginEvent::WaitingLoginSaved(Box::new(concluded)))];
        if let Some(user) = subject.user.filter(|_| is_accept && proven.offers_trust) {
            events.extend(subject.trust_offer(user, &proven.tokens));
        }
        let (mut judged, mut grounds) = (self.judged.clone(), subject.plan.grounds());
        judged.recalled_ms = proven.recalled_ms;
        if is_accept {
            judged.facts.rating.clone_from(&proven.rating);
            (grounds.risk, grounds.asked_password) = (proven.risk, proven.asked_password);
        }
        let mut approvers = waiting.approved_by(subject.state, subject.now_ms);
        events.push(Event::Login(LoginEvent::LoginJudged {
            judged,
            tokens: proven.tokens[..].into(),
            verdict,
            grounds: PlanSummary {
                waiver: proven.waiver,
                device: proven.device,
                sso: proven.sso,
                approvers: std::array::from_fn(|_| approvers.next()),
                ..grounds
            },
        }));
        Decided::judged(verdict, events)
    }
}
