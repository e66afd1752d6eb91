//! Applies the sicknesses of the [table](quorate_sickness) to real nodes, and checks that the other nodes name them.
//!
//! A disk needs [`Environment::disks`](crate::Environment::disks), a line a relay, and a clock a fake one. Processor
//! and memory need root, and memory also [`Environment::own_programs`](crate::Environment::own_programs).
//!
//! Caveat: the relay loses whole percents of the packets, so a loss is rounded up.

mod memory;
mod processor;

use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
pub use quorate_sickness::{Dependency, Onset, Sickness};
use serde_json::Value;

use self::memory::MemoryLimit;
pub use self::processor::ProcessorLimit;
use crate::{Cluster, Expect, Node, Person, crowd::Login, limits, process, relay::Conditions, wait};

/// A node with a sickness. Limits on processor and memory end when this is dropped.
pub struct SickNode {
    node: usize,
    sickness: Sickness,
    since: Instant,
    /// The size in effect, and the process that ran when it took effect.
    applied: Option<(u64, Option<u32>)>,
    processor: Option<ProcessorLimit>,
    memory: Option<MemoryLimit>,
}

impl SickNode {
    /// Starts a sickness of the node at this position.
    pub fn start(cluster: &Cluster, node: usize, sickness: Sickness) -> Result<Self> {
        let mut sick = Self {
            node,
            sickness,
            since: Instant::now(),
            applied: None,
            processor: None,
            memory: None,
        };
        sick.advance(cluster)?;
        Ok(sick)
    }

    /// Gives the sickness its present size. Call it often while the size changes, and after the node has restarted.
    pub fn advance(&mut self, cluster: &Cluster) -> Result<()> {
        self.apply(cluster, self.sickness.size_after(self.since.elapsed()))
    }

    /// Returns when a creeping sickness has reached its full size.
    pub fn creep(&mut self, cluster: &Cluster) -> Result<()> {
        while self.applied.is_none_or(|(size, _)| size < self.sickness.size) {
            std::thread::sleep(limits::SICKNESS_STEP);
            self.advance(cluster)?;
        }
        Ok(())
    }

    pub fn heal(mut self, cluster: &Cluster) -> Result<()> {
        self.apply(cluster, 0)
    }

    fn apply(&mut self, cluster: &Cluster, size: u64) -> Result<()> {
        let node = &cluster.nodes[self.node];
        let pid = node.pid().ok();
        if self.applied.replace((size, pid)) == Some((size, pid)) {
            return Ok(());
        }
        let time = Duration::from_millis(size);
        let set_line = |conditions| {
            cluster.relay()?.set_around(self.node, cluster.nodes.len(), conditions);
            Ok(())
        };
        match self.sickness.of {
            Dependency::Disk => node.disk().map(|disk| disk.delay_syncs(time)),
            Dependency::LineDelay => set_line(Conditions::with_round_trip_ms(size)),
            Dependency::LineLoss => set_line(Conditions {
                loss_percent: u8::try_from(size.div_ceil(10))?,
                ..Conditions::default()
            }),
            Dependency::ClockAhead | Dependency::ClockBehind if size == 0 => node.clock()?.set_right(),
            Dependency::ClockAhead => node.clock()?.ahead(time),
            Dependency::ClockBehind => node.clock()?.behind(time),
            Dependency::Processor => {
                let limit = self.processor.take().map_or_else(ProcessorLimit::create, Ok)?;
                self.processor.insert(limit).set(pid, size)
            }
            Dependency::Memory => self.memory.get_or_insert_default().set(pid, size),
            Dependency::Directory | Dependency::Upstream | Dependency::MessageGateway => {
                bail!("this cluster has no outside services")
            }
        }
    }
}

/// Waits until a device that tries each running node in turn has a passcode accepted. Each try has another user,
/// because a try without an answer may have used its code.
pub fn until_login(cluster: &Cluster, users: &mut [Person]) -> Result<()> {
    let (mut device, mut tries) = (cluster.passcode_client(), 0);
    let running = Vec::from_iter(cluster.running());
    wait::for_command("a login", limits::LOGIN_AFTER_FAILURE, || {
        let node = &cluster.nodes[running[tries % running.len()]];
        tries += 1;
        let user = users.iter_mut().find(|user| user.has_fresh_code());
        let request = user.context("no code is left")?.login(device.secret());
        let reply = device.ask(Login {
            retry: limits::PATIENT_DEVICE,
            ..Login::once(request, node.radius)
        })?;
        ensure!(
            reply.as_ref().is_some_and(|it| it.is_accept()),
            "{}: {reply:?}",
            node.name
        );
        Ok(())
    })
}

/// Waits until the metrics, `status` and `doctor` of `observer` name a sick node. `cause` is its name in the metrics,
/// and `words` are how the commands describe it.
pub fn is_named(observer: &Node, sick: &Node, cause: &str, words: &str) -> Result<()> {
    let (name, sentence) = (&sick.name, format!("{}: {words}", sick.name));
    let series = format!("quorate_member_sick{{cause=\"{cause}\",name=\"{name}\",");
    wait::for_command(&format!("{} to say {sentence:?}", observer.name), limits::VOTER, || {
        let metrics = observer.metrics()?;
        let line = metrics.lines().find(|line| line.starts_with(&series));
        ensure!(line.is_some_and(|line| line.ends_with(" 1")), "{series} is {line:?}");
        process::words(&observer.try_quorate(&["status"])?).must_have([&sentence])?;
        let findings: Vec<Value> = serde_json::from_slice(&observer.try_quorate(&["doctor", "--json"])?.stdout)?;
        let names_it = |it: &Value| it["check"] == "health" && it["found"].to_string().contains(&sentence);
        // A failure would change the exit code.
        let is_warning = |it: &Value| it["ok"] == true && it["warning"] == true;
        ensure!(findings.iter().any(|it| names_it(it) && is_warning(it)), "{findings:?}");
        Ok(())
    })
}
