//! `--format csv`: `login@realm, serial, key, type, digits[, period]`, without a header. The key is in hexadecimal (or
//! base 32).
//!
//! It contains neither the hash function nor the counter of an HOTP token; `--format pi` does.

use quorate_message::{FieldError, Message, msg};

use crate::formats::{
    csv::{Record, Records},
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, TokenKind},
    secret::SecretAlphabet,
};

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut records = Records::of(input);
    intake.notes(records.skip_titles());
    intake.note(msg::privacyidea_csv_lacks_restrictions());
    for record in records {
        match record {
            Ok(record) => {
                let taken = token(&record, intake);
                intake.row(record.place, &record.subject(1), taken)?;
            }
            Err((place, wrong)) => intake.refuse(place, "", wrong)?,
        }
    }
    Ok(())
}

fn token(record: &Record, intake: &Intake) -> Result<Content, RowRefusal> {
    let needed = |column: usize, name: &'static str| {
        record
            .text(column, name)?
            .ok_or_else(|| FieldError::new(name, msg::is_empty(), None))
    };
    let (serial, key, kind) = (needed(1, "serial")?, needed(2, "otpkey")?, needed(3, "type")?);
    OathParts::default().of_type("type", kind)?;
    let period = record.text(5, "timeStep")?.filter(|text| *text != "None");
    let parts = OathParts {
        algorithm: None,
        digits: Some(fields::digits("otplen", needed(4, "otplen")?)?),
        period_s: period.map(|text| fields::period("timeStep", text)).transpose()?,
        counter: None,
    };
    let secret = fields::token_secret("otpkey", SecretAlphabet::Guessed, key, &intake.options.secret_bytes)?;
    let mut token = ImportedToken::new(parts.of_type("type", kind)?, secret);
    token.serial = fields::serial("serial", Some(serial))?;
    let owner = needed(0, "owner")?;
    if owner != "n/a" {
        token.owner = Some(fields::user_name("owner", owner)?);
    }
    let mut notes: Vec<Message> = fields::hash_note(false, &token.secret).into_iter().collect();
    if matches!(token.kind, TokenKind::Hotp { .. }) {
        notes.push(msg::counter_assumed());
    }
    Ok(Content::token(token, notes))
}
