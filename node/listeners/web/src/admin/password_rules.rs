//! Converts the rules for local passwords between the API and the core.

use quorate_api::{ChangePasswordRules, PasswordRules};

use super::configured::set;

/// The rules in the API's format.
pub(super) fn shape(rules: &quorate_core::PasswordRules) -> PasswordRules {
    PasswordRules {
        min_chars: rules.min_chars,
        upper: rules.upper,
        lower: rules.lower,
        digit: rules.digit,
        special: rules.special,
        not_the_name: rules.not_the_name,
        not_common: rules.not_common,
        history: rules.history,
        max_age_days: rules.max_age_days.unwrap_or(0),
        passphrase_chars: rules.passphrase_chars.unwrap_or(0),
    }
}

/// Applies the requested changes.
pub(super) fn change(rules: &mut quorate_core::PasswordRules, asked: ChangePasswordRules) {
    set(&mut rules.min_chars, asked.min_chars);
    set(&mut rules.upper, asked.upper);
    set(&mut rules.lower, asked.lower);
    set(&mut rules.digit, asked.digit);
    set(&mut rules.special, asked.special);
    set(&mut rules.not_the_name, asked.not_the_name);
    set(&mut rules.not_common, asked.not_common);
    set(&mut rules.history, asked.history);
    let max_age_days = asked.max_age_days.map(|days| (days > 0).then_some(days));
    set(&mut rules.max_age_days, max_age_days);
    let passphrase_chars = asked.passphrase_chars.map(|chars| (chars > 0).then_some(chars));
    set(&mut rules.passphrase_chars, passphrase_chars);
}
