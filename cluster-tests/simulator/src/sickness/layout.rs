//! The members of a cluster, and the distances between them.

use std::path::Path;

use anyhow::Result;
use quorate_app::JoinAs;
use quorate_core::Level;
use quorate_raft::{Config, Rank};

use crate::clients::Population;
use crate::dice::Dice;
use crate::founding;
use crate::world::World;

/// The longest round trip between two sites that the default settings support, in ms.
const FARTHEST_MS: u64 = 300;

#[derive(Clone, Debug)]
pub struct Layout {
    /// They have the numbers from 1.
    pub voters: u64,
    /// Whether the last voter is a witness.
    has_witness: bool,
    /// It has the number after the voters.
    has_replica: bool,
    /// The site of each node.
    sites: Vec<u64>,
    /// The round trip from each site to a common backbone, in ms.
    access_ms: [u64; 3],
    preferred_site: Option<u64>,
}

impl Layout {
    pub fn draw(dice: &mut Dice) -> Self {
        let voters = if dice.once_in(4) { 5 } else { 3 };
        let (has_witness, has_replica) = (dice.once_in(4), dice.once_in(4));
        let sites = Vec::from_iter((0..voters + u64::from(has_replica)).map(|_| dice.of(0..3)));
        let longest_ms = *dice.pick(&[0, 0, 40, FARTHEST_MS]) / 2;
        Self {
            voters,
            has_witness,
            has_replica,
            access_ms: [(); 3].map(|()| dice.of(0..longest_ms + 1)),
            preferred_site: dice.once_in(3).then(|| *dice.pick(&sites[..2])),
            sites,
        }
    }

    pub fn nodes(&self) -> u64 {
        self.sites.len() as u64
    }

    pub fn replica(&self) -> Option<u64> {
        self.has_replica.then_some(self.voters + 1)
    }

    pub fn round_trip_ms(&self, one: u64, other: u64) -> u64 {
        let [one, other] = [one, other].map(|node| self.site_of(node) as usize);
        if one == other {
            return 0;
        }
        self.access_ms[one] + self.access_ms[other]
    }

    /// Founds the cluster at the newest level. Its nodes are not apart yet.
    pub fn found(&self, folder: &Path, dice: &mut Dice) -> Result<(World, Population)> {
        let mut world = World::new(self.nodes(), folder, dice.fork(1))?;
        world.earlier = Level::CURRENT;
        for host in &mut world.hosts {
            host.config = Config {
                rank: self.rank_of(host.id),
                ..Config::default()
            };
        }
        let others = world.hosts.split_off(1);
        let population = world.found(dice)?;
        world.hosts.extend(others);
        for id in 2..=self.nodes() {
            let kind = self.kind_of(id);
            world.finish(1, |parts| async move { founding::admit_as(&parts, id, kind).await })?;
            world.start_id(id);
            world.finish(id, |parts| async move { founding::join(&parts, 1).await })?;
        }
        Ok((world, population))
    }

    fn site_of(&self, node: u64) -> u64 {
        self.sites[node as usize - 1]
    }

    fn kind_of(&self, node: u64) -> JoinAs {
        if node > self.voters {
            JoinAs::Replica
        } else if node == self.voters && self.has_witness {
            JoinAs::Witness
        } else {
            JoinAs::Voter
        }
    }

    fn rank_of(&self, node: u64) -> Rank {
        if matches!(self.kind_of(node), JoinAs::Witness) {
            Rank::Witness
        } else if self.preferred_site == Some(self.site_of(node)) {
            Rank::Preferred(0)
        } else {
            Rank::Ordinary
        }
    }
}
