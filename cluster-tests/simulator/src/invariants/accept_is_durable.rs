//! When an accept is answered, its command is durable on a majority of the voters: no node answers before the commit,
//! or without a quorum.

use quorate_raft::LogId;

use crate::world::World;

#[derive(Default)]
pub struct Watch {
    /// How many answers have been checked.
    seen: usize,
    /// The latest voters that are known to be committed, and the end of the log that names them.
    committed: (Option<LogId>, Vec<u64>),
}

impl Watch {
    pub fn skipping(answers: usize) -> Self {
        Self {
            seen: answers,
            ..Self::default()
        }
    }

    /// A node's list of voters changes as soon as the entry is in its log. Earlier entries need only the old majority.
    pub fn note_voters(&mut self, world: &World) {
        for status in world.statuses() {
            if status.committed == status.last_log && status.committed > self.committed.0 {
                self.committed = (status.committed, status.voters);
            }
        }
    }

    pub fn check(&mut self, world: &World) -> Result<(), String> {
        let history = world.shared.history.lock();
        let new = &history.answers[self.seen..];
        self.seen = history.answers.len();
        for answer in new {
            if !answer.decision.is_accept() || answer.replayed {
                continue;
            }
            let fingerprint = history.logins[answer.login].fingerprint.0;
            let logs = Vec::from_iter(world.hosts.iter().map(|host| {
                let content = host.disk.durable();
                let mut newest_first = content.entries.values().rev();
                let entry = newest_first.find(|(_, bytes)| bytes.windows(16).any(|window| window == fingerprint));
                (host, entry.map(|(id, _)| *id), content.purged)
            }));
            // If no log has the entry, it is at most as late as what has been applied.
            let entry = logs.iter().filter_map(|(_, entry, _)| *entry).min();
            let entry = entry.or_else(|| world.applied().map(|(_, _, at)| at).max());
            // A node that has purged the entry has it in its snapshot.
            let holders = logs
                .iter()
                .filter(|(_, found, purged)| found.is_some() || *purged >= entry);
            let holders = Vec::from_iter(holders.map(|(host, ..)| *host));
            // The list of voters is in the log too: a node without the entry may not know the latest voters.
            let mut views = holders.iter().filter_map(|host| host.status()).peekable();
            let is_majority = |voters: &[u64]| {
                let voting = holders.iter().filter(|host| voters.contains(&host.id)).count();
                voting * 2 > voters.len()
            };
            let is_committed = is_majority(&self.committed.1);
            if views.peek().is_some() && !is_committed && !views.any(|status| is_majority(&status.voters)) {
                let holders: Vec<u64> = holders.iter().map(|host| host.id).collect();
                return Err(format!(
                    "{answer:?} is durable on {holders:?}, which no node considers a majority"
                ));
            }
        }
        Ok(())
    }
}
