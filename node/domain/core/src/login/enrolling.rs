//! Enrols a first token during the login: the key is shown in a challenge once everything else was proven, and its
//! first code completes the login. Nothing is stored before that code, so an unused key leaves no trace.
//!
//! The key travels in the conversation, sealed, so that any node can take the answer. It is also in the text of the
//! challenge, which the RADIUS protocol does not encrypt. That is why each application has to enable this.

use minicbor::{Decode, Encode};
use zeroize::{Zeroize, ZeroizeOnDrop};

use crate::{
    command::{Command, ConsumeCode, EnrolToken as EnrolTokenCommand, Failure},
    limits,
    login::{ChallengeKind, Conversation, Proven, Step, attempt::Attempt, step::Prompt},
    method::{self, ClockOff, Code, Moment, Use},
    otp,
    stored::records::{CodeKind, Token},
    values::{
        ids::{Sealed, TokenId},
        level::Level,
    },
};

const AGAIN: &str = "That was not its code. Enter the code that it shows now.";

/// Bytes of a key (RFC 4226, section 4, R6).
pub const KEY_BYTES: usize = 20;

/// The progress of the enrolment; a challenge carries it.
#[derive(Clone, PartialEq, Eq, Encode, Decode, Zeroize, ZeroizeOnDrop)]
pub(super) struct Enrolling {
    #[cbor(n(0), with = "minicbor::bytes")]
    key: [u8; KEY_BYTES],
    /// How often its code was asked for.
    #[n(1)]
    asked: u8,
}

impl std::fmt::Debug for Enrolling {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Enrolling")
            .field("asked", &self.asked)
            .finish_non_exhaustive()
    }
}

impl Conversation {
    /// The kind and the key of the token that is being enrolled.
    pub fn first_token(&self) -> Option<(crate::TokenKind, &[u8])> {
        Some((Token::stand_in().kind, &self.enrolling.as_ref()?.key))
    }
}

/// Asks for a key, unless the login could only end in a reject.
pub(super) fn begin(attempt: Box<Attempt>, proofs: &[Proven]) -> Step {
    if attempt.user().is_none() {
        return attempt.fail(Failure::UnknownUser);
    }
    // The password may have changed in the directory since it was remembered. A stranger could then get a permanent
    // token.
    let recalled = attempt.judged_by_memory().is_some();
    match attempt.barred().or(recalled.then_some(Failure::NoToken)) {
        Some(failure) => attempt.fail(failure),
        None => Step::MakeKey(MakeKey {
            proofs: proofs.into(),
            attempt,
        }),
    }
}

/// Handles an answer to the challenge.
pub(super) fn resume(attempt: Box<Attempt>, enrolling: Enrolling) -> Step {
    if let Some(failure) = attempt.barred() {
        return attempt.fail(failure);
    }
    let at = Moment::new(attempt.request.received_ms, &attempt.policy);
    let token = Token::stand_in();
    let code = Code::read(attempt.typed());
    let used = method::of(CodeKind::Totp).find(&token, &enrolling.key, &code, at);
    Step::EnrolToken(EnrolToken {
        attempt,
        enrolling,
        used,
    })
}

/// Generate the key of a first token; it is shown to the user.
pub struct MakeKey {
    attempt: Box<Attempt>,
    /// What this packet has proven.
    proofs: Box<[Proven]>,
}

impl MakeKey {
    /// Continues with a random key.
    pub fn answer(self, key: &[u8; KEY_BYTES]) -> Step {
        let MakeKey { attempt, proofs } = self;
        let Some(account) = &attempt.account else {
            return attempt.fail(Failure::UnknownUser);
        };
        let enrolling = Enrolling { key: *key, asked: 1 };
        let conversation = attempt.conversation_enrolling(&account.user, &proofs, enrolling);
        let prompt = Prompt::plain(ChallengeKind::FirstCode { is_again: false }, invitation(key));
        Step::challenge(conversation, prompt)
    }
}

/// The text of the challenge. The key is in groups of four, because it is typed from a screen.
fn invitation(key: &[u8; KEY_BYTES]) -> Box<str> {
    let text = otp::base32(key);
    let group = |at: usize| &text[at..(at + 4).min(text.len())];
    let key = Vec::from_iter((0..text.len()).step_by(4).map(group)).join(" ");
    format!(
        "You need a one-time code from now on. Add this key to an authenticator app: {key}. \
         Then enter the code that it shows."
    )
    .into()
}

/// What the last code says about the clock of the phone that was to be enrolled.
fn clock_off(attempt: &Attempt, enrolling: &Enrolling) -> Option<ClockOff> {
    if attempt.level < Level::SECOND {
        return None;
    }
    let at = Moment::new(attempt.request.received_ms, &attempt.policy);
    let token = Token::stand_in();
    let steps = method::steps_ahead(&token, &enrolling.key, &Code::read(attempt.typed()), at)?;
    Some(ClockOff { token: token.id, steps })
}

/// Create a first token, if its code is right.
pub struct EnrolToken {
    attempt: Box<Attempt>,
    enrolling: Enrolling,
    used: Option<Use>,
}

impl EnrolToken {
    /// The key, which has to be sealed.
    pub fn key(&self) -> &[u8; KEY_BYTES] {
        &self.enrolling.key
    }

    /// Whether the input is a code of this key.
    pub fn is_right(&self) -> bool {
        self.used.is_some()
    }

    /// Creates the token under a random ID, with its sealed key.
    pub fn right(self, token: TokenId, secret: Sealed) -> Step {
        let Some(used) = self.used else {
            return self.wrong();
        };
        Step::propose(Command::EnrolToken(EnrolTokenCommand {
            proven: ConsumeCode {
                judged: self.attempt.judged(),
                codes: self.attempt.codes(&[]),
                is_synced: None,
            },
            token,
            secret,
            used,
        }))
    }

    /// The code is wrong: asks for it again, a limited number of times. This is not counted as guessing, because the
    /// user has seen the key.
    pub fn wrong(self) -> Step {
        let (mut attempt, mut enrolling) = (self.attempt, self.enrolling);
        let may_retry = enrolling.asked < limits::FIRST_CODES_PER_LOGIN;
        let Some(user) = attempt.user().filter(|_| may_retry) else {
            attempt.clock = clock_off(&attempt, &enrolling);
            return attempt.fail(Failure::NotEnrolled);
        };
        enrolling.asked += 1;
        let conversation = attempt.conversation_enrolling(user, &[], enrolling);
        Step::challenge(
            conversation,
            Prompt::plain(ChallengeKind::FirstCode { is_again: true }, AGAIN),
        )
    }
}
