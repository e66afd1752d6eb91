//! The membership as other members know it, for a node whose log does not have it yet.
//!
//! A node that has missed changes knows neither whom to ask after a restart ([`crate::standing`]), nor where the newer
//! members are. They know it, though, and see in its answers to their probes how far it is informed. So they tell it.
//!
//! What a node is told decides only whom it calls and asks. Votes and commits are counted by the log alone.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use quorate_storage::LogId;
use tokio::time::sleep;

use crate::batch::{decode_stored_membership, encode_stored_membership};
use crate::shared::Shared;
use crate::standing::is_voter;
use crate::status::Standing;
use crate::transport::wire::{Request, Response};
use crate::types::{EngineMembership, stored_log_id};
use crate::{NodeInfo, limits};

/// What the best informed member has told, until this node's log has caught up with it.
#[derive(Default)]
pub struct Learned(Mutex<Option<Told>>);

#[derive(Clone)]
struct Told {
    committed: Arc<EngineMembership>,
    newest: Arc<EngineMembership>,
}

/// The memberships that may be in force, the newest last. There is at least one.
///
/// A membership is in force as soon as it is in a log, but only those nodes count by it that have it. So until it is
/// known to be committed, the majority that elects a leader may also be one of the membership before.
pub fn memberships(shared: &Shared) -> Vec<Arc<EngineMembership>> {
    let (own, applied) = (
        shared.membership(),
        shared.metrics(|it| it.last_applied.as_ref().map(stored_log_id)),
    );
    let mut told = shared.learned.0.lock();
    told.take_if(|told| position(&told.newest) <= position(&own).max(applied));
    match told.clone() {
        None => vec![own],
        Some(Told { committed, newest }) if position(&committed) > position(&own) => vec![committed, newest],
        Some(Told { newest, .. }) => vec![own, newest],
    }
}

/// The nodes to stay connected to, and those of them that have no vote. `before` are those of the last call.
///
/// The address of a member decides which process is that member, and which a clone. So a member that this node's own
/// log names gets another address only once it is down at the previous one, and only while it answers at the new one.
pub fn members(shared: &Shared, before: &BTreeMap<u64, NodeInfo>) -> (BTreeMap<u64, NodeInfo>, BTreeSet<u64>) {
    // A leader's own membership is the newest, unless the histories conflict.
    let memberships = if shared.leads() {
        vec![shared.membership()]
    } else {
        memberships(shared)
    };
    let nodes = memberships.iter().flat_map(|it| it.nodes());
    let mut nodes = BTreeMap::from_iter(nodes.map(|(id, info)| (*id, NodeInfo::clone(info))));
    let silent_for = |ms| shared.peers.silent_for(Duration::from_millis(ms));
    let (own, down) = (shared.nodes(), silent_for(limits::DOWN_AFTER_MS));
    // On a narrow line, the first answer takes long.
    let unreached = silent_for(limits::PACED_CONNECT_TIMEOUT_MS + 2 * limits::PROBE_TIMEOUT_MS);
    for (id, info) in &mut nodes {
        let has_moved = match before.get(id) == Some(info) {
            true => !unreached.contains_key(id),
            false => down.contains_key(id),
        };
        if let Some(known) = own.get(id).filter(|_| !has_moved) {
            info.clone_from(known);
        }
    }
    let votes = |id: &u64| memberships.iter().any(|it| is_voter(it, *id));
    let learners = nodes.keys().copied().filter(|id| !votes(id)).collect();
    (nodes, learners)
}

/// This node knows every membership up to this entry.
pub fn informed(shared: &Shared) -> Option<LogId> {
    let told = shared.learned.0.lock().as_ref().and_then(|told| position(&told.newest));
    told.max(shared.log.last())
}

/// The entry that holds a membership.
pub fn position(membership: &EngineMembership) -> Option<LogId> {
    membership.log_id().as_ref().map(stored_log_id)
}

/// Answers [`Request::Members`].
pub fn hear(shared: &Shared, committed: &[u8], newest: &[u8]) -> Response {
    let [Ok(committed), Ok(newest)] = [committed, newest].map(|bytes| decode_stored_membership(bytes).map(Arc::new))
    else {
        return Response::Failed("not a membership".into());
    };
    if position(&newest) > informed(shared) {
        *shared.learned.0.lock() = Some(Told { committed, newest });
    }
    Response::Done
}

/// Tells the membership to each member that does not know it. Returns when the engine has stopped.
pub async fn tell(shared: Arc<Shared>) {
    loop {
        sleep(Duration::from_millis(limits::TELL_CHECK_MS)).await;
        let (peers, own) = (&shared.peers, position(&shared.membership()));
        // A probe from before the last telling would ask for it again.
        let is_new = |age: Duration| age < Duration::from_millis(limits::TELL_CHECK_MS);
        let uninformed = peers.each(|heard| {
            let probe = heard.answering().filter(|probe| is_new(probe.age()))?;
            (probe.progress()?.informed < own).then_some(())
        });
        if uninformed.is_empty() || shared.gate.standing() == Standing::InConflict {
            continue;
        }
        let request = shared.engine.with_raft_state(|state| Request::Members {
            committed: encode_stored_membership(state.membership_state.committed()),
            newest: encode_stored_membership(state.membership_state.effective()),
        });
        let Ok(request) = &request.await else { return };
        let tell = async |peer| drop(peers.call(peer, request, &mut [], peers.patience(peer)).await);
        join_all(uninformed.into_keys().map(tell)).await;
    }
}
