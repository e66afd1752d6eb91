//! TLS for a client that has no certificate, and knows the server's authority only by its fingerprint.

use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};

use crate::errors::StartError;
use crate::limits;
use crate::pki::fingerprint;
use crate::ports::Pace;
use crate::transport::sockets::Call;
use crate::transport::{credentials, tls};

/// The name that such a client asks for. It is not verified.
const SERVER_NAME: &str = "join.quorate.internal";

/// The call of such a client.
pub fn call<'a>(config: &'a quinn::ClientConfig, address: &'a str) -> Call<'a> {
    Call {
        config,
        address,
        name: SERVER_NAME,
        patience: Duration::from_millis(limits::JOIN_CONNECT_MS),
        pace: Pace::Full,
    }
}

/// Accepts a server whose chain contains a certificate with this fingerprint, and was signed by it.
pub fn client_config(ca_fingerprint: [u8; 32]) -> Result<quinn::ClientConfig, StartError> {
    let provider = quorate_tls::provider();
    let mut config = rustls::ClientConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(tls::unusable)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(PinnedAuthority {
            ca_fingerprint,
            provider,
        }))
        .with_no_client_auth();
    config.alpn_protocols = tls::JOIN_ALPNS.map(<[u8]>::to_vec).into();
    config.resumption = Resumption::disabled();
    tls::quic_client(config)
}

/// Trusts exactly one authority, identified by its fingerprint.
#[derive(Debug)]
struct PinnedAuthority {
    ca_fingerprint: [u8; 32],
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for PinnedAuthority {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let pinned = intermediates
            .iter()
            .find(|certificate| fingerprint(certificate) == self.ca_fingerprint);
        let pinned = pinned.ok_or(CertificateError::UnknownIssuer)?;
        let mut roots = RootCertStore::empty();
        roots.add(pinned.clone().into_owned())?;
        verify_server_cert_signed_by_trust_anchor(
            &ParsedCertificate::try_from(end_entity)?,
            &roots,
            intermediates,
            now.max(credentials::beginning(end_entity)),
            self.provider.signature_verification_algorithms.all,
        )?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(
            message,
            certificate,
            signature,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(
            message,
            certificate,
            signature,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
