//! Nodes of the cluster that this node left by a recovery, when they call it at its old address.
//!
//! A caller that asks for this node's former name is shown the former certificate. If the caller then proves that it is
//! a node of the former cluster, it is noted and told of the recovery, which stops it. Both sides have shown a
//! certificate of the former authority by then, so an outsider can neither raise the alarm nor stop a node.
//!
//! Such a connection is closed at once. It never carries a request.
//!
//! Caveat: the former certificate is not renewed, and callers cease to believe it when it expires.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rustls::sign::CertifiedKey;
use tokio::time::Instant;

use crate::errors::StartError;
use crate::signing::is_issued_by;
use crate::transport::{credentials, tls};
use crate::{Identity, limits, pki};

/// Why the connection of a former node is closed. It begins with the words that make release 0.2 stop, too.
pub(crate) const RECOVERED: &str = "removed from this cluster by a recovery";

/// The last words of a node that has heard [`RECOVERED`] from the member with this name.
pub(crate) fn farewell(survivor: &str) -> String {
    format!(
        "this node's cluster was replaced by `quorate recover` on {survivor}, so this node must not answer logins any \
         more; keep a copy of its data directory, then empty it and run `quorate join`"
    )
}

/// The cluster that this node belonged to before it was recovered.
pub struct PreviousCluster {
    identity: Identity,
    server_name: String,
    certificate: Arc<CertifiedKey>,
    names: BTreeMap<u64, String>,
    /// When each node called last.
    calls: Mutex<BTreeMap<u64, Instant>>,
}

impl PreviousCluster {
    /// `identity` is the one that this node had, and `names` are those of the members that it knew.
    ///
    /// # Errors
    /// When the identity is unusable.
    pub fn new(identity: Identity, names: BTreeMap<u64, String>) -> Result<Self, StartError> {
        Ok(Self {
            server_name: tls::server_name(&identity, identity.node_id),
            certificate: credentials::certified_key(&identity).map_err(tls::unusable)?,
            identity,
            names,
            calls: Mutex::default(),
        })
    }

    /// The names of the former nodes that have called within [`limits::FORMER_NODE_ALARM_MS`].
    #[must_use]
    pub fn recent_callers(&self) -> Vec<String> {
        self.recent_calls().keys().map(|node| self.name(*node)).collect()
    }

    /// The former certificate, if a caller asks for the name in it.
    pub(crate) fn certificate_for(&self, server_name: &str) -> Option<Arc<CertifiedKey>> {
        (server_name == self.server_name).then(|| self.certificate.clone())
    }

    /// The former node that a certificate stands for, even if it has expired.
    pub(crate) fn node_of(&self, certificate_der: &[u8]) -> Option<u64> {
        let is_genuine = self.identity.authorities().any(|ca| is_issued_by(certificate_der, ca));
        pki::node_id_of(&self.identity.cluster_id, certificate_der).filter(|_| is_genuine)
    }

    pub(crate) fn note_call(&self, node: u64, from: SocketAddr) {
        let mut calls = self.recent_calls();
        let has_room = calls.len() < limits::MAX_FORMER_NODES || calls.contains_key(&node);
        if has_room && calls.insert(node, Instant::now()).is_none() {
            tracing::error!(
                name = self.name(node), %from,
                "a node of the cluster from before the recovery was started; \
                 make sure that it is stopped, and empty its data directory"
            );
        }
    }

    fn recent_calls(&self) -> parking_lot::MutexGuard<'_, BTreeMap<u64, Instant>> {
        let mut calls = self.calls.lock();
        calls.retain(|_, at| at.elapsed() < Duration::from_millis(limits::FORMER_NODE_ALARM_MS));
        calls
    }

    /// A node may have joined without the survivor's knowledge.
    fn name(&self, node: u64) -> String {
        self.names
            .get(&node)
            .cloned()
            .unwrap_or_else(|| format!("number {node}"))
    }
}
