//! Public keys in the COSE format (RFC 9053, RFC 8230), and their signatures.

use minicbor::bytes::ByteVec;
use minicbor::{Decode, Decoder, Encode};
use ring::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};

use super::Members;
use crate::limits;

pub(super) const ES256: i32 = -7;
pub(super) const EDDSA: i32 = -8;
pub(super) const RS256: i32 = -257;

/// The COSE algorithms that a passkey may have, the preferred one first.
pub const PASSKEY_ALGORITHMS: [i32; 3] = [ES256, EDDSA, RS256];

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub(super) enum PublicKey {
    /// An uncompressed point.
    #[n(0)]
    P256(#[n(0)] ByteVec),
    #[n(1)]
    Ed25519(#[n(0)] ByteVec),
    /// Modulus and exponent.
    #[n(2)]
    Rsa(#[n(0)] ByteVec, #[n(1)] ByteVec),
}

impl PublicKey {
    /// None unless key type, algorithm, curve and lengths belong together.
    pub fn read(decoder: &mut Decoder<'_>) -> Option<Self> {
        let members = Members::read(decoder, |label| label.i32().ok())?;
        let number = |label: i32| members.find(&label)?.i32().ok();
        let bytes = |label: i32| members.find(&label)?.bytes().ok();
        let coordinate = |label| bytes(label).filter(|bytes| bytes.len() == 32);
        let (key_type, algorithm, curve) = (number(1)?, number(3)?, number(-1));
        match (key_type, algorithm, curve) {
            (2, ES256, Some(1)) => Some(Self::P256([&[4][..], coordinate(-2)?, coordinate(-3)?].concat().into())),
            (1, EDDSA, Some(6)) => Some(Self::Ed25519(coordinate(-2)?.to_vec().into())),
            (3, RS256, None) => {
                let (modulus, exponent) = (unpadded(bytes(-1)?), unpadded(bytes(-2)?));
                let fits = limits::RSA_MODULUS_BYTES.contains(&modulus.len()) && (1..=4).contains(&exponent.len());
                fits.then(|| Self::Rsa(modulus.into(), exponent.into()))
            }
            _ => None,
        }
    }

    pub fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        let verified = match self {
            Self::P256(point) => UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, &point[..]).verify(message, signature),
            Self::Ed25519(point) => UnparsedPublicKey::new(&ED25519, &point[..]).verify(message, signature),
            Self::Rsa(n, e) => {
                RsaPublicKeyComponents { n: &n[..], e: &e[..] }.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature)
            }
        };
        verified.is_ok()
    }
}

fn unpadded(number: &[u8]) -> Vec<u8> {
    number.iter().copied().skip_while(|byte| *byte == 0).collect()
}
