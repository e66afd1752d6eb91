//! Methods: the properties of each kind of code, with one file and one line of the registry each.
//!
//! A method knows two sides of its codes. The judging node, which alone sees secrets, asks what an entered code *uses*
//! ([`Method::find`]). The log, which sees no secrets, decides whether that may still be used, and what is used up by
//! it ([`Method::refuse`], [`Method::after`]). There are only five kinds of [`Use`], so codes are made single-use in
//! the same way by all methods of a kind.
//!
//! ┌─────────────────────────────────────────────────────────────────────────────────────────────────────┐
//! │ To add a method                                                                                     │
//! │  1. its `TokenKind`, its `CodeKind` with the next bit, and what a new token has `Used`              │
//! │  2. its file here, and its line in [`of`]                                                           │
//! │  3. a golden script beside `tests/golden/methods_*.txt`, and a row of the race at three nodes       │
//! └─────────────────────────────────────────────────────────────────────────────────────────────────────┘
//!
//! Caveat: `find` takes the same time whichever place of a window or sheet matches, but the time differs between kinds.

mod clock;
mod hotp;
mod passkey;
mod push;
mod recovery;
mod resync;
mod reusable;
mod sent;
mod totp;
pub(crate) mod typed;
pub(crate) mod verifier;
mod yubikey;

use std::sync::Arc;

use minicbor::{Decode, Encode};
use smallvec::SmallVec;

pub use self::{
    clock::{ClockOff, steps_ahead},
    recovery::recovery_sheet,
    resync::in_step_by,
    reusable::{STATIC_DIGITS, TEMPORARY_DIGITS},
    totp::in_step,
    typed::Code,
    verifier::{SALT_BYTES, verifiers},
    yubikey::{is_code as is_yubikey_code, modhex, of_modhex},
};
pub(crate) use self::{resync::most_steps, totp::middle as shown_timestep};
use crate::{
    stored::records::{CodeKind, Policy, SentCode, Token, TokenKind, Used},
    values::{ids::CodeId, outcome::Reason},
};

/// What a code uses up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Use {
    /// A timestep or a counter; this one and all before it are used up.
    #[n(0)]
    Counter(#[n(0)] u64),
    /// A place on the sheet, counted from 0.
    #[n(1)]
    Slot(#[n(0)] u8),
    /// One of the times that the code may be used.
    #[n(2)]
    Once,
    /// The code that was sent last, or the question that was asked last.
    #[n(3)]
    Pending(#[n(0)] CodeId),
    /// A timestep and the one before it, whose two codes show what time the token has.
    #[n(9)]
    InStep(#[n(0)] u64),
}

/// The time and the policy by which a code is judged, and what was sent before.
#[derive(Debug, Clone, Copy)]
pub struct Moment {
    /// In ms since 1970.
    pub now_ms: u64,
    /// Timesteps before and after the current one whose codes are accepted.
    pub totp_window: u8,
    /// Counters ahead of the next one whose codes are accepted.
    pub hotp_look_ahead: u8,
    /// The unused code that was sent to the token last, and the end of its validity in ms since 1970.
    pub sent: Option<(CodeId, u64)>,
    /// Whether the question was approved, and was asked by the very login that is being judged.
    pub is_approved: bool,
}

impl Moment {
    /// For this time and this policy.
    pub fn new(now_ms: u64, policy: &Policy) -> Self {
        Moment {
            now_ms,
            totp_window: policy.totp_window,
            hotp_look_ahead: policy.hotp_look_ahead,
            sent: None,
            is_approved: false,
        }
    }

    /// Adds what was sent to the token last.
    pub fn after(self, sent: Option<&SentCode>) -> Self {
        Moment {
            sent: sent.map(|sent| (sent.id, sent.expires_ms)),
            ..self
        }
    }
}

/// The properties of one kind of code.
pub trait Method: Sync {
    /// The possible numbers of letters and digits in its codes, for a field that has a password in front of the code.
    fn lengths(&self, kind: TokenKind) -> &'static [usize];

    /// Whether the input has the format of the token's codes, as far as that shows without the secret. Only such input
    /// counts as a guess.
    fn fits(&self, kind: TokenKind, code: &Code) -> bool;

    /// Whether input that fits can be told from the end of a password when it is typed like this. If a password looks
    /// like that all the same, each of its user's logins costs another Argon2id.
    fn stands_out(&self, typed: &str) -> bool {
        !typed::is_like_date(typed)
    }

    /// Every code that [`Method::find`] would recognise now. Empty for methods that cannot list their codes.
    fn window(&self, _token: &Token, _secret: &[u8], _at: Moment) -> Vec<String> {
        Vec::new()
    }

    /// What the input uses up, if it is a code of the token; something unused if there is a choice. `secret` is the
    /// unsealed secret, or the unsealed verifier of the code that was sent last.
    fn find(&self, token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<Use>;

    /// Why this use is refused, if it is. A use that belongs to another kind of method is always refused.
    fn refuse(&self, token: &Token, used: Use, at: Moment) -> Option<Reason>;

    /// What is used up after this use was accepted.
    fn after(&self, token: &Token, used: Use, at: Moment) -> Used;
}

/// The registry of methods.
pub fn of(kind: CodeKind) -> &'static dyn Method {
    match kind {
        CodeKind::Totp => &totp::Totp,
        CodeKind::Hotp => &hotp::Hotp,
        CodeKind::Yubikey => &yubikey::Yubikey,
        CodeKind::Recovery => &recovery::Recovery,
        CodeKind::Static | CodeKind::Temporary | CodeKind::Registration => &reusable::Reusable,
        CodeKind::Sms | CodeKind::Email | CodeKind::Voice => &sent::Sent,
        CodeKind::Push | CodeKind::Qr => &push::PHONE,
        CodeKind::Passkey => &passkey::Passkey,
        CodeKind::Link => &push::LINK,
    }
}

/// The method of a token's codes.
pub fn of_token(token: &Token) -> &'static dyn Method {
    of(token.kind.code_kind())
}

/// Some of a user's tokens. Few users have more than four, so the list is rarely on the heap.
pub type Tokens<'a> = SmallVec<&'a Arc<Token>, 4>;

/// The user's tokens that are currently usable: all active ones. While a temporary code replaces a device that was left
/// at home, only that code, the recovery codes and an invitation.
pub fn usable<'a>(tokens: impl Iterator<Item = &'a Arc<Token>>, now_ms: u64) -> Tokens<'a> {
    let mut active: Tokens<'a> = tokens.filter(|token| token.active_at(now_ms)).collect();
    if active.iter().any(|token| suspends(token)) {
        active.retain(|token| !can_be_suspended(token));
    }
    active
}

/// Whether a temporary code among the user's tokens suspends this one.
pub(crate) fn is_suspended<'a>(token: &Token, tokens: impl Iterator<Item = &'a Arc<Token>>, now_ms: u64) -> bool {
    can_be_suspended(token) && has_suspension(tokens, now_ms)
}

/// Whether one of a user's tokens is a temporary code that suspends the others.
pub(crate) fn has_suspension<'a>(mut tokens: impl Iterator<Item = &'a Arc<Token>>, now_ms: u64) -> bool {
    tokens.any(|token| suspends(token) && token.active_at(now_ms))
}

fn can_be_suspended(token: &Token) -> bool {
    !suspends(token) && !matches!(token.kind, TokenKind::Recovery { .. } | TokenKind::Registration)
}

/// The usable tokens that still have codes.
pub fn ready<'a>(tokens: impl Iterator<Item = &'a Arc<Token>>, now_ms: u64) -> Vec<&'a Arc<Token>> {
    let mut usable = usable(tokens, now_ms);
    usable.retain(|token| !is_used_up(token));
    usable.into_vec()
}

/// Whether its owner counts as having a factor. A registration code only leads to a first one.
/// A passkey opens nothing that asks by RADIUS.
pub fn is_factor(token: &Token, now_ms: u64) -> bool {
    token.active_at(now_ms) && !is_used_up(token) && !matches!(token.kind, TokenKind::Registration | TokenKind::Passkey)
}

/// Whether none of its codes is left.
pub(crate) fn is_used_up(token: &Token) -> bool {
    match (token.kind, token.used) {
        (TokenKind::Recovery { codes }, Used::Slots { spent }) => spent.count_ones() >= u32::from(codes),
        (TokenKind::Temporary { uses, .. }, Used::Times { uses: used }) => used >= uses,
        (TokenKind::Registration, Used::Times { uses: used }) => used > 0,
        _ => false,
    }
}

fn suspends(token: &Token) -> bool {
    matches!(token.kind, TokenKind::Temporary { suspends: true, .. }) && !is_used_up(token)
}
