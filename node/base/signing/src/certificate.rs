//! Certificates as containers of a public key. Their issuer is never checked: an administrator has registered them.

use data_encoding::BASE64;
use x509_parser::public_key::PublicKey as Parsed;

use crate::{PublicKey, UnusableKey, unusable};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    pub der: Vec<u8>,
    pub key: PublicKey,
    /// In ms since 1970.
    pub expires_ms: u64,
}

impl Certificate {
    pub fn from_der(der: &[u8]) -> Result<Self, UnusableKey> {
        let (_, parsed) = x509_parser::parse_x509_certificate(der).map_err(unusable)?;
        let key = match parsed.public_key().parsed().map_err(unusable)? {
            Parsed::RSA(key) => PublicKey::rsa(key.modulus, key.exponent),
            Parsed::EC(point) if point.key_size() == 256 => PublicKey::P256(point.data().to_vec()),
            _ => return Err(UnusableKey),
        };
        let expires_s = u64::try_from(parsed.validity().not_after.timestamp()).unwrap_or(0);
        Ok(Self {
            der: der.to_vec(),
            key,
            expires_ms: expires_s.saturating_mul(1_000),
        })
    }

    /// Reads Base64, with any white space in it.
    pub fn from_base64(text: &str) -> Result<Self, UnusableKey> {
        let text = String::from_iter(text.trim_start_matches('\u{feff}').split_whitespace());
        Self::from_der(&BASE64.decode(text.as_bytes()).map_err(unusable)?)
    }

    /// Reads the certificates that an administrator has entered. A blank text has none.
    pub fn all_in(text: &str) -> Result<Vec<Self>, UnusableKey> {
        if text.trim().is_empty() {
            return Ok(Vec::new());
        }
        let all = quorate_pem::certificates(text.as_bytes()).map_err(unusable)?;
        all.iter().map(|der| Self::from_der(der)).collect()
    }
}
