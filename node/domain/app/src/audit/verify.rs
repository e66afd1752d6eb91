//! Recomputing the chain and checking the signatures of nodes.

use quorate_core::NodeId;
use quorate_core::audit::{Chain, Head, Verified, Verifier};

use super::AuditError;
use super::walk::Walk;
use crate::ports::HeadSigner;

/// The result for an intact chain.
#[derive(Debug, Clone, PartialEq)]
pub struct VerifiedAudit {
    pub chain: Verified,
    pub signed: Vec<SignedHead>,
}

/// A node's signature over a head.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedHead {
    /// The number of records that the head covers.
    pub records: u64,
    pub head: Head,
    pub node: NodeId,
    /// Whether this node signed this head, according to a certificate of the cluster.
    pub good: bool,
}

/// Holds only one segment in memory at a time, so that a small node can verify years of records.
pub(super) fn verify(
    walk: &Walk,
    expected_head: Option<Head>,
    signer: &dyn HeadSigner,
) -> Result<VerifiedAudit, AuditError> {
    let chain = walk.chain();
    let mut verifier = Verifier::from(chain.checkpoint());
    for (number, _) in chain.seals() {
        verifier.segment(&*walk.segment(number)?)?;
    }
    for (_, record) in chain.open_records() {
        verifier.record(record)?;
    }
    Ok(VerifiedAudit {
        chain: verifier.finish(expected_head.unwrap_or(chain.head()))?,
        // The verified chain passes through every boundary in the state; otherwise it would not end in this head.
        signed: signed_heads(chain, signer),
    })
}

pub(super) fn signed_heads(chain: &Chain, signer: &dyn HeadSigner) -> Vec<SignedHead> {
    let signed = chain.signatures().filter_map(|(records, node, signature)| {
        let head = chain.boundary(records)?;
        Some(SignedHead {
            records,
            head,
            node,
            good: signer.signer(records, &head, signature) == Some(node),
        })
    });
    signed.collect()
}
