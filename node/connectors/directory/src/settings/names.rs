//! The distinguished names in the bases and filters.

use quorate_address::dn;

use super::Settings;
use crate::filter;

impl Settings {
    /// Passes each of them to `replacement`, and uses the name that it returns instead. The root of a domain is
    /// left out, because it cannot move, and is new only if the whole directory was rebuilt.
    pub fn replace_names(&mut self, mut replacement: impl FnMut(&str) -> Option<String>) {
        let (base, filter) = self
            .groups
            .as_mut()
            .map(|it| (it.base.as_mut(), &mut it.filter))
            .unzip();
        for base in [Some(&mut self.base), base.flatten()].into_iter().flatten() {
            let is_root = dn::domain(base).is_some_and(|root| dn::is_same(&root, base));
            if !is_root && let Some(moved) = replacement(base) {
                *base = moved;
            }
        }
        for filter in [Some(&mut self.user_filter), self.member_filter.as_mut(), filter]
            .into_iter()
            .flatten()
        {
            *filter = in_filter(filter, &mut replacement);
        }
    }
}

/// Parentheses in values are escaped, so each value ends at the next one.
fn in_filter(text: &str, replacement: &mut impl FnMut(&str) -> Option<String>) -> String {
    let mut replaced = |term: &str| {
        let (start, value) = term.split_once('=')?;
        let is_fixed = !value.contains('*') && !value.contains(filter::NAME);
        let name = unescaped(value).filter(|it| is_fixed && dn::is_valid(it))?;
        Some(format!("{start}={}", filter::escaped(replacement(&name)?.as_bytes())))
    };
    let terms = text
        .split(')')
        .map(|term| replaced(term).unwrap_or_else(|| term.to_owned()));
    Vec::from_iter(terms).join(")")
}

/// See RFC 4515 §3.
fn unescaped(value: &str) -> Option<String> {
    let mut parts = value.split('\\');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_fixed_names_in_a_filter_are_replaced() {
        let with = |value: &str| format!("(&(sn=a)(seeAlso=uid={{name}},dc=x)(!(memberOf:1.2:={value})))");
        let mut seen = Vec::new();
        let replaced = in_filter(&with(r"cn=a\28b,dc=x"), &mut |name: &str| {
            seen.push(name.to_owned());
            Some("cn=c),dc=x".to_owned())
        });
        assert_eq!(seen, ["cn=a(b,dc=x"]);
        assert_eq!(replaced, with(&filter::escaped(b"cn=c),dc=x")));
    }
}
