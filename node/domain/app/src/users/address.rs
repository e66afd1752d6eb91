//! Addresses that codes are sent to: normalised when they are stored, and masked when they are shown.
//!
//! Caveat: only a message proves that a provider can reach an address. Tokens are therefore verified by sending a code.

use quorate_address::{MailAddress, Phone, significant_digits};
use quorate_core::{Channel, State, User};
use quorate_message::{Message, msg};

use crate::ports::Directories;
use crate::users::directory_user::directory_of;

/// The address as it is sealed: a phone number as plus sign and digits (E.164), or an email address with an ASCII
/// domain. `country` completes a national number, and may be empty. `None` if the address is invalid.
pub(crate) fn normal(channel: Channel, typed: &str, country: &str) -> Option<String> {
    match channel {
        Channel::Sms | Channel::Voice => Some(Phone::parse(typed, country).ok()?.as_str().to_owned()),
        Channel::Email => Some(MailAddress::parse(typed).ok()?.as_str().to_owned()),
    }
}

/// Whether a user may choose this normalised email address. Mail servers may read `%` and `!` as a route to another
/// domain and `=?` as encoded text, and applications may fold a character such as the Kelvin sign into a letter. The
/// code would then confirm another mailbox than the one that applications see.
pub(crate) fn is_plain_email(address: &str) -> bool {
    !address.contains(['%', '!']) && !address.contains("=?") && unicode_normalization::is_nfkc(address)
}

/// The country code for the number that a user's directory lists; empty for none. The policy's does not apply: a
/// directory may span several countries, and no one would see that a code goes to a stranger.
pub(crate) fn directory_country(directories: &dyn Directories, state: &State, user: &User) -> String {
    directory_of(state, user).map_or_else(String::new, |directory| directories.default_country(directory))
}

/// The policy's country code for numbers that are entered without one; empty for none.
pub(crate) fn policy_country(state: &State) -> String {
    let code = state.policy().default_country;
    code.map_or_else(String::new, |code| code.to_string())
}

/// The expected format of an address for this channel, as a hint.
pub(crate) fn form(channel: Channel) -> Message {
    match channel {
        Channel::Email => msg::use_email_address(),
        Channel::Sms | Channel::Voice => msg::use_phone_number(),
    }
}

/// The masked address that its user is shown: enough to recognise it.
pub(crate) fn hint(channel: Channel, address: &str) -> String {
    match channel {
        Channel::Sms | Channel::Voice => {
            let last = address.len().saturating_sub(2);
            format!("···{}", address.get(last..).unwrap_or_default())
        }
        Channel::Email => {
            let (name, domain) = address.rsplit_once('@').unwrap_or((address, ""));
            let first: String = name.chars().take(1).collect();
            let mut hint = format!("{first}···@{domain}");
            while hint.len() > quorate_core::limits::HINT_BYTES {
                hint.pop();
            }
            hint
        }
    }
}

/// An email address to look for among stored ones. Directories and earlier versions store them as they were typed.
pub(crate) struct SoughtEmail {
    address: String,
    hint: String,
}

impl SoughtEmail {
    pub(crate) fn new(typed: &str) -> Option<Self> {
        let address = normal(Channel::Email, typed, "")?;
        let hint = hint(Channel::Email, &address);
        Some(Self { address, hint })
    }

    /// Whether a token with this masked address is worth opening.
    pub(crate) fn fits_hint(&self, hint: &str) -> bool {
        let is_international = |(_, domain): (&str, &str)| !domain.is_ascii();
        hint.eq_ignore_ascii_case(&self.hint) || hint.rsplit_once('@').is_some_and(is_international)
    }

    pub(crate) fn is(&self, stored: &str) -> bool {
        match stored.is_ascii() {
            true => stored.eq_ignore_ascii_case(&self.address),
            false => normal(Channel::Email, stored, "").is_some_and(|it| it.eq_ignore_ascii_case(&self.address)),
        }
    }
}

/// A phone number, or at least its last seven digits, to look for among stored ones.
pub(crate) struct SoughtNumber {
    digits: String,
    /// The same as a national number of the default country, whose trunk prefix may not be a zero.
    completed: Option<Phone>,
    hint: String,
}

impl SoughtNumber {
    pub(crate) fn new(typed: &str, country: &str) -> Option<Self> {
        let digits = match Phone::parse(typed, "") {
            Ok(phone) => phone.digits().to_owned(),
            Err(_) => significant_digits(typed)?,
        };
        Some(Self {
            hint: hint(Channel::Sms, &digits),
            completed: Phone::parse(typed, country).ok(),
            digits,
        })
    }

    /// Whether a token with this masked number is worth opening.
    pub(crate) fn fits_hint(&self, hint: &str) -> bool {
        hint == self.hint
    }

    /// A stored number that lacks its country code matches in any country.
    pub(crate) fn is(&self, stored: &str) -> bool {
        let is_end = |digits: String| digits.ends_with(&self.digits) || self.digits.ends_with(&digits);
        match Phone::parse(stored, "") {
            Ok(phone) => phone.digits().ends_with(&self.digits) || self.completed == Some(phone),
            Err(_) => significant_digits(stored).is_some_and(is_end),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_numbers_are_normalised() {
        for (typed, wanted) in [
            ("+49 171 234-5667", Some("+491712345667")),
            (" +1 (212) 555.0123 ", Some("+12125550123")),
            ("0171 2345667", None),
            ("+0171 2345667", None),
            ("+49171x345667", None),
            ("+123456", None),
            ("+1234567890123456", None),
            ("+", None),
            ("", None),
        ] {
            assert_eq!(normal(Channel::Sms, typed, "").as_deref(), wanted, "{typed}");
        }
        assert_eq!(hint(Channel::Sms, "+491712345667"), "···67");
    }

    #[test]
    fn a_search_finds_other_spellings() {
        let spellings = [
            "+491712345667",
            "+49 (0)171 2345667",
            "0171/234 56 67",
            "0049\u{a0}171 2345667",
        ];
        for typed in spellings {
            let sought = SoughtNumber::new(typed, "").unwrap();
            assert!(spellings.iter().all(|stored| sought.is(stored)), "{typed}");
            assert!(!sought.is("+49 172 2345667") && !sought.is(""), "{typed}");
        }
        assert!(SoughtNumber::new("8 916 123-45-67", "7").unwrap().is("+79161234567"));
        let spellings = ["o'brien@xn--bcher-kva.example", "O’Brien@bücher.example"];
        for (typed, stored) in spellings.into_iter().zip(spellings.into_iter().rev()) {
            let sought = SoughtEmail::new(typed).unwrap();
            assert!(
                sought.is(stored) && sought.fits_hint(&hint(Channel::Email, stored)),
                "{typed}"
            );
        }
    }

    #[test]
    fn a_user_cannot_choose_an_address_that_is_delivered_elsewhere() {
        for local in [
            "me%elsewhere.example",
            "elsewhere.example!me",
            "=?utf-8?q?boss?=",
            "\u{212A}im",
            "ｂoss",
        ] {
            let address = normal(Channel::Email, &format!("{local}@example.org"), "").unwrap();
            assert!(!is_plain_email(&address), "{local}");
        }
        assert!(is_plain_email("şükrü.o'brien+a=b@example.org"));
    }

    #[test]
    fn email_addresses_cannot_contain_smtp_syntax() {
        for wrong in [
            "",
            "a",
            "@b",
            "a@",
            "a b@c.d",
            "a@b@c",
            "a\r\nRCPT TO:<x@y>@c.d",
            "<a>@c.d",
            "\"a\"@c.d",
            "a,b@c.d",
        ] {
            assert_eq!(normal(Channel::Email, wrong, ""), None, "{wrong:?}");
        }
        assert_eq!(
            normal(Channel::Email, " alice@example.org ", "").unwrap(),
            "alice@example.org"
        );
        assert_eq!(hint(Channel::Email, "alice@example.org"), "a···@example.org");
        let long = format!("é@{}.example", "é".repeat(100));
        assert!(hint(Channel::Email, &long).len() <= quorate_core::limits::HINT_BYTES);
    }
}
