//! This node's certificate and what it trusts, which change while it runs.
//!
//! One rule, [`Identity::accepts_until_ms`], is applied in each handshake and then for as long as the connection is
//! open, by both sides. So no connection outlives the certificate or the authority that it was opened with.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use quinn::Connection;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{ResolvesClientCert, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{ClientHello, ParsedCertificate, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, RootCertStore, SignatureScheme};
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer, ServerName, UnixTime};
use tokio::sync::watch;
use tokio::time::sleep;

use super::{quic, tls};
use crate::errors::StartError;
use crate::fence::Fence;
use crate::previous_cluster::PreviousCluster;
use crate::trust::Dates;
use crate::{Identity, limits};

/// What TLS asks at each handshake, on both sides.
pub struct Credentials {
    current: watch::Sender<Arc<Current>>,
    algorithms: WebPkiSupportedAlgorithms,
    /// Not set where consensus does not run.
    fence: OnceLock<Arc<Fence>>,
    /// Only set on a node that was recovered.
    former: OnceLock<Arc<PreviousCluster>>,
}

struct Current {
    identity: Identity,
    until_ms: u64,
    shown: Arc<CertifiedKey>,
    roots: RootCertStore,
}

impl Current {
    fn new(identity: &Identity) -> Result<Arc<Current>, Error> {
        let mut roots = RootCertStore::empty();
        identity.authorities().try_for_each(|ca| roots.add(ca.into()))?;
        Ok(Arc::new(Current {
            identity: identity.clone(),
            until_ms: Dates::of(&identity.certificate_der)
                .ok_or(CertificateError::BadEncoding)?
                .until_ms,
            shown: certified_key(identity)?,
            roots,
        }))
    }
}

/// What a node with this identity shows in a handshake.
pub fn certified_key(identity: &Identity) -> Result<Arc<CertifiedKey>, Error> {
    // A joining node finds the authority in the chain, by its fingerprint.
    let chain = vec![identity.certificate_der.clone().into(), identity.ca_der.clone().into()];
    let key = PrivatePkcs8KeyDer::from(identity.private_key_der.to_vec());
    CertifiedKey::from_der(chain, key.into(), &quorate_tls::provider()).map(Arc::new)
}

impl Credentials {
    /// # Errors
    /// When the identity is unusable.
    pub fn new(identity: &Identity) -> Result<Arc<Self>, StartError> {
        Ok(Arc::new(Self {
            current: watch::Sender::new(Current::new(identity).map_err(tls::unusable)?),
            algorithms: quorate_tls::provider().signature_verification_algorithms,
            fence: OnceLock::new(),
            former: OnceLock::new(),
        }))
    }

    /// # Errors
    /// When the identity is unusable; the previous one then stays.
    pub fn replace(&self, identity: &Identity) -> Result<(), StartError> {
        self.current
            .send_replace(Current::new(identity).map_err(tls::unusable)?);
        Ok(())
    }

    /// From now on, certificates expire by the cluster's time.
    pub fn tell_time_by(&self, fence: Arc<Fence>) {
        let _ = self.fence.set(fence);
    }

    /// From now on, nodes of that cluster can complete a handshake.
    pub fn recognise(&self, former: Arc<PreviousCluster>) {
        let _ = self.former.set(former);
    }

    /// The former cluster and its node, if the certificate is from there. TLS accepts such a client, so this must be
    /// asked before a client counts as a member.
    pub fn former_node(&self, shown: &[u8]) -> Option<(&PreviousCluster, u64)> {
        let former = self.former.get()?;
        Some((former, former.node_of(shown)?))
    }

    /// Whether this node would be refused ten times a second, because its own certificate has expired. A stopped node
    /// calls only once, and needs to know who is there.
    pub fn would_call_in_vain(&self) -> bool {
        self.fence.get().is_some() && self.now_ms() >= self.current.borrow().until_ms
    }

    /// Closes the connection as soon as a handshake with the same certificate would fail.
    pub async fn guard(self: Arc<Self>, connection: Connection) {
        let shown = quic::shown_certificate(&connection);
        let mut changes = self.current.subscribe();
        loop {
            let current = changes.borrow_and_update().clone();
            let until_ms = shown
                .as_ref()
                .and_then(|shown| current.identity.accepts_until_ms(shown));
            tokio::select! {
                _ = connection.closed() => return,
                _ = changes.changed() => {}
                () = self.reach(until_ms.unwrap_or(0)) => {
                    return connection.close(2u32.into(), b"the certificate has expired, or its CA was retired");
                }
            }
        }
    }

    /// Looks again and again, because a wall clock can jump.
    async fn reach(&self, time_ms: u64) {
        while self.now_ms() < time_ms {
            sleep(Duration::from_millis(limits::EXPIRY_CHECK_MS)).await;
        }
    }

    fn now_ms(&self) -> u64 {
        match self.fence.get() {
            Some(fence) => fence.expiry_time_ms(),
            None => UnixTime::now().as_secs().saturating_mul(1_000),
        }
    }

    /// Every node is a server too, so one check serves both sides. Which node it is, the caller of TLS finds out with
    /// [`quic::shown_id`]; a certificate for HTTPS names none.
    pub fn verify(&self, shown: &CertificateDer<'_>) -> Result<(), Error> {
        let current = self.current.borrow().clone();
        let parsed = ParsedCertificate::try_from(shown)?;
        verify_server_cert_signed_by_trust_anchor(&parsed, &current.roots, &[], beginning(shown), self.algorithms.all)?;
        match current.identity.accepts_until_ms(shown) {
            Some(until_ms) if self.now_ms() < until_ms => Ok(()),
            Some(_) => Err(CertificateError::Expired.into()),
            None => Err(CertificateError::UnknownIssuer.into()),
        }
    }
}

/// The first moment at which a certificate is valid.
pub fn beginning(certificate_der: &[u8]) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_millis(
        Dates::of(certificate_der).unwrap_or_default().from_ms,
    ))
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

impl ResolvesServerCert for Credentials {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let former = self.former.get().zip(hello.server_name());
        let former = former.and_then(|(former, name)| former.certificate_for(name));
        Some(former.unwrap_or_else(|| self.current.borrow().shown.clone()))
    }
}

impl ResolvesClientCert for Credentials {
    fn resolve(&self, _hints: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.current.borrow().shown.clone())
    }

    fn has_certs(&self) -> bool {
        true
    }
}

type Signed = Result<HandshakeSignatureValid, Error>;

impl ServerCertVerifier for Credentials {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.verify(end_entity)?;
        rustls::client::verify_server_name(&ParsedCertificate::try_from(end_entity)?, name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls12_signature(message, by, it, &self.algorithms)
    }

    fn verify_tls13_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls13_signature(message, by, it, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

impl ClientCertVerifier for Credentials {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        if self.former_node(end_entity).is_none() {
            self.verify(end_entity)?;
        }
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls12_signature(message, by, it, &self.algorithms)
    }

    fn verify_tls13_signature(&self, message: &[u8], by: &CertificateDer<'_>, it: &DigitallySignedStruct) -> Signed {
        verify_tls13_signature(message, by, it, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
