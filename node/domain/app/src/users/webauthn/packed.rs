//! The attestation format `packed` (WebAuthn Level 3, section 8.2), and the certificate chain that proves a model.
//!
//! A statement that is damaged or forged is an error. One that is sound but proves nothing, such as another format,
//! self attestation or a chain without an anchor, leaves the model unknown.
//!
//! Caveat: revocation lists are not read. The FIDO metadata says which models are compromised.

use minicbor::Decoder;
use quorate_core::{Aaguid, Anchor, AttestedModel, Fingerprint, limits};
use ring::signature::{self, UnparsedPublicKey, VerificationAlgorithm};
use x509_parser::prelude::{ASN1Time, FromDer, ParsedExtension, SubjectPublicKeyInfo, X509Certificate, X509Version};

use super::key::{EDDSA, ES256, RS256};
use super::{Attestation, FailedCheck, Members, authenticator_data, require};

const ES384: i32 = -35;

/// The extension `id-fido-gen-ce-aaguid`, 1.3.6.1.4.1.45724.1.1.4, in DER.
const AAGUID_EXTENSION: &[u8] = &[0x2b, 0x06, 0x01, 0x04, 0x01, 0x82, 0xe5, 0x1c, 0x01, 0x01, 0x04];

/// The AAGUID follows the hash of the RP ID, the flags and the counter.
const AAGUID_OFFSET: usize = 37;

impl Attestation {
    /// The model that the authenticator claims, unless its certificate names one.
    #[must_use]
    pub fn only_claimed_model(&self) -> Option<Aaguid> {
        let statement = Statement::read(&self.object).unwrap_or_default();
        let mut extensions = statement.chain.iter().take(1).flat_map(|leaf| leaf.extensions());
        let is_named = extensions.any(|it| it.oid.as_bytes() == AAGUID_EXTENSION);
        claimed_model(authenticator_data(&self.object)?).filter(|_| !is_named)
    }

    /// The model that the statement proves with these anchors, if any. Call [`Attestation::verify`] first.
    ///
    /// # Errors
    /// The statement is malformed, or contradicts the rest of the answer.
    pub fn attested_model(&self, anchors: &[&Anchor], now_ms: u64) -> Result<Option<AttestedModel>, FailedCheck> {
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
        let anchors = now.map_or_else(Box::default, |now| reached(&statement.chain, anchors, now));
        Ok((!anchors.is_empty()).then_some(AttestedModel { aaguid, anchors }))
    }
}

fn claimed_model(authenticator_data: &[u8]) -> Option<Aaguid> {
    Some(Aaguid(*authenticator_data.get(AAGUID_OFFSET..)?.first_chunk()?))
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
    let count = count.filter(|count| (1..=limits::ATTESTATION_CHAIN).contains(count))?;
    let mut next = || Some(X509Certificate::from_der(array.bytes().ok()?).ok()?.1);
    (0..count).map(|_| next()).collect()
}

fn names_no_other_model(leaf: &X509Certificate<'_>, aaguid: Aaguid) -> bool {
    let mut extensions = leaf.extensions().iter();
    // The value is an OCTET STRING of 16 bytes.
    extensions.all(|it| it.oid.as_bytes() != AAGUID_EXTENSION || it.value == [&[0x04, 16][..], &aaguid.0].concat())
}

/// Section 8.2.1. A vendor's CA may also sign certificates for other purposes.
fn is_attestation_certificate(leaf: &X509Certificate<'_>) -> bool {
    let mut units = leaf.subject().iter_organizational_unit();
    let has_unit = units.any(|unit| unit.as_str().is_ok_and(|it| it == "Authenticator Attestation"));
    leaf.version() == X509Version::V3 && has_unit && !leaf.is_ca()
}

/// The anchors that have issued a certificate of the chain, as far up as the chain is valid. An anchor can be a root,
/// an intermediate CA, or the attestation certificate itself.
fn reached(chain: &[X509Certificate<'_>], anchors: &[&Anchor], now: ASN1Time) -> Box<[Fingerprint]> {
    let mut found = Vec::new();
    for (place, certificate) in chain.iter().enumerate() {
        let is_linked = place == 0 || has_issued(certificate, &chain[place - 1], place - 1);
        if !is_linked || !certificate.validity().is_valid_at(now) {
            break;
        }
        let own = Anchor::digest_of(certificate.subject().as_raw(), certificate.public_key().raw);
        let vouching = anchors
            .iter()
            .filter(|it| it.digest == own || is_issuer(it, certificate));
        found.extend(vouching.map(|anchor| anchor.digest));
    }
    found.sort_unstable();
    found.dedup();
    found.truncate(limits::ATTESTATION_CHAIN);
    found.into()
}

fn is_issuer(anchor: &Anchor, certificate: &X509Certificate<'_>) -> bool {
    let key = || SubjectPublicKeyInfo::from_der(&anchor.key).ok();
    anchor.digest == Anchor::digest_of(certificate.issuer().as_raw(), &anchor.key)
        && key().is_some_and(|(_, key)| certificate.verify_signature(Some(&key)).is_ok())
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
