//! What an operator needs to know of a server's certificate, above all of one that is not trusted.

use quorate_message::{Message, msg};
use rustls::{CertificateError, pki_types::CertificateDer, pki_types::ServerName};
use sha2::{Digest, Sha256};
use x509_parser::asn1_rs::Oid;
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

use crate::limits::NAMES;

/// The parts of a server's certificate that an operator needs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Leaf {
    /// The subject.
    pub subject: String,
    /// The issuer.
    pub issuer: String,
    /// The host names and addresses it is valid for.
    pub names: Vec<String>,
    /// Start of its validity, in Unix seconds.
    pub valid_from_s: i64,
    /// End of its validity, in Unix seconds.
    pub expires_s: i64,
    /// SHA-256 of the DER form, as used for pinning.
    pub fingerprint: [u8; 32],
}

/// A certificate that is not trusted, and why.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub struct CertificateRefused {
    /// What is wrong with it.
    pub why: Message,
    /// The certificate.
    pub leaf: Leaf,
}

impl CertificateRefused {
    /// The reason and the certificate.
    #[must_use]
    pub fn message(&self) -> Message {
        msg::with_hint(self.why.clone(), self.leaf.message())
    }
}

impl Leaf {
    /// Describes a certificate. One that cannot be read has no names and has expired.
    #[must_use]
    pub fn of(der: &CertificateDer<'_>) -> Self {
        let fingerprint = Sha256::digest(der).into();
        let Ok((_, certificate)) = X509Certificate::from_der(der) else {
            let (subject, issuer) = ("unreadable".to_owned(), String::new());
            return Self {
                subject,
                issuer,
                names: Vec::new(),
                valid_from_s: 0,
                expires_s: 0,
                fingerprint,
            };
        };
        Self {
            subject: certificate.subject().to_string(),
            issuer: certificate.issuer().to_string(),
            names: names(&certificate),
            valid_from_s: certificate.validity().not_before.timestamp(),
            expires_s: certificate.validity().not_after.timestamp(),
            fingerprint,
        }
    }

    /// The values in the subject, such as its common name.
    pub fn subject_values(&self) -> impl Iterator<Item = &str> {
        self.subject
            .split(", ")
            .filter_map(|part| Some(part.split_once('=')?.1))
    }

    /// A description for operators.
    #[must_use]
    pub fn message(&self) -> Message {
        let digest = String::from_iter(self.fingerprint.map(|byte| format!("{byte:02x}")));
        match &self.names[..] {
            [] => msg::certificate_without_names(&self.subject, &self.issuer, digest),
            names => msg::certificate_details(&self.subject, names.join(", "), &self.issuer, digest),
        }
    }
}

fn names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let Ok(Some(extension)) = certificate.subject_alternative_name() else {
        return Vec::new();
    };
    let name = |name: &GeneralName<'_>| match name {
        GeneralName::DNSName(name) => Some((*name).to_owned()),
        GeneralName::IPAddress(bytes) => address(bytes),
        _ => None,
    };
    Vec::from_iter(extension.value.general_names.iter().filter_map(name).take(NAMES))
}

fn address(bytes: &[u8]) -> Option<String> {
    let four: Result<[u8; 4], _> = bytes.try_into();
    let sixteen: Result<[u8; 16], _> = bytes.try_into();
    let four = four.map(std::net::IpAddr::from).ok();
    four.or(sixteen.map(std::net::IpAddr::from).ok())
        .map(|address| address.to_string())
}

/// Why rustls rejects a certificate, as a clause about it.
pub(crate) fn complaint(error: &rustls::Error, asked: &ServerName<'_>) -> Message {
    let rustls::Error::InvalidCertificate(error) = error else {
        return Message::verbatim(error);
    };
    match error {
        CertificateError::UnknownIssuer => msg::certificate_issuer_unknown(),
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => msg::certificate_out_of_date(),
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => msg::certificate_not_valid_yet(),
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            msg::certificate_for_other_host(asked.to_str())
        }
        CertificateError::BadSignature => msg::certificate_signature_invalid(),
        CertificateError::UnsupportedSignatureAlgorithmContext {
            signature_algorithm_id, ..
        } => unsupported_signature(signature_algorithm_id),
        CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. } => {
            msg::certificate_not_for_servers()
        }
        CertificateError::Other(cause) => match cause.0.downcast_ref::<webpki::Error>() {
            Some(webpki::Error::CaUsedAsEndEntity) => msg::certificate_is_ca(),
            Some(webpki::Error::UnsupportedCertVersion) => msg::certificate_version_old(),
            Some(webpki::Error::UnsupportedCriticalExtension) => msg::certificate_extension_unsupported(),
            _ => Message::verbatim(cause),
        },
        other => Message::verbatim(other),
    }
}

/// `algorithm` is the content of an AlgorithmIdentifier (RFC 5280 §4.1.1.2).
fn unsupported_signature(algorithm: &[u8]) -> Message {
    let oid = Oid::from_der(algorithm).map_or_else(|_| "?".to_owned(), |(_, oid)| oid.to_id_string());
    match oid.as_str() {
        // With RSA (two identifiers), ECDSA and DSA.
        "1.2.840.113549.1.1.5" | "1.3.14.3.2.29" | "1.2.840.10045.4.1" | "1.2.840.10040.4.3" => {
            msg::certificate_signature_weak("SHA-1")
        }
        "1.2.840.113549.1.1.4" => msg::certificate_signature_weak("MD5"),
        _ => msg::certificate_signature_unsupported(oid),
    }
}
