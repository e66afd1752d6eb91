//! The logs of YubiKey tools when they program keys, in both of their layouts:
//!
//! ```text
//! traditional  Yubico OTP,12/11/2013 11:10,1,<public id, modhex>,<private id, hex>,<key, hex>,…
//!              OATH-HOTP,11.12.13 18:55,1,<token id>,,<key, hex>,,,0,0,0,<digits>,…
//! yubico       <serial>,<public id, modhex>,<private id, hex>,<key, hex>,<access code>,<time>,
//!              <serial>,,0,<key, hex>,,<time>,                            (OATH-HOTP)
//! ```
//!
//! Neither contains counters. They start at 0, so that the next code of the key is new. A key that was programmed again
//! is in the log twice; only the last time counts.

use std::collections::BTreeMap;

use quorate_message::{FieldError, msg};

use crate::formats::{
    csv::{Record, Records},
    encoding,
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, TokenKind, YubikeyCounters},
    quote::quoted,
};
use crate::limits;

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut records = Records::of(input);
    intake.notes(records.skip_titles());
    let programmed = records.clone().filter_map(Result::ok);
    let last: BTreeMap<String, u64> = programmed
        .filter_map(|record| Some((identity(&record)?, record.place.line)))
        .collect();
    for record in records {
        match record {
            Ok(record) if record.is_comment() => {}
            Ok(record) => {
                let again = identity(&record).and_then(|identity| last.get(&identity));
                let taken = match again.filter(|line| **line > record.place.line) {
                    Some(line) => Err(RowRefusal::Skipped(msg::yubikey_programmed_again(line))),
                    None => row(&record, intake),
                };
                let place = intake.next_place(record.place.line);
                intake.row(place, &subject(&record), taken)?;
            }
            Err((place, wrong)) => intake.refuse(intake.next_place(place.line), "", wrong)?,
        }
    }
    Ok(())
}

/// What programming a key again replaces: its public ID, or the token ID of OATH-HOTP. `None` if the row has none: the
/// two slots of a key cannot be told apart then.
fn identity(record: &Record) -> Option<String> {
    let public = public_id(record);
    (!public.is_empty()).then(|| public.to_ascii_lowercase())
}

fn public_id(record: &Record) -> String {
    record.subject(if is_traditional(&record.subject(0)) { 3 } else { 1 })
}

/// Whether the first cell belongs to the traditional layout.
pub(crate) fn is_traditional(cell: &str) -> bool {
    const TYPES: [&str; 6] = [
        "logging start",
        "yubico otp",
        "oath-hotp",
        "static password",
        "challenge-response",
        "scan code",
    ];
    let cell = cell.trim().to_ascii_lowercase();
    TYPES.iter().any(|name| cell.starts_with(name))
}

/// The public ID, or else the serial.
fn subject(record: &Record) -> String {
    let public = public_id(record);
    if public.is_empty() { record.subject(0) } else { public }
}

fn row(record: &Record, intake: &Intake) -> Result<Content, RowRefusal> {
    let first = record.text(0, "type or serial")?.unwrap_or_default();
    if is_traditional(first) {
        return traditional(first, record, intake);
    }
    let first = &fields::serial("serial", Some(first))?.unwrap_or_default();
    if first.is_empty() || !first.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(FieldError::new("type or serial", msg::is_not_a_type_or_serial(quoted(first)), None).into());
    }
    let mut taken = match (record.text(1, "public id")?, record.text(2, "private id")?) {
        (None, Some("0")) => hotp(record, 3, None, intake)?,
        (_, None) => {
            return Err(RowRefusal::Skipped(msg::row_is_static_password()));
        }
        (public_id, Some(private_id)) => yubico_otp(public_id, private_id, record.text(3, "key")?)?,
    };
    if let (Some(token), true) = (&mut taken.token, first != "0") {
        token.serial = Some(serial(first, &token.kind, intake));
    }
    Ok(taken)
}

/// The key's serial. Both of its slots have the same, so the second one gets a suffix.
fn serial(first: &str, kind: &TokenKind, intake: &Intake) -> String {
    match kind {
        _ if !intake.has_serial(first) => first.to_owned(),
        TokenKind::YubikeyOtp { public_id, .. } => format!("{first}:{}", encoding::to_modhex(public_id)),
        TokenKind::Totp { .. } | TokenKind::Hotp { .. } => format!("{first}:hotp"),
    }
}

fn traditional(kind: &str, record: &Record, intake: &Intake) -> Result<Content, RowRefusal> {
    let kind = kind.to_ascii_lowercase();
    if kind.starts_with("yubico otp") {
        let private_id = record.text(4, "private id")?.unwrap_or_default();
        yubico_otp(record.text(3, "public id")?, private_id, record.text(5, "key")?)
    } else if kind.starts_with("oath-hotp") {
        let mut taken = hotp(record, 5, record.text(11, "digits")?, intake)?;
        if let Some(token) = &mut taken.token {
            token.serial = fields::serial("token id", record.text(3, "token id")?)?;
        }
        Ok(taken)
    } else {
        let shown = quoted(&kind);
        Err(RowRefusal::Skipped(msg::row_has_no_token(shown)))
    }
}

fn yubico_otp(public_id: Option<&str>, private_id: &str, key: Option<&str>) -> Result<Content, RowRefusal> {
    let public_id = public_id
        .and_then(fields::public_id)
        .ok_or_else(|| FieldError::new("public id", msg::is_not_a_public_id(), None))?;
    let private_id = fields::private_id(private_id)
        .ok_or_else(|| FieldError::new("private id", msg::is_not_hexadecimal_bytes(6), None))?;
    let key = key
        .and_then(encoding::hex)
        .filter(|key| key.len() == limits::YUBIKEY_KEY_BYTES)
        .ok_or_else(|| FieldError::new("key", msg::is_not_hexadecimal_bytes(16), None))?;
    let kind = TokenKind::YubikeyOtp {
        public_id,
        private_id: Some(private_id),
        counters: YubikeyCounters::default(),
    };
    let mut token = ImportedToken::new(kind, key);
    token.manufacturer = Some("Yubico".to_owned());
    Ok(Content::token(token, None))
}

/// OATH-HOTP on a YubiKey.
fn hotp(record: &Record, key: usize, digits: Option<&str>, intake: &Intake) -> Result<Content, RowRefusal> {
    let key = record
        .text(key, "key")?
        .and_then(encoding::hex)
        .ok_or_else(|| FieldError::new("key", msg::is_not_hexadecimal(), None))?;
    let secret = fields::checked_secret("key", key, &intake.options.secret_bytes)?;
    let digits = fields::optional("digits", digits.filter(|digits| *digits != "0"), fields::digits)?;
    let parts = OathParts {
        digits,
        ..OathParts::default()
    };
    let mut token = ImportedToken::new(parts.hotp(), secret);
    token.manufacturer = Some("Yubico".to_owned());
    let mut notes = vec![msg::new_counter_assumed()];
    if digits.is_none() {
        notes.push(msg::digits_assumed());
    }
    Ok(Content::token(token, notes))
}
