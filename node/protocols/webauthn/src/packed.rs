//! The attestation format `packed` (WebAuthn Level 3, section 8.2), and the certificate chain that proves a model.
//!
//! A statement that is damaged or forged is an error. One that is sound but proves nothing, such as another format,
//! self attestation or a chain without an anchor, leaves the model unknown.
//!
//! Caveat: revocation lists are not read. The FIDO metadata says which models are compromised.

use minicbor::Decoder;
use ring::signature::{self, UnparsedPublicKey, VerificationAlgorithm};
use x509_parser::prelude::{ASN1Time, FromDer, ParsedExtension, SubjectPublicKeyInfo, X509Certificate, X509Version};

use super::key::{EDDSA, ES256, RS256};
use super::{Attestation, FailedCheck, Members, authenticator_data, require};
use crate::limits;

const ES384: i32 = -35;

/// The extension `id-fido-gen-ce-aaguid`, 1.3.6.1.4.1.45724.1.1.4, in DER.
const AAGUID_EXTENSION: &[u8] = &[0x2b, 0x06, 0x01, 0x04, 0x01, 0x82, 0xe5, 0x1c, 0x01, 0x01, 0x04];

/// The AAGUID follows the hash of the RP ID, the flags and the counter.
const AAGUID_OFFSET: usize = 37;

impl Attestation {
    /// The model that the authenticator claims, unless its certificate names one.
    #[must_use]
    pub fn only_claimed_model(&self) -> Option<[u8; 16]> {
        let statement = Statement::read(&self.object).unwrap_or_default();
        let mut extensions = statement.chain.iter().take(1).flat_map(|leaf| leaf.extensions());
        let is_named = extensions.any(|it| it.oid.as_bytes() == AAGUID_EXTENSION);
        claimed_model(authenticator_data(&self.object)?).filter(|_| !is_named)
    }

    /// The model that an attestation key has signed, if any. Call [`Attestation::verify`] first.
    ///
    /// # Errors
    /// The statement is malformed, or contradicts the rest of the answer.
    pub fn model_claim(&self, now_ms: u64) -> Result<Option<ModelClaim<'_>>, FailedCheck> {
        let data = authenticator_data(&self.object).ok_or(FailedCheck::Malformed)?;
        let aaguid = claimed_model(data).ok_or(FailedCheck::Malformed)?;
        let statement = Statement::read(&self.object).ok_or(FailedCheck::Malformed)?;
        let (Some(leaf), Some(algorithm)) = (statement.chain.first(), statement.algorithm) else {
            return Ok(None);
        };
        let key = UnparsedPublicKey::new(algorithm, &leaf.public_key().subject_public_key.data[..]);
        let is_signed = key.verify(&self.client.signed(data), statement.signature).is_ok();
        require(is_signed, FailedCheck::Signature)?;
        require(names_no_other_model(leaf, aaguid), FailedCheck::Model)?;
        let now = i64::try_from(now_ms / 1_000).ok();
        let now = now.and_then(|now_s| ASN1Time::from_timestamp(now_s).ok());
        let now = now.filter(|_| is_attestation_certificate(leaf));
        let chain = now.map(|now| valid_part(statement.chain, now));
        Ok(chain.map(|chain| ModelClaim { aaguid, chain }))
    }
}

/// A model that an attestation key has signed. It is proven only if the caller trusts a certificate of the chain, or
/// the issuer of one.
pub struct ModelClaim<'a> {
    pub aaguid: [u8; 16],
    /// The attestation certificate and its CAs, as far up as the chain is valid. It can be empty.
    pub chain: Vec<Certificate<'a>>,
}

/// A certificate of an attestation. Names and keys (SubjectPublicKeyInfo) are in DER.
pub struct Certificate<'a>(X509Certificate<'a>);

impl Certificate<'_> {
    pub fn subject(&self) -> &[u8] {
        self.0.subject().as_raw()
    }

    pub fn issuer(&self) -> &[u8] {
        self.0.issuer().as_raw()
    }

    pub fn key(&self) -> &[u8] {
        self.0.public_key().raw
    }

    pub fn is_signed_by(&self, key: &[u8]) -> bool {
        SubjectPublicKeyInfo::from_der(key).is_ok_and(|(_, key)| self.0.verify_signature(Some(&key)).is_ok())
    }
}

fn claimed_model(authenticator_data: &[u8]) -> Option<[u8; 16]> {
    authenticator_data.get(AAGUID_OFFSET..)?.first_chunk().copied()
}

/// An attestation statement. Its chain is empty for self attestation and for other formats.
#[derive(Default)]
struct Statement<'a> {
    /// None if it is not supported.
    algorithm: Option<&'static dyn VerificationAlgorithm>,
    signature: &'a [u8],
    chain: Vec<X509Certificate<'a>>,
}

impl<'a> Statement<'a> {
    fn read(object: &'a [u8]) -> Option<Self> {
        let object = Members::read(&mut Decoder::new(object), |name| name.str().ok())?;
        if object.find(&"fmt")?.str().ok()? != "packed" {
            return Some(Statement::default());
        }
        let members = Members::read(&mut object.find(&"attStmt")?, |name| name.str().ok())?;
        Some(Statement {
            algorithm: algorithm(members.find(&"alg")?.i32().ok()?),
            signature: members.find(&"sig")?.bytes().ok()?,
            chain: members.find(&"x5c").map_or(Some(Vec::new()), read_chain)?,
        })
    }
}

fn algorithm(cose: i32) -> Option<&'static dyn VerificationAlgorithm> {
    match cose {
        ES256 => Some(&signature::ECDSA_P256_SHA256_ASN1),
        ES384 => Some(&signature::ECDSA_P384_SHA384_ASN1),
        EDDSA => Some(&signature::ED25519),
        RS256 => Some(&signature::RSA_PKCS1_2048_8192_SHA256),
        _ => None,
    }
}

fn read_chain(mut array: Decoder<'_>) -> Option<Vec<X509Certificate<'_>>> {
    let count = usize::try_from(array.array().ok()??).ok();
    let count = count.filter(|count| (1..=limits::CHAIN_CERTIFICATES).contains(count))?;
    let mut next = || Some(X509Certificate::from_der(array.bytes().ok()?).ok()?.1);
    (0..count).map(|_| next()).collect()
}

fn names_no_other_model(leaf: &X509Certificate<'_>, aaguid: [u8; 16]) -> bool {
    let mut extensions = leaf.extensions().iter();
    // The value is an OCTET STRING of 16 bytes.
    extensions.all(|it| it.oid.as_bytes() != AAGUID_EXTENSION || it.value == [&[0x04, 16][..], &aaguid].concat())
}

/// Section 8.2.1. A vendor's CA may also sign certificates for other purposes.
fn is_attestation_certificate(leaf: &X509Certificate<'_>) -> bool {
    let mut units = leaf.subject().iter_organizational_unit();
    let has_unit = units.any(|unit| unit.as_str().is_ok_and(|it| it == "Authenticator Attestation"));
    leaf.version() == X509Version::V3 && has_unit && !leaf.is_ca()
}

/// The certificates of a chain, as far up as it is valid.
fn valid_part(chain: Vec<X509Certificate<'_>>, now: ASN1Time) -> Vec<Certificate<'_>> {
    let is_valid = |place: usize| {
        let is_linked = place == 0 || has_issued(&chain[place], &chain[place - 1], place - 1);
        is_linked && chain[place].validity().is_valid_at(now)
    };
    let count = (0..chain.len()).take_while(|place| is_valid(*place)).count();
    chain.into_iter().take(count).map(Certificate).collect()
}

/// Whether an intermediate CA has signed a certificate, and may do so with this many CAs below it (RFC 5280, section
/// 6.1.4).
fn has_issued(ca: &X509Certificate<'_>, certificate: &X509Certificate<'_>, cas_below: usize) -> bool {
    let allows_it = ca.extensions().iter().all(|it| match it.parsed_extension() {
        ParsedExtension::BasicConstraints(limit) => {
            (limit.path_len_constraint).is_none_or(|most| cas_below as u64 <= u64::from(most))
        }
        ParsedExtension::KeyUsage(usage) => usage.key_cert_sign(),
        _ => !it.critical,
    });
    ca.is_ca()
        && allows_it
        && ca.subject().as_raw() == certificate.issuer().as_raw()
        && certificate.verify_signature(Some(ca.public_key())).is_ok()
}
