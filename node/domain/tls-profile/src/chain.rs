//! Checks an uploaded server certificate. Supplicants reject an unsuitable one without saying why.

use quorate_message::msg;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;
use x509_parser::oid_registry::{OID_PKCS1_MD5WITHRSAENC, OID_PKCS1_SHA1WITHRSA};
use x509_parser::prelude::{X509Certificate, X509Error};

use crate::certificate::{dns_names, parse, subject, validity_s};
use crate::{Unusable, pem, tls};

/// A server certificate, followed by its issuers.
pub struct Chain(Vec<CertificateDer<'static>>);

impl Chain {
    /// Reads the certificates in any order, and sorts them.
    pub fn read(text: &str) -> Result<Self, Unusable> {
        let ders = quorate_pem::sorted_chain(&pem::certificates(text)?);
        let all = ders.iter().map(|der| parse(der)).collect::<Result<Vec<_>, _>>()?;
        for (place, issuer) in all.iter().enumerate().skip(1) {
            let mut others = all[..place].iter().chain(&all[place + 1..]);
            let is_named = all[..place].iter().any(|it| it.issuer() == issuer.subject());
            if !is_named || !others.any(|it| is_issued_by(it, issuer)) {
                return Err(msg::has_unrelated_certificate(subject(issuer)).into());
            }
        }
        Ok(Self(ders.clone()))
    }

    /// Checks what Android, Apple and Windows require.
    pub fn check(&self, now_s: u64) -> Result<(), Unusable> {
        if self.dns_names().is_empty() {
            return Err(msg::has_no_dns_name().into());
        }
        if !matches!(parse(&self.0[0])?.extended_key_usage(), Ok(Some(usage)) if usage.value.server_auth) {
            return Err(msg::has_no_server_auth().into());
        }
        for (place, der) in self.0.iter().enumerate() {
            let certificate = parse(der)?;
            if !validity_s(&certificate).contains(&now_s) {
                return Err(msg::has_certificate_out_of_date(subject(&certificate)).into());
            }
            // No one verifies the signature of a root.
            let is_root = place > 0 && certificate.subject() == certificate.issuer();
            let algorithm = &certificate.signature_algorithm.algorithm;
            if !is_root && [OID_PKCS1_SHA1WITHRSA, OID_PKCS1_MD5WITHRSAENC].contains(algorithm) {
                return Err(msg::has_weak_signature(subject(&certificate)).into());
            }
        }
        Ok(())
    }

    /// Checks that this private key belongs to the certificate.
    pub fn check_key(&self, key: &[u8]) -> Result<(), Unusable> {
        tls::certified_key(self.0.clone(), key).map(drop)
    }

    /// Checks that the certificate is valid for this name.
    pub fn check_name(&self, name: &str) -> Result<(), Unusable> {
        let leaf = ParsedCertificate::try_from(&self.0[0]).map_err(msg::has_unusable_certificate)?;
        match ServerName::try_from(name).map(|name| rustls::client::verify_server_name(&leaf, &name)) {
            Ok(Ok(())) => Ok(()),
            _ => Err(Unusable {
                problem: msg::is_not_in_certificate(),
                hint: Some(msg::use_one_of(self.dns_names().join(", "))),
            }),
        }
    }

    /// The first DNS name that is not a wildcard.
    pub fn server_name(&self) -> Option<String> {
        self.dns_names().into_iter().find(|name| !name.starts_with('*'))
    }

    /// Only the certificates: a private key in the same file must not be stored with them.
    pub fn to_pem(&self) -> String {
        pem::write(pem::CERTIFICATE, &self.0)
    }

    fn dns_names(&self) -> Vec<String> {
        parse(&self.0[0]).map(|leaf| dns_names(&leaf)).unwrap_or_default()
    }
}

/// Supplicants may know signature algorithms that are unknown here.
fn is_issued_by(certificate: &X509Certificate<'_>, issuer: &X509Certificate<'_>) -> bool {
    certificate.issuer() == issuer.subject()
        && certificate.verify_signature(Some(issuer.public_key())) != Err(X509Error::SignatureVerificationError)
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

    use super::*;

    #[test]
    fn a_chain_with_a_cross_signed_root_is_read_in_every_order() {
        let [leaf, middle, root, old] = ["leaf", "middle", "root", "old"].map(|name| {
            let mut params = CertificateParams::default();
            params.distinguished_name.push(DnType::CommonName, name);
            if name != "leaf" {
                params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            }
            (params, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap())
        });
        let all = [(&leaf, &middle), (&middle, &root), (&root, &root), (&root, &old)].map(|(own, issuer)| {
            let issuer = Issuer::from_params(&issuer.0, &issuer.1);
            own.0.signed_by(&own.1, &issuer).unwrap().pem()
        });
        for order in 0..24_usize {
            let mut rest = all.to_vec();
            let text = [order / 6, order / 2 % 3, order % 2, 0]
                .map(|place| rest.remove(place))
                .concat();
            assert_eq!(Chain::read(&text).unwrap().to_pem(), all.concat(), "{order}");
        }
    }
}
