//! The certificates in use, and which of them a client gets.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_app::nodes::Connection;
use quorate_message::Message;
use quorate_outbound::{ACME_PROTOCOL, ENDORSEMENTS_PROTOCOL};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls_pki_types::CertificateDer;
use tokio::time::Instant;

use crate::pair::Pair;
use crate::settings::Settings;

/// The certificates in use.
#[derive(Debug)]
pub struct CertificateStore {
    /// From files or from the cluster's CA.
    pub(crate) usual: RwLock<Pair>,
    pub(crate) source: RwLock<Source>,
    /// From ACME, for clients that ask for one of its names. The others address this node directly, and know only the
    /// cluster's CA. The key is the host of a portal, or none for the configured names.
    pub(crate) ordered: RwLock<BTreeMap<Option<String>, Pair>>,
    /// Why the last order failed, under the same keys.
    pub(crate) failures: RwLock<BTreeMap<Option<String>, String>>,
    /// Also served by name, but not renewed: the uploaded certificate, or those that ACME has yet to replace.
    pub(crate) fixed: RwLock<Vec<Pair>>,
    /// The certificates that lead from earlier CAs of the cluster to the current one.
    pub(crate) endorsements: RwLock<Vec<CertificateDer<'static>>>,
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
            source: RwLock::new(source),
            fixed: RwLock::default(),
            failures: RwLock::default(),
            ordered: RwLock::default(),
            endorsements: RwLock::default(),
            proofs: RwLock::default(),
        })
    }

    /// Whether the certificate for this name comes from the operator or from ACME. With one from the cluster's CA,
    /// users may need to accept a warning, which `Strict-Transport-Security` would make impossible.
    pub fn is_trusted(&self, name: &str) -> bool {
        *self.source.read() == Source::Files || self.for_name(name).is_some()
    }

    /// Whether this node has the certificate with this SHA-256 fingerprint, and it is valid for the name.
    pub fn serves(&self, name: &str, fingerprint: &[u8; 32]) -> bool {
        let is_it = |pair: &Pair| pair.leaf.fingerprint == *fingerprint && pair.covers(name);
        let usual = self.usual.read().clone();
        let (ordered, fixed) = (self.ordered.read(), self.fixed.read());
        ordered.values().chain(&*fixed).chain([&usual]).any(is_it)
    }

    /// The issuer of the main certificate, and whether ACME works.
    pub fn report(&self, settings: &Settings) -> Connection {
        let ordered = self.ordered.read().get(&None).cloned();
        let is_delivered = |name: &String| ordered.as_ref().is_some_and(|pair| pair.has_name(name));
        let is_ready = settings.acme.iter().flat_map(|acme| &acme.names).all(is_delivered);
        let main = ordered.or_else(|| self.fixed.read().first().cloned());
        let main = main.unwrap_or_else(|| self.usual.read().clone());
        let failure = self.failures.read().get(&None).map(Message::verbatim);
        Connection::new(main.leaf.issuer, is_ready, failure)
    }

    fn for_name(&self, name: &str) -> Option<Arc<CertifiedKey>> {
        let (ordered, fixed) = (self.ordered.read(), self.fixed.read());
        // A portal's own comes first: the other may still have the name, but is no longer renewed for it.
        let found = ordered.values().rev().chain(&*fixed).find(|pair| pair.covers(name));
        found.map(|pair| pair.signer.clone())
    }

    /// Clients that connect to an IP address send no name. An uploaded certificate may have that address.
    fn for_own_address(&self) -> Option<Arc<CertifiedKey>> {
        let usual = self.usual.read();
        let mut addresses = usual.leaf.names.iter().filter(|name| name.parse::<IpAddr>().is_ok());
        addresses.find_map(|address| self.for_name(address))
    }

    /// Only clients that ask get the endorsements: others might build a path to an earlier CA, and reject it.
    fn usual_for(&self, hello: &ClientHello<'_>) -> Arc<CertifiedKey> {
        let mut usual = self.usual.read().signer.clone();
        let mut offered = hello.alpn().into_iter().flatten();
        if offered.any(|protocol| protocol == ENDORSEMENTS_PROTOCOL) {
            Arc::make_mut(&mut usual)
                .cert
                .extend_from_slice(&self.endorsements.read());
        }
        usual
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
        let special = match name {
            "" => self.for_own_address(),
            name => self.for_name(name),
        };
        Some(special.unwrap_or_else(|| self.usual_for(&hello)))
    }
}
