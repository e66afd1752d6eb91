//! Nodes that are alive, but slow or wrong. [`quorate_sickness`] has the table of faults and their sizes.
//!
//! Two properties must hold for every size and onset:
//!
//! - [`comparison`]: a sick minority is no worse than a dead one.
//! - [`claim`]: whenever `status` says that the cluster survives a failure, it does.
//!
//! Nothing is healed in these runs, and the nodes have the default settings.
//!
//! Caveat: memory and the routes to outside services are not simulated. The tests of real clusters cover them.

pub mod claim;
pub mod comparison;
mod devices;
mod layout;
mod symptoms;

use std::path::Path;

use anyhow::{Error, Result, bail};

use self::devices::Devices;
use self::layout::Layout;
use self::symptoms::Symptoms;
use crate::dice::Dice;
use crate::invariants::Watch;
use crate::run::Report;
use crate::trace::{self, Trace};
use crate::world::World;

/// A cluster under load, some of whose nodes may be sick.
struct Run {
    world: World,
    watch: Watch,
    trace: Trace,
    devices: Devices,
    symptoms: Symptoms,
}

impl Run {
    /// The same layout and dice give the same cluster and the same load.
    fn found(layout: &Layout, mut dice: Dice, folder: &Path, traced: bool) -> Result<Self> {
        let (mut world, population) = layout.found(folder, &mut dice)?;
        let devices = Devices::prepare(&mut world, dice.fork(2), population)?;
        let mut run = Self {
            world,
            watch: Watch::default(),
            trace: Trace::new(traced),
            devices,
            symptoms: Symptoms::none(layout),
        };
        // The nodes measure their distances.
        run.pass(2_000)?;
        Ok(run)
    }

    fn pass(&mut self, ms: u64) -> Result<()> {
        (0..ms).try_for_each(|_| self.tick())
    }

    fn tick(&mut self) -> Result<()> {
        self.symptoms.tick(&mut self.world);
        self.devices.tick(&self.world);
        self.world.tick();
        if let Some(failure) = self.world.failure.take() {
            bail!(failure);
        }
        self.trace.print_changes(&self.world);
        // A run without sickness is only a reference, and the checks would take a third of its time.
        if self.symptoms.is_empty() {
            return Ok(());
        }
        self.watch.check(&self.world).map_err(Error::msg)
    }

    fn describe(&self) -> String {
        let nodes = Vec::from_iter(self.world.hosts.iter().map(trace::line));
        format!("{}; {}", self.symptoms, nodes.join("; "))
    }

    fn report(&self, seed: u64, found: Result<()>) -> Report {
        Report {
            nodes: self.world.hosts.len() as u64,
            faults: self.symptoms.counts(),
            ..Report::of(seed, &self.world, &self.watch, found)
        }
    }
}
