//! Lets consensus admit joining nodes through the use cases: join tokens are spent through the log, and certificates
//! are signed with the CA key, which every full node can unseal.

use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use quorate_app::{AdminError, Administrator, JoinAs};
use quorate_core::{JoinTokenId, Level, LevelRule, NodeId, Release, State};
use quorate_raft::pki::{self, ClusterCa, PkiError};
use quorate_raft::{Admission, AdmissionError, Admitted, NodeInfo, NodeKind, Successor};
use quorate_replica::Published;
use quorate_seal::KeyRing;
use zeroize::Zeroizing;

use crate::certificates::validity;
use crate::key_check;

/// Admits nodes on behalf of the cluster.
///
/// Consensus needs this before there is an administrator, so the administrator is set later; until then every joining
/// node is told to retry. Whether a node was removed is answered from the start.
pub struct Admissions {
    published: Arc<Published>,
    keys: Arc<KeyRing>,
    administrator: OnceLock<Arc<Administrator>>,
}

impl Admissions {
    pub fn new(published: Arc<Published>, keys: Arc<KeyRing>) -> Arc<Self> {
        Arc::new(Admissions {
            published,
            keys,
            administrator: OnceLock::new(),
        })
    }

    /// Sets the administrator; from now on join tokens can be spent.
    pub fn serve_with(&self, administrator: Arc<Administrator>) {
        // A second call would pass the same administrator.
        let _ = self.administrator.set(administrator);
    }

    fn administrator(&self) -> Result<&Arc<Administrator>, AdmissionError> {
        self.administrator
            .get()
            .ok_or_else(|| AdmissionError::Unavailable("this node is still starting".to_owned()))
    }

    /// The authority that signs, if this node can unseal its key.
    pub fn authority(&self) -> Result<ClusterCa, AdmissionError> {
        let administrator = self.administrator()?;
        let unavailable = |why: String| AdmissionError::Unavailable(why);
        let state = administrator.state();
        let cluster = state
            .cluster()
            .ok_or_else(|| unavailable("the cluster has not been initialised yet".to_owned()))?;
        let key = administrator.cluster.ca_key();
        let key = key.map_err(|error| unavailable(error.to_string()))?;
        ClusterCa::load(cluster.id, &cluster.ca_cert, &key).map_err(|error| unavailable(error.to_string()))
    }
}

#[async_trait]
impl Admission for Admissions {
    async fn token_secret(&self, token_id: u64) -> Option<Zeroizing<[u8; 32]>> {
        let administrator = self.administrator.get()?;
        administrator.cluster.join_token_secret(JoinTokenId(token_id))
    }

    fn has_token(&self, token_id: u64, now_ms: u64) -> bool {
        let state = self.published.state();
        let token = state.join_token(JoinTokenId(token_id));
        token.is_some_and(|token| now_ms < token.expires_ms)
    }

    fn secrets_digest(&self) -> Vec<u8> {
        key_check::digest(&self.keys)
    }

    async fn admit(
        &self,
        token_id: u64,
        csr_der: &[u8],
        node: &NodeInfo,
        introduction: &[u8],
        kind: NodeKind,
    ) -> Result<Admitted, AdmissionError> {
        let administrator = self.administrator()?;
        knows_level(&Release::from_bytes(introduction), administrator.state().level())?;
        if node.is_outbound_only() {
            may_only_dial_out(kind == NodeKind::Replica, administrator.state().level())?;
        }
        let authority = self.authority()?;
        let key_digest = pki::key_digest_of(csr_der).map_err(unusable)?;
        let kind = match kind {
            NodeKind::Voter => JoinAs::Voter,
            NodeKind::Witness => JoinAs::Witness,
            NodeKind::Replica => JoinAs::Replica,
        };
        let id = administrator
            .cluster
            .admit_node(JoinTokenId(token_id), &node.name, &node.site, key_digest, kind)
            .await
            .map_err(turned_away)?;
        let state = administrator.state();
        Ok(Admitted {
            node_id: id.0,
            certificate_der: certify(&authority, &state, id, csr_der, node)?,
            ca_der: authority.certificate_der().to_vec(),
            cluster_id: state.cluster().map(|cluster| cluster.id).unwrap_or_default(),
            secrets: match kind {
                JoinAs::Witness => Zeroizing::default(),
                JoinAs::Voter | JoinAs::Replica => Zeroizing::new(self.keys.to_text().as_bytes().to_vec()),
            },
        })
    }

    async fn succeed(&self, damaged: u64, csr_der: &[u8], node: &NodeInfo) -> Result<Successor, AdmissionError> {
        let administrator = self.administrator()?;
        if node.is_outbound_only() {
            may_only_dial_out(self.is_replica(damaged), administrator.state().level())?;
        }
        let authority = self.authority()?;
        let key_digest = pki::key_digest_of(csr_der).map_err(unusable)?;
        let id = administrator
            .cluster
            .admit_successor(NodeId(damaged), key_digest)
            .await
            .map_err(turned_away)?;
        Ok(Successor {
            node_id: id.0,
            certificate_der: certify(&authority, &administrator.state(), id, csr_der, node)?,
        })
    }

    fn takes_place_of(&self, node_id: u64) -> Option<u64> {
        let state = self.published.state();
        let last = state.cluster()?.replacement?;
        (last.successor.0 == node_id && !last.completed).then_some(last.damaged.0)
    }

    fn is_witness(&self, node_id: u64) -> bool {
        !self.published.state().is_full_node(NodeId(node_id))
    }

    fn is_replica(&self, node_id: u64) -> bool {
        self.published.state().is_replica(NodeId(node_id))
    }

    fn may_be_outbound_only(&self, node_id: u64) -> bool {
        may_only_dial_out(self.is_replica(node_id), self.published.state().level()).is_ok()
    }

    fn is_paced(&self, node_id: u64) -> bool {
        self.published.state().is_paced(NodeId(node_id))
    }

    fn is_name_of_another(&self, node_id: u64, name: &str) -> bool {
        let state = self.published.state();
        let named = || state.nodes().filter(|node| *node.name == *name);
        named().next().is_some() && named().all(|node| node.id.0 != node_id)
    }

    fn is_removed(&self, node_id: u64) -> bool {
        let state = self.published.state();
        state.cluster().is_some_and(|it| it.removed.contains(&NodeId(node_id)))
    }
}

/// Turns a node away before it spends its join token if it could not read the cluster's log.
fn knows_level(release: &Release, in_force: Level) -> Result<(), AdmissionError> {
    match release.level >= in_force {
        true => Ok(()),
        false => Err(AdmissionError::Refused(format!(
            "the node has version {}, which does not support cluster level {in_force}; install the version \
             that the other nodes run, then join again with the same join token",
            release.version
        ))),
    }
}

fn may_only_dial_out(is_replica: bool, in_force: Level) -> Result<(), AdmissionError> {
    let why = if !is_replica {
        "only a replica can run without a cluster port; remove cluster.outbound_only"
    } else if !in_force.has(LevelRule::OutboundOnlyReplicas) {
        "a replica without a cluster port needs cluster level 6; upgrade all nodes, and run `quorate upgrade finalize`"
    } else {
        return Ok(());
    };
    Err(AdmissionError::Refused(why.to_owned()))
}

/// The admission has just been committed, so the time of the state is that of the cluster.
fn certify(
    authority: &ClusterCa,
    state: &State,
    id: NodeId,
    csr_der: &[u8],
    node: &NodeInfo,
) -> Result<Vec<u8>, AdmissionError> {
    let (names, validity) = (certificate_names(node), validity(state.level(), state.stamp().ms));
    authority.issue(id.0, csr_der, &names, validity).map_err(unusable)
}

fn unusable(error: PkiError) -> AdmissionError {
    AdmissionError::Refused(format!("the certificate request cannot be used: {error}"))
}

/// The host names and addresses at which HTTPS clients may reach the node, for its certificate.
pub fn certificate_names(node: &NodeInfo) -> Vec<String> {
    let mut names: Vec<String> = [&node.https, &node.cluster]
        .into_iter()
        .filter_map(|address| quorate_outbound::host_and_port(address))
        .map(|(host, _)| host.to_owned())
        .chain(["localhost".to_owned()])
        .collect();
    names.sort();
    names.dedup();
    names
}

fn turned_away(error: AdminError) -> AdmissionError {
    use quorate_core::Refusal;
    match error {
        AdminError::Refused(Refusal::Expired | Refusal::NotFound) => AdmissionError::Expired,
        AdminError::Refused(Refusal::Spent) => AdmissionError::Spent,
        AdminError::Refused(Refusal::NotYet) => AdmissionError::Unavailable(Refusal::NotYet.to_string()),
        AdminError::NameTaken => AdmissionError::Refused(
            "another node has this name; choose a different one, or free it on a member with `quorate remove NAME`"
                .to_owned(),
        ),
        AdminError::Refused(other) => AdmissionError::Refused(other.to_string()),
        other => AdmissionError::Unavailable(other.to_string()),
    }
}
