//! Email addresses: a single mailbox, as used in an SMTP envelope.
//!
//! What is pasted with an address is removed: `mailto:`, and the name in `Name <address>`. Curly apostrophes become
//! straight, and an international domain becomes punycode, which every mail server accepts.
//!
//! Allowed are the dot-atoms of RFC 5322 section 3.2.3, and letters and digits of any script (RFC 6531). Quoted local
//! parts and address literals (`"a b"@example.com`, `a@[192.0.2.1]`) are rejected: hardly anyone has one, and envelope
//! injections are made of them.

use std::fmt;

use thiserror::Error;

use crate::limits::{MAIL_BYTES, MAIL_LOCAL_BYTES};
use crate::text::{ascii_domain, straight_apostrophes, trim_pasted};

/// An email address. `Debug` shows it masked.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MailAddress(String);

/// Why an email address is not valid.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum MailAddressError {
    /// No `@`, or nothing on one side of it.
    #[error("not of the form name@domain")]
    Form,
    /// Longer than SMTP allows.
    #[error("longer than {MAIL_BYTES} bytes, or than {MAIL_LOCAL_BYTES} before the @")]
    TooLong,
    /// A character that is not allowed there before the `@`.
    #[error("the part before the @ has a {0:?} that is not allowed there")]
    Local(char),
    /// The domain is not valid.
    #[error("the domain is not valid")]
    Domain,
}

impl MailAddress {
    /// Parses `address` or `Name <address>`.
    ///
    /// # Errors
    ///
    /// See [`MailAddressError`].
    pub fn parse(input: &str) -> Result<Self, MailAddressError> {
        Self::parse_with_name(input).map(|(_, address)| address)
    }

    /// Parses like [`Self::parse`], and also returns the name, which is empty if there is none.
    ///
    /// # Errors
    ///
    /// See [`MailAddressError`].
    pub fn parse_with_name(input: &str) -> Result<(&str, Self), MailAddressError> {
        let input = trim_pasted(input).trim_end_matches([';', ',']);
        let (name, address) = split_name(input).unwrap_or(("", input));
        let address = address.strip_prefix("mailto:").unwrap_or(address);
        let (local, domain) = address.rsplit_once('@').ok_or(MailAddressError::Form)?;
        if local.is_empty() || domain.is_empty() {
            return Err(MailAddressError::Form);
        }
        let local = straight_apostrophes(local);
        let domain = ascii_domain(domain).ok_or(MailAddressError::Domain)?;
        if local.len() + 1 + domain.len() > MAIL_BYTES || local.len() > MAIL_LOCAL_BYTES {
            return Err(MailAddressError::TooLong);
        }
        check_local(&local)?;
        if !is_domain(&domain) {
            return Err(MailAddressError::Domain);
        }
        Ok((name, Self(format!("{local}@{domain}"))))
    }

    /// The full address.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The part after the `@`.
    #[must_use]
    pub fn domain(&self) -> &str {
        self.0.rsplit_once('@').map_or("", |(_, domain)| domain)
    }

    /// Masked for logs: the first character and the domain.
    #[must_use]
    pub fn masked(&self) -> String {
        let first: String = self.0.chars().take(1).collect();
        format!("{first}***@{}", self.domain())
    }
}

impl fmt::Debug for MailAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "MailAddress({})", self.masked())
    }
}

/// Splits `Name <address>`. A name that contains another address is a list of recipients, and is not split.
fn split_name(input: &str) -> Option<(&str, &str)> {
    let (name, address) = input.strip_suffix('>')?.split_once('<')?;
    let (name, address) = (trim_pasted(name).trim_matches(['"', '“', '”']), trim_pasted(address));
    if name.eq_ignore_ascii_case(address) {
        return Some(("", address));
    }
    let is_foreign = |character: char| character == '@' || character.is_control();
    (!name.contains(is_foreign)).then_some((name, address))
}

fn check_local(local: &str) -> Result<(), MailAddressError> {
    let allowed = |character: char| character.is_alphanumeric() || "!#$%&'*+-/=?^_`{|}~.".contains(character);
    if let Some(wrong) = local.chars().find(|character| !allowed(*character)) {
        return Err(MailAddressError::Local(wrong));
    }
    let dots = local.starts_with('.') || local.ends_with('.') || local.contains("..");
    if dots {
        Err(MailAddressError::Local('.'))
    } else {
        Ok(())
    }
}

/// Whether `domain` consists of labels of letters, digits and inner hyphens.
#[must_use]
pub fn is_domain(domain: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label
                .chars()
                .all(|character| character.is_alphanumeric() || character == '-')
    };
    domain.len() <= 253 && domain.split('.').all(is_label)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_is_pasted_with_an_address_is_removed() {
        for (input, name, address) in [
            (
                "Alice Example <Alice@Example.org>",
                "Alice Example",
                "Alice@Example.org",
            ),
            (
                "\"Example, Alice\" <a@example.org>; ",
                "Example, Alice",
                "a@example.org",
            ),
            ("a@example.org <a@example.org>", "", "a@example.org"),
            ("<mailto:a@example.org>", "", "a@example.org"),
            ("\u{200E}a@example.org\u{A0}", "", "a@example.org"),
            ("o’brien@example.org", "", "o'brien@example.org"),
            ("a@Bücher.example", "", "a@xn--bcher-kva.example"),
            ("a@bu\u{308}cher.example", "", "a@xn--bcher-kva.example"),
            ("a@straße.example", "", "a@xn--strae-oqa.example"),
        ] {
            let (found, parsed) = MailAddress::parse_with_name(input).unwrap();
            assert_eq!((found, parsed.as_str()), (name, address), "{input}");
        }
        for several in [
            "a@b.c, D <d@e.f>",
            "A <a@b.c>, D <d@e.f>",
            "a@b.c; d@e.f",
            "A\r\nB <a@b.c>",
        ] {
            assert!(MailAddress::parse(several).is_err(), "{several}");
        }
    }

    #[test]
    fn invalid_addresses_are_rejected() {
        for right in [
            "a@b",
            "first.last+tag@sub.example.com",
            " a_b@xn--bcher-kva.example ",
            "şükrü@örnek.example",
        ] {
            assert!(MailAddress::parse(right).is_ok(), "{right}");
        }
        for (wrong, why) in [
            ("", MailAddressError::Form),
            ("a.b", MailAddressError::Form),
            ("@b", MailAddressError::Form),
            ("a@", MailAddressError::Form),
            ("a b@c.d", MailAddressError::Local(' ')),
            ("a\r\nRCPT TO:<x@y.z>@c.d", MailAddressError::Local('\r')),
            ("<a>@c.d", MailAddressError::Local('<')),
            ("\"a\"@c.d", MailAddressError::Local('"')),
            ("a@b@c.d", MailAddressError::Local('@')),
            (".a@c.d", MailAddressError::Local('.')),
            ("a..b@c.d", MailAddressError::Local('.')),
            ("a@c..d", MailAddressError::Domain),
            ("a@-c.d", MailAddressError::Domain),
            ("a@[192.0.2.1]", MailAddressError::Domain),
            ("a@c.d>\r\nDATA", MailAddressError::Domain),
        ] {
            assert_eq!(MailAddress::parse(wrong), Err(why), "{wrong:?}");
        }
        let long = format!("{}@c.d", "a".repeat(65));
        assert_eq!(MailAddress::parse(&long), Err(MailAddressError::TooLong));
        assert_eq!(
            MailAddress::parse("alice@example.com").unwrap().masked(),
            "a***@example.com"
        );
    }

    proptest! {
        #[test]
        fn an_accepted_address_cannot_leave_its_brackets(input in any::<String>(), shaped in "[a-z<>@. \r\n\"]{0,30}") {
            for input in [input, shaped] {
                if let Ok(address) = MailAddress::parse(&input) {
                    let forbidden = |character: char| {
                        character.is_control() || character.is_whitespace() || "<>\"(),:;\\".contains(character)
                    };
                    prop_assert!(!address.as_str().contains(forbidden));
                    let _ = address.masked();
                }
            }
        }
    }
}
