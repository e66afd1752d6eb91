//! Codes that are entered before the password, where the application asks for the password last.
//!
//! They are kept until the packet that brings the password, and judged after it: someone who does not know the password
//! must not be able to use up the guesses at a code. Until then nothing is looked up, so the challenges are the same
//! for every name, known or not.

use zeroize::Zeroizing;

use crate::{
    limits,
    login::{
        ChallengeKind, Credential, SealState, Step,
        attempt::Attempt,
        conversation::TypedInput,
        reading::{Part, Reading},
        step::Prompt,
    },
    method::{self, Code},
    plan::{LoginContext, Plan, plan},
    risk::{Rating, RiskLevel},
    stored::{
        configured::{Factor, PasscodeSplit},
        records::{CodeKind, Pins},
        state::State,
    },
};

const NEXT: &str = "Enter your next code";
const PASSWORD: &str = "Enter your password";

/// Whether the input is a code that has to be kept until the password arrives.
pub(super) fn is_early(attempt: &Attempt) -> bool {
    match &attempt.conversation {
        None => attempt.plan.typed_before() > 0 && attempt.plan.has_prompts() && is_alone(attempt),
        Some(former) => former.is_unjudged() && former.kept.len() < attempt.plan.typed_before(),
    }
}

/// How many codes this Safe login would keep if it were stepped up, because the step-up adds the password.
pub(super) fn kept_in_step_up(state: &State, context: &LoginContext<'_>, usual: &Plan) -> usize {
    let may_add_password =
        usual.application().risk.as_ref().is_some_and(|it| it.password) && !usual.asks_for_password();
    if !may_add_password || !usual.has_prompts() || context.rating.is_none_or(|it| it.level != RiskLevel::Safe) {
        return 0;
    }
    let rating = Some(&Rating::assumed_low());
    plan(state, &LoginContext { rating, ..*context }).map_or(0, |stepped| stepped.typed_before())
}

/// The challenge that follows a wrong first code of such a login, which then continues as a step-up. A reject would show
/// that the name is known at this address, because an unknown name is never Safe.
pub(super) fn step_up_after_wrong_code(attempt: &Attempt) -> Option<SealState> {
    (attempt.kept_in_step_up > 0 && attempt.conversation.is_none() && is_alone(attempt)).then(|| {
        let mut conversation = attempt.conversation_unjudged([TypedInput::new(b"")].into());
        conversation.is_step_up = true;
        SealState::new(conversation, next_prompt(attempt, attempt.kept_in_step_up > 1))
    })
}

fn is_alone(attempt: &Attempt) -> bool {
    !(attempt.client.modes.one_step && is_joined(attempt)) && attempt.request.name_code.is_none()
}

/// Whether a first field also contains the password, as far as that shows without any secrets.
fn is_joined(attempt: &Attempt) -> bool {
    let field: &[u8] = attempt.typed();
    let typed = Code::read(field);
    match attempt.client.cut {
        PasscodeSplit::At(character) => match field.iter().position(|byte| *byte == character) {
            None => false,
            // The character may also be a gap in a code: then what is in front of it is too short for one.
            Some(place) => {
                !is_code(&typed) || Code::read(&field[..place]).len() >= usize::from(*limits::CODE_DIGITS.start())
            }
        },
        PasscodeSplit::ByToken | PasscodeSplit::Length(_) => !is_code(&typed) && CodeKind::of_keyword(&typed).is_none(),
    }
}

/// Whether it is digits or a YubiKey code, possibly behind a PIN.
fn is_code(typed: &[u8]) -> bool {
    let digits = typed.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let rest = &typed[digits..];
    rest.is_empty() || method::is_yubikey_code(rest)
}

/// Keeps the code, and asks for the next input.
pub(super) fn keep(attempt: &Attempt) -> Step {
    let former = attempt.conversation.iter().flat_map(|former| former.kept.iter());
    let mut kept: Vec<TypedInput> = former.cloned().collect();
    let taken: usize = kept.iter().map(|kept| kept.typed().len()).sum();
    // Kept as it was read: digits of other scripts would take three times the room.
    let typed = Code::read(attempt.typed());
    // A code always fits. Input that is too long is no code, and a placeholder that matches nothing is kept instead.
    let fits = taken + typed.len() <= limits::KEPT_BYTES;
    kept.push(TypedInput::new(if fits { &typed } else { b"-" }));
    let prompt = next_prompt(attempt, kept.len() < attempt.plan.typed_before());
    let conversation = attempt.conversation_unjudged(kept.into());
    Step::challenge(conversation, prompt)
}

/// The same for every name, whether or not its user has a PIN.
fn next_prompt(attempt: &Attempt, is_code: bool) -> Prompt {
    match (is_code, attempt.policy.pins) {
        (false, _) => Prompt::secret(ChallengeKind::Password, PASSWORD),
        (true, Pins::Off) => Prompt::plain(ChallengeKind::default(), NEXT),
        (true, Pins::IfSet | Pins::Required) => Prompt::secret(ChallengeKind::default(), NEXT),
    }
}

/// Appends the kept codes to the password that has just arrived, and says which part is which. If a kept code is empty,
/// it is asked for again, now that the password is known.
pub(super) fn append_kept(attempt: &mut Attempt, kept: &[TypedInput], due: &[Factor]) -> Reading {
    let mut reading = Reading::new();
    // Allocated once in full: a growing buffer leaves copies behind that are never wiped.
    let kept_len: usize = kept.iter().map(|kept| kept.typed().len()).sum();
    let mut field = Zeroizing::new(Vec::with_capacity(attempt.typed().len() + kept_len));
    field.extend_from_slice(attempt.typed());
    let mut factors = due.iter().copied();
    if let Some(factor) = factors.next() {
        let range = 0..field.len();
        reading.push(Part { factor, range });
    }
    for (factor, kept) in factors.zip(kept.iter().take_while(|kept| !kept.typed().is_empty())) {
        let start = field.len();
        field.extend_from_slice(kept.typed());
        let range = start..field.len();
        reading.push(Part { factor, range });
    }
    attempt.request.credential = Credential::Typed(field);
    reading
}
