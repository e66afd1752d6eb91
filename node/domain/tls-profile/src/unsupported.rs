//! Names the algorithms and extensions that rustls and ring cannot verify. Nothing here accepts or rejects anything.

use std::mem::discriminant;
use std::sync::Arc;

use quorate_message::{Message, msg};
use rustls::pki_types::CertificateDer;
use rustls::{CertificateError, Error, OtherError};
use x509_parser::asn1_rs::Oid;
use x509_parser::prelude::{
    AlgorithmIdentifier, FromDer, GeneralName, SubjectPublicKeyInfo, X509Certificate, X509Extension,
};
use x509_parser::public_key::PublicKey;

use crate::certificate::parse;
use crate::verifier::ALGORITHMS;
use crate::{der, limits};

const RSA_WITH_MD5: &str = "1.2.840.113549.1.1.4";
const RSA_WITH_SHA1: &str = "1.2.840.113549.1.1.5";

/// The critical extensions that webpki understands in a certificate, and in a revocation list.
const OF_CERTIFICATES: [&str; 6] = [
    "2.5.29.15",
    "2.5.29.17",
    "2.5.29.19",
    "2.5.29.30",
    "2.5.29.31",
    "2.5.29.37",
];
const OF_LISTS: [&str; 4] = ["2.5.29.20", "2.5.29.27", "2.5.29.28", "2.5.29.35"];

/// An algorithm or an extension that is not supported. The text has no names from a certificate, only OIDs.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unsupported: {0}")]
pub struct Unsupported(pub Message);

impl Unsupported {
    /// The cause of a verifier's error, if it is something unsupported.
    pub fn of_error(error: &Error) -> Option<&Self> {
        match error {
            Error::InvalidCertificate(CertificateError::Other(OtherError(cause))) => cause.downcast_ref(),
            _ => None,
        }
    }

    /// What will probably keep the certificates of a trusted CA from being verified.
    pub fn in_authority(der: &[u8]) -> Option<Self> {
        Self::in_signer(der).or_else(|| Self::constraint_of(&parse(der).ok()?, |_| true))
    }

    /// The same for its signatures alone.
    pub fn in_signer(der: &[u8]) -> Option<Self> {
        let ca = parse(der).ok()?;
        // A CA usually signs as it was signed, except that old ones have moved on from SHA-1.
        let is_old = [RSA_WITH_MD5, RSA_WITH_SHA1].contains(&&*ca.signature_algorithm.algorithm.to_id_string());
        Self::key_of(&ca).or_else(|| Self::signature_of(der).filter(|_| !is_old))
    }

    /// Follows the issuers' names from a rejected certificate. None if they lead to no trusted CA, which is then the
    /// cause. Constraints count only if one was violated.
    pub(crate) fn in_chain(
        leaf: &[u8],
        intermediates: &[CertificateDer<'_>],
        trusted: &[CertificateDer<'_>],
        violates_constraint: bool,
    ) -> Option<Self> {
        let mut chain = vec![(leaf, parse(leaf).ok()?)];
        let anchors = loop {
            let last = &chain.last()?.1;
            let anchors = issuers(last, trusted);
            if !anchors.is_empty() {
                break anchors;
            }
            let issuer = issuers(last, intermediates).into_iter().next();
            let issuer = issuer.filter(|_| chain.len() < limits::CHAIN_LENGTH)?;
            chain.push(issuer);
        };
        let cas = || chain[1..].iter().chain(&anchors).map(|(_, ca)| ca);
        if violates_constraint {
            let extension = chain[0].1.subject_alternative_name().ok().flatten();
            let names = extension.map_or(&[][..], |it| &it.value.general_names);
            let applies = |base: &GeneralName<'_>| {
                matches!(base, GeneralName::DirectoryName(_))
                    || names.iter().any(|name| discriminant(name) == discriminant(base))
            };
            return cas().find_map(|ca| Self::constraint_of(ca, applies));
        }
        let in_certificates = chain.iter().find_map(|(der, certificate)| {
            Self::signature_of(der).or_else(|| Self::extension_in(certificate.extensions(), &OF_CERTIFICATES))
        });
        cas().find_map(Self::key_of).or(in_certificates)
    }

    pub(crate) fn key_of(certificate: &X509Certificate<'_>) -> Option<Self> {
        Self::in_key(certificate.public_key().raw)
    }

    /// `key` is a SubjectPublicKeyInfo in DER.
    pub fn in_key(key: &[u8]) -> Option<Self> {
        let (_, key) = SubjectPublicKeyInfo::from_der(key).ok()?;
        let algorithm = der::content(der::fields(key.raw).next()?);
        let is_known = ALGORITHMS.all.iter().any(|it| *it.public_key_alg_id() == *algorithm);
        let name = match key.parsed() {
            Ok(PublicKey::RSA(rsa)) if is_known => {
                let bits = rsa.modulus.iter().skip_while(|byte| **byte == 0).count() * 8;
                (!limits::RSA_BITS.contains(&bits)).then(|| format!("RSA {bits}"))?
            }
            _ if is_known => return None,
            _ => {
                let curve = key.algorithm.parameters.as_ref().and_then(|it| it.as_oid().ok());
                name_of(curve.as_ref().unwrap_or(&key.algorithm.algorithm))
            }
        };
        Some(Self(msg::certificate_key_type(name)))
    }

    /// `der` is a certificate or a revocation list.
    pub(crate) fn signature_of(der: &[u8]) -> Option<Self> {
        let [_, algorithm, _] = der::signed(der)?;
        let id = der::content(algorithm);
        let is_known = ALGORITHMS.all.iter().any(|it| *it.signature_alg_id() == *id);
        let name = name_of(&AlgorithmIdentifier::from_der(algorithm).ok()?.1.algorithm);
        (!is_known).then(|| Self(msg::certificate_signature_algorithm(name)))
    }

    pub(crate) fn in_list(extensions: &[X509Extension<'_>]) -> Option<Self> {
        Self::extension_in(extensions, &OF_LISTS)
    }

    fn extension_in(extensions: &[X509Extension<'_>], known: &[&str]) -> Option<Self> {
        let mut critical = extensions.iter().filter(|it| it.critical);
        let unknown = critical.find(|it| !known.contains(&&*it.oid.to_id_string()))?;
        Some(Self(msg::certificate_critical_extension(name_of(&unknown.oid))))
    }

    /// webpki compares only DNS names and IP addresses. It rejects every certificate to which another type applies.
    fn constraint_of(ca: &X509Certificate<'_>, applies: impl Fn(&GeneralName<'_>) -> bool) -> Option<Self> {
        let constraints = ca.name_constraints().ok()??.value;
        let subtrees = constraints
            .permitted_subtrees
            .iter()
            .chain(&constraints.excluded_subtrees);
        let mut bases = subtrees.flatten().map(|it| &it.base).filter(|base| applies(base));
        let name = bases.find_map(|base| match base {
            GeneralName::DNSName(_) | GeneralName::IPAddress(_) => None,
            GeneralName::RFC822Name(_) => Some("rfc822Name (email)"),
            GeneralName::OtherName(..) => Some("otherName (UPN)"),
            GeneralName::DirectoryName(_) => Some("directoryName"),
            GeneralName::URI(_) => Some("URI"),
            _ => Some("x400Address, ediPartyName or registeredID"),
        })?;
        Some(Self(msg::certificate_name_constraint(name)))
    }
}

impl From<Unsupported> for Error {
    fn from(cause: Unsupported) -> Self {
        CertificateError::Other(OtherError(Arc::new(cause))).into()
    }
}

/// The candidates that have the name of a certificate's issuer.
fn issuers<'a>(
    certificate: &X509Certificate<'_>,
    candidates: &'a [CertificateDer<'_>],
) -> Vec<(&'a [u8], X509Certificate<'a>)> {
    let parsed = candidates.iter().filter_map(|der| Some((&der[..], parse(der).ok()?)));
    Vec::from_iter(parsed.filter(|(_, ca)| ca.subject().as_raw() == certificate.issuer().as_raw()))
}

fn name_of(oid: &Oid<'_>) -> String {
    let id = oid.to_id_string();
    let name = match id.as_str() {
        RSA_WITH_MD5 => "RSA with MD5",
        RSA_WITH_SHA1 => "RSA with SHA-1",
        "1.2.840.113549.1.1.10" => "RSA-PSS with these parameters",
        "1.2.840.10040.4.1" => "DSA",
        "1.2.840.10045.4.1" => "ECDSA with SHA-1",
        "1.2.840.10045.4.3.4" => "ECDSA with SHA-512",
        "1.3.101.113" => "Ed448",
        "1.3.132.0.35" => "ECDSA P-521",
        "1.3.6.1.4.1.311.21.10" => "applicationPolicies",
        "2.5.29.32" => "certificatePolicies",
        "2.5.29.33" => "policyMappings",
        "2.5.29.36" => "policyConstraints",
        "2.5.29.54" => "inhibitAnyPolicy",
        other => &other[..other.floor_char_boundary(limits::OID_CHARS)],
    };
    name.to_owned()
}
