//! A limit on one node's memory. Needs root and Python.
//!
//! On a machine without swap, a process near its memory limit loses the pages of its program, and has to read them
//! from the disk again and again. It is killed if its heap alone exceeds the limit. `limit_memory.py` does both. A
//! control group would do the same, but would take the node out of the group that limits the memory of the tests.
//!
//! Caveats: the kernel evicts only pages that no other process has mapped, so the node needs its own copy of the
//! program, on a real disk. Pages are chosen at random, not by age, and nothing is swapped.

use std::{fs, process::Command};

use anyhow::{Context, Result};

use crate::process::Background;

#[derive(Default)]
pub struct MemoryLimit {
    /// What was resident before the first limit: the heap, and the program.
    unlimited_kib: Option<(u64, u64)>,
    enforcer: Option<Background>,
}

impl MemoryLimit {
    /// From now on, the process has room for the heap that it had, and for all but `withheld` of 1,000 parts of the
    /// program that it was using. A heap that grows takes that room.
    pub fn set(&mut self, pid: Option<u32>, withheld: u64) -> Result<()> {
        self.enforcer = None;
        let Some(pid) = pid else { return Ok(()) };
        if withheld == 0 {
            return Ok(());
        }
        let (heap_kib, program_kib) = match self.unlimited_kib {
            Some(known) => known,
            None => (resident_kib(pid, "RssAnon:")?, resident_kib(pid, "RssFile:")?),
        };
        self.unlimited_kib = Some((heap_kib, program_kib));
        let limit_kib = heap_kib + program_kib * (1_000 - withheld) / 1_000;
        let mut python = Command::new("python3");
        python.args([
            "-c",
            include_str!("limit_memory.py"),
            &pid.to_string(),
            &limit_kib.to_string(),
        ]);
        self.enforcer = Some(Background::start(&mut python)?);
        Ok(())
    }
}

/// 0 for a process that has exited.
fn resident_kib(pid: u32, field: &str) -> Result<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status"))?;
    let Some(line) = status.lines().find_map(|line| line.strip_prefix(field)) else {
        return Ok(0);
    };
    let number = line.trim_end_matches("kB").trim();
    number.parse().with_context(|| format!("{field} is no number"))
}
