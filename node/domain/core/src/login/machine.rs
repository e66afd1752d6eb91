//! Tries the possible readings of the input field in turn, and has one part checked at a time.

use std::{
    ops::{ControlFlow, Range},
    sync::Arc,
};

use smallvec::SmallVec;

use crate::{
    command::{Failure, Method},
    login::{
        AwaitPhone, MissingToken, SendCode, Step,
        attempt::Attempt,
        early, enrolling,
        factor::{self, Proven},
        network, qr,
        reading::{Part, Readings, readings},
        renewal,
        sending::{self, Sent},
        static_challenge, untyped, welcome,
    },
    plan::{PerFactor, Refused},
    stored::{
        configured::Factor,
        records::{ClientKind, Token, TokenKind},
    },
    values::{ids::CodeId, level::Level},
};

/// An attempt, together with the readings of its field that are left to try.
pub(super) struct Machine {
    pub attempt: Box<Attempt>,
    due: PerFactor<Factor>,
    readings: Readings,
    /// What was right so far in the current reading.
    pub proofs: SmallVec<Proven, 2>,
    /// Whether codes of previous packets were appended to the field.
    is_put_together: bool,
    /// Whether the password was right in some reading, but its source has to wait.
    has_delayed_password: bool,
    /// Set for the fields of a static challenge: how many of their readings are not tried for this user.
    left_out: Option<usize>,
}

impl Machine {
    pub fn begin(mut attempt: Box<Attempt>) -> Step {
        if attempt.is_blocked() {
            return attempt.fail(Failure::NetworkBlocked);
        }
        if attempt.has_lost_tls_session() && attempt.plan.refused() == Some(Refused::OuterName) {
            return attempt.fail(Failure::OuterNameMismatch);
        }
        if attempt.has_lost_sso() || attempt.has_lost_tls_session() {
            return attempt.fail(Failure::Voided);
        }
        if starts_by_sso(&attempt) || attempt.plan.is_proven_by_tls() || attempt.plan.is_proven_by_client() {
            return match attempt.due().first() {
                _ if attempt.account.is_none() => attempt.fail(Failure::UnknownUser),
                Some(missing) => challenge(attempt, &[], *missing),
                None => attempt.succeed(&[]),
            };
        }
        let mut fields = static_challenge::Fields::of(&attempt);
        if fields.is_none() && early::is_early(&attempt) {
            return early::keep(&attempt);
        }
        let due = attempt.due();
        if fields.take_if(|it| it.is_empty_for(&due)).is_some() {
            attempt.request.credential = crate::login::Credential::Typed(Default::default());
        }
        let is_untyped = attempt.conversation.is_none() && attempt.typed().is_empty() && !attempt.is_hidden;
        // What was proven beforehand stands for the password, so the login begins with what would follow that.
        if is_untyped && attempt.plan.kind().follows_first_factor() && (attempt.plan.enrols() || !due.is_empty()) {
            return continue_login(attempt, &[], due.first().copied());
        }
        if let Some(first) = due.first().filter(|_| is_untyped) {
            attempt = match untyped::begin(attempt, *first) {
                ControlFlow::Break(step) => return step,
                ControlFlow::Continue(attempt) => attempt,
            };
        }
        let kept = attempt.take_kept();
        let mut left_out = None;
        let readings: Readings = match (fields, attempt.take_name_code()) {
            (Some(fields), _) => {
                let (readings, count) = fields.read(&mut attempt, &due);
                left_out = Some(count);
                readings
            }
            (None, Some(code)) => match network::read_name_code(&mut attempt, code, &due) {
                Some(reading) => SmallVec::from([reading]),
                None => return attempt.fail(Failure::MalformedCode),
            },
            (None, None) if kept.is_empty() => readings(&attempt, &due),
            (None, None) => SmallVec::from([early::append_kept(&mut attempt, &kept, &due)]),
        };
        Machine {
            attempt,
            due,
            readings,
            proofs: SmallVec::new(),
            is_put_together: !kept.is_empty(),
            has_delayed_password: false,
            left_out,
        }
        .next()
    }

    /// Continues with the result for the part that was checked.
    pub fn settle(mut self, proof: Option<Proven>) -> Step {
        match proof {
            Some(proof) => self.proofs.push(proof),
            // Nothing in this reading is right, so another one may have been meant.
            None if self.proofs.is_empty() && self.readings.len() > 1 => drop(self.readings.remove(0)),
            None => return self.fail_part(),
        }
        self.next()
    }

    /// Continues with the result for a local password. During a delay, the right one takes the same steps as a wrong one.
    /// Otherwise the time of the reject would reveal it, and guessing could continue.
    pub fn settle_password(mut self, is_right: bool) -> Step {
        let is_delayed = self.attempt.password_delayed;
        self.has_delayed_password |= is_right && is_delayed;
        self.settle((is_right && !is_delayed).then_some(Proven::Password))
    }

    /// The part that is being checked, or was checked last.
    pub fn part(&self) -> Option<&Part> {
        self.readings.first()?.get(self.proofs.len())
    }

    /// The bytes of that part.
    pub fn typed(&self) -> &[u8] {
        self.part()
            .map_or(&[], |part| &self.attempt.typed()[part.range.clone()])
    }

    /// Where in the field the password is, if it was right.
    pub fn proven_password(&self) -> Option<Range<usize>> {
        self.proofs.first().filter(|proof| proof.is_password())?;
        Some(self.readings.first()?.first()?.range.clone())
    }

    /// Whether that part is hidden in a response, and so has no bytes.
    pub fn is_hidden(&self) -> bool {
        self.attempt.is_hidden && self.proofs.is_empty()
    }

    /// Whether the part that is being checked is the whole field.
    pub fn is_whole_field(&self) -> bool {
        self.readings.first().is_some_and(|reading| reading.len() == 1)
    }

    /// Has a code sent, because the input requests one in place of the code.
    pub fn send(self, factor: Factor, token: Arc<Token>) -> Step {
        let is_keyword = sending::keyword(factor, self.typed()).is_some();
        let Machine { attempt, proofs, .. } = self;
        match attempt.barred_after(&proofs) {
            Some(failure) => attempt.fail(failure),
            None if attempt.renews_first(&proofs) => renewal::begin(attempt, &proofs, Some(factor)),
            None => {
                let send = SendCode::new(attempt, proofs.into_vec(), factor, token, true);
                Step::SendCode(if is_keyword { send.with_all_phones() } else { send })
            }
        }
    }

    /// Waits for the answer of a phone that was asked in a previous packet.
    pub fn await_phone(self, factor: Factor, phone: Arc<Token>, question: CodeId) -> Step {
        let Machine { attempt, proofs, .. } = self;
        let asked = SendCode::new(attempt, proofs.into_vec(), factor, phone, false);
        Step::HearPhone(AwaitPhone::new(asked, question))
    }

    /// Rejects the login without checking the password in any of the readings that are left.
    pub fn fail_unchecked(self, failure: Failure) -> Step {
        match self.attempt.fail(failure) {
            Step::Propose(propose) => Step::Propose(propose.skipping(self.readings.len() + self.left_out.unwrap_or(0))),
            step => step,
        }
    }

    fn next(mut self) -> Step {
        let Some(reading) = self.readings.first() else {
            return self.attempt.fail(Failure::NothingToProve);
        };
        if reading.len() > 1 && !self.is_put_together {
            self.attempt.method = Method::OneStep;
        } else if self.attempt.method == Method::OneStep {
            self.attempt.method = Method::TwoStep;
        }
        match self.part().map(|part| part.factor) {
            Some(factor) => {
                self.attempt.is_password_checked |= factor == Factor::Password;
                factor::ask(factor, self)
            }
            None => self.conclude(),
        }
    }

    /// Every part of the reading was right.
    fn conclude(self) -> Step {
        let Machine { attempt, proofs, .. } = self;
        let missing = self.due.get(proofs.len()).copied();
        match attempt.renews_first(&proofs) {
            true => renewal::begin(attempt, &proofs, missing),
            false => continue_login(attempt, &proofs, missing),
        }
    }

    fn fail_part(self) -> Step {
        let Some(part) = self.part() else {
            return self.attempt.fail(Failure::NothingToProve);
        };
        let failure = match factor::failure(part.factor, self.attempt.account.as_ref(), self.codes().0) {
            _ if self.has_delayed_password => Failure::PasswordDelayed,
            // Any response can be a guess at the code.
            Failure::MalformedCode if self.is_hidden() => Failure::WrongCode,
            failure => failure,
        };
        // The reject of a static challenge must look the same for every name, and take as long.
        let (step_up, skipped) = match self.left_out {
            Some(left_out) => (None, left_out + self.readings.len() - 1),
            None => (early::step_up_after_wrong_code(&self.attempt), 0),
        };
        match self.attempt.fail(failure) {
            Step::Propose(propose) => Step::Propose(propose.followed_by(step_up).skipping(skipped)),
            step => step,
        }
    }
}

/// Whether this is the first packet of a login by single sign-on, in which the user has entered nothing.
fn starts_by_sso(attempt: &Attempt) -> bool {
    attempt.plan.sso().is_some() && attempt.conversation.is_none()
}

/// What follows once all input was right: the accept, a first token, or a challenge for the next factor.
pub(super) fn continue_login(attempt: Box<Attempt>, proofs: &[Proven], next: Option<Factor>) -> Step {
    match next {
        None if attempt.plan.enrols() => enrolling::begin(attempt, proofs),
        None => attempt.succeed(proofs),
        Some(next) => welcome::lead(&attempt, proofs, next).unwrap_or_else(|| challenge(attempt, proofs, next)),
    }
}

/// Asks for the next factor in another packet, unless that is not allowed or could only end in a reject.
pub(super) fn challenge(attempt: Box<Attempt>, proven: &[Proven], next: Factor) -> Step {
    let Some(account) = &attempt.account else {
        return attempt.fail(Failure::UnknownUser);
    };
    let may_scan = qr::is_offered(&attempt, next, proven);
    let missing = || factor::missing(next, account).filter(|_| !may_scan && !attempt.takes_passkey(next));
    let futile = attempt.barred_after(proven).or_else(missing);
    if let Some(failure) = futile {
        let is_known = !proven.is_empty() || attempt.plan.sso().is_some() || attempt.plan.kind().follows_first_factor();
        return fail_before(attempt, failure, is_known.then_some(next));
    }
    if may_scan && attempt.scan.is_some() {
        return qr::hear(attempt, proven, next);
    }
    let obvious = match attempt.has_method_without_prompts() {
        true => sending::first_address(&attempt, next, proven),
        // Any site can link to a login page, so nothing is sent until the user asks for it.
        false => sending::obvious(&attempt, next, proven).filter(|_| !starts_by_sso(&attempt)),
    };
    // A phone can also be asked without a challenge: then the reply waits for its answer.
    let is_phone = obvious.as_ref().is_some_and(|token| token.kind == TokenKind::Push);
    if !attempt.plan.has_prompts() && !is_phone {
        let failure = match attempt.plan.has_certificate() {
            true if attempt.level >= Level::FOURTH => Failure::NoPushToken,
            true => Failure::NoToken,
            false if attempt.plan.is_at_step_up(proven.len()) => Failure::NoStepUpPrompt,
            false => factor::failure(next, Some(account), b""),
        };
        return attempt.fail(failure);
    }
    if let Some(token) = obvious.filter(|token| !sending::has_advance_code(&attempt, token)) {
        return Step::SendCode(SendCode::new(attempt, proven.to_vec(), next, token, false).with_all_phones());
    }
    let conversation = attempt.conversation_after(&account.user, proven);
    let prompt = sending::prompt(&attempt, next, proven, Sent::Nothing);
    Step::challenge(conversation, prompt)
}

/// Rejects a login instead of asking for its next factor. With `next`, the user has proven enough to be told that a
/// token is missing for that factor.
pub(super) fn fail_before(attempt: Box<Attempt>, failure: Failure, next: Option<Factor>) -> Step {
    // Without challenges, nothing else tells a RADIUS user that the password was right.
    let may_tell = attempt.plan.has_prompts() || attempt.plan.kind() != ClientKind::Radius;
    let kinds = next
        .and_then(|next| next.code_kinds())
        .filter(|_| may_tell && failure == Failure::NoToken);
    let missing = attempt
        .user()
        .zip(kinds)
        .map(|(user, kinds)| MissingToken { user: user.id, kinds });
    match attempt.fail(failure) {
        Step::Propose(propose) => Step::Propose(propose.for_lack_of(missing)),
        step => step,
    }
}
