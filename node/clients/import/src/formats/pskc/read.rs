//! Reads the whole document first, then its keys, and then package by package.
//!
//! A wrong key is distinguished from an altered value: the key is wrong if no value at all is authentic with it, and
//! the key for the MAC was not decrypted with valid padding either.

use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use super::{
    key::{Keys, Refusal, UnlockedKeys, unsupported},
    package::{self, Device, Encrypted, Key, Value},
};
use crate::formats::{
    drift,
    error::ImportError,
    fields::{self, OathParts},
    intake::{Content, Intake, RowRefusal},
    model::{ImportedToken, TokenKind, YubikeyCounters},
    report::Place,
    text::whole,
    xml::{Document, Element},
};
use crate::limits;

struct Package {
    place: Place,
    subject: String,
    key: Result<Key, RowRefusal>,
}

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut document = Document::new(whole(input)?);
    let mut keys = Keys::default();
    let mut packages = Vec::new();
    check_container(&document.enter()?).map_err(|sentence| document.error(sentence))?;
    while let Some(part) = document.part()? {
        match part.name.as_str() {
            "encryptionkey" => keys.encryption = Some(part),
            "macmethod" => keys.mac = Some(part),
            "keypackage" => {
                if packages.len() >= limits::ROWS {
                    return Err(ImportError::TooManyRows { line: part.line });
                }
                packages.push(Package {
                    place: Place {
                        line: part.line,
                        row: packages.len() as u64 + 1,
                    },
                    subject: package::subject(&part),
                    key: package::read(&part),
                });
            }
            "signature" => intake.note(msg::file_signature_not_verified()),
            _ => {}
        }
    }
    if packages.is_empty() {
        return Err(ImportError::Unreadable(msg::xml_element_missing("KeyPackage")));
    }
    import_packages(packages, &keys, intake)
}

fn check_container(container: &Element) -> Result<(), Message> {
    let version = container.attribute("version");
    if container.name != "keycontainer" {
        Err(msg::xml_element_missing("KeyContainer"))
    } else if version.is_some_and(|version| !version.starts_with("1.")) {
        Err(msg::pskc_version_unsupported())
    } else {
        Ok(())
    }
}

fn import_packages(packages: Vec<Package>, keys: &Keys, intake: &mut Intake) -> Result<(), ImportError> {
    let opened = match packages.iter().any(is_readable) {
        true => Some(keys.open(intake.options)?),
        false => None,
    };
    if let Some(opened) = &opened {
        if !opened.is_sure() && !any_opens(&packages, opened) {
            return Err(ImportError::WrongKey);
        }
        if !opened.has_mac() {
            intake.note(msg::file_has_no_mac());
        }
    }
    for package in packages {
        let taken = package.key.and_then(|key| token(key, opened.as_ref(), intake));
        intake.row(package.place, &package.subject, taken)?;
    }
    Ok(())
}

/// Whether a package has a value with a supported encryption, so that a key is needed.
fn is_readable(package: &Package) -> bool {
    let Ok(key) = &package.key else { return false };
    let is_supported = |value: &Encrypted| value.method.starts_with("aes") && value.method.ends_with("-cbc");
    key.data.encrypted().any(is_supported)
}

/// Whether any value can be decrypted, or fails for another reason than the key.
fn any_opens(packages: &[Package], opened: &UnlockedKeys) -> bool {
    let keys = packages.iter().filter_map(|package| package.key.as_ref().ok());
    let mut values = keys.flat_map(|key| key.data.encrypted().map(move |value| opened.value(value)));
    values.any(|value| !matches!(value, Err(Refusal::NotAuthentic(_))))
}

/// Decrypts values, if there is a key.
struct Opener<'k>(Option<&'k UnlockedKeys>);

impl Opener<'_> {
    fn open(&self, value: &Encrypted) -> Result<Zeroizing<Vec<u8>>, FieldError> {
        let opened = self.0.ok_or_else(|| unsupported(&value.method))?;
        let value = opened.value(value);
        value.map_err(|(Refusal::NotAuthentic(wrong) | Refusal::Other(wrong))| wrong)
    }

    /// A number as text. Encrypted ones are four or eight bytes (RFC 6030 section 4.2), and digits in some products.
    fn number(&self, field: &'static str, value: Option<&Value<String>>) -> Result<Option<String>, FieldError> {
        let value = match value {
            None => return Ok(None),
            Some(Value::Plain(text)) => return Ok(Some(text.clone())),
            Some(Value::Encrypted(value)) => self.open(value)?,
        };
        let text = match value[..] {
            [a, b, c, d] => i32::from_be_bytes([a, b, c, d]).to_string(),
            [a, b, c, d, e, f, g, h] => i64::from_be_bytes([a, b, c, d, e, f, g, h]).to_string(),
            _ => String::from_utf8_lossy(&value).into_owned(),
        };
        let is_number = text.parse::<i64>().is_ok();
        let wrong = || FieldError::new(field, msg::is_not_a_number_when_decrypted(), None);
        is_number.then_some(Some(text)).ok_or_else(wrong)
    }
}

fn token(key: Key, opened: Option<&UnlockedKeys>, intake: &Intake) -> Result<Content, RowRefusal> {
    let opener = Opener(opened);
    let secret = match &key.data.secret {
        Value::Plain(secret) => secret.clone(),
        Value::Encrypted(value) => opener.open(value)?,
    };
    let secret = match key.device {
        Device::Yubikey { .. } if secret.len() == limits::YUBIKEY_KEY_BYTES => secret,
        Device::Yubikey { .. } => {
            return Err(FieldError::new("Secret", msg::is_not_a_yubikey_key(), None).into());
        }
        Device::Totp | Device::Hotp => fields::checked_secret("Secret", secret, &intake.options.secret_bytes)?,
    };
    let mut notes = key.notes;
    let is_hash_given = key.parts.algorithm.is_some() || matches!(key.device, Device::Yubikey { .. });
    notes.extend(fields::hash_note(is_hash_given, &secret));
    let number = |field: &'static str, value: &Option<Value<String>>| opener.number(field, value.as_ref());
    let counter = number("Counter", &key.data.counter)?;
    let counter = fields::optional("Counter", counter.as_deref(), fields::number)?;
    let parts = OathParts { counter, ..key.parts };
    let mut token = match key.device {
        Device::Totp => {
            let period = number("TimeInterval", &key.data.interval)?;
            let period_s = fields::optional("TimeInterval", period.as_deref(), fields::period)?;
            let mut token = ImportedToken::new(OathParts { period_s, ..parts }.totp(), secret);
            let said = number("TimeDrift", &key.data.drift)?;
            match drift::bounded(steps(said.as_deref(), period_s.unwrap_or(30))?) {
                Ok(drift) => token.drift = drift,
                Err(note) => notes.push(note),
            }
            // privacyIDEA writes the last used timestep of a TOTP token as its counter.
            token.last_timestep = counter.filter(|counter| *counter > 0);
            token
        }
        Device::Hotp => ImportedToken::new(parts.hotp(), secret),
        Device::Yubikey { public_id, private_id } => {
            let counters = YubikeyCounters::of_number(counter.unwrap_or(0));
            let kind = TokenKind::YubikeyOtp {
                public_id,
                private_id: Some(private_id),
                counters: counters.ok_or_else(|| FieldError::new("Counter", msg::exceeds_yubikey_counter(), None))?,
            };
            ImportedToken::new(kind, secret)
        }
    };
    token.serial = serial(key.serial, key.id, intake);
    token.owner = key.owner;
    token.name = key.name;
    token.issuer = key.issuer;
    token.manufacturer = key.manufacturer;
    token.valid_from_s = key.valid_from_s;
    token.valid_until_s = key.valid_until_s;
    token.enabled = key.enabled;
    token.self_enrolled = key.self_enrolled;
    Ok(Content::token(token, notes))
}

/// TimeDrift is a number of timesteps; only privacyIDEA writes its `timeShift` there, in seconds with a fraction.
fn steps(said: Option<&str>, period_s: u32) -> Result<i64, FieldError> {
    let steps = match said {
        None => Some(0),
        Some(seconds) if seconds.contains('.') => drift::of_time_shift(seconds, period_s),
        Some(steps) => steps.parse().ok(),
    };
    steps.ok_or_else(|| FieldError::new("TimeDrift", msg::is_not_a_number(), None))
}

/// The device's serial, or else the key's ID. All keys of a device have the same serial, so the later ones get their ID
/// appended.
fn serial(serial: Option<String>, id: Option<String>, intake: &Intake) -> Option<String> {
    match (serial, id) {
        (Some(serial), Some(id)) if intake.has_serial(&serial) => Some(format!("{serial}:{id}")),
        (serial, id) => serial.or(id),
    }
}
