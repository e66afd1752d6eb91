//! A phone's key in a file that only its owner can read: the ID of the phone, a space, and the private key as PKCS #8
//! in hexadecimal.

use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use quorate_core::TokenId;
use ring::{
    rand::SystemRandom,
    signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair},
};
use zeroize::Zeroizing;

use crate::{
    exit::{Done, Failure, OrFail},
    terminal,
};

pub struct PhoneKey {
    pub phone: TokenId,
    pair: EcdsaKeyPair,
}

/// The default key file.
pub fn usual_file() -> Done<PathBuf> {
    let home = std::env::home_dir().map(|home| home.join(".quorate-phone"));
    home.ok_or_else(|| Failure::refused("there is no home directory for the key").advise("use --key-file FILE"))
}

impl PhoneKey {
    /// The key in this file if it belongs to this phone, or a new one if the file does not exist. The file is written
    /// before the key is used, so that a phone that missed the answer can retry with the same key.
    pub fn at(file: &Path, phone: TokenId) -> Done<Self> {
        if !file.exists() {
            return Self::make(file, phone);
        }
        let key = Self::read(file)?;
        if key.phone != phone {
            let failure = Failure::refused(format!("{} belongs to another phone", file.display()));
            return Err(failure.advise("choose another file: --key-file FILE"));
        }
        Ok(key)
    }

    fn make(file: &Path, phone: TokenId) -> Done<Self> {
        let private = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &SystemRandom::new());
        let private = private.or_fail("cannot create a key")?;
        let line = Zeroizing::new(format!("{phone} {}\n", HEXLOWER.encode(private.as_ref())));
        terminal::write_private(file, line.as_bytes())?;
        Self::read(file)
    }

    pub fn read(file: &Path) -> Done<Self> {
        let line = std::fs::read_to_string(file).map(Zeroizing::new).map_err(|e| {
            Failure::system(format!("cannot read {}", file.display()), e).advise("to enrol: quorate phone enrol URI")
        })?;
        let read = || {
            let (phone, private) = line.trim().split_once(' ')?;
            let private = Zeroizing::new(HEXLOWER.decode(private.as_bytes()).ok()?);
            let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &private, &SystemRandom::new());
            Some(PhoneKey {
                phone: phone.parse().ok()?,
                pair: pair.ok()?,
            })
        };
        read().ok_or_else(|| Failure::failed(format!("{} contains no phone key", file.display())))
    }

    /// The public key, in hexadecimal.
    pub fn public(&self) -> String {
        HEXLOWER.encode(self.pair.public_key().as_ref())
    }

    /// The signature of a text, in hexadecimal.
    pub fn sign(&self, text: &str) -> Done<String> {
        let signed = self.pair.sign(&SystemRandom::new(), text.as_bytes());
        Ok(HEXLOWER.encode(signed.or_fail("cannot sign")?.as_ref()))
    }
}
