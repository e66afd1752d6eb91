//! Finds the user for a name as it was typed. Names are compared in their folded form ([`fold_name`]).

use std::borrow::Cow;
use std::sync::Arc;

use quorate_address::straight_apostrophes;
use quorate_core::{Client, ClientId, State, User, UserName};
use quorate_credentials::{NameProblem, fold_name};

use crate::clients::received::received_text;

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

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_name_may_arrive_in_latin_1() {
        for received in [&b"J\xfcrgen"[..], "JÜRGEN".as_bytes(), b"J\xdcRGEN "] {
            assert_eq!(fold_received_name(received), Ok(UserName::new("", "jürgen")));
        }
        assert_eq!(fold_received_name(b"\x81"), Err(NameProblem::Character));
    }

    proptest! {
        #[test]
        fn no_bytes_panic(received in proptest::collection::vec(any::<u8>(), 0..300)) {
            let _ = fold_received_name(&received);
        }
    }
}
