//! The client's side of TLS 1.2 and 1.3.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use quorate_message::{Message, msg};
use rustls::{
    ClientConfig, SignatureScheme,
    client::{ResolvesClientCert, Resumption},
    pki_types::{PrivateKeyDer, ServerName},
    sign::{CertifiedKey, SingleCertAndKey},
};
use tokio_rustls::{TlsConnector, client::TlsStream};

use crate::{
    Stream,
    certificate::{CertificateRefused, Leaf},
    plain,
    trust::{Trust, Unusable, Verifier, certificates},
};

/// A client offers this protocol (ALPN) to have a node add the certificates that lead from earlier CAs of its cluster
/// to the current one. No server selects it.
pub const ENDORSEMENTS_PROTOCOL: &[u8] = b"quorate-endorsements/1";

/// What an ACME server asks for when it validates a name (RFC 8737). Such a connection ends after the handshake.
pub const ACME_PROTOCOL: &[u8] = b"acme-tls/1";

/// What connections to a system share: whom to trust, and sessions that can be resumed.
#[derive(Debug, Clone)]
pub struct Tls {
    config: Arc<ClientConfig>,
}

/// This client's own certificate with its key, for servers that require one.
#[derive(Debug)]
pub struct Identity(Arc<CertifiedKey>);

/// Notes whether a server has asked for a client certificate.
#[derive(Debug)]
pub struct CertificateRequest {
    resolver: Arc<dyn ResolvesClientCert>,
    was_made: AtomicBool,
}

impl CertificateRequest {
    /// Whether a server has asked so far.
    #[must_use]
    pub fn was_made(&self) -> bool {
        self.was_made.load(Ordering::Relaxed)
    }
}

impl ResolvesClientCert for CertificateRequest {
    fn resolve(&self, issuers: &[&[u8]], schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.was_made.store(true, Ordering::Relaxed);
        self.resolver.resolve(issuers, schemes)
    }

    fn has_certs(&self) -> bool {
        self.resolver.has_certs()
    }
}

/// Why a handshake failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub enum TlsError {
    /// No certificate can be for this host.
    Name(String),
    /// The server's certificate is not trusted.
    Certificate(#[source] Box<CertificateRefused>),
    /// Another reason: no TLS on that port, no common version, or the server refused.
    Handshake(#[source] io::Error),
}

impl TlsError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Name(host) => msg::host_invalid_for_certificate(host),
            Self::Certificate(refused) => msg::certificate_not_trusted(refused.message()),
            Self::Handshake(error) => Message::verbatim(plain(error)),
        }
    }
}

impl Identity {
    /// Reads a certificate chain in any order, and its key.
    ///
    /// # Errors
    /// [`Unusable::Key`] is about the key, any other about the chain.
    pub fn from_pem(chain: &[u8], key: &[u8]) -> Result<Self, Unusable> {
        let chain = quorate_pem::sorted_chain(&certificates(chain)?);
        let key = quorate_pem::private_key(key).map_err(|why| Unusable::Key(why.message().to_string()))?;
        let key = PrivateKeyDer::try_from(key.unwrap_or_default().to_vec());
        let key = key.map_err(|why| Unusable::Key(why.to_owned()))?;
        let pair = CertifiedKey::from_der(chain, key, &quorate_tls::provider());
        pair.map(|pair| Self(pair.into()))
            .map_err(|error| Unusable::Pair(error.to_string()))
    }

    /// The first certificate of the chain.
    #[must_use]
    pub fn leaf(&self) -> Option<Leaf> {
        self.0.cert.first().map(Leaf::of)
    }
}

impl Tls {
    /// A client that trusts these, without a certificate of its own.
    #[must_use]
    pub fn new(trust: Trust) -> Self {
        let provider = quorate_tls::provider();
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider));
        let builder = builder.with_safe_default_protocol_versions();
        let builder = builder.expect("invariant: ring supports TLS 1.2 and 1.3").dangerous();
        let verifier = Arc::new(Verifier::new(trust, provider));
        let config = builder.with_custom_certificate_verifier(verifier).with_no_client_auth();
        Self {
            config: Arc::new(config),
        }
    }

    /// Presents this certificate to servers that ask for one.
    #[must_use]
    pub fn with_identity(self, identity: Identity) -> Self {
        self.changed(|config| config.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(identity.0)))
    }

    /// This client for a test. It resumes no session, so every server shows whether it asks for a certificate.
    #[must_use]
    pub fn watched(&self) -> (Self, Arc<CertificateRequest>) {
        let request = Arc::new(CertificateRequest {
            resolver: Arc::clone(&self.config.client_auth_cert_resolver),
            was_made: AtomicBool::new(false),
        });
        let watched = self.clone().changed(|config| {
            config.client_auth_cert_resolver = request.clone();
            config.resumption = Resumption::disabled();
        });
        (watched, request)
    }

    /// Tells servers of several protocols that HTTP/1.1 is meant (ALPN, RFC 7301).
    #[must_use]
    pub fn for_http(self) -> Self {
        self.changed(|config| config.alpn_protocols = vec![b"http/1.1".to_vec()])
    }

    /// Offers [`ENDORSEMENTS_PROTOCOL`] as well.
    #[must_use]
    pub fn with_endorsements(self) -> Self {
        self.changed(|config| config.alpn_protocols.push(ENDORSEMENTS_PROTOCOL.to_vec()))
    }

    fn changed(mut self, change: impl FnOnce(&mut ClientConfig)) -> Self {
        change(Arc::make_mut(&mut self.config));
        self
    }

    /// Establishes TLS over `stream`, and verifies that the server is `host`, a name or an address.
    ///
    /// # Errors
    /// [`TlsError`].
    pub async fn connect<S: Stream>(&self, stream: S, host: &str) -> Result<TlsStream<S>, TlsError> {
        let name = server_name(host).ok_or_else(|| TlsError::Name(host.to_owned()))?;
        let connector = TlsConnector::from(Arc::clone(&self.config));
        connector.connect(name, stream).await.map_err(explain)
    }
}

/// Whether a certificate can be for this host, a name or an address.
#[must_use]
pub fn is_server_name(host: &str) -> bool {
    server_name(host).is_some()
}

fn server_name(host: &str) -> Option<ServerName<'static>> {
    let host = host.trim_start_matches('[').trim_end_matches(']');
    ServerName::try_from(host.to_owned()).ok()
}

impl Leaf {
    /// The certificate that the server presented.
    #[must_use]
    pub fn of_server<S>(stream: &TlsStream<S>) -> Option<Self> {
        let (_, session) = stream.get_ref();
        Some(Self::of(session.peer_certificates()?.first()?))
    }
}

fn explain(error: io::Error) -> TlsError {
    let refused = error.get_ref().and_then(|inner| match inner.downcast_ref()? {
        rustls::Error::InvalidCertificate(rustls::CertificateError::Other(other)) => {
            other.0.downcast_ref::<CertificateRefused>().cloned()
        }
        _ => None,
    });
    match refused {
        Some(refused) => TlsError::Certificate(Box::new(refused)),
        None => TlsError::Handshake(error),
    }
}
