//! Replaces a node whose log or state is damaged: the same machine continues under a new number, with an empty
//! directory. [`quorate_raft::replacement`] explains how, and when the cluster permits it; this module is the damaged
//! node's part.

use std::collections::BTreeMap;

use quorate_member::{identity, keys, witness};
use quorate_raft::pki::NodeKey;
use quorate_raft::replacement::{ReplacementError, ask};
use quorate_raft::{Identity, NodeInfo, Successor};
use quorate_storage::DataDir;

use super::init::directory_identity;
use super::{BootError, node_info};
use crate::config::Config;

/// The result of asking for a successor.
pub enum ReplacementResult {
    /// The data directory now belongs to the successor. Nothing of the damaged node was deleted.
    Replaced,
    /// The cluster does not permit it now; nothing was changed. Contains the reason.
    NotNow(String),
}

/// Asks the cluster for a successor to this damaged node, and turns the data directory over to it.
///
/// # Errors
/// [`BootError::Refused`] if the cluster will never permit it; see [`BootError`] for the rest.
pub async fn replace(config: &Config) -> Result<ReplacementResult, BootError> {
    let data_dir = DataDir::open(&config.node.data_dir)?;
    let (damaged, peers) = identity::load(&data_dir)?;
    let info = node_info(config)?;
    // Saved before the first call: if the answer is lost, the next request must use the same key.
    let key = identity::successor_key(&data_dir)?;
    let csr_der = key.csr_der()?;
    let successor = match ask(&damaged, &csr_der, &info, &config.connectivity(), &peers).await {
        Ok(successor) => successor,
        Err(ReplacementError::NotNow(why)) => return Ok(ReplacementResult::NotNow(why)),
        Err(ReplacementError::Refused(why)) => return Err(BootError::Refused(why)),
        Err(ReplacementError::Start(error)) => return Err(error.into()),
    };
    tracing::warn!(
        damaged = damaged.node_id,
        successor = successor.node_id,
        "this damaged node continues under a new number; the damaged files are kept in the data directory"
    );
    become_successor(data_dir, damaged, &peers, &key, successor)?;
    Ok(ReplacementResult::Replaced)
}

fn become_successor(
    data_dir: DataDir,
    damaged: Identity,
    peers: &BTreeMap<u64, NodeInfo>,
    key: &NodeKey,
    successor: Successor,
) -> Result<(), BootError> {
    let identity = Identity {
        node_id: successor.node_id,
        certificate_der: successor.certificate_der,
        private_key_der: key.private_key_der(),
        ..damaged
    };
    let directory = data_dir.begin_successor(directory_identity(&identity))?;
    identity::store(&directory, &identity, peers)?;
    keys::pass_on(data_dir.root(), directory.root())?;
    if witness::is_witness(data_dir.root()) {
        witness::mark(directory.root())?;
    }
    Ok(data_dir.give_way_to(directory)?)
}
