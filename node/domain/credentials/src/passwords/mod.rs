//! The rules for local passwords ([`PasswordRules`]), checked by the node that sets the password, and before an
//! import. All broken rules are reported at once.
//!
//! Passwords are compared in Unicode form NFC, so that it does not matter whether a keyboard composes its letters.
//! Nothing else is changed, and case matters. Every check of a password converts it first ([`in_normal_form`]). For the
//! comparison with the user's name and with common passwords, it is folded like a name: NFKC, lower case.
//!
//! Caveats
//! - Scripts without upper and lower case cannot satisfy those rules; sites that use one have to turn them off.
//! - Only a node can detect a reused password, because that needs the opened verifiers.

mod common;

use quorate_core::{PasswordRules, UserName};
use quorate_message::{Message, msg};
use unicode_normalization::UnicodeNormalization;
use zeroize::Zeroizing;

use crate::limits;
use crate::names::fold_text;

/// A rule that a password breaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BrokenRule {
    /// Fewer characters than this.
    TooShort(u8),
    /// More bytes than [`limits::PASSWORD_BYTES`].
    TooLong,
    /// It contains a control character. RADIUS pads with NUL, and the others cannot be typed everywhere.
    ControlCharacter,
    /// No upper-case letter.
    NoUpper,
    /// No lower-case letter.
    NoLower,
    /// No digit.
    NoDigit,
    /// It has only letters and digits.
    NoSpecial,
    /// It contains the user's name.
    HasName,
    /// It is a common password, or a simple variant of one.
    Common,
    /// It is one of the user's last passwords; their number.
    Used(u8),
}

impl BrokenRule {
    /// The problem, as the rest of a sentence that begins with the password.
    #[must_use]
    pub fn problem(self) -> Message {
        match self {
            Self::TooShort(_) => msg::is_too_short(),
            Self::TooLong => msg::is_too_long(),
            Self::ControlCharacter => msg::has_control_character(),
            Self::NoUpper => msg::has_no_upper_case(),
            Self::NoLower => msg::has_no_lower_case(),
            Self::NoDigit => msg::has_no_digit(),
            Self::NoSpecial => msg::has_no_special_character(),
            Self::HasName => msg::contains_user_name(),
            Self::Common => msg::is_common_password(),
            Self::Used(_) => msg::was_used_before(),
        }
    }

    /// How to correct it.
    #[must_use]
    pub fn hint(self) -> Message {
        match self {
            Self::TooShort(min) => msg::use_at_least_characters(min),
            Self::TooLong => msg::use_at_most_utf8_bytes(limits::PASSWORD_BYTES.end()),
            Self::ControlCharacter => msg::use_printable_characters(),
            Self::NoUpper => msg::add_upper_case(),
            Self::NoLower => msg::add_lower_case(),
            Self::NoDigit => msg::add_digit(),
            Self::NoSpecial => msg::add_special_character(),
            Self::HasName => msg::remove_user_name(),
            Self::Common => msg::combine_words(),
            Self::Used(1) => msg::avoid_last_password(),
            Self::Used(last) => msg::avoid_last_passwords(last),
        }
    }

    /// A short sentence for a user who is logging in.
    #[must_use]
    pub fn sentence(self) -> Message {
        match self {
            Self::TooShort(min) => msg::password_too_short(min),
            Self::TooLong => msg::password_too_long(),
            Self::ControlCharacter => msg::password_not_printable(),
            Self::NoUpper => msg::password_needs_upper_case(),
            Self::NoLower => msg::password_needs_lower_case(),
            Self::NoDigit => msg::password_needs_digit(),
            Self::NoSpecial => msg::password_needs_special_character(),
            Self::HasName => msg::password_contains_name(),
            Self::Common => msg::password_too_common(),
            Self::Used(1) => msg::password_is_last(),
            Self::Used(last) => msg::password_is_recent(last),
        }
    }
}

/// All rules that the password breaks for this user, except for reused passwords.
#[must_use]
pub fn broken_rules(rules: &PasswordRules, name: &UserName, password: &str) -> Vec<BrokenRule> {
    let bytes = limits::PASSWORD_BYTES;
    let password = Zeroizing::new(password.nfc().collect::<String>());
    let is_passphrase = is_passphrase(rules, &password);
    let lacks = |is: fn(char) -> bool| !is_passphrase && !password.chars().any(is);
    // Longer passwords are not folded: that would waste time on a megabyte.
    let too_long = password.len() > *bytes.end();
    let folded = Zeroizing::new(if too_long { String::new() } else { fold_text(&password) });
    let min_chars = rules.min_chars;
    [
        (password.chars().count() < usize::from(min_chars)).then_some(BrokenRule::TooShort(min_chars)),
        too_long.then_some(BrokenRule::TooLong),
        password
            .contains(char::is_control)
            .then_some(BrokenRule::ControlCharacter),
        (rules.upper && lacks(char::is_uppercase)).then_some(BrokenRule::NoUpper),
        (rules.lower && lacks(char::is_lowercase)).then_some(BrokenRule::NoLower),
        (rules.digit && lacks(char::is_numeric)).then_some(BrokenRule::NoDigit),
        (rules.special && lacks(is_special)).then_some(BrokenRule::NoSpecial),
        (rules.not_the_name && has_name(&folded, &name.name)).then_some(BrokenRule::HasName),
        (rules.not_common && common::is_common(&folded)).then_some(BrokenRule::Common),
    ]
    .into_iter()
    .flatten()
    .collect()
}

const NO_RULES: PasswordRules = PasswordRules {
    min_chars: 1,
    upper: false,
    lower: false,
    digit: false,
    special: false,
    not_the_name: false,
    not_common: false,
    history: 0,
    max_age_days: None,
    passphrase_chars: None,
};

/// The rules that every password has to follow, wherever it is checked, because RADIUS could not carry it otherwise.
#[must_use]
pub fn unusable(password: &str) -> Vec<BrokenRule> {
    broken_rules(&NO_RULES, &UserName::new("", ""), password)
}

/// Converts typed text to the form in which passwords are compared (NFC). Anything but UTF-8 is left as it is; it never
/// matches.
#[must_use]
pub fn in_normal_form(typed: &[u8]) -> Zeroizing<Vec<u8>> {
    match std::str::from_utf8(typed) {
        Ok(text) if !text.is_ascii() => Zeroizing::new(text.nfc().collect::<String>().into_bytes()),
        Ok(_) | Err(_) => Zeroizing::new(typed.to_vec()),
    }
}

/// Repeating a key or a short word does not make a passphrase.
fn is_passphrase(rules: &PasswordRules, password: &str) -> bool {
    let mut different = password.char_indices().filter(|(at, c)| password.find(*c) == Some(*at));
    password.len() <= *limits::PASSWORD_BYTES.end()
        && rules
            .passphrase_chars
            .is_some_and(|least| password.chars().count() >= usize::from(least))
        && different.nth(limits::PASSPHRASE_DIFFERENT_CHARS - 1).is_some()
}

fn is_special(c: char) -> bool {
    !c.is_alphanumeric()
}

/// Names of one or two letters occur in half of all passwords, so they only count if they are the whole password.
fn has_name(folded: &str, name: &str) -> bool {
    match name.chars().count() < limits::NAME_CHARS_BARRED {
        true => !name.is_empty() && folded == name,
        false => folded.contains(name),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn broken(password: &str) -> Vec<BrokenRule> {
        broken_rules(&PasswordRules::default(), &UserName::new("corp", "alice"), password)
    }

    const NONE: PasswordRules = PasswordRules {
        min_chars: 4,
        ..NO_RULES
    };

    #[test]
    fn a_passphrase_needs_no_kinds_of_character_if_the_policy_says_so() {
        use BrokenRule::*;
        let rules = PasswordRules {
            passphrase_chars: Some(20),
            ..PasswordRules::default()
        };
        let lenient = |password| broken_rules(&rules, &UserName::new("", "alice"), password);
        assert_eq!(broken("seven lanterns at sea"), [NoUpper, NoDigit]);
        assert_eq!(lenient("seven lanterns at it"), []);
        assert_eq!(lenient("seven lanterns at i"), [NoUpper, NoDigit]);
        assert_eq!(lenient("tick tock tick tock tick"), [NoUpper, NoDigit]);
        assert_eq!(lenient("seven lanterns for alice"), [HasName]);
    }

    #[test]
    fn every_broken_rule_is_named_at_once() {
        use BrokenRule::*;
        assert_eq!(broken(""), [TooShort(8), NoUpper, NoLower, NoDigit, NoSpecial]);
        assert_eq!(broken("alice"), [TooShort(8), NoUpper, NoDigit, NoSpecial, HasName]);
        assert_eq!(
            broken("ALICE\0"),
            [TooShort(8), ControlCharacter, NoLower, NoDigit, HasName]
        );
        assert_eq!(broken("password"), [NoUpper, NoDigit, NoSpecial, Common]);
        assert_eq!(broken(&"Xy7.".repeat(31)), [TooLong]);
        assert_eq!(broken("Correct 9 horse"), []);
        assert_eq!(broken("Çilek-7-Ağacı"), []);
    }

    #[test]
    fn each_rule_can_be_turned_off_and_what_radius_cannot_carry_cannot_be_turned_on() {
        let name = UserName::new("", "alice");
        assert_eq!(broken_rules(&NONE, &name, "alice"), []);
        for (rules, rule) in [
            (PasswordRules { upper: true, ..NONE }, BrokenRule::NoUpper),
            (PasswordRules { digit: true, ..NONE }, BrokenRule::NoDigit),
            (PasswordRules { special: true, ..NONE }, BrokenRule::NoSpecial),
            (
                PasswordRules {
                    not_the_name: true,
                    ..NONE
                },
                BrokenRule::HasName,
            ),
        ] {
            assert_eq!(broken_rules(&rules, &name, "alice"), [rule]);
        }
        let common = PasswordRules {
            not_common: true,
            ..NONE
        };
        assert_eq!(broken_rules(&common, &name, "password"), [BrokenRule::Common]);
        let lower = PasswordRules { lower: true, ..NONE };
        assert_eq!(broken_rules(&lower, &name, "ALICE"), [BrokenRule::NoLower]);
        assert_eq!(broken_rules(&NONE, &name, "a\nb c"), [BrokenRule::ControlCharacter]);
    }

    #[test]
    fn the_name_is_found_in_any_spelling_and_a_very_short_one_only_as_a_whole() {
        for password in ["My-Alice-77", "my-ＡＬＩＣＥ-A77"] {
            assert_eq!(broken(password), [BrokenRule::HasName], "{password}");
        }
        let rules = PasswordRules {
            not_the_name: true,
            ..NONE
        };
        let al = UserName::new("", "al");
        assert_eq!(broken_rules(&rules, &al, "also"), []);
        assert!(!has_name("also", "al") && has_name("al", "al"));
    }

    #[test]
    fn one_password_in_two_forms_of_unicode_is_one() {
        let (composed, decomposed) = ("Gr\u{fc}n-7-Tee", "Gru\u{308}n-7-Tee");
        assert_eq!(
            in_normal_form(composed.as_bytes()),
            in_normal_form(decomposed.as_bytes())
        );
        assert_eq!(*in_normal_form(b"\xff\xfe"), b"\xff\xfe");
        // Characters are counted in the composed form.
        let rules = PasswordRules { min_chars: 11, ..NONE };
        let name = UserName::new("", "alice");
        assert_eq!(
            broken_rules(&rules, &name, decomposed),
            broken_rules(&rules, &name, composed)
        );
    }

    proptest! {
        #[test]
        fn no_text_panics(password in "\\PC{0,200}", name in "\\PC{0,20}") {
            let _ = broken_rules(&PasswordRules::default(), &UserName::new("", &name), &password);
        }
    }
}
