//! Measures one failover: the leader is killed under load, and the longest time without an accept is determined.

use std::time::{Duration, Instant};

use anyhow::Result;

use crate::{Cluster, figures::longest_gap, limits, load::Load, wait};

/// How long after a kill to look for the gap.
const WINDOW: Duration = Duration::from_secs(5);

/// What one kill of the leader cost.
#[derive(Clone, Copy, Debug)]
pub struct Failover {
    /// From the kill until another node reported that it leads.
    pub elected: Duration,
    /// The longest time without an accept after the kill.
    pub gap: Duration,
}

/// Kills the leader, waits until the other nodes serve again, restarts it, and waits until it has caught up.
/// `per_second` is the rate of `load`.
pub fn kill_the_leader(cluster: &mut Cluster, load: &Load, per_second: u32) -> Result<Failover> {
    let leader = cluster.leader()?;
    let killed = Instant::now();
    cluster.nodes[leader].kill()?;
    wait::until("another node to lead", limits::READY, || {
        let leads = |at: usize| cluster.nodes[at].metric("quorate_raft_is_leader");
        cluster.running().find(|at| leads(*at).is_ok_and(|gauge| gauge > 0.0))
    })?;
    let elected = killed.elapsed();
    served_again(load, killed, per_second)?;
    let gap = longest_gap(&load.so_far().accepts, killed, WINDOW);
    cluster.restart(leader)?;
    cluster.converged()?;
    // Logins that went to the dead node are sent again within a second. If the next leader were killed before that, the
    // kills could follow a login from node to node until it has no try left.
    served_again(load, Instant::now(), per_second)?;
    Ok(Failover { elected, gap })
}

/// Waits for a full second after `since` in which half of the load was accepted. (A third of the logins goes to the
/// dead node first and comes back a second later.)
fn served_again(load: &Load, since: Instant, per_second: u32) -> Result<()> {
    wait::until("logins to be served again", limits::READY, || {
        let from = Instant::now()
            .checked_sub(Duration::from_secs(1))
            .filter(|from| *from > since)?;
        let served = load.so_far().accepts.iter().rev().take_while(|at| **at >= from).count();
        (served >= per_second as usize / 2).then_some(())
    })
}
