//! Phone numbers: converts what users type into one normal form (E.164, `+905321234567`).
//!
//! Accepted are spaces, dashes, dots, slashes, parentheses and invisible marks anywhere; a leading `+` or `00` for an
//! international number; a trunk prefix such as `0`, or nothing, for a national one, which then gets the default
//! country code. A trunk prefix after the country code, as in `+44 (0)20 …` or `+49 0171 …`, is removed.
//!
//! Caveats
//! - A number without any prefix that starts with the default country code, and is too long for a national one, is
//!   treated as international: many directories store `905321234567`.
//! - Numbering plans are not checked, because a table that is out of date would reject real numbers. Only a message
//!   shows whether a number exists and belongs to the user.

use std::fmt;

use thiserror::Error;

use crate::dialling::{self, calling_code};
use crate::limits::{PHONE_DIGITS, PHONE_DIGITS_MIN, PHONE_INPUT_CHARS};
use crate::text::{is_invisible, trim_pasted};

/// A phone number in E.164 form: `+` and at most 15 digits. `Debug` shows it masked.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Phone(String);

/// Why a phone number is not valid. Contains at most two of its digits.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum PhoneError {
    /// There are no digits.
    #[error("no digits")]
    Empty,
    /// Longer than anything that a person enters as a number.
    #[error("more than {PHONE_INPUT_CHARS} characters")]
    Endless,
    /// A character that is neither a digit nor a separator.
    #[error("{found:?} at position {position} is neither a digit nor a separator")]
    Character {
        /// The character.
        found: char,
        /// Its position, counted from 1.
        position: usize,
    },
    /// A national number, and no default country code to complete it.
    #[error("no country code: start with + and the country code")]
    NoCountry,
    /// The default country code is not valid.
    #[error("the default country code must be an assigned code of one to three digits, such as 90")]
    DefaultCountry,
    /// No country has this code.
    #[error("no country code starts with {0}")]
    UnknownCountry(String),
    /// The national number starts with more than one trunk prefix, as in `+49 0049 171 …`.
    #[error("too many prefixes before the number")]
    Prefixes,
    /// Too few digits.
    #[error("too short: with the country code, a number has at least {PHONE_DIGITS_MIN} digits, not {0}")]
    TooShort(usize),
    /// Too many digits.
    #[error("too long: with the country code, a number has at most {PHONE_DIGITS} digits (E.164), not {0}")]
    TooLong(usize),
}

impl Phone {
    /// Normalises `input`. `default_country` is the country code (`"90"`) assumed for numbers written without one, or
    /// empty.
    ///
    /// # Errors
    ///
    /// See [`PhoneError`].
    pub fn parse(input: &str, default_country: &str) -> Result<Self, PhoneError> {
        let digits = ParsedInput::read(input)?.international(default_country)?;
        let Some(country) = calling_code(&digits) else {
            return Err(PhoneError::UnknownCountry(digits.chars().take(2).collect()));
        };
        let national = &digits[country.len()..];
        let national = dialling::after_trunk_prefix(national, country).unwrap_or(national);
        match country.len() + national.len() {
            length if length < PHONE_DIGITS_MIN => Err(PhoneError::TooShort(length)),
            length if length > PHONE_DIGITS => Err(PhoneError::TooLong(length)),
            _ if dialling::after_trunk_prefix(national, country).is_some() => Err(PhoneError::Prefixes),
            _ => Ok(Self(format!("+{country}{national}"))),
        }
    }

    /// With the plus sign: `+905321234567`.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Without the plus sign, as most gateways expect it.
    #[must_use]
    pub fn digits(&self) -> &str {
        &self.0[1..]
    }

    /// The country code alone: `90`.
    #[must_use]
    pub fn country_code(&self) -> &str {
        calling_code(self.digits()).unwrap_or_default()
    }

    /// Masked for logs: country code and last two digits.
    #[must_use]
    pub fn masked(&self) -> String {
        let (code, digits) = (self.country_code(), self.digits());
        let hidden = digits.len().saturating_sub(code.len() + 2);
        format!("+{code}{}{}", "*".repeat(hidden), &digits[digits.len() - 2..])
    }
}

impl fmt::Debug for Phone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Phone({})", self.masked())
    }
}

/// The digits of a number or of its end, without leading zeros: what a search can compare when the country is unknown.
/// `None` if the text is not a number, or has too few digits to identify one.
#[must_use]
pub fn significant_digits(input: &str) -> Option<String> {
    let written = ParsedInput::read(input).ok()?;
    let digits = written.digits.trim_start_matches('0');
    (PHONE_DIGITS_MIN..=PHONE_DIGITS)
        .contains(&digits.len())
        .then(|| digits.to_owned())
}

/// The input without separators.
struct ParsedInput {
    plus: bool,
    digits: String,
}

impl ParsedInput {
    fn read(input: &str) -> Result<Self, PhoneError> {
        let input = trim_pasted(input);
        let input = input.strip_prefix("tel:").unwrap_or(input);
        if input.chars().nth(PHONE_INPUT_CHARS).is_some() {
            return Err(PhoneError::Endless);
        }
        let (mut plus, mut digits) = (false, String::new());
        for (index, found) in input.chars().enumerate() {
            match (found, ascii_digit(found)) {
                (_, Some(digit)) => digits.push(digit),
                ('+' | '\u{FF0B}', _) if digits.is_empty() && !plus => plus = true,
                _ if is_separator(found) => {}
                _ => {
                    let position = index + 1;
                    return Err(PhoneError::Character { found, position });
                }
            }
        }
        let international = plus || digits.starts_with("00");
        if international && input.contains("(0)") {
            return Self::read(&input.replacen("(0)", "", 1));
        }
        if digits.is_empty() {
            Err(PhoneError::Empty)
        } else {
            Ok(Self { plus, digits })
        }
    }

    /// The digits with their country code. A trunk prefix may still follow that code.
    fn international(self, default_country: &str) -> Result<String, PhoneError> {
        let default = match default_country {
            "" => "",
            typed => dialling::country_code(typed).ok_or(PhoneError::DefaultCountry)?,
        };
        if self.plus {
            return Ok(self.digits);
        }
        match dialling::after_international_prefix(&self.digits, default) {
            Some(international) => Ok(international.to_owned()),
            None if default.is_empty() => Err(PhoneError::NoCountry),
            None if dialling::includes_country_code(&self.digits, default) => Ok(self.digits),
            None => Ok(format!("{default}{}", self.digits)),
        }
    }
}

/// Reads an ASCII, Arabic, Persian, Devanagari or full-width digit.
fn ascii_digit(character: char) -> Option<char> {
    let value = |zero: char| u32::from(character).checked_sub(zero.into());
    ['0', '\u{660}', '\u{6F0}', '\u{966}', '\u{FF10}']
        .into_iter()
        .find_map(|zero| char::from_digit(value(zero)?, 10))
}

fn is_separator(character: char) -> bool {
    let is_dash = matches!(character, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{FF0D}');
    is_dash || character.is_whitespace() || is_invisible(character) || "./()\u{FF08}\u{FF09}".contains(character)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_people_type_becomes_e164() {
        for (input, country, wanted) in [
            ("0532 123 45 67", "90", "+905321234567"),
            ("532-123-4567", "90", "+905321234567"),
            ("(0532) 123.45.67", "90", "+905321234567"),
            ("+90 532 123 45 67", "", "+905321234567"),
            ("+90 (0)532 123 45 67", "", "+905321234567"),
            ("+90 0532 123 45 67", "90", "+905321234567"),
            ("00905321234567", "49", "+905321234567"),
            ("905321234567", "90", "+905321234567"),
            ("\u{202A}+90\u{A0}532\u{2011}123 45 67\u{202C}", "", "+905321234567"),
            ("12125550123", "1", "+12125550123"),
            ("(212) 555-0123", "1", "+12125550123"),
            ("06 6982", "39", "+39066982"),
            ("+225 07 12 34 56 78", "90", "+2250712345678"),
            ("+226 07 12 34 56", "", "+22607123456"),
            ("+992 00 123 4567", "", "+992001234567"),
            ("030 / 123456", "+49", "+4930123456"),
            ("00 49 (0) 30 123456", "90", "+4930123456"),
            ("+49 (0)171 2345667", "", "+491712345667"),
            ("+49 (0171) 2345667", "", "+491712345667"),
            ("+49 0171 2345667", "90", "+491712345667"),
            ("0049\u{202F}171\u{2013}2345667", "", "+491712345667"),
            ("\u{202D}0171 2345667\u{202C}", "0049", "+491712345667"),
            ("tel:+49-171-2345667", "", "+491712345667"),
            ("٠٥٣٢ ١٢٣ ٤٥ ٦٧", "90", "+905321234567"),
            ("＋８１ ９０－１２３４－５６７８", "", "+819012345678"),
            ("011 49 171 2345667", "1", "+491712345667"),
            ("0011 49 171 2345667", "61", "+491712345667"),
            ("8 (916) 123-45-67", "7", "+79161234567"),
            ("812 123-45-67", "7", "+78121234567"),
            ("06 20 123 4567", "36", "+36201234567"),
            ("8 029 491-19-11", "375", "+375294911911"),
            ("+39 06 6982 1234", "", "+390669821234"),
            ("+229 01 95 12 34 56", "", "+2290195123456"),
            ("4740612345", "47", "+4740612345"),
            ("(55) 96123-4567", "55", "+5555961234567"),
        ] {
            assert_eq!(Phone::parse(input, country).unwrap().as_str(), wanted, "{input}");
        }
    }

    #[test]
    fn invalid_numbers_are_rejected_with_the_reason() {
        for (input, country, wanted) in [
            ("", "90", PhoneError::Empty),
            ("+ -", "90", PhoneError::Empty),
            (
                "532 12x",
                "90",
                PhoneError::Character {
                    found: 'x',
                    position: 7,
                },
            ),
            (
                "532+123",
                "90",
                PhoneError::Character {
                    found: '+',
                    position: 4,
                },
            ),
            (
                "++90532",
                "90",
                PhoneError::Character {
                    found: '+',
                    position: 2,
                },
            ),
            ("+49 0049 171 2345", "", PhoneError::Prefixes),
            ("0532 123 45 67", "", PhoneError::NoCountry),
            ("0532 123 45 67", "TR", PhoneError::DefaultCountry),
            ("0532 123 45 67", "9", PhoneError::DefaultCountry),
            ("+0532 123 45 67", "90", PhoneError::UnknownCountry("05".to_owned())),
            ("+2801234567", "90", PhoneError::UnknownCountry("28".to_owned())),
            ("123", "90", PhoneError::TooShort(5)),
            ("+90532123456789012", "90", PhoneError::TooLong(17)),
            ("+", "90", PhoneError::Empty),
        ] {
            assert_eq!(Phone::parse(input, country), Err(wanted), "{input}");
        }
        assert_eq!(Phone::parse(&"1".repeat(65), "90"), Err(PhoneError::Endless));
    }

    #[test]
    fn a_masked_number_shows_country_and_two_digits() {
        let phone = Phone::parse("+905321234567", "").unwrap();
        assert_eq!(phone.masked(), "+90********67");
        assert_eq!(format!("{phone:?}"), "Phone(+90********67)");
        assert_eq!(phone.country_code(), "90");
        assert_eq!(Phone::parse("+355 69 123 4567", "").unwrap().country_code(), "355");
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(input in "\\PC{0,80}", numberish in "[-+0-9 ().]{0,40}", country in "[0-9+a]{0,4}") {
            for input in [input, numberish] {
                if let Ok(phone) = Phone::parse(&input, &country) {
                    prop_assert!(phone.as_str().len() <= 16);
                    prop_assert!(phone.digits().bytes().all(|byte| byte.is_ascii_digit()));
                    prop_assert!(!phone.country_code().is_empty());
                    let _ = phone.masked();
                }
            }
        }

        #[test]
        fn the_normal_form_is_its_own_normal_form(input in "[+]?[0-9 ]{5,20}", country in "90|49|1|7|36|39|225|375|") {
            if let Ok(phone) = Phone::parse(&input, &country) {
                let again = Phone::parse(phone.as_str(), "").unwrap();
                prop_assert_eq!(again, phone);
            }
        }
    }
}
