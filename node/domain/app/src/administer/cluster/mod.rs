//! The cluster itself: its nodes, its certificate authority, upgrades and backups.

mod authority;
mod backups;
mod nodes;
mod upgrade;
#[cfg(test)]
mod upgrade_tests;

use std::sync::Arc;

pub use self::authority::{CertificateReport, Certifier, certificate_fingerprint, trusted_pem};
pub use self::nodes::{FoundingNode, IssuedJoinToken, JoinAs, found_cluster, is_key_of, unseal_ca_keys};
pub use self::upgrade::LevelKeeper;
use super::Submitter;

/// Nodes, the certificate authority, upgrades and backups.
#[derive(Clone)]
pub struct ClusterOperations {
    submitter: Arc<Submitter>,
}

impl ClusterOperations {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
        }
    }
}
