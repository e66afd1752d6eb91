//! Joining: how a machine that has only a token becomes a node.
//!
//! ```text
//! joiner                                            any node of the cluster
//!   TLS 1.3, ALPN quorate-join/2; the server's chain must lead to the pinned authority
//!   request {token id, CSR, description}, proof   →  quorum? token readable here? else a referral
//!                                                    proof right?
//!   listens on its cluster port                   ←  callback to the advertised address
//!   clock right? application key fits?            ←  offer {time, digest of the secrets}
//!   accepts                                       →  Admission::admit: spend the token through
//!                                                    the log, choose an id, sign the CSR
//!   proof right?                                  ←  grant {id, certificate, secrets, peers}, proof
//! ```
//!
//! Releases up to 0.3 speak `quorate-join/1`, which has no referral, callback or offer. Both sides still support it.
//!
//! The private key never leaves the joining node. The application's secrets are sent only after the joining node's
//! proof, within the session that the proof is bound to. The rest (learner, catching up, voter) is ordinary consensus:
//! [`crate::Raft::enter`].

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

mod callback;
mod client;
mod pinned;
mod proof;
pub(crate) mod server;
mod token;

pub use client::{Joiner, join};
pub use token::{Token, TokenError};

use crate::node::Identity;

use crate::NodeInfo;

/// The application's decisions about joins and removals, on the node that serves the request.
#[async_trait::async_trait]
pub trait Admission: Send + Sync + 'static {
    /// The secret of a token that is known, unused and not expired.
    async fn token_secret(&self, token_id: u64) -> Option<Zeroizing<[u8; 32]>>;

    /// Whether a token exists and is valid at this time, in ms since 1970, even if this node cannot read its secret.
    fn has_token(&self, _token_id: u64, _now_ms: u64) -> bool {
        false
    }

    /// Identifies [`Admitted::secrets`] without revealing them, so that a joining node can check that they will fit.
    fn secrets_digest(&self) -> Vec<u8> {
        Vec::new()
    }

    /// Marks the token as used through the log, picks the node id and signs the CSR (PKCS #10, DER, its self-signature
    /// already verified). Called only after the mutual proof. A witness must get no secrets.
    ///
    /// # Errors
    /// Why the joining node is turned away, in words that it is shown.
    async fn admit(
        &self,
        token_id: u64,
        csr_der: &[u8],
        node: &NodeInfo,
        introduction: &[u8],
        kind: NodeKind,
    ) -> Result<Admitted, AdmissionError>;

    /// Gives a damaged member, which has shown its certificate, a new id for the key in the CSR, and signs the CSR.
    /// Called only on the leader, and only while a quorum of the voters is in order without the damaged one.
    ///
    /// # Errors
    /// As for [`Admission::admit`].
    async fn succeed(&self, damaged: u64, csr_der: &[u8], node: &NodeInfo) -> Result<Successor, AdmissionError>;

    /// The node whose place `node_id` takes, until it has taken it: see [`crate::replacement`]. Must not block.
    fn takes_place_of(&self, node_id: u64) -> Option<u64>;

    /// Whether this node is a witness, or may be one as far as is known here. Must not block.
    fn is_witness(&self, node_id: u64) -> bool;

    /// Whether this node must not vote: it stays a learner, or becomes one. Must not block.
    fn is_replica(&self, _node_id: u64) -> bool {
        false
    }

    /// Whether this node is a replica, and every member accepts tunnels. Must not block.
    fn may_be_outbound_only(&self, node_id: u64) -> bool {
        self.is_replica(node_id)
    }

    /// Whether this node is a replica, and every member knows that idle paths to replicas carry little. Must not block.
    fn is_paced(&self, _node_id: u64) -> bool {
        false
    }

    /// Whether another node was admitted under this name, and this one was not. Must not block.
    fn is_name_of_another(&self, _node_id: u64, _name: &str) -> bool {
        false
    }

    /// Whether this id was removed permanently. Checked on each connection and request; must not block.
    fn is_removed(&self, node_id: u64) -> bool;
}

/// What a machine joins as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeKind {
    /// A full node that will vote.
    Voter,
    /// A voter that gets no secrets.
    Witness,
    /// A full node that stays a learner.
    Replica,
}

/// What a joining node is given.
#[derive(Clone)]
pub struct Admitted {
    /// Its new id.
    pub node_id: u64,
    /// Its certificate (DER).
    pub certificate_der: Vec<u8>,
    /// The CA's certificate (DER).
    pub ca_der: Vec<u8>,
    /// The cluster's id.
    pub cluster_id: [u8; 16],
    /// The application's secrets for the new node (the key ring), opaque here.
    pub secrets: Zeroizing<Vec<u8>>,
}

/// The identity of a damaged node's successor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Successor {
    /// Its new id.
    pub node_id: u64,
    /// Its new certificate (DER).
    pub certificate_der: Vec<u8>,
}

/// Why a joining node was turned away.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AdmissionError {
    /// The token was already used.
    #[error("the token was already used")]
    Spent,
    /// The token expired or was never issued.
    #[error("the token has expired or does not exist")]
    Expired,
    /// The cluster cannot decide at present.
    #[error("the cluster cannot admit a node now: {0}")]
    Unavailable(String),
    /// Any other reason.
    #[error("{0}")]
    Refused(String),
}

/// The result of a successful join.
pub struct Joined {
    /// The new node's identity, key included.
    pub identity: Identity,
    /// The application's secrets.
    pub secrets: Zeroizing<Vec<u8>>,
    /// The cluster's members, for the first contact.
    pub peers: BTreeMap<u64, NodeInfo>,
}

/// Why a join failed.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    /// Nobody answers there.
    #[error("cannot reach {address}: {problem}")]
    Unreachable {
        /// The address tried.
        address: String,
        /// What happened.
        problem: String,
    },
    /// The node there does not belong to the cluster that issued the token.
    #[error(
        "the node at {address} is not in the cluster that issued this token, or the CA was rotated since; \
         otherwise the connection may be intercepted"
    )]
    WrongCluster {
        /// The address tried.
        address: String,
    },
    /// The node there has a certificate that has expired by this machine's clock.
    #[error(
        "the certificate of the node at {address} has expired by this machine's clock; correct the clock, or join \
         through another node"
    )]
    CertificateExpired {
        /// The address tried.
        address: String,
    },
    /// The token has expired by this machine's clock, and the cluster has not said otherwise.
    #[error(
        "the token has expired; check this machine's clock, or create a new token with `quorate join-token create`"
    )]
    Expired,
    /// The token is valid, but has expired by this machine's clock.
    #[error("this machine's clock is {ahead_s} s ahead of the cluster's; correct it, then run the same command again")]
    ClockAhead {
        /// By how many seconds.
        ahead_s: u64,
    },
    /// The cluster does not reach this machine.
    #[error(
        "the cluster cannot reach this machine at {address}: {problem}\nCheck cluster.advertise and cluster.listen, \
         open {port} to this machine, then run the same command again. A replica needs no open port if it has \
         cluster.outbound_only"
    )]
    NoCallback {
        /// The advertised address.
        address: String,
        /// What happened there.
        problem: String,
        /// The port to open, with its protocols.
        port: String,
    },
    /// This machine cannot become a node as it is.
    #[error("{0}")]
    Unfit(String),
    /// No member can admit a node at present. Has one line for each member that was tried.
    #[error("{0}\nRun `quorate status` on a node. When the cluster is healthy, run the same command again")]
    Unavailable(String),
    /// The cluster turned this node away.
    #[error("the cluster refused: {0}")]
    Refused(String),
    /// The answer violates the protocol.
    #[error("protocol error: {0}")]
    Protocol(String),
}
