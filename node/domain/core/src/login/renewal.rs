//! Changes a password that is due before the user can log in. The new one is entered twice, in challenges of the same
//! login. A local password is changed before the other factors are asked for. A directory's is changed last, once the
//! log has admitted the login; below [`LevelRule::RenewalAfterFactors`], it is changed first too.
//!
//! The first input is not kept: the next challenge carries its keyed digest, sealed. The same answer to the same
//! challenge is the same request on every node, so the change is made once, and a copy of the packet continues like the
//! packet itself.
//!
//! A directory changes a password only for someone who presents the previous one, so the challenge carries that,
//! sealed. Only one node asks the directory for an answer: the one whose order was the first in the log. A copy of the
//! packet on another node gets no reply until the result is known.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use crate::{
    change::AskStage,
    command::{Command, Failure, RenewPassword, Renewed},
    limits,
    login::{
        ChallengeKind, Conversation, Decision, Proven, Request, Step,
        attempt::Attempt,
        conversation::TypedInput,
        factor, machine,
        step::{self, Prompt},
    },
    stored::{
        configured::{Directory, Factor},
        records::{PasswordRules, User},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{ConversationId, Fingerprint, ProofDigest, Sealed},
        level::LevelRule,
        outcome::Outcome,
    },
};

const ENTER_CURRENT: &str = "Your password has expired. Enter your current password.";
const ENTER_NEW: &str = "Enter a new password.";
const ENTER_AGAIN: &str = "Enter it again.";

/// The progress of the change; a challenge carries it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub(super) struct Renewal {
    /// The first input of the new password, once it was found good.
    #[n(0)]
    first: Option<ProofDigest>,
    /// How often a new password was asked for.
    #[n(1)]
    asked: u8,
    /// The previous password, if a directory needs it. Empty while it is asked for again.
    #[n(2)]
    former: Option<TypedInput>,
}

/// Asks for a new password, unless that is not allowed or could only end in a reject.
pub(super) fn begin(attempt: Box<Attempt>, proofs: &[Proven], next: Option<Factor>) -> Step {
    let Some(account) = &attempt.account else {
        return attempt.fail(Failure::UnknownUser);
    };
    let lacking = || {
        next.filter(|next| !attempt.takes_passkey(*next))
            .and_then(|next| factor::missing(next, account))
    };
    if let Some(failure) = attempt.barred().or_else(lacking) {
        return super::machine::fail_before(attempt, failure, next);
    }
    if !attempt.plan.has_prompts() {
        return attempt.fail(Failure::PasswordExpired);
    }
    let why = match account.user.must_change_password {
        true => msg::password_change_required(),
        false => msg::password_expired(),
    };
    let renewal = Renewal {
        first: None,
        asked: 0,
        former: attempt.due_there.clone(),
    };
    ask(attempt, proofs, renewal, vec![why])
}

/// The conversation for the new password, if the log has already admitted this request's factors.
pub(super) fn admitted_as(state: &State, attempt: &Attempt) -> Option<ConversationId> {
    // Looks at the table first, because `judged` allocates.
    state.renewing_login(attempt.user()?.id, attempt.client.id, attempt.now_ms)?;
    Some(state.renewing_since(&attempt.judged(), attempt.now_ms)?.conversation())
}

/// Asks for a directory's new password, in the conversation `id`. The log knows which codes were proven.
pub(super) fn begin_after_factors(mut attempt: Box<Attempt>, id: ConversationId) -> Step {
    let (Some(user), Some(expired)) = (attempt.user().map(|user| user.id), attempt.due_there.take()) else {
        return attempt.fail(Failure::PasswordExpired);
    };
    attempt.conversation = Some(Conversation {
        id,
        proven: [Proven::Password].into(),
        ..attempt.conversation_of(user)
    });
    ask_to_replace(attempt, expired)
}

/// Asks for a new password, or first for the expired one if that is not known.
fn ask_to_replace(attempt: Box<Attempt>, expired: TypedInput) -> Step {
    let renewal = Renewal {
        first: None,
        asked: 0,
        former: Some(expired),
    };
    match renewal.lacks_previous() {
        true => challenge(
            attempt,
            &[],
            renewal,
            Prompt::secret(ChallengeKind::Password, ENTER_CURRENT),
        ),
        false => ask(attempt, &[], renewal, vec![msg::password_expired()]),
    }
}

/// Handles an answer to one of the challenges.
pub(super) fn resume(mut attempt: Box<Attempt>, renewal: Renewal, state: &State) -> Step {
    if is_done(state, &attempt) {
        if renewal.former.is_some() && attempt.level.has(LevelRule::RenewalAfterFactors) {
            return Step::propose(Command::RenewPassword(RenewPassword {
                request: attempt.request.fingerprint,
                judged: attempt.judged(),
                what: Renewed::Completed(request_of(attempt.conversation_id(), attempt.request.proof)),
            }));
        }
        let answer_by_ms = attempt.request.received_ms.saturating_add(attempt.policy.challenge_ms);
        if let Some(conversation) = &mut attempt.conversation {
            conversation.expires_ms = answer_by_ms;
        }
        let next = attempt.due().first().copied();
        return machine::continue_login(attempt, &[], next);
    }
    if let Some(failure) = attempt.barred() {
        return attempt.fail(failure);
    }
    let answers = &state.memory().answers;
    match renewal.first {
        // The directory verifies it with the change.
        None if renewal.lacks_previous() => {
            let expired = TypedInput::new(attempt.typed());
            ask_to_replace(attempt, expired)
        }
        None => Step::CheckNewPassword(CheckNewPassword { attempt, renewal }),
        Some(first) if first != attempt.request.proof => ask_again(attempt, renewal, vec![msg::passwords_differ()]),
        Some(_) if answers.find(&renewal.refusal(&attempt)).is_some() => {
            ask_again(attempt, renewal, vec![msg::password_rejected_by_directory()])
        }
        Some(_) if answers.find(&renewal.order(&attempt)).is_some() => {
            match state.is_spent(attempt.conversation_id()) {
                // The node that asked the directory has already ended the login; this copy gets the same verdict.
                true => attempt.fail(Failure::PasswordExpired),
                false => Step::Finish(Decision::Silent),
            }
        }
        Some(_) => Step::RenewPassword(SetNewPassword { attempt, renewal }),
    }
}

impl Renewal {
    fn lacks_previous(&self) -> bool {
        self.former.as_ref().is_some_and(|it| it.typed().is_empty())
    }

    /// Identifies the order to ask the directory for this answer.
    fn order(&self, attempt: &Attempt) -> Fingerprint {
        self.about(b"new password ordered", attempt)
    }

    /// Identifies the directory's refusal of this answer.
    fn refusal(&self, attempt: &Attempt) -> Fingerprint {
        self.about(b"new password refused", attempt)
    }

    /// Includes how often a password was asked for, so that the same one may be entered again in answer to the next
    /// challenge.
    fn about(&self, what: &[u8], attempt: &Attempt) -> Fingerprint {
        let (conversation, proof) = (attempt.conversation_id(), attempt.request.proof);
        Fingerprint(digest_16(what, &[&conversation.0, &proof.0, &[self.asked]]))
    }
}

/// Whether this very answer has already changed the password.
fn is_done(state: &State, attempt: &Attempt) -> bool {
    let conversation = attempt.conversation.as_ref();
    conversation.is_some_and(|conversation| attempt.has_renewed(state, conversation))
}

/// Whether an answer to a challenge has changed the user's password.
pub(super) fn has_changed(state: &State, conversation: &Conversation, request: &Request, user: &User) -> bool {
    let first = conversation.renewal.as_ref().and_then(|renewal| renewal.first);
    let answered = state.memory().answers.find(&request_of(conversation.id, request.proof));
    first == Some(request.proof) && answered == Some(&user.password_revision)
}

fn request_of(conversation: ConversationId, proof: ProofDigest) -> Fingerprint {
    Fingerprint(digest_16(b"new password", &[&conversation.0, &proof.0]))
}

fn ask(attempt: Box<Attempt>, proofs: &[Proven], renewal: Renewal, why: Vec<Message>) -> Step {
    let renewal = Renewal {
        first: None,
        asked: renewal.asked.saturating_add(1),
        ..renewal
    };
    let room = limits::PROMPT_BYTES - ENTER_NEW.len() - 1;
    let text = Vec::from_iter(why.iter().map(Message::to_string)).join(" ");
    let text = &text[..text.floor_char_boundary(room)];
    let prompt = Prompt::secret(
        ChallengeKind::NewPassword(text.into(), Some(why)),
        format!("{text} {ENTER_NEW}"),
    );
    challenge(attempt, proofs, renewal, prompt)
}

/// Asks again, a limited number of times: each try costs an Argon2id per remembered password, or a change that a
/// directory refuses.
fn ask_again(attempt: Box<Attempt>, renewal: Renewal, why: Vec<Message>) -> Step {
    match renewal.asked < limits::NEW_PASSWORDS_PER_LOGIN {
        true => ask(attempt, &[], renewal, why),
        false => attempt.fail(Failure::PasswordExpired),
    }
}

/// Sends the challenge, unless the previous password is too long to be carried in it.
fn challenge(attempt: Box<Attempt>, proofs: &[Proven], renewal: Renewal, prompt: Prompt) -> Step {
    let Some(account) = &attempt.account else {
        return attempt.fail(Failure::UnknownUser);
    };
    let conversation = attempt.conversation_renewing(&account.user, proofs, renewal);
    match conversation.to_bytes().len() <= limits::CONVERSATION_BYTES {
        true => Step::challenge(conversation, prompt),
        false => attempt.fail(Failure::PasswordExpired),
    }
}

/// Check a new password: by the rules, and against the previous ones.
pub struct CheckNewPassword {
    attempt: Box<Attempt>,
    renewal: Renewal,
}

impl CheckNewPassword {
    /// The user. Always present.
    pub fn user(&self) -> Option<&User> {
        self.attempt.user()
    }

    /// The rules for the password; none if a directory has rules of its own.
    pub fn rules(&self) -> Option<&PasswordRules> {
        let is_kept_here = self.renewal.former.is_none();
        is_kept_here.then_some(&self.attempt.policy.passwords)
    }

    /// What the user typed.
    pub fn candidate(&self) -> &[u8] {
        self.attempt.typed()
    }

    /// Continues with one sentence for each rule that the password breaks.
    pub fn answer(self, wrong: Vec<Message>) -> Step {
        let CheckNewPassword { attempt, renewal } = self;
        if !wrong.is_empty() {
            return ask_again(attempt, renewal, wrong);
        }
        let renewal = Renewal {
            first: Some(attempt.request.proof),
            ..renewal
        };
        let prompt = Prompt::secret(ChallengeKind::NewPasswordAgain, ENTER_AGAIN);
        challenge(attempt, &[], renewal, prompt)
    }
}

/// Set a password that was entered twice: make its verifier, or ask the directory that keeps it.
pub struct SetNewPassword {
    attempt: Box<Attempt>,
    renewal: Renewal,
}

impl SetNewPassword {
    /// The user. Always present.
    pub fn user(&self) -> Option<&User> {
        self.attempt.user()
    }

    /// What the user typed.
    pub fn candidate(&self) -> &[u8] {
        self.attempt.typed()
    }

    /// The directory to ask, and the previous password; none if the password is kept here.
    pub fn directory(&self) -> Option<(&Arc<Directory>, &[u8])> {
        let former = self.renewal.former.as_ref()?;
        Some((self.attempt.directory.as_ref()?, former.typed()))
    }

    /// The command to propose for a password that is kept here. While the outcome is unknown, propose the same again:
    /// it is set only once.
    pub fn command(&self, password: Sealed) -> Command {
        self.propose(self.done(), Renewed::Here(password))
    }

    /// The command to propose before asking the directory, under a random request. Ask it only if the outcome is
    /// [`Outcome::Done`].
    pub fn order(&self, request: Fingerprint) -> Command {
        self.propose(request, Renewed::Ordered(self.renewal.order(&self.attempt)))
    }

    /// The command to propose after asking the directory, whatever happened to the order's node or deadline meanwhile.
    pub fn conclusion(&self, stage: AskStage) -> Command {
        let request = match stage {
            AskStage::Done => self.done(),
            AskStage::Refused => self.renewal.refusal(&self.attempt),
            AskStage::Ordered | AskStage::Unknown => self.renewal.about(b"new password unknown", &self.attempt),
        };
        self.propose(request, Renewed::Concluded(stage))
    }

    fn done(&self) -> Fingerprint {
        request_of(self.attempt.conversation_id(), self.attempt.request.proof)
    }

    fn propose(&self, request: Fingerprint, what: Renewed) -> Command {
        Command::RenewPassword(RenewPassword {
            request,
            judged: self.attempt.judged(),
            what,
        })
    }

    /// Continues with the outcome. Once the password is set and this node has the change, the login is judged again and
    /// continues with the factors that are due, or with its verdict.
    pub fn answer(self, outcome: &Outcome) -> Step {
        match outcome {
            Outcome::Done { .. } => Step::JudgeAgain,
            outcome => step::after_outcome(outcome, &self.attempt.judged()),
        }
    }

    /// The directory refuses the password and says why; the user may enter another one.
    pub fn refused(self, why: Message) -> Step {
        ask_again(self.attempt, self.renewal, vec![why])
    }

    /// The directory did nothing, or its result is unknown: the login ends.
    pub fn failed(self) -> Step {
        self.attempt.fail(Failure::PasswordExpired)
    }
}
