//! A login by a passkey alone. The shell has checked the signature; all else is judged as for any other login.
//!
//! The ceremony is the login's conversation, so its first verdict spends it. A signature cannot be guessed, so a wrong
//! one does not count towards a lock.

use crate::{
    command::{CodeProof, Command, ConsumeCode, Failure, Judged, Method, RecordFailure},
    ids::{ConversationId, ProofDigest, TokenId},
    login::{Decision, Propose, Request, Step, attempt::Attempt},
    method::Use,
    state::State,
};

/// What the shell has found in the answer of a passkey.
#[derive(Debug, Clone, Copy)]
pub struct PasskeyAnswer {
    /// The ceremony that it ends; none if that cannot be read.
    pub ceremony: Option<ConversationId>,
    /// The passkey that has signed, with its signature counter.
    pub signed: Result<(TokenId, u32), Failure>,
}

/// Judges the answer of a passkey. The request's fingerprint must be random: no answer is ever a repetition.
pub fn by_passkey(state: &State, answer: PasskeyAnswer, request: Request) -> Step {
    let Some(mut attempt) = Attempt::new(state, request) else {
        return Step::Finish(Decision::Silent);
    };
    attempt.method = Method::Passkey;
    let judged = Judged {
        conversation: answer.ceremony,
        proof: answer.ceremony.map(|_| ProofDigest(attempt.request.fingerprint.0)),
        ..attempt.judged()
    };
    Step::Propose(Propose::new(match proof(state, &attempt, answer) {
        Ok(code) => Command::ConsumeCode(ConsumeCode {
            judged,
            codes: [code].into(),
        }),
        Err(failure) => Command::RecordFailure(RecordFailure {
            judged,
            failure,
            clock: None,
        }),
    }))
}

fn proof(state: &State, attempt: &Attempt, answer: PasskeyAnswer) -> Result<CodeProof, Failure> {
    if attempt.is_blocked() {
        return Err(Failure::NetworkBlocked);
    }
    let (id, counter) = answer.signed?;
    let user = &attempt.account.as_ref().ok_or(Failure::UnknownUser)?.user;
    let token = state
        .token(id)
        .filter(|token| token.user == user.id)
        .ok_or(Failure::NoToken)?;
    if !attempt.plan.application.takes_passkey() {
        return Err(Failure::PasskeyNotAccepted);
    }
    Ok(CodeProof {
        token: id,
        revision: token.revision,
        used: Use::Counter(counter.into()),
    })
}
