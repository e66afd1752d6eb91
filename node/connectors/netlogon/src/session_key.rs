//! The session key of a secure channel, and the cipher and checksum that use it.

use aes::Aes128;
use aes::cipher::{BlockCipherEncrypt, KeyInit};
use hmac::{Hmac, Mac};
use quorate_chap::NtHash;
use sha2::Sha256;
use subtle::ConstantTimeEq;
use zeroize::ZeroizeOnDrop;

use crate::Error;

#[derive(Clone, ZeroizeOnDrop)]
pub(crate) struct SessionKey(pub(crate) [u8; 16]);

impl SessionKey {
    /// MS-NRPC §3.1.4.3.1.
    pub(crate) fn new(password: &NtHash, client_challenge: [u8; 8], server_challenge: [u8; 8]) -> Self {
        Self(hmac(&password.0, &[&client_challenge, &server_challenge]))
    }

    /// MS-NRPC §3.1.4.4.1.
    pub(crate) fn credential(&self, mut input: [u8; 8]) -> [u8; 8] {
        self.cipher([0; 8]).encrypt(&mut input);
        input
    }

    pub(crate) fn checksum(&self, parts: &[&[u8]]) -> [u8; 8] {
        hmac(&self.0, parts)
    }

    /// Every initialisation vector in this protocol consists of the same eight bytes twice.
    pub(crate) fn cipher(&self, half_iv: [u8; 8]) -> Cfb8 {
        Cfb8 {
            aes: Aes128::new((&self.0).into()),
            register: u128::from_be_bytes(std::array::from_fn(|place| half_iv[place % 8])),
        }
    }
}

/// AES in 8-bit cipher feedback mode (NIST SP 800-38A §6.3).
pub(crate) struct Cfb8 {
    aes: Aes128,
    register: u128,
}

impl Cfb8 {
    pub(crate) fn encrypt(&mut self, bytes: &mut [u8]) {
        for byte in bytes {
            *byte ^= self.mask();
            self.feed(*byte);
        }
    }

    pub(crate) fn decrypt(&mut self, bytes: &mut [u8]) {
        for byte in bytes {
            let mask = self.mask();
            self.feed(*byte);
            *byte ^= mask;
        }
    }

    fn mask(&self) -> u8 {
        let mut block = self.register.to_be_bytes().into();
        self.aes.encrypt_block(&mut block);
        block[0]
    }

    fn feed(&mut self, encrypted: u8) {
        self.register = (self.register << 8) | u128::from(encrypted);
    }
}

/// Compares a controller's proof with the expected one, in constant time.
pub(crate) fn verify(received: &[u8], expected: &[u8]) -> Result<(), Error> {
    bool::from(received.ct_eq(expected))
        .then_some(())
        .ok_or(Error::NotAuthentic)
}

pub(crate) fn nonce() -> Result<[u8; 8], Error> {
    let random = getrandom::u64().map_err(|error| std::io::Error::other(error.to_string()))?;
    Ok(random.to_le_bytes())
}

/// The first `N` bytes of HMAC-SHA256.
fn hmac<const N: usize>(key: &[u8], parts: &[&[u8]]) -> [u8; N] {
    let mac = Hmac::<Sha256>::new_from_slice(key).expect("invariant: HMAC takes keys of any length");
    let tag = parts.iter().fold(mac, Mac::chain_update).finalize().into_bytes();
    std::array::from_fn(|place| tag[place])
}
