//! When a leader hands over by itself: as soon as it is unfit or reluctant, when a better rank has been steady for a
//! while, and when it has been much slower than a node of its own rank for a while.
//!
//! Caveat: a hand-over holds logins for about three round trips.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_pacing::Backoff;
use tokio::time::{Instant, sleep};

use crate::hand_over::{self, hand_over_to_best};
use crate::rank::{self, Contender};
use crate::shared::Shared;
use crate::{Rank, limits};

/// Hands leadership over whenever a better node is there. Never returns.
pub async fn run(shared: Arc<Shared>) {
    let mut leading = Leading::new();
    let mut holds = false;
    loop {
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
        // If no other node can take over, proposals wait until there is space, or the majority needs its reserve.
        let lacks_space = shared.leads() && shared.disk.standing().short && !shared.disk.may_lead();
        if std::mem::replace(&mut holds, lacks_space) || lacks_space {
            shared.proposer.hold(lacks_space);
        }
        if !shared.leads() {
            leading = Leading::new();
            continue;
        }
        let own = rank::as_leader(&shared);
        if !leading.is_displaced(&own, &rank::successors(&shared, own.rank)) || !leading.may_try(own.rank) {
            continue;
        }
        match own.rank {
            Rank::Unfit => tracing::warn!(
                ahead_ms = shared.fence.standing().ahead_ms,
                disk = ?shared.disk.standing(),
                "this leader's clock or disk is out of order; handing leadership over"
            ),
            rank => {
                tracing::info!(?rank, commit = ?own.commit, "handing leadership over to a node that is better placed")
            }
        }
        // One lease to choose the successor.
        let deadline = Instant::now() + shared.lease() + hand_over::attempt_time(&shared);
        if let Err(error) = hand_over_to_best(&shared, own.rank, |it| it.displaces(&own), deadline).await {
            tracing::warn!(%error, "could not hand leadership over; retrying");
            leading.note_failure();
        }
    }
}

/// What a leader remembers until it no longer leads.
struct Leading {
    looked: Instant,
    /// Since when each voter of a better rank has been fit.
    fit_since: BTreeMap<u64, Instant>,
    /// How long it has been much slower than another voter. This shrinks only slowly, so that a sickness that comes and
    /// goes adds up too.
    slow_for: Duration,
    /// The last attempt that has failed, and the pause after it.
    failed: Option<(Instant, Duration)>,
}

impl Leading {
    fn new() -> Self {
        Self {
            looked: Instant::now(),
            fit_since: BTreeMap::new(),
            slow_for: Duration::ZERO,
            failed: None,
        }
    }

    /// Takes one look, and returns whether it is time to hand over.
    fn is_displaced(&mut self, own: &Contender, successors: &[Contender]) -> bool {
        let now = Instant::now();
        let passed = now - std::mem::replace(&mut self.looked, now);
        let is_slow = (successors.iter()).any(|it| it.rank == own.rank && it.displaces(own));
        self.slow_for = match is_slow {
            true => (self.slow_for + passed).min(limits::SLOW_LEADER),
            false => self.slow_for.saturating_sub(passed / limits::SLOW_LEADER_MEMORY),
        };
        let since = |it: &Contender| (it.id, self.fit_since.get(&it.id).copied().unwrap_or(now));
        self.fit_since = successors.iter().filter(|it| it.rank < own.rank).map(since).collect();
        let wait = match own.rank > Rank::Ordinary {
            true => Duration::ZERO,
            false => Duration::from_millis(limits::PREFERRED_STEADY_MS),
        };
        let is_outranked = self.fit_since.values().any(|since| now >= *since + wait);
        is_outranked || (is_slow && self.slow_for == limits::SLOW_LEADER)
    }

    /// An unfit leader may serve no one, so its pauses do not grow.
    fn may_try(&self, rank: Rank) -> bool {
        self.failed.is_none_or(|(at, pause)| match rank {
            Rank::Unfit => at.elapsed() >= Duration::from_millis(limits::STEP_ASIDE_PAUSE_MS),
            _ => at.elapsed() >= pause,
        })
    }

    fn note_failure(&mut self) {
        let [first, longest] = [limits::GIVE_WAY_PAUSE_MS, limits::GIVE_WAY_PAUSE_MAX_MS].map(Duration::from_millis);
        let pause = (self.failed).map_or(first, |(_, pause)| Backoff::new(first, longest).after(pause));
        self.failed = Some((Instant::now(), pause));
    }
}
