//! Nodes: founding the cluster, join tokens, admission, removal, and the CA key that signs certificates.

use std::sync::Arc;
use std::time::Duration;

use quorate_core::command::{
    AdmitSuccessor, CompleteReplacement, DeleteJoinToken, Genesis, IssueJoinToken, RemoveNode, SpendJoinToken,
};
use quorate_core::{Actor, Cluster, Command, JoinTokenId, Node, NodeId, Outcome, Permission, Refusal, Sealed, State};
use quorate_message::msg;
use quorate_seal::{Field, KeyRing, NONCE_LEN};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::ClusterOperations;
use crate::administer::AdminError;
use crate::administer::error::unexpected;
use crate::administer::nodes::{NodeAction, Resilience, Shortfall};
use crate::clients::fields::FieldErrors;
use crate::cluster::aad::ca_key_aad;
use crate::limits;
use crate::ports::{Entropy, random};

/// Permission for one machine to join. The secret is shown only this once.
pub struct IssuedJoinToken {
    pub id: JoinTokenId,
    pub secret: Zeroizing<[u8; limits::JOIN_TOKEN_SECRET_BYTES]>,
    /// Expiry time in ms since 1970; the token is not valid from then on.
    pub expires_ms: u64,
    /// SHA-256 of the CA certificate (DER), by which the joining node verifies the cluster.
    pub ca_fingerprint: [u8; 32],
}

/// What a machine joins as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JoinAs {
    Voter,
    Witness,
    Replica,
}

/// The first node of a new cluster, for the first command of its log.
pub struct FoundingNode<'a> {
    pub cluster_id: [u8; 16],
    pub ca_certificate_der: &'a [u8],
    pub ca_key_der: &'a [u8],
    pub node: NodeId,
    pub name: &'a str,
    pub site: &'a str,
    /// SHA-256 of the node's public key.
    pub key_digest: [u8; 32],
}

/// The command that founds a cluster, with its CA key sealed.
#[must_use]
pub fn found_cluster(keys: &KeyRing, entropy: &dyn Entropy, founding: &FoundingNode<'_>) -> Command {
    let nonce: [u8; NONCE_LEN] = random(entropy);
    let ca_key = keys.seal(nonce, ca_key_aad(&founding.cluster_id), founding.ca_key_der);
    Command::Genesis(Genesis {
        cluster_id: founding.cluster_id,
        ca_cert: founding.ca_certificate_der.into(),
        ca_key: Sealed::from(ca_key),
        node: founding.node,
        node_name: founding.name.into(),
        site: founding.site.into(),
        key_digest: founding.key_digest,
    })
}

/// Whether these keys open the secrets of this state.
#[must_use]
pub fn is_key_of(keys: &KeyRing, state: &State) -> bool {
    let lacks = |key| keys.ids().all(|id| id.0 != key);
    if state.keys().is_some_and(|in_use| lacks(in_use.current)) {
        return false;
    }
    state.cluster().is_some_and(|it| unseal_ca_keys(keys, it).is_some())
}

/// The content of [`Cluster::ca_key`]; none if these keys cannot decrypt it.
#[must_use]
pub fn unseal_ca_keys(keys: &KeyRing, cluster: &Cluster) -> Option<Zeroizing<Vec<u8>>> {
    keys.open(ca_key_aad(&cluster.id), cluster.ca_key.as_bytes()).ok()
}

impl ClusterOperations {
    /// Issues a token that lets one node join within `lifetime`.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn issue_join_token(&self, actor: Actor, lifetime: Duration) -> Result<IssuedJoinToken, AdminError> {
        if lifetime.is_zero() || lifetime > limits::JOIN_TOKEN_LIFETIME_MAX {
            let hint = msg::use_at_most_seven_days();
            return Err(AdminError::field("lifetime", msg::is_out_of_range(), hint));
        }
        let ca_fingerprint = self.ca_fingerprint()?;
        let id = JoinTokenId(self.submitter.random_id());
        let secret = Zeroizing::new(self.submitter.random());
        let lifetime_ms = u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX);
        let expires_ms = self.submitter.clock.now_ms().saturating_add(lifetime_ms);
        let command = Command::IssueJoinToken(IssueJoinToken {
            request: self.submitter.request(),
            actor,
            node: self.submitter.node,
            id,
            secret: self.submitter.seal(Field::JoinTokenSecret, id.0, &*secret),
            expires_ms,
        });
        self.submitter.execute(&command).await?;
        Ok(IssuedJoinToken {
            id,
            secret,
            expires_ms,
            ca_fingerprint,
        })
    }

    /// Deletes a join token. If this succeeds, no node has joined with it, and none will.
    ///
    /// # Errors
    /// [`AdminError`]; it says what to do if the token was used.
    pub async fn delete_join_token(&self, actor: Actor, token: JoinTokenId) -> Result<(), AdminError> {
        let command = Command::DeleteJoinToken(DeleteJoinToken {
            request: self.submitter.request(),
            actor,
            node: self.submitter.node,
            token,
        });
        match self.submitter.execute(&command).await {
            Err(AdminError::Refused(Refusal::Spent)) => {
                let hint = msg::remove_unknown_node();
                Err(AdminError::field("join_token", msg::join_token_used(), hint))
            }
            result => result,
        }
    }

    /// The secret of a join token that is neither used nor expired. The joining node has to prove that it knows it.
    #[must_use]
    pub fn join_token_secret(&self, id: JoinTokenId) -> Option<Zeroizing<[u8; limits::JOIN_TOKEN_SECRET_BYTES]>> {
        let state = self.submitter.state();
        let token = state
            .join_token(id)
            .filter(|token| self.submitter.clock.now_ms() < token.expires_ms)?;
        let secret = self.submitter.open(Field::JoinTokenSecret, id.0, &token.secret).ok()?;
        Some(Zeroizing::new(secret.as_slice().try_into().ok()?))
    }

    /// Uses a join token for a key whose owner has proven that it has the secret. Repeating this with the same key
    /// returns the same node number.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Refused`] if the token has expired or was used.
    pub async fn admit_node(
        &self,
        token: JoinTokenId,
        name: &str,
        site: &str,
        key_digest: [u8; 32],
        kind: JoinAs,
    ) -> Result<NodeId, AdminError> {
        let mut errors = FieldErrors::default();
        errors.check_label("name", name, false);
        errors.check_label("site", site, true);
        errors.finish()?;
        if self.is_name_of_other_member(name, key_digest) {
            return Err(AdminError::NameTaken);
        }
        let command = Command::SpendJoinToken(SpendJoinToken {
            token,
            by: self.submitter.node,
            name: name.into(),
            site: site.into(),
            key_digest,
            witness: kind == JoinAs::Witness,
            replica: kind == JoinAs::Replica,
        });
        self.submit_for_node(&command).await
    }

    /// Gives a damaged node, which has proven its identity, a new number for a new key. Repeating this with the same
    /// key returns the same number.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Refused`] says whether a later retry may help.
    pub async fn admit_successor(&self, damaged: NodeId, key_digest: [u8; 32]) -> Result<NodeId, AdminError> {
        let command = Command::AdmitSuccessor(AdmitSuccessor {
            damaged,
            by: self.submitter.node,
            key_digest,
        });
        self.submit_for_node(&command).await
    }

    /// Fences off the damaged node that this successor has replaced.
    ///
    /// # Errors
    /// [`AdminError`]. The call can be repeated.
    pub async fn complete_replacement(&self, successor: NodeId) -> Result<(), AdminError> {
        let command = Command::CompleteReplacement(CompleteReplacement {
            successor,
            by: self.submitter.node,
        });
        self.submit_for_node(&command).await.map(drop)
    }

    /// Removes a node permanently, unless that would stop logins; see
    /// [`crate::administer::nodes::Nodes::confirmed_resilience`]. Returns when a membership without the node is committed.
    /// The removal is recorded first, so that the leader completes it if this call is interrupted.
    ///
    /// # Errors
    /// [`AdminError`]. The call can be repeated.
    pub async fn remove_node(&self, actor: Actor, node: NodeId, resilience: &Resilience) -> Result<(), AdminError> {
        actor.permit(&self.submitter.state(), Permission::ManageCluster)?;
        if !self.is_removed(node) {
            resilience.after(NodeAction::Remove, node).map_err(removal_refused)?;
            let command = Command::RemoveNode(RemoveNode {
                request: self.submitter.request(),
                actor,
                node: self.submitter.node,
                removed: node,
            });
            match self.submitter.execute(&command).await {
                // A node that has removed itself may be refused by its peers before it applies the entry.
                Ok(()) | Err(AdminError::NotApplied) => {}
                Err(error) => return Err(error),
            }
        }
        let deadline = Instant::now() + limits::REMOVAL_DEADLINE;
        let removed = self.submitter.replica.remove_member(node, deadline).await;
        removed.map_err(|_| AdminError::RemovalNotComplete)
    }

    /// The nodes that were admitted, but have never started. Each still has its name.
    #[must_use]
    pub fn not_started(&self) -> Vec<Arc<Node>> {
        let (state, members) = (self.submitter.state(), self.submitter.replica.status().members);
        // A replaced node leaves the membership a moment before its record is deleted.
        let replaced = state.cluster().and_then(|cluster| Some(cluster.replacement?.damaged));
        let is_absent = |node: &&Arc<Node>| Some(node.id) != replaced && members.iter().all(|it| it.id != node.id);
        state.nodes().filter(is_absent).cloned().collect()
    }

    /// Whether the removal of this node is recorded.
    #[must_use]
    pub fn is_removed(&self, node: NodeId) -> bool {
        let state = self.submitter.state();
        state.cluster().is_some_and(|cluster| cluster.removed.contains(&node))
    }

    /// The private key of the cluster's CA (DER), for signing the certificate of a joining node.
    ///
    /// # Errors
    /// [`AdminError::Seal`] if this node has another application key; [`AdminError::NotFound`] before the cluster is
    /// founded.
    pub fn ca_key(&self) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        let state = self.submitter.state();
        let cluster = state.cluster().ok_or(AdminError::NotFound { what: "cluster" })?;
        let [signing, _] = self.ca_keys(cluster)?;
        Ok(signing)
    }

    /// Finds a node by number or name.
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find_node(&self, text: &str) -> Result<Arc<Node>, AdminError> {
        let state = self.submitter.state();
        let number = text.parse().ok().map(NodeId);
        let found = state
            .nodes()
            .find(|node| Some(node.id) == number || *node.name == *text);
        found.cloned().ok_or(AdminError::NotFound { what: "node" })
    }

    async fn submit_for_node(&self, command: &Command) -> Result<NodeId, AdminError> {
        match self.submitter.submit(command, limits::ADMINISTRATION_DEADLINE).await? {
            Outcome::Node(node) => Ok(node),
            other => Err(unexpected(other)),
        }
    }

    /// The state has only the names under which nodes were admitted, and a member may have changed its name since.
    fn is_name_of_other_member(&self, name: &str, key_digest: [u8; 32]) -> bool {
        let (state, members) = (self.submitter.state(), self.submitter.replica.status().members);
        let mut named = members.iter().filter(|member| member.name == name);
        named.any(|member| state.node(member.id).is_some_and(|node| node.key_digest != key_digest))
    }

    fn ca_fingerprint(&self) -> Result<[u8; 32], AdminError> {
        let state = self.submitter.state();
        let cluster = state.cluster().ok_or(AdminError::NotFound { what: "cluster" })?;
        Ok(super::authority::certificate_fingerprint(&cluster.ca_cert))
    }
}

fn removal_refused(shortfall: Shortfall) -> AdminError {
    match shortfall {
        Shortfall::LastFullVoter => AdminError::field("node", msg::is_last_full_voter(), msg::add_full_node_first()),
        other => AdminError::WouldStopLogins(other.message()),
    }
}
