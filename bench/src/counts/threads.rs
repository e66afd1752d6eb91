//! What the kernel counts of the nodes' threads: their turns on a processor.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

/// The turns that each thread of some processes has had so far.
pub struct Scheduled(BTreeMap<PathBuf, Turns>);

#[derive(Clone, Copy, Default)]
pub struct Turns {
    pub processor_ns: u64,
    /// The part of that on the threads for the audit index and the statistics.
    pub chores_ns: u64,
    /// Voluntary context switches: a thread went to sleep, and had to be woken.
    pub wake_ups: u64,
    pub preemptions: u64,
}

impl Scheduled {
    pub fn of(pids: &[u32]) -> Result<Self> {
        let mut turns = BTreeMap::new();
        for pid in pids {
            let threads = fs::read_dir(format!("/proc/{pid}/task"))?.flatten();
            turns.extend(threads.filter_map(|thread| Some((thread.path(), Turns::of(&thread.path())?))));
        }
        Ok(Self(turns))
    }

    /// Threads that have ended meanwhile are left out: they end because they are idle.
    pub fn since(&self, before: &Self) -> Turns {
        let mut sum = Turns::default();
        for (thread, now) in &self.0 {
            let before = before.0.get(thread).copied().unwrap_or_default();
            sum.processor_ns += now.processor_ns - before.processor_ns;
            sum.chores_ns += now.chores_ns.saturating_sub(before.chores_ns);
            sum.wake_ups += now.wake_ups - before.wake_ups;
            sum.preemptions += now.preemptions - before.preemptions;
        }
        sum
    }
}

impl Turns {
    fn of(thread: &Path) -> Option<Self> {
        let read = |name| fs::read_to_string(thread.join(name)).ok();
        let status = read("status")?;
        let count = |name| {
            status
                .lines()
                .find_map(|line| line.strip_prefix(name)?.trim().parse().ok())
        };
        let processor_ns: u64 = read("schedstat")?.split(' ').next()?.parse().ok()?;
        let is_chore = status.starts_with("Name:\tchores\n");
        Some(Self {
            processor_ns,
            chores_ns: if is_chore { processor_ns } else { 0 },
            wake_ups: count("voluntary_ctxt_switches:")?,
            preemptions: count("nonvoluntary_ctxt_switches:")?,
        })
    }
}
