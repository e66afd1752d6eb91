//! A node wins an election only after its own vote is on disk. Otherwise, it could vote twice in one term after a crash.

use quorate_raft::ports::Log;

use crate::world::World;

pub fn check(world: &World) -> Result<(), String> {
    for host in &world.hosts {
        let won = host.disk.vote().filter(|vote| vote.committed && vote.node == host.id);
        let durable = host.disk.durable_vote();
        if won.map(|vote| vote.term) > durable.map(|vote| vote.term) {
            return Err(format!("node {} has won with {won:?}, but stored {durable:?}", host.id));
        }
    }
    Ok(())
}
