//! Decides on the leader when a spare takes the place of a dead voter.
//!
//! A voter is only ever exchanged, so their number never falls. Silence counts only while this node leads a majority in
//! one term: a leader that is cut off itself, or has just been elected, considers no node dead.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_core::command::ReplaceDeadNode;
use quorate_core::{Command, NodeId, Outcome};
use quorate_message::Message;
use tokio::time::Instant;

use crate::cluster::jobs;
use crate::{Member, MemberKind, Replica, Role, limits};

/// Has voters replaced that were silent for `patience`. Never returns.
pub async fn replace_dead_nodes(replica: Arc<dyn Replica>, patience: Duration) {
    let (mut watch, mut term) = (Watch::default(), 0);
    loop {
        jobs::pause(limits::SPARE_CHECK).await;
        let status = replica.status();
        if status.role != Role::Leader || status.term != term || !status.survives(|_| false) {
            (watch, term) = (Watch::default(), status.term);
            continue;
        }
        let Some((dead, spare)) = watch.look(&status.members, patience) else {
            continue;
        };
        let command = Command::ReplaceDeadNode(ReplaceDeadNode {
            dead,
            spare,
            by: status.node,
        });
        let proposed = replica
            .propose(&command, Instant::now() + limits::ADMINISTRATION_DEADLINE)
            .await;
        match proposed.map(|proposed| proposed.outcome) {
            Ok(Outcome::Refused(_)) if replica.state().allowance(dead).is_some() => {
                tracing::warn!(%dead, %spare, "a silent node is not replaced yet, because it may have served in isolation");
            }
            Ok(Outcome::Refused(why)) => tracing::warn!(%dead, %spare, %why, "a dead node is not replaced yet"),
            Ok(_) => tracing::warn!(%dead, %spare, "a spare takes the place of a dead node"),
            Err(error) => {
                jobs::fail(Message::verbatim(error));
                tracing::warn!(%dead, %spare, %error, "cannot replace a dead node yet; retrying");
            }
        }
        watch = Watch::default();
    }
}

/// Time is counted in looks, so that a leader whose machine was suspended has not heard silence meanwhile.
#[derive(Default)]
struct Watch {
    silent: BTreeMap<NodeId, Duration>,
    ready: BTreeMap<NodeId, Duration>,
}

impl Watch {
    /// A dead voter and its spare, if there are both.
    fn look(&mut self, members: &[Member], patience: Duration) -> Option<(NodeId, NodeId)> {
        let of_kind = |kind| Vec::from_iter(members.iter().filter(|member| member.kind == kind));
        let (voters, learners) = (of_kind(MemberKind::Voter), of_kind(MemberKind::Learner));
        prolong(&mut self.silent, &voters, |voter| voter.release.is_none());
        prolong(&mut self.ready, &learners, |learner| {
            learner.release.is_some() && learner.lag.is_some_and(|lag| lag <= limits::SPARE_LAG_ENTRIES)
        });
        let mut dead = voters
            .iter()
            .filter(|voter| self.silent.get(&voter.id) >= Some(&patience));
        dead.find_map(|dead| {
            let ready = learners
                .iter()
                .filter(|spare| self.ready.get(&spare.id) >= Some(&limits::SPARE_STEADY));
            let fitting = ready.filter(|spare| fits(spare, dead, &voters));
            Some((dead.id, fitting.min_by_key(|spare| spare.site != dead.site)?.id))
        })
    }
}

/// Adds one look to the time of those for which something holds, and forgets the others.
fn prolong(times: &mut BTreeMap<NodeId, Duration>, members: &[&Member], holds: impl Fn(&Member) -> bool) {
    let longer = |id| {
        times
            .get(&id)
            .map_or(Duration::ZERO, |time| *time + limits::SPARE_CHECK)
    };
    let members = members.iter().filter(|member| holds(member));
    *times = members.map(|member| (member.id, longer(member.id))).collect();
}

/// A spare at another site fits only if the cluster would still survive the loss of that site.
fn fits(spare: &Member, dead: &Member, voters: &[&Member]) -> bool {
    let at_its_site = voters.iter().filter(|voter| voter.site == spare.site).count() + 1;
    spare.witness == dead.witness && (spare.site == dead.site || at_its_site * 2 < voters.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;

    const PATIENCE: Duration = Duration::from_secs(10);

    /// One word for each member: its site, then `-` if silent, `+` for a learner, `r` for a replica, `w` for a witness,
    /// `<` if it lags.
    fn members(like: &Member, words: &str) -> Vec<Member> {
        let member = |(id, word): (u64, &str)| Member {
            id: NodeId(id),
            site: word[..1].into(),
            witness: word.contains('w'),
            kind: if word.contains('+') {
                MemberKind::Learner
            } else if word.contains('r') {
                MemberKind::Replica
            } else {
                MemberKind::Voter
            },
            lag: Some(if word.contains('<') { 1_000 } else { 0 }),
            release: like.release.clone().filter(|_| !word.contains('-')),
            ..like.clone()
        };
        (1..).zip(words.split(' ')).map(member).collect()
    }

    #[tokio::test]
    async fn a_spare_is_chosen_after_unbroken_silence_and_only_if_it_fits() {
        let world = World::founded();
        world.replica.run_releases(&[Some(quorate_core::Level::CURRENT)]);
        let like = world.replica.status().members.remove(0);
        let chosen = |phases: &[(&str, usize)]| {
            let mut watch = Watch::default();
            let mut looks = phases.iter().flat_map(|(words, seconds)| vec![*words; 2 * seconds]);
            let found = looks.find_map(|words| watch.look(&members(&like, words), PATIENCE));
            found.map(|(dead, spare)| (dead.0, spare.0))
        };
        assert_eq!(chosen(&[("A B C- D+ C+", 11)]), Some((3, 5)));
        assert_eq!(chosen(&[("A B C- A+ D+", 11)]), Some((3, 5)));
        assert_eq!(chosen(&[("A B Cw- C+ Dw+", 11)]), Some((3, 5)));
        for without_spare in [
            "A B C-",
            "A B C D-",
            "A B C- A+",
            "A B C- Cw+",
            "A B C- Cr",
            "A B C- C+<",
            "A B C- C+-",
        ] {
            assert_eq!(chosen(&[(without_spare, 60)]), None, "{without_spare}");
        }
        assert_eq!(chosen(&[("A B C- C+", 9), ("A B C C+", 1), ("A B C- C+", 9)]), None);
        assert_eq!(chosen(&[("A B C-", 60), ("A B C- C+", 2), ("A B C- C", 60)]), None);
    }
}
