//! A limit on the memory that holds one node's program. Needs root and Python.
//!
//! On a machine without swap, a process near its memory limit loses the pages of its program, and has to read them
//! from the disk again and again. `page_out.py` has the kernel evict these pages whenever too many are resident. A
//! control group would do the same, but would take the node out of the group that limits the memory of the tests.
//!
//! Caveats: the kernel evicts only pages that no other process has mapped, so the node needs its own copy of the
//! program, on a real disk. The heap is not limited, and nothing kills the node. Pages are chosen at random, not by age.

use std::{fs, process::Command};

use anyhow::{Context, Result};

use crate::process::Background;

#[derive(Default)]
pub struct MemoryLimit {
    /// How much was resident before the first limit.
    unlimited_kib: Option<u64>,
    evictor: Option<Background>,
}

impl MemoryLimit {
    /// From now on, this many of 1,000 parts are withheld from the process.
    pub fn set(&mut self, pid: Option<u32>, withheld: u64) -> Result<()> {
        self.evictor = None;
        let Some(pid) = pid else { return Ok(()) };
        if withheld == 0 {
            return Ok(());
        }
        let unlimited_kib = self.unlimited_kib.map_or_else(|| resident_kib(pid), Ok)?;
        self.unlimited_kib = Some(unlimited_kib);
        let limit_kib = unlimited_kib * (1_000 - withheld) / 1_000;
        let mut python = Command::new("python3");
        python.args([
            "-c",
            include_str!("page_out.py"),
            &pid.to_string(),
            &limit_kib.to_string(),
        ]);
        self.evictor = Some(Background::start(&mut python)?);
        Ok(())
    }
}

/// 0 for a process that has exited.
fn resident_kib(pid: u32) -> Result<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status"))?;
    let Some(line) = status.lines().find_map(|line| line.strip_prefix("RssFile:")) else {
        return Ok(0);
    };
    line.trim_end_matches("kB")
        .trim()
        .parse()
        .context("RssFile is no number")
}
