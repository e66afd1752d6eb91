//! What an operator needs to know of a server's certificate, above all of one that is not trusted.

use std::fmt;

use rustls::{CertificateError, pki_types::CertificateDer, pki_types::ServerName};
use sha2::{Digest, Sha256};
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
    /// End of its validity, in Unix seconds.
    pub expires_s: i64,
    /// SHA-256 of the DER form, as used for pinning.
    pub fingerprint: [u8; 32],
}

/// A certificate that is not trusted, and why.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{why} ({leaf})")]
pub struct CertificateRefused {
    /// What is wrong with it.
    pub why: String,
    /// The certificate.
    pub leaf: Leaf,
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
                expires_s: 0,
                fingerprint,
            };
        };
        Self {
            subject: certificate.subject().to_string(),
            issuer: certificate.issuer().to_string(),
            names: names(&certificate),
            expires_s: certificate.validity().not_after.timestamp(),
            fingerprint,
        }
    }
}

impl fmt::Display for Leaf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.subject)?;
        match &self.names[..] {
            [] => f.write_str(", without host names")?,
            names => write!(f, ", for {}", names.join(", "))?,
        }
        write!(f, ", issued by {}, SHA-256 ", self.issuer)?;
        self.fingerprint.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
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
    extension
        .value
        .general_names
        .iter()
        .filter_map(name)
        .take(NAMES)
        .collect()
}

fn address(bytes: &[u8]) -> Option<String> {
    let four: Result<[u8; 4], _> = bytes.try_into();
    let sixteen: Result<[u8; 16], _> = bytes.try_into();
    let four = four.map(std::net::IpAddr::from).ok();
    four.or(sixteen.map(std::net::IpAddr::from).ok())
        .map(|address| address.to_string())
}

/// Why rustls rejects a certificate, as a clause about it.
pub(crate) fn complaint(error: &rustls::Error, asked: &ServerName<'_>) -> String {
    let rustls::Error::InvalidCertificate(error) = error else {
        return error.to_string();
    };
    match error {
        CertificateError::UnknownIssuer => "its issuer is not a trusted CA".to_owned(),
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => "it has expired".to_owned(),
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            "it is not valid yet, or this machine's clock is behind".to_owned()
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            format!("it is not for {}, the configured host", asked.to_str())
        }
        CertificateError::BadSignature => {
            "it was signed with another key than that of the trusted CA of the same name".to_owned()
        }
        other => other.to_string(),
    }
}
