//! Events of the cluster itself: its nodes, keys, audit chain, feature level and time.

use std::{collections::BTreeSet, sync::Arc};

use crate::{
    audit::{Checkpoint, Entry, HeadSignature},
    command::Maintain,
    isolation::RecordIsolation,
    stored::{
        configured::{SerialBlock, SerialBlockId},
        records::{Actor, Allowance, AuthorityAct, Cluster, JoinToken, KeyAct, KeysInUse, Node},
        state::{ClockJump, Resealed, State},
    },
    values::{
        ids::{JoinTokenId, NodeId},
        level::Level,
    },
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClusterEvent {
    /// The cluster was founded by its first node.
    ClusterFounded {
        /// The cluster's identity and certificate authority.
        cluster: Cluster,
        /// The first node.
        node: Node,
    },
    /// A join token was issued.
    JoinTokenIssued {
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        token: JoinToken,
    },
    /// An expired join token was deleted.
    JoinTokenForgotten(JoinTokenId),
    /// An administrator deleted a join token.
    JoinTokenDeleted {
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        token: JoinTokenId,
    },
    /// A node was admitted, and its join token is spent.
    NodeAdmitted {
        node: Node,
        token: JoinToken,
        /// The cluster record, so that the number is never reused.
        cluster: Cluster,
        /// The node that it contacted.
        by: NodeId,
    },
    /// The leader has seen a node's address.
    AddressNoted {
        /// The node, with that address.
        node: Node,
        /// The previous address, if it was a different one.
        moved_from: Option<Box<str>>,
        /// The leader.
        by: NodeId,
    },
    /// A node was removed permanently.
    NodeRemoved {
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// The node that was removed.
        removed: NodeId,
        /// The cluster record, which lists the removed node.
        cluster: Cluster,
    },
    /// A damaged node got a successor.
    SuccessorAdmitted {
        /// The successor.
        node: Node,
        /// The cluster record, so that the number is never reused.
        cluster: Cluster,
        /// The damaged node.
        damaged: NodeId,
        /// The leader.
        by: NodeId,
    },
    /// A successor has taken the place of a damaged node, which was removed permanently.
    ReplacementCompleted {
        /// The node that was replaced.
        damaged: NodeId,
        successor: NodeId,
        /// The cluster record, which lists the removed node.
        cluster: Cluster,
        /// The leader.
        by: NodeId,
    },
    /// An administrator has done something with the certificate authority.
    AuthorityAdministered {
        actor: Actor,
        /// The node that received the request.
        node: NodeId,
        /// What was done.
        act: AuthorityAct,
        /// The cluster record afterwards.
        cluster: Cluster,
    },
    /// A rotation of the application key has advanced.
    KeysSet(KeysInUse),
    /// A value was sealed again.
    Resealed(Resealed),
    /// Something was done with the application key.
    KeyActRecorded {
        /// On whose behalf; none for a node that acts by itself.
        actor: Option<Actor>,
        /// The node that did it.
        node: NodeId,
        /// What was done.
        act: KeyAct,
    },
    /// The oldest records of the audit were dropped.
    AuditPruned {
        /// The node that proposed it.
        node: NodeId,
        /// Where the audit begins from now on.
        checkpoint: Checkpoint,
    },
    /// A node signed a head of the audit.
    HeadSigned {
        node: NodeId,
        /// The number of records that the head covers.
        records: u64,
        signature: HeadSignature,
    },
    /// The feature level was raised.
    LevelRaised {
        /// Who did it; none if a leader did so by itself.
        actor: Option<Actor>,
        /// The node that received the request.
        node: NodeId,
        /// The new level.
        to: Level,
    },
    /// The cluster has run for this long in total.
    RunningTimeNoted { running_ms: u64 },
    /// The log's time was turned back.
    TimeTurnedBack {
        /// The node that proposed it.
        node: NodeId,
        /// The time that was wrong, in ms since 1970.
        from_ms: u64,
        /// The time from now on, in ms since 1970.
        to_ms: u64,
        /// Where the time had jumped ahead, if that is known.
        leap: Option<ClockJump>,
    },
    /// Serial numbers of a revocation list were stored, and unused blocks were removed.
    SerialsStored {
        block: Arc<SerialBlock>,
        now_ms: u64,
        unused: BTreeSet<SerialBlockId>,
    },
    /// A node may serve without a quorum for longer, or no longer.
    AllowanceRenewed(Allowance),
    /// A part of an isolated node's journal was recorded.
    JournalRecorded(RecordIsolation),
    /// A step of a machine's maintenance was taken.
    Maintained(Maintain),
    /// A backup of everything is being taken.
    BackupTaken {
        /// Who takes it; none if the node does so itself.
        actor: Option<Actor>,
        node: NodeId,
    },
}

impl ClusterEvent {
    pub(super) fn apply(&self, state: &mut State) {
        match self.clone() {
            Self::ClusterFounded { cluster, node } => {
                let entry = Entry::Founded { node: node.id };
                state.put_cluster(cluster);
                state.put_node(node);
                state.append_audit(entry);
            }
            Self::SerialsStored { block, now_ms, unused } => {
                state.drop_serial_blocks(&unused);
                state.put_serial_block(block, now_ms);
            }
            Self::JoinTokenIssued { actor, node, token } => {
                state.put_join_token(token.clone());
                state.append_audit(Entry::JoinTokenIssued {
                    actor,
                    node,
                    token: token.id,
                    expires_ms: token.expires_ms,
                });
            }
            Self::AllowanceRenewed(allowance) => state.renew_allowance(allowance),
            Self::JournalRecorded(record) => record.apply(state),
            Self::JoinTokenForgotten(token) => state.drop_join_token(token),
            Self::JoinTokenDeleted { actor, node, token } => {
                state.drop_join_token(token);
                state.append_audit(Entry::JoinTokenDeleted { actor, node, token });
            }
            Self::NodeAdmitted {
                node,
                token,
                cluster,
                by,
            } => {
                state.put_cluster(cluster);
                state.put_join_token(token.clone());
                state.put_node(node.clone());
                let (node, name, token) = (node.id, node.name, token.id);
                state.append_audit(Entry::NodeAdmitted { node, name, token, by });
            }
            Self::AddressNoted { node, moved_from, by } => {
                state.put_node(node.clone());
                if let Some((from, to)) = moved_from.zip(node.address) {
                    let node = node.id;
                    state.append_audit(Entry::NodeMoved { node, from, to, by });
                }
            }
            Self::NodeRemoved {
                actor,
                node,
                removed,
                cluster,
            } => {
                state.put_cluster(cluster);
                state.drop_node(removed);
                state.append_audit(Entry::NodeRemoved { actor, node, removed });
            }
            Self::SuccessorAdmitted {
                node,
                cluster,
                damaged,
                by,
            } => {
                state.put_cluster(cluster);
                state.put_node(node.clone());
                let node = node.id;
                state.append_audit(Entry::SuccessorAdmitted { node, damaged, by });
            }
            Self::ReplacementCompleted {
                damaged,
                successor,
                cluster,
                by,
            } => {
                state.put_cluster(cluster);
                state.drop_node(damaged);
                state.append_audit(Entry::ReplacementCompleted { damaged, successor, by });
            }
            Self::AuthorityAdministered {
                actor,
                node,
                act,
                cluster,
            } => {
                state.put_cluster(cluster);
                state.append_audit(Entry::Authority { actor, node, act });
            }
            Self::KeysSet(keys) => state.put_keys(keys),
            Self::Resealed(value) => state.reseal(&value),
            Self::KeyActRecorded { actor, node, act } => state.append_audit(Entry::Key { actor, node, act }),
            Self::AuditPruned { node, checkpoint } => {
                state.audit_mut().prune(checkpoint);
                let (first_seq, head) = (checkpoint.first_seq(), checkpoint.head);
                state.append_audit(Entry::AuditPruned { node, first_seq, head });
            }
            Self::HeadSigned {
                node,
                records,
                signature,
            } => state.audit_mut().sign(records, node, signature),
            Self::LevelRaised { actor, node, to } => {
                state.set_level(to);
                state.append_audit(Entry::LevelRaised { actor, node, to });
            }
            Self::RunningTimeNoted { running_ms } => state.set_running_time(running_ms),
            Self::TimeTurnedBack {
                node,
                from_ms,
                to_ms,
                leap,
            } => {
                state.turn_back(to_ms, leap);
                state.audit_mut().turn_back();
                state.append_audit(Entry::TimeTurnedBack { node, from_ms, to_ms });
            }
            Self::Maintained(maintain) => {
                if let Some(turn) = maintain.turn() {
                    state.put_restart_turn(turn);
                }
                if let Some((node, replica)) = state.node(maintain.node).zip(maintain.replica()) {
                    let node = Node::clone(node);
                    state.put_node(Node { replica, ..node });
                }
                state.append_audit(Entry::Maintained(maintain));
            }
            Self::BackupTaken { actor, node } => state.append_audit(Entry::BackupTaken { actor, node }),
        }
    }
}
