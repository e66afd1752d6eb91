//! A profile's own CA, and the certificates that it issues.
//!
//! Renewal needs no coordination between nodes. Its dates follow from the first certificate, the key stays the same,
//! and the CA's RSA signatures are deterministic, so every node issues the same certificate byte for byte.

use std::ops::Range;
use std::time::Duration;

use quorate_signing::{KeyType, UnusableKey};
use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::KeyUsagePurpose::{CrlSign, DigitalSignature, KeyCertSign, KeyEncipherment};
use rcgen::{BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, Issuer, KeyPair, SanType};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use crate::limits::{BACKDATING_S, CA_LIFETIME_S, COMMON_NAME_CHARS, LIFETIME_S, RENEWAL_INTERVAL_S};
use crate::{Certificate, Unusable};

/// A CA with its private key.
pub struct Authority {
    pub certificate_pem: String,
    /// In PKCS #8.
    pub key: Zeroizing<Vec<u8>>,
}

impl Authority {
    /// Generates a CA with this common name. That takes up to a second.
    pub fn generate(name: &str, now_s: u64) -> Result<Self, Unusable> {
        let key = KeyType::Rsa.generate()?;
        let mut params = params(name, now_s, CA_LIFETIME_S);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyCertSign, CrlSign];
        let certificate_pem = params.self_signed(&*pair(&key)?)?.pem();
        Ok(Self { certificate_pem, key })
    }

    /// Issues a certificate for this key, and returns it in PEM. The CA follows it, so that a device that trusts on
    /// first use can remember the CA, which outlasts renewals.
    pub fn issue(&self, server_name: &str, key: &[u8], now_s: u64) -> Result<String, Unusable> {
        let (key, ca_key) = (pair(key)?, pair(&self.key)?);
        let mut params = params(server_name, now_s, LIFETIME_S);
        let unique = [key.public_key_raw(), server_name.as_bytes(), &now_s.to_be_bytes()].concat();
        params.serial_number = Some(Sha256::digest(unique)[..16].to_vec().into());
        params.subject_alt_names = vec![SanType::DnsName(server_name.try_into()?)];
        params.is_ca = IsCa::ExplicitNoCa;
        params.use_authority_key_identifier_extension = true;
        params.extended_key_usages = vec![ServerAuth, ClientAuth];
        params.key_usages = match key.algorithm() == &rcgen::PKCS_RSA_SHA256 {
            true => vec![DigitalSignature, KeyEncipherment],
            false => vec![DigitalSignature],
        };
        let issuer = Issuer::from_ca_cert_pem(&self.certificate_pem, &*ca_key)?;
        Ok(params.signed_by(&*key, &issuer)?.pem() + &self.certificate_pem)
    }

    /// The chain that has replaced `first_pem` by now, or that chain itself, and the times at which it is current.
    pub fn renew(
        &self,
        first_pem: &str,
        server_name: &str,
        key: &[u8],
        now_s: u64,
    ) -> Result<(String, Range<u64>), Unusable> {
        let first = Certificate::all_in(first_pem).into_iter().next().ok_or(UnusableKey)?;
        let first_s = first.validity_s.start + BACKDATING_S;
        let issued_s = first_s + now_s.saturating_sub(first_s) / RENEWAL_INTERVAL_S * RENEWAL_INTERVAL_S;
        let next_s = issued_s + RENEWAL_INTERVAL_S;
        Ok(match issued_s == first_s {
            true => (first_pem.to_owned(), 0..next_s),
            false => (self.issue(server_name, key, issued_s)?, issued_s..next_s),
        })
    }
}

fn params(name: &str, now_s: u64, lifetime_s: u64) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    let name = String::from_iter(name.chars().take(COMMON_NAME_CHARS));
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(now_s.saturating_sub(BACKDATING_S));
    params.not_after = params.not_before + Duration::from_secs(lifetime_s);
    params
}

fn pair(pkcs8: &[u8]) -> Result<Zeroizing<KeyPair>, rcgen::Error> {
    KeyPair::try_from(pkcs8).map(Zeroizing::new)
}
