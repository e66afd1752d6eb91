//! A node's signature over a head at which an audit segment ends. Issued by that node, for the newest such head and for
//! the checkpoint.
//!
//! Caveat: the core cannot check the signature, nor who proposed it. Auditors check it against the cluster's CA. A
//! false signature shows there and hides nothing, because the other nodes' signatures are next to it.

use minicbor::{Decode, Encode};

use crate::{
    audit::{Head, HeadSignature},
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        state::State,
    },
    values::{
        ids::NodeId,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// A signed head. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SignHead {
    /// The node that signed.
    #[n(0)]
    pub node: NodeId,
    /// The number of records that the head covers.
    #[n(1)]
    pub records: u64,
    #[cbor(n(2), with = "minicbor::bytes")]
    pub head: Head,
    /// The signature, and the certificate to check it with.
    #[n(3)]
    pub signature: HeadSignature,
}

impl SignHead {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        state.node(self.node).ok_or(Refusal::NotFound)?;
        // The head was pruned meanwhile, or the node's audit differs from the cluster's.
        Refusal::NotFound.unless(state.audit().boundary(self.records) == Some(self.head))?;
        let has_certificate = (1..=limits::CERTIFICATE_BYTES).contains(&self.signature.certificate.len());
        let has_signature = (1..=limits::SIGNATURE_BYTES).contains(&self.signature.signature.len());
        require(has_certificate && has_signature, Field::Certificate)?;
        let known = state.audit().signature(self.records, self.node);
        let events = match known.is_some_and(|known| **known == self.signature) {
            true => Vec::new(),
            false => vec![Event::Cluster(ClusterEvent::HeadSigned {
                node: self.node,
                records: self.records,
                signature: self.signature.clone(),
            })],
        };
        Ok(Decided::done(state.revision(), events))
    }
}
