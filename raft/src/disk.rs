//! Whether this node's disk can do what a member needs, and what happens when it cannot.
//!
//! Two things can be wrong. *There is no space left* besides the reserve: the node hands leadership over, accepts no
//! entries, and builds a snapshot so that its own log can shrink. If it carried on until a write failed, that failure
//! would stop it permanently. *Flushes take too long*: the node also hands leadership over, and neither votes nor
//! campaigns while one is overdue. The others commit without it meanwhile.
//!
//! If *a majority* depends on disks without space, stepping aside would leave no way to delete anything. The nodes then
//! use their reserves: one of them leads and the others accept its entries, but only commands that free space are
//! proposed ([`crate::Machine::frees_space`]).
//!
//! Both conditions end by themselves. A write that *fails* does not: consensus stops permanently, because what is on disk
//! is no longer known (a second fsync may report success for pages that the first one discarded).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::flushes::{Flushes, STALL};
use crate::limits;
use crate::ports::{Log, Space, Waiting};
use crate::shared::Shared;
use crate::types::Engine;

/// The condition of a node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiskStatus {
    /// Too little space is left: the node accepts nothing new.
    pub short: bool,
    /// A majority of the voters answer, but too few of them have space: the cluster accepts nothing new.
    pub majority_short: bool,
    /// Free bytes besides the reserve, at the last check.
    pub free_bytes: Option<u64>,
    /// A flush is taking longer than it would on a disk that is in order, or the last one did.
    pub stalled: bool,
    /// How long the oldest pending write has waited, in ms; 0 if there is none.
    pub waiting_ms: u64,
}

impl DiskStatus {
    /// Whether the node may lead and campaign, as far as its disk is concerned.
    #[must_use]
    pub fn in_order(&self) -> bool {
        !self.short && !self.stalled
    }

    /// Whether lack of space, here or on other nodes, keeps this node from serving.
    #[must_use]
    pub fn lacks_space(&self) -> bool {
        self.short || self.majority_short
    }
}

/// What is known about this node's disk.
#[derive(Default)]
pub struct Disk(Mutex<State>);

#[derive(Default)]
struct State {
    short: bool,
    majority_short: bool,
    free_bytes: Option<u64>,
    /// What may still be written into the reserve before the next check.
    spare_bytes: u64,
    begun: u64,
    waiting: BTreeMap<u64, Instant>,
    flushes: Flushes,
}

impl State {
    /// How long the present flush has taken so far.
    fn running(&self) -> Duration {
        let oldest = self.waiting.first_key_value();
        oldest.map_or(Duration::ZERO, |(_, begun)| self.flushes.running_for(*begun))
    }

    fn is_stuck(&self) -> bool {
        self.running() > STALL
    }
}

/// A write in progress; it ends when this is dropped.
pub struct Write {
    disk: Arc<Disk>,
    number: u64,
}

impl Drop for Write {
    fn drop(&mut self) {
        let mut state = self.disk.0.lock();
        if let Some(begun) = state.waiting.remove(&self.number) {
            state.flushes.note(begun);
        }
    }
}

impl Disk {
    /// Records that a write begins.
    pub fn begin_write(self: &Arc<Self>) -> Write {
        let mut state = self.0.lock();
        state.begun += 1;
        let number = state.begun;
        state.waiting.insert(number, Instant::now());
        Write {
            disk: self.clone(),
            number,
        }
    }

    pub fn standing(&self) -> DiskStatus {
        let state = self.0.lock();
        let waiting = state
            .waiting
            .first_key_value()
            .map_or(Duration::ZERO, |(_, since)| since.elapsed());
        let waiting_ms = u64::try_from(waiting.as_millis()).unwrap_or(u64::MAX);
        DiskStatus {
            short: state.short,
            majority_short: state.majority_short,
            free_bytes: state.free_bytes,
            // Between two overdue flushes, the disk is no better than during one.
            stalled: state.is_stuck() || state.flushes.was_overdue(),
            waiting_ms,
        }
    }

    /// Whether a flush is overdue at this moment, so that nothing written now would be durable in time.
    pub fn is_stuck(&self) -> bool {
        self.0.lock().is_stuck()
    }

    /// The usual time of the last flushes, or that of one that is overdue. It decides who should lead.
    pub fn typical_flush(&self) -> Duration {
        let state = self.0.lock();
        match state.running() {
            running if running > STALL => running,
            _ => state.flushes.typical(),
        }
    }

    /// The time that timers allow for a flush. It follows a disk that slows down at once.
    pub fn longest_flush(&self) -> Duration {
        let state = self.0.lock();
        state
            .running()
            .max(state.flushes.longest())
            .min(limits::AWAITED_FLUSH_MAX)
    }

    pub fn set_majority_short(&self, majority_short: bool) {
        self.0.lock().majority_short = majority_short;
    }

    /// Whether this node may lead and campaign: its disk is in order, or the cluster depends on its reserve.
    pub fn may_lead(&self) -> bool {
        let state = self.0.lock();
        let has_space = !state.short || (state.majority_short && state.spare_bytes > 0);
        has_space && !state.is_stuck()
    }

    /// Whether entries of this size may be written. If they go into the reserve, they are counted against it.
    pub fn admit(&self, bytes: usize) -> bool {
        let mut state = self.0.lock();
        if !state.short {
            return true;
        }
        let left = state.spare_bytes.checked_sub(bytes as u64);
        let left = left.filter(|_| state.majority_short);
        state.spare_bytes = left.unwrap_or(state.spare_bytes);
        left.is_some()
    }
}

/// Checks the free space regularly. Never returns.
pub async fn watch(disk: Arc<Disk>, space: Arc<dyn Space>, log: Arc<dyn Log>, waiting: Waiting, engine: Engine) {
    loop {
        let looking = space.clone();
        match waiting.run(move || looking.look()).await {
            Ok(room) => {
                // Half, because applying entries writes too.
                let spare_bytes = room.free_bytes.saturating_sub(limits::LAST_FREE_BYTES) / 2;
                let was_short = {
                    let mut state = disk.0.lock();
                    state.free_bytes = Some(room.free_bytes);
                    state.spare_bytes = spare_bytes;
                    std::mem::replace(&mut state.short, !room.enough)
                };
                match (was_short, room.enough) {
                    (false, false) => {
                        tracing::error!(
                            free_bytes = room.free_bytes,
                            "the disk is nearly full; this node steps aside until there is free space again"
                        );
                        tokio::spawn(shrink_log(engine.clone(), log.bytes(), spare_bytes));
                    }
                    (true, true) => tracing::info!(free_bytes = room.free_bytes, "the disk has free space again"),
                    _ => {}
                }
            }
            Err(error) => tracing::warn!(%error, "could not determine the free disk space"),
        }
        sleep(Duration::from_millis(limits::SPACE_CHECK_MS)).await;
    }
}

/// Writes the vote again while an idle disk counts as slow, to notice when it has recovered. Never returns.
pub async fn check_when_slow(shared: Arc<Shared>) {
    loop {
        sleep(Duration::from_millis(limits::FLUSH_PERIOD_MS)).await;
        let is_due = {
            let state = shared.disk.0.lock();
            !state.short && state.waiting.is_empty() && state.flushes.need_a_check()
        };
        // The engine shares this thread, so it cannot save a newer vote in between.
        if is_due && let Some(vote) = shared.log.vote() {
            let write = shared.disk.begin_write();
            // A failure is final, and the engine's next write reports it.
            shared.log.save_vote(vote, Box::new(move |_| drop(write)));
        }
    }
}

/// Builds a snapshot, so that the log before it can be purged, unless it would use up the reserve. The previous
/// snapshot gives an estimate of its size; without one, the log does.
async fn shrink_log(engine: Engine, log_bytes: u64, spare_bytes: u64) {
    let previous = engine.get_snapshot().await.ok().flatten();
    let previous = previous.map(|snapshot| snapshot.snapshot);
    if previous.map_or(log_bytes, |file| file.len_bytes()) <= spare_bytes {
        let _ = engine.trigger().snapshot().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reserve_is_used_only_when_the_majority_needs_it_and_never_used_up() {
        let disk = Disk::default();
        assert!(disk.admit(1 << 20) && disk.may_lead());
        *disk.0.lock() = State {
            short: true,
            spare_bytes: 1_000,
            ..State::default()
        };
        assert!(!disk.admit(1) && !disk.may_lead());
        disk.set_majority_short(true);
        assert!(disk.may_lead() && disk.admit(600) && !disk.admit(600) && disk.admit(400));
        assert!(!disk.may_lead());
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_for_the_previous_flush_is_no_stall() {
        let disk = Arc::new(Disk::default());
        let (first, second) = (disk.begin_write(), disk.begin_write());
        tokio::time::advance(STALL).await;
        drop(first);
        tokio::time::advance(STALL).await;
        assert!(disk.standing().in_order() && disk.standing().waiting_ms == 2 * limits::DISK_STALL_MS);
        tokio::time::advance(Duration::from_millis(1)).await;
        assert!(disk.standing().stalled && disk.is_stuck());
        drop(second);
        assert!(!disk.is_stuck() && disk.standing().waiting_ms == 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_disk_that_has_stalled_is_out_of_order_until_a_flush_is_in_time() {
        let disk = Arc::new(Disk::default());
        for (flush, is_in_order) in [(STALL, true), (2 * STALL, false), (STALL, true)] {
            let sharing_a_flush = [disk.begin_write(), disk.begin_write()];
            tokio::time::advance(flush).await;
            drop(sharing_a_flush);
            assert_eq!(disk.standing().in_order(), is_in_order);
            assert!(disk.may_lead() && !disk.is_stuck());
        }
    }
}
