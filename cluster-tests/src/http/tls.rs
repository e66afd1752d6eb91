//! Which certificates the client accepts.

use std::{path::PathBuf, sync::Arc};

use anyhow::{Context, Result};
use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject};
use rustls::{
    ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, RootCertStore, SignatureScheme, WantsVerifier,
};

#[derive(Clone, Debug)]
pub(super) enum Trust {
    Any,
    File(PathBuf),
    Configured(Arc<ClientConfig>),
}

impl Trust {
    pub(super) fn config(&self) -> Result<Arc<ClientConfig>> {
        match self {
            Self::Any => {
                let builder = builder()?.dangerous();
                let builder = builder.with_custom_certificate_verifier(Arc::new(AnyCertificate));
                Ok(Arc::new(builder.with_no_client_auth()))
            }
            Self::File(file) => {
                let read: Result<Vec<_>, _> = CertificateDer::pem_file_iter(file).and_then(Iterator::collect);
                trusting(read.with_context(|| format!("cannot read {file:?}"))?)
            }
            Self::Configured(config) => Ok(config.clone()),
        }
    }
}

fn builder() -> Result<ConfigBuilder<ClientConfig, WantsVerifier>, Error> {
    ClientConfig::builder_with_provider(quorate_tls::provider()).with_safe_default_protocol_versions()
}

/// TLS settings with these CAs. No session is resumed, because connections stand for different users.
pub fn trusting(cas: Vec<CertificateDer<'_>>) -> Result<Arc<ClientConfig>> {
    let mut roots = RootCertStore::empty();
    cas.into_iter().try_for_each(|ca| roots.add(ca))?;
    let mut config = builder()?.with_root_certificates(roots).with_no_client_auth();
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

#[derive(Debug)]
struct AnyCertificate;

impl ServerCertVerifier for AnyCertificate {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        quorate_tls::provider()
            .signature_verification_algorithms
            .supported_schemes()
    }
}
