//! The start of a run with local reads. They stay on during the storm.

use std::time::Duration;

use quorate_core::Level;
use quorate_raft::limits::READ_LEASE_MS;

use super::{BEFORE_OUTAGE_MS, Run};
use crate::founding::set_local_reads;

/// How long a holder is cut off, in ms: an election, a lease, and time for revocations after both.
const CUT_OFF_MS: u64 = 2 * READ_LEASE_MS;
/// How long the nodes may take to get their leases, in ms.
const LEASED_MS: u64 = 10_000;

impl Run {
    /// Turns local reads on. Then a follower and the leader each miss revocations while they hold a lease.
    pub(super) fn use_leases(&mut self) -> Result<(), String> {
        let turned_on = self.world.finish(self.world.first_id(), |parts| async move {
            while parts.published.state().level() < Level::FOURTH {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            set_local_reads(parts, true).await
        });
        turned_on.map_err(|error| format!("cannot turn local reads on: {error:#}"))?;
        self.cut_off_holder(false)?;
        self.cut_off_holder(true)
    }

    fn cut_off_holder(&mut self, is_leader: bool) -> Result<(), String> {
        self.until_all_hold_leases()?;
        // The node has to know some grants whose revocation it will miss.
        self.start_flows();
        (0..BEFORE_OUTAGE_MS).try_for_each(|_| self.tick(false))?;
        let (leader, full) = (self.world.leader(), self.world.full_hosts());
        let holder = full.into_iter().find(|id| (Some(*id) == leader) == is_leader);
        let (holder, now_ms) = (holder.ok_or("no full node leads")?, self.world.now_ms());
        let outage = (holder, now_ms..now_ms + CUT_OFF_MS);
        self.world.shared.history.lock().oidc.cut_off_holders.push(outage);
        self.world.cut_off(holder, true);
        (0..CUT_OFF_MS).try_for_each(|_| self.tick(false))?;
        self.world.cut_off(holder, false);
        Ok(())
    }

    fn until_all_hold_leases(&mut self) -> Result<(), String> {
        for _ in 0..LEASED_MS {
            if self.world.hosts.iter().all(|it| it.is_witness() || it.has_read_lease()) {
                return Ok(());
            }
            self.tick(false)?;
        }
        Err(format!("not all nodes hold a read lease; {}", self.describe()))
    }
}
