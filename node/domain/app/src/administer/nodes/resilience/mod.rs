//! How many failures the cluster survives, now and after an action. Guards use this directly, and displays through
//! [`Outlook`].
//!
//! Logins need a majority of each set of voters, and one voter that serves them. The functions here are pure.
//!
//! Caveat: the conditions are one node's view at one moment. Spares and replicas are not counted.

mod outlook;

use std::collections::BTreeSet;

use quorate_core::{Level, NodeId};
use quorate_message::{Message, msg};

pub use self::outlook::Outlook;
use super::NodeReport;
use crate::{ClusterStatus, LinkState, Member, MemberKind};

/// The voters and their conditions.
#[derive(Debug, Clone)]
pub struct Resilience {
    voters: Vec<Voter>,
    /// The sets that need a majority, the wanted one last. There is at least one.
    configurations: Vec<BTreeSet<NodeId>>,
    /// The ends of each broken link. They cannot vote for each other, so only one of them counts.
    broken_links: Vec<[NodeId; 2]>,
    /// Links that lose so many packets that they count as broken, although they may work.
    unreliable_links: Vec<[NodeId; 2]>,
    /// Whether a voter that restarts would not learn the cluster's time, and so could not lead.
    clocks_block_restart: bool,
    /// Whether the node that asks has a quorum. Only [`Outlook`] relies on this and on the next field.
    has_quorum: bool,
    /// Whether a replica is known to serve logins.
    is_served_by_replica: bool,
}

#[derive(Debug, Clone)]
struct Voter {
    id: NodeId,
    name: String,
    witness: bool,
    condition: Condition,
}

/// What a member contributes. The default is nothing, as for one that is down.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Condition {
    /// It answers, keeps running, and can write to its disk.
    pub votes: bool,
    /// It is unsealed, reaches a quorum, and has a correct clock.
    pub serves: bool,
    /// It still works, but may be stopped at any time.
    pub drained: bool,
    pub contact: Contact,
}

/// What was heard from a member.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Contact {
    #[default]
    Silent,
    /// It answers probes, but its report did not arrive in time.
    Late,
    Reported,
}

/// What an operator may do to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeAction {
    /// Also for a restart, and what a drain prepares.
    Stop,
    Remove,
}

/// Why logins would stop. The texts are lists of names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Shortfall {
    LastVoter,
    LastFullVoter,
    /// Even if all other voters were running.
    TooFewVoters,
    Unavailable(String),
    NotServing(String),
    Drained(String),
    /// The ends of unreliable links that the quorum would need.
    Lossy(String),
    /// A previous set of voters is still in force.
    Changing,
    /// The node may be the last that knows the cluster's time.
    Clocks,
}

impl Resilience {
    /// The voters of `status`, each in the given condition.
    pub fn new(status: &ClusterStatus, condition: impl Fn(&Member) -> Condition) -> Self {
        let voters = status.members.iter().filter(|member| member.kind == MemberKind::Voter);
        let voters = Vec::from_iter(voters.map(|member| Voter {
            id: member.id,
            name: member.name.clone(),
            witness: member.witness,
            condition: match status.network.in_conflict.contains(&member.id) {
                true => Condition::default(),
                false => condition(member),
            },
        }));
        let configurations = match status.transition.is_empty() {
            true => vec![voters.iter().map(|voter| voter.id).collect()],
            false => status.transition.clone(),
        };
        let links = status.network.links.iter();
        let unreliable = links.clone().filter(|link| link.state.is_unreliable());
        let broken = links.filter(|link| matches!(link.state, LinkState::Broken { .. }));
        let mut replicas = status.members.iter().filter(|it| it.kind == MemberKind::Replica);
        Self {
            voters,
            configurations,
            broken_links: broken.map(|link| link.ends).collect(),
            unreliable_links: unreliable.map(|link| link.ends).collect(),
            clocks_block_restart: status.clock.blocks_restart,
            has_quorum: status.has_quorum,
            is_served_by_replica: replicas.any(|replica| condition(replica).serves),
        }
    }

    /// How many more nodes may fail, whichever they are. A drained node counts as one that has failed.
    ///
    /// # Errors
    /// Why logins have stopped.
    pub fn tolerated_failures(&self) -> Result<usize, Shortfall> {
        self.spare_votes()?;
        self.spare_servers()?;
        Ok(self.margin_without_drained().unwrap_or(0))
    }

    /// The same after an action. If no node serves logins anyway, or the cluster depends on a drained node already,
    /// that does not count against the action.
    ///
    /// # Errors
    /// Why the action would stop logins.
    pub fn after(&self, action: NodeAction, node: NodeId) -> Result<usize, Shortfall> {
        let is_voting = self
            .voters
            .iter()
            .any(|voter| voter.id == node && voter.condition.votes);
        // Reports do not say which voters still know the time, so this assumes the worst.
        if action == NodeAction::Stop && is_voting && self.clocks_block_restart {
            return Err(Shortfall::Clocks);
        }
        // A node is usually drained in preparation for the action.
        let before = self.with(|voter| voter.condition.drained &= voter.id != node);
        let mut after = before.clone();
        after.voters.retain(|voter| voter.id != node);
        if action == NodeAction::Remove {
            let mut rest = self.wanted().clone();
            rest.remove(&node);
            after.configurations = vec![rest];
            after.has_full_voter()?;
        }
        // Without a vote to lose, the quorum needs no link that it does not need now.
        let may_vote = |voter: &Voter| voter.id == node && voter.condition.contact != Contact::Silent;
        if self.voters.iter().any(may_vote) {
            after.spare_votes()?;
        } else {
            after.without_loss().spare_votes()?;
        }
        if before.spare_servers().is_ok() {
            after.spare_servers()?;
        }
        // Loss must not make it look as if the cluster depended on a drained node already.
        let needs_drained = |cluster: &Self| cluster.without_loss().margin_without_drained().is_none();
        if needs_drained(&after) && !needs_drained(&before) {
            return Err(Shortfall::Drained(after.names(|voter| voter.condition.drained)));
        }
        match (before.margin_without_drained(), after.margin_without_drained()) {
            (Some(_), None) => Err(Shortfall::Lossy(after.lossy_voters())),
            (_, margin) => Ok(margin.unwrap_or(0)),
        }
    }

    /// The cluster as it would be if this member voted too.
    #[must_use]
    pub fn with_voter(&self, member: &Member, condition: Condition) -> Self {
        let mut after = self.clone();
        after.voters.retain(|voter| voter.id != member.id);
        after.voters.push(Voter {
            id: member.id,
            name: member.name.clone(),
            witness: member.witness,
            condition,
        });
        after.configurations = vec![self.wanted().iter().copied().chain([member.id]).collect()];
        after
    }

    /// Whether a node may restart now. If every restart interrupts logins, as with one or two nodes, waiting for a
    /// better moment would not help.
    ///
    /// # Errors
    /// Why it has to wait.
    pub fn allows_restart(&self, node: NodeId) -> Result<(), Shortfall> {
        let mut at_best = self.with(|voter| voter.condition = Condition::HEALTHY).without_loss();
        at_best.configurations = vec![self.wanted().clone()];
        at_best.broken_links.clear();
        at_best.clocks_block_restart = false;
        let is_unavoidable = at_best.after(NodeAction::Stop, node).is_err();
        match self.after(NodeAction::Stop, node) {
            Err(Shortfall::Clocks) => Err(Shortfall::Clocks),
            Err(shortfall) if !is_unavoidable || self.is_changing() => Err(shortfall),
            _ => Ok(()),
        }
    }

    /// Whether another voter serves logins and is not drained.
    #[must_use]
    pub fn has_another_in_service(&self, node: NodeId) -> bool {
        let in_service = self.with(|voter| voter.condition.serves &= voter.id != node && !voter.condition.drained);
        in_service.spare_servers().is_ok()
    }

    /// Whether a change of the voters is incomplete.
    #[must_use]
    pub fn is_changing(&self) -> bool {
        self.configurations.len() > 1
    }

    fn spare_votes(&self) -> Result<usize, Shortfall> {
        let spare = |set: &BTreeSet<NodeId>| {
            let voting = self.voters_in(set).filter(|voter| voter.condition.votes);
            let votes = self.count_linked(voting.map(|voter| voter.id).collect());
            votes.checked_sub(set.len() / 2 + 1)
        };
        let least = self.configurations.iter().map(spare).min().flatten();
        least.ok_or_else(|| match self.names(|voter| !voter.condition.votes) {
            _ if !self.unreliable_links.is_empty() && self.without_loss().spare_votes().is_ok() => {
                Shortfall::Lossy(self.lossy_voters())
            }
            _ if spare(self.wanted()).is_some() => Shortfall::Changing,
            names if names.is_empty() => Shortfall::TooFewVoters,
            names => Shortfall::Unavailable(names),
        })
    }

    /// How many of these nodes all reach each other, after dropping those with the most broken links.
    fn count_linked(&self, mut nodes: BTreeSet<NodeId>) -> usize {
        loop {
            let among_them = |ends: &&[NodeId; 2]| ends.iter().all(|end| nodes.contains(end));
            let links = self.broken_links.iter().chain(&self.unreliable_links);
            let ends = Vec::from_iter(links.filter(among_them).flatten());
            match ends
                .iter()
                .max_by_key(|end| ends.iter().filter(|other| other == end).count())
            {
                Some(worst) => nodes.remove(worst),
                None => return nodes.len(),
            };
        }
    }

    fn spare_servers(&self) -> Result<usize, Shortfall> {
        let servers = self.voters_in(self.wanted()).filter(|voter| voter.serves());
        let spare = servers.count().checked_sub(1);
        spare.ok_or_else(|| match self.names(|voter| !voter.witness) {
            names if names.is_empty() => Shortfall::LastFullVoter,
            names => Shortfall::NotServing(names),
        })
    }

    fn margin_without_drained(&self) -> Option<usize> {
        let rest = self.with(|voter| voter.condition.votes &= !voter.condition.drained);
        Some(rest.spare_votes().ok()?.min(rest.spare_servers().ok()?))
    }

    /// Witnesses alone could neither answer a login nor admit a node.
    fn has_full_voter(&self) -> Result<(), Shortfall> {
        if self.wanted().is_empty() {
            Err(Shortfall::LastVoter)
        } else if self.voters_in(self.wanted()).all(|voter| voter.witness) {
            Err(Shortfall::LastFullVoter)
        } else {
            Ok(())
        }
    }

    fn wanted(&self) -> &BTreeSet<NodeId> {
        self.configurations.last().expect("invariant: there is a set of voters")
    }

    fn voters_in<'a>(&'a self, set: &'a BTreeSet<NodeId>) -> impl Iterator<Item = &'a Voter> {
        self.voters.iter().filter(|voter| set.contains(&voter.id))
    }

    fn names(&self, matters: impl Fn(&Voter) -> bool) -> String {
        let voters = self.voters_in(self.wanted()).filter(|voter| matters(voter));
        Vec::from_iter(voters.map(|voter| voter.name.as_str())).join(", ")
    }

    /// The names of those with an unreliable link to another voter, including voters that are being replaced.
    fn lossy_voters(&self) -> String {
        let is_voter = |end: &NodeId| self.voters.iter().any(|voter| voter.id == *end);
        let links = self.unreliable_links.iter().filter(|ends| ends.iter().all(is_voter));
        let ends = BTreeSet::from_iter(links.flatten());
        let voters = self.voters.iter().filter(|voter| ends.contains(&voter.id));
        Vec::from_iter(voters.map(|voter| voter.name.as_str())).join(", ")
    }

    fn without_loss(&self) -> Self {
        Self {
            unreliable_links: Vec::new(),
            ..self.clone()
        }
    }

    fn with(&self, change: impl FnMut(&mut Voter)) -> Self {
        let mut changed = self.clone();
        changed.voters.iter_mut().for_each(change);
        changed
    }
}

impl Voter {
    fn serves(&self) -> bool {
        self.condition.votes && self.condition.serves && !self.witness
    }
}

impl Condition {
    pub const HEALTHY: Self = Self {
        votes: true,
        serves: true,
        drained: false,
        contact: Contact::Reported,
    };

    /// A member that has not reported contributes nothing, unless it runs release 0.1, which sends no reports.
    #[must_use]
    pub fn of(member: &Member, report: Option<&NodeReport>) -> Self {
        match (report, &member.release) {
            (Some(report), _) => Self {
                votes: !report.disk_failing && report.has_stood_still != Some(true),
                serves: report.serves && report.clock_in_time,
                drained: report.draining,
                contact: Contact::Reported,
            },
            (None, Some(release)) if release.level == Level::FIRST => Self::HEALTHY,
            (None, Some(_)) if member.down_since_ms.is_none() => Self {
                contact: Contact::Late,
                ..Self::default()
            },
            (None, _) => Self::default(),
        }
    }
}

impl Shortfall {
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::LastVoter => msg::no_other_voter(),
            Self::LastFullVoter => msg::no_other_full_voter(),
            Self::TooFewVoters => msg::other_voters_are_no_majority(),
            Self::Unavailable(nodes) => msg::too_few_voters_available(nodes),
            Self::NotServing(nodes) => msg::no_other_voter_serves(nodes),
            Self::Drained(nodes) => msg::drained_nodes_are_needed(nodes),
            Self::Lossy(nodes) => msg::links_lose_many_packets(nodes),
            Self::Changing => msg::membership_change_in_progress(),
            Self::Clocks => msg::too_few_clocks_agree(),
        }
    }
}

impl ClusterStatus {
    /// Whether logins continue if these members fail. It asks no node, and takes all that answer probes to be healthy,
    /// however many packets their links lose.
    pub fn survives(&self, fails: impl Fn(&Member) -> bool) -> bool {
        let condition = |member: &Member| match member.release.is_some() && !fails(member) {
            true => Condition::HEALTHY,
            false => Condition::default(),
        };
        let at_best = Resilience::new(self, condition).without_loss();
        at_best.tolerated_failures().is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::NodeAction::{Remove, Stop};
    use super::*;

    const FIRST: NodeId = NodeId(1);

    /// One letter for each voter: `o` is healthy, `-` down, `?` late, `f` has a full disk, `s` sealed, `d` drained,
    /// `w` a witness.
    pub(super) fn cluster(letters: &str) -> Resilience {
        let voters = Vec::from_iter((1..).zip(letters.chars()).map(|(id, letter)| Voter {
            id: NodeId(id),
            name: format!("n{id}"),
            witness: letter == 'w',
            condition: Condition {
                votes: !"-?f".contains(letter),
                serves: "od".contains(letter),
                drained: letter == 'd',
                contact: match letter {
                    '-' => Contact::Silent,
                    '?' => Contact::Late,
                    _ => Contact::Reported,
                },
            },
        }));
        let configurations = vec![voters.iter().map(|voter| voter.id).collect()];
        Resilience {
            voters,
            configurations,
            broken_links: Vec::new(),
            unreliable_links: Vec::new(),
            clocks_block_restart: false,
            has_quorum: true,
            is_served_by_replica: false,
        }
    }

    /// With unreliable links between the first two voters, and between the third and replica 9.
    fn lossy(letters: &str) -> Resilience {
        Resilience {
            unreliable_links: vec![[1, 2].map(NodeId), [3, 9].map(NodeId)],
            ..cluster(letters)
        }
    }

    #[test]
    fn an_unreliable_link_does_not_hide_a_drained_node_nor_is_taken_for_one() {
        assert_eq!(lossy("ood").after(Stop, FIRST), Err(Shortfall::Drained("n3".into())));
        assert_eq!(
            lossy("ooood").after(Stop, NodeId(3)),
            Err(Shortfall::Lossy("n1, n2".into()))
        );
    }

    #[test]
    fn an_unreliable_link_holds_up_only_actions_that_cost_a_vote() {
        let [third, replica] = [3, 9].map(NodeId);
        for action in [Stop, Remove] {
            let refusal = Err(Shortfall::Lossy("n1, n2".into()));
            assert_eq!(lossy("ooo").after(action, third), refusal);
            assert_eq!(lossy("oo?").after(action, third), refusal);
            assert_eq!(lossy("oo-").after(action, third), Ok(0));
            assert_eq!(lossy("oo-").after(action, replica), Ok(0));
        }
    }

    #[test]
    fn the_ends_of_a_broken_link_depend_on_their_relay() {
        let mut three = cluster("ooo");
        three.broken_links.push([FIRST, NodeId(3)]);
        assert_eq!(three.tolerated_failures(), Ok(0));
        assert!(three.after(Stop, NodeId(2)).is_err() && three.after(Remove, NodeId(2)).is_err());
        assert_eq!(three.after(Stop, FIRST), Ok(0));
        assert!(three.allows_restart(NodeId(2)).is_err() && three.allows_restart(FIRST).is_ok());
        let mut five = cluster("ooooo");
        five.broken_links = vec![[FIRST, NodeId(5)], [NodeId(2), NodeId(5)]];
        assert_eq!(five.tolerated_failures(), Ok(1));
    }

    #[test]
    fn dead_sealed_and_drained_voters_and_witnesses_are_counted() {
        for (tolerated, clusters) in [
            (0, "o oo ow oo- ood oss osw ddd ooo- ooo-- ossss"),
            (1, "ooo oow oos oooo oooo- ooood oosss"),
            (2, "ooooo oooow ooosw"),
        ] {
            for letters in clusters.split(' ') {
                assert_eq!(cluster(letters).tolerated_failures(), Ok(tolerated), "{letters}");
            }
        }
        for letters in ["", "o-", "o--", "ssw", "oo--"] {
            assert!(cluster(letters).tolerated_failures().is_err(), "{letters}");
        }
    }

    #[test]
    fn a_removal_is_refused_only_if_it_stops_logins() {
        for (letters, expected) in [
            ("o", Err(Shortfall::LastVoter)),
            ("ow", Err(Shortfall::LastFullVoter)),
            ("oo-", Err(Shortfall::Unavailable("n3".into()))),
            ("oo?", Err(Shortfall::Unavailable("n3".into()))),
            ("oss", Err(Shortfall::NotServing("n2, n3".into()))),
            ("ood", Err(Shortfall::Drained("n3".into()))),
            ("dod", Err(Shortfall::Drained("n3".into()))),
            ("oo", Ok(0)),
            ("-oo", Ok(0)),
            ("-od", Ok(0)),
            ("-ss", Ok(0)),
            ("ooo-", Ok(0)),
            ("-ooo", Ok(1)),
        ] {
            assert_eq!(cluster(letters).after(Remove, FIRST), expected, "{letters}");
        }
    }

    #[test]
    fn a_restart_waits_only_if_waiting_helps() {
        for letters in ["o", "oo", "ow", "ooo", "doo", "sso", "oooo-"] {
            assert_eq!(cluster(letters).allows_restart(FIRST), Ok(()), "{letters}");
        }
        for letters in ["oo-", "oo?", "ood", "oss", "osw", "ooo--"] {
            assert!(cluster(letters).allows_restart(FIRST).is_err(), "{letters}");
        }
    }

    #[test]
    fn a_voter_does_not_restart_while_it_would_forget_the_time() {
        let replica = NodeId(9);
        for letters in ["os", "ooss-", "oosss"] {
            let mut disputed = cluster(letters);
            disputed.clocks_block_restart = true;
            assert_eq!(disputed.allows_restart(FIRST), Err(Shortfall::Clocks), "{letters}");
            assert_eq!(disputed.allows_restart(replica), Ok(()), "{letters}");
            assert!(disputed.after(Remove, NodeId(2)).is_ok(), "{letters}");
        }
        let mut weak = cluster("fs-");
        weak.clocks_block_restart = true;
        assert_eq!(weak.allows_restart(FIRST), Err(Shortfall::Unavailable("n3".into())));
    }

    #[test]
    fn during_a_change_every_set_of_voters_needs_its_majority() {
        let mut joint = cluster("ooo");
        joint.configurations.insert(0, [FIRST, NodeId(2)].into());
        assert_eq!(joint.tolerated_failures(), Ok(0));
        assert_eq!(joint.after(Stop, NodeId(3)), Ok(0));
        assert_eq!(joint.allows_restart(FIRST), Err(Shortfall::Changing));
    }
}
