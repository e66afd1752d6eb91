//! Limits of isolation: nodes that serve clients without a quorum.

use std::ops::RangeInclusive;

use super::{DAY_MS, HOUR_MS};

/// How long a client can be served after a node's last renewal. The shortest time covers a missed renewal and the wait
/// before an isolation starts. The longest covers a weekend and a holiday.
pub const ISOLATION_MS: RangeInclusive<u64> = 3 * 60_000..=7 * DAY_MS;

/// The default: a working day.
pub const ISOLATION_MS_DEFAULT: u64 = 8 * HOUR_MS;

/// For how long after the end of its allowance a silent voter keeps its place. Its journal is lost if a spare takes it.
pub const JOURNAL_WAIT_MS: u64 = DAY_MS;

/// The nodes that one client can name: more than a cluster has.
pub const ISOLATION_NODES: usize = 100;

/// The entries of a journal in one command. Each can be checked again with a plan, while other logins wait.
pub const JOURNAL_BATCH_ENTRIES: usize = 256;

/// The groups that the journal repeats with each access of a new user, about 6 kB. Of more, it has only the named ones.
pub const JOURNALED_GROUPS: usize = 128;

/// The reports that are kept for each node. The audit has the older ones.
pub const ISOLATION_REPORTS: usize = 10;

/// The TOTP timesteps that are remembered while a node may be isolated, about 50 MB. Beyond that, a code counts as used
/// on both sides only if it is the last one that its token has used.
pub const ISOLATION_TIMESTEPS: usize = 1_000_000;

/// How long before a node's last renewal a timestep can have been used that the node still accepts: the widest window
/// on both sides, for the longest period.
pub const ISOLATION_TIMESTEP_MARGIN_MS: u64 = HOUR_MS;

/// The timesteps that one renewal forgets, which takes some milliseconds.
pub const ISOLATION_TIMESTEPS_PRUNED: usize = 50_000;

/// How long after a return a RADIUS session is disconnected that is first reported then, if its access was withdrawn.
/// Devices report at least once a day.
pub const WITHDRAWAL_MS: u64 = 2 * DAY_MS;

/// The withdrawals that are remembered for that time: one for each user and client.
pub const WITHDRAWALS: usize = 100_000;
