//! Background tasks for the cluster's membership: a joined node becomes a learner and then a voter by itself, a
//! promoted replica asks for its vote, and the leader completes replacements.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_app::Administrator;
use quorate_app::jobs;
use quorate_core::{NodeId, Replacement, State};
use quorate_message::Message;
use quorate_raft::{NodeInfo, PromotionProgress, Raft};
use quorate_replica::Published;
use quorate_storage::DataDir;
use tokio::time::Instant;

use crate::identity;

/// Time limit for one attempt to become a voter. Catching up may need a snapshot of a large state over a slow link.
const ENTER_WITHIN: Duration = Duration::from_secs(600);

/// Pause between attempts: the cluster may be without a quorum.
const ENTER_AGAIN: Duration = Duration::from_secs(2);

/// How often the leader looks for incomplete replacements: seldom compared to what one takes, often compared to what an
/// operator will wait.
const REPLACEMENTS_INTERVAL: Duration = Duration::from_secs(1);

/// How often the list of members is compared with the one on disk.
const KEEP_PEERS_INTERVAL: Duration = Duration::from_secs(1);

/// How often a replica checks whether it was promoted. The administrator's command waits for that.
const PROMOTION_INTERVAL: Duration = Duration::from_millis(500);

/// Makes this node a voter or a replica unless it is one already, however long that takes. Then deletes the files that
/// damaged predecessors left here, except those of the last one. A spare first waits until the state calls for it.
/// Never returns.
pub async fn take_part(
    raft: Raft,
    peers: BTreeMap<u64, NodeInfo>,
    data_dir: Arc<DataDir>,
    published: Arc<Published>,
    is_spare: bool,
) {
    let serve = take_role(&raft, &peers, &data_dir, &published, is_spare);
    tokio::join!(keep_admission(&raft, &published, is_spare), serve);
}

/// Has a new replica or spare write a snapshot as soon as its state includes its own admission.
///
/// How far the log is committed reaches the disk only with the next entry. After a power cut, the node would otherwise
/// start with a state from before it joined, and could not renew a certificate that has expired meanwhile. A voter
/// needs no snapshot, because the entries of its promotion follow.
async fn keep_admission(raft: &Raft, published: &Published, is_spare: bool) {
    let id = NodeId(raft.id());
    let mut applied = published.applied();
    if published.state().node(id).is_some() {
        return;
    }
    while published.state().node(id).is_none() {
        if applied.changed().await.is_err() {
            return;
        }
    }
    if is_spare || published.state().is_replica(id) {
        raft.snapshot().await;
    }
}

async fn take_role(
    raft: &Raft,
    peers: &BTreeMap<u64, NodeInfo>,
    data_dir: &DataDir,
    published: &Published,
    is_spare: bool,
) {
    if is_spare {
        stand_by(raft, peers, published).await;
    }
    loop {
        enter(raft, peers).await;
        if let Err(error) = data_dir.forget_damaged() {
            tracing::warn!(%error, "cannot delete the files that an earlier replacement left in the data directory");
        }
        jobs::pause(PROMOTION_INTERVAL).await;
        while !is_promoted(raft, &published.state()) {
            jobs::pause(PROMOTION_INTERVAL).await;
        }
    }
}

/// Whether this node is a learner that should vote. One that is being removed or replaced should not.
fn is_promoted(raft: &Raft, state: &State) -> bool {
    let id = NodeId(raft.id());
    let last = state.cluster().and_then(|cluster| cluster.replacement);
    let is_replaced = last.is_some_and(|last| last.damaged == id && state.node(last.successor).is_some());
    raft.is_learner() && state.node(id).is_some_and(|node| !node.replica) && !is_replaced
}

/// Follows the log as a learner until this node is chosen to replace a voter.
async fn stand_by(raft: &Raft, peers: &BTreeMap<u64, NodeInfo>, published: &Published) {
    loop {
        let status = raft.status();
        let last = published.state().cluster().and_then(|cluster| cluster.replacement);
        let is_chosen =
            last.is_some_and(|last| last.successor.0 == status.id && status.voters.contains(&last.damaged.0));
        if is_chosen || status.voters.contains(&status.id) {
            return;
        }
        if !status.learners.contains(&status.id)
            && let Err(error) = raft.follow(peers.clone(), Instant::now() + ENTER_WITHIN).await
        {
            jobs::fail(Message::verbatim(&error));
            tracing::warn!(%error, "this spare is not a learner yet; retrying");
        }
        jobs::pause(ENTER_AGAIN).await;
    }
}

async fn enter(raft: &Raft, peers: &BTreeMap<u64, NodeInfo>) {
    loop {
        let status = raft.status();
        if status.voters.contains(&status.id) {
            return;
        }
        let mut progress = |step: PromotionProgress| match step {
            PromotionProgress::Asked => tracing::info!("asked the cluster to become a learner"),
            PromotionProgress::CatchingUp { applied, of } => tracing::info!(applied, of, "catching up"),
            PromotionProgress::Promoting => tracing::info!("caught up with the leader; becoming a voter"),
            PromotionProgress::Voter => tracing::info!("this node is a voter"),
            PromotionProgress::Replica => tracing::info!("caught up with the leader; this node is a replica"),
        };
        let deadline = Instant::now() + ENTER_WITHIN;
        match raft.enter(peers.clone(), deadline, &mut progress).await {
            Ok(()) => return,
            Err(error) => {
                jobs::fail(Message::verbatim(&error));
                tracing::warn!(%error, "this node is not a voter yet; retrying");
            }
        }
        jobs::pause(ENTER_AGAIN).await;
    }
}

/// While this node leads: fences a damaged node once its successor votes in its place.
pub async fn complete_replacements(raft: Raft, administrator: Arc<Administrator>) {
    loop {
        jobs::pause(REPLACEMENTS_INTERVAL).await;
        if raft.leader() != Some(raft.id()) {
            continue;
        }
        let status = raft.status();
        let replacement = administrator.state().cluster().and_then(|cluster| cluster.replacement);
        let votes = |node: NodeId| status.voters.contains(&node.0);
        // The successor of a damaged spare or replica has the same role, and does not vote.
        let is_member = |node: NodeId| status.nodes.contains_key(&node.0);
        let is_due = |last: &Replacement| !last.completed && is_member(last.successor) && !votes(last.damaged);
        let Some(last) = replacement.filter(is_due) else {
            continue;
        };
        match administrator.cluster.complete_replacement(last.successor).await {
            Ok(()) => {
                tracing::info!(damaged = %last.damaged, successor = %last.successor, "damaged node replaced")
            }
            Err(error) => {
                jobs::fail(error.job_failure());
                tracing::warn!(%error, "cannot exclude a replaced node from the cluster yet; retrying");
            }
        }
    }
}

/// Saves the list of members to disk, outside the log, whenever it changes, and asks after those that are down.
pub async fn keep_peers(raft: Raft, data_dir: Arc<DataDir>) {
    let mut kept = BTreeMap::new();
    loop {
        let nodes = raft.nodes();
        if !nodes.is_empty() && nodes != kept {
            match identity::keep_peers(data_dir.root(), &nodes) {
                Ok(()) => kept = nodes,
                Err(error) => {
                    jobs::fail(Message::verbatim(&error));
                    tracing::warn!(%error, "cannot save the list of members; retrying");
                }
            }
        }
        raft.recall_absences().await;
        jobs::pause(KEEP_PEERS_INTERVAL).await;
    }
}
