//! privacyIDEA's encryption key file (`PI_ENCFILE`) has three keys of 32 bytes. The first one encrypts the secrets in
//! the table `token`.
//!
//! `key_enc` is the secret *as hexadecimal text*, encrypted with AES-256-CBC and PKCS #7 padding. Versions before 3.0
//! wrote that text in hexadecimal once more, followed by 01 02 and zeros. Nothing authenticates it: a wrong key only
//! shows by invalid padding, or by text that is not hexadecimal.

use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use crate::formats::{crypto, encoding, error::ImportError};

const KEY: usize = 32;

/// The key of the table `token`.
pub(crate) struct EncFile {
    key: Zeroizing<Vec<u8>>,
}

impl EncFile {
    /// Reads a key file that is not itself encrypted with a password.
    pub(crate) fn parse(file: &[u8]) -> Result<Self, ImportError> {
        // privacyIDEA, too, recognises an encrypted file by its length: IV and text in hexadecimal.
        if file.len() > 100 {
            let hint = msg::key_file_has_password("pi-manage setup decrypt_enckey");
            return Err(ImportError::KeyForm(hint));
        }
        let key = file
            .get(..KEY)
            .ok_or(ImportError::KeyForm(msg::key_file_is_not_encfile()))?;
        Ok(Self {
            key: Zeroizing::new(key.to_vec()),
        })
    }

    /// Decrypts a token secret. The result is as privacyIDEA stores it, usually hexadecimal text.
    pub(crate) fn open(&self, key_enc: &str, key_iv: &str) -> Result<Zeroizing<Vec<u8>>, FieldError> {
        let text = encoding::hex(key_enc).ok_or_else(|| FieldError::new("key_enc", msg::is_not_hexadecimal(), None))?;
        let iv = encoding::hex(key_iv)
            .filter(|iv| iv.len() == crypto::BLOCK)
            .ok_or_else(|| FieldError::new("key_iv", msg::is_not_hexadecimal_bytes(16), None))?;
        let padded = crypto::decrypt_cbc(&self.key, &iv, &text)
            .ok_or_else(|| FieldError::new("key_enc", msg::has_partial_aes_block(), None))?;
        crypto::without_padding(&padded)
            .map(|plain| Zeroizing::new(plain.to_vec()))
            .or_else(|| without_old_padding(&padded))
            .ok_or_else(|| FieldError::new("key_enc", msg::cannot_be_decrypted(), None))
    }
}

/// Hexadecimal, 01 02, zeros.
fn without_old_padding(padded: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let end = padded.windows(2).rposition(|mark| mark == [1, 2])?;
    encoding::hex(std::str::from_utf8(&padded[..end]).ok()?)
}
