//! The cluster's own certificate authority, and the node certificates that it signs.
//!
//! A certificate carries the node id as a DNS name under a suffix of the cluster, so that ordinary TLS name checking
//! verifies the node's identity. A node keeps its key for life, and gets a new certificate for it again and again.
//! Its rights end when the last one expires ([`crate::trust`]), or at once with its removal.

use std::net::IpAddr;
use std::ops::Range;
use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, CertificateSigningRequestParams, DistinguishedName, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose, PublicKeyData, SanType, SerialNumber,
};
use rustls_pki_types::{CertificateDer, CertificateSigningRequestDer};
use zeroize::Zeroizing;

use crate::limits;

/// How long a node's certificate is valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Validity {
    /// For [`limits::CERTIFICATE_LIFETIME_MS`]; it is issued at this time, in ms since 1970.
    IssuedAt(u64),
    /// As in release 0.1, which cannot renew a certificate.
    Centuries,
}

/// Why a key, request or certificate is unusable.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct PkiError(String);

impl PkiError {
    pub(crate) fn because(why: String) -> Self {
        Self(why)
    }
}

impl From<rcgen::Error> for PkiError {
    fn from(error: rcgen::Error) -> Self {
        Self(error.to_string())
    }
}

/// A cluster's certificate authority: certificate and signing key.
pub struct ClusterCa {
    cluster_id: [u8; 16],
    certificate_der: Vec<u8>,
    key: KeyPair,
}

impl ClusterCa {
    /// Generates a new authority (ECDSA P-256) for a new cluster.
    ///
    /// # Errors
    /// When the system provides no randomness.
    pub fn generate(cluster_id: [u8; 16]) -> Result<Self, PkiError> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = CertificateParams::new(Vec::new())?;
        // Clients look an authority up by its name, and hold two of one cluster during a rotation.
        let which = hex(&fingerprint(&key.subject_public_key_info())[..4]);
        params.distinguished_name = named(&format!("Quorate cluster {} {which}", hex(&cluster_id)));
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let certificate_der = params.self_signed(&key)?.der().to_vec();
        Ok(Self {
            cluster_id,
            certificate_der,
            key,
        })
    }

    /// Loads an authority from its certificate and PKCS #8 key, both DER.
    ///
    /// # Errors
    /// When either does not parse.
    pub fn load(cluster_id: [u8; 16], certificate_der: &[u8], key_der: &[u8]) -> Result<Self, PkiError> {
        let key = KeyPair::try_from(key_der)?;
        Issuer::from_ca_cert_der(&CertificateDer::from(certificate_der), &key)?;
        Ok(Self {
            cluster_id,
            certificate_der: certificate_der.to_vec(),
            key,
        })
    }

    /// The certificate, DER.
    #[must_use]
    pub fn certificate_der(&self) -> &[u8] {
        &self.certificate_der
    }

    /// The signing key, PKCS #8 DER.
    #[must_use]
    pub fn key_der(&self) -> Zeroizing<Vec<u8>> {
        Zeroizing::new(self.key.serialize_der())
    }

    /// SHA-256 of the certificate: what a join token pins.
    #[must_use]
    pub fn fingerprint(&self) -> [u8; 32] {
        fingerprint(&self.certificate_der)
    }

    /// Issues a certificate for the name and key of the authority that takes this one's place. It does not limit the
    /// length of the path, because that authority will endorse its own successor.
    ///
    /// # Errors
    /// When the successor's certificate has no common name.
    pub fn endorse(&self, successor: &ClusterCa) -> Result<Vec<u8>, PkiError> {
        let name = crate::signing::parse(&successor.certificate_der)
            .and_then(|it| Some(it.subject().iter_common_name().next()?.as_str().ok()?.to_owned()));
        let name = name.ok_or_else(|| PkiError("the new CA has no name".to_owned()))?;
        let mut params = CertificateParams::new(Vec::new())?;
        params.distinguished_name = named(&name);
        params.serial_number = Some(serial_number()?);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        params.use_authority_key_identifier_extension = true;
        let issuer = Issuer::from_ca_cert_der(&CertificateDer::from(self.certificate_der.as_slice()), &self.key)?;
        Ok(params.signed_by(&successor.key, &issuer)?.der().to_vec())
    }

    /// Signs a node's request. Only the public key is taken from the request; the subject, the usage and the
    /// alternative names (`names`: host names or addresses for HTTPS) are set here.
    ///
    /// # Errors
    /// When the request does not parse or its self-signature is wrong.
    pub fn issue(
        &self,
        node_id: u64,
        csr_der: &[u8],
        names: &[String],
        validity: Validity,
    ) -> Result<Vec<u8>, PkiError> {
        let mut request = CertificateSigningRequestParams::from_der(&CertificateSigningRequestDer::from(csr_der))?;
        request.params = self.node_params(node_id, names)?;
        if let Validity::IssuedAt(now_ms) = validity {
            let from = Duration::from_millis(now_ms.saturating_sub(limits::CERTIFICATE_BACKDATING_MS));
            let from = rcgen::date_time_ymd(1970, 1, 1) + from;
            request.params.not_before = from;
            request.params.not_after = from + Duration::from_millis(limits::CERTIFICATE_LIFETIME_MS);
        }
        let certificate = CertificateDer::from(self.certificate_der.as_slice());
        let issuer = Issuer::from_ca_cert_der(&certificate, &self.key)?;
        Ok(request.signed_by(&issuer)?.der().to_vec())
    }

    /// Signs a certificate that serves HTTPS under these names and is no identity in the cluster. It is `valid`
    /// between two times since 1970. Its subject names the node, so that clients can reject it after a removal.
    ///
    /// # Errors
    /// When a name is invalid or could pass for a node's.
    pub fn issue_for_https(
        &self,
        node_id: u64,
        key: &NodeKey,
        names: Vec<String>,
        valid: Range<Duration>,
    ) -> Result<Vec<u8>, PkiError> {
        if let Some(name) = names.iter().find(|name| impersonates(name)) {
            return Err(PkiError(format!("a certificate must not contain the name {name}")));
        }
        let epoch = rcgen::date_time_ymd(1970, 1, 1);
        let mut params = CertificateParams::new(names)?;
        params.distinguished_name = named("Quorate");
        let owner = node_name(&self.cluster_id, node_id);
        params.distinguished_name.push(DnType::OrganizationalUnitName, owner);
        (params.not_before, params.not_after) = (epoch + valid.start, epoch + valid.end);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.use_authority_key_identifier_extension = true;
        let issuer = Issuer::from_ca_cert_der(&CertificateDer::from(self.certificate_der.as_slice()), &self.key)?;
        Ok(params.signed_by(&key.0, &issuer)?.der().to_vec())
    }

    fn node_params(&self, node_id: u64, names: &[String]) -> Result<CertificateParams, PkiError> {
        let id_name = node_name(&self.cluster_id, node_id);
        let mut params = CertificateParams::new(vec![id_name.clone()])?;
        params.distinguished_name = named(&id_name);
        params.serial_number = Some(serial_number()?);
        for name in names {
            if impersonates(name) {
                return Err(PkiError(format!("a node certificate must not contain the name {name}")));
            }
            params.subject_alt_names.push(match name.parse::<IpAddr>() {
                Ok(address) => SanType::IpAddress(address),
                Err(_) => SanType::DnsName(name.as_str().try_into()?),
            });
        }
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        Ok(params)
    }
}

/// Whether a requested name could pass for a node's own: node names share this suffix, and a wildcard could cover them.
#[must_use]
pub fn impersonates(name: &str) -> bool {
    let name = name.trim_end_matches('.').to_ascii_lowercase();
    name.contains('*') || name.ends_with(".quorate.internal")
}

/// SHA-256 of the public key (SubjectPublicKeyInfo, DER) in a request: the same for every request made with that key.
///
/// # Errors
/// When the request does not parse or its self-signature is wrong.
pub fn key_digest_of(csr_der: &[u8]) -> Result<[u8; 32], PkiError> {
    let request = CertificateSigningRequestParams::from_der(&CertificateSigningRequestDer::from(csr_der))?;
    Ok(fingerprint(&request.public_key.subject_public_key_info()))
}

/// A node's private key, generated where it will be used and never sent.
pub struct NodeKey(KeyPair);

impl NodeKey {
    /// Generates a new key (ECDSA P-256).
    ///
    /// # Errors
    /// When the system provides no randomness.
    pub fn generate() -> Result<Self, PkiError> {
        Ok(Self(KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?))
    }

    /// Loads a key that [`NodeKey::private_key_der`] returned.
    ///
    /// # Errors
    /// When it does not parse.
    pub fn load(private_key_der: &[u8]) -> Result<Self, PkiError> {
        Ok(Self(KeyPair::try_from(private_key_der)?))
    }

    /// SHA-256 of the public key: see [`key_digest_of`].
    #[must_use]
    pub fn digest(&self) -> [u8; 32] {
        fingerprint(&self.0.subject_public_key_info())
    }

    /// Whether a certificate is for this key.
    #[must_use]
    pub fn fits(&self, certificate_der: &[u8]) -> bool {
        crate::signing::parse(certificate_der).is_some_and(|it| fingerprint(it.public_key().raw) == self.digest())
    }

    /// A signing request for this key (PKCS #10, DER).
    ///
    /// # Errors
    /// When signing fails.
    pub fn csr_der(&self) -> Result<Vec<u8>, PkiError> {
        let mut params = CertificateParams::new(Vec::new())?;
        params.distinguished_name = named("Quorate node");
        Ok(params.serialize_request(&self.0)?.der().to_vec())
    }

    /// The private key, PKCS #8 DER.
    #[must_use]
    pub fn private_key_der(&self) -> Zeroizing<Vec<u8>> {
        Zeroizing::new(self.0.serialize_der())
    }
}

/// SHA-256 of a certificate's DER.
#[must_use]
pub fn fingerprint(certificate_der: &[u8]) -> [u8; 32] {
    let digest = ring::digest::digest(&ring::digest::SHA256, certificate_der);
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest.as_ref());
    bytes
}

/// The DNS name that carries a node's id in its certificate.
#[must_use]
pub fn node_name(cluster_id: &[u8; 16], node_id: u64) -> String {
    format!("n-{node_id:016x}.{}.quorate.internal", hex(cluster_id))
}

/// The node id in a verified certificate, if it carries one of this cluster.
pub(crate) fn node_id_of(cluster_id: &[u8; 16], certificate_der: &[u8]) -> Option<u64> {
    let (_, certificate) = x509_parser::parse_x509_certificate(certificate_der).ok()?;
    let names = certificate.subject_alternative_name().ok()??;
    let suffix = format!(".{}.quorate.internal", hex(cluster_id));
    names.value.general_names.iter().find_map(|name| match name {
        x509_parser::extensions::GeneralName::DNSName(dns) => {
            u64::from_str_radix(dns.strip_suffix(suffix.as_str())?.strip_prefix("n-")?, 16).ok()
        }
        _ => None,
    })
}

/// By default it would be derived from the key, and browsers refuse two certificates with one number.
fn serial_number() -> Result<SerialNumber, PkiError> {
    let drawn = ring::rand::generate::<[u8; 16]>(&ring::rand::SystemRandom::new());
    let drawn = drawn.map_err(|_| PkiError("the system provides no randomness".to_owned()))?;
    Ok(SerialNumber::from_slice(&drawn.expose()))
}

fn named(common_name: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::CommonName, common_name);
    name
}

fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_for_https_is_no_identity() {
        let (ca, key) = (ClusterCa::generate([7; 16]).unwrap(), NodeKey::generate().unwrap());
        let issue = |name: String| ca.issue_for_https(1, &key, vec![name], Duration::ZERO..Duration::from_secs(9));
        assert!(issue(node_name(&[7; 16], 1)).is_err());
        let certificate = issue("mfa.example.org".to_owned()).unwrap();
        assert_eq!(node_id_of(&[7; 16], &certificate), None);
        let (_, parsed) = x509_parser::parse_x509_certificate(&certificate).unwrap();
        assert!(!parsed.extended_key_usage().unwrap().unwrap().value.client_auth);
    }

    #[test]
    fn nobody_gets_a_certificate_with_another_nodes_name() {
        let ca = ClusterCa::generate([7; 16]).unwrap();
        let csr = NodeKey::generate().unwrap().csr_der().unwrap();
        let issue = |name: &str| ca.issue(2, &csr, &[name.to_owned()], Validity::IssuedAt(0));
        let another = node_name(&[7; 16], 1);
        for name in [
            another.clone(),
            format!("{another}."),
            another.to_uppercase(),
            "*.quorate.internal".to_owned(),
            "*.example.org".to_owned(),
            "*".to_owned(),
        ] {
            assert!(issue(&name).is_err(), "{name}");
        }
        let certificate = issue("mfa.example.org").unwrap();
        assert_eq!(node_id_of(&[7; 16], &certificate), Some(2));
        assert_eq!(node_id_of(&[8; 16], &certificate), None);
    }
}
