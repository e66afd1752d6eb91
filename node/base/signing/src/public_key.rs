//! Verifies the signatures of other systems.

use ring::digest;
use ring::signature::{self, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PublicKey {
    /// Modulus and exponent, big-endian and without leading zeros.
    Rsa { n: Vec<u8>, e: Vec<u8> },
    /// An uncompressed point.
    P256(Vec<u8>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hash {
    Sha1,
    Sha256,
    Sha384,
    Sha512,
}

impl Hash {
    pub fn digest(self, message: &[u8]) -> Vec<u8> {
        digest::digest(self.algorithms().0, message).as_ref().to_vec()
    }

    fn algorithms(self) -> (&'static digest::Algorithm, &'static RsaParameters) {
        match self {
            Self::Sha1 => (
                &digest::SHA1_FOR_LEGACY_USE_ONLY,
                &signature::RSA_PKCS1_2048_8192_SHA1_FOR_LEGACY_USE_ONLY,
            ),
            Self::Sha256 => (&digest::SHA256, &signature::RSA_PKCS1_2048_8192_SHA256),
            Self::Sha384 => (&digest::SHA384, &signature::RSA_PKCS1_2048_8192_SHA384),
            Self::Sha512 => (&digest::SHA512, &signature::RSA_PKCS1_2048_8192_SHA512),
        }
    }
}

impl PublicKey {
    pub fn rsa(n: &[u8], e: &[u8]) -> Self {
        let trimmed = |number: &[u8]| number.iter().copied().skip_while(|byte| *byte == 0).collect();
        Self::Rsa {
            n: trimmed(n),
            e: trimmed(e),
        }
    }

    /// The size of an RSA key that is too short or too long to verify any signature, in bits.
    pub fn unsupported_bits(&self) -> Option<usize> {
        let Self::Rsa { n, .. } = self else { return None };
        let bits = n.len() * 8 - n.first().map_or(0, |byte| byte.leading_zeros() as usize);
        // ring rounds the size up to whole bytes.
        (!(256..=1_024).contains(&n.len())).then_some(bits)
    }

    /// Verifies a signature by RSA with PKCS #1 v1.5, or by ECDSA. RSA keys need at least 2,048 bits.
    pub fn verifies(&self, hash: Hash, message: &[u8], signed: &[u8]) -> bool {
        match self {
            Self::Rsa { n, e } => RsaPublicKeyComponents { n, e }
                .verify(hash.algorithms().1, message, signed)
                .is_ok(),
            Self::P256(point) => {
                let key = UnparsedPublicKey::new(&signature::ECDSA_P256_SHA256_FIXED, point);
                hash == Hash::Sha256 && key.verify(message, signed).is_ok()
            }
        }
    }

    /// Verifies a signature by RSA-PSS with SHA-256.
    pub fn verifies_pss(&self, message: &[u8], signed: &[u8]) -> bool {
        let Self::Rsa { n, e } = self else { return false };
        RsaPublicKeyComponents { n, e }
            .verify(&signature::RSA_PSS_2048_8192_SHA256, message, signed)
            .is_ok()
    }
}
