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

    /// Reads the certificates of a PEM file, or one in Base64 alone, as it is copied from metadata.
    pub fn all_in(text: &str) -> Result<Vec<Self>, UnusableKey> {
        let blocks = text.split("-----BEGIN CERTIFICATE-----").skip(1);
        let mut bodies = Vec::from_iter(blocks.filter_map(|block| block.split("-----").next()));
        if bodies.is_empty() && !text.trim().is_empty() {
            bodies.push(text);
        }
        bodies.into_iter().map(Self::from_base64).collect()
    }
}

/// DER as PEM (RFC 7468), 64 characters per line.
#[must_use]
pub fn pem(label: &str, der: &[u8]) -> String {
    let text = BASE64.encode(der);
    let lines = Vec::from_iter(text.as_bytes().chunks(64).map(String::from_utf8_lossy));
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}
