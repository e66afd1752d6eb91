//! Google Authenticator's transfer URIs: `otpauth-migration://offline?data=<base 64 of a protocol buffer>`.
//!
//! One QR code holds about ten accounts. More accounts make a batch, whose parts give its ID, its size and their
//! position in it. Missing parts are noted, because otherwise only the accounts' owners would notice.
//!
//! ```text
//! payload: 1 account (repeated)   2 version   3 parts of the batch   4 this part, from 0   5 batch id
//! account: 1 secret   2 name   3 issuer   4 hash (1 SHA-1, 2 SHA-256, 3 SHA-512, 4 MD5)   5 digits (1 six, 2 eight)
//!          6 type (1 HOTP, 2 TOTP)   7 counter   8 id
//! ```

use std::collections::{BTreeMap, BTreeSet};

use quorate_address::url::percent_decode;
use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use crate::formats::{
    encoding,
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{Algorithm, ImportedToken},
    otpauth::label_into,
    protobuf::{Fields, Value},
};
use crate::limits;

pub(crate) const MIGRATION: &str = "otpauth-migration://";

/// The batches of which the file has parts.
#[derive(Default)]
pub(crate) struct Batches {
    /// By ID: the number of parts, and those that were found.
    parts: BTreeMap<u64, (u64, BTreeSet<u64>)>,
}

impl Batches {
    /// Reads one URI. Reports a row for each account, or one row for an invalid URI.
    pub(crate) fn read(&mut self, uri: &str, line: u64, intake: &mut Intake) -> Result<(), ImportError> {
        let refuse = |problem, intake: &mut Intake| {
            intake.refuse(intake.next_place(line), "", FieldError::new("data", problem, None))
        };
        let payload = match data(uri) {
            Ok(payload) => payload,
            Err(problem) => return refuse(problem, intake),
        };
        let mut batch = Batch::default();
        let mut accounts = 0;
        for field in Fields::new(&payload) {
            let place = intake.next_place(line);
            match field {
                None => return refuse(msg::is_not_an_authenticator_export(), intake),
                Some((1, Value::Bytes(account))) if accounts < limits::MIGRATION_ACCOUNTS => {
                    accounts += 1;
                    let (name, taken) = account_token(account, intake);
                    intake.row(place, &name, taken)?;
                }
                Some((1, _)) => return refuse(msg::has_more_entries_than(limits::MIGRATION_ACCOUNTS), intake),
                Some((number, Value::Number(value))) => batch.take(number, value),
                Some(_) => {}
            }
        }
        self.remember(&batch, line, intake);
        Ok(())
    }

    fn remember(&mut self, batch: &Batch, line: u64, intake: &mut Intake) {
        if batch.size > 1 && self.parts.len() < limits::NOTES {
            let (_, parts) = self.parts.entry(batch.id).or_insert((batch.size, BTreeSet::new()));
            if !parts.insert(batch.index) {
                intake.note(msg::at_line(line, msg::qr_code_duplicate(batch.index + 1)));
            }
        }
    }

    /// Notes which parts of which batch are missing.
    pub(crate) fn note_missing(&self, intake: &mut Intake) {
        for (id, (size, parts)) in &self.parts {
            let size = (*size).min(limits::NOTES as u64);
            let missing: Vec<String> = (0..size)
                .filter(|part| !parts.contains(part))
                .map(|part| (part + 1).to_string())
                .collect();
            if !missing.is_empty() {
                let id = *id as i64;
                intake.note(msg::qr_codes_missing(id, size, missing.join(", ")));
            }
        }
    }
}

#[derive(Default)]
struct Batch {
    size: u64,
    index: u64,
    id: u64,
}

impl Batch {
    fn take(&mut self, number: u32, value: u64) {
        match number {
            3 => self.size = value,
            4 => self.index = value,
            5 => self.id = value,
            _ => {}
        }
    }
}

/// The payload of a URI.
fn data(uri: &str) -> Result<Zeroizing<Vec<u8>>, Message> {
    let (_, query) = uri.split_once('?').ok_or_else(msg::is_missing)?;
    let value = query.split('&').find_map(|pair| pair.strip_prefix("data="));
    let value = value.ok_or_else(msg::is_missing)?;
    if value.len() > limits::ROW_BYTES {
        return Err(msg::is_longer_than(limits::ROW_BYTES));
    }
    let text = percent_decode(value).map(Zeroizing::new);
    // Web forms turn `+` into a space.
    let text = text.map(|text| Zeroizing::new(text.replace(' ', "+")));
    text.and_then(|text| encoding::base64(&text))
        .ok_or_else(|| msg::is_not_encoded_as("base 64"))
}

/// The fields of one account.
#[derive(Default)]
struct Account<'a> {
    secret: &'a [u8],
    name: &'a [u8],
    issuer: &'a [u8],
    algorithm: u64,
    digits: u64,
    kind: u64,
    counter: u64,
}

fn account_token(bytes: &[u8], intake: &Intake) -> (String, Result<Content, RowRefusal>) {
    let Some(account) = Account::parse(bytes) else {
        return (
            String::new(),
            Err(FieldError::new("account", msg::has_invalid_format(), None).into()),
        );
    };
    let name = String::from_utf8_lossy(account.name).into_owned();
    (name, account.token(intake))
}

impl<'a> Account<'a> {
    fn parse(bytes: &'a [u8]) -> Option<Self> {
        let mut account = Account::default();
        for field in Fields::new(bytes) {
            match field? {
                (1, Value::Bytes(secret)) => account.secret = secret,
                (2, Value::Bytes(name)) => account.name = name,
                (3, Value::Bytes(issuer)) => account.issuer = issuer,
                (4, Value::Number(algorithm)) => account.algorithm = algorithm,
                (5, Value::Number(digits)) => account.digits = digits,
                (6, Value::Number(kind)) => account.kind = kind,
                (7, Value::Number(counter)) => account.counter = counter,
                _ => {}
            }
        }
        Some(account)
    }

    fn token(&self, intake: &Intake) -> Result<Content, RowRefusal> {
        let parts = OathParts {
            algorithm: Some(algorithm(self.algorithm)?),
            digits: Some(if self.digits == 2 { 8 } else { 6 }),
            period_s: None,
            counter: Some(self.counter),
        };
        let kind = match self.kind {
            1 => parts.hotp(),
            0 | 2 => parts.totp(),
            other => return Err(fields::no_known_codes(&format!("type {other}"))),
        };
        let secret = Zeroizing::new(self.secret.to_vec());
        let secret = fields::checked_secret("secret", secret, &intake.options.secret_bytes)?;
        let mut token = ImportedToken::new(kind, secret);
        let issuer = crate::formats::text::utf8("issuer", self.issuer)?;
        let issuer = Some(issuer).filter(|issuer| !issuer.is_empty());
        label_into(&mut token, crate::formats::text::utf8("name", self.name)?, issuer)?;
        Ok(Content::token(token, None))
    }
}

fn algorithm(number: u64) -> Result<Algorithm, RowRefusal> {
    match number {
        0 | 1 => Ok(Algorithm::Sha1),
        2 => Ok(Algorithm::Sha256),
        3 => Ok(Algorithm::Sha512),
        4 => Err(fields::no_known_codes("MD5")),
        other => Err(fields::no_known_codes(&format!("algorithm {other}"))),
    }
}
