//! Search filters (RFC 4515) from the settings, and the login names that are inserted into them.
//!
//! A name never becomes part of a filter's structure: every byte except letters, digits and a few harmless symbols is
//! written as `\` and two hexadecimal digits (RFC 4515 §3), which is allowed for any byte.

use std::fmt::Write;

use quorate_message::{Message, msg};

use crate::limits::{FILTER_BYTES_MAX, FILTER_DEPTH_MAX};

/// Placeholder for the login name.
pub(crate) const NAME: &str = "{name}";

const EXAMPLE: &str = "(&(objectClass=person)(uid=alice))";

/// Checks a filter, with a sample name in place of `{name}`.
pub(crate) fn check(filter: &str) -> Result<(), Message> {
    if filter.trim().is_empty() {
        return Err(msg::filter_empty());
    }
    if filter.len() > FILTER_BYTES_MAX {
        return Err(msg::filter_too_long(FILTER_BYTES_MAX));
    }
    check_brackets(filter)?;
    match ldap3::parse_filter(with_name(filter, "a")) {
        Ok(_) => Ok(()),
        Err(()) => Err(msg::filter_syntax_error(EXAMPLE)),
    }
}

/// Parentheses in values are escaped, so all others are structure.
fn check_brackets(filter: &str) -> Result<(), Message> {
    let mut depth = 0_usize;
    for byte in filter.bytes() {
        match byte {
            b'(' => depth += 1,
            b')' => depth = depth.checked_sub(1).ok_or_else(msg::filter_unbalanced)?,
            _ => {}
        }
        if depth > FILTER_DEPTH_MAX {
            return Err(msg::filter_too_deep(FILTER_DEPTH_MAX));
        }
    }
    (depth == 0).then_some(()).ok_or_else(msg::filter_unbalanced)
}

/// Inserts a name into the filter, and adds the outer parentheses if they are missing.
pub(crate) fn with_name(filter: &str, name: &str) -> String {
    bracketed(&filter.replace(NAME, &escaped(name.as_bytes())))
}

/// The filter, matching every name.
pub(crate) fn with_any_name(filter: &str) -> String {
    bracketed(&filter.replace(NAME, "*"))
}

/// Matches if all filters do. A single filter stays as it is.
pub(crate) fn all(filters: impl IntoIterator<Item: AsRef<str>>) -> String {
    joined('&', filters)
}

/// Matches if any of the filters does.
pub(crate) fn any(filters: impl IntoIterator<Item: AsRef<str>>) -> String {
    joined('|', filters)
}

/// Matches if the attribute has this value.
pub(crate) fn equals(attribute: &str, value: &[u8]) -> String {
    format!("({attribute}={})", escaped(value))
}

/// Whether the attribute occurs inside a negation, which matches every entry in which it cannot be read.
pub(crate) fn negates(filter: &str, attribute: &str) -> bool {
    let mut are_negations = Vec::new();
    for term in filter.split('(').skip(1) {
        are_negations.push(term.starts_with('!'));
        let name = term.split(['=', ':']).next().unwrap_or_default();
        if name.eq_ignore_ascii_case(attribute) && are_negations.contains(&true) {
            return true;
        }
        are_negations.truncate(are_negations.len().saturating_sub(term.matches(')').count()));
    }
    false
}

fn joined(operator: char, filters: impl IntoIterator<Item: AsRef<str>>) -> String {
    let filters = Vec::from_iter(filters.into_iter().map(|filter| bracketed(filter.as_ref())));
    match &filters[..] {
        [one] => one.clone(),
        several => format!("({operator}{})", several.concat()),
    }
}

fn bracketed(filter: &str) -> String {
    let filter = filter.trim();
    if filter.starts_with('(') {
        filter.to_owned()
    } else {
        format!("({filter})")
    }
}

/// Escapes a value for use in a filter.
pub(crate) fn escaped(value: &[u8]) -> String {
    let mut text = String::with_capacity(value.len());
    for &byte in value {
        let plain = byte.is_ascii_alphanumeric() || b"-_.@=,:+/ ".contains(&byte);
        if plain {
            text.push(char::from(byte));
        } else {
            let _ = write!(text, "\\{byte:02x}");
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_is_structure_is_escaped() {
        assert_eq!(escaped(b"*)(uid=*"), "\\2a\\29\\28uid=\\2a");
        assert_eq!(escaped(b"a\\b\0"), "a\\5cb\\00");
        assert_eq!(escaped("Zoë".as_bytes()), "Zo\\c3\\ab");
    }

    #[test]
    fn invalid_filters_are_recognised() {
        assert_eq!(check("(&(objectClass=person)(uid={name}))"), Ok(()));
        assert_eq!(check("uid={name}"), Ok(()));
        assert_eq!(check("(member:1.2.840.113556.1.4.1941:={name})"), Ok(()));
        assert_eq!(check("(&(uid={name})"), Err(msg::filter_unbalanced()));
        assert_eq!(check("(uid={name}))("), Err(msg::filter_unbalanced()));
        assert_eq!(check("(uid)"), Err(msg::filter_syntax_error(EXAMPLE)));
        assert_eq!(check(""), Err(msg::filter_empty()));
        let deep = "(!".repeat(5_000) + "(uid={name})" + &")".repeat(5_000);
        assert_eq!(check(&deep), Err(msg::filter_too_long(FILTER_BYTES_MAX)));
        let deep = "(!".repeat(200) + "(uid={name})" + &")".repeat(200);
        assert_eq!(check(&deep), Err(msg::filter_too_deep(FILTER_DEPTH_MAX)));
    }

    #[test]
    fn a_negation_ends_with_its_parenthesis() {
        assert!(negates("(&(a=1)(!(|(b=2)(MEMBEROF:1.2:=x))))", "memberOf"));
        assert!(!negates("(&(!(a=1))(memberOf=x))", "memberOf"));
    }

    #[test]
    fn filters_join() {
        assert_eq!(all(["(a=1)"]), "(a=1)");
        assert_eq!(all(["(a=1)", "b=2"]), "(&(a=1)(b=2))");
        assert_eq!(super::any(["(a=1)", "(b=2)"]), "(|(a=1)(b=2))");
        assert_eq!(with_any_name("(uid={name})"), "(uid=*)");
    }

    proptest! {
        #[test]
        fn no_name_changes_the_structure(name in ".{0,80}") {
            let filter = with_name("(&(objectClass=person)(uid={name}))", &name);
            let brackets = |filter: &str| filter.bytes().filter(|byte| b"()*&|!".contains(byte)).count();
            prop_assert_eq!(brackets(&filter), 7);
            prop_assert!(ldap3::parse_filter(&filter).is_ok());
        }

        #[test]
        fn checking_never_panics(filter in ".{0,200}") {
            let _ = check(&filter);
        }
    }
}
