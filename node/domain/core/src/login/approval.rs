//! A login that waits for approval by other users.
//!
//! The log holds its accept back and has the login judged again. From then on nothing that is typed matters: each
//! packet waits for the approvers, and ends with the verdict or with the same challenge.

use crate::{
    command::{Command, ConcludeApproval, Evaluation},
    login::{
        ApprovalAsked, ChallengeKind, Conversation, Step, attempt::Attempt, conversation::TypedInput, renewal,
        step::Prompt,
    },
    stored::{
        records::{ApprovalStage, WaitingLogin},
        state::State,
    },
    values::ids::{ConversationId, ProofDigest, UserId},
};

/// Takes over a packet whose login waits already: for approval, or for the new password that follows it.
pub(super) fn take_over(
    state: &State,
    mut attempt: Box<Attempt>,
    otherwise: impl FnOnce(Box<Attempt>) -> Step,
) -> Step {
    let user = attempt.user().map_or(UserId(0), |user| user.id);
    attempt.renewing = renewal::admitted_as(state, &attempt);
    // If the expired password is in this packet, it has to be found there first.
    if let Some(conversation) = attempt.renewing.filter(|_| attempt.due_there.is_some()) {
        return renewal::begin_after_factors(attempt, conversation);
    }
    let awaited = attempt.conversation.as_ref().filter(|it| it.awaits_approval);
    let awaited = awaited.map(Conversation::id);
    let is_ours = |waiting: &&WaitingLogin| {
        awaited.or(attempt.request.begun) == Some(waiting.conversation())
            || state.waiting_since(&attempt.judged(), attempt.now_ms).is_some()
    };
    let waiting = state.waiting_login(user, attempt.client.id).filter(is_ours).cloned();
    match (waiting.map(Box::new), awaited) {
        (Some(waiting), _) => {
            attempt.method = waiting.proven.method;
            if waiting.proven.needs_renewal {
                attempt.due_there.get_or_insert_with(|| TypedInput::new(b""));
            }
            Step::HearApprovers(AwaitApprovers { attempt, waiting })
        }
        // It is over, or this node is behind. The log knows which.
        (None, Some(conversation)) => conclude(&attempt, conversation, false),
        (None, None) => otherwise(attempt),
    }
}

/// Tell the approvers, unless another node has, and wait for their answers.
pub struct AwaitApprovers {
    attempt: Box<Attempt>,
    waiting: Box<WaitingLogin>,
}

impl AwaitApprovers {
    /// The login, as it was when this packet arrived.
    pub fn waiting(&self) -> &WaitingLogin {
        &self.waiting
    }

    /// Whether this packet waits. Otherwise the user is first told what for.
    pub fn waits(&self) -> bool {
        !self.can_challenge() || self.attempt.conversation.as_ref().is_some_and(|it| it.awaits_approval)
    }

    /// Whether the login can continue in another packet.
    pub fn can_challenge(&self) -> bool {
        self.attempt.plan.has_prompts()
    }

    /// Whether there is nothing left to wait for.
    pub fn is_settled(&self, state: &State) -> bool {
        let now_ms = state.stamp().ms.max(self.attempt.now_ms);
        let waiting = state.waiting_login(self.waiting.user, self.attempt.client.id);
        waiting.is_none_or(|it| it.id != self.waiting.id || it.stage(state, now_ms) != ApprovalStage::Open)
    }

    /// Continues once this packet has waited as long as it can.
    pub fn answer(self, state: &State) -> Step {
        if self.waits() && (self.is_settled(state) || !self.can_challenge()) {
            return conclude(&self.attempt, self.waiting.conversation(), true);
        }
        let AwaitApprovers { attempt, waiting } = self;
        let conversation = Conversation {
            id: waiting.conversation(),
            awaits_approval: true,
            ..attempt.conversation_of(waiting.user)
        };
        let text = match waiting.needed {
            1 => "Your sign-in needs approval, which has been requested. Type OK here to wait for it",
            _ => "Your sign-in needs two approvals, which have been requested. Type OK here to wait for them",
        };
        let asks = ChallengeKind::Approval(ApprovalAsked {
            user: waiting.user,
            login: waiting.id,
        });
        Step::challenge(conversation, Prompt::plain(asks, text))
    }
}

fn conclude(attempt: &Attempt, conversation: ConversationId, gives_up: bool) -> Step {
    let (judged, request) = (attempt.judged(), &attempt.request);
    // Every request that a device has sent for the login gets the same verdict.
    let same = ProofDigest(request.login.map_or(request.fingerprint.0, |login| login.0));
    let judged = Evaluation {
        conversation: Some(conversation),
        proof: judged.proof.or(Some(same)),
        login: None,
        browser: None,
        ..judged
    };
    Step::propose(Command::ConcludeApproval(ConcludeApproval { judged, gives_up }))
}
