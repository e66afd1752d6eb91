//! A limit on one node's processor time: a control group of version 1 or 2. Needs root.
//!
//! A busy process shares the group with the node, and uses up its time. Otherwise, a node with little work would stay
//! within the limit and never wait.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result};

use crate::process::Background;

const VERSION_1: &str = "/sys/fs/cgroup/cpu";
const VERSION_2: &str = "/sys/fs/cgroup";

/// How long a process runs before it has to wait, as in the table of sicknesses.
const RUNNING_US: u64 = 10_000;

/// The kernel's bounds.
const LONGEST_PERIOD_US: u64 = 1_000_000;
const LEAST_QUOTA_US: u64 = 1_000;

/// When it is dropped, its process returns to the test's own group.
pub struct ProcessorLimit {
    group: PathBuf,
    own_group: PathBuf,
    rival: Option<Background>,
}

impl ProcessorLimit {
    pub fn create() -> Result<Self> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let is_version_1 = Path::new(VERSION_1).join("cpu.cfs_quota_us").exists();
        let (root, controller) = if is_version_1 {
            (VERSION_1, "cpu")
        } else {
            (VERSION_2, "")
        };
        let groups = fs::read_to_string("/proc/self/cgroup")?;
        let own = groups.lines().find_map(|line| {
            let (controllers, path) = line.split_once(':')?.1.split_once(':')?;
            controllers.split(',').any(|it| it == controller).then_some(path)
        });
        let own_group = PathBuf::from(format!("{root}{}", own.context("the test is in no control group")?));
        // In version 2, only the root can have both processes and limited groups.
        let parent = if is_version_1 { &own_group } else { Path::new(root) };
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let group = parent.join(format!("quorate-test-{}-{number}", std::process::id()));
        fs::create_dir(&group).with_context(|| format!("cannot create the control group {}", group.display()))?;
        Ok(Self {
            group,
            own_group,
            rival: None,
        })
    }

    /// Gives these processes this part of a processor together, without the busy process.
    pub fn sharing(pids: &[u32], processors: f64) -> Result<Self> {
        let (limit, period_us) = (Self::create()?, 2 * RUNNING_US);
        limit.allow(Some((period_us as f64 * processors) as u64), period_us)?;
        pids.iter()
            .try_for_each(|pid| limit.write("cgroup.procs", &pid.to_string()))?;
        Ok(limit)
    }

    /// From now on, the process waits this long after every 10 ms of running. From a second, it runs for less instead.
    pub fn set(&mut self, pid: Option<u32>, waiting_ms: u64) -> Result<()> {
        let cycle_us = RUNNING_US + 1_000 * waiting_ms;
        let period_us = cycle_us.min(LONGEST_PERIOD_US);
        let quota_us = (RUNNING_US * period_us / cycle_us).max(LEAST_QUOTA_US);
        self.allow((waiting_ms > 0).then_some(quota_us), period_us)?;
        if waiting_ms == 0 {
            self.rival = None;
        } else if self.rival.is_none() {
            // It also ends if the test is killed.
            let script = r#"echo $$ > "$0/cgroup.procs" && while kill -0 $PPID; do :; done"#;
            self.rival = Some(Background::start(
                Command::new("sh").args(["-c", script]).arg(&self.group),
            )?);
        }
        pid.map_or(Ok(()), |pid| self.write("cgroup.procs", &pid.to_string()))
    }

    fn allow(&self, quota_us: Option<u64>, period_us: u64) -> Result<()> {
        let quota = |unlimited: &str| quota_us.map_or(unlimited.to_owned(), |it| it.to_string());
        if !self.group.join("cpu.cfs_quota_us").exists() {
            return self.write("cpu.max", &format!("{} {period_us}", quota("max")));
        }
        self.write("cpu.cfs_period_us", &period_us.to_string())?;
        self.write("cpu.cfs_quota_us", &quota("-1"))
    }

    fn write(&self, name: &str, value: &str) -> Result<()> {
        let file = self.group.join(name);
        fs::write(&file, value).with_context(|| format!("cannot write {value} to {}", file.display()))
    }
}

impl Drop for ProcessorLimit {
    fn drop(&mut self) {
        let members = fs::read_to_string(self.group.join("cgroup.procs")).unwrap_or_default();
        for pid in members.lines() {
            // It may have ended since.
            let _ = fs::write(self.own_group.join("cgroup.procs"), pid);
        }
        self.rival = None;
        let _ = fs::remove_dir(&self.group);
    }
}
