//! What the kernel counts of a process: its turns on a processor, and its system calls.

use std::collections::BTreeMap;
use std::fs;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result};

/// The turns that each thread of a process has had so far.
pub struct Scheduled(BTreeMap<PathBuf, Turns>);

#[derive(Clone, Copy, Default)]
pub struct Turns {
    pub processor_ns: u64,
    /// Voluntary context switches: a thread went to sleep, and had to be woken.
    pub wake_ups: u64,
    pub preemptions: u64,
}

impl Scheduled {
    pub fn of(pid: u32) -> Result<Self> {
        let threads = fs::read_dir(format!("/proc/{pid}/task"))?.flatten();
        let turns = threads.filter_map(|thread| Some((thread.path(), Turns::of(&thread.path())?)));
        Ok(Self(turns.collect()))
    }

    /// Threads that have ended meanwhile are left out: they end because they are idle.
    pub fn since(&self, before: &Self) -> Turns {
        let mut sum = Turns::default();
        for (thread, now) in &self.0 {
            let before = before.0.get(thread).copied().unwrap_or_default();
            sum.processor_ns += now.processor_ns - before.processor_ns;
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
        Some(Self {
            processor_ns: read("schedstat")?.split(' ').next()?.parse().ok()?,
            wake_ups: count("voluntary_ctxt_switches:")?,
            preemptions: count("nonvoluntary_ctxt_switches:")?,
        })
    }
}

/// `perf stat`, which counts for as long as its `cat` has input.
pub struct SystemCalls(Child);

impl SystemCalls {
    pub fn start(pid: u32) -> Result<Self> {
        let mut perf = Command::new("perf")
            .args(["stat", "-x,", "-e", "raw_syscalls:sys_enter"])
            .args(["-p", &pid.to_string(), "cat"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("install linux-perf")?;
        // The echo shows that counting has begun.
        perf.stdin.as_mut().context("no input")?.write_all(b"\n")?;
        let echo = perf.stdout.as_mut().context("no output")?.read_exact(&mut [0]);
        echo.context("perf has ended; it needs root")?;
        Ok(Self(perf))
    }

    pub fn stop(self) -> Result<u64> {
        let said = String::from_utf8(self.0.wait_with_output()?.stderr)?;
        let count = said.lines().find_map(|line| line.split(',').next()?.parse().ok());
        count.with_context(|| format!("perf said: {said}"))
    }
}
