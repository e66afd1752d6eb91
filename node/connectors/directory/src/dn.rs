//! Distinguished names (RFC 4514), as far as needed: whether a text is one, and the value of its first part.
//!
//! Controllers compare names themselves. Where this crate must recognise a name (a group in a cycle), it compares names
//! from the same controller and ignores the case of ASCII letters.

use std::collections::BTreeSet;

use quorate_address::dn::{split, unescape};

use crate::limits::DN_BYTES_MAX;

/// Whether this is a distinguished name with at least one part.
pub fn is_valid(dn: &str) -> bool {
    !dn.is_empty() && dn.len() <= DN_BYTES_MAX && split(dn, &[',']).all(|rdn| split(rdn, &['+']).all(is_pair))
}

/// Whether this is an attribute name or object identifier, with or without options (RFC 4512 §2.5).
pub(crate) fn is_attribute(name: &str) -> bool {
    let good = |part: &str| {
        !part.is_empty()
            && part.len() <= 128
            && part
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
    };
    name.bytes().next().is_some_and(|first| first.is_ascii_alphanumeric()) && name.split(';').all(good)
}

/// The value of the first part: `admins` of `cn=admins,ou=groups,…`.
pub(crate) fn first_value(dn: &str) -> Option<String> {
    let rdn = split(dn, &[',']).next()?;
    let (_, value) = split(rdn, &['+']).next()?.split_once('=')?;
    unescape(value.trim())
}

/// The domain components at the end of a name: `dc=example,dc=org` of `ou=groups,dc=example,dc=org`.
pub(crate) fn domain(dn: &str) -> Option<String> {
    let parts = Vec::from_iter(split(dn, &[',']).map(str::trim));
    let other = parts.iter().rposition(|part| !key(part).starts_with("dc="));
    let components = &parts[other.map_or(0, |at| at + 1)..];
    (!components.is_empty()).then(|| components.join(","))
}

/// The same key for every spelling of a name, as far as ASCII case goes.
pub(crate) fn key(dn: &str) -> String {
    dn.to_ascii_lowercase()
}

/// Whether two names differ only in the case of ASCII letters, in escapes, or in blanks around their parts.
pub fn is_same(one: &str, other: &str) -> bool {
    is_valid(one) && is_valid(other) && normal_form(one).is_some_and(|one| Some(one) == normal_form(other))
}

/// Whether a name is that of `base`, or below it.
pub(crate) fn is_within(dn: &str, base: &str) -> bool {
    let both = normal_form(&dn.to_lowercase()).zip(normal_form(&base.to_lowercase()));
    both.is_some_and(|(dn, base)| dn.ends_with(&base))
}

fn normal_form(dn: &str) -> Option<Vec<BTreeSet<(String, String)>>> {
    let pair = |pair: &str| {
        let (name, value) = pair.split_once('=')?;
        Some((key(name.trim_ascii()), key(unescape(value)?.trim_matches(' '))))
    };
    let parts = split(dn, &[',']).map(|rdn| split(rdn, &['+']).map(pair).collect());
    parts.collect()
}

fn is_pair(pair: &str) -> bool {
    pair.split_once('=')
        .is_some_and(|(name, value)| is_attribute(name.trim()) && !value.trim().is_empty() && unescape(value).is_some())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_name_is_within_a_base_only_by_whole_parts() {
        assert!(is_within("CN=a, DC=EU,dc=corp", "dc=eu,dc=corp"));
        for outside in ["cn=a,dc=corp", "cn=a,dc=neu,dc=corp", r"cn=a\,dc=eu,dc=corp", ""] {
            assert!(!is_within(outside, "dc=eu,dc=corp"), "{outside}");
        }
    }

    #[test]
    fn invalid_names_are_recognised() {
        for right in [
            "dc=example",
            "ou=people, dc=example,dc=com",
            r"cn=Smith\, John+uid=js,dc=x",
            r"cn=Zo\c3\ab,dc=x",
        ] {
            assert!(is_valid(right), "{right}");
        }
        for wrong in [
            "",
            "example.com",
            "dc=",
            "dc=a,",
            ",dc=a",
            "cn=a\\",
            r"cn=a\4",
            "svc@example.com",
        ] {
            assert!(!is_valid(wrong), "{wrong}");
        }
    }

    #[test]
    fn spellings_of_one_name_are_the_same() {
        assert!(is_same(r"cn=Smith\, J+uid=js,dc=x", r"UID=js + CN = smith\2c j, DC=X"));
        for other in [r"cn=a\,dc=x", "cn=a+dc=x", "cn=a", "cn=a,dc=x,dc=y", "uid=a,dc=x", ""] {
            assert!(!is_same("cn=a,dc=x", other), "{other}");
        }
    }

    #[test]
    fn the_first_part_has_a_value() {
        assert_eq!(first_value("cn=admins,ou=groups,dc=x").as_deref(), Some("admins"));
        assert_eq!(first_value(r"CN=Smith\, John,dc=x").as_deref(), Some("Smith, John"));
        assert_eq!(first_value("nothing"), None);
    }

    #[test]
    fn attributes_have_names() {
        for right in [
            "uid",
            "cn;lang-de",
            "1.2.840.113556.1.4.1",
            "msDS-User-Account-Control-Computed",
        ] {
            assert!(is_attribute(right), "{right}");
        }
        for wrong in ["", "a b", "uid=", "(uid", ";", "uid;"] {
            assert!(!is_attribute(wrong), "{wrong}");
        }
    }

    proptest! {
        #[test]
        fn no_text_panics(text in ".{0,100}") {
            let _ = (is_valid(&text), first_value(&text), is_attribute(&text));
        }
    }
}
