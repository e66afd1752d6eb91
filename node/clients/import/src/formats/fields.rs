//! Values that many formats have in common, with a message for everything that can be wrong with them.

use std::ops::RangeInclusive;

use quorate_message::{FieldError, Message, msg};
use unicode_normalization::UnicodeNormalization;
use zeroize::Zeroizing;

use crate::formats::{
    encoding,
    intake::RowRefusal,
    model::{Algorithm, TokenKind, UserName},
    quote::{about_short, quoted},
    secret::{SecretAlphabet, secret},
    spreadsheet,
};
use crate::limits;

/// A user's name: `name`, `name@domain` or `DOMAIN\name`.
pub(crate) fn user_name(field: &'static str, text: &str) -> Result<UserName, FieldError> {
    let (domain, name) = match (text.split_once('\\'), text.rsplit_once('@')) {
        (Some((domain, name)), _) | (None, Some((name, domain))) => (Some(domain), name),
        (None, None) => (None, text),
    };
    if [domain.unwrap_or_default(), name]
        .iter()
        .any(|part| part.contains(['\\', '@']))
    {
        return Err(FieldError::new(
            field,
            msg::value_has_several_domains(quoted(text)),
            None,
        ));
    }
    name_in(field, domain, name)
}

/// A name, and its domain from another column.
pub(crate) fn name_in(field: &'static str, domain: Option<&str>, name: &str) -> Result<UserName, FieldError> {
    let domain = domain.filter(|domain| !domain.is_empty());
    let name = spreadsheet::whole_number(name).unwrap_or(name);
    for part in [domain, Some(name)].into_iter().flatten() {
        checked_name(field, part)?;
    }
    refuse_spoilt(field, name)?;
    if domain.map_or(0, str::len) + name.len() > limits::NAME_BYTES {
        return Err(FieldError::new(
            field,
            msg::is_too_long_with_domain(limits::NAME_BYTES),
            None,
        ));
    }
    Ok(UserName {
        domain: domain.map(str::to_owned),
        name: name.to_owned(),
    })
}

/// Checks any kind of name: not empty, not too long, no control characters, no spaces at its ends.
pub(crate) fn checked_name<'t>(field: &'static str, text: &'t str) -> Result<&'t str, FieldError> {
    if text.is_empty() {
        Err(FieldError::new(field, msg::is_empty(), None))
    } else if text.len() > limits::NAME_BYTES {
        Err(FieldError::new(field, msg::is_longer_than(limits::NAME_BYTES), None))
    } else if text.trim() != text || text.chars().any(char::is_control) {
        Err(FieldError::new(
            field,
            msg::value_has_control_character_or_space(quoted(text)),
            None,
        ))
    } else {
        Ok(text)
    }
}

/// The name of a group as keyboards write it. Rules compare it as it is, and a Mac may save `é` as `e` and an accent.
pub(crate) fn group_name(field: &'static str, text: &str) -> Result<String, FieldError> {
    checked_name(field, text).map(as_typed)
}

fn as_typed(text: &str) -> String {
    text.nfc()
        .map(|symbol| if symbol == '\u{a0}' { ' ' } else { symbol })
        .collect()
}

/// A descriptive text. Line breaks, which spreadsheets allow in a cell, become spaces.
pub(crate) fn description(field: &'static str, text: Option<&str>) -> Result<Option<String>, FieldError> {
    let Some(text) = text.map(str::trim).filter(|text| !text.is_empty()) else {
        return Ok(None);
    };
    if text.len() > limits::TEXT_BYTES {
        return Err(FieldError::new(field, msg::is_longer_than(limits::TEXT_BYTES), None));
    }
    let text = text.replace("\r\n", " ").replace(['\n', '\t'], " ");
    if text.chars().any(char::is_control) {
        return Err(FieldError::new(
            field,
            msg::value_has_control_character(quoted(&text)),
            None,
        ));
    }
    Ok(Some(as_typed(&text)))
}

/// The serial of a token.
pub(crate) fn serial(field: &'static str, text: Option<&str>) -> Result<Option<String>, FieldError> {
    let text = text.map(spreadsheet::unforced);
    refuse_spoilt(field, text.unwrap_or_default())?;
    description(field, text.map(|text| spreadsheet::whole_number(text).unwrap_or(text)))
}

/// A phone number.
pub(crate) fn phone_number(field: &'static str, text: Option<&str>) -> Result<Option<String>, FieldError> {
    let text = text.map(spreadsheet::unforced);
    refuse_spoilt(field, text.unwrap_or_default())?;
    description(field, text)
}

fn refuse_spoilt(field: &'static str, text: &str) -> Result<(), FieldError> {
    let why = if spreadsheet::is_rounded(text) {
        msg::was_rounded()
    } else if spreadsheet::is_error(text) {
        msg::is_spreadsheet_error()
    } else {
        return Ok(());
    };
    Err(FieldError::new(field, msg::value_has_problem(quoted(text), why), None))
}

/// A clear-text password.
pub(crate) fn clear_password(field: &'static str, text: &str) -> Result<Zeroizing<String>, FieldError> {
    if limits::PASSWORD_BYTES.contains(&text.len()) {
        return Ok(Zeroizing::new(text.to_owned()));
    }
    let (least, most) = limits::PASSWORD_BYTES.into_inner();
    Err(FieldError::new(
        field,
        msg::has_wrong_byte_count(least, most, text.len()),
        None,
    ))
}

/// Decodes a token secret.
pub(crate) fn token_secret(
    field: &'static str,
    alphabet: SecretAlphabet,
    text: &str,
    bytes: &RangeInclusive<usize>,
) -> Result<Zeroizing<Vec<u8>>, FieldError> {
    let secret = secret(alphabet, text).map_err(|sentence| FieldError::new(field, sentence, None))?;
    checked_secret(field, secret, bytes)
}

/// Checks the length of a token secret.
pub(crate) fn checked_secret(
    field: &'static str,
    secret: Zeroizing<Vec<u8>>,
    bytes: &RangeInclusive<usize>,
) -> Result<Zeroizing<Vec<u8>>, FieldError> {
    if bytes.contains(&secret.len()) {
        return Ok(secret);
    }
    let problem = match crate::limits::SHORT_SECRET_BYTES.contains(&secret.len()) {
        true => msg::is_short_key(bytes.start(), secret.len()),
        false => msg::has_wrong_secret_length(bytes.start(), bytes.end(), secret.len()),
    };
    Err(FieldError::new(field, problem, None))
}

/// A whole number.
pub(crate) fn number(field: &'static str, text: &str) -> Result<u64, FieldError> {
    let text = text.trim();
    refuse_spoilt(field, text)?;
    spreadsheet::whole_number(text)
        .unwrap_or(text)
        .parse()
        .map_err(|_| FieldError::new(field, about_short(text, msg::is_not_a_number()), None))
}

/// Reads a field that may be absent.
pub(crate) fn optional<T, U>(
    field: &'static str,
    value: Option<T>,
    read: impl FnOnce(&'static str, T) -> Result<U, FieldError>,
) -> Result<Option<U>, FieldError> {
    value.map(|value| read(field, value)).transpose()
}

/// The public ID of a YubiKey, from modhex.
pub(crate) fn public_id(text: &str) -> Option<Vec<u8>> {
    let id = encoding::modhex(text)?;
    limits::YUBIKEY_PUBLIC_ID_BYTES.contains(&id.len()).then(|| id.to_vec())
}

/// The private ID of a YubiKey, from hexadecimal.
pub(crate) fn private_id(text: &str) -> Option<Zeroizing<[u8; 6]>> {
    encoding::hex(text)?[..].try_into().ok().map(Zeroizing::new)
}

/// The number of digits in a code.
pub(crate) fn digits(field: &'static str, text: &str) -> Result<u8, FieldError> {
    digits_of(field, number(field, text)?)
}

pub(crate) fn digits_of(field: &'static str, number: u64) -> Result<u8, FieldError> {
    let digits = u8::try_from(number)
        .ok()
        .filter(|digits| limits::DIGITS.contains(digits));
    let (least, most) = limits::DIGITS.into_inner();
    digits.ok_or_else(|| FieldError::new(field, msg::is_outside_range(least, most, number), None))
}

/// The seconds of a TOTP period.
pub(crate) fn period(field: &'static str, text: &str) -> Result<u32, FieldError> {
    period_of(field, number(field, text)?)
}

pub(crate) fn period_of(field: &'static str, number: u64) -> Result<u32, FieldError> {
    let period = u32::try_from(number)
        .ok()
        .filter(|period| limits::PERIOD_S.contains(period));
    let (least, most) = limits::PERIOD_S.into_inner();
    period.ok_or_else(|| FieldError::new(field, msg::is_outside_range_seconds(least, most, number), None))
}

/// A hash function in any of its spellings: `sha1`, `HMAC-SHA-256`, `hmacWithSHA512`.
pub(crate) fn algorithm(field: &'static str, text: &str) -> Result<Algorithm, FieldError> {
    let plain: String = text
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .map(|symbol| symbol.to_ascii_lowercase())
        .take(32)
        .collect();
    let name = plain.strip_prefix("hmac").unwrap_or(&plain);
    match name.strip_prefix("with").unwrap_or(name) {
        "sha1" | "sha" => Ok(Algorithm::Sha1),
        "sha256" | "sha2256" => Ok(Algorithm::Sha256),
        "sha512" | "sha2512" => Ok(Algorithm::Sha512),
        _ => Err(FieldError::new(
            field,
            about_short(text, msg::is_not_a_hash_algorithm()),
            None,
        )),
    }
}

/// A Boolean value as products and people write it. Spreadsheets translate theirs.
pub(crate) fn boolean(field: &'static str, text: &str) -> Result<bool, FieldError> {
    const YES: &str = "1 true t yes y on enabled active x wahr ja j vrai oui verdadero sí si vero waar verdadeiro sim \
                       prawda tak doğru evet sant sand tosi pravda igaz истина да";
    const NO: &str = "0 false f no n off disabled inactive falsch nein faux non falso falso onwaar nee não fałsz nie \
                      yanlış yanliş hayır falskt falsk epätosi nepravda hamis ложь нет";
    let plain = text.trim().to_lowercase();
    let is_one_of = |words: &str| words.split_whitespace().any(|word| word == plain);
    match (is_one_of(YES), is_one_of(NO)) {
        (true, _) => Ok(true),
        (false, true) => Ok(false),
        (false, false) => {
            let sentence = about_short(text, msg::is_not_yes_or_no());
            Err(FieldError::new(field, sentence, None))
        }
    }
}

/// Parameters of an HMAC-based token, as far as a format gives them.
#[derive(Default)]
pub(crate) struct OathParts {
    pub(crate) algorithm: Option<Algorithm>,
    pub(crate) digits: Option<u8>,
    pub(crate) period_s: Option<u32>,
    pub(crate) counter: Option<u64>,
}

impl OathParts {
    /// Defaults: SHA-1, six digits, 30 seconds (RFC 6238, RFC 4226, and every product).
    pub(crate) fn totp(&self) -> TokenKind {
        TokenKind::Totp {
            algorithm: self.algorithm.unwrap_or(Algorithm::Sha1),
            digits: self.digits.unwrap_or(6),
            period_s: self.period_s.unwrap_or(30),
        }
    }

    /// Defaults: SHA-1, six digits, counter 0.
    pub(crate) fn hotp(&self) -> TokenKind {
        TokenKind::Hotp {
            algorithm: self.algorithm.unwrap_or(Algorithm::Sha1),
            digits: self.digits.unwrap_or(6),
            counter: self.counter.unwrap_or(0),
        }
    }

    /// The kind of token for the name of a type, in any product's spelling. Known types without codes that Quorate
    /// could check are skipped.
    pub(crate) fn of_type(&self, field: &'static str, name: &str) -> Result<TokenKind, RowRefusal> {
        const OTHERS: &str = "ocra ocra2 steam motp mobile-otp yaotp yandex blizzard battle.net yubikey yubico u2f \
                              webauthn passkey fido fido2 sms email voice push pw spass tan paper radius remote \
                              certificate registration securid";
        let plain = name.trim().to_ascii_lowercase();
        match plain.as_str() {
            "totp" | "time" | "time-based" | "oath-totp" => Ok(self.totp()),
            "hotp" | "hmac" | "event" | "counter" | "counter-based" | "oath-hotp" => Ok(self.hotp()),
            other if OTHERS.split_whitespace().any(|known| known == other) => Err(no_known_codes(name)),
            _ => Err(FieldError::new(field, about_short(name, msg::is_not_totp_or_hotp()), None).into()),
        }
    }
}

/// A token whose codes Quorate cannot check.
pub(crate) fn no_known_codes(kind: &str) -> RowRefusal {
    RowRefusal::Skipped(msg::token_kind_unsupported(quoted(kind)))
}

/// A secret as long as the output of another hash function suggests that the function was not SHA-1.
pub(crate) fn hash_note(said: bool, secret: &[u8]) -> Option<Message> {
    let likely = match secret.len() {
        32 => "SHA-256",
        64 => "SHA-512",
        _ => return None,
    };
    (!said).then(|| msg::algorithm_assumed(likely))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_with_and_without_domains() {
        let name = |text| user_name("name", text).map(|name| (name.domain.unwrap_or_default(), name.name));
        assert_eq!(name("alice"), Ok((String::new(), "alice".to_owned())));
        assert_eq!(name("alice@corp"), Ok(("corp".to_owned(), "alice".to_owned())));
        assert_eq!(name("CORP\\alice"), Ok(("CORP".to_owned(), "alice".to_owned())));
        for text in ["", "a@b@c", "a\\b@c", "a\nb", " a", "@corp"] {
            assert!(name(text).is_err(), "{text:?}");
        }
        assert!(name(&"a".repeat(254)).is_err());
    }

    #[test]
    fn hashes_in_every_spelling() {
        for (text, right) in [
            ("sha1", Algorithm::Sha1),
            ("HmacSHA256", Algorithm::Sha256),
            ("HMAC-SHA-512", Algorithm::Sha512),
            ("hmacWithSHA1", Algorithm::Sha1),
            ("SHA-256", Algorithm::Sha256),
        ] {
            assert_eq!(algorithm("algorithm", text), Ok(right));
        }
        assert!(algorithm("algorithm", "md5").is_err());
        assert!(algorithm("algorithm", "sha384").is_err());
    }

    #[test]
    fn numbers_out_of_bounds_say_the_bounds() {
        assert_eq!(digits("digits", "5").unwrap_err().problem, "must be 6 to 8, not 5");
        assert!(digits("digits", "-6").is_err());
        assert!(digits("digits", "262").is_err());
        assert!(period("period", "0").is_err());
        assert!(period("period", "4294967326").is_err());
        assert_eq!(period("period", " 60 "), Ok(60));
        assert_eq!(period("period", "60.0"), Ok(60));
    }

    #[test]
    fn numbers_that_are_names_are_refused_when_they_were_rounded() {
        for wrong in [
            serial("serial", Some("2.3E+12")).err(),
            phone_number("mobile", Some("4,9171E+11")).err(),
            user_name("name", "1.2E+07").err(),
            number("counter", "1E+06").err(),
        ] {
            assert!(wrong.is_some_and(|wrong| wrong.problem.contains("“") && wrong.problem.contains("rounded")));
        }
        assert_eq!(serial("serial", Some("=\"0012\"")), Ok(Some("0012".to_owned())));
        assert_eq!(serial("serial", Some("4711.0")), Ok(Some("4711".to_owned())));
    }

    #[test]
    fn a_spreadsheet_says_yes_in_its_language() {
        for (text, right) in [
            ("WAHR", true),
            ("FALSCH", false),
            ("Vrai", true),
            ("FALSO", false),
            ("TRUE", true),
        ] {
            assert_eq!(boolean("enabled", text), Ok(right), "{text}");
        }
        assert!(boolean("enabled", "perhaps").is_err());
    }

    #[test]
    fn a_value_in_the_wrong_column_is_not_shown_if_it_can_be_a_secret() {
        let secret = "a1b2c3d4e5f60718293a4b5c6d7e8f9001122334";
        for wrong in [
            number("digits", secret).unwrap_err(),
            algorithm("algorithm", secret).unwrap_err(),
            boolean("enabled", secret).unwrap_err(),
            user_name("name", &format!("{secret}@a@b")).unwrap_err(),
        ] {
            assert!(!wrong.problem.contains("a1b2"), "{}", wrong.problem);
        }
    }
}
