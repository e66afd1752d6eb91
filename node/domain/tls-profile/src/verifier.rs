//! Verifies the certificates of peers: webpki checks the chain, and this file looks each certificate up in its list.
//!
//! The verifiers of rustls cannot be used, because they select a list by its CA's name alone, and verify the whole list
//! again in every handshake.

use std::cmp::Reverse;
use std::sync::{Arc, LazyLock};

use quorate_core::CrlHeader;
use quorate_message::msg;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError};
use rustls::{RootCertStore, SignatureScheme};
use webpki::{Cert, EndEntityCert, KeyUsage, VerifiedPath};
use x509_parser::prelude::X509Certificate;

use crate::certificate::parse;
use crate::revocation::{signer, signer_of_parsed};
use crate::{RevocationList, Unsupported, Unusable, der, pem};

pub(crate) static ALGORITHMS: LazyLock<WebPkiSupportedAlgorithms> =
    LazyLock::new(|| quorate_tls::provider().signature_verification_algorithms);

/// Checks the CAs in a text, and returns them in PEM without anything else.
pub fn read_authorities(text: &str) -> Result<String, Unusable> {
    Ok(pem::write(pem::CERTIFICATE, PeerVerifier::new(text, None)?.cas))
}

#[derive(Debug)]
pub(crate) struct PeerVerifier {
    cas: Vec<CertificateDer<'static>>,
    /// Without the CAs that a list revokes, because webpki never checks a trust anchor.
    anchors: RootCertStore,
    hints: Vec<DistinguishedName>,
    /// The name of each CA, with the signer of its lists.
    signers: Vec<(Vec<u8>, [u8; 32])>,
    /// The newest edition of each list, the newest first. None if revocation is not checked.
    lists: Option<Vec<RevocationList>>,
}

impl PeerVerifier {
    pub(crate) fn new(ca_pem: &str, mut lists: Option<Vec<RevocationList>>) -> Result<Self, Unusable> {
        if let Some(lists) = &mut lists {
            lists.sort_by_key(|list| Reverse(list.header.edition()));
            CrlHeader::keep_newest(lists, |list| &list.header);
        }
        let cas = pem::certificates(ca_pem)?;
        let parsed = cas.iter().map(|der| parse(der)).collect::<Result<Vec<_>, _>>()?;
        let name_and_signer =
            |ca: &X509Certificate<'_>| (der::content(ca.subject().as_raw()).to_vec(), signer_of_parsed(ca));
        let mut this = Self {
            cas: cas.clone(),
            anchors: RootCertStore::empty(),
            hints: Vec::new(),
            signers: parsed.iter().map(name_and_signer).collect(),
            lists,
        };
        for (der, ca) in cas.iter().zip(&parsed) {
            let (issuer, serial) = (ca.issuer().as_raw(), ca.raw_serial());
            // A root that was created again under its name may share its serial number with an earlier certificate.
            let is_revoked = match issuer == ca.subject().as_raw() {
                true => {
                    let mut lists = this.lists.iter().flatten();
                    lists.any(|list| list.header.signer == signer_of_parsed(ca) && list.revokes(serial))
                }
                // The anchors outlast any delta list, so none takes a CA off hold.
                false => this.is_revoked(der::content(issuer), serial, u64::MAX),
            };
            if !is_revoked {
                this.anchors.add(der.clone()).map_err(msg::has_unusable_certificate)?;
            }
        }
        this.hints = this.anchors.subjects();
        Ok(this)
    }

    /// Looks at the lists of all keys of the issuer. After a renewal, some CAs revoke the old key's certificates on the
    /// new key's list. A serial number is unique for the issuer's name (RFC 5280, section 4.1.2.2).
    fn is_revoked(&self, issuer: &[u8], serial: &[u8], now_s: u64) -> bool {
        let is_of_issuer = |list: &RevocationList| {
            let mut signers = self.signers.iter();
            signers.any(|(name, signer)| name == issuer && *signer == list.header.signer)
        };
        let lists = || self.lists.iter().flatten();
        let mut revoking = lists().filter(|list| is_of_issuer(list) && list.revokes(serial));
        revoking.any(|list| !lists().any(|later| later.overrides(&list.header, serial, now_s)))
    }

    fn verify(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
        usage: KeyUsage,
    ) -> Result<(), Error> {
        let check = |path: &VerifiedPath<'_>| self.check_revocation(path, now);
        let anchors = &self.anchors.roots;
        let result = EndEntityCert::try_from(certificate).and_then(|leaf| {
            let path = leaf.verify_for_usage(ALGORITHMS.all, anchors, intermediates, now, usage, None, Some(&check));
            path.map(drop)
        });
        result.map_err(|error| self.explain(error, certificate, intermediates))
    }

    /// Goes from the anchor down, so that a revoked CA is reported even if it has no list of its own.
    fn check_revocation(&self, path: &VerifiedPath<'_>, now: UnixTime) -> Result<(), webpki::Error> {
        let Some(lists) = &self.lists else { return Ok(()) };
        let check = |certificate: &Cert<'_>, issuer_key: &[u8], is_ca| {
            let signer = signer(certificate.issuer(), issuer_key);
            let mut of_issuer = lists.iter().filter(|list| list.header.signer == signer);
            let list = of_issuer.find(|list| list.covers(&certificate.der(), is_ca));
            let list = list.ok_or(webpki::Error::UnknownRevocationStatus)?;
            let next_update = UnixTime::since_unix_epoch(std::time::Duration::from_secs(list.header.expires_s));
            if now >= next_update {
                Err(webpki::Error::CrlExpired { time: now, next_update })
            } else if self.is_revoked(certificate.issuer(), certificate.serial(), now.as_secs()) {
                Err(webpki::Error::CertRevoked)
            } else {
                Ok(())
            }
        };
        let mut issuer_key = path.anchor().subject_public_key_info.to_vec();
        for ca in path.intermediate_certificates().rev() {
            check(ca, &issuer_key, true)?;
            issuer_key = der::content(&ca.subject_public_key_info()).to_vec();
        }
        check(path.end_entity(), &issuer_key, false)
    }

    fn explain(&self, error: webpki::Error, certificate: &[u8], intermediates: &[CertificateDer<'_>]) -> Error {
        use webpki::Error as Webpki;
        let explained = match error {
            Webpki::CertExpired { time, not_after } => CertificateError::ExpiredContext { time, not_after },
            Webpki::CertNotValidYet { time, not_before } => CertificateError::NotValidYetContext { time, not_before },
            Webpki::InvalidCertValidity => CertificateError::Expired,
            Webpki::CertRevoked => CertificateError::Revoked,
            Webpki::UnknownRevocationStatus => CertificateError::UnknownRevocationStatus,
            Webpki::CrlExpired { time, next_update } => {
                CertificateError::ExpiredRevocationListContext { time, next_update }
            }
            Webpki::UnknownIssuer => CertificateError::UnknownIssuer,
            Webpki::RequiredEkuNotFoundContext(_) => CertificateError::InvalidPurpose,
            other => {
                let violates_constraint = other == Webpki::NameConstraintViolation;
                match Unsupported::in_chain(certificate, intermediates, &self.cas, violates_constraint) {
                    Some(cause) => return cause.into(),
                    None if other == Webpki::InvalidSignatureForPublicKey => CertificateError::BadSignature,
                    None => CertificateError::Other(OtherError(Arc::new(other))),
                }
            }
        };
        explained.into()
    }
}

/// A chain can be valid although its first certificate has a key that cannot be used in a handshake.
fn explain_signature(error: Error, certificate: &[u8]) -> Error {
    let cause = parse(certificate).ok().as_ref().and_then(Unsupported::key_of);
    cause.map_or(error, Error::from)
}

impl ClientCertVerifier for PeerVerifier {
    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(certificate, intermediates, now, KeyUsage::client_auth())?;
        Ok(ClientCertVerified::assertion())
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &self.hints
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let result = verify_tls12_signature(message, certificate, signature, &ALGORITHMS);
        result.map_err(|error| explain_signature(error, certificate))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let result = verify_tls13_signature(message, certificate, signature, &ALGORITHMS);
        result.map_err(|error| explain_signature(error, certificate))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        ALGORITHMS.supported_schemes()
    }
}

impl ServerCertVerifier for PeerVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.verify(certificate, intermediates, now, KeyUsage::server_auth())?;
        rustls::client::verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        ClientCertVerifier::verify_tls12_signature(self, message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        ClientCertVerifier::verify_tls13_signature(self, message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        ALGORITHMS.supported_schemes()
    }
}
