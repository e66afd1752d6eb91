//! The leader completes every membership change, whichever node started it and whichever has failed since.
//!
//! The wanted membership is replicated: the newest set of voters in the log, without the nodes that the application has
//! recorded as removed or as replicas. The leader takes one step towards it at a time.
//!
//! Caveat: a learner is promoted only at its own request, because only a running node should get a vote.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use crate::shared::Shared;
use crate::transport::wire::{Change, ChangeDeclined};
use crate::{limits, membership};

/// Takes the steps while this node leads. Never returns.
pub async fn run(shared: Arc<Shared>) {
    let mut logged = None;
    loop {
        sleep(Duration::from_millis(limits::RECONCILE_CHECK_MS)).await;
        if !shared.leads() {
            continue;
        }
        let removed = shared.nodes().into_keys().filter(|id| shared.admission.is_removed(*id));
        let replicas = shared.nodes().into_keys().filter(|id| shared.admission.is_replica(*id));
        let configurations = membership::configurations(&shared);
        let Some(step) = next_step(shared.id, &configurations, &removed.collect(), &replicas.collect()) else {
            continue;
        };
        let taken = match step {
            Step::Remove(id) => membership::change_here(&shared, Change::Remove(id), None).await,
            Step::Demote(id) => membership::demote(&shared, id).await,
            Step::LeaveJoint => membership::leave_joint(&shared).await,
        };
        let why = match taken {
            Ok(()) => {
                tracing::info!(?step, "completed a membership change");
                logged = None;
                continue;
            }
            Err(ChangeDeclined::NotLeader(_)) if !shared.leads() => continue,
            Err(ChangeDeclined::NotLeader(_)) => "no other voter took over as leader".to_owned(),
            Err(ChangeDeclined::Busy(why) | ChangeDeclined::Refused(why)) => why,
        };
        if logged.as_ref() != Some(&why) {
            tracing::warn!(?step, why, "cannot complete a membership change yet; retrying");
        }
        logged = Some(why);
        sleep(Duration::from_millis(limits::RECONCILE_RETRY_MS)).await;
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// For the leader itself, this is a hand-over.
    Remove(u64),
    /// Also a hand-over for the leader itself.
    Demote(u64),
    LeaveJoint,
}

/// `removed` are members that should not be. The leader goes last, so that it never hands over to one of them.
fn next_step(
    leader: u64,
    configurations: &[BTreeSet<u64>],
    removed: &BTreeSet<u64>,
    replicas: &BTreeSet<u64>,
) -> Option<Step> {
    let voters = configurations.last()?;
    if !voters.contains(&leader) {
        Some(if replicas.contains(&leader) {
            Step::Demote(leader)
        } else {
            Step::Remove(leader)
        })
    } else if configurations.len() > 1 {
        Some(Step::LeaveJoint)
    } else {
        let removals = removed.iter().map(|id| (*id, Step::Remove(*id)));
        let demotions = replicas.intersection(voters).map(|id| (*id, Step::Demote(*id)));
        let next = removals.chain(demotions).min_by_key(|(id, _)| *id == leader);
        next.map(|(_, step)| step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(configurations: &[&[u64]], removed: &[u64]) -> Option<Step> {
        let set = |ids: &[u64]| BTreeSet::from_iter(ids.iter().copied());
        let configurations = Vec::from_iter(configurations.iter().map(|ids| set(ids)));
        next_step(1, &configurations, &set(removed), &set(&[8, 9]))
    }

    #[test]
    fn a_replica_loses_its_vote_and_stays_a_member() {
        assert_eq!(step(&[&[1, 2, 8]], &[]), Some(Step::Demote(8)));
        assert_eq!(step(&[&[1, 2, 8]], &[1]), Some(Step::Demote(8)));
        let configurations = [BTreeSet::from([1, 2]), BTreeSet::from([2])];
        let outgoing = next_step(1, &configurations, &BTreeSet::new(), &[1].into());
        assert_eq!(outgoing, Some(Step::Demote(1)));
    }

    #[test]
    fn a_started_change_comes_first_and_the_leader_goes_last() {
        assert_eq!(step(&[&[1, 2, 3]], &[]), None);
        assert_eq!(step(&[&[1, 2], &[1, 2, 3]], &[2]), Some(Step::LeaveJoint));
        assert_eq!(step(&[&[1, 2, 3]], &[1, 3]), Some(Step::Remove(3)));
        assert_eq!(step(&[&[1, 2]], &[1]), Some(Step::Remove(1)));
        assert_eq!(step(&[&[1, 2, 3], &[2, 3, 4]], &[]), Some(Step::Remove(1)));
    }
}
