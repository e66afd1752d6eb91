//! Jumps of the log's time, and the pause in deletion that follows each of them.
//!
//! The leader writes an entry every few minutes, so a long gap between two entries means that the clocks have jumped.
//! Whatever deletes by age uses [`State::deletion_time_ms`], which stays at the time before the jump until the cluster
//! has run for a day. Expiry does not wait: what has expired is refused, but it is still there after a correction.
//!
//! The exceptions each say why: pending changes, expired directory accounts, browser sessions and logins in progress.
//!
//! Caveat: a cluster that was stopped or restored cannot tell that from a jump, and pauses too.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{DeviceId, UserId, limits, stored::state::State, values::level::LevelRule};

/// A large change of the log's time between two entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct TimeJump {
    /// The time before it, in ms since 1970.
    #[n(0)]
    pub from_ms: u64,
    /// The time after it, in ms since 1970.
    #[n(1)]
    pub to_ms: u64,
    /// The running time at which its pause ends.
    #[n(2)]
    until_running_ms: u64,
}

/// Empty below level 5.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub(super) struct TimeHistory {
    #[n(0)]
    running_ms: u64,
    /// The oldest first. Each has its own pause, so that a cluster that is stopped every night still deletes.
    #[n(1)]
    jumps: Vec<TimeJump>,
    #[n(2)]
    corrections: u64,
}

impl State {
    /// The time by which age is measured for anything irreversible, when the clock shows `now_ms`.
    pub fn deletion_time_ms(&self, now_ms: u64) -> u64 {
        let latest_ms = if self.is_jump(now_ms) { self.stamp.ms } else { now_ms };
        self.time_jumps().iter().map(|it| it.from_ms).fold(latest_ms, u64::min)
    }

    /// The jumps whose pause has not ended, the oldest first.
    pub fn time_jumps(&self) -> &[TimeJump] {
        &self.time_history.jumps
    }

    /// How long the cluster has run, as far as its leaders have noted it, in ms.
    pub fn running_ms(&self) -> u64 {
        self.time_history.running_ms
    }

    /// Whether a browser is still trusted. From level 5, its row can outlast its expiry by a pause.
    pub(crate) fn has_device(&self, id: DeviceId) -> bool {
        self.device(id)
            .is_some_and(|it| !self.level.has(LevelRule::ExpiredRowsStay) || self.stamp.ms < it.expires_ms)
    }

    /// The time at which to read a table that keeps expired rows. Below level 5, a row counts until it is removed.
    pub(crate) fn expiry_time_ms(&self) -> u64 {
        if self.level.has(LevelRule::ExpiredRowsStay) {
            self.stamp.ms
        } else {
            0
        }
    }

    /// What a join token or machine token records as the time of its issue.
    pub(crate) fn issue_time_ms(&self) -> Option<u64> {
        self.level.has(LevelRule::TokenIssueTime).then_some(self.stamp.ms)
    }

    /// When those of a user's logins started that a correction can bring back after they have expired.
    pub(crate) fn retained_logins_ms(&self, user: UserId) -> impl Iterator<Item = u64> {
        let grants = self.grants_of(user).map(|it| it.issued_ms);
        let devices = self.devices_of(user).map(|it| it.trusted_ms);
        let stations = self.memory.network_sessions.of_user(user).map(|(_, it)| it.proof.at_ms);
        grants
            .chain(devices)
            .chain(stations)
            .filter(|_| self.level.has(LevelRule::LoginsSurviveTurnBack))
    }

    /// How often the time was turned back at level 5 or later.
    pub(crate) fn time_corrections(&self) -> u64 {
        self.time_history.corrections
    }

    /// Runs before the log's time changes to `to_ms`, in either direction.
    pub(super) fn note_jump(&mut self, to_ms: u64) {
        if !self.is_jump(to_ms) {
            return;
        }
        let history = Arc::make_mut(&mut self.time_history);
        // The next note can include running time from before the jump.
        let pause_ms = limits::DELETION_PAUSE_MS + limits::RUNNING_TIME_STEP_MS;
        let is_full = history.jumps.len() >= limits::TIME_JUMPS;
        let merged = history.jumps.pop_if(|_| is_full);
        history.jumps.push(TimeJump {
            from_ms: merged.map_or(self.stamp.ms, |it| it.from_ms.min(self.stamp.ms)),
            to_ms,
            until_running_ms: history.running_ms.saturating_add(pause_ms),
        });
    }

    pub(super) fn count_time_correction(&mut self) {
        Arc::make_mut(&mut self.time_history).corrections += 1;
    }

    pub(crate) fn set_running_time(&mut self, running_ms: u64) {
        let history = Arc::make_mut(&mut self.time_history);
        history.running_ms = running_ms;
        history.jumps.retain(|it| running_ms < it.until_running_ms);
    }

    /// A fork has no leader that writes entries, and what it deletes stays in the cluster.
    fn is_jump(&self, to_ms: u64) -> bool {
        self.stamp.ms.abs_diff(to_ms) > limits::TIME_JUMP_MS
            && self.level.has(LevelRule::DeletionPause)
            && self.cluster.is_some()
            && self.forked.is_none()
    }

    pub(crate) fn prune_times(&self) -> PruneTimes {
        let deletion_ms = self.deletion_time_ms(self.stamp.ms);
        PruneTimes {
            now_ms: self.stamp.ms,
            deletion_ms,
            spent_ms: match self.level.has(LevelRule::ExpiredRowsStay) {
                true => deletion_ms.saturating_sub(limits::TIME_JUMP_MS),
                false => deletion_ms,
            },
            tickets_kept: if self.level.has(LevelRule::ExpiredRowsStay) {
                limits::TICKETS_KEPT
            } else {
                0
            },
        }
    }
}

/// The times up to which expired rows are removed, in ms since 1970.
#[derive(Clone, Copy)]
pub(crate) struct PruneTimes {
    /// For browser sessions, which `turn_back_logins` cannot safely keep, and for logins in progress, whose challenges
    /// a correction voids.
    pub now_ms: u64,
    /// For rows that count again after a correction.
    pub deletion_ms: u64,
    /// For rows without which something would work a second time. They also outlast a jump that is too small to notice.
    pub spent_ms: u64,
    /// How many spent tickets stay whatever their age.
    pub tickets_kept: usize,
}

impl PruneTimes {
    /// For a table that refuses new rows when it has `max`: expired rows must not keep new ones out.
    pub fn unless_crowded(self, until_ms: u64, rows: usize, max: usize) -> u64 {
        if rows < max / 10 * 9 { until_ms } else { self.now_ms }
    }
}
