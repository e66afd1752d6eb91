//! Signs the audit's heads with the key of this node's certificate, and checks signatures of all nodes against the
//! cluster's CAs. A signature stays good after its certificate has expired.

use quorate_app::HeadSigner;
use quorate_core::NodeId;
use quorate_core::audit::{Head, HeadSignature, head_statement};
use quorate_raft::Identity;
use quorate_raft::signing::{NodeSigner, signer_of};

use super::Certificates;

impl HeadSigner for Certificates {
    fn sign(&self, records: u64, head: &Head) -> Option<HeadSignature> {
        sign_head(&self.identity(), records, head)
    }

    fn signer(&self, records: u64, head: &Head, signature: &HeadSignature) -> Option<NodeId> {
        let state = self.published.state();
        let cluster = state.cluster()?;
        let statement = head_statement(&cluster.id, records, head);
        let HeadSignature { signature, certificate } = signature;
        cluster
            .authorities_of_head(records)
            .find_map(|ca| signer_of(&cluster.id, ca, certificate, &statement, signature))
            .map(NodeId)
    }
}

/// A node's signature of the head over this many records. `None` if its key is unusable.
pub fn sign_head(who: &Identity, records: u64, head: &Head) -> Option<HeadSignature> {
    let signer = NodeSigner::new(who).ok()?;
    let statement = head_statement(&who.cluster_id, records, head);
    Some(HeadSignature {
        signature: signer.sign(&statement)?.into(),
        certificate: signer.certificate_der().into(),
    })
}
