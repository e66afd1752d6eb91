//! Traces a run, to find the cause of a violation: prints a line whenever a node's status changes.

use std::collections::BTreeMap;

use quorate_raft::ports::Log;

use crate::host::Host;
use crate::world::World;

/// Remembers the last line printed for each node.
pub struct Trace {
    wanted: bool,
    printed: BTreeMap<u64, String>,
}

impl Trace {
    pub fn new(wanted: bool) -> Self {
        Self {
            wanted,
            printed: BTreeMap::new(),
        }
    }

    pub fn print(&self, world: &World, event: std::fmt::Arguments<'_>) {
        if self.wanted {
            eprintln!("{:>6} {event}", world.now_ms());
        }
    }

    pub fn print_changes(&mut self, world: &World) {
        if !self.wanted {
            return;
        }
        for host in &world.hosts {
            let line = line(host);
            if self.printed.get(&host.id) != Some(&line) {
                eprintln!("{:>6} {line}", world.now_ms());
                self.printed.insert(host.id, line);
            }
        }
    }
}

/// Describes a node in one line.
pub fn line(host: &Host) -> String {
    let Some(status) = host.status() else {
        return format!("node {} down", host.id);
    };
    let id = |id: quorate_raft::LogId| format!("{}.{}:{}", id.term, id.node, id.index);
    format!(
        "node {} {:?} term {} leader {:?} log {} durable {} applied {:?} vote {:?} voters {:?} {:?}{}{}",
        host.id,
        status.role,
        status.term,
        status.leader,
        status.last_log.map_or("-".to_owned(), id),
        host.disk.durable_last().map_or("-".to_owned(), id),
        status.applied.map(|at| at.index),
        host.disk.vote().map(|vote| (vote.term, vote.node, vote.committed)),
        status.voters,
        status.standing,
        if status.clock.in_time { "" } else { " out of time" },
        if host.is_paused() { " paused" } else { "" },
    )
}
