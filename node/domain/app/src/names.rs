//! User names as users type them, and the canonical form in which they are compared.
//!
//! `CORP\Alice` and `alice@corp` are spellings of one name. A folded name is (domain, name), both in Unicode form NFKC
//! and lower case. Folding needs Unicode tables that differ between versions, so it happens on the node that evaluates
//! a login, never in replicated code: commands contain the folded name. Which domains mean the same is part of the
//! state ([`quorate_core::State::meant`]).
//!
//! Caveat: folding is only for comparing. The audit shows what was typed.

use std::borrow::Cow;
use std::sync::Arc;

use quorate_address::straight_apostrophes;
use quorate_core::{Client, ClientId, State, User, UserName, limits};
use quorate_message::{Message, msg};
use unicode_normalization::{IsNormalized, UnicodeNormalization, is_nfkc_quick};

use crate::received::received_text;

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
    let folded = fold_text(typed);
    let (domain, name) = split(&folded)?;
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

/// Folds the bytes of a User-Name attribute.
///
/// # Errors
/// As [`fold_name`].
pub fn fold_received_name(received: &[u8]) -> Result<UserName, NameProblem> {
    fold_name(&received_text(received))
}

/// Whether a name is typed as `name@domain`. Only such a name can be one of a user's other names: a machine would take
/// a bare `root`, or `CORP\root`, for its own account, no matter who has put that into an email address.
pub(crate) fn is_address(typed: &str) -> bool {
    typed
        .trim()
        .split_once('@')
        .is_some_and(|(_, domain)| !domain.is_empty())
}

/// The user whose own name this is.
pub(crate) fn user_by_own_name<'a>(state: &'a State, typed: &str) -> Option<&'a Arc<User>> {
    state.user_by_name(&state.meant(&with_known_apostrophes(state, fold_name(typed).ok()?)))
}

/// The user who has this name, as their own or as one that their directory listed when it was last read. Users may be
/// able to choose such a name, so administrators' changes never find a user by it.
#[must_use]
pub fn user_named<'a>(state: &'a State, typed: &str) -> Option<&'a Arc<User>> {
    let other = || {
        state
            .user_by_other_name(&fold_name(typed).ok()?)
            .filter(|_| is_address(typed))
    };
    user_by_own_name(state, typed).or_else(other)
}

/// As [`user_named`], for a name that was typed at this client.
#[must_use]
pub fn user_named_at<'a>(state: &'a State, client: &Client, typed: &str) -> Option<&'a Arc<User>> {
    let name = name_at(state, client, fold_name(typed).ok()?);
    state
        .user_by_name(&state.meant(&name))
        .or_else(|| user_named(state, typed).filter(|_| is_address(typed)))
}

/// A typed name with the client's default domain, if it needs that.
#[must_use]
pub fn with_default_domain(state: &State, client: ClientId, typed: &str) -> String {
    let qualified =
        |name: UserName| Some(state.with_default_domain(state.client(client)?, name.clone())).filter(|it| *it != name);
    fold_name(typed)
        .ok()
        .and_then(qualified)
        .map_or_else(|| typed.to_owned(), |name| name.to_string())
}

/// A folded name that was typed at this client, as a login looks it up.
pub(crate) fn name_at(state: &State, client: &Client, name: UserName) -> UserName {
    best_spelling(state, name, |name| state.with_default_domain(client, name))
}

/// [`State::needs_domain_at`] for both spellings that [`name_at`] can choose.
pub(crate) fn needs_domain_at(state: &State, client: &Client, name: &UserName) -> bool {
    state.needs_domain_at(client, name)
        || match straight_apostrophes(&name.name) {
            Cow::Borrowed(_) => false,
            Cow::Owned(straight) => state.needs_domain_at(client, &UserName::new(&name.domain, &straight)),
        }
}

/// The name with straight apostrophes, if only that spelling belongs to a user: phones type `o’brien` for `o'brien`.
/// This is not part of folding, because users may already be stored with either spelling.
pub(crate) fn with_known_apostrophes(state: &State, name: UserName) -> UserName {
    best_spelling(state, name, |name| name)
}

fn best_spelling(state: &State, name: UserName, complete: impl Fn(UserName) -> UserName) -> UserName {
    let straight = match straight_apostrophes(&name.name) {
        Cow::Borrowed(_) => return complete(name),
        Cow::Owned(straight) => complete(UserName::new(&name.domain, &straight)),
    };
    let (name, exists) = (complete(name), |name: &UserName| {
        state.user_by_name(&state.meant(name)).is_some()
    });
    if !exists(&name) && exists(&straight) {
        straight
    } else {
        name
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
pub(crate) fn fold_text(text: &str) -> String {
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
    fn a_name_may_arrive_in_latin_1() {
        for received in [&b"J\xfcrgen"[..], "JÜRGEN".as_bytes(), b"J\xdcRGEN "] {
            assert_eq!(fold_received_name(received), Ok(UserName::new("", "jürgen")));
        }
        assert_eq!(fold_received_name(b"\x81"), Err(NameProblem::Character));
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

        #[test]
        fn no_bytes_panic(received in proptest::collection::vec(any::<u8>(), 0..300)) {
            let _ = fold_received_name(&received);
        }
    }
}
