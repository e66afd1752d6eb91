//! Founds the cluster: the first command of every log. Issued only by `init`.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits, names,
    stored::{
        event::{ClusterEvent, Event},
        records::{Cluster, Node},
        state::State,
    },
    values::{
        ids::{NodeId, Sealed},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// The cluster's identity and its first node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Genesis {
    /// Random: the cluster's ID.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub cluster_id: [u8; 16],
    /// The CA certificate, DER.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub ca_cert: Box<[u8]>,
    /// The sealed CA key.
    #[n(2)]
    pub ca_key: Sealed,
    /// The number of the first node; 1, unless the cluster is founded again from a backup.
    #[n(3)]
    pub node: NodeId,
    /// The operator's name for it.
    #[n(4)]
    pub node_name: Box<str>,
    /// The node's site; may be empty.
    #[n(5)]
    pub site: Box<str>,
    /// SHA-256 of the node's public key.
    #[cbor(n(6), with = "minicbor::bytes")]
    pub key_digest: [u8; 32],
}

impl Genesis {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(cluster) = state.cluster() {
            Refusal::AlreadyFounded.unless(cluster.id == self.cluster_id)?;
            return Ok(Decided::done(state.revision(), Vec::new()));
        }
        self.check()?;
        let (cluster, node) = (self.cluster(), self.first_node(now_ms));
        let founded = Event::Cluster(ClusterEvent::ClusterFounded { cluster, node });
        Ok(Decided::done(state.revision(), vec![founded]))
    }

    pub(crate) fn cluster(&self) -> Cluster {
        Cluster {
            id: self.cluster_id,
            ca_cert: self.ca_cert.clone(),
            ca_key: self.ca_key.clone(),
            next_node_id: NodeId(self.node.0.saturating_add(1)),
            removed: Box::default(),
            authorities: None,
            keys: None,
            replacement: None,
            restored_ms: None,
        }
    }

    pub(crate) fn first_node(&self, now_ms: u64) -> Node {
        Node {
            id: self.node,
            name: self.node_name.clone(),
            site: self.site.clone(),
            admitted_ms: now_ms,
            key_digest: self.key_digest,
            address: None,
            witness: false,
            replica: false,
        }
    }

    pub(crate) fn check(&self) -> Result<(), Refusal> {
        require(names::is_name(&self.node_name), Field::Name)?;
        require(names::is_label(&self.site), Field::Site)?;
        let has_certificate = (1..=limits::CERTIFICATE_BYTES).contains(&self.ca_cert.len());
        require(has_certificate, Field::Certificate)?;
        require(is_sealed(&self.ca_key), Field::CaKey)
    }
}
