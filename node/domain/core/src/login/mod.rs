//! The login conversation, for all factors and policies, as a pure state machine.
//!
//! This is layer 5, which uses all others. Code belongs here if it runs only on the node that receives a login.
//!
//! [`begin`] takes a request with its [`Credential`], and the State attribute if it returns one. The result is a
//! [`Step`]: something that only the shell can do. Answering a step consumes it and returns the next, until
//! [`Step::Finish`]:
//!
//! ```text
//! begin ─▶ CheckPassword ─▶ MatchCode ─▶ Propose ─▶ Finish(Accept | Reject | Silent)
//!                 │                         └──────▶ JudgeAgain
//!                 └─(SendCode)─▶ SealState ─▶ Finish(Challenge) … begin ─▶ MatchCode ─▶ Propose ─▶ Finish
//! ```
//!
//! A password that is due is changed on the way (`renewal`): it is entered twice, before the other factors if it is
//! local, and after them if a directory keeps it. A user who needs a token but has never had one gets it after the
//! other factors (`enrolling`), if the application allows that.
//! Otherwise such a user is led to a portal (`welcome`).
//!
//! A device may also send nothing that was typed (`untyped`): then a login can begin with a phone or a sent code.
//!
//! With CHAP and MS-CHAPv2 the field is hidden in a response, and a code comes with the user name (`network`).
//!
//! If the application asks for the password last, codes that are entered before it are kept until it arrives (`early`).
//!
//! A code is sent when a challenge asks for it, or when the user enters a keyword in its place (`sms`, `mail`, `call`,
//! or a number from the list that a challenge shows). A phone is asked in the same way (`push`), and answers whether
//! the login is its user's (`phone`). Or it scans the login's QR code (`qr`). An email link is the same question, put
//! to a mailbox.
//!
//! Where other users have to approve, the log holds the accept back, and the login waits for them (`approval`).
//!
//! The input is one field. How it is read depends on the client's modes and on which factors are due: either it
//! contains all of them, with the code last, or only the first, and the others follow. The possible readings are tried
//! in turn; a reading is taken as the intended one as soon as its first factor is right.
//!
//! When a code is refused, `clock` looks for a phone whose clock is off, for the audit.
//!
//! Caveats
//! - Nothing is decided here: [`crate::decide`] decides what is proposed, by the replicated state. When this machine
//!   rejects a login itself, it proposes a failure, so that the reject is audited and remembered.
//! - An unknown user causes the same steps as a wrong password, with stand-ins that the shell provides. Codes of users
//!   whose tokens have 7 or 8 digits are read with that length, those of unknown users with 6.
//! - The factors that are due come from the packet's plan ([`crate::plan`]), which is made again for each packet. If it
//!   chooses another application than for the packet before, the conversation ends; other changes apply to what is
//!   still to be proven.
//! - A challenge is not stored anywhere: its State attribute carries what was proven, sealed.

mod approval;
mod attempt;
mod challenge_kind;
mod clock;
mod conversation;
mod early;
mod enrolling;
mod factor;
mod instructions;
mod machine;
mod network;
mod passkey;
mod phone;
mod qr;
mod reading;
mod renewal;
mod request;
mod retry;
mod sending;
mod static_challenge;
mod step;
mod unfinished;
mod untyped;
mod welcome;

pub use self::{
    approval::AwaitApprovers,
    challenge_kind::{ApprovalAsked, ChallengeKind, CodeAsked},
    conversation::{Conversation, OpenedState},
    enrolling::{EnrolToken, MakeKey},
    factor::Proven,
    instructions::{ClientLabel, CodeEntry, Instruction, instructions, labelled_clients},
    passkey::PasskeyAnswer,
    phone::{AwaitPhone, Heard, ShowNumber},
    qr::{QR_WORD, Qr, QrOffer},
    renewal::{CheckNewPassword, SetNewPassword},
    request::{Credential, Request},
    step::{
        CheckPassword, Decision, DirectoryVerdict, MatchCode, MissingToken, NewCode, Opening, Propose, SealState,
        SendCode, Step,
    },
    unfinished::{Awaits, UnfinishedLogin},
};
use self::{attempt::Attempt, machine::Machine, qr::Scan};
use crate::{
    command::Failure,
    plan::{LoginContext, Plan, plan},
    stored::{records::User, state::State},
};

/// Begins to evaluate a request. `opened` is its State attribute, if the request answers a challenge.
pub fn begin(state: &State, request: Request, opened: Option<OpenedState>) -> Step {
    let Some(attempt) = Attempt::new(state, request) else {
        return Step::Finish(Decision::Silent);
    };
    if let Some(failure) = network::forbidden_method(&attempt) {
        return attempt.fail(failure);
    }
    match attempt.request.credential {
        Credential::Typed(_) | Credential::Absent => match opened {
            Some(opened) => resume(state, attempt, opened, Machine::begin),
            None if qr::is_wanted(&attempt) => qr::begin(&attempt),
            None => approval::take_over(state, attempt, Machine::begin),
        },
        Credential::Passkey { answer, .. } => match opened {
            Some(opened) => passkey::resume(state, attempt, opened, answer),
            None => approval::take_over(state, attempt, |attempt| passkey::begin(state, attempt, answer)),
        },
        Credential::Response(_) => approval::take_over(state, attempt, Machine::begin),
        Credential::Refused(failure) => attempt.fail(failure),
    }
}

/// The plan that a request would get, before it is begun.
pub fn plan_for(state: &State, request: &Request, user: Option<&User>) -> Option<Plan> {
    let now_ms = state.stamp().ms.max(request.received_ms);
    let client = state.client(request.client)?;
    plan(state, &LoginContext::of_request(client, user, request, now_ms))
}

/// Rejects a request without checking anything in it, because its user's directory has ruled it out.
pub fn refuse(state: &State, request: Request, failure: Failure) -> Step {
    Attempt::new(state, request).map_or(Step::Finish(Decision::Silent), |attempt| attempt.fail(failure))
}

/// Continues a conversation. `judge` takes the answer to a challenge for a factor.
fn resume(
    state: &State,
    mut attempt: Box<Attempt>,
    opened: OpenedState,
    judge: impl FnOnce(Box<Attempt>) -> Step,
) -> Step {
    let conversation = match opened {
        OpenedState::Conversation(conversation) => *conversation,
        OpenedState::Unreadable => return attempt.fail(Failure::UnreadableState),
    };
    if conversation.begins_by_scan() {
        return qr::resume(state, attempt, conversation);
    }
    if let Err(failure) = attempt.recognise(state, &conversation) {
        return attempt.fail(failure);
    }
    // From here on the conversation is known to be this user's, and any verdict spends it.
    let outdated = attempt.outdated(state, &conversation);
    // A spent conversation proves nothing any more. It must not reveal which input is right, or every guess after the
    // first would be free. An exception is a repetition of the answer that changed the password: that is not a guess.
    let spent = state.memory().conversations.find(&conversation.id);
    let is_over =
        spent.is_some_and(|spent| spent.proof != attempt.request.proof) && !attempt.has_renewed(state, &conversation);
    let outdated = outdated.or(is_over.then_some(Failure::Voided));
    let (renewal, enrolling) = (conversation.renewal.clone(), conversation.enrolling.clone());
    if attempt.client.shows_pictures() {
        attempt.scan = Scan::of(state, conversation.id, attempt.request.received_ms);
    }
    attempt.due_there.clone_from(&conversation.expired_password);
    attempt.conversation = Some(conversation);
    approval::take_over(state, attempt, |attempt| match (outdated, enrolling, renewal) {
        (Some(failure), ..) => attempt.fail(failure),
        (None, Some(enrolling), _) => enrolling::resume(attempt, enrolling),
        (None, None, Some(renewal)) => renewal::resume(attempt, renewal, state),
        (None, None, None) => judge(attempt),
    })
}
