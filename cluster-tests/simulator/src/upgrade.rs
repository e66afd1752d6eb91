//! The fault *Upgrade*: a cluster that has only known an earlier release is upgraded node by node and finalized, amid
//! all other faults. Those may also take a node back, which then has another turn.

use quorate_core::Level;

use crate::world::World;

/// The time from stopping a node to starting it with the new release, and from then to the next node, in ms.
const STEP_MS: u64 = 600;

/// An operator who carries out an upgrade, whatever else happens.
pub struct Upgrade {
    stopped: Option<u64>,
}

impl Upgrade {
    /// Gives all nodes the earlier release, before the cluster is founded.
    pub fn prepare(world: &mut World) -> Self {
        world.hosts.iter_mut().for_each(|host| host.release = world.earlier);
        Self { stopped: None }
    }

    /// Advances one millisecond.
    pub fn tick(&mut self, world: &mut World) {
        if !world.now_ms().is_multiple_of(STEP_MS) {
            return;
        }
        if let Some(id) = self.stopped.take() {
            world.restart_id(id);
        } else if let Some(index) = world.hosts.iter().position(|host| host.release == world.earlier) {
            world.exchange_release(index);
            self.stopped = Some(world.hosts[index].id);
        } else if !self.is_complete(world) {
            world.finalize(0);
        }
    }

    /// Whether the new level is in force.
    pub fn is_complete(&self, world: &World) -> bool {
        self.stopped.is_none() && world.applied().any(|(_, view, _)| view.state.level() == Level::CURRENT)
    }
}
