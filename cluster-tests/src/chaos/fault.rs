//! The faults of the chaos runs: how each begins, and how it ends.
//!
//! A fault does not begin if it has no meaning in a node's present state, such as killing a dead process.

use std::time::{Duration, Instant};

use anyhow::Result;
use rustix::process::Signal;
use strum::IntoEnumIterator;

use crate::sickness::{Dependency, Onset, SickNode, Sickness};
use crate::{
    Cluster, bad_link::BadLink, dice::Dice, disk::Health, faketime::Clocks, namespaces::Network, node::Node, process,
    relay::Conditions,
};

/// Every kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, strum::EnumIter)]
pub enum Kind {
    Kill,
    PowerCut,
    PowerCutOfAll,
    Pause,
    Mute,
    OneWay,
    Delay,
    SlowLine,
    LossyLine,
    Shuffle,
    Loss,
    Line(BadLink),
    SlowDisk,
    StalledDisk,
    FullDisk,
    FailingSync,
    FailingWrite,
    FlippedBits,
    WallClock,
    AllClocks,
    Processor,
    Memory,
}

impl Kind {
    /// With each kind of bad line.
    pub fn all() -> Vec<Self> {
        let others = Self::iter().filter(|kind| !matches!(kind, Self::Line(_)));
        others.chain(BadLink::iter().map(Self::Line)).collect()
    }

    /// Description for the report.
    pub fn words(self) -> &'static str {
        match self {
            Self::Kill => "kill -9 of one node",
            Self::PowerCut => "power cut of one node: unsynced writes are lost",
            Self::PowerCutOfAll => "power cut of all nodes at once",
            Self::Pause => "a process paused and resumed",
            Self::Mute => "a firewall: nothing that one node sends arrives",
            Self::OneWay => "one link dead in one direction",
            Self::Delay => "one link slow and uneven",
            Self::SlowLine => "one node's line slow",
            Self::LossyLine => "one node's line loses datagrams",
            Self::Shuffle => "all links: datagrams duplicated and reordered",
            Self::Loss => "all links: datagrams lost",
            Self::Line(bad) => bad.words(),
            Self::SlowDisk => "a disk with slow syncs",
            Self::StalledDisk => "a disk whose syncs do not return",
            Self::FullDisk => "a full disk",
            Self::FailingSync => "a disk whose syncs fail and lose the data",
            Self::FailingWrite => "a disk whose writes fail",
            Self::FlippedBits => "a restart from a disk that flips bits",
            Self::WallClock => "a wall clock that jumps or drifts",
            Self::AllClocks => "wall and monotonic clock jump",
            Self::Processor => "a limit on processor time",
            Self::Memory => "a limit on memory",
        }
    }
}

/// A fault that is in effect.
pub struct Active {
    pub ends: Instant,
    kind: Kind,
    node: usize,
    other: usize,
    /// For the kinds whose sizes come from the table of sicknesses.
    sick: Option<SickNode>,
}

/// Begins a fault of this kind somewhere, unless it would have no effect there.
pub fn begin(
    kind: Kind,
    cluster: &mut Cluster,
    network: &Network,
    dice: &mut Dice,
    lasts: Duration,
) -> Result<Option<Active>> {
    let nodes = cluster.nodes.len() as u64;
    let draw = |dice: &mut Dice, below: u64| usize::try_from(dice.of(0..below)).expect("invariant: a handful of nodes");
    let node = draw(dice, nodes);
    let other = (node + 1 + draw(dice, nodes - 1)) % cluster.nodes.len();
    let mut fault = Active {
        ends: Instant::now() + lasts,
        kind,
        node,
        other,
        sick: None,
    };
    let began = fault.begin(cluster, network, dice)?;
    Ok(began.then_some(fault))
}

impl Active {
    fn begin(&mut self, cluster: &mut Cluster, network: &Network, dice: &mut Dice) -> Result<bool> {
        let node = &mut cluster.nodes[self.node];
        match self.kind {
            Kind::PowerCutOfAll => {
                let mut cut = false;
                for node in &mut cluster.nodes {
                    cut |= cut_power(node)?;
                }
                return Ok(cut);
            }
            Kind::Mute => network.mute(self.node, node.cluster.port())?,
            Kind::OneWay => cluster.relay()?.set(self.node, self.other, Conditions::DEAD),
            Kind::Delay => cluster.relay()?.set(self.node, self.other, slow()),
            Kind::Shuffle => cluster.relay()?.set_all(shuffled()),
            Kind::Loss => cluster.relay()?.set_all(lossy()),
            Kind::Line(bad) => bad.begin(cluster.relay()?, self.node, cluster.nodes.len(), dice),
            Kind::SlowLine => self.sicken(Dependency::LineDelay, cluster, dice)?,
            Kind::LossyLine => self.sicken(Dependency::LineLoss, cluster, dice)?,
            Kind::WallClock | Kind::AllClocks if !node.clock()?.is_right() => return Ok(false),
            Kind::WallClock if dice.once_in(2) => self.sicken(Dependency::ClockBehind, cluster, dice)?,
            Kind::WallClock => self.sicken(Dependency::ClockAhead, cluster, dice)?,
            _ if !node.is_running() => return Ok(false),
            Kind::Kill => node.kill()?,
            Kind::PowerCut => return cut_power(node),
            // Without waiting: a process whose main thread is in a stalled sync stops only when that returns.
            Kind::Pause => process::signal(node.pid()?, Signal::STOP)?,
            Kind::SlowDisk => self.sicken(Dependency::Disk, cluster, dice)?,
            Kind::Processor => self.sicken(Dependency::Processor, cluster, dice)?,
            Kind::Memory => self.sicken(Dependency::Memory, cluster, dice)?,
            Kind::StalledDisk => node.disk()?.set(Health::Stalled),
            Kind::FullDisk => node.disk()?.set(Health::Full),
            Kind::FailingSync => node.disk()?.set(Health::FailsToSync),
            Kind::FailingWrite => node.disk()?.set(Health::FailsToWrite),
            Kind::FlippedBits => {
                node.kill()?;
                node.disk()?.set(Health::FlipsBits);
                node.start()?;
            }
            // A monotonic clock never goes back, so this one can only jump ahead, and stays there until the process is
            // restarted.
            Kind::AllClocks if node.clock()?.shifts(Clocks::All) => {
                self.sicken(Dependency::ClockAhead, cluster, dice)?
            }
            Kind::AllClocks => return Ok(false),
        }
        Ok(true)
    }

    fn sicken(&mut self, of: Dependency, cluster: &Cluster, dice: &mut Dice) -> Result<()> {
        let mut sickness = Sickness::draw(of, || dice.draw());
        let lasts = self.ends.saturating_duration_since(Instant::now());
        let is_clock = matches!(of, Dependency::ClockAhead | Dependency::ClockBehind);
        sickness.onset = match sickness.onset {
            // A monotonic clock must not go back while the process runs.
            _ if is_clock && cluster.nodes[self.node].clock()?.shifts(Clocks::All) => Onset::Sudden,
            // Faults are shorter here than the onsets of the table.
            Onset::Creeping(_) => Onset::Creeping(lasts / 2),
            Onset::Recurring(_) => Onset::Recurring((lasts / 3).max(crate::limits::SICKNESS_STEP)),
            Onset::Sudden => Onset::Sudden,
        };
        self.sick = Some(SickNode::start(cluster, self.node, sickness)?);
        Ok(())
    }

    /// Gives a sickness its present size.
    pub fn advance(&mut self, cluster: &Cluster) -> Result<()> {
        self.sick.as_mut().map_or(Ok(()), |sick| sick.advance(cluster))
    }

    /// Ends the fault, whatever else has happened to the node since.
    pub fn end(self, cluster: &mut Cluster, network: &Network) -> Result<()> {
        match self.kind {
            Kind::PowerCutOfAll => cluster.nodes.iter_mut().try_for_each(start_if_down)?,
            Kind::Mute => network.reconnect()?,
            Kind::OneWay | Kind::Delay => cluster.relay()?.set(self.node, self.other, Conditions::default()),
            Kind::Shuffle | Kind::Loss => cluster.relay()?.clear(),
            // The limit ends when it is dropped.
            Kind::Processor => {}
            Kind::Memory => {
                drop(self.sick);
                let node = &mut cluster.nodes[self.node];
                if node.has_ended()? {
                    node.start()?;
                }
            }
            Kind::Line(_) | Kind::SlowLine | Kind::LossyLine => {
                cluster
                    .relay()?
                    .set_around(self.node, cluster.nodes.len(), Conditions::default())
            }
            Kind::Kill | Kind::PowerCut => start_if_down(&mut cluster.nodes[self.node])?,
            Kind::Pause => {
                if cluster.nodes[self.node].is_running() {
                    cluster.nodes[self.node].resume()?;
                }
            }
            Kind::SlowDisk
            | Kind::StalledDisk
            | Kind::FullDisk
            | Kind::FailingSync
            | Kind::FailingWrite
            | Kind::FlippedBits => {
                let node = &mut cluster.nodes[self.node];
                node.disk()?.set(Health::Well);
                start_if_down(node)?;
            }
            Kind::WallClock | Kind::AllClocks => set_clock_right(&mut cluster.nodes[self.node])?,
        }
        Ok(())
    }
}

/// Ends all faults, and starts every process that is not running.
pub fn end_all_faults(cluster: &mut Cluster, network: &Network) -> Result<()> {
    network.reconnect()?;
    cluster.relay()?.clear();
    for node in &mut cluster.nodes {
        node.disk()?.set(Health::Well);
        set_clock_right(node)?;
        if node.is_running() {
            node.resume()?;
        }
        start_if_down(node)?;
    }
    Ok(())
}

fn cut_power(node: &mut Node) -> Result<bool> {
    if !node.is_running() {
        return Ok(false);
    }
    node.kill()?;
    node.disk()?.cut_power();
    Ok(true)
}

fn start_if_down(node: &mut Node) -> Result<()> {
    if node.has_ended()? || !node.is_running() {
        node.start()?;
    }
    Ok(())
}

/// A shifted monotonic clock can only be corrected by restarting the process.
fn set_clock_right(node: &mut Node) -> Result<()> {
    if node.clock()?.is_right() {
        return Ok(());
    }
    if node.clock()?.shifts(Clocks::All) && node.is_running() {
        node.kill()?;
    }
    node.clock()?.set_right()?;
    start_if_down(node)
}

fn slow() -> Conditions {
    Conditions {
        delay: Duration::from_millis(40),
        jitter: Duration::from_millis(80),
        ..Conditions::default()
    }
}

fn shuffled() -> Conditions {
    Conditions {
        jitter: Duration::from_millis(3),
        duplicate_percent: 25,
        reorder_percent: 25,
        ..Conditions::default()
    }
}

fn lossy() -> Conditions {
    Conditions {
        loss_percent: 15,
        ..Conditions::default()
    }
}
