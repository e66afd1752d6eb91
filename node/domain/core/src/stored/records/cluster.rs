use minicbor::{Decode, Encode};

use super::Authorities;
use crate::values::ids::{NodeId, Sealed};

/// The cluster's identity and certificate authority.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Cluster {
    /// Random, chosen by `init`.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub id: [u8; 16],
    /// The certificate of the CA that signs, DER.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub ca_cert: Box<[u8]>,
    /// The sealed CA key, with which every full node can sign certificates; then that of the next CA, if any.
    #[n(2)]
    pub ca_key: Sealed,
    /// The number that the next joiner gets.
    #[n(3)]
    pub next_node_id: NodeId,
    /// The numbers of removed nodes, ascending; they are never reused.
    #[n(4)]
    pub removed: Box<[NodeId]>,
    /// The last damaged node that got a successor.
    #[n(5)]
    pub replacement: Option<Replacement>,
    /// The application keys in use; none until the first rotation.
    #[n(7)]
    pub keys: Option<super::KeysInUse>,
    /// When the cluster was founded again from a backup, in ms since 1970; none if it never was.
    #[n(6)]
    pub restored_ms: Option<u64>,
    /// None until the CA is rotated for the first time.
    #[n(12)]
    pub authorities: Option<Authorities>,
}

impl Cluster {
    /// The number of the application key that seals.
    pub fn current_key(&self) -> u32 {
        self.keys.as_ref().map_or(self.ca_key.key(), |keys| keys.current)
    }

    /// Adds a node to the removed ones.
    pub(crate) fn mark_removed(&mut self, node: NodeId) {
        let mut removed = self.removed.to_vec();
        if let Err(place) = removed.binary_search(&node) {
            removed.insert(place, node);
        }
        self.removed = removed.into();
    }
}

/// A damaged node, and the successor that takes its place: the same machine under a new number, or a spare.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Replacement {
    /// The number of the damaged node.
    #[n(0)]
    pub damaged: NodeId,
    /// The number of the successor.
    #[n(1)]
    pub successor: NodeId,
    /// When the successor was admitted, in ms since 1970.
    #[n(2)]
    pub admitted_ms: u64,
    /// Whether the successor votes and the damaged node is fenced off.
    #[n(3)]
    pub completed: bool,
}

/// An admitted node. Its addresses are in the membership, not here.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Node {
    /// Its number.
    #[n(0)]
    pub id: NodeId,
    /// The operator's name for it.
    #[n(1)]
    pub name: Box<str>,
    /// The site where it is located; may be empty.
    #[n(2)]
    pub site: Box<str>,
    /// When it was admitted, in ms since 1970.
    #[n(3)]
    pub admitted_ms: u64,
    /// SHA-256 of the public key that it was admitted with: the same joiner asking again gets the same number.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub key_digest: [u8; 32],
    /// Its cluster address when the leader last looked, only for the audit of changes. Since level 4.
    #[n(5)]
    pub address: Option<Box<str>>,
    /// Whether it only votes and keeps the log. It has no application key, and must be sent no secret.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub witness: bool,
    /// Whether it is a full node that must not vote or lead. Since level 4.
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub replica: bool,
}

/// The latest turn to restart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct RestartTurn {
    /// How many there have been.
    #[n(0)]
    pub number: u64,
    /// None once it has ended.
    #[n(1)]
    pub holder: Option<NodeId>,
}
