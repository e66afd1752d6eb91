//! Who a node is: its public description in the membership, and its private identity.

use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::Trust;

/// What every node knows of every other node: part of the replicated membership.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    /// The operator's name for the node. The leader refuses one that another node has.
    pub name: String,
    /// The site where the node is; nodes of one site may fail together.
    pub site: String,
    /// `host:port` where peers reach the node's consensus transport. Empty for a replica that only dials out.
    pub cluster: String,
    /// `host:port` (UDP) where the node answers RADIUS.
    pub radius: String,
    /// `host:port` (TCP) where the node answers HTTPS.
    pub https: String,
}

impl NodeInfo {
    /// Whether the node has no cluster port, and is called back through its own tunnels.
    #[must_use]
    pub fn is_outbound_only(&self) -> bool {
        self.cluster.is_empty()
    }
}

/// What a node proves its identity to its peers with.
#[derive(Clone)]
pub struct Identity {
    /// The cluster the node belongs to.
    pub cluster_id: [u8; 16],
    /// The node's id, which is also in its certificate.
    pub node_id: u64,
    /// X.509 certificate (DER) issued by the cluster's CA.
    pub certificate_der: Vec<u8>,
    /// PKCS #8 private key (DER) of that certificate.
    pub private_key_der: Zeroizing<Vec<u8>>,
    /// The certificate (DER) of the CA that issued it.
    pub ca_der: Vec<u8>,
    /// What else the node accepts from its peers.
    pub trust: Trust,
}

impl std::fmt::Debug for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Identity")
            .field("node_id", &self.node_id)
            .finish_non_exhaustive()
    }
}
