//! Generates keys and signs with them.

use std::time::Duration;

use rcgen::{CertificateParams, DistinguishedName, DnType, KeyUsagePurpose};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, RSA_PKCS1_SHA256, RsaKeyPair};
use rsa::pkcs8::EncodePrivateKey;
use zeroize::Zeroizing;

use crate::{UnusableKey, unusable};

/// Every peer accepts this size, and 3,072 bits take three times as long to sign.
const RSA_BITS: usize = 2_048;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyType {
    Rsa,
    P256,
}

impl KeyType {
    /// A new key in PKCS #8. An RSA key takes up to a second.
    pub fn generate(self) -> Result<Zeroizing<Vec<u8>>, UnusableKey> {
        Ok(match self {
            KeyType::Rsa => rsa::PrivateKey::new(&mut getrandom::SysRng, RSA_BITS)
                .map_err(unusable)?
                .to_pkcs8_der()
                .map_err(unusable)?
                .to_bytes(),
            KeyType::P256 => rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
                .map_err(unusable)?
                .serialize_der()
                .into(),
        })
    }
}

/// A key that has just been generated. All fields are in DER.
pub struct NewKey {
    pub pkcs8: Zeroizing<Vec<u8>>,
    /// Self-signed.
    pub certificate: Vec<u8>,
    /// The certificate signing request, for peers that insist on a CA.
    pub request: Vec<u8>,
}

impl NewKey {
    /// An RSA key takes up to a second. `validity_s` is in seconds since 1970.
    pub fn generate(key_type: KeyType, name: &str, validity_s: std::ops::Range<u64>) -> Result<Self, UnusableKey> {
        let pkcs8 = key_type.generate()?;
        let pair = Zeroizing::new(rcgen::KeyPair::try_from(pkcs8.as_slice()).map_err(unusable)?);
        let time = |seconds| rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(seconds);
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::CommonName, name);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        (params.not_before, params.not_after) = (time(validity_s.start), time(validity_s.end));
        Ok(Self {
            certificate: params.self_signed(&*pair).map_err(unusable)?.der().to_vec(),
            request: params.serialize_request(&*pair).map_err(unusable)?.der().to_vec(),
            pkcs8,
        })
    }
}

/// A key that is ready to sign.
pub enum PrivateKey {
    Rsa(RsaKeyPair),
    P256(EcdsaKeyPair),
}

impl PrivateKey {
    pub fn from_pkcs8(der: &[u8]) -> Result<Self, UnusableKey> {
        let p256 =
            |_| EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, der, &SystemRandom::new()).map(Self::P256);
        RsaKeyPair::from_pkcs8(der)
            .map(Self::Rsa)
            .or_else(p256)
            .map_err(unusable)
    }

    /// Signs with SHA-256, in the form that both JOSE and XML signatures use.
    pub fn sign(&self, message: &[u8]) -> Vec<u8> {
        let random = SystemRandom::new();
        let signed = match self {
            Self::Rsa(pair) => {
                let mut signature = vec![0; pair.public().modulus_len()];
                pair.sign(&RSA_PKCS1_SHA256, &random, message, &mut signature)
                    .map(|()| signature)
            }
            Self::P256(pair) => pair.sign(&random, message).map(|signature| signature.as_ref().to_vec()),
        };
        signed.expect("invariant: the key was checked when it was read, and the system has random bytes")
    }
}
