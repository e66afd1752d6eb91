//! The distinguished names of LDAP (RFC 4514).
//!
//! A name has parts between commas, and a part has one or more pairs between plus signs: `cn=Alice+uid=alice,dc=org`.
//! `\,` and `\2c` both stand for a comma in a value. Spaces around a value are ignored, as directories ignore them.
//!
//! Caveat: the keys of groups are made from what [`Dn::parse`] returns, and they are stored. If it reads any text
//! differently, stored rules may no longer match their groups.

use crate::limits::{ATTRIBUTE_BYTES, DN_BYTES};

/// A name whose escapes are decoded.
#[derive(Debug, Clone)]
pub struct Dn(Vec<Vec<Pair>>);

/// An attribute and its value, in the case in which they were written.
#[derive(Debug, Clone)]
pub struct Pair {
    /// `cn` of `cn=Alice`.
    pub attribute: String,
    /// `Alice` of `cn=Alice`. It may be empty.
    pub value: String,
}

impl Dn {
    /// Reads a name. Returns `None` if a pair has no `=`, an escape is incomplete, or the result is not UTF-8. It does
    /// not check the attributes or the length; [`is_valid`] does.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let pair = |pair: &str| {
            let decoded = unescape(pair)?;
            let (attribute, value) = decoded.split_once('=')?;
            Some(Pair::new(attribute, value.trim_matches(' ')))
        };
        let all = parts(text).map(|part| pairs(part).map(pair).collect());
        all.collect::<Option<_>>().map(Self)
    }

    /// Reads a name from another product, which may not have escaped it properly. An incomplete escape only loses its
    /// backslash, and a part without `=` has an empty value. Plus signs belong to the value unless they separate pairs,
    /// so `cn=C++` is not cut to `C`. An escaped space at either end is kept, so `cn=admins\ ` does not name `admins`.
    #[must_use]
    pub fn parse_lossy(text: &str) -> Self {
        let pair = |pair: &str| {
            let (attribute, value) = pair.split_once('=').unwrap_or((pair, ""));
            Pair::new(attribute, &String::from_utf8_lossy(&decode(without_padding(value)).0))
        };
        let part = |part: &str| match pairs(part).all(is_pair) {
            true => pairs(part).map(pair).collect(),
            false => vec![pair(part)],
        };
        Self(parts(text).map(part).collect())
    }

    /// The parts from left to right, each with its pairs in the order in which they were written.
    pub fn parts(&self) -> impl Iterator<Item = &[Pair]> {
        self.0.iter().map(Vec::as_slice)
    }

    /// The first value, unless it is empty: `admins` of `cn=admins,ou=groups`.
    #[must_use]
    pub fn first_value(&self) -> Option<&str> {
        self.parts().flatten().next()?.filled()
    }

    /// The value of the first pair with one of these attributes, unless it is empty.
    #[must_use]
    pub fn value_of(&self, attributes: &[&str]) -> Option<&str> {
        let is_wanted = |pair: &&Pair| attributes.iter().any(|it| it.eq_ignore_ascii_case(&pair.attribute));
        self.parts().flatten().find(is_wanted)?.filled()
    }

    /// One spelling for all names that differ only in case, in escapes, in white space around values, or in the order
    /// of the pairs in a part.
    #[must_use]
    pub fn key(&self) -> String {
        self.normal_parts(fold).join(",")
    }

    fn normal_parts(&self, fold: fn(&str) -> String) -> Vec<String> {
        let pair = |pair: &Pair| [&pair.attribute, &pair.value].map(|it| escape(&fold(it))).join("=");
        let part = |part: &[Pair]| {
            let mut pairs = Vec::from_iter(part.iter().map(pair));
            pairs.sort_unstable();
            pairs.dedup();
            pairs.join("+")
        };
        self.parts().map(part).collect()
    }
}

impl Pair {
    fn new(attribute: &str, value: &str) -> Self {
        Self {
            attribute: attribute.trim_ascii().to_owned(),
            value: value.to_owned(),
        }
    }

    fn filled(&self) -> Option<&str> {
        (!self.value.is_empty()).then_some(self.value.as_str())
    }
}

/// Whether this is a name of an acceptable length, in which every pair has an attribute and a value.
#[must_use]
pub fn is_valid(text: &str) -> bool {
    text.len() <= DN_BYTES && parts(text).flat_map(pairs).all(is_pair)
}

/// Whether this is an attribute name or object identifier, with or without options (RFC 4512 §2.5).
#[must_use]
pub fn is_attribute(name: &str) -> bool {
    let good = |part: &str| {
        !part.is_empty()
            && part.len() <= ATTRIBUTE_BYTES
            && part
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
    };
    name.bytes().next().is_some_and(|first| first.is_ascii_alphanumeric()) && name.split(';').all(good)
}

/// Whether two valid names are certain to mean the same entry. Unlike [`Dn::key`], it ignores only the case of ASCII
/// letters, because directories disagree about the others.
#[must_use]
pub fn is_same(one: &str, other: &str) -> bool {
    let normal = |text: &str| Dn::parse(text).map(|name| name.normal_parts(str::to_ascii_lowercase));
    is_valid(one) && is_valid(other) && normal(one).is_some_and(|one| Some(one) == normal(other))
}

/// Whether a name is that of `base`, or below it.
#[must_use]
pub fn is_within(name: &str, base: &str) -> bool {
    let normal = |text: &str| Dn::parse(text).map(|name| name.normal_parts(fold));
    let both = normal(name).zip(normal(base));
    both.is_some_and(|(name, base)| name.ends_with(&base))
}

/// A key for names that come from one server, which always spells a name in the same way apart from case. The name is
/// not parsed, so this is fast enough for the caches that a login reads.
#[must_use]
pub fn spelling(name: &str) -> String {
    name.to_ascii_lowercase()
}

/// The domain components at the end of a name, as they were written: `dc=example,dc=org` of
/// `ou=groups,dc=example,dc=org`.
#[must_use]
pub fn domain(name: &str) -> Option<String> {
    let parts = Vec::from_iter(parts(name).map(str::trim));
    let other = parts.iter().rposition(|part| !is_domain_component(part));
    let components = &parts[other.map_or(0, |at| at + 1)..];
    (!components.is_empty()).then(|| components.join(","))
}

/// The probable root of an entry's directory: everything from the first domain component above the entry, or else the
/// last part.
#[must_use]
pub fn suffix(name: &str) -> String {
    let parts = Vec::from_iter(parts(name));
    let first = (1..parts.len()).find(|at| is_domain_component(parts[*at]));
    parts[first.unwrap_or(parts.len() - 1)..].join(",")
}

/// Escapes a value for use in a name.
#[must_use]
pub fn escape(value: &str) -> String {
    let mut text = String::with_capacity(value.len());
    for (index, symbol) in value.char_indices() {
        let at_end = index == 0 || index + symbol.len_utf8() == value.len();
        if matches!(symbol, ',' | '+' | '"' | '\\' | '<' | '>' | ';' | '=')
            || (symbol == '#' && index == 0)
            || (symbol == ' ' && at_end)
        {
            text.push('\\');
        }
        text.push(symbol);
    }
    text
}

/// Splits at each of the `separators` that is not escaped.
pub fn split<'a>(text: &'a str, separators: &'static [char]) -> impl Iterator<Item = &'a str> {
    let mut escaped = false;
    text.split(move |character| {
        let separates = separators.contains(&character) && !escaped;
        escaped = character == '\\' && !escaped;
        separates
    })
}

fn parts(name: &str) -> impl Iterator<Item = &str> {
    split(name, &[','])
}

fn pairs(part: &str) -> impl Iterator<Item = &str> {
    split(part, &['+'])
}

fn is_pair(pair: &str) -> bool {
    pair.split_once('=')
        .is_some_and(|(name, value)| is_attribute(name.trim()) && !value.trim().is_empty() && unescape(value).is_some())
}

/// Removes the spaces around a value that are not escaped.
fn without_padding(value: &str) -> &str {
    let value = value.trim_start_matches(' ');
    let trimmed = value.trim_end_matches(' ');
    let backslashes = trimmed.len() - trimmed.trim_end_matches('\\').len();
    value.get(..trimmed.len() + backslashes % 2).unwrap_or(trimmed)
}

fn is_domain_component(part: &str) -> bool {
    part.get(..3).is_some_and(|start| start.eq_ignore_ascii_case("dc="))
}

fn fold(text: &str) -> String {
    text.trim().to_lowercase()
}

/// Returns `None` if an escape is incomplete or the result is not UTF-8.
fn unescape(text: &str) -> Option<String> {
    let (bytes, is_well_formed) = decode(text);
    String::from_utf8(bytes).ok().filter(|_| is_well_formed)
}

/// Returns the decoded bytes, and whether every escape was complete.
fn decode(value: &str) -> (Vec<u8>, bool) {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    let (mut bytes, mut is_well_formed) = (Vec::with_capacity(value.len()), true);
    let mut rest = value.bytes().peekable();
    while let Some(byte) = rest.next() {
        if byte != b'\\' {
            bytes.push(byte);
            continue;
        }
        let Some(next) = rest.next() else { return (bytes, false) };
        match (digit(&next), rest.peek().and_then(digit)) {
            (Some(high), Some(low)) => {
                rest.next();
                bytes.push((high << 4 | low) as u8);
            }
            (high, _) => {
                is_well_formed &= high.is_none();
                bytes.push(next);
            }
        }
    }
    (bytes, is_well_formed)
}

#[cfg(test)]
mod tests;
