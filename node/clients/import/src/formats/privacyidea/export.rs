//! `--format pi`: a JSON list of tokens in an envelope.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};
use serde::Deserialize;
use serde_json::Value;
use zeroize::Zeroizing;

use super::{Facts, PERIOD, envelope, period, state::TokenState};
use crate::formats::{
    error::ImportError,
    fields,
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, TokenKind},
    report::Place,
    secret::SecretAlphabet,
};
use crate::limits;

/// A text of the file, which is wiped. Numbers and Booleans become text, everything else becomes empty.
#[derive(Default)]
struct Text(Zeroizing<String>);

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(Text(Zeroizing::new(match Value::deserialize(from)? {
            Value::String(text) => text,
            Value::Number(number) => number.to_string(),
            Value::Bool(truth) => truth.to_string(),
            Value::Null | Value::Array(_) | Value::Object(_) => String::new(),
        })))
    }
}

impl Text {
    fn get(&self) -> Option<&str> {
        let text = self.0.trim();
        (!text.is_empty() && text != "None").then_some(text)
    }

    fn required(&self, field: &'static str, problem: fn() -> Message) -> Result<&str, FieldError> {
        self.get().ok_or_else(|| FieldError::new(field, problem(), None))
    }

    fn number(&self, field: &'static str) -> Result<Option<u64>, FieldError> {
        self.get().map(|text| fields::number(field, text)).transpose()
    }
}

/// One token. Every field may be missing; the required ones are checked row by row.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Exported {
    serial: Text,
    #[serde(rename = "type")]
    kind: Text,
    otpkey: Text,
    description: Text,
    otplen: Text,
    counter: Text,
    count: Text,
    active: Text,
    revoked: Text,
    locked: Text,
    failcount: Text,
    maxfail: Text,
    rollout_state: Text,
    #[serde(rename = "_hashed_pin")]
    pin_hash: Text,
    info_list: Info,
    user: Option<Owner>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Info {
    hashlib: Text,
    #[serde(rename = "timeStep")]
    time_step: Text,
    #[serde(rename = "timeShift")]
    time_shift: Text,
    #[serde(rename = "yubikey.prefix")]
    yubikey_prefix: Text,
    #[serde(rename = "yubikey.tokenid")]
    yubikey_id: Text,
    validity_period_start: Text,
    validity_period_end: Text,
    #[serde(flatten)]
    others: BTreeMap<String, Text>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Owner {
    login: Text,
    realm: Text,
}

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let Some(key) = &intake.options.key_file else {
        return Err(ImportError::KeyMissing { hint: String::new() });
    };
    if key.len() > limits::KEY_FILE_BYTES {
        return Err(ImportError::KeyForm(msg::key_file_too_long()));
    }
    let json = envelope::open(input.trim_ascii(), key.trim_ascii())?;
    let tokens: Vec<Exported> = serde_json::from_slice(&json)
        .map_err(|error| ImportError::document(error.line() as u64, msg::privacyidea_export_has_no_tokens()))?;
    for (exported, row) in tokens.into_iter().zip(1..) {
        // The lines inside the envelope are invisible to the operator.
        let place = Place { line: 1, row };
        let taken = token(&exported, intake);
        intake.row(place, exported.serial.get().unwrap_or_default(), taken)?;
    }
    Ok(())
}

fn token(exported: &Exported, intake: &Intake) -> Result<Content, RowRefusal> {
    let facts = Facts {
        kind: exported.kind.get().unwrap_or_default().to_owned(),
        digits: exported.otplen.number("otplen")?,
        counter: exported.count.number("count")?.or(exported.counter.number("counter")?),
        algorithm: exported.info_list.hashlib.get().map(str::to_owned),
        period_s: exported.info_list.time_step.number("timeStep")?,
        time_shift: exported.info_list.time_shift.get().map(str::to_owned),
        yubikey_prefix: exported.info_list.yubikey_prefix.get().map(str::to_owned),
        yubikey_id: exported.info_list.yubikey_id.get().map(str::to_owned),
    };
    let kind = facts.kind()?;
    let key = exported.otpkey.required("otpkey", msg::is_empty)?;
    let secret = fields::token_secret("otpkey", SecretAlphabet::Hex, key, &intake.options.secret_bytes)?;
    let serial = exported.serial.required("serial", msg::is_missing)?;
    let mut token = ImportedToken::new(kind, secret);
    token.serial = fields::description("serial", Some(serial))?;
    token.name = fields::description("description", exported.description.get())?;
    token.last_timestep = facts.last_timestep();
    token.valid_from_s = period(PERIOD[0], exported.info_list.validity_period_start.get())?;
    token.valid_until_s = period(PERIOD[1], exported.info_list.validity_period_end.get())?;
    token.owner = owner(exported)?;
    let mut notes = notes(exported, &token, &facts);
    let state = TokenState {
        is_active: exported.active.get() != Some("false")
            && exported.revoked.get() != Some("true")
            && exported.locked.get() != Some("true"),
        failures: exported.failcount.number("failcount")?,
        max_failures: exported.maxfail.number("maxfail")?,
        rollout: exported.rollout_state.get().map(str::to_owned),
        pin_hash: exported.pin_hash.get().map(|hash| hash.to_owned().into()),
    };
    state.apply(&mut token, |key| exported.info_list.others.get(key)?.get(), &mut notes)?;
    token.drift = facts.drift(&mut notes)?;
    Ok(Content::token(token, notes))
}

fn owner(exported: &Exported) -> Result<Option<crate::formats::model::UserName>, FieldError> {
    let Some(owner) = &exported.user else { return Ok(None) };
    match owner.login.get() {
        Some(login) => fields::name_in("user", owner.realm.get(), login).map(Some),
        None => Ok(None),
    }
}

fn notes(exported: &Exported, token: &ImportedToken, facts: &Facts) -> Vec<Message> {
    let mut notes = Vec::new();
    if token.owner.is_none() {
        notes.push(msg::token_has_no_owner());
    }
    if matches!(token.kind, TokenKind::YubikeyOtp { private_id: None, .. }) {
        notes.push(msg::use_yubikey_before_export());
    }
    if exported.info_list.hashlib.get().is_none() && facts.yubikey_prefix.is_none() {
        notes.extend(fields::hash_note(false, &token.secret));
    }
    notes
}
