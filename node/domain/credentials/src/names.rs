//! User names as users type them, and the canonical form in which they are compared.
//!
//! `CORP\Alice` and `alice@corp` are spellings of one name. A folded name is (domain, name), both in Unicode form NFKC
//! and lower case. Folding needs Unicode tables that differ between versions, so it happens on the node that evaluates
//! a login, never in replicated code: commands contain the folded name. Which domains mean the same is part of the
//! state ([`quorate_core::State::meant`]).
//!
//! Caveat: folding is only for comparing. The audit shows what was typed.

use quorate_core::{UserName, limits};
use quorate_message::{Message, msg};
use unicode_normalization::{IsNormalized, UnicodeNormalization, is_nfkc_quick};

/// Why a text is not a valid user name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum NameProblem {
    Empty,
    TooLong,
    Character,
    TwoDomains,
}

impl NameProblem {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Empty => msg::is_empty(),
            Self::TooLong => msg::is_longer_than(limits::NAME_BYTES),
            Self::Character => msg::has_control_character(),
            Self::TwoDomains => msg::has_several_domains(),
        }
    }
}

/// Folds a name as typed: `name`, `DOMAIN\name` or `name@domain`. Blanks around either part do not matter.
///
/// # Errors
/// [`NameProblem`] if no user can have this name.
pub fn fold_name(typed: &str) -> Result<UserName, NameProblem> {
    // Checked before folding too, so that no time is spent on folding a megabyte.
    if typed.len() > limits::NAME_BYTES {
        return Err(NameProblem::TooLong);
    }
    let is_folded = typed.bytes().all(|byte| byte.is_ascii() && !byte.is_ascii_uppercase());
    let folded = (!is_folded).then(|| fold_text(typed));
    let (domain, name) = split(folded.as_deref().unwrap_or(typed))?;
    if domain.len() + name.len() > limits::NAME_BYTES {
        return Err(NameProblem::TooLong);
    }
    if name.is_empty() {
        return Err(NameProblem::Empty);
    }
    match [domain, name].iter().any(|part| part.chars().any(char::is_control)) {
        true => Err(NameProblem::Character),
        false => Ok(UserName::new(domain, name)),
    }
}

/// Splits a folded text, without the blanks around its parts. Only one domain is allowed, so that the printed form of a
/// name folds to the same name.
fn split(folded: &str) -> Result<(&str, &str), NameProblem> {
    let (domain, name) = match (folded.split_once('\\'), folded.split_once('@')) {
        (Some((domain, name)), _) => (domain, name),
        (None, Some((name, domain))) => (domain, name),
        (None, None) => ("", folded),
    };
    if [domain, name].iter().any(|part| part.contains(['\\', '@'])) {
        return Err(NameProblem::TwoDomains);
    }
    Ok((domain.trim(), name.trim()))
}

/// NFKC, lower case, then NFKC again, because lower-casing can undo the first step (U+0130). ASCII takes a short cut.
#[must_use]
pub fn fold_text(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let lower = text.nfkc().collect::<String>().to_lowercase();
    match is_nfkc_quick(lower.chars()) {
        IsNormalized::Yes => lower,
        IsNormalized::No | IsNormalized::Maybe => lower.nfkc().collect(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn spellings_of_one_name_fold_to_one() {
        for typed in [
            "alice",
            "Alice",
            "ａｌｉｃｅ",
            "\\alice",
            "alice@",
            " alice ",
            "\u{a0}alice\u{3000}",
            "alice\r\n",
        ] {
            assert_eq!(fold_name(typed), Ok(UserName::new("", "alice")), "{typed}");
        }
        for typed in ["OTHER\\bob", "bob@other", "Bob@Other", "OTHER\\ bob", " bob @ other "] {
            assert_eq!(fold_name(typed), Ok(UserName::new("other", "bob")), "{typed}");
        }
    }

    #[test]
    fn invalid_names_are_reported() {
        for typed in ["", " ", "@corp", "corp\\ "] {
            assert_eq!(fold_name(typed), Err(NameProblem::Empty), "{typed}");
        }
        assert_eq!(fold_name("al\0ice"), Err(NameProblem::Character));
        assert_eq!(fold_name("alice@co\0rp"), Err(NameProblem::Character));
        for typed in ["a\\b\\c", "a@b@c", "a\\b@c"] {
            assert_eq!(fold_name(typed), Err(NameProblem::TwoDomains), "{typed}");
        }
        assert_eq!(fold_name(&"a".repeat(254)), Err(NameProblem::TooLong));
    }

    proptest! {
            #[test]
            fn folding_twice_is_folding_once(typed in "\\PC{1,40}") {
                if let Ok(name) = fold_name(&typed) {
                    prop_assert_eq!(fold_name(&name.to_string()), Ok(name));
                }
            }

    }
}
