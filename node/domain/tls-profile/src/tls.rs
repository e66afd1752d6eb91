//! A profile in the form that rustls needs.

use std::sync::Arc;
use std::time::Duration;

use quorate_message::msg;
use rustls::client::Resumption;
use rustls::crypto::ring::sign::any_supported_type;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::sign::{CertifiedKey, SigningKey, SingleCertAndKey};
use rustls::{ClientConfig, SignatureAlgorithm, SignatureScheme};

use crate::certificate::{parse, validity_s};
use crate::verifier::{ALGORITHMS, PeerVerifier};
use crate::{RevocationList, Unusable, now_s, pem};

/// Quorate's certificate with its key, and the verifiers for its peers.
///
/// With revocation lists, the verifiers fail closed. They report a [`rustls::CertificateError`]: `Revoked`,
/// `UnknownRevocationStatus` if the issuer has no list, or `ExpiredRevocationListContext`.
pub struct Tls {
    certified_key: Arc<CertifiedKey>,
    verifier: Option<Arc<PeerVerifier>>,
    /// The same without revocation lists.
    issuer_verifier: Option<PeerVerifier>,
    client_config: Option<Arc<ClientConfig>>,
    eap_schemes: Vec<SignatureScheme>,
}

impl Tls {
    /// `key` is in DER. Without `lists`, revocation is not checked.
    pub fn new(
        chain_pem: &str,
        key: &[u8],
        peer_ca_pem: Option<&str>,
        lists: Option<Vec<RevocationList>>,
    ) -> Result<Self, Unusable> {
        let certified_key = Arc::new(certified_key(pem::certificates(chain_pem)?, key)?);
        let verifier = peer_ca_pem
            .map(|pem| PeerVerifier::new(pem, lists))
            .transpose()?
            .map(Arc::new);
        Ok(Self {
            client_config: verifier.clone().map(|it| client_config(it, Arc::clone(&certified_key))),
            verifier,
            issuer_verifier: peer_ca_pem.map(|pem| PeerVerifier::new(pem, None)).transpose()?,
            certified_key,
            eap_schemes: ALGORITHMS.supported_schemes(),
        })
    }

    /// Makes EAP-TLS ask RSA keys only for PKCS #1 signatures, which TLS 1.3 does not have.
    pub fn omit_rsa_pss(&mut self) {
        use SignatureScheme::{RSA_PSS_SHA256, RSA_PSS_SHA384, RSA_PSS_SHA512};
        self.eap_schemes
            .retain(|it| ![RSA_PSS_SHA256, RSA_PSS_SHA384, RSA_PSS_SHA512].contains(it));
    }

    /// The signatures that EAP-TLS asks a supplicant for, in the order of preference.
    pub fn eap_schemes(&self) -> &[SignatureScheme] {
        &self.eap_schemes
    }

    pub fn certified_key(&self) -> Arc<CertifiedKey> {
        Arc::clone(&self.certified_key)
    }

    /// Requires a certificate from the client. None if the profile trusts no CAs.
    pub fn client_verifier(&self) -> Option<Arc<dyn ClientCertVerifier>> {
        self.verifier
            .clone()
            .map(|verifier| verifier as Arc<dyn ClientCertVerifier>)
    }

    /// Whether a trusted CA has issued this client certificate, even if it has expired or been revoked. A verifier's
    /// error does not tell, because it checks dates and the issuer's revocation before the signature.
    pub fn has_issued(&self, certificate: &CertificateDer<'_>, intermediates: &[CertificateDer<'_>]) -> bool {
        let (Some(verifier), Ok(parsed)) = (&self.issuer_verifier, parse(certificate)) else {
            return false;
        };
        let validity_s = validity_s(&parsed);
        [validity_s.start, validity_s.end.min(now_s())].into_iter().any(|at_s| {
            let at = UnixTime::since_unix_epoch(Duration::from_secs(at_s));
            verifier.verify_client_cert(certificate, intermediates, at).is_ok()
        })
    }

    /// For connections to a RadSec server. None if the profile trusts no CAs.
    pub fn client_config(&self) -> Option<Arc<ClientConfig>> {
        self.client_config.clone()
    }
}

pub(crate) fn signing_key(key: &[u8]) -> Result<Arc<dyn SigningKey>, Unusable> {
    let key = PrivateKeyDer::try_from(key).map_err(|_| msg::has_no_private_key())?;
    // Few supplicants can verify Ed25519.
    let key = any_supported_type(&key)
        .ok()
        .filter(|key| key.algorithm() != SignatureAlgorithm::ED25519);
    Ok(key.ok_or_else(msg::has_unsupported_key)?)
}

pub(crate) fn certified_key(chain: Vec<CertificateDer<'static>>, key: &[u8]) -> Result<CertifiedKey, Unusable> {
    let certified = CertifiedKey::new(chain, signing_key(key)?);
    match certified.keys_match() {
        Ok(()) => Ok(certified),
        Err(rustls::Error::InconsistentKeys(_)) => Err(msg::is_key_of_other_certificate().into()),
        Err(error) => Err(msg::has_unusable_certificate(error).into()),
    }
}

fn client_config(verifier: Arc<PeerVerifier>, own: Arc<CertifiedKey>) -> Arc<ClientConfig> {
    let mut config = ClientConfig::builder_with_provider(quorate_tls::provider())
        .with_safe_default_protocol_versions()
        .expect("invariant: ring supports the default versions")
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_client_cert_resolver(Arc::new(SingleCertAndKey::from(own)));
    // A resumed session would skip the checks of expiry and revocation.
    config.resumption = Resumption::disabled();
    Arc::new(config)
}
