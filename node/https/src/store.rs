//! The certificates in use, and which of them a client gets.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_web::ACME_PROTOCOL;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tokio::time::Instant;

use crate::pair::Pair;

/// The certificates in use.
#[derive(Debug)]
pub struct CertificateStore {
    /// From files or from the cluster's CA.
    pub(crate) usual: RwLock<Pair>,
    source: Source,
    /// From ACME, for clients that ask for one of its names. The others address this node directly, and know only the
    /// cluster's CA. The key is the host of a portal, or none for the configured names.
    pub(crate) ordered: RwLock<BTreeMap<Option<String>, Pair>>,
    /// What an ACME server must see for each name, and until when.
    pub(crate) proofs: RwLock<BTreeMap<String, (Arc<CertifiedKey>, Instant)>>,
}

/// Where the usual certificate comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Files,
    ClusterCa,
}

impl CertificateStore {
    pub(crate) fn new(usual: Pair, source: Source) -> Arc<CertificateStore> {
        Arc::new(CertificateStore {
            usual: RwLock::new(usual),
            source,
            ordered: RwLock::default(),
            proofs: RwLock::default(),
        })
    }

    /// Whether the certificate for this name comes from the operator or from ACME. With one from the cluster's CA,
    /// users may need to accept a warning, which `Strict-Transport-Security` would make impossible.
    pub fn is_trusted(&self, name: &str) -> bool {
        self.source == Source::Files || self.ordered.read().values().any(|ordered| ordered.has_name(name))
    }

    /// Replaces the usual certificate. Open connections continue.
    pub(crate) fn put(&self, pair: Pair) {
        if pair.signer.cert != self.usual.read().signer.cert {
            tracing::info!(certificate = %pair.leaf.message(), "HTTPS uses a new certificate");
            *self.usual.write() = pair;
        }
    }
}

impl ResolvesServerCert for CertificateStore {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let name = hello.server_name().unwrap_or_default();
        if hello.alpn().is_some_and(|offered| offered.eq([ACME_PROTOCOL])) {
            let (proof, until) = self.proofs.read().get(name)?.clone();
            return (Instant::now() < until).then_some(proof);
        }
        // A portal's own comes first: the other may still have the name, but is no longer renewed for it.
        match self.ordered.read().values().rfind(|ordered| ordered.has_name(name)) {
            Some(ordered) => Some(ordered.signer.clone()),
            None => Some(self.usual.read().signer.clone()),
        }
    }
}
