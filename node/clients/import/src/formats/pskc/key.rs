//! The key that encrypts a document's secrets, and the one that authenticates them.

use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use super::package::{Encrypted, algorithm_of, encrypted_value};
use crate::formats::{
    crypto, encoding,
    error::ImportError,
    fields,
    model::Algorithm,
    quote::quoted,
    read::Options,
    xml::{Element, fragment},
};
use crate::limits;

/// What the document says about its keys.
#[derive(Default)]
pub(super) struct Keys {
    pub(super) encryption: Option<Element>,
    pub(super) mac: Option<Element>,
}

/// The keys themselves.
pub(super) struct UnlockedKeys {
    key: Zeroizing<Vec<u8>>,
    mac: Option<MacKey>,
}

struct MacKey {
    algorithm: Algorithm,
    key: Zeroizing<Vec<u8>>,
    /// It was decrypted with so much valid padding that the key above must be right.
    sure: bool,
}

/// Why a value cannot be decrypted.
#[derive(Debug)]
pub(super) enum Refusal {
    /// Its MAC or its padding is wrong: it was altered, or the key is another one.
    NotAuthentic(FieldError),
    /// Its encryption is not supported.
    Other(FieldError),
}

impl Keys {
    /// Derives the keys from the content of the key file.
    pub(super) fn open(&self, options: &Options) -> Result<UnlockedKeys, ImportError> {
        let derived = self.encryption.as_ref().and_then(|key| key.find("derivedkey"));
        let Some(file) = &options.key_file else {
            return Err(ImportError::KeyMissing {
                hint: self.hint(derived.is_some()),
            });
        };
        if file.len() > limits::KEY_FILE_BYTES {
            return Err(ImportError::KeyForm(msg::key_file_too_long()));
        }
        let key = match derived {
            Some(derived) => derive(derived, file)?,
            None => shared_key(file)?,
        };
        let mac = self.mac.as_ref().map(|mac| mac_key(mac, &key)).transpose()?;
        Ok(UnlockedKeys { key, mac })
    }

    fn hint(&self, by_password: bool) -> String {
        let name = self
            .encryption
            .as_ref()
            .and_then(|key| key.find("keyname").or(key.find("masterkeyname")));
        match (name, by_password) {
            (Some(name), true) => format!(" with a password named {}", quoted(name.text())),
            (None, true) => " with a password".to_owned(),
            (Some(name), false) => format!(" with a key named {}", quoted(name.text())),
            (None, false) => String::new(),
        }
    }
}

impl UnlockedKeys {
    /// Whether the document authenticates its secrets.
    pub(super) fn has_mac(&self) -> bool {
        self.mac.is_some()
    }

    /// Whether the key is certainly right, even if no value can be decrypted.
    pub(super) fn is_sure(&self) -> bool {
        self.mac.as_ref().is_some_and(|mac| mac.sure)
    }

    /// Authenticates one value, then decrypts it.
    pub(super) fn value(&self, encrypted: &Encrypted) -> Result<Zeroizing<Vec<u8>>, Refusal> {
        let Encrypted { method, text, mac } = encrypted;
        check_method(method, self.key.len()).map_err(Refusal::Other)?;
        if let Some(key) = &self.mac {
            let wrong = |problem| FieldError::new("ValueMAC", problem, None);
            let mac = mac
                .as_ref()
                .ok_or_else(|| Refusal::Other(wrong(msg::is_missing_despite_mac_method())))?;
            if !crypto::is_hmac(key.algorithm, &key.key, text, mac) {
                return Err(Refusal::NotAuthentic(wrong(msg::was_altered())));
            }
        }
        let plain = decrypt(&self.key, text);
        plain.ok_or_else(|| Refusal::NotAuthentic(FieldError::new("EncryptedValue", msg::cannot_be_decrypted(), None)))
    }
}

fn check_method(method: &str, key_len: usize) -> Result<(), FieldError> {
    let needed = match method {
        "aes128-cbc" => 16,
        "aes192-cbc" => 24,
        "aes256-cbc" => 32,
        _ => return Err(unsupported(method)),
    };
    match needed == key_len {
        true => Ok(()),
        false => Err(FieldError::new(
            "EncryptionMethod",
            msg::needs_other_key_length(needed, key_len),
            None,
        )),
    }
}

pub(super) fn unsupported(method: &str) -> FieldError {
    FieldError::new("EncryptionMethod", msg::is_unsupported_encryption(quoted(method)), None)
}

/// Initialisation vector and ciphertext (XML Encryption section 5.2).
fn decrypt(key: &[u8], text: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let padded = decrypt_padded(key, text)?;
    crypto::without_xml_padding(&padded).map(|plain| Zeroizing::new(plain.to_vec()))
}

fn decrypt_padded(key: &[u8], text: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let (iv, text) = text.split_at_checked(crypto::BLOCK)?;
    if text.len() > limits::ROW_BYTES {
        return None;
    }
    crypto::decrypt_cbc(key, iv, text)
}

/// Reads a pre-shared AES key from a key file: in hexadecimal, in base 64, or as bytes.
///
/// # Errors
/// [`ImportError::KeyForm`] if it is none of these.
pub fn shared_key(file: &[u8]) -> Result<Zeroizing<Vec<u8>>, ImportError> {
    let is_key = |key: &Zeroizing<Vec<u8>>| matches!(key.len(), 16 | 24 | 32);
    let text = std::str::from_utf8(file).unwrap_or_default();
    let written = encoding::hex(text)
        .filter(is_key)
        .or_else(|| encoding::base64(text).filter(is_key));
    written
        .or_else(|| Some(Zeroizing::new(file.to_vec())).filter(is_key))
        .ok_or(ImportError::KeyForm(msg::key_file_is_not_aes_key()))
}

/// Derives the key from a password (RFC 6030 section 6.2). The key file contains the password; a line break at its end
/// is ignored.
fn derive(derived: &Element, file: &[u8]) -> Result<Zeroizing<Vec<u8>>, ImportError> {
    let wrong = |element, problem| ImportError::element(derived.line, element, problem);
    let method = derived
        .child("keyderivationmethod")
        .map(algorithm_of)
        .unwrap_or_default();
    if method != "pbkdf2" {
        return Err(wrong(
            "KeyDerivationMethod",
            msg::is_unsupported_except(quoted(&method), "PBKDF2"),
        ));
    }
    let number = |name: &str| derived.find(name)?.text().parse::<u32>().ok();
    let salt = derived.find("salt").map(|salt| salt.find("specified").unwrap_or(salt));
    let salt = salt
        .and_then(|salt| encoding::base64(salt.text()))
        .filter(|salt| (1..=limits::SALT_BYTES_MAX).contains(&salt.len()))
        .ok_or_else(|| wrong("Salt", msg::is_missing_or_malformed()))?;
    let rounds = number("iterationcount")
        .filter(|rounds| (1..=limits::PBKDF2_ITERATIONS_MAX).contains(rounds))
        .ok_or_else(|| {
            wrong(
                "IterationCount",
                msg::must_be_in_range(1, limits::PBKDF2_ITERATIONS_MAX),
            )
        })?;
    let len = match number("keylength") {
        None | Some(16) => 16,
        Some(24) => 24,
        Some(32) => 32,
        Some(_) => return Err(wrong("KeyLength", msg::is_not_supported())),
    };
    let prf = derived.find("prf").and_then(|prf| prf.attribute("algorithm"));
    let algorithm = match prf {
        Some(uri) => fields::algorithm("PRF", &fragment(uri)).map_err(|_| wrong("PRF", msg::is_not_supported()))?,
        None => Algorithm::Sha1,
    };
    let password = file.strip_suffix(b"\n").unwrap_or(file);
    let password = password.strip_suffix(b"\r").unwrap_or(password);
    Ok(crypto::pbkdf2(algorithm, password, &salt, rounds, len))
}

/// The key for the MAC, which is encrypted with the other key. If the document has none, the other key is used (RFC
/// 6030 section 6.1.1).
fn mac_key(method: &Element, key: &Zeroizing<Vec<u8>>) -> Result<MacKey, ImportError> {
    let name = algorithm_of(method);
    let unsupported = msg::value_has_problem(quoted(&name), msg::is_not_supported());
    let algorithm = fields::algorithm("MACMethod", &name)
        .ok()
        .filter(|_| name.starts_with("hmac"))
        .ok_or_else(|| ImportError::element(method.line, "MACMethod", unsupported))?;
    let Some(encrypted) = method.child("mackey") else {
        return Ok(MacKey {
            algorithm,
            key: key.clone(),
            sure: false,
        });
    };
    let invalid = |element: &str, problem| ImportError::element(encrypted.line, element, problem);
    let (cipher, text) = encrypted_value(encrypted).ok_or_else(|| invalid("MACKey", msg::has_no_cipher_value()))?;
    check_method(&cipher, key.len()).map_err(|wrong| invalid(&wrong.field, wrong.problem))?;
    let padded = decrypt_padded(key, &text).ok_or_else(|| invalid("MACKey", msg::has_partial_aes_block()))?;
    let sure = crypto::without_padding(&padded).is_some_and(|plain| padded.len() - plain.len() >= 4);
    let plain = crypto::without_xml_padding(&padded).ok_or(ImportError::WrongKey)?;
    Ok(MacKey {
        algorithm,
        key: Zeroizing::new(plain.to_vec()),
        sure,
    })
}
