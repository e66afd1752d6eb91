//! Verifies one connection's client certificate. rustls forgets a certificate that fails, but the audit needs it.

use std::fmt;
use std::sync::{Arc, OnceLock};

use quorate_core::Failure;
use quorate_tls_profile::{Tls, Unsupported, describe};
use rustls::client::danger::HandshakeSignatureValid;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use crate::limits::IDENTITY_MAX_BYTES;

/// Accepts exactly what the profile's verifier accepts.
pub(crate) struct Verifier {
    pub profile: Arc<Tls>,
    inner: Arc<dyn ClientCertVerifier>,
    /// The subject and serial number of the certificate, valid or not, if a trusted CA has issued it.
    pub issued: OnceLock<Box<str>>,
    /// The algorithm or extension for which the certificate was rejected.
    pub unsupported: OnceLock<Box<str>>,
}

impl Verifier {
    pub(crate) fn new(profile: &Arc<Tls>) -> Result<Arc<Self>, Failure> {
        Ok(Arc::new(Self {
            profile: Arc::clone(profile),
            inner: profile.client_verifier().ok_or(Failure::TlsProfileUnusable)?,
            issued: OnceLock::new(),
            unsupported: OnceLock::new(),
        }))
    }

    fn note(&self, error: &Error) {
        if let Some(cause) = Unsupported::of_error(error) {
            self.unsupported.get_or_init(|| cause.to_string().into());
        }
    }
}

impl ClientCertVerifier for Verifier {
    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let result = self.inner.verify_client_cert(certificate, intermediates, now);
        let result = result.inspect_err(|error| self.note(error));
        if self.unsupported.get().is_some() && result.is_err() {
            return result;
        }
        if result.is_err() && !self.profile.has_issued(certificate, intermediates) {
            return Err(CertificateError::UnknownIssuer.into());
        }
        if let Some(description) = describe(certificate, IDENTITY_MAX_BYTES) {
            self.issued.get_or_init(|| description.into());
        }
        result
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.inner.root_hint_subjects()
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let result = self.inner.verify_tls12_signature(message, certificate, signature);
        result.inspect_err(|error| self.note(error))
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let result = self.inner.verify_tls13_signature(message, certificate, signature);
        result.inspect_err(|error| self.note(error))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.profile.eap_schemes().to_vec()
    }
}

impl fmt::Debug for Verifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Verifier").finish_non_exhaustive()
    }
}
