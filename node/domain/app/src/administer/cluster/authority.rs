//! The cluster's certificate authority: its rotation, and certificates for nodes that cannot renew theirs.
//!
//! A rotation has three steps, and each waits until every node has the one before on its disk: all trust the new
//! authority before it signs, and all have its certificates before the old one is refused.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use quorate_core::command::{AdministerAuthority, AuthorityStep};
use quorate_core::{Actor, Cluster, Command, Level, NextAuthority, NodeId, Permission, Sealed};
use quorate_message::{Message, msg};
use quorate_signing::pem;
use sha2::{Digest, Sha256};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use super::ClusterOperations;
use crate::administer::AdminError;
use crate::cluster::aad::ca_key_aad;
use crate::limits;
use crate::ports::Member;

/// The operations that need X.509 or the other nodes. Errors are English sentences.
#[async_trait]
pub trait Certifier: Send + Sync + 'static {
    /// The certificate and the key (DER) of a new authority.
    ///
    /// # Errors
    /// The system provides no randomness.
    fn new_authority(&self) -> Result<(Vec<u8>, Zeroizing<Vec<u8>>), String>;

    /// The certificate by which one authority vouches for its successor. Each comes as its certificate and key (DER).
    ///
    /// # Errors
    /// A certificate or a key cannot be read.
    fn endorse(&self, issuer: [&[u8]; 2], successor: [&[u8]; 2]) -> Result<Vec<u8>, String>;

    /// The name in the subject of a node's certificates.
    fn subject_of(&self, node: NodeId) -> String;

    /// The member that made a request, and its new certificate followed by the trusted authorities; both in PEM.
    ///
    /// # Errors
    /// The request is not from a member, or this node cannot sign.
    fn certify(&self, request: &str) -> Result<(NodeId, String), String>;

    /// What the members that answer have on their disks.
    async fn holdings(&self) -> BTreeMap<NodeId, CertificateReport>;
}

/// A node's certificate and what it trusts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificateReport {
    /// SHA-256 of each authority's certificate, that of its own issuer first.
    pub authorities: Vec<[u8; 32]>,
    /// In ms since 1970.
    pub expires_ms: u64,
}

/// SHA-256 of a certificate (DER).
#[must_use]
pub fn certificate_fingerprint(certificate: &[u8]) -> [u8; 32] {
    Sha256::digest(certificate).into()
}

/// The certificates of the authorities that the cluster trusts. The one that signs comes first.
#[must_use]
pub fn trusted_pem(cluster: &Cluster) -> String {
    let trusted = std::iter::once(&*cluster.ca_cert).chain(cluster.other_authority());
    trusted.map(|ca| pem("CERTIFICATE", ca)).collect()
}

impl ClusterOperations {
    /// Begins a rotation: creates an authority that the nodes trust besides the one that signs.
    ///
    /// # Errors
    /// [`AdminError::Authority`] during a rotation.
    pub async fn rotate_authority(&self, actor: Actor, certifier: &dyn Certifier) -> Result<(), AdminError> {
        let cluster = self.founded_cluster()?;
        if cluster.other_authority().is_some() {
            return Err(AdminError::Authority(msg::ca_rotation_in_progress()));
        }
        let (certificate, new_key) = certifier.new_authority().map_err(refused)?;
        let [key, _] = self.ca_keys(&cluster)?;
        let next = NextAuthority {
            certificate: certificate.into(),
            key_at: u16::try_from(key.len()).expect("invariant: sealed fields are small"),
        };
        let both = self.seal_ca_keys(&cluster, &Zeroizing::new([&key[..], &new_key[..]].concat()));
        self.take_step(actor, &cluster, AuthorityStep::Prepare(next, both))
            .await
    }

    /// Lets the new authority sign, and retires the old one. With `force`, nodes that are down are left behind. After
    /// an error, another call continues where this one stopped.
    ///
    /// # Errors
    /// [`AdminError::Authority`] without a rotation, or if a node is not ready.
    pub async fn finish_authority(
        &self,
        actor: Actor,
        certifier: &dyn Certifier,
        force: bool,
    ) -> Result<(), AdminError> {
        let deadline = Instant::now() + limits::AUTHORITY_PATIENCE;
        // The rotation may have begun on another node a moment ago.
        self.submitter.replica.barrier(deadline).await?;
        let cluster = self.founded_cluster()?;
        if cluster.other_authority().is_none() {
            return Err(AdminError::Authority(msg::no_ca_rotation()));
        }
        let next = cluster.next_authority();
        let new = certificate_fingerprint(next.map_or(&cluster.ca_cert, |next| &next.certificate));
        if let Some(next) = next {
            self.until_all_hold(certifier, force, deadline, |held| held.authorities.contains(&new))
                .await?;
            let [old_key, key] = self.ca_keys(&cluster)?;
            let endorse = || certifier.endorse([&cluster.ca_cert[..], &old_key[..]], [&next.certificate[..], &key[..]]);
            let endorsed = (self.submitter.state().level() >= Level::FOURTH).then(endorse);
            let endorsed = endorsed.transpose().map_err(refused)?.map(Vec::into_boxed_slice);
            let step = AuthorityStep::Switch(self.seal_ca_keys(&cluster, &key), endorsed);
            self.take_step(actor, &cluster, step).await?;
        }
        let has_certificate = |held: &CertificateReport| held.authorities.first() == Some(&new);
        self.until_all_hold(certifier, force, deadline, has_certificate).await?;
        self.take_step(actor, &cluster, AuthorityStep::Retire).await
    }

    /// Answers a member's request with a certificate. That member may be what a quorum is lacking, so root on this
    /// machine, who has the application key anyway, gets one without a quorum, and then without an audit record.
    ///
    /// # Errors
    /// [`AdminError::Authority`] if the request is not that of a member.
    pub async fn certify_node(
        &self,
        actor: Actor,
        certifier: &dyn Certifier,
        request: &str,
    ) -> Result<(NodeId, String), AdminError> {
        actor.permit(&self.submitter.state(), Permission::ManageCluster)?;
        let deadline = Instant::now() + limits::AUTHORITY_QUORUM;
        let has_quorum = self.submitter.replica.barrier(deadline).await.is_ok();
        let cluster = self.founded_cluster()?;
        let (node, certificates) = certifier.certify(request).map_err(refused)?;
        match (has_quorum, actor) {
            (true, _) => self.take_step(actor, &cluster, AuthorityStep::Certify(node)).await?,
            (false, Actor::Root { uid }) => {
                tracing::warn!(%node, uid, "issued a node certificate without a quorum; it is not in the audit");
            }
            (false, _) => return Err(AdminError::NoQuorum),
        }
        Ok((node, certificates))
    }

    /// The key that signs, and that of the next authority, which is empty if there is none.
    pub(super) fn ca_keys(&self, cluster: &Cluster) -> Result<[Zeroizing<Vec<u8>>; 2], AdminError> {
        let aad = ca_key_aad(&cluster.id);
        let both = self.submitter.open(aad.field, aad.record, &cluster.ca_key)?;
        Ok(cluster.split_ca_keys(&both).map(|key| Zeroizing::new(key.to_vec())))
    }

    async fn until_all_hold(
        &self,
        certifier: &dyn Certifier,
        force: bool,
        deadline: Instant,
        is_ready: impl Fn(&CertificateReport) -> bool,
    ) -> Result<(), AdminError> {
        loop {
            let holdings = certifier.holdings().await;
            let lags = |node: NodeId| !holdings.get(&node).is_some_and(&is_ready);
            match self.obstacle_to_step(force, lags) {
                None => return Ok(()),
                Some(obstacle) if Instant::now() >= deadline => return Err(obstacle),
                Some(_) => sleep(limits::AUTHORITY_PAUSE).await,
            }
        }
    }

    /// A node that was admitted and has not started yet counts as down.
    fn obstacle_to_step(&self, force: bool, lags: impl Fn(NodeId) -> bool) -> Option<AdminError> {
        let (state, status) = (self.submitter.state(), self.submitter.replica.status());
        for node in state.nodes().filter(|node| lags(node.id)) {
            let name = &node.name;
            let answers = |member: &Member| member.id == node.id && member.release.is_some();
            if status.members.iter().any(answers) {
                return Some(AdminError::Authority(msg::node_lacks_new_ca(name)));
            }
            if !force {
                return Some(AdminError::Authority(msg::node_holds_up_ca_rotation(name)));
            }
        }
        (!status.survives(|member| lags(member.id))).then_some(AdminError::NoQuorum)
    }

    async fn take_step(&self, actor: Actor, cluster: &Cluster, step: AuthorityStep) -> Result<(), AdminError> {
        let command = Command::AdministerAuthority(AdministerAuthority {
            request: self.submitter.request(),
            actor,
            node: self.submitter.node,
            known: cluster.all_authorities().count() as u64,
            step,
        });
        self.submitter.execute(&command).await
    }

    fn seal_ca_keys(&self, cluster: &Cluster, keys: &[u8]) -> Sealed {
        let aad = ca_key_aad(&cluster.id);
        self.submitter.seal(aad.field, aad.record, keys)
    }

    fn founded_cluster(&self) -> Result<Arc<Cluster>, AdminError> {
        self.submitter.state().cluster().cloned().ok_or(AdminError::NoQuorum)
    }
}

fn refused(why: String) -> AdminError {
    AdminError::Authority(Message::verbatim(why))
}
