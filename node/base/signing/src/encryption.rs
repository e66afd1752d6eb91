//! Encrypts to a public key, in the layout of XML Encryption 1.1, sections 5.2 and 5.5.2.

use aes::Aes256;
use cbc::cipher::{BlockModeEncrypt, KeyIvInit, block_padding::Pkcs7};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::rand::{SecureRandom, SystemRandom};
use rsa::BoxedUint;
use zeroize::Zeroizing;

use crate::{PublicKey, UnusableKey, unusable};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cipher {
    Aes256Gcm,
    Aes256Cbc,
}

pub struct Encrypted {
    /// A random AES key, encrypted by RSA-OAEP.
    pub key: Vec<u8>,
    /// The initialisation vector, followed by the ciphertext.
    pub content: Vec<u8>,
}

impl PublicKey {
    pub fn can_encrypt(&self) -> bool {
        matches!(self, Self::Rsa { .. })
    }

    pub fn encrypt(&self, cipher: Cipher, plain: &[u8]) -> Result<Encrypted, UnusableKey> {
        let Self::Rsa { n, e } = self else {
            return Err(UnusableKey);
        };
        let number = BoxedUint::from_be_slice_vartime;
        let recipient = rsa::PublicKey::new(number(n), number(e)).map_err(unusable)?;
        let (key, mut text) = (Zeroizing::new(random::<32>()?), plain.to_vec());
        let content = match cipher {
            Cipher::Aes256Gcm => {
                let (iv, aes) = (random()?, UnboundKey::new(&AES_256_GCM, &*key).map_err(unusable)?);
                let nonce = Nonce::assume_unique_for_key(iv);
                LessSafeKey::new(aes)
                    .seal_in_place_append_tag(nonce, Aad::empty(), &mut text)
                    .map_err(unusable)?;
                [&iv[..], &text].concat()
            }
            Cipher::Aes256Cbc => {
                let iv = random::<16>()?;
                let aes = cbc::Encryptor::<Aes256>::new_from_slices(&*key, &iv).map_err(unusable)?;
                text.resize(plain.len() + iv.len(), 0);
                [
                    &iv[..],
                    aes.encrypt_padded::<Pkcs7>(&mut text, plain.len()).map_err(unusable)?,
                ]
                .concat()
            }
        };
        // OAEP does not depend on collision resistance, and SHA-1 is the only digest that every peer supports here.
        Ok(Encrypted {
            key: recipient.oaep_encrypt::<sha1::Sha1>(&*key).map_err(unusable)?,
            content,
        })
    }
}

fn random<const N: usize>() -> Result<[u8; N], UnusableKey> {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).map(|()| bytes).map_err(unusable)
}
