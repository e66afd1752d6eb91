//! What the conversation needs to know of a factor: a password, or a code of any of several kinds. The properties of
//! each kind of code are in its method ([`crate::method`]).
//!
//! If `account` is none, no user has the name. Everything then looks as it does for a user who has a six-digit token
//! and enters a wrong code.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    command::{CodeProof, Failure},
    limits,
    login::{CheckPassword, MatchCode, Step, attempt::Account, machine::Machine, qr, sending},
    method::{self, Code, Method, typed},
    otp,
    stored::{
        configured::Factor,
        records::{Token, TokenKind},
    },
};

/// A factor that was proven. A challenge carries it to the next packet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Proven {
    /// The password.
    #[n(0)]
    Password,
    /// A code.
    #[n(1)]
    Code(#[n(0)] CodeProof),
    /// The password, checked against the one remembered at this time, because the directory was unreachable.
    #[n(2)]
    Recalled(#[n(0)] u64),
}

impl Proven {
    /// Whether it is a proof of the password.
    pub(super) fn is_password(&self) -> bool {
        matches!(self, Proven::Password | Proven::Recalled(_))
    }

    /// When the remembered password was stored, if the password was checked against that.
    pub(super) fn recalled_ms(&self) -> Option<u64> {
        match self {
            Proven::Recalled(at_ms) => Some(*at_ms),
            Proven::Password | Proven::Code(_) => None,
        }
    }

    /// The code, if it is a proof of one.
    pub(super) fn code(&self) -> Option<&CodeProof> {
        match self {
            Proven::Password | Proven::Recalled(_) => None,
            Proven::Code(code) => Some(code),
        }
    }
}

/// The possible numbers of letters and digits of the factor in a field that contains other factors too, the most likely
/// first. A password has no length of its own: it takes what the codes leave.
pub(super) fn lengths(factor: Factor, account: Option<&Account>) -> Vec<usize> {
    let Some(kinds) = factor.code_kinds() else {
        return Vec::new();
    };
    let of_token = |token: &Arc<Token>| method::of_token(token).lengths(token.kind);
    let mut lengths: Vec<usize> = tokens_of(account, factor).flat_map(of_token).copied().collect();
    if lengths.is_empty() {
        lengths.extend(otp::lengths(TokenKind::DEFAULT));
    }
    let before = account.map_or(0, pin_digits);
    lengths.iter_mut().for_each(|length| *length += before);
    lengths.extend(sending::keyword_lengths(kinds));
    lengths.sort_unstable();
    lengths.dedup();
    lengths.reverse();
    // A recovery code is seldom used, and a password with a few digits before the usual code looks like one.
    lengths.sort_by_key(|length| *length > before + usize::from(*limits::CODE_DIGITS.end()));
    lengths
}

/// Whether this input may be the factor in a field that contains other factors too: a code, or the keyword that
/// requests one. The keyword is recognised for every user, whatever tokens there are, because it must not reveal who
/// exists.
pub(super) fn may_be_joined(factor: Factor, account: Option<&Account>, typed: &[u8]) -> bool {
    fits(factor, account, typed) || sending::keyword(factor, typed).is_some()
}

/// As [`may_be_joined`], where nothing but its own form tells the factor from the password beside it.
pub(super) fn stands_out(factor: Factor, account: Option<&Account>, typed: &str) -> bool {
    let digits = account.map_or(0, pin_digits);
    let behind_pin = &typed[typed::end_of_first(typed, digits).unwrap_or(0)..];
    let is_word = || typed::groups(typed).count() == 1 && sending::keyword(factor, typed.as_bytes()).is_some();
    is_written(factor, account, typed.as_bytes(), |it| it.stands_out(behind_pin)) || is_word()
}

/// Whether the input has the format of this factor, as far as that shows without any secrets.
pub(super) fn fits(factor: Factor, account: Option<&Account>, typed: &[u8]) -> bool {
    is_written(factor, account, typed, |_| true)
}

/// Whether the input has the format of a code of any of the user's tokens whose method agrees.
fn is_written(factor: Factor, account: Option<&Account>, typed: &[u8], agrees: impl Fn(&dyn Method) -> bool) -> bool {
    if factor == Factor::Password {
        return true;
    }
    let mut kinds = tokens_of(account, factor).map(|token| token.kind);
    let first = kinds.next().unwrap_or(TokenKind::DEFAULT);
    let typed = Code::read(typed);
    let Some((pin, code)) = typed.behind_pin(account.map_or(0, pin_digits)) else {
        return false;
    };
    let is_code = |kind: TokenKind| {
        let method = method::of(kind.code_kind());
        method.fits(kind, &code) && agrees(method)
    };
    pin.iter().all(u8::is_ascii_digit) && (is_code(first) || kinds.any(is_code))
}

/// The step that checks the input.
pub(super) fn ask(factor: Factor, machine: Machine) -> Step {
    let is_checked_elsewhere = machine.attempt.directory.is_some() || machine.attempt.plan.upstream().is_some();
    match factor {
        // A directory or an upstream also counts wrong passwords and locks accounts, so it is not asked while the user
        // has to wait here.
        Factor::Password if is_checked_elsewhere && machine.attempt.password_delayed => {
            machine.fail_unchecked(Failure::PasswordDelayed)
        }
        // The directory cannot be asked, and a check against a stand-in could only fail.
        Factor::Password if machine.attempt.is_barred_by_directory() => {
            machine.fail_unchecked(Failure::DisabledInDirectory)
        }
        Factor::Password => Step::CheckPassword(CheckPassword { machine }),
        Factor::Code(_) if machine.codes().1.is_some() => Step::MatchCode(MatchCode { machine }),
        Factor::Code(_) if qr::is_awaited(&machine.attempt, factor) => {
            qr::hear(machine.attempt, &machine.proofs, factor)
        }
        Factor::Code(_) => match sending::chosen(&machine) {
            Some(token) => machine.send(factor, token),
            None => match sending::awaited(&machine) {
                Some((phone, question)) => machine.await_phone(factor, phone, question),
                None => Step::MatchCode(MatchCode { machine }),
            },
        },
    }
}

/// The failure to report for wrong input. Only input with the format of a code counts as a guess at one.
pub(super) fn failure(factor: Factor, account: Option<&Account>, typed: &[u8]) -> Failure {
    if factor == Factor::Password {
        return Failure::WrongPassword;
    }
    match account.and_then(|account| missing(factor, account)) {
        Some(failure) => failure,
        None if fits(factor, account, typed) => Failure::WrongCode,
        None => Failure::MalformedCode,
    }
}

/// Why the user could not prove this factor, whatever the input. A user without a password fails as if it were wrong:
/// the check runs against a stand-in.
pub(super) fn missing(factor: Factor, account: &Account) -> Option<Failure> {
    let has_token = tokens_of(Some(account), factor).next().is_some();
    (factor != Factor::Password && !has_token).then_some(Failure::NoToken)
}

/// The number of digits of the PIN in front of the user's codes.
pub(super) fn pin_digits(account: &Account) -> usize {
    account.pin.as_ref().map_or(0, |pin| usize::from(pin.digits))
}

/// The user's tokens whose codes prove this factor.
pub(super) fn tokens_of(account: Option<&Account>, factor: Factor) -> impl DoubleEndedIterator<Item = &Arc<Token>> {
    let tokens = account.map(|account| account.tokens.as_slice()).unwrap_or_default();
    tokens.iter().filter(move |token| factor.takes(token.kind.code_kind()))
}
