//! Token secrets as vendors, people and spreadsheets write them.
//!
//! A secret that is read in the wrong encoding gives a token whose codes never match, and nobody notices before the
//! first login. Nearly every text is valid base 64, so a text counts as that only if it cannot be meant as hexadecimal
//! or base 32: what has a single mistake there is refused. No message contains any part of the secret.

use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::formats::{encoding, spreadsheet};
use crate::limits::{NEAR_SYMBOLS, RUN_SYMBOLS, SECRET_BYTES_MAX};

/// The encoding of a token secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SecretAlphabet {
    /// Recognised by its symbols.
    Guessed,
    Hex,
    Base32,
    Base64,
}

/// Decodes a token secret. Blanks and dashes between groups are ignored. The error continues a sentence that starts
/// with the field's name.
pub(crate) fn secret(alphabet: SecretAlphabet, text: &str) -> Result<Zeroizing<Vec<u8>>, Message> {
    if text.len() > 4 * SECRET_BYTES_MAX {
        return Err(msg::is_too_long_for_secret());
    }
    let text = spreadsheet::unforced(text);
    if spreadsheet::is_rounded(text) {
        return Err(msg::was_rounded());
    }
    let text = text.strip_prefix("0x").unwrap_or(text);
    let mut symbols = Zeroizing::new(String::with_capacity(text.len()));
    symbols.extend(text.chars().filter(|symbol| !is_between_groups(*symbol)));
    let symbols = symbols.trim_end_matches('=');
    let decoded = match alphabet {
        SecretAlphabet::Hex => encoding::hex(symbols),
        SecretAlphabet::Base32 => encoding::base32(symbols),
        SecretAlphabet::Base64 => encoding::base64(symbols),
        SecretAlphabet::Guessed => guessed(text, symbols),
    };
    decoded.ok_or_else(|| mistake(alphabet, text, symbols))
}

/// Whether a text can only be a secret: for messages, which must not show any, and to recognise tables without a
/// header.
pub(crate) fn is_secret_like(text: &str) -> bool {
    let has = |wanted: fn(&u8) -> bool| text.as_bytes().iter().any(wanted);
    let is_no_word = text.len() >= NEAR_SYMBOLS * 3 / 2 || has(u8::is_ascii_digit) && has(u8::is_ascii_alphabetic);
    // Names have parts of any length, and so have UUIDs.
    let first = text.split(is_between_groups).next().unwrap_or_default().len();
    let is_even = text.split(is_between_groups).all(|group| group.len() == first);
    is_no_word && is_even && secret(SecretAlphabet::Guessed, text).is_ok_and(|found| found.len() >= 10)
}

fn is_between_groups(symbol: char) -> bool {
    symbol.is_whitespace() || matches!(symbol, '-' | ':' | '\u{2010}'..='\u{2015}' | '\u{200b}' | '\u{feff}')
}

fn guessed(text: &str, symbols: &str) -> Option<Zeroizing<Vec<u8>>> {
    let all = |belongs: fn(char) -> bool| symbols.chars().all(belongs);
    if all(is_hex) {
        return encoding::hex(symbols);
    }
    if all(is_upper_base32) || all(is_lower_base32) {
        return encoding::base32(symbols);
    }
    // Base 64 of a secret has letters in both cases, but for one in a hundred thousand.
    let is_in_both_cases = symbols.contains(char::is_lowercase) && symbols.contains(char::is_uppercase);
    let can_be_base64 = is_in_both_cases && !has_remark(symbols) && slip(text, symbols).is_none();
    can_be_base64.then(|| encoding::base64(symbols)).flatten()
}

/// Whether it is a secret in another encoding with a word beside it. Base 64 hardly ever has so long a run.
fn has_remark(symbols: &str) -> bool {
    let has_run = |belongs: fn(char) -> bool| {
        symbols
            .split(|symbol| !belongs(symbol))
            .any(|run| run.len() >= RUN_SYMBOLS)
    };
    [is_hex, is_upper_base32, is_lower_base32].into_iter().any(has_run)
}

fn is_hex(symbol: char) -> bool {
    symbol.is_ascii_hexdigit()
}

fn is_upper_base32(symbol: char) -> bool {
    matches!(symbol, 'A'..='Z' | '2'..='7')
}

fn is_lower_base32(symbol: char) -> bool {
    matches!(symbol, 'a'..='z' | '2'..='7')
}

/// What is wrong with a text that cannot be decoded.
fn mistake(alphabet: SecretAlphabet, text: &str, symbols: &str) -> Message {
    let is_all_hex = !symbols.is_empty() && symbols.chars().all(is_hex);
    let slip = slip(text, symbols).filter(|(meant, ..)| [*meant, SecretAlphabet::Guessed].contains(&alphabet));
    match slip {
        _ if is_all_hex && matches!(alphabet, SecretAlphabet::Guessed | SecretAlphabet::Hex) => {
            msg::has_odd_digit_count()
        }
        Some((SecretAlphabet::Base32, place)) => msg::has_invalid_base32_character_at(place),
        Some((_, place)) => msg::has_invalid_character_at(msg::encoding_hexadecimal(), place),
        None => match alphabet {
            SecretAlphabet::Guessed => msg::is_in_no_known_encoding(),
            SecretAlphabet::Hex => msg::is_not_hexadecimal(),
            SecretAlphabet::Base32 => msg::is_not_encoded_as("base 32"),
            SecretAlphabet::Base64 => msg::is_not_encoded_as("base 64"),
        },
    }
}

/// The encoding that is meant if a single symbol does not belong to it, and the place of that symbol, from 1.
fn slip(text: &str, symbols: &str) -> Option<(SecretAlphabet, usize)> {
    if symbols.len() < NEAR_SYMBOLS {
        return None;
    }
    let only_stranger = |belongs: fn(char) -> bool| {
        let known = |symbol| belongs(symbol) || is_between_groups(symbol) || symbol == '=';
        let mut strangers = text.chars().zip(1..).filter(|(symbol, _)| !known(*symbol));
        let (_, place) = strangers.next()?;
        strangers.next().is_none().then_some(place)
    };
    let base32 = || only_stranger(is_upper_base32).or_else(|| only_stranger(is_lower_base32));
    only_stranger(is_hex)
        .map(|place| (SecretAlphabet::Hex, place))
        .or_else(|| base32().map(|place| (SecretAlphabet::Base32, place)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn guess(text: &str) -> Result<Zeroizing<Vec<u8>>, Message> {
        secret(SecretAlphabet::Guessed, text)
    }

    #[test]
    fn one_secret_in_every_spelling() {
        for text in [
            "3132333435363738393031323334353637383930",
            "0x3132333435363738393031323334353637383930",
            "3132 3334 3536 3738 3930 3132 3334 3536 3738 3930",
            "31:32:33:34:35:36:37:38:39:30:31:32:33:34:35:36:37:38:39:30",
            "=\"3132333435363738393031323334353637383930\"",
            "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
            "gezdgnbvgy3tqojqgezdgnbvgy3tqojq",
            "GEZD GNBV GY3T QOJQ GEZD-GNBV-GY3T-QOJQ",
            "GEZD\u{a0}GNBV\u{a0}GY3T\u{2013}QOJQGEZDGNBVGY3TQOJQ",
            "MTIzNDU2Nzg5MDEyMzQ1Njc4OTA=",
            "MTIzNDU2Nzg5MDEyMzQ1Njc4OTA",
            "MTIz NDU2 Nzg5 MDEy MzQ1 Njc4 OTA=",
        ] {
            assert!(
                guess(text).is_ok_and(|bytes| *bytes == b"12345678901234567890"),
                "{text}"
            );
        }
    }

    #[test]
    fn a_slip_is_named_and_never_read_as_base_64() {
        for (text, sentence) in [
            ("313233343536373839303132333435363738393", "odd number"),
            (
                "3132333435363738393O31323334353637383930",
                "hexadecimal except for character 20",
            ),
            ("3132 3334 3536 3738 393O 3132 3334 3536 3738 3930", "character 24"),
            ("GEZDGNBVGY3TQ0JQGEZDGNBVGY3TQOJQ", "base 32 except for character 14"),
            ("gezdgnbvgy3tqojqgezdgnbvgy3tqoj1", "base 32 except for character 32"),
            ("GEZDGNBVGY3TqOJQGEZDGNBVGY3TQOJQ", "base 32 except for character 13"),
            (
                "GEZDGNBVGY3TQ0JQGEZDGNBVGY3TQ0JQ",
                "is not hexadecimal, base 32 or base 64",
            ),
            ("3.13233343536374E+39", "rounded"),
        ] {
            let said = guess(text).unwrap_err();
            assert!(said.contains(sentence), "{text}: {said}");
        }
    }

    #[test]
    fn a_named_encoding_takes_nothing_else() {
        for text in ["1", "M", "!!!!", "GEZD=GNBV", "ä", "313"] {
            assert!(secret(SecretAlphabet::Hex, text).is_err(), "{text}");
            assert!(secret(SecretAlphabet::Base32, text).is_err(), "{text}");
        }
        assert!(guess(&"A".repeat(2_000)).is_err());
        assert!(secret(SecretAlphabet::Base64, "AAAAAAAAAAAAAAAAAAAAAAAA").is_ok_and(|bytes| bytes.len() == 18));
    }

    #[test]
    fn names_and_serials_are_not_taken_for_secrets() {
        for text in [
            "3132333435363738393031323334353637383930",
            "GEZDGNBVGY3TQOJQ",
            "a1b2c3d4e5f60718293a4b5c6d7e8f90",
        ] {
            assert!(is_secret_like(text), "{text}");
        }
        for text in [
            "alice",
            "maximilian.mustermann",
            "2300000000017",
            "user50001",
            "OATH0001",
            "Nora Example",
            "nora-example-berlin3",
            "",
        ] {
            assert!(!is_secret_like(text), "{text}");
        }
    }
}
