//! The identity that a recovered node had in its previous cluster. It is kept to recognise the nodes of that cluster if
//! they return: see [`quorate_raft::previous_cluster`]. The file contains a private key, so only its owner can read it.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use prometheus::{PullingGauge, Registry};
use quorate_raft::previous_cluster::PreviousCluster;
use quorate_raft::{Identity, NodeInfo, Trust};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::{MemberError, identity};

/// Certificates and the key are DER.
#[derive(Serialize, Deserialize)]
struct Stored {
    cluster_id: [u8; 16],
    node_id: u64,
    certificate: Vec<u8>,
    private_key: Vec<u8>,
    authority: Vec<u8>,
    other_authority: Option<Vec<u8>>,
    names: BTreeMap<u64, String>,
}

/// Saves the identity that the node had and the members that it knew, in the data directory of the new node.
pub fn store(data_dir: &Path, who: &Identity, members: &BTreeMap<u64, NodeInfo>) -> Result<(), MemberError> {
    let stored = Stored {
        cluster_id: who.cluster_id,
        node_id: who.node_id,
        certificate: who.certificate_der.clone(),
        private_key: who.private_key_der.to_vec(),
        authority: who.ca_der.clone(),
        other_authority: who.trust.other_ca_der.clone(),
        names: members.iter().map(|(id, node)| (*id, node.name.clone())).collect(),
    };
    let bytes = Zeroizing::new(serde_json::to_vec(&stored).expect("invariant: this is plain data"));
    identity::write(&file(data_dir), &bytes, 0o600)
}

/// None if this node was not recovered. A damaged file is only logged, because logins do not depend on it.
pub fn load(data_dir: &Path) -> Option<Arc<PreviousCluster>> {
    let file = Some(file(data_dir)).filter(|file| file.exists())?;
    let former = read(&file).inspect_err(|error| {
        tracing::warn!(
            file = %file.display(), %error,
            "cannot read this file; nodes of the cluster from before the recovery will not be recognised"
        );
    });
    former.ok().map(Arc::new)
}

/// Registers the number of former nodes that have called recently.
pub fn register(registry: &Registry, former: Option<Arc<PreviousCluster>>) -> prometheus::Result<()> {
    let callers = move || former.as_ref().map_or(0, |former| former.recent_callers().len()) as f64;
    registry.register(Box::new(PullingGauge::new(
        "quorate_former_nodes",
        "Nodes of the cluster from before a recovery that have called this node within the last hour.",
        Box::new(callers),
    )?))
}

fn read(file: &Path) -> Result<PreviousCluster, Box<dyn std::error::Error>> {
    let stored: Stored = serde_json::from_slice(&Zeroizing::new(fs::read(file)?))?;
    let identity = Identity {
        cluster_id: stored.cluster_id,
        node_id: stored.node_id,
        certificate_der: stored.certificate,
        private_key_der: Zeroizing::new(stored.private_key),
        ca_der: stored.authority,
        trust: Trust {
            other_ca_der: stored.other_authority,
            ..Trust::default()
        },
    };
    Ok(PreviousCluster::new(identity, stored.names)?)
}

fn file(data_dir: &Path) -> PathBuf {
    identity::folder(data_dir).join("former-cluster.json")
}
