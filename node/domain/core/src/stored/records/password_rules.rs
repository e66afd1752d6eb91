use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{limits, stored::violation::Violations, values::outcome::Field};

/// The rules for local passwords. The node that sets a password checks it, because that needs Unicode tables, a list of
/// common passwords and the unsealed verifiers. What is kept, and when a password is due, is decided here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct PasswordRules {
    /// The minimum length, in characters.
    #[n(0)]
    pub min_chars: u8,
    /// Whether an upper-case letter is required.
    #[n(1)]
    pub upper: bool,
    /// Whether a lower-case letter is required.
    #[n(2)]
    pub lower: bool,
    /// Whether a digit is required.
    #[n(3)]
    pub digit: bool,
    /// Whether a character is required that is neither a letter nor a digit.
    #[n(4)]
    pub special: bool,
    /// Whether passwords that contain the user's name are refused.
    #[n(5)]
    pub not_the_name: bool,
    /// Whether common passwords are refused.
    #[n(6)]
    pub not_common: bool,
    /// How many of a user's passwords, including the current one, cannot be used again.
    #[n(7)]
    pub history: u8,
    /// The number of days after which a password must be changed.
    #[n(8)]
    pub max_age_days: Option<u16>,
    /// The length, in characters, from which a password needs no particular kinds of character.
    #[n(9)]
    pub passphrase_chars: Option<u8>,
}

impl PasswordRules {
    pub(super) fn check(&self, found: &mut Violations) {
        let range = limits::PASSWORD_CHARS_MIN;
        found.within(Field::PasswordMinChars, self.min_chars, range, msg::use_range);
        let range = 0..=limits::PASSWORD_HISTORY_MAX;
        found.within(Field::PasswordHistory, self.history, range, msg::use_range);
        if let Some(days) = self.max_age_days {
            let range = limits::PASSWORD_AGE_DAYS;
            found.within(Field::PasswordMaxAge, days, range, msg::use_range_or_zero);
        }
        if let Some(chars) = self.passphrase_chars {
            let field = Field::PasswordMinChars.named("passwords.passphrase_chars");
            found.within(field, chars, limits::PASSPHRASE_CHARS_MIN, msg::use_range_or_zero);
        }
    }

    /// How many previous verifiers are kept besides the current one.
    pub(crate) fn former_kept(&self) -> usize {
        usize::from(self.history).saturating_sub(1)
    }

    /// When a password that was set at this time becomes due, in ms since 1970.
    pub fn due_ms(&self, changed_ms: u64) -> Option<u64> {
        let days = self.max_age_days?;
        Some(changed_ms.saturating_add(u64::from(days) * limits::DAY_MS))
    }
}

impl Default for PasswordRules {
    fn default() -> Self {
        PasswordRules {
            min_chars: 8,
            upper: true,
            lower: true,
            digit: true,
            special: true,
            not_the_name: true,
            not_common: true,
            history: 5,
            max_age_days: None,
            passphrase_chars: None,
        }
    }
}
