//! The TLS around a tunnel.
//!
//! It makes the connection look like what firewalls and proxies pass. It proves nothing: the caller shows no
//! certificate, and accepts any. QUIC inside authenticates both ends and encrypts, so someone who intercepts a tunnel
//! can drop and delay datagrams, as on any network, and no more.

use std::sync::Arc;

use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::{DigitallySignedStruct, Error, SignatureScheme};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::errors::StartError;
use crate::transport::credentials::Credentials;
use crate::transport::tls;

/// Names the format of the [frames](super::frames). A server for anything else ends the handshake.
const ALPN: &[u8] = b"quorate-tunnel/1";

pub fn acceptor(credentials: &Arc<Credentials>) -> Result<TlsAcceptor, StartError> {
    let mut config = rustls::ServerConfig::builder_with_provider(quorate_tls::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(tls::unusable)?
        .with_no_client_auth()
        .with_cert_resolver(credentials.clone());
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config).into())
}

pub fn connector() -> TlsConnector {
    let provider = quorate_tls::provider();
    let verifier = AnyCertificate(provider.signature_verification_algorithms);
    let mut config = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])
        .expect("invariant: the provider has TLS 1.3")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    Arc::new(config).into()
}

/// Checks only that the server has the key of the certificate that it shows.
#[derive(Debug)]
struct AnyCertificate(WebPkiSupportedAlgorithms);

type Signed = Result<HandshakeSignatureValid, Error>;

impl ServerCertVerifier for AnyCertificate {
    fn verify_server_cert(
        &self,
        _end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls12_signature(message, by, it, &self.0)
    }

    fn verify_tls13_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls13_signature(message, by, it, &self.0)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_schemes()
    }
}
