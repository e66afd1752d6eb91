//! Reads one key package, before anything is decrypted.
//!
//! YubiKeys in Yubico OTP mode are described as by Yubico's Personalization Tool
//! (draft-josefsson-keyprov-pskc-yubikey-00): the algorithm `http://www.yubico.com/#yubikey-aes`, the AES key as the
//! secret, and `CN=public id, UID=private id` in the key's UserId. So their owner can only be in the UserId of the
//! device. The draft has no counters; we write them to Counter: the session in the upper bits, its uses in the lower
//! eight.

use quorate_address::dn::Dn;
use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use super::policy;
use crate::formats::{
    date, encoding,
    fields::{self, OathParts},
    intake::RowRefusal,
    model::UserName,
    quote::quoted,
    xml::{Element, fragment},
};
use crate::limits;

/// A key as the document describes it.
pub(super) struct Key {
    pub(super) device: Device,
    /// The hash function and the digits.
    pub(super) parts: OathParts,
    pub(super) data: Data,
    pub(super) id: Option<String>,
    pub(super) serial: Option<String>,
    pub(super) owner: Option<UserName>,
    pub(super) name: Option<String>,
    pub(super) issuer: Option<String>,
    pub(super) manufacturer: Option<String>,
    pub(super) valid_from_s: Option<i64>,
    pub(super) valid_until_s: Option<i64>,
    pub(super) enabled: bool,
    pub(super) self_enrolled: bool,
    pub(super) notes: Vec<Message>,
}

pub(super) enum Device {
    Totp,
    Hotp,
    Yubikey {
        public_id: Vec<u8>,
        private_id: Zeroizing<[u8; 6]>,
    },
}

/// The values of a key, each of which may be encrypted.
pub(super) struct Data {
    pub(super) secret: Value<Zeroizing<Vec<u8>>>,
    pub(super) counter: Option<Value<String>>,
    pub(super) interval: Option<Value<String>>,
    pub(super) drift: Option<Value<String>>,
}

pub(super) enum Value<T> {
    Plain(T),
    Encrypted(Encrypted),
}

pub(super) struct Encrypted {
    /// `aes128-cbc`.
    pub(super) method: String,
    /// Initialisation vector and ciphertext.
    pub(super) text: Vec<u8>,
    pub(super) mac: Option<Zeroizing<Vec<u8>>>,
}

impl Data {
    /// The encrypted values.
    pub(super) fn encrypted(&self) -> impl Iterator<Item = &Encrypted> {
        let numbers = [&self.counter, &self.interval, &self.drift].into_iter().flatten();
        self.secret
            .encrypted()
            .into_iter()
            .chain(numbers.filter_map(Value::encrypted))
    }
}

impl<T> Value<T> {
    fn encrypted(&self) -> Option<&Encrypted> {
        match self {
            Value::Encrypted(encrypted) => Some(encrypted),
            Value::Plain(_) => None,
        }
    }
}

/// The last part of the algorithm's URI for YubiKeys.
const YUBIKEY: &str = "yubikey-aes";

/// The name of a package in a report: the serial, or else the key's ID.
pub(super) fn subject(package: &Element) -> String {
    let serial = package.text_at(&["deviceinfo", "serialno"]);
    let id = || package.child("key").and_then(|key| key.attribute("id"));
    serial.or_else(id).unwrap_or_default().to_owned()
}

pub(super) fn read(package: &Element) -> Result<Key, RowRefusal> {
    let key = package
        .child("key")
        .ok_or_else(|| FieldError::new("Key", msg::is_missing(), None))?;
    let algorithm = key.attribute("algorithm").unwrap_or_default();
    let kind_name = fragment(algorithm);
    match kind_name.as_str() {
        "hotp" | "totp" | YUBIKEY => {}
        "pin" => return Err(RowRefusal::Skipped(msg::row_is_pin())),
        _ => return Err(RowRefusal::Skipped(msg::pskc_algorithm_unsupported(quoted(algorithm)))),
    }
    let notes = policy::check(key)?;
    let (device, parts) = match kind_name.as_str() {
        YUBIKEY => (yubikey(key)?, OathParts::default()),
        "totp" => (Device::Totp, parts(key)?),
        _ => (Device::Hotp, parts(key)?),
    };
    let text = |path: &[&str], field: &'static str| fields::description(field, package.text_at(path));
    let inner = |name: &str, field: &'static str| fields::description(field, key.text_at(&[name]));
    Ok(Key {
        data: Data {
            secret: secret(key)?,
            counter: number(key, "counter", "Counter")?,
            interval: number(key, "timeinterval", "TimeInterval")?,
            drift: number(key, "timedrift", "TimeDrift")?,
        },
        owner: owner(package, key, &device)?,
        device,
        parts,
        id: fields::description("Key Id", key.attribute("id"))?,
        serial: text(&["deviceinfo", "serialno"], "SerialNo")?,
        name: inner("friendlyname", "FriendlyName")?,
        issuer: inner("issuer", "Issuer")?,
        manufacturer: text(&["deviceinfo", "manufacturer"], "Manufacturer")?,
        valid_from_s: date_of(package, key, "startdate", "StartDate")?,
        valid_until_s: date_of(package, key, "expirydate", "ExpiryDate")?,
        enabled: key.find("enabled").is_none_or(|enabled| enabled.text() != "false"),
        self_enrolled: key.find("selfenrolled").is_some_and(|it| it.text() != "false"),
        notes,
    })
}

fn parts(key: &Element) -> Result<OathParts, FieldError> {
    let mut parts = OathParts::default();
    if let Some(format) = key.at(&["algorithmparameters", "responseformat"]) {
        let encoding = format.attribute("encoding").unwrap_or("DECIMAL");
        if !encoding.eq_ignore_ascii_case("DECIMAL") {
            let problem = msg::is_unsupported_except(quoted(encoding), "DECIMAL");
            return Err(FieldError::new("Encoding", problem, None));
        }
        parts.digits = fields::optional("Length", format.attribute("length"), fields::digits)?;
    }
    if let Some(suite) = key.at(&["algorithmparameters", "suite"]) {
        let name = Some(suite.text())
            .filter(|text| !text.is_empty())
            .or(suite.attribute("hashalgo"));
        parts.algorithm = name.map(|name| fields::algorithm("Suite", name)).transpose()?;
    }
    Ok(parts)
}

fn yubikey(key: &Element) -> Result<Device, FieldError> {
    let owner = Dn::parse_lossy(key.text_at(&["userid"]).unwrap_or_default());
    let public_id = owner.value_of(&["cn"]).and_then(fields::public_id);
    let private_id = owner.value_of(&["uid"]).and_then(fields::private_id);
    Ok(Device::Yubikey {
        public_id: public_id.ok_or_else(|| FieldError::new("UserId", msg::has_no_public_id(), None))?,
        private_id: private_id.ok_or_else(|| FieldError::new("UserId", msg::has_no_private_id(), None))?,
    })
}

/// A number of the key's data. privacyIDEA writes `None` for one that it does not have.
fn number(key: &Element, name: &str, field: &'static str) -> Result<Option<Value<String>>, FieldError> {
    let Some(element) = key.at(&["data", name]) else {
        return Ok(None);
    };
    if element.child("encryptedvalue").is_some() {
        return encrypted(element, field).map(|value| Some(Value::Encrypted(value)));
    }
    let plain = element.text_at(&["plainvalue"]).filter(|text| *text != "None");
    Ok(plain.map(|text| Value::Plain(text.to_owned())))
}

fn secret(key: &Element) -> Result<Value<Zeroizing<Vec<u8>>>, FieldError> {
    let Some(secret) = key.at(&["data", "secret"]) else {
        let sentence = match key.child("keyreference") {
            Some(_) => msg::is_derived_from_master_key(),
            None => msg::is_missing(),
        };
        return Err(FieldError::new("Secret", sentence, None));
    };
    if let Some(plain) = secret.child("plainvalue") {
        let bytes = encoding::base64(plain.text()).ok_or_else(|| not_base64("PlainValue"))?;
        return match bytes.len() <= limits::SECRET_BYTES_MAX {
            true => Ok(Value::Plain(bytes)),
            false => Err(FieldError::new("PlainValue", msg::is_too_long_for_secret(), None)),
        };
    }
    encrypted(secret, "Secret").map(Value::Encrypted)
}

/// The encrypted value of a data element.
fn encrypted(element: &Element, field: &'static str) -> Result<Encrypted, FieldError> {
    let value = element.child("encryptedvalue");
    let value = value.ok_or_else(|| FieldError::new(field, msg::has_no_pskc_value(), None))?;
    let (method, text) =
        encrypted_value(value).ok_or_else(|| FieldError::new("EncryptedValue", msg::has_no_cipher_value(), None))?;
    let decode = |mac: &Element| encoding::base64(mac.text()).ok_or_else(|| not_base64("ValueMAC"));
    let mac = element.child("valuemac").map(decode).transpose()?;
    Ok(Encrypted { method, text, mac })
}

/// Method and ciphertext of an encrypted value (XML Encryption section 3).
pub(super) fn encrypted_value(element: &Element) -> Option<(String, Vec<u8>)> {
    let method = element.child("encryptionmethod").map(algorithm_of);
    let text = encoding::base64(element.find("ciphervalue")?.text())?;
    Some((method.unwrap_or_default(), text.to_vec()))
}

/// The last part of the element's Algorithm attribute.
pub(super) fn algorithm_of(element: &Element) -> String {
    fragment(element.attribute("algorithm").unwrap_or_default())
}

fn not_base64(field: &'static str) -> FieldError {
    FieldError::new(field, msg::is_not_encoded_as("base 64"), None)
}

/// The owner of the key: a name, or the uid or cn of a distinguished name.
fn owner(package: &Element, key: &Element, device: &Device) -> Result<Option<UserName>, FieldError> {
    let of_device = package.text_at(&["deviceinfo", "userid"]);
    let of_key = key.text_at(&["userid"]);
    let of_key = of_key.filter(|_| !matches!(device, Device::Yubikey { .. }));
    let Some(text) = of_key.or(of_device) else {
        return Ok(None);
    };
    if !text.contains('=') {
        return fields::user_name("UserId", text).map(Some);
    }
    let name = Dn::parse_lossy(text);
    fields::optional("UserId", name.value_of(&["uid", "cn"]), fields::user_name)
}

/// A date from the key's policy or from the device, which use the same names.
fn date_of(package: &Element, key: &Element, name: &str, field: &'static str) -> Result<Option<i64>, FieldError> {
    let of_device = package.text_at(&["deviceinfo", name]);
    fields::optional(field, key.text_at(&["policy", name]).or(of_device), date::read)
}
