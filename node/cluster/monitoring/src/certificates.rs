//! When the certificates in this node's files expire.

use std::path::{Path, PathBuf};

use quorate_app::expiry::{Expiry, ExpiryKind};

/// A file with a certificate that this node presents, in PEM or DER.
pub struct CertificateFile {
    pub kind: ExpiryKind,
    pub name: String,
    pub path: PathBuf,
    pub is_from_acme: bool,
}

impl CertificateFile {
    /// None if the file cannot be read. The part of the node that uses it reports that.
    pub(crate) fn expiry(&self) -> Option<Expiry> {
        let [from_ms, until_ms] = validity_ms(&self.path)?;
        let mut expiry = Expiry::new(self.kind, &self.name, until_ms);
        if self.is_from_acme {
            // ACME renews it long before two thirds of its lifetime are over.
            expiry.overdue_ms = Some(until_ms - until_ms.saturating_sub(from_ms) / 3);
        }
        Some(expiry)
    }
}

/// The start and end of the validity of a chain's own certificate (RFC 5280 §4.1.2.5).
fn validity_ms(file: &Path) -> Option<[u64; 2]> {
    let bytes = std::fs::read(file).ok()?;
    let chain = quorate_pem::sorted_chain(&quorate_pem::certificates(&bytes).ok()?);
    let (_, certificate) = x509_parser::parse_x509_certificate(chain.first()?).ok()?;
    let ends = [certificate.validity().not_before, certificate.validity().not_after];
    Some(ends.map(|end| u64::try_from(end.timestamp()).unwrap_or(0).saturating_mul(1_000)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pem_and_der_are_read_and_a_certificate_from_acme_is_due_when_its_renewal_is_overdue() {
        let mut params = rcgen::CertificateParams::default();
        params.not_before = rcgen::date_time_ymd(1970, 1, 1);
        params.not_after = rcgen::date_time_ymd(1970, 2, 15);
        let certificate = params
            .self_signed(&rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap())
            .unwrap();
        let folder = tempfile::tempdir().unwrap();
        let days = |content: &[u8], is_from_acme| {
            let file = CertificateFile {
                kind: ExpiryKind::Https,
                name: String::new(),
                path: folder.path().join("certificate"),
                is_from_acme,
            };
            std::fs::write(&file.path, content).unwrap();
            file.expiry()
                .map(|it| [it.due_ms(), it.expires_ms].map(|ms| ms / 86_400_000))
        };
        assert_eq!(days(certificate.pem().as_bytes(), false), Some([17, 45]));
        assert_eq!(days(certificate.der(), true), Some([30, 45]));
        assert_eq!(days(b"text", false), None);
    }
}
